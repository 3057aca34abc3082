//! The correctness rules of the CRDTs, each of which a test can disable.
//!
//! Most of these rules look redundant, and random tests find some violations only by luck. Every rule that an earlier
//! design omitted therefore has a name here, and a test history that fails without it. With the feature `mutants`, a
//! test can make a store or a replica break one rule. Without the feature, `Rules` is zero-sized and the checks cost
//! nothing.

/// A correctness rule of the CRDT implementation, named so that mutation tests can check that breaking it is detected.
/// With the feature `mutants`, a test can disable one to inject a bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Rule {
    /// An add that supersedes an earlier add leaves a tombstone. Otherwise other replicas keep the earlier add
    /// forever.
    SupersedingAddIsJournalled,
    /// A delta is merged only if the replica has every event that it depends on. Otherwise a missing removal counts
    /// as seen and is never requested.
    DeltaAttaches,
    /// A replica behind the pruning horizon receives a full state, because a delta would lack the pruned tombstones.
    DeltaStaysAboveFloor,
    /// Merging a full state adopts the sender's pruning horizon. Otherwise the replica claims tombstones that it
    /// never had.
    FloorComesWithFullState,
    /// A full state is merged. Replacing the local state with it would lose unsent edits.
    FullStateIsJoined,
    /// Pruning a tombstone advances the pruning horizon. Otherwise a replica that was offline brings the element
    /// back.
    ForgettingRaisesFloor,
    /// When a delta is split, a removed event is sent in the same part as its removal.
    CutKeepsKillers,
    /// An event is durable before it is sent. Otherwise its dot could be reused after a crash.
    DurableBeforeShown,
    /// After a restart, the event counter continues from the last event made, not from the last live event.
    CounterOutlivesEvents,
    /// A replica is closed only when all members hold the same number of its events.
    CloseNeedsEquality,
    /// A report is valid only in the epoch in which it was made.
    ReportsEndWithEpoch,
    /// A membership change is durable, so a fenced replica stays fenced after a restart.
    FreezeIsDurable,
    /// Messages from a fenced replica are rejected.
    FencedIsNotHeard,
    /// Events that only a returning replica holds keep their dots. With new dots, a removed element would reappear
    /// with each replica that returns.
    ReadmittedKeepsDots,
    /// A write's timestamp is later than all that its replica has seen, whatever the wall clock says.
    StampsAreHybrid,
}

impl Rule {
    /// All correctness rules of the CRDTs that a mutation test can disable.
    pub const ALL: [Self; 15] = [
        Self::SupersedingAddIsJournalled,
        Self::DeltaAttaches,
        Self::DeltaStaysAboveFloor,
        Self::FloorComesWithFullState,
        Self::FullStateIsJoined,
        Self::ForgettingRaisesFloor,
        Self::CutKeepsKillers,
        Self::DurableBeforeShown,
        Self::CounterOutlivesEvents,
        Self::CloseNeedsEquality,
        Self::ReportsEndWithEpoch,
        Self::FreezeIsDurable,
        Self::FencedIsNotHeard,
        Self::ReadmittedKeepsDots,
        Self::StampsAreHybrid,
    ];

    /// The rules that make all members agree on the events of a closed replica. If a test disables one of them, the
    /// agreement no longer holds, so the store does not verify it when it applies the membership change.
    pub(super) const AGREEMENT_RULES: [Self; 4] = [
        Self::CloseNeedsEquality,
        Self::ReportsEndWithEpoch,
        Self::FreezeIsDurable,
        Self::FencedIsNotHeard,
    ];
}

/// The enabled rules: all of them or, with the feature `mutants`, all but one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Rules {
    #[cfg(feature = "mutants")]
    broken: Option<Rule>,
}

impl Rules {
    /// Enables every rule except `rule`.
    #[cfg(feature = "mutants")]
    pub(super) fn without(rule: Rule) -> Self {
        Self { broken: Some(rule) }
    }

    /// Returns whether a rule is enabled.
    #[cfg(feature = "mutants")]
    pub(super) fn enforces(self, rule: Rule) -> bool {
        self.broken != Some(rule)
    }

    /// Returns true, because no rule can be disabled without the feature `mutants`.
    #[cfg(not(feature = "mutants"))]
    #[expect(
        clippy::unused_self,
        reason = "with the feature `mutants` it depends on the store"
    )]
    pub(super) const fn enforces(self, _: Rule) -> bool {
        true
    }
}
