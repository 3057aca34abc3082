//! Times the latest failover, from the crash or kill of a leader until a later leader has committed an entry.
//!
//! Measure times a failover in the same way, so the laboratory and the goal of an exercise show the same figure.

use quorate_base::{Micros, NodeId};
use quorate_raft::{Raft, Role};
use quorate_sim::watch::RaftEvent;

/// A failover that has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Failover {
    /// The term of the leader that ended it.
    pub(crate) term: u64,
    pub(crate) duration: Micros,
}

/// Follows the leaders of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Failovers {
    /// The highest term that has had a leader.
    term: u64,
    /// The leader of that term, until it stops or steps down.
    leader: Option<NodeId>,
    /// The start of the failover in progress.
    since: Option<Micros>,
    pub(crate) latest: Option<Failover>,
}

impl Failovers {
    pub(super) fn observe(&mut self, now: Micros, event: &RaftEvent<'_>) {
        match *event {
            RaftEvent::Stopped(node) if self.leader == Some(node) => {
                self.leader = None;
                // A successor that fails before its first commit only prolongs the failover.
                self.since.get_or_insert(now);
            }
            RaftEvent::Stepped(raft) => self.on_step(now, raft),
            _ => {}
        }
    }

    fn on_step(&mut self, now: Micros, raft: &Raft) {
        let (node, term) = (raft.id(), raft.term());
        // A leader of an earlier term is deposed, although it may not know that yet.
        if raft.role() != Role::Leader || term < self.term {
            self.leader.take_if(|leader| *leader == node);
            return;
        }
        (self.leader, self.term) = (Some(node), term);
        let has_committed = raft.log().term_at(raft.commit_index()) == Some(term);
        if let Some(since) = self.since.take_if(|_| has_committed) {
            let duration = now.since(since);
            self.latest = Some(Failover { term, duration });
        }
    }
}
