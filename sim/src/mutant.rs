//! The bug that is injected into every node of a run.
//!
//! A checker that has never seen a violation may be checking nothing. Injected bugs (mutants) test the
//! checkers. A mutant is not part of a scenario: the scenario describes a cluster, and the mutant selects the program
//! that runs on it. Bugs can be injected only with the feature `mutants`.

use std::fmt;

use quorate_autoscale::{Bug as ScalingBug, Policy};
use quorate_crdt::{Bug as SetBug, Store};
use quorate_raft::Bug as RaftBug;
use quorate_replica::ReplicaConfig;

use crate::machine::StateMachine;
use crate::scenario::Scenario;

/// A bug injected into the simulated nodes. The default injects no bug.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Mutant(Option<Injected>);

/// A bug in one part of the kernel, or in its host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Injected {
    Consensus(RaftBug),
    Sets(SetBug),
    Scaling(ScalingBug),
    Host(HostBug),
    /// No bug is injected, but the replicas start without a session. It is the control for [`NEED_OWN_IDS`].
    OwnIds,
}

/// A bug in the host: the code of a node that connects the parts of the kernel.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum HostBug {
    /// A worker that was scaled in stays out of Raft when a leader adds it again.
    ReturningWorkerStaysOut,
    /// A worker that has left the group infers from its old log that it is a member, and misses the leader's updates.
    TakesOldLogForMembership,
    /// A new leader does not finish the removals that its predecessor ordered.
    SuccessorAbandonsRemovals,
}

// The tables below give each mutant its name, which is that of the rule that the bug breaks. Links, the command line
// and stored seeds use these names, so do not change them.

const RAFT_BUGS: [(RaftBug, &str); RaftBug::ALL.len()] = [
    (RaftBug::CommitsOlderTerm, "commits_own_term_only"),
    (RaftBug::StepDownForgetsVote, "vote_outlives_role"),
    (RaftBug::VotesBeforeStoring, "vote_is_durable"),
    (RaftBug::AcksBeforeStoring, "ack_is_durable"),
    (RaftBug::CommitsWithoutQuorum, "commit_needs_quorum"),
    (RaftBug::AllowsOverlappingChanges, "change_after_own_commit"),
    (
        RaftBug::CampaignsWithAppliedMembership,
        "campaign_after_change",
    ),
    (RaftBug::TrustsStaleWrites, "stale_write_proves_nothing"),
    (RaftBug::TruncatesWithoutConflict, "cut_only_conflicts"),
    (RaftBug::CommitsBeyondMatch, "commit_within_match"),
    (RaftBug::StoresHardStateFirst, "entries_before_hard_state"),
    (RaftBug::PreVoteIgnoresLog, "pre_vote_checks_log"),
    (RaftBug::LeadsWithoutQuorum, "leader_checks_quorum"),
    (
        RaftBug::RejectsSnapshotFromBeforeJoining,
        "snapshot_from_before_joining",
    ),
    (RaftBug::TransferUsesPreVote, "transfer_skips_pre_vote"),
    (RaftBug::LeaseLastsTooLong, "lease_allows_for_drift"),
    (RaftBug::ExecutesDuplicates, "sessions_apply_once"),
];

const SET_BUGS: [(SetBug, &str); SetBug::ALL.len()] = [
    (
        SetBug::SupersedesWithoutTombstone,
        "superseding_add_is_journalled",
    ),
    (SetBug::MergesDeltaAcrossGap, "delta_attaches"),
    (SetBug::SendsDeltaBelowHorizon, "delta_stays_above_floor"),
    (SetBug::IgnoresSenderHorizon, "floor_comes_with_full_state"),
    (SetBug::FullStateOverwrites, "full_state_is_joined"),
    (
        SetBug::PrunesWithoutRaisingHorizon,
        "forgetting_raises_floor",
    ),
    (SetBug::SplitsEventFromRemoval, "cut_keeps_killers"),
    (SetBug::SendsBeforeStoring, "durable_before_shown"),
    (SetBug::RestartRewindsCounter, "counter_outlives_events"),
    (SetBug::ClosesWithUnequalCounts, "close_needs_equality"),
    (SetBug::KeepsReportsAcrossEpochs, "reports_end_with_epoch"),
    (SetBug::AssumesFenceIsStored, "freeze_is_durable"),
    (SetBug::AcceptsFencedSender, "fenced_is_not_heard"),
    (SetBug::ReadmissionReissuesEvents, "readmitted_keeps_dots"),
    (SetBug::StampsWithWallClock, "stamps_are_hybrid"),
];

