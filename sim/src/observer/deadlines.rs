//! Checks the invariants that have a deadline: nodes catch up, and scaling orders finish.
//!
//! A cluster in which some nodes have stopped making progress violates no safety property. These invariants bound how
//! long a healthy node may stay behind.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use quorate_crdt::VersionVector;
use quorate_testkit::{Finding, Invariant, Ledger};

/// How long a node may stay behind without progress. Scenarios with slow timers get more time.
pub(crate) const CATCH_UP_LIMIT: Micros = Micros::from_secs(60);

/// A node's progress towards a fixed goal. The goal does not move with the leader, so a node that keeps making progress
/// reaches it.
#[derive(Clone, Debug)]
struct CatchUp<Goal> {
    goal: Goal,
    /// The shortest distance to the goal so far, and when the node reached it.
    distance: u64,
    since: Micros,
}

/// The catch-up of each watched node.
#[derive(Clone, Debug, Default)]
struct CatchUps<Goal> {
    by_node: BTreeMap<NodeId, CatchUp<Goal>>,
}

impl<Goal: Clone> CatchUps<Goal> {
    /// Measures a node's distance to its goal. A node that has no goal, or has reached it, gets `latest`.
    /// Returns the goal if the node has come no closer for more than `limit`.
    fn stalled(
        &mut self,
        node: NodeId,
        now: Micros,
        limit: Micros,
        latest: &Goal,
        distance_to: impl Fn(&Goal) -> u64,
    ) -> Option<Goal> {
        if let Some(catch_up) = self.by_node.get_mut(&node) {
            let distance = distance_to(&catch_up.goal);
            if distance < catch_up.distance {
                (catch_up.distance, catch_up.since) = (distance, now);
            }
            if distance > 0 {
                if now.since(catch_up.since) <= limit {
                    return None;
                }
                return self.by_node.remove(&node).map(|late| late.goal);
            }
        }
        self.by_node.remove(&node);
        let distance = distance_to(latest);
        if distance > 0 {
            let (goal, since) = (latest.clone(), now);
            self.by_node.insert(
                node,
                CatchUp {
                    goal,
                    distance,
                    since,
                },
            );
        }
        None
    }
}

/// Where a node stands with respect to the leader's log.
#[derive(Clone, Copy, Debug)]
pub(crate) enum LogPosition {
    /// It is a member of the group and has applied the log up to this index.
    Member { applied: u64 },
    /// It is waiting for a free place in a group of this size.
    Waiting { members: u64 },
}

/// The state of the invariants with a deadline.
#[derive(Clone, Debug)]
pub(crate) struct Deadlines {
    limit: Micros,
    logs: CatchUps<u64>,
    sets: CatchUps<VersionVector>,
    /// The replicas that were connected at the last check.
    replicas: Vec<NodeId>,
    /// Whether one of them has since crashed or been cut off.
    has_lost_replica: bool,
}

impl Deadlines {
    /// Creates a checker that lets a node go without progress for `limit`.
    pub(crate) fn new(limit: Micros) -> Self {
        Self {
            limit,
            logs: CatchUps::default(),
            sets: CatchUps::default(),
            replicas: Vec::new(),
            has_lost_replica: false,
        }
    }

    /// Cancels the deadlines of all nodes except those that must now catch up with the log (`logs`) or the `sets`.
    pub(crate) fn watch_only(&mut self, logs: &[NodeId], sets: &[NodeId]) {
        self.logs.by_node.retain(|node, _| logs.contains(node));
        self.sets.by_node.retain(|node, _| sets.contains(node));
        self.has_lost_replica |= self.replicas.iter().any(|node| !sets.contains(node));
        sets.clone_into(&mut self.replicas);
    }

    /// Checks that a node is getting closer to what the leader has committed.
    pub(crate) fn check_log(
        &mut self,
        ledger: &mut Ledger,
        (node, position): (NodeId, LogPosition),
        (leader, committed): (NodeId, u64),
    ) {
        let distance_to = |goal: &u64| match position {
            LogPosition::Member { applied } => goal.saturating_sub(applied),
            // Nodes are added one at a time, so a larger group counts as progress. This distance never reaches zero.
            LogPosition::Waiting { members } => u64::MAX - members,
        };
        let limit = self.limit;
        let stalled = self
            .logs
            .stalled(node, ledger.now(), limit, &committed, distance_to);
        let finding = stalled.map(|goal| {
            let state = match position {
                LogPosition::Member { applied } => {
                    format!("has applied only {applied} of {goal} committed entries")
                }
                LogPosition::Waiting { .. } => {
                    "has not been added to the Raft group, which has room for it".into()
                }
            };
            let text = format!(
                "{node} has been connected to the leader {leader} for {limit} s and {state}"
            );
            Finding::about([node, leader], text)
        });
        ledger.check(Invariant::LogCatchUp, finding);
    }

