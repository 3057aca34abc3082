//! Checks the autoscaler's safety invariants.
//!
//! However well an autoscaler follows the load, it must stay within its bounds, cooldown and change budgets. It must
//! also have one open order at most, and never execute an order twice or for a deposed leader.

mod stalls;

use std::collections::{BTreeSet, VecDeque};

use quorate_autoscale::guard::{ChangeLimit, ChangeWindow};
use quorate_autoscale::{Bounds, Policy, Strategy};
use quorate_base::{Micros, NodeId};

pub(crate) use self::stalls::IdleLeader;
use self::stalls::Stalls;
use super::{Finding, Invariant, Ledger};

/// The identifier of a scaling order: the leader's term and a sequence number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ObservedOrderId {
    /// The term of the leader that decided.
    pub(crate) term: u64,
    /// The number of the order in that term.
    pub(crate) number: u64,
}

/// A checker for the autoscaler's invariants, such as bounds, cooldowns and change budgets.
#[derive(Clone, Debug)]
pub(crate) struct Scaling {
    bounds: Bounds,
    /// The time that must pass between two scalings; zero without a cooldown.
    cooldown: Micros,
    budgets: Vec<ChangeWindow>,
    /// The order that is open, and the node that gave it.
    open: Option<(ObservedOrderId, NodeId)>,
    /// The highest term in which a leader was elected or issued an order.
    newest_term: u64,
    /// The orders of the newest term that were carried out.
    executed_orders: BTreeSet<ObservedOrderId>,
    last_change: Option<Micros>,
    /// The size changes within the longest budget window, oldest first.
    changes: VecDeque<SizeChange>,
    pub(crate) stalls: Stalls,
}

/// An executed change of the fleet size.
#[derive(Clone, Copy, Debug)]
struct SizeChange {
    at: Micros,
    from: u32,
    to: u32,
}

impl Scaling {
    /// Creates a checker that verifies a simulated autoscaler against the bounds, cooldowns and change budgets of
    /// `policy`, with no scaling recorded yet.
    pub(crate) fn new(policy: &Policy) -> Self {
        let cooldown = match policy.strategy() {
            Strategy::Threshold(threshold) => threshold.settings().cooldown,
            _ => Micros::ZERO,
        };
        let budget = policy.guards().settings().change_budget.as_ref();
        Self {
            bounds: policy.bounds(),
            cooldown,
            budgets: budget.map_or_else(Vec::new, |budget| budget.windows().to_vec()),
            open: None,
            newest_term: 0,
            executed_orders: BTreeSet::new(),
            last_change: None,
            changes: VecDeque::new(),
            stalls: Stalls::default(),
        }
    }

    /// Checks the autoscaler's invariants against a leader's decision to resize the fleet from `current` to `target`
    /// nodes.
    ///
    /// A decision may leave the size unchanged even if it is outside the bounds. A new size must be within them.
    pub(crate) fn decided(&mut self, ledger: &mut Ledger, id: NodeId, current: u32, target: u32) {
        let is_wrong = current != target && self.bounds.clamp(target) != target;
        let broken = is_wrong.then(|| {
            let message = format!(
                "{id} decided to scale from {current} to {target} nodes, but the bounds are {} to {}",
                self.bounds.min_nodes(),
                self.bounds.max_nodes()
            );
            Finding::of(id, message)
        });
        ledger.check(Invariant::ScaleBounds, broken);
    }

    /// Checks the autoscaler's invariants against a scaling order that a leader issued. While an order is open, the
    /// leader may repeat it but may not issue another.
    pub(crate) fn ordered(&mut self, ledger: &mut Ledger, id: NodeId, order: ObservedOrderId) {
        if order.term < self.newest_term {
            // The leader is deposed but does not know it yet, and its order will be ignored.
            return;
        }
        self.newest_term = order.term;
        let other_open = self
            .open
            .filter(|(open, _)| *open != order && open.term >= self.newest_term);
        let broken = other_open.map(|(open, by)| {
            let message = format!(
                "{id} issued order {} of term {} while order {} of term {}, issued by {by}, was open",
                order.number, order.term, open.number, open.term
            );
            Finding::about([id, by], message)
        });
        ledger.check(Invariant::SingleFlight, broken);
        self.open = Some((order, id));
    }

    /// Tells the autoscaler's invariant checker that a scaling order was completed or abandoned, so that the next order
    /// may be issued.
    pub(crate) fn closed(&mut self, order: ObservedOrderId) {
        if self.open.is_some_and(|(open, _)| open == order) {
            self.open = None;
        }
    }

    /// Tells the autoscaler's invariant checker that a new Raft term began, so that any open scaling order belongs to a
    /// deposed leader.
    pub(crate) fn term_began(&mut self, term: u64) {
        if term > self.newest_term {
            self.newest_term = term;
            self.open = None;
        }
    }

