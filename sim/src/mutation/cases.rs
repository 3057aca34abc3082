//! The catalog of mutants: each injected bug, the invariant that must detect it, and the scenarios that expose it.
//!
//! A mutant's name states the rule that its bug breaks, not the bug. Links store these names, so some keep older words:
//! "floor" means the pruning horizon, and "freeze" means a fence.

use super::generators::{
    BEHIND, CLOSINGS, CROWDS, DEAF_LEADER, DUELS, FENCES, GROWTH, Generator, HANDOVER, LEASES,
    NEWCOMERS, OVERTAKEN, RELAYS, RETURNS, SLOW_DISKS, STRAGGLERS, SWARM, WAVES,
};
use crate::mutant::Mutant;
use crate::observer::Invariant;

/// An entry of the mutation suite: an injected bug, the invariant that must detect it, and the scenarios to simulate.
#[derive(Clone, Copy, Debug)]
pub struct Case {
    /// The mutant.
    pub mutant: Mutant,
    /// A one-sentence description of the injected bug.
    pub bug: &'static str,
    /// The invariant that must detect the bug.
    pub owner: Invariant,
    /// The family of scenarios that exposes the bug.
    pub generator: Generator,
}

/// A row of the catalog: the mutant's name, followed by the `owner`, `generator` and `bug` of its [`Case`].
type Row = (&'static str, Invariant, Generator, &'static str);

/// Returns every generator: a family of random scenarios designed to expose certain injected bugs.
pub fn generators() -> &'static [Generator] {
    &[
        SWARM,
        DUELS,
        SLOW_DISKS,
        OVERTAKEN,
        GROWTH,
        NEWCOMERS,
        DEAF_LEADER,
        BEHIND,
        HANDOVER,
        LEASES,
        FENCES,
        CLOSINGS,
        RETURNS,
        CROWDS,
        WAVES,
        RELAYS,
        STRAGGLERS,
    ]
}

/// Returns the mutation suite: every bug that this build can inject, with the invariant that must detect it and the
/// scenarios to run. The list is empty without the feature `mutants`.
pub fn cases() -> Vec<Case> {
    let rows = CONSENSUS.iter().chain(&SETS).chain(&SCALING).chain(&HOSTS);
    let case = |&(name, owner, generator, bug): &Row| {
        Some(Case {
            mutant: Mutant::find(name)?,
            bug,
            owner,
            generator,
        })
    };
    rows.filter_map(case).collect()
}

/// The bugs of Raft.
const CONSENSUS: [Row; 17] = [
    (
        "commits_own_term_only",
        Invariant::CommitLegality,
        SWARM,
        "a leader commits an entry from an earlier term by counting replicas",
    ),
    (
        "vote_outlives_role",
        Invariant::VoteUniqueness,
        DUELS,
        "a candidate that steps down within its term forgets its vote",
    ),
    (
        "vote_is_durable",
        Invariant::DurablePromises,
        SWARM,
        "a vote is sent before it is on disk",
    ),
    (
        "ack_is_durable",
        Invariant::DurablePromises,
        SWARM,
        "an entry is acknowledged before it is on disk",
    ),
    (
        "commit_needs_quorum",
        Invariant::CommitLegality,
        SWARM,
        "a leader commits entries without a quorum",
    ),
    (
        "change_after_own_commit",
        Invariant::MembershipSafety,
        GROWTH,
        "a new leader changes the membership before it commits an entry in its term",
    ),
    (
        "campaign_after_change",
        Invariant::MembershipSafety,
        RELAYS,
        "a candidate counts votes using its applied membership instead of the newest in its log",
    ),
    (
        "stale_write_proves_nothing",
        Invariant::CommitLegality,
        OVERTAKEN,
        "a completed disk write counts although its entries have since been replaced",
    ),
    (
        "cut_only_conflicts",
        Invariant::DurablePromises,
        SWARM,
        "a delayed append truncates newer entries",
    ),
    (
        "commit_within_match",
        Invariant::StateMachineSafety,
        OVERTAKEN,
        "a follower commits entries that are not known to match the leader's log",
    ),
    (
        "entries_before_hard_state",
        Invariant::StateOrdering,
        SLOW_DISKS,
        "the commit index reaches the disk before the entries that it commits",
    ),
    (
        "pre_vote_checks_log",
        Invariant::BoundedChurn,
        BEHIND,
        "a pre-vote is granted to a node whose log is out of date",
    ),
    (
        "leader_checks_quorum",
        Invariant::Liveness,
        DEAF_LEADER,
        "a leader that cannot hear a quorum does not step down",
    ),
    (
        "snapshot_from_before_joining",
        Invariant::Liveness,
        NEWCOMERS,
        "a new member rejects snapshots taken before it joined",
    ),
    (
        "transfer_skips_pre_vote",
        Invariant::Liveness,
        HANDOVER,
        "the target of a leadership transfer asks for pre-votes, which the leader's followers refuse",
    ),
    (
        "lease_allows_for_drift",
        Invariant::LeaseSafety,
        LEASES,
        "a lease lasts a full election timeout, with no margin for clock drift",
    ),
    (
        "sessions_apply_once",
        Invariant::ExactlyOnce,
        SWARM,
        "a command that a client retries is executed twice",
    ),
];