    /// Checks that a node, which has seen the events `seen`, is getting closer to `all`.
    pub(crate) fn check_sets(
        &mut self,
        ledger: &mut Ledger,
        (node, seen): (NodeId, &VersionVector),
        all: &VersionVector,
    ) {
        if std::mem::take(&mut self.has_lost_replica) {
            // The lost replica may have had the only copy of an event, which no other can receive until it returns.
            for catch_up in self.sets.by_node.values_mut() {
                catch_up.goal = catch_up.goal.meet(all);
            }
        }
        let limit = self.limit;
        let distance_to = |goal: &VersionVector| goal.excess_over(seen);
        let stalled = self
            .sets
            .stalled(node, ledger.now(), limit, all, distance_to);
        let finding = stalled.map(|goal| {
            let missing = distance_to(&goal);
            let text = format!(
                "{node} has been connected for {limit} s and still lacks {missing} of the set events that the \
                 other connected nodes had"
            );
            Finding::of(node, text)
        });
        ledger.check(Invariant::SetCatchUp, finding);
    }

    /// Checks an open scaling order that has been due for `overdue`. `describe` says what it is waiting for.
    pub(crate) fn check_order(
        &self,
        ledger: &mut Ledger,
        overdue: Micros,
        describe: impl FnOnce() -> Finding,
    ) {
        ledger.check(
            Invariant::OrderOutcome,
            (overdue > self.limit).then(describe),
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The second at which the log invariant breaks for a member that has applied `applied(second)` entries,
    /// while the leader commits ten entries a second.
    fn first_violation(applied: impl Fn(u64) -> u64) -> Option<u64> {
        let (mut deadlines, mut ledger) = (Deadlines::new(CATCH_UP_LIMIT), Ledger::default());
        (1..1_000).find(|&second| {
            ledger.advance(Micros::from_secs(second));
            let position = LogPosition::Member {
                applied: applied(second),
            };
            deadlines.check_log(&mut ledger, (NodeId(2), position), (NodeId(1), second * 10));
            ledger.is_violated()
        })
    }

    #[test]
    fn a_node_that_stops_making_progress_misses_the_deadline() {
        assert_eq!(first_violation(|_| 0), Some(62));
        assert_eq!(first_violation(|second| second.min(100) * 10), Some(162));
    }

    /// Whether n1 misses its deadline for an event of n3 that it never receives.
    /// From the tenth second on, the `connected` nodes have `remaining` events of n3.
    fn misses_an_event(connected: &[NodeId], remaining: u64) -> bool {
        let (mut deadlines, mut ledger) = (Deadlines::new(CATCH_UP_LIMIT), Ledger::default());
        let everyone = [1, 2, 3].map(NodeId);
        for second in 1..=62 {
            ledger.advance(Micros::from_secs(second));
            let (nodes, events) = if second < 10 {
                (&everyone[..], 1)
            } else {
                (connected, remaining)
            };
            let mut all = VersionVector::new();
            all.raise(quorate_crdt::ReplicaId::first(NodeId(3)), events);
            deadlines.watch_only(&[], nodes);
            deadlines.check_sets(&mut ledger, (NodeId(1), &VersionVector::new()), &all);
        }
        ledger.is_violated()
    }

    #[test]
    fn an_event_is_owed_unless_its_last_holder_has_gone() {
        assert!(!misses_an_event(&[1, 2].map(NodeId), 0));
        assert!(misses_an_event(&[1, 2].map(NodeId), 1), "n2 has a copy");
        assert!(
            misses_an_event(&[1, 2, 3].map(NodeId), 0),
            "n3 lost it while connected"
        );
    }

    #[test]
    fn a_slow_node_that_keeps_making_progress_does_not() {
        assert_eq!(first_violation(|second| second / 50), None);
    }
}