    /// Checks the autoscaler's invariants against the execution of an order that resizes the fleet from `from` to `to`
    /// nodes. `applied_in` is the term of the log entry that carries the order.
    pub(crate) fn executed(
        &mut self,
        ledger: &mut Ledger,
        id: NodeId,
        order: ObservedOrderId,
        applied_in: u64,
        (from, to): (u32, u32),
    ) {
        let newest = self.executed_orders.last().map_or(0, |last| last.term);
        let is_stale = order.term != applied_in || order.term < newest;
        let stale = is_stale.then(|| {
            let message = format!(
                "an order that {id} issued in term {} was executed in term {applied_in}, after one from \
                 term {newest}",
                order.term
            );
            Finding::of(id, message)
        });
        ledger.check(Invariant::ScaleFencing, stale);
        let is_repeated = !self.executed_orders.insert(order);
        let again = is_repeated.then(|| {
            let message = format!(
                "order {} of term {} was executed twice",
                order.number, order.term
            );
            Finding::of(id, message)
        });
        ledger.check(Invariant::ScaleFencing, again);
        // Orders of older terms count as stale anyway, so only those of the newest term are kept.
        let first = ObservedOrderId {
            term: newest.max(order.term),
            number: 0,
        };
        self.executed_orders = self.executed_orders.split_off(&first);
        self.check_cooldown(ledger, id);
        self.check_budget(ledger, id, from, to);
    }

    /// Checks that a fleet of `nodes` nodes does not exceed the policy's maximum.
    pub(crate) fn sized(&self, ledger: &mut Ledger, nodes: u32) {
        let broken = (nodes > self.bounds.max_nodes()).then(|| Finding {
            nodes: Vec::new(),
            words: format!(
                "{nodes} nodes are running or booting, but the maximum is {}",
                self.bounds.max_nodes()
            ),
        });
        ledger.check(Invariant::ScaleBounds, broken);
    }

    fn check_cooldown(&mut self, ledger: &mut Ledger, id: NodeId) {
        let now = ledger.now();
        let since = self.last_change.map(|last| now.since(last));
        let early = since.filter(|since| *since < self.cooldown);
        let broken = early.map(|since| {
            let message = format!(
                "{id} scaled again after {since} s, but the cooldown is {} s",
                self.cooldown
            );
            Finding::of(id, message)
        });
        ledger.check(Invariant::ScaleCooldown, broken);
        self.last_change = Some(now);
    }

    fn check_budget(&mut self, ledger: &mut Ledger, id: NodeId, from: u32, to: u32) {
        let now = ledger.now();
        self.changes.push_back(SizeChange { at: now, from, to });
        let windows = self.budgets.iter().map(|budget| budget.window);
        let longest = windows.max().unwrap_or(Micros::ZERO);
        while self.changes.len() > 1 && now.since(self.changes[0].at) >= longest {
            self.changes.pop_front();
        }
        for budget in &self.budgets {
            let in_window = || {
                self.changes
                    .iter()
                    .filter(|change| now.since(change.at) < budget.window)
            };
            let base = in_window().next().map_or(from, |first| first.from);
            let added: u32 = in_window()
                .map(|change| change.to.saturating_sub(change.from))
                .sum();
            let removed: u32 = in_window()
                .map(|change| change.from.saturating_sub(change.to))
                .sum();
            let violation = |verb: &str, count: u32, limit: ChangeLimit| {
                let allowed = limit_of(limit, base)?;
                (count > allowed).then(|| {
                    let message = format!(
                        "{count} nodes were {verb} within {} s, but the budget is {allowed}",
                        budget.window
                    );
                    Finding::of(id, message)
                })
            };
            let broken = violation("added", added, budget.added)
                .or_else(|| violation("removed", removed, budget.removed));
            ledger.check(Invariant::ScaleBudget, broken);
        }
    }
}

/// Converts a limit to a number of nodes. `base` is the fleet size before the first change in the window.
fn limit_of(limit: ChangeLimit, base: u32) -> Option<u32> {
    let share = limit.permille.map(|permille| {
        let nodes = u64::from(base) * u64::from(permille) / 1_000;
        u32::try_from(nodes).unwrap_or(u32::MAX).max(1)
    });
    [limit.nodes, share].into_iter().flatten().min()
}

#[cfg(test)]
mod tests {
    //! Each test violates one invariant.

    use quorate_autoscale::guard::{ChangeBudget, GuardSettings};
    use quorate_autoscale::{Guards, Threshold, ThresholdSettings};

    use super::*;

    const A: NodeId = NodeId(1);
    const B: NodeId = NodeId(2);

    /// From 3 to 10 nodes, a minute of cooldown, at most 4 nodes added in five minutes.
    fn watched() -> (Scaling, Ledger) {
        let settings = ThresholdSettings {
            cooldown: Micros::from_secs(60),
            ..ThresholdSettings::default()
        };
        let window = ChangeWindow {
            window: Micros::from_secs(300),
            added: ChangeLimit {
                nodes: Some(4),
                permille: None,
            },
            removed: ChangeLimit {
                nodes: None,
                permille: Some(500),
            },
        };
        let guards = GuardSettings {
            bounds: Bounds::new(3, 10).unwrap(),
            change_budget: Some(ChangeBudget::new(vec![window]).unwrap()),
            ..GuardSettings::default()
        };
        let strategy = Strategy::Threshold(Threshold::new(settings).unwrap());
        let policy = Policy::new(strategy, Guards::new(guards).unwrap()).unwrap();
        (Scaling::new(&policy), Ledger::default())
    }

