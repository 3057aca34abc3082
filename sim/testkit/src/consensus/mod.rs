//! The replicated log, held against the properties of Raft.
//!
//! Figure 3 of the paper (Ongaro and Ousterhout 2014) has five properties; what breaks real systems
//! are the promises below them: a vote on disk before it is told, a commit counted by the disks of
//! the right voters. A checker that compares all nodes after every event finds both and costs the
//! square of the cluster; this one is told of every step and looks at what changed.
//!
//! What the observer knows it computed itself: hashes of logs, images of disks, memberships. From
//! a node it takes only what the node claims: role, term, indices, messages.

mod commits;
mod durability;
mod elections;
mod liveness;
mod logs;
mod membership;
mod messages;
mod mirror;
mod order;
mod quorum;
mod reach;
mod reads;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Effects, Membership, Persist, Raft, Role, RoleChangeReason};

use self::commits::LeaderTerm;
use self::elections::Churn;
use self::mirror::{Committed, Host, Link, Tail, Write};
use self::reach::Led;
use crate::chunks::Chunks;
use crate::{Finding, Ledger};

pub use self::elections::Disturbance;
pub use self::reach::Reach;
pub use self::reads::Confirmation;

/// Nothing is kept for a node whose log ends so many entries before what is forgotten: it may never be back, and if it
/// is, it gets a snapshot. Until then its old entries are compared with no others.
const FAR_BEHIND: u64 = 1 << 16;

/// A checker of Raft's invariants, which observes the steps, writes and crashes of all nodes.
///
/// Report each node with [`Consensus::started`] before you report its steps or writes. Otherwise the checker panics.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_raft as raft; }
/// use quorate::Micros;
/// use quorate::raft::{Input, Raft, Restored};
/// use quorate_testkit::{Consensus, Ledger, config, group, n};
///
/// let mut ledger = Ledger::default();
/// let mut checker = Consensus::new(group(3), None);
/// let mut raft = Raft::new(config(n(1)), Restored::fresh(group(3)), Micros::ZERO)?;
/// checker.started(&mut ledger, &raft);
///
/// let effects = raft.step(Micros::ZERO, Input::Tick)?.clone();
/// checker.stepped(&mut ledger, &raft, &effects);
/// assert!(!ledger.is_violated());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Consensus {
    /// The nodes that take part, at the place of their id.
    hosts: Vec<Option<Box<Host>>>,
    /// The leader of each term, and how far it committed.
    leaders: BTreeMap<u64, LeaderTerm>,
    /// Votes that were told, per term and candidate.
    ballots: BTreeMap<(u64, NodeId), Vec<NodeId>>,
    /// Entries that were seen in some log and are not committed, by index and term.
    ///
    /// If equal keys always have equal hashes, two logs that share an entry share all before it.
    open: BTreeMap<(u64, u64), u64>,
    /// What is committed.
    committed: Chunks<Committed>,
    /// See [`FAR_BEHIND`].
    far_behind: u64,
    /// The digest of the state machine after each applied index.
    digests: Chunks<u64>,
    /// Every committed membership, with the index since which it holds.
    memberships: Vec<(u64, Arc<Membership>)>,
    /// The membership by which the last entry was committed.
    committed_by: Arc<Membership>,
    /// Reads that were asked for, by node and name, and what was committed then.
    reads: BTreeMap<(NodeId, u64), u64>,
    churn: Churn,
    led: Led,
    /// The node that a leader was asked to hand over to, until it leads.
    transfer: Option<(Micros, NodeId)>,
}

impl Consensus {
    /// Creates a checker for a new group with the initial membership `group`.
    ///
    /// `patience` is the time that elections may continue after the last fault. Pass `None` if the network is never
    /// free of faults.
    pub fn new(group: Membership, patience: Option<Micros>) -> Self {
        let group = Arc::new(group);
        Self {
            hosts: Vec::new(),
            leaders: BTreeMap::new(),
            ballots: BTreeMap::new(),
            open: BTreeMap::new(),
            committed: Chunks::default(),
            far_behind: FAR_BEHIND,
            digests: Chunks::default(),
            memberships: vec![(0, Arc::clone(&group))],
            committed_by: group,
            reads: BTreeMap::new(),
            churn: Churn::new(patience),
            led: Led::default(),
            transfer: None,
        }
    }

    /// Checks the invariants after a node's step. Call this before you carry out any of the effects.
    ///
    /// The cost is O(entries and messages of the step), plus O(members) for a leader that commits.
    pub fn stepped(&mut self, ledger: &mut Ledger, raft: &Raft, effects: &Effects) {
        let id = raft.id();
        let host = self.host_mut(id);
        host.check_monotony(ledger, raft);
        // Most steps are heartbeats: they change nothing.
        if host.is_changed_by(raft, effects) {
            self.changed(ledger, id, raft, effects);
        }
        let host = self.host(id);
        host.check_order(ledger, raft);
        if !effects.send.is_empty() {
            self.check_sent(ledger, raft, &effects.send);
        }
        for read in &effects.reads {
            self.read_confirmed(ledger, id, read.id, read.index);
        }
        for read in &effects.abandoned_reads {
            self.reads.remove(&(id, *read));
        }
    }