/// The bugs of the autoscaler that affect a cluster, whatever its policy. The others only make decisions worse, and
/// the autoscaler's own tests cover them.
const SCALING_BUGS: [(ScalingBug, &str); 5] = [
    (ScalingBug::IgnoresBounds, "bounds_hold"),
    (ScalingBug::BudgetUsesFixedPeriods, "budget_window_slides"),
    (
        ScalingBug::CooldownAllowsScaleIn,
        "cooldown_holds_both_directions",
    ),
    (ScalingBug::IgnoresOpenOrder, "one_order_at_a_time"),
    (
        ScalingBug::BudgetShareUsesCurrentSize,
        "budget_share_is_of_the_start",
    ),
];

const HOST_BUGS: [(HostBug, &str); 3] = [
    (HostBug::ReturningWorkerStaysOut, "returning_worker_rejoins"),
    (
        HostBug::TakesOldLogForMembership,
        "old_log_is_not_membership",
    ),
    (
        HostBug::SuccessorAbandonsRemovals,
        "successor_finishes_removals",
    ),
];

/// Returns every mutant with its name.
fn named() -> impl Iterator<Item = (Injected, &'static str)> {
    let consensus = RAFT_BUGS.map(|(bug, name)| (Injected::Consensus(bug), name));
    let sets = SET_BUGS.map(|(bug, name)| (Injected::Sets(bug), name));
    let scaling = SCALING_BUGS.map(|(bug, name)| (Injected::Scaling(bug), name));
    let hosts = HOST_BUGS.map(|(bug, name)| (Injected::Host(bug), name));
    consensus
        .into_iter()
        .chain(sets)
        .chain(scaling)
        .chain(hosts)
}

/// The bugs that affect events under a replica's own ID. Stored data and peers of 0.7.0 have such events. A replica
/// in a session makes none, so these mutants also start their replicas without a session.
const NEED_OWN_IDS: [SetBug; 7] = [
    SetBug::SendsBeforeStoring,
    SetBug::RestartRewindsCounter,
    SetBug::ClosesWithUnequalCounts,
    SetBug::KeepsReportsAcrossEpochs,
    SetBug::AssumesFenceIsStored,
    SetBug::AcceptsFencedSender,
    SetBug::ReadmissionReissuesEvents,
];

impl Mutant {
    /// The unmodified program, without an injected bug.
    pub const NONE: Self = Self(None);

    /// Returns every bug (mutant) that this build can inject into the simulated nodes. The list is empty without the
    /// feature `mutants`.
    pub fn all() -> Vec<Self> {
        if !cfg!(feature = "mutants") {
            return Vec::new();
        }
        named().map(|(bug, _)| Self(Some(bug))).collect()
    }

    /// Returns the mutant with this name, or `None` if this build has no such mutant.
    pub fn find(name: &str) -> Option<Self> {
        Self::all().into_iter().find(|mutant| mutant.name() == name)
    }

    /// Returns the name of the rule that the bug breaks, in snake case, or `none` for the unmodified program.
    pub fn name(self) -> String {
        match self.0 {
            None => "none".into(),
            Some(Injected::OwnIds) => "own_ids".into(),
            Some(injected) => named()
                .find_map(|(bug, name)| (bug == injected).then(|| name.into()))
                .expect("every mutant comes from `named`"),
        }
    }