    fn name(term: u64, number: u64) -> ObservedOrderId {
        ObservedOrderId { term, number }
    }

    /// Runs one scaling through all its stages, at the given second.
    fn scale(
        scaling: &mut Scaling,
        ledger: &mut Ledger,
        second: u64,
        number: u64,
        sizes: (u32, u32),
    ) {
        ledger.advance(Micros::from_secs(second));
        scaling.decided(ledger, A, sizes.0, sizes.1);
        scaling.ordered(ledger, A, name(1, number));
        scaling.executed(ledger, A, name(1, number), 1, sizes);
        scaling.closed(name(1, number));
        scaling.sized(ledger, sizes.1);
    }

    #[test]
    fn scalings_that_keep_all_promises_are_fine() {
        let (mut scaling, mut ledger) = watched();
        scale(&mut scaling, &mut ledger, 100, 1, (4, 6));
        scale(&mut scaling, &mut ledger, 160, 2, (6, 8));
        scale(&mut scaling, &mut ledger, 400, 3, (8, 10));
        scale(&mut scaling, &mut ledger, 460, 4, (10, 8));
        assert!(ledger.broken().is_empty(), "{}", ledger.last_words());
    }

    #[test]
    fn a_target_or_a_fleet_out_of_bounds_is_seen() {
        let (mut scaling, mut ledger) = watched();
        scaling.decided(&mut ledger, A, 12, 12);
        assert!(ledger.broken().is_empty(), "it leaves a fleet as it is");
        scaling.decided(&mut ledger, A, 9, 11);
        assert_eq!(ledger.broken(), [Invariant::ScaleBounds]);
        let (scaling, mut ledger) = watched();
        scaling.sized(&mut ledger, 11);
        assert_eq!(ledger.broken(), [Invariant::ScaleBounds]);
    }

    #[test]
    fn two_scalings_in_a_row_are_seen() {
        let (mut scaling, mut ledger) = watched();
        scale(&mut scaling, &mut ledger, 100, 1, (4, 5));
        scale(&mut scaling, &mut ledger, 159, 2, (5, 6));
        assert_eq!(ledger.broken(), [Invariant::ScaleCooldown]);
    }

    #[test]
    fn more_than_the_budget_is_seen_in_both_directions() {
        let (mut scaling, mut ledger) = watched();
        scale(&mut scaling, &mut ledger, 100, 1, (4, 6));
        scale(&mut scaling, &mut ledger, 200, 2, (6, 9));
        assert_eq!(ledger.broken(), [Invariant::ScaleBudget]);
        let (mut scaling, mut ledger) = watched();
        scale(&mut scaling, &mut ledger, 100, 1, (10, 6));
        scale(&mut scaling, &mut ledger, 200, 2, (6, 4));
        assert_eq!(ledger.broken(), [Invariant::ScaleBudget]);
        assert!(ledger.last_words().contains("6 nodes were removed"));
    }

    #[test]
    fn a_second_order_is_seen_unless_the_first_was_a_deposed_leaders() {
        let (mut scaling, mut ledger) = watched();
        scaling.ordered(&mut ledger, A, name(1, 1));
        scaling.ordered(&mut ledger, A, name(1, 1));
        scaling.term_began(2);
        scaling.ordered(&mut ledger, B, name(2, 1));
        assert!(ledger.broken().is_empty());
        scaling.ordered(&mut ledger, B, name(2, 2));
        assert_eq!(ledger.broken(), [Invariant::SingleFlight]);
    }

    #[test]
    fn an_order_of_a_deposed_leader_or_a_second_time_is_seen() {
        let fenced = |orders: &[(u64, u64, u64)]| {
            let (mut scaling, mut ledger) = watched();
            for (second, &(term, number, applied_in)) in (1..).zip(orders) {
                ledger.advance(Micros::from_secs(second * 1_000));
                scaling.executed(&mut ledger, A, name(term, number), applied_in, (4, 5));
            }
            ledger.broken()
        };
        assert_eq!(fenced(&[(1, 1, 1), (1, 2, 1), (2, 1, 2)]), []);
        assert_eq!(
            fenced(&[(1, 1, 2)]),
            [Invariant::ScaleFencing],
            "the entry of another term"
        );
        assert_eq!(
            fenced(&[(1, 1, 1), (1, 1, 1)]),
            [Invariant::ScaleFencing],
            "twice"
        );
        assert_eq!(
            fenced(&[(2, 1, 2), (1, 1, 1)]),
            [Invariant::ScaleFencing],
            "late"
        );
    }
}
