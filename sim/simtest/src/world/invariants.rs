//! Holds every step of every node against Raft's invariants, with the checker of `quorate-testkit`, and
//! against the specification of one node.
//!
//! The [oracle](super::oracle) sees a bug only once a client or a state machine does, which can take a second fault at
//! the right moment. The checker sees the step that makes it possible, such as a vote that leaves before it is stored.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard};

use quorate_base::NodeId;
use quorate_host::{Observer, Options};
use quorate_raft::{Bug, Input, Membership, Raft, ReadPolicy};
use quorate_testkit::{Consensus, Ledger, Specs};

use super::{Checked, World};

/// The checkers of a run, and the settings with which a test provokes them.
pub(super) struct Invariants {
    /// The first group, and then the one that was restored from its backup. Each has its own terms and log.
    groups: Vec<Arc<Group>>,
    /// The nodes that run on another disk than the one with which they took part.
    impostors: BTreeSet<NodeId>,
    pub(super) injected_bug: Option<Bug>,
    pub(super) reads: ReadPolicy,
}

#[derive(Debug)]
struct Group {
    /// The lowest ID of its nodes. IDs rise, and none is used in two groups.
    first: NodeId,
    checker: Mutex<Checker>,
}

#[derive(Debug)]
struct Checker {
    consensus: Consensus,
    ledger: Ledger,
    specs: Specs,
    /// The nodes whose start has been reported, and that have not crashed since.
    running: BTreeSet<NodeId>,
    /// The founder, while it restores a backup. If a crash makes it start again, it continues at another index.
    restoring: Option<NodeId>,
}

impl Invariants {
    pub(super) fn new(founders: usize) -> Self {
        let voters = Membership::of_voters((1..=founders as u64).map(NodeId));
        let voters = voters.expect("a group has 1 to 9 founders");
        Self {
            groups: vec![Group::new(NodeId(1), voters)],
            impostors: BTreeSet::new(),
            injected_bug: None,
            reads: ReadPolicy::default(),
        }
    }

    /// Gives `founder` and all later nodes a checker of their own.
    pub(super) fn add_group(&mut self, founder: NodeId) {
        self.groups.push(Group::new(founder, Membership::default()));
    }

    pub(super) fn begin_restore(&self, founder: NodeId) {
        self.group_of(founder).checker().restoring = Some(founder);
    }

    /// Treats a node as crashed for ever, because the roster must keep its new disk out of the group.
    ///
    /// The checker does not see what the node says from now on. So if a peer counts its vote or its acknowledgement,
    /// that peer lacks a quorum.
    pub(super) fn swap_disk(&mut self, node: NodeId) {
        self.impostors.insert(node);
    }

    pub(super) fn crashed(&self, node: NodeId) {
        let checker = &mut *self.group_of(node).checker();
        if checker.running.remove(&node) {
            checker.consensus.crashed(&mut checker.ledger, node);
        }
    }

    /// Fails if any step so far has broken an invariant.
    pub(super) fn check(&self) -> Checked {
        let mut groups = self.groups.iter();
        let findings = groups.find_map(|group| group.checker().ledger.findings());
        findings.map_or(Ok(()), Err)
    }

    /// Fails if any step so far has broken a rule of the specification. Call it at the end of a run, so that the harm
    /// of a bug is reported if there is any.
    pub(super) fn check_rules(&self) -> Checked {
        let mut groups = self.groups.iter();
        let finding = groups.find_map(|group| group.checker().specs.finding().map(String::from));
        finding.map_or(Ok(()), Err)
    }

    fn group_of(&self, node: NodeId) -> &Arc<Group> {
        let group = self.groups.iter().rfind(|group| group.first <= node);
        group.expect("the first group starts at the first ID")
    }
}

impl World {
    /// Connects a node that is about to start to the checker of its group.
    pub(super) fn observe(&self, options: &mut Options) {
        let (invariants, node) = (&self.invariants, options.raft.id);
        options.raft.injected_bug = invariants.injected_bug;
        options.raft.reads = invariants.reads;
        // A stray founder is in a group of its own, until it is created again.
        if !self.is_stray(node) && !invariants.impostors.contains(&node) {
            options.observer = Some(invariants.group_of(node).clone());
        }
    }
}

impl Group {
    fn new(first: NodeId, voters: Membership) -> Arc<Self> {
        let checker = Mutex::new(Checker {
            // Faults come at any time, so no election is too late or too many.
            consensus: Consensus::new(voters, None),
            ledger: Ledger::default(),
            specs: Specs::default(),
            running: BTreeSet::new(),
            restoring: None,
        });
        Arc::new(Self { first, checker })
    }

    fn checker(&self) -> MutexGuard<'_, Checker> {
        self.checker.lock().expect("a panic ends the run")
    }
}

impl Observer for Group {
    fn started(&self, raft: &Raft) {
        let checker = &mut *self.checker();
        if checker.restoring.take_if(|it| *it == raft.id()).is_some() {
            checker.consensus.restored(raft);
            checker.specs.forget(raft.id());
        }
        checker.running.insert(raft.id());
        checker.consensus.started(&mut checker.ledger, raft);
        checker.specs.started(raft);
    }

    fn stepping(&self, raft: &Raft, input: &Input) {
        let (checker, node) = (&mut *self.checker(), raft.id());
        match *input {
            // The checker believes the node here. If the write was not durable, the next start lacks it.
            Input::Persisted { io } if checker.running.contains(&node) => {
                checker.consensus.synced(&mut checker.ledger, node, io);
            }
            Input::Read { id } => checker.consensus.read_asked(node, id),
            _ => {}
        }
    }

    fn stepped(&self, raft: &Raft) {
        let checker = &mut *self.checker();
        // The founder of a restored group first replays the old log, outside any group.
        if checker.running.contains(&raft.id()) {
            let (ledger, effects) = (&mut checker.ledger, raft.effects());
            checker.consensus.stepped(ledger, raft, effects);
            checker.consensus.handed_out(ledger, raft.id(), effects);
            checker.specs.stepped(raft);
        }
    }
}
