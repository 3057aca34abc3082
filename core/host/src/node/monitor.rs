//! Decides which events a node reports. It only observes, and nothing else in the node depends on it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::monitoring::{
    DiskWatch, Event, Reporter, Span, Subject, Timing, Trouble, Uptime,
};
use quorate_base::{Micros, NodeId};
use quorate_raft::{Membership, Raft, RoleChangeReason};

use super::{Node, Phase};
use crate::error::Stop;
use crate::options::Options;

/// The longest time between two observations. A gap that is half as long again is a pause of the process.
const INTERVAL: Micros = Micros::from_secs(1);
const LONGEST_STEP: Micros = Micros::from_millis(1_500);
/// Even a peer that has nothing to say announces its clock every two seconds.
const SILENCE: Micros = Micros::from_secs(4);
/// For this long after its start, a node expects that its peers are starting too.
const START: Micros = Micros::from_secs(10);
const MAJORITY_PATIENCE: Micros = Micros::from_secs(2);
const LEADER_PATIENCE: Micros = Micros::from_secs(10);

/// All times are [uptimes](Uptime), apart from `deadline`.
#[derive(Clone, Debug)]
pub(super) struct Monitor {
    reporter: Reporter,
    pub(super) uptime: Uptime,
    /// When the node must observe again. It is missing unless the node runs and reports.
    pub(super) deadline: Option<Micros>,
    membership: Membership,
    pub(super) peers: Vec<Peer>,
    pub(super) disk: DiskWatch,
    majority: Trouble,
    elections: Trouble,
    /// Until then, the start or a lost majority explains why there is no leader.
    explained_until: Micros,
    /// The last leader that was reported, and its term.
    last_leader: Option<(NodeId, u64)>,
    pub(super) leader_changes: u64,
    /// The last time at which this node led, or heard from its leader.
    led_at: Micros,
    /// What has started this node's attempts to replace the last leader.
    cause: Option<RoleChangeReason>,
}

#[derive(Clone, Debug)]
pub(super) struct Peer {
    pub(super) id: NodeId,
    pub(super) heard_at: Micros,
    absence: Trouble,
}

impl Monitor {
    pub(super) fn new(options: &Options) -> Self {
        Self {
            reporter: Reporter::new("raft", options.raft.id),
            uptime: Uptime::default(),
            deadline: None,
            membership: Membership::default(),
            peers: Vec::new(),
            // An election needs two writes in sequence, so writes that outlast its timeout prevent it.
            disk: DiskWatch::new(options.raft.election_timeout),
            majority: Trouble::default(),
            elections: Trouble::default(),
            explained_until: START,
            last_leader: None,
            leader_changes: 0,
            led_at: Micros::ZERO,
            cause: None,
        }
    }

    pub(super) fn advance(&mut self, now: Micros) {
        if let Some(deadline) = &mut self.deadline {
            let uptime = self.uptime.advance(now, LONGEST_STEP);
            self.disk.excuse(uptime, now.since(*deadline));
            *deadline = now.max(*deadline);
        }
    }

    /// Records a reason to replace the leader. The first one counts, because later ones only follow from it.
    pub(super) fn note_cause(&mut self, reason: RoleChangeReason) {
        use RoleChangeReason as Reason;
        match reason {
            Reason::LeadershipOffered => self.cause = Some(reason),
            Reason::ElectionTimeout
            | Reason::CampaignRequested
            | Reason::LeaderDisconnected
            | Reason::QuorumLost => _ = self.cause.get_or_insert(reason),
            _ => {}
        }
    }

    /// Records a frame from a peer.
    pub(super) fn hear(&mut self, id: NodeId, raft: &Raft) {
        let now = self.uptime.get();
        if let Some(peer) = self.peers.iter_mut().find(|it| it.id == id) {
            peer.heard_at = now;
        }
        if raft.leader() == Some(id) && self.last_leader == Some((id, raft.term())) {
            self.led_at = now;
        }
    }

    pub(super) fn finish_write(&mut self) {
        let change = self.disk.finish(self.uptime.get());
        self.reporter.report_change(Subject::Disk, change);
    }

    fn absent_since(&self, id: NodeId) -> Option<Micros> {
        self.peers.iter().find(|it| it.id == id)?.absence.since()
    }

    /// Returns since when too many of these voters have been absent, if they are.
    fn outnumbered_since(&self, voters: &[NodeId]) -> Option<Micros> {
        let absences = || voters.iter().filter_map(|id| self.absent_since(*id));
        absences()
            .max()
            .filter(|_| 2 * absences().count() >= voters.len())
    }
}

