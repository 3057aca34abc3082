//! The bugs that mutation tests can inject into the CRDTs, one at a time.
//!
//! Most of these bugs omit a step that looks redundant, and random tests find some of them only by luck. Every bug that
//! an earlier design had therefore has a name here, and a test history that fails with it. Without the feature
//! `mutants`, `InjectedBugs` is zero-sized and the bugs compile away.

/// A bug that a mutation test can inject into a store or a replica, with the feature `mutants`.
///
/// The serialized name of a bug is that of the rule that it breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Bug {
    /// An add that supersedes an earlier add leaves no tombstone. Other replicas keep the earlier add forever.
    #[cfg_attr(feature = "serde", serde(rename = "superseding_add_is_journalled"))]
    SupersedesWithoutTombstone,
    /// A delta is merged although the replica lacks events that it depends on. A missing removal counts as seen and is
    /// never requested.
    #[cfg_attr(feature = "serde", serde(rename = "delta_attaches"))]
    MergesDeltaAcrossGap,
    /// A replica behind the pruning horizon receives a delta instead of a full state. The delta lacks the pruned
    /// tombstones, so the replica keeps removed elements.
    #[cfg_attr(feature = "serde", serde(rename = "delta_stays_above_floor"))]
    SendsDeltaBelowHorizon,
    /// Merging a full state does not adopt the sender's pruning horizon. The replica claims tombstones that it never
    /// had.
    #[cfg_attr(feature = "serde", serde(rename = "floor_comes_with_full_state"))]
    IgnoresSenderHorizon,
    /// A full state replaces the local state instead of being merged with it. Unsent edits are lost.
    #[cfg_attr(feature = "serde", serde(rename = "full_state_is_joined"))]
    FullStateOverwrites,
    /// Pruning a tombstone does not advance the pruning horizon. A replica that was offline brings the element back.
    #[cfg_attr(feature = "serde", serde(rename = "forgetting_raises_floor"))]
    PrunesWithoutRaisingHorizon,
    /// When a delta is split, a removed event and its removal can be in different parts. Between the parts, the
    /// receiver holds a state that no history produces.
    #[cfg_attr(feature = "serde", serde(rename = "cut_keeps_killers"))]
    SplitsEventFromRemoval,
    /// An event is sent before it is durable. After a crash, its dot can be reused.
    #[cfg_attr(feature = "serde", serde(rename = "durable_before_shown"))]
    SendsBeforeStoring,
    /// After a restart, the event counter continues from the last live event instead of the last event made. Dots are
    /// reused.
    #[cfg_attr(feature = "serde", serde(rename = "counter_outlives_events"))]
    RestartRewindsCounter,
    /// A replica is closed although the members hold different numbers of its events. Some members never receive the
    /// missing events.
    #[cfg_attr(feature = "serde", serde(rename = "close_needs_equality"))]
    ClosesWithUnequalCounts,
    /// A report stays valid after the epoch in which it was made. A replica can be closed at an outdated event count.
    #[cfg_attr(feature = "serde", serde(rename = "reports_end_with_epoch"))]
    KeepsReportsAcrossEpochs,
    /// A membership change counts as durable before it is stored. After a restart, a member can accept events from a
    /// replica that it had fenced.
    #[cfg_attr(feature = "serde", serde(rename = "freeze_is_durable"))]
    AssumesFenceIsStored,
    /// Messages from a fenced replica are accepted. A member can gain events beyond the count that it has reported.
    #[cfg_attr(feature = "serde", serde(rename = "fenced_is_not_heard"))]
    AcceptsFencedSender,
    /// Events that only a returning replica holds get new dots. A removed element reappears with each replica that
    /// returns.
    #[cfg_attr(feature = "serde", serde(rename = "readmitted_keeps_dots"))]
    ReadmissionReissuesEvents,
    /// A write's timestamp comes from the wall clock alone. The write can lose against an earlier one that its replica
    /// has seen.
    #[cfg_attr(feature = "serde", serde(rename = "stamps_are_hybrid"))]
    StampsWithWallClock,
}

impl Bug {
    /// All bugs, in declaration order.
    pub const ALL: [Self; 15] = [
        Self::SupersedesWithoutTombstone,
        Self::MergesDeltaAcrossGap,
        Self::SendsDeltaBelowHorizon,
        Self::IgnoresSenderHorizon,
        Self::FullStateOverwrites,
        Self::PrunesWithoutRaisingHorizon,
        Self::SplitsEventFromRemoval,
        Self::SendsBeforeStoring,
        Self::RestartRewindsCounter,
        Self::ClosesWithUnequalCounts,
        Self::KeepsReportsAcrossEpochs,
        Self::AssumesFenceIsStored,
        Self::AcceptsFencedSender,
        Self::ReadmissionReissuesEvents,
        Self::StampsWithWallClock,
    ];

    /// The bugs with which members can disagree on the events of a closed replica. If one of them is injected, the
    /// store does not verify the agreement when it applies the membership change.
    pub(super) const BREAKING_AGREEMENT: [Self; 4] = [
        Self::ClosesWithUnequalCounts,
        Self::KeepsReportsAcrossEpochs,
        Self::AssumesFenceIsStored,
        Self::AcceptsFencedSender,
    ];
}

/// The bugs injected into a store: none or, with the feature `mutants`, at most one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct InjectedBugs {
    #[cfg(feature = "mutants")]
    bug: Option<Bug>,
}

impl InjectedBugs {
    /// Returns the set that contains only `bug`.
    #[cfg(feature = "mutants")]
    pub(super) const fn only(bug: Bug) -> Self {
        Self { bug: Some(bug) }
    }

    /// Returns whether `bug` is injected.
    #[cfg(feature = "mutants")]
    pub(super) fn injects(self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    #[cfg(not(feature = "mutants"))]
    #[expect(
        clippy::unused_self,
        reason = "with the feature `mutants` it depends on the store"
    )]
    pub(super) const fn injects(self, _: Bug) -> bool {
        false
    }
}
