//! Progress under faults: where a quorum is well and connected, one of it must lead.
//!
//! That a cluster comes right once everything is healed says little: it may have stood still for as
//! long as one link was cut. What Raft promises is more (§5 of the paper; check-quorum and pre-vote
//! are there for it): as long as a quorum of voters runs and each of them reaches each other, there is a
//! leader that a quorum hears, whatever the other nodes do. The longest a leader may be missing is not in
//! the paper; here it is many election timeouts.
//!
//! Two questions are asked. Of a network that is quiet by itself: is there a leader while nothing changes, and
//! do the elections end? Of any network that is fast enough for its election timeout, whatever else happens:
//! does a quorum that nothing happens to have a leader?
//!
//! A change of membership that is in the log of one of them counts in elections. So they have to be a quorum
//! of the voters after the change, too: a node that is left with an entry that its leader could not commit
//! waits for the new voters, and rightly so.

use quorate_base::{Micros, NodeId};
use quorate_raft::{Membership, Role};

use super::quorum::{is_quorum, list};
use super::{Consensus, Finding, Ledger};
use crate::Invariant;

/// The current health and connectivity of a cluster's nodes.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Reach {
    /// The nodes that are running and taking steps, in ascending order.
    pub running: Vec<NodeId>,
    /// The running nodes whose disks and clocks are healthy.
    pub well: Vec<NodeId>,
    /// The links that lose or delay messages in either direction, as a sorted list of (lower ID, higher ID) pairs.
    pub broken: Vec<(NodeId, NodeId)>,
    /// A count of process starts across all nodes, which changes whenever a node restarts.
    pub starts: u64,
}

/// How long a group has been as it is, and had a leader.
#[derive(Clone, Debug, Default)]
pub(super) struct Led {
    reach: Reach,
    /// Since when the reach is as it is.
    since: Micros,
    /// The highest term then.
    term: u64,
    /// The quorum that is without a leader at the moment.
    waiting: Option<Waiting>,
    /// When a node was last told to stand for election.
    called: Micros,
    /// When there was last a leader that a quorum can hear and answer.
    last: Micros,
}

/// Voters that are well and reach each other, a quorum, and since when nothing has happened to them and they
/// have had no leader.
#[derive(Clone, Debug)]
struct Waiting {
    nodes: Vec<NodeId>,
    since: Micros,
}

/// No group needs more elections than this to agree on a leader while nothing changes: every second
/// one fails, at worst.
const MOST_ELECTIONS: u64 = 24;

impl Led {
    /// Since when the same nodes have been well and reached each other.
    pub(super) fn unchanged_since(&self) -> Micros {
        self.since
    }
}

impl Reach {
    fn is_linked(&self, one: NodeId, other: NodeId) -> bool {
        let link = (one.min(other), one.max(other));
        self.broken.binary_search(&link).is_err()
    }
}

impl Consensus {
    /// Checks that a healthy, connected quorum elects a leader in time, and that elections end. Call this periodically
    /// with the current `reach`.
    ///
    /// The cost is O(voters²), and exponential in the number of voters once a leader has been missing for long.
    pub fn check_led(&mut self, ledger: &mut Ledger, reach: Reach) {
        let now = ledger.now();
        if reach != self.led.reach {
            self.led.since = now;
            self.led.term = self.churn.unasked();
            self.led.reach = reach;
        }
        self.check_elections(ledger);
        self.check_transfer(ledger);
        if self.is_led() {
            self.led.last = now;
        }
        let Some(patience) = self.churn.patience() else {
            return;
        };
        let last = self.led.last.max(self.led.called);
        let missing = now.since(self.led.since.max(last));
        let core = (missing > patience).then(|| self.core()).flatten();
        let broken = core.map(|core| missed(core, missing));
        ledger.check(Invariant::Liveness, broken);
    }