impl Node {
    /// Returns the next event for the operator. Call it after [`Node::poll`] has returned `None`, or the node's end.
    pub fn poll_event(&mut self) -> Option<Event> {
        self.monitor.reporter.take()
    }

    /// Begins to observe. A laboratory explains its nodes itself.
    pub(super) fn start_monitor(&mut self) {
        if self.options.laboratory.is_none() {
            self.monitor.deadline = Some(self.now);
            self.monitor.advance(self.now);
            self.monitor.reporter.term = Some(self.raft.term());
            self.follow_members(true);
        }
    }

    /// Call it after each step of Raft, because one turn can see several leaders.
    pub(super) fn observe_step(&mut self) {
        let (monitor, term) = (&mut self.monitor, self.raft.term());
        if monitor.deadline.is_none() {
            return;
        }
        monitor.reporter.term = Some(term);
        if let Some(change) = self.raft.effects().role {
            monitor.note_cause(change.reason);
        }
        let Some(leader) = self.raft.leader() else {
            return;
        };
        let is_new = monitor.last_leader != Some((leader, term));
        if is_new {
            self.report_leader(leader);
        }
        self.monitor.cause = None;
        if is_new || leader == self.identity.id {
            self.monitor.led_at = self.monitor.uptime.get();
        }
    }

    /// Call it at the end of each turn.
    pub(super) fn observe(&mut self) {
        if self.monitor.deadline.is_none() || self.phase != Phase::Running {
            return;
        }
        if self.monitor.membership != *self.raft.membership() {
            self.follow_members(false);
        }
        self.observe_peers();
        self.observe_leader();
        let (now, monitor) = (self.monitor.uptime.get(), &mut self.monitor);
        let change = monitor.disk.update(now, self.stalls.is_hung());
        monitor.reporter.report_change(Subject::Disk, change);
        monitor.deadline = Some(self.now + monitor.disk.next_check(now).unwrap_or(INTERVAL));
    }

    pub(super) fn report_snapshot(&mut self, index: u64, duration: Option<Micros>) {
        let id = self.identity.id;
        let (kind, message) = match duration.map(Span) {
            Some(span) => (
                "snapshot_taken",
                format!("{id} took a snapshot at index {index}, in {span}."),
            ),
            None => (
                "snapshot_installed",
                format!("{id} installed its leader's snapshot at index {index}."),
            ),
        };
        if self.monitor.deadline.is_some() {
            let event = self.monitor.reporter.report(kind, message);
            (event.index, event.duration) = (Some(index), duration);
        }
    }

    /// The event leaves out the cause of a failure, which may quote the state machine.
    pub(super) fn stop_monitor(&mut self, stop: &Stop) {
        if self.monitor.deadline.take().is_some() {
            let reason = if *stop == Stop::Closed {
                "closed"
            } else {
                "failed"
            };
            let message = format!("{} has {reason}.", self.identity.id);
            self.monitor.reporter.report("stopped", message).reason = Some(reason);
        }
    }

    fn follow_members(&mut self, is_start: bool) {
        let (now, monitor) = (self.monitor.uptime.get(), &mut self.monitor);
        let old = core::mem::replace(&mut monitor.membership, self.raft.membership().clone());
        let (members, voters) = (monitor.membership.members(), monitor.membership.voters());
        if is_start || old.members() != members || old.voters() != voters {
            let remark = if voters == members {
                String::new()
            } else {
                let ids: Vec<_> = voters.iter().map(|it| it.0).collect();
                format!(", of which {ids:?} vote")
            };
            monitor.reporter.report_members(is_start, &members, &remark);
        }
        // A node that is not a member, or not yet, gets no links to the members.
        let is_member = members.contains(&self.identity.id);
        let is_peer = |id: &NodeId| is_member && *id != self.identity.id && members.contains(id);
        for mut peer in monitor.peers.extract_if(.., |it| !is_peer(&it.id)) {
            let end = peer.absence.end(now);
            monitor.reporter.report_removal(Subject::Peer(peer.id), end);
        }
        for &id in members.iter().filter(|id| is_peer(id)) {
            if monitor.peers.iter().all(|it| it.id != id) {
                monitor.peers.push(Peer {
                    id,
                    heard_at: now,
                    absence: Trouble::default(),
                });
            }
        }
    }

