//! An injected bug: one rule that every node of a run breaks.
//!
//! A checker that has never seen a violation may be checking nothing. It is no part of a scenario: a
//! scenario describes a cluster, and this describes which program runs on it. Without the feature
//! `mutants` there is none to be found.

use std::fmt;

use quorate_autoscale::Policy;
use quorate_crdt::Store;
use quorate_replica::ReplicaConfig;

use crate::machine::StateMachine;
use crate::scenario::Scenario;

/// A bug injected into the simulated nodes by breaking one rule. The default injects no bug.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Mutant(Option<Broken>);

/// A rule of one part of the kernel, or of its host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Broken {
    Consensus(quorate_raft::Rule),
    Sets(quorate_crdt::Rule),
    Scaling(quorate_autoscale::Rule),
    Host(HostRule),
    /// No rule is broken, but the replicas start without a session. It is the control for [`NEED_OWN_IDS`].
    OwnIds,
}

/// A rule of the host: the code of a node that connects the parts of the kernel.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum HostRule {
    /// A worker that was scaled in takes part in Raft again when a leader adds it.
    ReturningWorkerRejoins,
    /// A log on disk does not make a worker a member: outside the group it needs the leader's updates.
    OldLogIsNotMembership,
    /// A new leader finishes the removals that its predecessor ordered.
    SuccessorFinishesRemovals,
}

const OF_HOSTS: [HostRule; 3] = [
    HostRule::ReturningWorkerRejoins,
    HostRule::OldLogIsNotMembership,
    HostRule::SuccessorFinishesRemovals,
];

/// The rules of the autoscaler that a cluster depends on, whatever its policy. The others make a
/// decision a good one, and are tested where decisions are.
const OF_CLUSTERS: [quorate_autoscale::Rule; 5] = [
    quorate_autoscale::Rule::BoundsHold,
    quorate_autoscale::Rule::BudgetWindowSlides,
    quorate_autoscale::Rule::CooldownHoldsBothDirections,
    quorate_autoscale::Rule::OneOrderAtATime,
    quorate_autoscale::Rule::BudgetShareIsOfTheStart,
];

/// The rules that protect events under a replica's own ID. Stored data and peers of 0.7.0 have such events. A replica
/// in a session makes none, so these mutants also start their replicas without a session.
const NEED_OWN_IDS: [quorate_crdt::Rule; 7] = [
    quorate_crdt::Rule::DurableBeforeShown,
    quorate_crdt::Rule::CounterOutlivesEvents,
    quorate_crdt::Rule::CloseNeedsEquality,
    quorate_crdt::Rule::ReportsEndWithEpoch,
    quorate_crdt::Rule::FreezeIsDurable,
    quorate_crdt::Rule::FencedIsNotHeard,
    quorate_crdt::Rule::ReadmittedKeepsDots,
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
        let consensus = quorate_raft::Rule::ALL.into_iter().map(Broken::Consensus);
        let sets = quorate_crdt::Rule::ALL.into_iter().map(Broken::Sets);
        let scaling = OF_CLUSTERS.into_iter().map(Broken::Scaling);
        let hosts = OF_HOSTS.into_iter().map(Broken::Host);
        let all = consensus.chain(sets).chain(scaling).chain(hosts);
        all.map(|broken| Self(Some(broken))).collect()
    }

    /// Returns the mutant with this name, or `None` if this build has no such mutant.
    pub fn find(name: &str) -> Option<Self> {
        Self::all().into_iter().find(|mutant| mutant.name() == name)
    }

    /// Returns the name of the broken rule in snake case, or `none` for the unmodified program.
    pub fn name(self) -> String {
        let rule = match self.0 {
            None => return "none".into(),
            Some(Broken::OwnIds) => return "own_ids".into(),
            Some(Broken::Consensus(rule)) => format!("{rule:?}"),
            Some(Broken::Sets(rule)) => format!("{rule:?}"),
            Some(Broken::Scaling(rule)) => format!("{rule:?}"),
            Some(Broken::Host(rule)) => format!("{rule:?}"),
        };
        let mut name = String::new();
        for letter in rule.chars() {
            if letter.is_uppercase() && !name.is_empty() {
                name.push('_');
            }
            name.extend(letter.to_lowercase());
        }
        name
    }

    /// Returns the program that differs from this one only in that it keeps the rule.
    #[must_use]
    pub fn control(self) -> Self {
        Self(self.writes_under_own_id().then_some(Broken::OwnIds))
    }

    /// Whether the replicas write under their own IDs instead of in sessions.
    pub(crate) fn writes_under_own_id(self) -> bool {
        match self.0 {
            Some(Broken::Sets(rule)) => NEED_OWN_IDS.contains(&rule),
            Some(Broken::OwnIds) => true,
            _ => false,
        }
    }

    /// Whether the nodes break this rule of the host.
    pub(crate) fn breaks(self, rule: HostRule) -> bool {
        cfg!(feature = "mutants") && self.0 == Some(Broken::Host(rule))
    }
}

#[cfg(feature = "mutants")]
impl Mutant {
    /// The state machine of a node, which breaks the rule if it is one of sessions.
    pub(crate) fn machine(self, scenario: &Scenario) -> StateMachine {
        match self.0 {
            Some(Broken::Consensus(rule)) => StateMachine::breaking(scenario, rule),
            _ => StateMachine::new(scenario),
        }
    }

    /// Makes the rule one that a voter with this configuration breaks, if it is one of Raft.
    pub(crate) fn break_raft(self, config: &mut quorate_raft::Config) {
        if let Some(Broken::Consensus(rule)) = self.0 {
            config.broken_rule = Some(rule);
        }
    }

    /// Makes the rule one that a replica with this configuration breaks, if it is one of the sets.
    pub(crate) fn break_replica(self, config: &mut ReplicaConfig) {
        if let Some(Broken::Sets(rule)) = self.0 {
            config.broken_rule = Some(rule);
        }
    }

    /// What is on a replica's disk, which breaks the rule if it is one of the sets: a host redoes on
    /// it what the replica did.
    pub(crate) fn store(self, store: Store) -> Store {
        match self.0 {
            Some(Broken::Sets(rule)) => store.breaking(rule),
            _ => store,
        }
    }

    /// The policy, which breaks the rule if it is one of scaling.
    pub(crate) fn policy(self, policy: Policy) -> Policy {
        match self.0 {
            Some(Broken::Scaling(rule)) => policy.breaking(rule),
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
    /// The state machine of a node.
    pub(crate) fn machine(self, scenario: &Scenario) -> StateMachine {
        StateMachine::new(scenario)
    }

    /// Leaves the configuration of a voter as it is.
    pub(crate) const fn break_raft(self, _: &mut quorate_raft::Config) {}

    /// Leaves the configuration of a replica as it is.
    pub(crate) const fn break_replica(self, _: &mut ReplicaConfig) {}

    /// What is on a replica's disk.
    pub(crate) fn store(self, store: Store) -> Store {
        store
    }

    /// The policy.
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
    fn every_mutant_is_found_by_its_name() {
        assert_eq!(Mutant::NONE.name(), "none");
        assert_eq!(Mutant::find("none"), None);
        for mutant in Mutant::all() {
            assert_eq!(Mutant::find(&mutant.name()), Some(mutant));
        }
        assert_eq!(Mutant::all().is_empty(), !cfg!(feature = "mutants"));
    }
}
