//! The invariants that the checkers verify, with their names and statements.

use std::fmt;

/// The subsystem that an invariant belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum InvariantGroup {
    /// Invariants of the replicated log.
    Consensus,
    /// Invariants of the results that clients receive.
    Clients,
    /// Invariants of the replicated sets.
    Sets,
    /// Invariants of autoscaling.
    Scaling,
}

/// Every invariant once: its group, its variant, its name, and its statement.
macro_rules! invariants {
    ($($group:ident { $($invariant:ident $name:literal $statement:literal,)* })*) => {
        /// A property that must hold in every run. Reports list invariants in the order of the variants.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Invariant {
            $($(#[doc = $statement] $invariant,)*)*
        }

        impl Invariant {
            /// All invariants that the simulator and the test cluster check, in declaration order.
            pub const ALL: [Self; 48] = [$($(Self::$invariant,)*)*];

            /// Returns the group that the invariant belongs to.
            pub const fn group(self) -> InvariantGroup {
                match self {
                    $($(Self::$invariant)|* => InvariantGroup::$group,)*
                }
            }

            /// Returns the invariant's stable name, used in JSON output and saved files. Show [`title`](Self::title) to
            /// people.
            pub const fn name(self) -> &'static str {
                match self {
                    $($(Self::$invariant => $name,)*)*
                }
            }

            /// Returns a short human-readable statement of what this invariant requires.
            pub const fn statement(self) -> &'static str {
                match self {
                    $($(Self::$invariant => $statement,)*)*
                }
            }
        }
    };
}

invariants! {
    Consensus {
        ElectionSafety "Election Safety"
            "At most one leader is elected in each term.",
        VoteUniqueness "Vote Uniqueness"
            "A node votes for at most one candidate in each term.",
        LeaderAppendOnly "Leader Append-Only"
            "A leader never truncates or overwrites its log. It only appends entries of its own term.",
        LogMatching "Log Matching"
            "If two logs have an entry with the same index and term, they are identical up to that entry.",
        WellFormedLogs "Well-formed logs"
            "A log has no gaps, and its terms never decrease or exceed the node's term.",
        LeaderCompleteness "Leader Completeness"
            "A leader's log contains every entry that was committed in an earlier term.",
        UpToDateIsComplete "Up to date is complete"
            "A log contains every entry that was committed before the term of its last entry.",
        StateMachineSafety "State Machine Safety"
            "No two nodes apply different commands at the same index.",
        CommittedIsImmutable "Committed is immutable"
            "A committed entry is never replaced.",
        CommitLegality "Commit legality"
            "A leader commits an entry of its own term only once a quorum has stored it. Followers commit no further.",
        QuorumDurability "Quorum durability"
            "Every quorum of disks holds at least one copy of each committed entry.",
        DurablePromises "Durable promises"
            "A term, vote or entry that a node has reported to others is on its disk and survives a restart.",
        Monotonicity "Monotonicity"
            "The term and the applied index never decrease. Nor does the commit index while a node runs.",
        StateOrdering "State ordering"
            "Snapshot, applied, commit and last index are in that order, and a leader's follower indexes are valid.",
        MessageSanity "Message sanity"
            "No message refers to a term, commit index or entry that its sender does not have.",
        MembershipSafety "Membership safety"
            "The membership changes one step at a time, successive quorums overlap, and only voters are counted.",
        LeaseSafety "Lease safety"
            "No node serves a lease read after an entry was committed in a later term.",
        BoundedChurn "Bounded churn"
            "The term does not increase while the cluster is free of faults.",
        Liveness "Liveness after healing"
            "After all faults end, one leader is elected, all members catch up with it, and it serves requests.",
        LogCatchUp "Log catch-up"
            "A connected node that belongs in the Raft group catches up with the leader's log within 60 s, or \
             keeps making progress.",
        Determinism "Determinism"
            "The same scenario always produces the same sequence of events.",
    }
    Clients {
        Linearizability "Linearizability"
            "Every operation takes effect at its log index, between its request and its response.",
        ExactlyOnce "Exactly once"
            "A command that a client session retries takes effect only once.",
        NoLostWrite "No lost write"
            "Every acknowledged write is in the log after the cluster recovers.",
    }
    Sets {
        Convergence "Convergence"
            "Two replicas that have seen the same events hold the same sets.",
        AddWins "Add wins"
            "An update removes exactly the adds that its replica could see, so concurrent adds survive.",
        LastWriterWins "Last writer wins"
            "A register write has a later timestamp than every write to that register that its replica has seen.",
        NoLostAdd "No lost add"
            "A replica keeps every add it has seen, unless it has also seen a removal of that add.",
        NoLostRemoval "No lost removal"
            "An add disappears from a replica as soon as the replica sees its removal.",
        NoResurrection "No resurrection"
            "A removed add never reappears on a replica that has seen the removal.",
        UniqueDots "Unique dots"
            "No two events have the same event ID (dot).",
        PersistBeforeExpose "Persist before expose"
            "A replica saves its own events to disk before it sends them.",
        CausalRemovals "Kill closure"
            "A replica that has seen a removal has also seen every add that it removes.",
        NoGaps "No gaps"
            "A version vector covers only events that exist, has no gaps, and never decreases.",
        CompleteJournals "Complete journals"
            "A replica keeps a tombstone for every removal it has seen above its pruning horizon.",
        ValidHorizon "Floor within context"
            "A pruning horizon never decreases and never passes the events that its replica has seen.",
        EpochAgreement "Epoch agreement"
            "When a replica is retired, each replica that enters the new epoch has exactly its agreed events.",
        BoundedMetadata "Bounded metadata"
            "Metadata grows only with live elements, active replicas, and recent or unacknowledged removals.",
        PruneCertificates "Prune certificates"
            "The events that a pruning certificate covers are on the disk of every replica that it lists.",
        SetCatchUp "Set catch-up"
            "A connected node receives the set events of all connected nodes within 60 s, or keeps making progress.",
    }
    Scaling {
        ScaleBounds "Fleet bounds"
            "No decision takes the fleet below its minimum or above its maximum size.",
        ScaleBudget "Change budget"
            "The number of nodes added or removed in any time window stays within that window's budget.",
        ScaleCooldown "Cooldown"
            "Two scaling actions are at least one cooldown period apart.",
        SingleFlight "Single flight"
            "No scaling decision is made while an earlier order is in progress.",
        ScaleFencing "Fenced decisions"
            "A scaling order runs at most once, and only in the term in which it was decided.",
        SafeDrain "Safe drain"
            "A node is shut down only after the other nodes have stored all its events.",
        OrderOutcome "Order outcome"
            "An accepted scaling order completes, or is reported as abandoned with a reason, within 60 s of its \
             drain or boot.",
        ScalingResumes "Scaling resumes"
            "After an order ends, even by a leader's crash, the next one waits only for the backoff, the cooldown and \
             the guards.",
    }
}

