//! Records each fault as a band on the timeline, from the action that caused it to the one that repaired it.

use quorate_base::{Micros, NodeId};

use super::{History, LaneRole, MarkKind};
use crate::notice::Notice;
use crate::scenario::action::{Action, LinkChange};
use crate::{wire_enum, wire_struct};

/// A fault and the period in which it was active.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultBand {
    /// A description of the fault.
    pub label: String,
    /// The affected nodes.
    pub nodes: Vec<NodeId>,
    /// The time at which the fault began.
    pub from: Micros,
    /// The time at which the fault ended, or `None` if it is still active.
    pub to: Option<Micros>,
    /// The kind of fault, which determines the action that ends the band.
    pub(super) cause: Cause,
}

/// The kind and the subject of a fault. A repair ends the bands with the matching cause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    /// A process is down.
    Crash(NodeId),
    /// A process is paused.
    Pause(NodeId),
    /// Nodes are cut from each other.
    Cut,
    /// A link is cut or has changed settings. The smaller ID comes first.
    Link((NodeId, NodeId)),
    /// A node's disks have changed settings.
    Disk(NodeId),
    /// A clock drifts.
    Clock(NodeId),
    /// The band summarizes the oldest faults, whose details were dropped.
    Summary,
}

wire_struct!(FaultBand {
    label,
    nodes,
    from,
    to,
    cause
});
wire_enum!(Cause {
    0 Crash(node),
    1 Pause(node),
    2 Cut,
    3 Link(ends),
    4 Disk(node),
    5 Clock(node),
    6 Summary,
});

impl Cause {
    fn link(a: NodeId, b: NodeId) -> Self {
        Self::Link((a.min(b), a.max(b)))
    }

    /// Returns whether this is a network fault, which `heal` ends.
    fn is_network_fault(self) -> bool {
        matches!(self, Self::Cut | Self::Link(_))
    }
}

impl History {
    /// Records an action: opens or closes its fault bands, and marks it on the timeline.
    pub(super) fn acted(&mut self, notice: &Notice, action: &Action) {
        match action {
            Action::Partition { .. }
            | Action::Isolate { .. }
            | Action::Cut { .. }
            | Action::CutOneWay { .. }
            | Action::Lossy { .. }
            | Action::Link(_)
            | Action::Mend { .. }
            | Action::Heal => self.network_changed(notice.at, action),
            _ => self.node_changed(notice, action),
        }
        if !action.sets_timer() {
            self.mark(notice, MarkKind::Action, action.to_string());
        }
    }

    fn node_changed(&mut self, notice: &Notice, action: &Action) {
        let at = notice.at;
        match *action {
            Action::Crash { node } => self.crashed(notice, node, format!("{node} crashed")),
            Action::Kill { node } => self.crashed(notice, node, format!("{node} was killed")),
            Action::LoseDisk { node } => {
                self.close_faults(at, |cause| cause == Cause::Crash(node));
                self.crashed(notice, node, format!("{node} lost its disks"));
            }
            Action::Restart { node } | Action::RestartEmpty { node } => {
                self.restarted(notice, node);
            }
            Action::Pause { node } => {
                self.open_fault(at, action.to_string(), vec![node], Cause::Pause(node));
            }
            Action::Resume { node } => self.close_faults(at, |cause| cause == Cause::Pause(node)),
            Action::Disk(ref change) => {
                let cause = Cause::Disk(change.node);
                self.close_faults(at, |other| other == cause);
                self.open_fault(at, action.to_string(), vec![change.node], cause);
            }
            Action::MendDisk { node } => self.close_faults(at, |cause| cause == Cause::Disk(node)),
            Action::Drift { node, ppm } => {
                self.close_faults(at, |cause| cause == Cause::Clock(node));
                if ppm != 0 {
                    self.open_fault(at, action.to_string(), vec![node], Cause::Clock(node));
                }
            }
            _ => {}
        }
    }

    fn crashed(&mut self, notice: &Notice, node: NodeId, label: String) {
        let was_down = self
            .roles(node)
            .last()
            .is_some_and(|span| span.role == LaneRole::Off);
        if !was_down {
            self.start_role_span(notice, LaneRole::Off, 0);
        }
        self.end_leader(node, notice.at);
        self.close_faults(notice.at, |cause| cause == Cause::Pause(node));
        self.open_fault(notice.at, label, vec![node], Cause::Crash(node));
    }

    /// Ends a node's crash. The node returns as a follower in its last term if it ran Raft before, or else as a worker.
    fn restarted(&mut self, notice: &Notice, node: NodeId) {
        let roles = self.roles(node);
        let last = roles.iter().rev().find(|span| span.term > 0);
        let term = last.map_or(0, |span| span.term);
        let last_running = roles.iter().rfind(|span| span.role != LaneRole::Off);
        let ran_raft = last_running.is_some_and(|span| span.role != LaneRole::Worker);
        let role = if ran_raft {
            LaneRole::Follower
        } else {
            LaneRole::Worker
        };
        self.start_role_span(notice, role, term);
        self.close_faults(notice.at, |cause| cause == Cause::Crash(node));
    }

    /// Ends the faults that were aimed at a worker that is switched off.
    pub(super) fn end_faults_of_stopped(&mut self, notice: &Notice) {
        let Some(worker) = notice.node else { return };
        for fault in self.faults.iter_mut().filter(|fault| fault.to.is_none()) {
            let ends = match fault.cause {
                Cause::Crash(node) | Cause::Pause(node) | Cause::Disk(node) => node == worker,
                Cause::Link((a, b)) => a == worker || b == worker,
                Cause::Cut => fault.nodes == [worker],
                Cause::Clock(_) | Cause::Summary => false,
            };
            fault.to = ends.then_some(notice.at);
        }
    }

    fn network_changed(&mut self, at: Micros, action: &Action) {
        match action {
            Action::Isolate { node } => {
                self.open_fault(at, format!("{node} cut off"), vec![*node], Cause::Cut);
            }
            Action::Partition { groups } => {
                self.close_faults(at, |cause| cause == Cause::Cut);
                // The band lists only the nodes outside the largest group.
                let largest = groups.iter().max_by_key(|group| group.len());
                let cut_off = groups.iter().filter(|group| Some(*group) != largest);
                let nodes = cut_off.flatten().copied().collect();
                if groups.len() > 1 {
                    self.open_fault(at, action.to_string(), nodes, Cause::Cut);
                }
            }
            Action::CutOneWay { from, .. } => {
                self.open_fault(at, action.to_string(), from.clone(), Cause::Cut);
            }
            Action::Cut { a, b }
            | Action::Lossy { a, b, .. }
            | Action::Link(LinkChange { from: a, to: b, .. }) => {
                let cause = Cause::link(*a, *b);
                self.close_faults(at, |other| other == cause);
                self.open_fault(at, action.to_string(), vec![*a, *b], cause);
            }
            Action::Mend { a, b } => {
                let cause = Cause::link(*a, *b);
                self.close_faults(at, |other| other == cause);
            }
            // The only other network action is `Heal`.
            _ => self.close_faults(at, Cause::is_network_fault),
        }
    }

    fn open_fault(&mut self, from: Micros, label: String, nodes: Vec<NodeId>, cause: Cause) {
        self.faults.push(FaultBand {
            label,
            nodes,
            from,
            to: None,
            cause,
        });
    }

    fn close_faults(&mut self, at: Micros, ends: impl Fn(Cause) -> bool) {
        for fault in &mut self.faults {
            if fault.to.is_none() && ends(fault.cause) {
                fault.to = Some(at);
            }
        }
    }
}
