//! Real systems that had the bugs that the mutation suite injects.
//!
//! Only bugs with a public record are listed. The remaining mutants break rules that a design can easily omit.

use super::Case;

/// A real system that had the same bug as one that the mutation suite injects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Precedent {
    /// The name of the system.
    pub system: &'static str,
    /// A one-sentence account of the bug, with its number in that system's issue tracker.
    pub account: &'static str,
}

impl Case {
    /// Returns a real system that had this bug, if one is known.
    pub fn precedent(&self) -> Option<Precedent> {
        let name = self.mutant.name();
        let (_, system, account) = *PRECEDENTS.iter().find(|(rule, ..)| *rule == name)?;
        Some(Precedent { system, account })
    }
}

/// Each row holds the mutant's name, followed by the `system` and the `account` of its [`Precedent`].
const PRECEDENTS: [(&str, &str, &str); 15] = [
    (
        "commits_own_term_only",
        "LogCabin",
        "LogCabin had this bug in 2013 (#44); it is Figure 8 of the Raft paper.",
    ),
    (
        "vote_outlives_role",
        "CCF",
        "Microsoft's CCF could elect two leaders in one term in this way until 2026 (#8094).",
    ),
    (
        "vote_is_durable",
        "Stateright",
        "The Raft example in Stateright 0.31 does not store votes, so a crash can give one term two leaders.",
    ),
    (
        "ack_is_durable",
        "etcd",
        "A single-member etcd answered clients before its log was on disk (#14370).",
    ),
    (
        "commit_needs_quorum",
        "OpenRaft",
        "An alpha of OpenRaft 0.10 could commit entries that only two of five voters had (#1802).",
    ),
    (
        "change_after_own_commit",
        "Raft's dissertation",
        "The single-server changes of Raft's dissertation had this flaw, which was found in 2015.",
    ),
    (
        "campaign_after_change",
        "Quorate",
        "Quorate 0.1.0 had this bug and could elect two leaders in one term.",
    ),
    (
        "entries_before_hard_state",
        "etcd",
        "The manual of etcd's raft listed the writes in this order until 2017 (#8455).",
    ),
    (
        "pre_vote_checks_log",
        "NuRaft",
        "In ClickHouse's NuRaft, this bug caused ten leader changes in 32 minutes (#134).",
    ),
    (
        "leader_checks_quorum",
        "OpenRaft",
        "In OpenRaft a leader that reached one voter of five kept the others from electing another (#2080).",
    ),
    (
        "transfer_skips_pre_vote",
        "Canonical's raft",
        "In Canonical's raft the next heartbeat undid such a transfer until 2021 (#203).",
    ),
    (
        "delta_attaches",
        "Akka",
        "In Akka Distributed Data, out-of-order deltas left gaps that acted as removals (#22188).",
    ),
    (
        "forgetting_raises_floor",
        "Cassandra",
        "Cassandra prunes tombstones after gc_grace_seconds; a replica that was down longer resurrects rows.",
    ),
    (
        "stamps_are_hybrid",
        "Cassandra",
        "In Cassandra the higher timestamp wins, so a later write from a slow clock is lost.",
    ),
    (
        "old_log_is_not_membership",
        "Quorate",
        "In the simulator of Quorate 0.1.0, a worker that was scaled in and restarted never rejoined.",
    ),
];

#[cfg(test)]
mod tests {
    use super::super::cases;
    use super::*;

    #[test]
    fn every_precedent_is_of_a_case() {
        let found = cases().into_iter().filter_map(|it| it.precedent());
        assert_eq!(found.count(), PRECEDENTS.len());
    }
}