impl Invariant {
    /// Returns the human-readable title, which `Display` prints. For most invariants it equals [`name`](Self::name).
    pub const fn title(self) -> &'static str {
        match self {
            Self::UpToDateIsComplete => "Log completeness",
            Self::CommitLegality => "Valid commits",
            Self::DurablePromises => "Durable votes and entries",
            Self::StateOrdering => "Index ordering",
            Self::MessageSanity => "Valid messages",
            Self::BoundedChurn => "Stable leadership",
            Self::UniqueDots => "Unique event IDs",
            Self::PersistBeforeExpose => "Save before sending",
            Self::CausalRemovals => "Causal removals",
            Self::CompleteJournals => "Tombstone retention",
            Self::ValidHorizon => "Valid pruning horizon",
            Self::PruneCertificates => "Safe pruning",
            Self::SingleFlight => "One order at a time",
            _ => self.name(),
        }
    }

    /// Looks up an invariant by its stable [`name`](Self::name), and returns its human-readable title. Any other text
    /// is returned unchanged.
    pub fn title_of(name: &str) -> &str {
        let found = Self::ALL.into_iter().find(|it| it.name() == name);
        found.map_or(name, |it| it.title())
    }
}

impl InvariantGroup {
    /// Returns the name of the subsystem that this group of invariants covers: `Consensus`, `Clients`, `Sets` or
    /// `Scaling`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Consensus => "Consensus",
            Self::Clients => "Clients",
            Self::Sets => "Sets",
            Self::Scaling => "Scaling",
        }
    }
}

impl fmt::Display for Invariant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.title())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::Invariant;

    #[test]
    fn titles_are_distinct_and_are_found_by_name() {
        let titles = BTreeSet::from(Invariant::ALL.map(Invariant::title));
        assert_eq!(titles.len(), Invariant::ALL.len());
        assert_eq!(Invariant::CausalRemovals.name(), "Kill closure");
        assert_eq!(Invariant::CausalRemovals.to_string(), "Causal removals");
        assert_eq!(Invariant::title_of("Kill closure"), "Causal removals");
        assert_eq!(Invariant::title_of("Log Matching"), "Log Matching");
        assert_eq!(Invariant::title_of("No panic"), "No panic");
    }
}