    fn observe_peers(&mut self) {
        let (now, monitor) = (self.monitor.uptime.get(), &mut self.monitor);
        // A node with a long election timeout wakes up, and so announces its clock, less often.
        let silence = SILENCE.max(self.options.raft.election_timeout.times(3));
        let timing = timing(silence + INTERVAL);
        for peer in &mut monitor.peers {
            // A node of another group may connect, and be refused, many times a second.
            let mut links = self.peers.links.iter();
            let is_connected = links.any(|link| link.sender.id == peer.id && link.is_trusted);
            let since = if now.since(peer.heard_at) >= silence {
                Some(peer.heard_at)
            } else {
                (!is_connected).then_some(now)
            };
            let change = peer.absence.update(now, since, timing);
            monitor
                .reporter
                .report_change(Subject::Peer(peer.id), change);
        }
    }

    fn observe_leader(&mut self) {
        let (now, monitor) = (self.monitor.uptime.get(), &mut self.monitor);
        // A learner has no election timer, so it never forgets its leader.
        let leader = self.raft.leader();
        let is_led = leader.is_some_and(|id| monitor.absent_since(id).is_none());
        let is_leaderless = !is_led && !monitor.peers.is_empty();
        let incoming = monitor.outnumbered_since(monitor.membership.incoming());
        let outnumbered = incoming.or(monitor.outnumbered_since(monitor.membership.outgoing()));

        let since = outnumbered.filter(|_| is_leaderless);
        let since = since.map(|since| since.max(monitor.led_at));
        let change = (monitor.majority).update(now, since, timing(MAJORITY_PATIENCE));
        monitor.reporter.report_change(Subject::Majority, change);

        let patience = LEADER_PATIENCE.max(self.options.raft.election_timeout.times(4));
        // A lost majority explains the lack of a leader, also during the election that follows.
        if since.is_some() {
            monitor.explained_until = now + patience;
        }
        let timing = Timing {
            not_before: monitor.explained_until,
            ..timing(patience)
        };
        let change = (monitor.elections).update(now, is_leaderless.then_some(now), timing);
        monitor.reporter.report_change(Subject::Leader, change);
    }

    fn report_leader(&mut self, leader: NodeId) {
        let (monitor, id, term) = (&mut self.monitor, self.identity.id, self.raft.term());
        let previous = monitor.last_leader.replace((leader, term)).map(|it| it.0);
        let (reason, message) = if leader == id {
            let (reason, cause) = describe(monitor.cause, previous.filter(|it| *it != id));
            (reason, format!("{id} leads term {term}, because {cause}."))
        } else {
            let message = format!("{id} follows {leader} in term {term}.");
            ("leader_heard", message)
        };
        let is_planned = matches!(reason, "leadership_offered" | "campaign_requested");
        // One warning covers a whole series of elections.
        let is_covered = monitor.elections.is_reported() || monitor.majority.is_reported();
        let is_warning = leader == id && previous.is_some() && !is_planned && !is_covered;
        monitor.leader_changes += 1;
        let event = monitor.reporter.report("leader", message);
        (event.leader, event.peer, event.reason) = (Some(leader), previous, Some(reason));
        event.duration = previous.map(|_| monitor.uptime.get().since(monitor.led_at));
        event.is_warning = is_warning;
    }
}

fn timing(patience: Micros) -> Timing {
    Timing {
        patience,
        settling: Micros::ZERO,
        not_before: START,
    }
}

/// Returns the name and the description of the cause of an election that this node has won.
fn describe(cause: Option<RoleChangeReason>, previous: Option<NodeId>) -> (&'static str, String) {
    let leader = previous.map_or_else(|| "a leader".into(), |id| format!("{id}"));
    match cause {
        Some(RoleChangeReason::LeaderDisconnected) => (
            "leader_disconnected",
            format!("its connection to {leader} closed"),
        ),
        Some(RoleChangeReason::LeadershipOffered) => {
            ("leadership_offered", format!("{leader} handed over"))
        }
        Some(RoleChangeReason::QuorumLost) => (
            "quorum_lost",
            "it had lost contact with the majority, and has won again".into(),
        ),
        Some(RoleChangeReason::ElectionTimeout) => (
            "election_timeout",
            format!("it heard nothing from {leader} for its election timeout"),
        ),
        // The only voter campaigns and wins in one step, which hides the cause.
        _ => ("campaign_requested", "it is the only voter".into()),
    }
}
