//! How many nodes were ordered, where only the nodes themselves are seen.
//!
//! The naive size of a fleet is the number of its nodes. A rolling update starts new nodes before the
//! old ones go, so for a while there are more than anyone asked for; a strategy that takes them for
//! the fleet asks for as many again when they are gone, and every update leaves a larger fleet
//! behind. Kubernetes goes by `spec.replicas`, and so does a decision whose observation has
//! [`Observation::ordered`].
//!
//! Without it, the size is known from what was carried out, from what was decided last (a host may
//! do that without a word), and at first from what is there. Another size than that has one of three
//! [reasons](SizeDoubt), or was ordered by other means. Which of them it is shows later, so until then
//! the answer must be right for both:
//!
//! | there are | counted from | the answer |
//! |---|---|---|
//! | more | what was ordered | removes nothing, and if it adds, or has added, does not end below what is there |
//! | fewer, and as many drain | what was ordered | does not end between the two |
//! | fewer | what is there | if it adds, does not end below what was ordered |
//!
//! More than twice as many, or the same difference for [`SETTLED`], is no update: that size was
//! ordered.

use super::policy::{SizeDoubt, SizeRecord, StrategyRecord};
use super::{Bounds, Fleet, Observation};
use crate::Micros;

/// How long another size may last before it counts as ordered.
const SETTLE_TIME: Micros = Micros::from_secs(900);

/// What is known of the orders for a fleet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Ordered {
    /// So many nodes were ordered.
    nodes: u32,
    /// The size that the last decision for a change asked for. It may have been carried out without a
    /// report.
    #[cfg_attr(feature = "serde", serde(default))]
    asked: Option<u32>,
    /// Since when another size is seen.
    #[cfg_attr(feature = "serde", serde(default, rename = "differs_since_micros"))]
    differs_since: Option<Micros>,
}

impl Ordered {
    /// Exactly so many nodes were ordered.
    pub(super) const fn exactly(nodes: u32) -> Self {
        Self {
            nodes,
            asked: None,
            differs_since: None,
        }
    }

    /// Notes what a decision asks for.
    pub(super) const fn record_decision(&mut self, current: u32, target: u32) {
        if current != target {
            self.asked = Some(target);
        }
    }

    /// Whether nodes were ordered, and the last decision did not ask to remove them all.
    pub(super) fn expects_nodes(&self) -> bool {
        self.nodes > 0 && self.asked != Some(0)
    }

    /// Whether as many nodes as are there were ordered since, without a report.
    fn is_outdated(&self, fleet: &Fleet, since: Micros, now: Micros) -> bool {
        let seen = fleet.size();
        let is_stable = fleet.starting == 0 && fleet.draining == 0;
        // An update that starts as many nodes as were asked for is over before they rest.
        let was_applied = self.asked == Some(seen) && (seen < self.nodes || is_stable);
        was_applied || seen > self.nodes.saturating_mul(2) || now.since(since) >= SETTLE_TIME
    }
}

/// The size that a decision is counted from.
#[derive(Clone, Copy, Debug)]
pub(super) struct CurrentSize {
    /// The size.
    pub(super) current: u32,
    ordered: u32,
    seen: u32,
    /// A decision has asked for as many as there are.
    is_asked_for: bool,
    doubt: Option<SizeDoubt>,
}

impl CurrentSize {
    /// The size of the fleet in `observation`, given what is remembered of it. O(1).
    #[inline]
    pub(super) fn of(
        state: &mut Option<Ordered>,
        observation: &Observation,
        fleet: &Fleet,
        now: Micros,
    ) -> Self {
        let seen = fleet.size();
        if let Some(nodes) = observation.ordered() {
            let asked = state.and_then(|state| state.asked);
            *state = Some(Ordered {
                asked,
                ..Ordered::exactly(nodes)
            });
            return Self::certain(nodes, seen);
        }
        let state = state.get_or_insert(Ordered::exactly(seen));
        let since = state.differs_since.unwrap_or(now);
        if seen == state.nodes || state.is_outdated(fleet, since, now) {
            state.nodes = seen;
            state.differs_since = None;
            return Self::certain(seen, seen);
        }
        state.differs_since = Some(since);
        let ordered = state.nodes;
        let is_asked_for = state.asked == Some(seen);
        let doubt = if seen > ordered {
            SizeDoubt::Surplus
        } else if seen.saturating_add(fleet.draining) >= ordered {
            SizeDoubt::Replaced
        } else {
            SizeDoubt::Missing
        };
        let current = match doubt {
            SizeDoubt::Surplus | SizeDoubt::Replaced => ordered,
            SizeDoubt::Missing => seen,
        };
        Self {
            current,
            ordered,
            seen,
            is_asked_for,
            doubt: Some(doubt),
        }
    }

    const fn certain(ordered: u32, seen: u32) -> Self {
        Self {
            current: ordered,
            ordered,
            seen,
            is_asked_for: false,
            doubt: None,
        }
    }

    /// The record of an answer that this size allows.
    pub(super) fn adjust_record(&self, proposed: StrategyRecord, bounds: Bounds) -> StrategyRecord {
        let nodes = self.adjust(proposed.nodes(), bounds);
        match self.doubt {
            Some(doubt) if nodes != proposed.nodes() => StrategyRecord::Size(SizeRecord {
                proposed: proposed.into(),
                doubt,
                ordered: self.ordered,
                seen: self.seen,
                nodes,
            }),
            _ => proposed,
        }
    }

    /// What becomes of a strategy's answer: while there is a doubt, it must fit both cases.
    #[inline]
    pub(super) fn adjust(&self, wanted: u32, bounds: Bounds) -> u32 {
        let Self { ordered, seen, .. } = *self;
        let is_between = |nodes| seen < nodes && nodes < ordered;
        match self.doubt {
            Some(SizeDoubt::Surplus) if wanted <= ordered && !self.is_asked_for => ordered,
            Some(SizeDoubt::Surplus) => wanted.max(seen),
            Some(SizeDoubt::Replaced) if is_between(wanted) => ordered,
            // A fleet below its bounds grows, whatever is wanted.
            Some(SizeDoubt::Missing) if is_between(bounds.clamp(wanted)) => ordered,
            _ => wanted,
        }
    }
}
