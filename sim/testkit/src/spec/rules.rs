//! The rules that one Raft node must obey. `docs/reference/raft.md` lists them, and a test compares the two.
//!
//! They are the premises of Raft's safety argument (Ongaro's dissertation, sections 3.6, 3.8, 3.10, 4.1 to 4.3, 5.1,
//! 6.4 and 9.6), and the promises of that reference.

use std::fmt;

/// Every rule once: its name, the property that would fail without it, and its statement.
macro_rules! rules {
    ($($rule:ident $property:literal $statement:literal,)*) => {
        /// A rule that forbids some steps of a Raft node.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Rule {
            $(#[doc = $statement] $rule,)*
        }

        impl Rule {
            /// All rules, in declaration order.
            pub const ALL: &[Self] = &[$(Self::$rule,)*];

            /// Returns the rule as one sentence.
            pub const fn statement(self) -> &'static str {
                match self {
                    $(Self::$rule => $statement,)*
                }
            }

            /// Returns the property of the group that would fail without this rule.
            pub const fn property(self) -> &'static str {
                match self {
                    $(Self::$rule => $property,)*
                }
            }
        }
    };
}

rules! {
    NeverGoesBack "Monotonicity"
        "While a node runs, its term, its commit index and its applied index never decrease.",
    WritesEveryChange "Durable votes and entries"
        "A step that changes the term, the vote or the log requests a write of exactly that change.",
    SendsDurableTerm "Election Safety"
        "A message carries its sender's current term, which is on the sender's disk.",
    RestartRecoversDisk "Durable votes and entries"
        "A node restarts after any crash, with its durable term, vote and entries, and with nothing newly committed.",

    OneVotePerTerm "Election Safety"
        "A node never changes or withdraws its vote within a term.",
    VoteIsDurable "Election Safety"
        "A node grants a vote, or asks for votes, only once that vote or its own is on its disk.",
    VotesForCompleteLog "Leader Completeness"
        "A node votes only for a candidate that asked in that term, with a log at least as up to date as its own.",
    CandidateStatesItsLog "Leader Completeness"
        "A vote request names the last entry of the candidate's log, which is on its disk.",
    OnlyFullVotersCampaign "Membership safety"
        "A candidate is a voter, and not a witness, in its newest or its committed membership.",
    LeaderHasQuorum "Election Safety"
        "A node leads a term once, and only with that term's votes from a quorum of the newest membership in its log.",
    PreVoteIsHarmless "Stable leadership"
        "A pre-vote request changes no term or vote, and is granted only to an up-to-date log.",

    OnlyLeaderSendsAsLeader "Election Safety"
        "Only the leader of a term sends entries, commit indexes, heartbeats, snapshots or read indexes in it.",
    LeaderOnlyAppends "Leader Append-Only"
        "A leader changes its log only by appending entries of its own term.",
    LeaderSendsItsLog "Log Matching"
        "An append holds a part of the leader's log, and at most the leader's commit index.",
    FollowerCopiesLeader "Log Matching"
        "A follower takes only entries from its term's leader that continue its log, and only if it has a membership.",
    DeletesOnlyConflicts "Quorum durability"
        "A follower deletes entries only from the first conflict on, or for a snapshot whose last entry it lacks.",
    AcknowledgesOnlyMatches "Log Matching"
        "A follower acknowledges only entries that are committed, or that this term's leader has shown to match.",
    AcknowledgementIsDurable "Quorum durability"
        "A follower acknowledges only entries that are on its disk, and that no pending write deletes.",

    CommitsOwnTerm "Leader Completeness"
        "A leader moves its commit index only to an entry of its own term.",
    CommitHasQuorum "Quorum durability"
        "A leader commits only entries that a quorum has acknowledged in its term, counting itself once it has synced.",
    AnnouncesOnlyMatches "State Machine Safety"
        "Outside an append, a leader tells a follower to commit only committed entries that it has acknowledged.",
    FollowerCommitsOnlyMatches "State Machine Safety"
        "A follower commits only as far as a message from its leader says, and as far as that message shows a match.",
    CommittedEntriesStay "State Machine Safety"
        "A node never replaces or deletes a committed entry, except by a snapshot that covers it.",
    AppliesInOrder "State Machine Safety"
        "A node hands out each entry once, in order, and only when it is committed and on its disk.",
    AppliedIsTrue "Linearizability"
        "The applied index covers only what the host has reported, a durable snapshot, or a witness's stored commits.",
    SnapshotMatchesLog "State Machine Safety"
        "A snapshot has the position and the membership of an applied entry, and the log is compacted no further.",

    MembershipFollowsLog "Membership safety"
        "The membership that a node reports, and the one by which it counts, are those that its log gives.",
    OneChangeAtATime "Membership safety"
        "A leader appends a change only after it has committed in its term and has applied every earlier change.",
    QuorumsOverlap "Membership safety"
        "Two successive memberships have voter sets that differ by at most one node.",
    WitnessHasNoState "State Machine Safety"
        "A witness applies nothing and never changes its kind, and only a witness is sent a snapshot without data.",
    WitnessGetsDurableEntries "Liveness after healing"
        "A leader sends a witness only entries that are on the leader's disk.",

    HeartbeatsAreFresh "Linearizability"
        "A heartbeat has a higher round than those of earlier steps, and a time that is not in the future.",
    EchoesOnlyHeartbeats "Linearizability"
        "A heartbeat reply has no later round or time than the heartbeats that the node received in that term.",
    ReadIsConfirmed "Linearizability"
        "A read is answered only on the leader's reply, a quorum's replies to a later heartbeat, or a lease.",
    ReadSeesCommits "Linearizability"
        "A read index covers the leader's first entry and all earlier commits, and is applied before the read is served.",
    LeaseAllowsForDrift "Lease safety"
        "A lease ends before a quorum's promises can, at the worst drift, and once the leader has offered leadership.",
    KeepsLeasePromise "Lease safety"
        "With leases, a node that answers its leader casts no vote for an election timeout, except in a transfer.",
    TransferNeedsOffer "Lease safety"
        "A candidate claims a transfer only if the leader of the previous term told it to campaign.",
    OffersToCompleteVoter "Liveness after healing"
        "A leader offers leadership only to a voter, and not a witness, that has acknowledged its whole log.",

    ReadEndsOnce "Liveness after healing"
        "A read is served or abandoned once: when it is confirmed and applied, or at the latest when the leader changes.",
    ProposalIsUsedOnce "Exactly once"
        "An accepted command is appended or forwarded at most once, and a leader holds it back only during a transfer.",
    VoterCampaigns "Liveness after healing"
        "A voter that is awake, has no pending write and hears no leader campaigns within eight election timeouts.",
}

/// A set of rules.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RuleSet(u64);

impl RuleSet {
    /// Returns whether `rule` is in the set.
    pub const fn contains(self, rule: Rule) -> bool {
        self.0 & Self::of(rule).0 != 0
    }

    /// Returns the rules that are in either set.
    #[must_use]
    pub const fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(super) const fn of(rule: Rule) -> Self {
        Self(1 << rule as u32)
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self:?}: {}", self.statement())
    }
}