/// The bugs of replicated sets.
const SETS: [Row; 15] = [
    (
        "superseding_add_is_journalled",
        Invariant::CompleteJournals,
        SWARM,
        "an add that supersedes another leaves no tombstone",
    ),
    (
        "delta_attaches",
        Invariant::NoLostRemoval,
        FENCES,
        "a delta is merged although events that it depends on are missing",
    ),
    (
        "delta_stays_above_floor",
        Invariant::NoLostRemoval,
        FENCES,
        "a replica that missed pruned tombstones is sent a delta instead of a full state",
    ),
    (
        "floor_comes_with_full_state",
        Invariant::CompleteJournals,
        FENCES,
        "a replica merges a full state without adopting its pruning horizon",
    ),
    (
        "full_state_is_joined",
        Invariant::NoGaps,
        FENCES,
        "a full state overwrites the local state instead of being merged",
    ),
    (
        "forgetting_raises_floor",
        Invariant::CompleteJournals,
        FENCES,
        "tombstones are pruned by age, as in the classic OR-Set, with no pruning horizon",
    ),
    (
        "cut_keeps_killers",
        Invariant::NoLostAdd,
        FENCES,
        "a partial delta marks an event as superseded but omits the superseding event",
    ),
    (
        "durable_before_shown",
        Invariant::PersistBeforeExpose,
        SWARM,
        "an event is sent before it is on disk",
    ),
    (
        "counter_outlives_events",
        Invariant::UniqueDots,
        FENCES,
        "a restarted replica reuses the IDs of events that were removed",
    ),
    (
        "close_needs_equality",
        Invariant::EpochAgreement,
        CLOSINGS,
        "a fenced replica is closed before all others have the same events from it",
    ),
    (
        "reports_end_with_epoch",
        Invariant::EpochAgreement,
        STRAGGLERS,
        "a report from before a replica was fenced still counts",
    ),
    (
        "freeze_is_durable",
        Invariant::PersistBeforeExpose,
        FENCES,
        "a node forgets in a crash that it has fenced a replica",
    ),
    (
        "fenced_is_not_heard",
        Invariant::EpochAgreement,
        FENCES,
        "messages from a fenced replica are still accepted",
    ),
    (
        "readmitted_keeps_dots",
        Invariant::NoResurrection,
        RETURNS,
        "a returning replica gives new IDs to events that only it has",
    ),
    (
        "stamps_are_hybrid",
        Invariant::LastWriterWins,
        FENCES,
        "the last writer is chosen by wall clocks alone",
    ),
];

/// The bugs of autoscalers that show in a simulated cluster.
const SCALING: [Row; 5] = [
    (
        "bounds_hold",
        Invariant::ScaleBounds,
        CROWDS,
        "the fleet grows beyond its bounds",
    ),
    (
        "budget_window_slides",
        Invariant::ScaleBudget,
        CROWDS,
        "the change budget resets every period instead of using a sliding window",
    ),
    (
        "cooldown_holds_both_directions",
        Invariant::ScaleCooldown,
        CROWDS,
        "a scale-in ignores the cooldown after a scale-out",
    ),
    (
        "one_order_at_a_time",
        Invariant::SingleFlight,
        CROWDS,
        "a scaling order is issued while another is in progress",
    ),
    (
        "budget_share_is_of_the_start",
        Invariant::ScaleBudget,
        CROWDS,
        "a percentage budget uses the current fleet size, not the size at the start of its window",
    ),
];

/// Bugs in the host. Each misses one of the liveness deadlines.
const HOSTS: [Row; 3] = [
    (
        "returning_worker_rejoins",
        Invariant::LogCatchUp,
        WAVES,
        "a worker that was scaled in ignores the leader that adds it again",
    ),
    (
        "old_log_is_not_membership",
        Invariant::SetCatchUp,
        WAVES,
        "a returning worker is fenced at once, but waits for updates from a log it no longer receives",
    ),
    (
        "successor_finishes_removals",
        Invariant::OrderOutcome,
        WAVES,
        "a new leader does not finish the removals that its predecessor ordered",
    ),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_mutant_is_on_show_once() {
        let mut shown: Vec<Mutant> = cases().iter().map(|it| it.mutant).collect();
        shown.sort_unstable();
        let mut all = Mutant::all();
        all.sort_unstable();
        assert_eq!(shown, all);
    }
}