    /// Checks that an undisturbed quorum elects a leader within `patience`, even while other nodes have faults.
    ///
    /// Call this after [`check_led`](Self::check_led), and only if round trips and disk writes take much less than the
    /// election timeout. `is_disturbed` returns whether a fault has affected the given nodes, or a link between them,
    /// since the last call.
    ///
    /// The cost is O(voters²), and exponential in the number of voters while there is no leader.
    pub fn check_waiting(
        &mut self,
        ledger: &mut Ledger,
        patience: Micros,
        is_disturbed: impl Fn(&[NodeId]) -> bool,
    ) {
        let now = ledger.now();
        let waiting = self.led.waiting.take();
        if self.is_led() {
            return;
        }
        let goes_on = |waiting: &Waiting| {
            let Waiting { nodes, since } = waiting;
            let are_well = nodes.iter().all(|id| self.led.reach.well.contains(id));
            *since > self.led.called && are_well && self.is_core(nodes) && !is_disturbed(nodes)
        };
        let waiting = waiting.filter(goes_on).or_else(|| {
            let nodes = self.core()?;
            Some(Waiting { nodes, since: now })
        });
        let broken = waiting.as_ref().and_then(|Waiting { nodes, since }| {
            let missing = now.since(*since);
            (missing > patience).then(|| missed(nodes.clone(), missing))
        });
        self.led.waiting = waiting;
        ledger.check(Invariant::Liveness, broken);
    }

    /// Records that a node was told to start an election, which restarts the time allowed for electing a leader.
    pub fn called(&mut self, now: Micros) {
        self.led.called = now;
    }

    /// A change of the reach leads to a few elections, and not to ever more.
    fn check_elections(&self, ledger: &mut Ledger) {
        if self.churn.patience().is_none() {
            return;
        }
        let terms = self.churn.unasked() - self.led.term;
        let broken = (terms > MOST_ELECTIONS).then(|| Finding {
            nodes: self.led.reach.well.clone(),
            words: format!(
                "the term rose {terms} times since {} s, although no node started, stopped or was \
                 cut off",
                self.led.since
            ),
        });
        ledger.check(Invariant::BoundedChurn, broken);
    }

    pub(super) fn group(&self) -> &Membership {
        &self.memberships.last().expect("the first group is known").1
    }

    /// Whether there is a leader that is linked with a quorum of the nodes that run, well or not.
    fn is_led(&self) -> bool {
        let reach = &self.led.reach;
        let leads = |id: &&NodeId| {
            let host = self.known(**id);
            host.is_some_and(|host| host.is_up && host.role == Role::Leader)
        };
        reach.running.iter().filter(leads).any(|&leader| {
            let linked = |id: &NodeId| *id == leader || reach.is_linked(*id, leader);
            let heard: Vec<NodeId> = reach.running.iter().copied().filter(linked).collect();
            is_quorum(self.group(), &heard)
        })
    }

    /// A quorum of voters that are well and all reach each other, if there is one.
    fn core(&self) -> Option<Vec<NodeId>> {
        let reach = &self.led.reach;
        let groups: Vec<&Membership> = self.counted_by(&reach.well).collect();
        let is_counted = |id: &NodeId| groups.iter().any(|group| group.is_voter(*id));
        let voters: Vec<NodeId> = reach.well.iter().copied().filter(is_counted).collect();
        self.grow(&mut Vec::new(), &voters)
    }

    /// The memberships by which an election among these nodes may be counted: the committed one, and the newest in
    /// the log of each.
    fn counted_by(&self, nodes: &[NodeId]) -> impl Iterator<Item = &Membership> {
        let started = nodes.iter().filter(|id| self.known(**id).is_some());
        let newest = started.map(|id| &**self.newest_membership(*id));
        let newest = newest.filter(|group| !group.incoming().is_empty());
        newest.chain([self.group()])
    }

    /// Whether these nodes, which all reach each other, are enough to elect one of them.
    fn is_core(&self, nodes: &[NodeId]) -> bool {
        let reach = &self.led.reach;
        let are_linked = nodes
            .iter()
            .all(|one| nodes.iter().all(|other| reach.is_linked(*one, *other)));
        are_linked && self.counted_by(nodes).all(|group| is_quorum(group, nodes))
    }

    /// Adds candidates to nodes that all reach each other, until they are a quorum.
    fn grow(&self, linked: &mut Vec<NodeId>, candidates: &[NodeId]) -> Option<Vec<NodeId>> {
        if self.is_core(linked) {
            return Some(linked.clone());
        }
        let (&next, rest) = candidates.split_first()?;
        let fits = linked
            .iter()
            .all(|&other| self.led.reach.is_linked(next, other));
        if fits {
            linked.push(next);
            let found = self.grow(linked, rest);
            linked.pop();
            if found.is_some() {
                return found;
            }
        }
        self.grow(linked, rest)
    }
}

/// These nodes have had no leader for so long.
fn missed(nodes: Vec<NodeId>, missing: Micros) -> Finding {
    let words = format!(
        "{} are healthy and connected, but had no leader in contact with a quorum for {missing} s",
        list(&nodes)
    );
    Finding { nodes, words }
}
