//! Where checkers write what they found.
//!
//! A checker that panics ends the run that it should explain, and one that writes to a log leaves
//! the reader with text. Here every finding is a value: which invariant, at which event, about which nodes,
//! and what a person should read.

use quorate_base::{Micros, NodeId};

use super::Invariant;

/// A violation of an invariant, with its time and the nodes involved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The invariant that was violated.
    pub invariant: Invariant,
    /// The number of the event at which the violation occurred, starting at 1.
    pub event: u64,
    /// The simulated time of the violation.
    pub at: Micros,
    /// The nodes involved, starting with the node that caused the violation.
    pub nodes: Vec<NodeId>,
    /// A description of the violation, including the relevant values.
    pub words: String,
}

/// The description of a failed check, which the [`Ledger`] turns into a timestamped [`Violation`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The nodes involved, starting with the node that caused the violation.
    pub nodes: Vec<NodeId>,
    /// A description of the violation, including the relevant values.
    pub words: String,
}

impl Finding {
    /// Creates the description of a failed invariant check that involves one node.
    pub fn of(node: NodeId, words: impl Into<String>) -> Self {
        Self {
            nodes: vec![node],
            words: words.into(),
        }
    }

    /// Creates the description of a failed invariant check that involves several nodes.
    pub fn about<const N: usize>(nodes: [NodeId; N], words: impl Into<String>) -> Self {
        Self {
            nodes: nodes.to_vec(),
            words: words.into(),
        }
    }
}

/// The check count and first violation of one invariant.
#[derive(Clone, Debug, Default)]
pub struct Tally {
    /// The number of times that the invariant was checked.
    pub checks: u64,
    /// The simulated time of the most recent check.
    pub last_checked: Micros,
    /// The first violation of the invariant, if any.
    pub violation: Option<Box<Violation>>,
}

/// The results of all invariant checks in a run.
///
/// A violation is *pending* until you remove it with [`Ledger::take_fresh`].
///
/// ```
/// use quorate_testkit::{Finding, Invariant, Ledger, n};
///
/// let mut ledger = Ledger::default();
/// ledger.check(Invariant::LogMatching, None);
/// assert!(!ledger.is_violated());
///
/// ledger.check(Invariant::LogMatching, Some(Finding::of(n(3), "entry 5 differs")));
/// assert_eq!(ledger.broken(), [Invariant::LogMatching]);
/// ```
#[derive(Clone, Debug)]
pub struct Ledger {
    tallies: [Tally; Invariant::ALL.len()],
    /// Whether a tally has a violation. A run asks after every event.
    is_violated: bool,
    now: Micros,
    event: u64,
    /// Broken since the last time that this was asked.
    fresh: Vec<Violation>,
}

impl Default for Ledger {
    fn default() -> Self {
        Self {
            tallies: std::array::from_fn(|_| Tally::default()),
            is_violated: false,
            now: Micros::ZERO,
            event: 0,
            fresh: Vec::new(),
        }
    }
}

impl Ledger {
    /// Moves this record of invariant checks to the next simulation event: increments the event number and sets the
    /// time to `now`.
    pub fn advance(&mut self, now: Micros) {
        self.now = now;
        self.event += 1;
    }

    /// Returns the simulated time of the current event.
    pub fn now(&self) -> Micros {
        self.now
    }

    /// Returns the number of the current event, starting at 1.
    pub fn event(&self) -> u64 {
        self.event
    }

    /// Records one check of `invariant`, and a violation if `broken` is `Some`. The invariant's tally keeps only the
    /// first violation.
    #[inline]
    pub fn check(&mut self, invariant: Invariant, broken: Option<Finding>) {
        let tally = &mut self.tallies[invariant as usize];
        tally.checks += 1;
        tally.last_checked = self.now;
        if let Some(finding) = broken {
            self.report(invariant, finding);
        }
    }

    #[cold]
    fn report(&mut self, invariant: Invariant, Finding { nodes, words }: Finding) {
        let violation = Violation {
            invariant,
            event: self.event,
            at: self.now,
            nodes,
            words,
        };
        let tally = &mut self.tallies[invariant as usize];
        if tally.violation.is_none() {
            tally.violation = Some(Box::new(violation.clone()));
        }
        self.is_violated = true;
        self.fresh.push(violation);
    }