    /// Returns the program that differs from this one only in that it lacks the bug.
    #[must_use]
    pub fn control(self) -> Self {
        Self(self.writes_under_own_id().then_some(Injected::OwnIds))
    }

    /// Whether the replicas write under their own IDs instead of in sessions.
    pub(crate) fn writes_under_own_id(self) -> bool {
        match self.0 {
            Some(Injected::Sets(bug)) => NEED_OWN_IDS.contains(&bug),
            Some(Injected::OwnIds) => true,
            _ => false,
        }
    }

    /// Whether this bug is injected into the nodes.
    pub(crate) fn injects(self, bug: HostBug) -> bool {
        cfg!(feature = "mutants") && self.0 == Some(Injected::Host(bug))
    }
}

#[cfg(feature = "mutants")]
impl Mutant {
    /// Returns the state machine of a node, with the bug if it affects sessions.
    pub(crate) fn machine(self, scenario: &Scenario) -> StateMachine {
        match self.0 {
            Some(Injected::Consensus(bug)) => StateMachine::with_bug(scenario, bug),
            _ => StateMachine::new(scenario),
        }
    }

    /// Injects the bug into a voter's configuration, if it is a bug of Raft.
    pub(crate) fn inject_into_raft(self, config: &mut quorate_raft::Config) {
        if let Some(Injected::Consensus(bug)) = self.0 {
            config.injected_bug = Some(bug);
        }
    }

    /// Injects the bug into a replica's configuration, if it is a bug of the sets.
    pub(crate) fn inject_into_replica(self, config: &mut ReplicaConfig) {
        if let Some(Injected::Sets(bug)) = self.0 {
            config.injected_bug = Some(bug);
        }
    }

    /// Injects the bug into the store on a replica's disk, if it is a bug of the sets. The host replays the replica's
    /// changes on that store.
    pub(crate) fn store(self, store: Store) -> Store {
        match self.0 {
            Some(Injected::Sets(bug)) => store.with_bug(bug),
            _ => store,
        }
    }

    /// Injects the bug into a policy, if it is a bug of the autoscaler.
    pub(crate) fn policy(self, policy: Policy) -> Policy {
        match self.0 {
            Some(Injected::Scaling(bug)) => policy.with_bug(bug),
            _ => policy,
        }
    }
}

#[cfg(not(feature = "mutants"))]
#[expect(
    clippy::unused_self,
    reason = "with the feature `mutants` they change what they are given"
)]
impl Mutant {
    /// Returns the state machine of a node.
    pub(crate) fn machine(self, scenario: &Scenario) -> StateMachine {
        StateMachine::new(scenario)
    }

    /// Leaves the configuration of a voter as it is.
    pub(crate) const fn inject_into_raft(self, _: &mut quorate_raft::Config) {}

    /// Leaves the configuration of a replica as it is.
    pub(crate) const fn inject_into_replica(self, _: &mut ReplicaConfig) {}

    /// Returns the store unchanged.
    pub(crate) fn store(self, store: Store) -> Store {
        store
    }

    /// Returns the policy unchanged.
    pub(crate) fn policy(self, policy: Policy) -> Policy {
        policy
    }
}

impl fmt::Display for Mutant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_bug_of_raft_and_of_the_sets_has_a_name() {
        assert_eq!(RAFT_BUGS.map(|(bug, _)| bug), RaftBug::ALL);
        assert_eq!(SET_BUGS.map(|(bug, _)| bug), SetBug::ALL);
    }

    #[test]
    fn every_mutant_is_found_by_its_name() {
        assert_eq!(Mutant::NONE.name(), "none");
        assert_eq!(Mutant::find("none"), None);
        for mutant in Mutant::all() {
            assert_eq!(Mutant::find(&mutant.name()), Some(mutant));
        }
        assert_eq!(Mutant::all().is_empty(), !cfg!(feature = "mutants"));
    }
}
