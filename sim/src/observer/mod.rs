//! Invariant checkers that run after every simulated event.
//!
//! The observer is outside the nodes. It sees each node's actions, keeps only the state that later checks need, and
//! trusts nothing that a node reports about itself. It compares logs by its own hashes, disks by its own images, and
//! sets by every event ever created instead of by a replica's journal. The cost of a check is proportional to the
//! change.
//!
//! The simulation reports events by calling the checkers' methods, and each method says when to call it. An observer is
//! cheap to clone (every checkpoint holds one), and discards state that no node can refer to any more.

mod clients;
mod deadlines;
mod scaling;
mod sets;

use quorate_autoscale::Policy;
use quorate_base::{Micros, NodeId};
use quorate_raft::Membership;
use quorate_testkit::{Finding, Tally};

use crate::machine::Execution;
use crate::scenario::Scenario;
use crate::snapshot::InvariantView;

pub(crate) use clients::{Answer, Clients, OperationId};
pub(crate) use deadlines::{CATCH_UP_LIMIT, Deadlines, LogPosition};
pub(crate) use quorate_testkit::{Confirmation, Consensus, Disturbance, Ledger, Reach};
pub use quorate_testkit::{Invariant, InvariantGroup, Violation};
pub(crate) use scaling::{IdleLeader, ObservedOrderId, Scaling};
pub(crate) use sets::Sets;

/// The invariant checkers of one run, and their findings.
#[derive(Clone, Debug)]
pub(crate) struct Observer {
    /// The checker for Raft and its log.
    pub(crate) consensus: Consensus,
    /// The checkers for responses to clients.
    pub(crate) clients: Clients,
    /// The checker for the replicated sets.
    pub(crate) sets: Sets,
    /// The checker for the fleet size.
    pub(crate) scaling: Scaling,
    /// The record of checks and violations.
    pub(crate) ledger: Ledger,
    /// The specification of each Raft node, if a test has asked for it.
    #[cfg(feature = "checking")]
    pub(crate) specs: Option<quorate_testkit::Specs>,
}

/// The facts about a simulated cluster that its invariant checker ([`Observer`]) needs, such as the nodes, initial
/// membership and autoscaling policy.
#[derive(Clone, Debug)]
pub(crate) struct Setting {
    /// The initial membership of the Raft group.
    pub(crate) group: Membership,
    /// The IDs of all nodes that can exist in the run.
    pub(crate) nodes: Vec<NodeId>,
    /// How long after a disturbance the Raft term may still increase, or `None` if the network is never quiet.
    pub(crate) patience: Option<Micros>,
    /// The autoscaling policy of the fleet.
    pub(crate) policy: Policy,
}

impl Setting {
    /// Returns the setting at the start of a scenario.
    pub(crate) fn of(scenario: &Scenario) -> Self {
        let patience = Micros(scenario.raft.election_timeout.0.saturating_mul(40));
        Self {
            group: scenario.group(),
            nodes: scenario.node_ids().collect(),
            policy: scenario.autoscale.clone(),
            patience: scenario.is_quiet().then_some(patience),
        }
    }
}

impl Observer {
    /// Creates the invariant checkers for a simulated cluster that has not started yet.
    pub(crate) fn new(setting: Setting) -> Self {
        Self {
            consensus: Consensus::new(setting.group, setting.patience),
            clients: Clients::default(),
            scaling: Scaling::new(&setting.policy),
            sets: Sets::new(setting.nodes.into_iter()),
            ledger: Ledger::default(),
            #[cfg(feature = "checking")]
            specs: None,
        }
    }

    /// Tells the invariant checkers the simulated time of the next event, with which they stamp any violation. Call it
    /// before any check of that event.
    pub(crate) fn advance(&mut self, now: Micros) {
        self.ledger.advance(now);
    }

    /// Checks the entry that node `id` has applied at `index`. `executed` is the client call that it executed, if any.
    pub(crate) fn applied(&mut self, id: NodeId, index: u64, executed: Option<Execution>) {
        let (clients, ledger) = (&mut self.clients, &mut self.ledger);
        let wrote = executed
            .and_then(|call| call.wrote)
            .map(|(key, value)| (key, Some(value)));
        clients.registers.applied(index, wrote);
        let call = executed.map(|call| (call.session, call.sequence));
        clients.executions.applied(ledger, id, index, call);
    }

    /// Checks that the cluster agrees and holds every acknowledged write.
    ///
    /// Call it after all faults are healed and there was time to elect a leader and catch up. To check that the cluster
    /// also serves requests, send one and call this again.
    pub(crate) fn settled(&mut self) {
        self.consensus.check_settled(&mut self.ledger);
        if let Some(leader) = self.consensus.leader() {
            let kept = self.consensus.kept_by(leader);
            self.clients
                .registers
                .check_settled(&mut self.ledger, leader, kept);
        }
    }

    /// Records the result of an invariant check that another part of the simulator made. `broken` describes the
    /// violation, if there is one.
    pub(crate) fn judged(&mut self, invariant: Invariant, broken: Option<String>) {
        let nodes = Vec::new();
        let broken = broken.map(|words| Finding { nodes, words });
        self.ledger.check(invariant, broken);
    }

    /// Checks determinism by comparing the digests of two runs of the same scenario.
    pub(crate) fn repeated(&mut self, first: u64, again: u64) {
        let broken = (first != again).then(|| Finding {
            nodes: Vec::new(),
            words: format!("the run's digest was {first:016x}, but {again:016x} when repeated"),
        });
        self.ledger.check(Invariant::Determinism, broken);
    }

    /// Returns whether any invariant was violated since [`take_fresh`](Self::take_fresh) was last called.
    pub(crate) fn has_fresh(&self) -> bool {
        self.ledger.has_fresh()
    }

    /// Removes and returns the violations found since the last call.
    pub(crate) fn take_fresh(&mut self) -> Vec<Violation> {
        self.ledger.take_fresh()
    }

    /// Returns the first violation of every invariant that broke.
    #[cfg(feature = "mutants")]
    pub(crate) fn violations(&self) -> impl Iterator<Item = &Violation> {
        self.ledger.violations()
    }

    /// Returns whether any invariant was violated in this run.
    pub(crate) fn is_violated(&self) -> bool {
        self.ledger.is_violated()
    }

    /// Returns the status of every invariant for display, such as how often it was checked, ordered by subsystem.
    pub(crate) fn rows(&self) -> Vec<InvariantView> {
        let view = |(invariant, tally): (Invariant, &Tally)| InvariantView {
            name: invariant.name(),
            statement: invariant.statement(),
            group: invariant.group().name(),
            checks: tally.checks,
            last_checked: tally.last_checked,
            event: tally.violation.as_ref().map(|violation| violation.event),
            witness: tally.violation.as_ref().map(ToString::to_string),
        };
        self.ledger.tallies().map(view).collect()
    }
}