    /// Returns whether any invariant was violated in this run.
    pub fn is_violated(&self) -> bool {
        self.is_violated
    }

    /// Returns whether any violation was recorded since the last call of [`take_fresh`](Self::take_fresh).
    pub fn has_fresh(&self) -> bool {
        !self.fresh.is_empty()
    }

    /// Removes and returns the violations recorded since the last call.
    pub fn take_fresh(&mut self) -> Vec<Violation> {
        std::mem::take(&mut self.fresh)
    }

    /// Returns the first violation of each violated invariant, in the order of [`Invariant::ALL`].
    pub fn violations(&self) -> impl Iterator<Item = &Violation> {
        self.tallies
            .iter()
            .filter_map(|tally| tally.violation.as_deref())
    }

    /// Returns each invariant with its check count and first violation, in the order of [`Invariant::ALL`].
    pub fn tallies(&self) -> impl Iterator<Item = (Invariant, &Tally)> {
        Invariant::ALL.into_iter().zip(&self.tallies)
    }

    /// Returns the invariants with violations that `take_fresh` has not collected yet, in order of occurrence and
    /// without duplicates.
    pub fn broken(&self) -> Vec<Invariant> {
        let mut broken: Vec<Invariant> = Vec::new();
        for violation in &self.fresh {
            if !broken.contains(&violation.invariant) {
                broken.push(violation.invariant);
            }
        }
        broken
    }

    /// Returns a description of all invariant violations not collected yet, each with its invariant's title, or `None`
    /// if there are none.
    pub fn findings(&self) -> Option<String> {
        let found = self.fresh.iter();
        let found: Vec<String> = found.map(|it| format!("{}: {it}", it.invariant)).collect();
        (!found.is_empty()).then(|| found.join("; "))
    }

    /// Returns the description of the latest invariant violation not collected yet, or an empty string if there is
    /// none.
    pub fn last_words(&self) -> String {
        let last = self.fresh.last();
        last.map_or_default(ToString::to_string)
    }

    /// Discards the violations of `invariant` that have not been collected yet, for a test that expects them. They
    /// still count in its tally and in [`Ledger::is_violated`].
    pub(crate) fn forgive(&mut self, invariant: Invariant) {
        self.fresh.retain(|found| found.invariant != invariant);
    }
}

impl std::fmt::Display for Violation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.words)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_violation_says_when_it_happened_and_the_first_is_kept() {
        let node = NodeId(3);
        let mut ledger = Ledger::default();
        ledger.advance(Micros::from_secs(1));
        ledger.advance(Micros::from_secs(2));
        ledger.check(Invariant::LogMatching, None);
        assert!(!ledger.is_violated());
        ledger.check(Invariant::LogMatching, Some(Finding::of(node, "it broke")));
        assert!(ledger.is_violated());
        ledger.check(Invariant::LogMatching, Some(Finding::of(node, "again")));
        let first = ledger.violations().next().unwrap().clone();
        assert_eq!((first.event, first.at), (2, Micros::from_secs(2)));
        assert_eq!(first.nodes, [node]);
        let words = "it broke";
        assert_eq!(first.to_string(), words);
        let (invariant, tally) = ledger
            .tallies()
            .nth(Invariant::LogMatching as usize)
            .unwrap();
        assert_eq!((invariant, tally.checks), (Invariant::LogMatching, 3));
        assert_eq!(tally.violation.as_deref(), Some(&first));
        assert_eq!(ledger.take_fresh().len(), 2);
        assert_eq!(ledger.take_fresh(), []);
        assert!(ledger.is_violated());
    }

    #[test]
    fn tallies_are_in_the_order_of_the_invariants_and_groups_together() {
        for (at, (invariant, _)) in Ledger::default().tallies().enumerate() {
            assert_eq!(invariant as usize, at);
            assert!(!invariant.statement().is_empty());
        }
        let mut groups: Vec<_> = Invariant::ALL.map(|it| it.group().name()).into();
        groups.dedup();
        assert_eq!(groups, ["Consensus", "Clients", "Sets", "Scaling"]);
    }
}
