//! Carries out what a visitor does on the stage.

use quorate_base::NodeId;
use quorate_raft::Role;
use quorate_sim::{Action, ProcessState, Snapshot};

use super::driver::{Hold, Mode};
use super::{Engine, replicas};
use crate::notice::Notice;
use crate::protocol::stage::Gesture;
use crate::protocol::stories::Phase;

impl Engine {
    /// Applies the gesture, and lets a paused run show its effect.
    pub(super) fn gesture(&mut self, gesture: Gesture) {
        let snapshot = self.driver.lab().snapshot(self.driver.focus());
        let is_done = match gesture {
            Gesture::Act(action) => self.act(&action),
            Gesture::SetOnline { node, is_online } => {
                let mut offline = replicas::offline(self.driver.lab(), &snapshot);
                offline.retain(|other| *other != node);
                offline.extend((!is_online).then_some(node));
                self.act(&isolating(
                    snapshot.nodes.iter().map(|view| view.id),
                    offline,
                ))
            }
            Gesture::PruneAll => self.act(&Action::PruneAll),
            Gesture::Write(node) => self.write_value(&snapshot, node),
            Gesture::SetLoad(rate) => self.act(&Action::SetLoad {
                requests_per_second: rate,
            }),
            Gesture::Spike => self.act(&Action::Spike {
                requests_per_second: self.spike(),
            }),
        };
        if is_done {
            self.show_effect();
        }
    }

    /// Resumes the run, unless the visitor has pressed Pause. A paused run about sets pauses again once the replicas
    /// have had time to sync.
    fn show_effect(&mut self) {
        let is_guided = self.story_phase() == Phase::Playing;
        if self.driver.hold != Hold::Released {
            self.driver.hold = Hold::Waiting;
        } else if !is_guided && self.subject.shows_sets() && self.driver.is_paused_or_settling() {
            self.driver.settle();
        } else {
            self.driver.set_mode(Mode::Running);
        }
    }

    /// The requests per second that a spike adds: a fifth more than the smallest fleet can serve.
    fn spike(&self) -> u32 {
        let capacity = self.run.fleet.capacity.saturating_mul(self.run.fleet.least);
        capacity.saturating_add(capacity / 5)
    }

    /// Writes at `node`, or else at the leader. Shows an error and returns false if that node is not a running leader.
    fn write_value(&mut self, snapshot: &Snapshot, node: Option<NodeId>) -> bool {
        let wanted = node.or(snapshot.leader);
        let target = snapshot.nodes.iter().find(|view| {
            let leads = view
                .raft
                .as_ref()
                .is_some_and(|raft| raft.role == Role::Leader);
            Some(view.id) == wanted && leads && view.process == ProcessState::Running
        });
        let Some(target) = target else {
            let detail = "In Raft, only a leader accepts writes, and it takes a majority to elect one. \
                          Run until the election ends, or restart nodes and heal the network.";
            self.notify(Notice::error(
                "The write failed: there is no leader.",
                detail,
            ));
            return false;
        };
        self.act(&Action::Write { node: target.id })
    }
}

/// Returns the action that isolates each `offline` node, and connects all other `nodes` to each other.
pub(super) fn isolating(nodes: impl Iterator<Item = NodeId>, mut offline: Vec<NodeId>) -> Action {
    if offline.is_empty() {
        return Action::Heal;
    }
    offline.sort_unstable();
    let online: Vec<_> = nodes.filter(|node| !offline.contains(node)).collect();
    let groups = [online]
        .into_iter()
        .chain(offline.into_iter().map(|node| vec![node]));
    Action::Partition {
        groups: groups.filter(|group| !group.is_empty()).collect(),
    }
}