    /// A step has changed what a node is, what it has, or what it knows to be committed or applied.
    fn changed(&mut self, ledger: &mut Ledger, id: NodeId, raft: &Raft, effects: &Effects) {
        if raft.term() != self.host(id).term {
            self.host_mut(id).term = raft.term();
            self.check_churn(ledger, id, raft.term());
        }
        if self.host_mut(id).take_effect(raft) {
            self.membership_applied(ledger, id, raft.applied_index(), raft.membership());
        }
        if let Some(persist) = &effects.persist {
            self.wrote(ledger, id, raft, persist);
        }
        self.host_mut(id).role = raft.role();
        if effects.role.is_some_and(|change| change.to == Role::Leader) {
            let host = self.host_mut(id);
            host.elected_at = host.log.last_index();
            self.elected(ledger, id, raft.term());
            self.check_counted(ledger, id, raft.term());
        }
        if raft.commit_index() > self.host(id).commit_index {
            // A leader that was removed may commit and make way in one step.
            let made_way = effects
                .role
                .is_some_and(|change| change.reason == RoleChangeReason::Removed);
            self.commit(ledger, id, raft, raft.role() == Role::Leader || made_way);
        }
    }

    /// The log and the hard state change, and will on disk.
    fn wrote(&mut self, ledger: &mut Ledger, id: NodeId, raft: &Raft, persist: &Persist) {
        let mut write = Write {
            io: persist.io,
            hard_state: persist.hard_state,
            installs: None,
            truncate_from: persist.truncate_from,
            links: Vec::with_capacity(persist.entries.len()),
        };
        if let Some(snapshot) = &persist.snapshot {
            write.installs = Some(snapshot.position.index);
            self.installed(ledger, id, snapshot.position);
        }
        if let Some(from) = persist.truncate_from {
            self.truncated(ledger, id, from, raft);
        }
        self.appended(ledger, id, raft, persist, &mut write.links);
        if persist.snapshot.is_some()
            || persist.truncate_from.is_some()
            || !persist.entries.is_empty()
        {
            self.check_up_to_date(ledger, id);
        }
        self.host_mut(id).writes.push_back(write);
    }

    /// A node that has taken a step, to be changed.
    #[inline]
    fn host_mut(&mut self, id: NodeId) -> &mut Host {
        let host = self.hosts.get_mut(place(id)).and_then(Option::as_deref_mut);
        host.expect("a node that does something has started")
    }

    /// The node at its place; one that was never seen is made.
    fn host_or_absent(&mut self, id: NodeId) -> &mut Host {
        let place = place(id);
        if self.hosts.len() <= place {
            self.hosts.resize(place + 1, None);
        }
        self.hosts[place].get_or_insert_with(|| Box::new(Host::absent()))
    }

    /// A node that has taken a step.
    #[inline]
    fn host(&self, id: NodeId) -> &Host {
        self.known(id)
            .expect("a node that does something has started")
    }

    #[inline]
    fn known(&self, id: NodeId) -> Option<&Host> {
        self.hosts.get(place(id))?.as_deref()
    }

    /// The nodes that were ever seen, with their ids.
    fn nodes(&self) -> impl Iterator<Item = (NodeId, &Host)> {
        let hosts = (1..).map(NodeId).zip(&self.hosts);
        hosts.filter_map(|(id, host)| Some((id, host.as_deref()?)))
    }

    /// Returns the highest index that any node has committed.
    pub fn committed_index(&self) -> u64 {
        self.committed.last_index()
    }

    /// Returns the index up to which the checker has discarded its record of committed entries.
    ///
    /// Every node has compacted those entries, or is far behind.
    pub fn forgotten_index(&self) -> u64 {
        self.committed.forgotten()
    }

    /// Returns whether the entry committed at `index` is known to have a term other than `term`.
    pub fn contradicts(&self, index: u64, term: u64) -> bool {
        let committed = self.committed.get(index);
        committed.is_some_and(|entry| entry.link.term != term)
    }

    /// Forgets what no node can still refer to: what all have compacted away that are not [`FAR_BEHIND`].
    fn collect_garbage(&mut self) {
        let is_needless = |upto: &u64| {
            self.nodes().all(|(_, host)| {
                let end = host.log.last_index().max(host.durable.log.last_index());
                *upto < host.compacted || end + self.far_behind <= *upto
            })
        };
        let compacted = self.nodes().map(|(_, host)| host.compacted);
        let before = compacted.filter_map(|index| index.checked_sub(1));
        let Some(upto) = before.filter(is_needless).max() else {
            return;
        };
        self.committed.forget(upto);
        self.digests.forget(upto);
        self.open = self.open.split_off(&(upto, 0));
    }
}

fn place(id: NodeId) -> usize {
    usize::try_from(id.0.saturating_sub(1)).expect("node ids are small")
}
