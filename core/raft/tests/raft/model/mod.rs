//! A model of one node, which says what each input must do.
//!
//! The checker of `quorate-testkit` sees what breaks Raft's safety. It cannot see a read that never ends, a timer that
//! is not reset, or a message that is wasted. So the model follows the documented rules beside each node, and compares
//! the state, the effects and the errors after every step.
//!
//! It takes the log from the node, because the checker vouches for that. Where the node has a choice, as with random
//! timeouts and the size of a batch, the model knows only the limits.

mod closes;
mod elections;
mod follower;
mod leader;
mod pipeline;
mod probes;
mod queries;
mod refusals;
mod requests;
mod writes;

use std::collections::{BTreeMap, BTreeSet};

use quorate_base::{Micros, NodeId};
use quorate_raft::{
    Config, EntryKind, Input, Membership, MembershipChange, Raft, ReadPolicy, Role,
    RoleChangeReason,
};
use quorate_testkit::{Cluster, Step};

use self::closes::Closes;
use self::elections::Elections;
use self::leader::Lead;
pub(crate) use self::queries::check_restart;
use self::requests::Requests;
use self::writes::Writes;

/// The models of all nodes of a cluster.
#[derive(Default)]
pub(crate) struct Models {
    nodes: BTreeMap<NodeId, Model>,
    /// The rare situations that have occurred.
    pub(crate) situations: BTreeSet<&'static str>,
}

struct Model {
    /// The node before the current step.
    old: Raft,
    config: Config,
    now: Micros,
    /// The memberships in the log, each with its first index.
    memberships: Vec<(u64, Membership)>,
    term: u64,
    vote: Option<NodeId>,
    role: Role,
    /// The reason for the last change of role.
    reason: Option<RoleChangeReason>,
    leader: Option<NodeId>,
    commit_index: u64,
    applied_index: u64,
    is_quiesced: bool,
    elections: Elections,
    closes: Closes,
    lead: Option<Lead>,
    requests: Requests,
    writes: Writes,
    situations: Vec<&'static str>,
}

/// Prints the step at which an assertion fails.
struct Blame<'a>(&'a Step);

impl Drop for Blame<'_> {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let Step {
                now, input, raft, ..
            } = self.0;
            println!("{} at {now} s: {input:?}\n{:?}", raft.id(), raft.effects());
        }
    }
}

impl Models {
    /// Checks the steps since the last call. The first call restarts all nodes.
    pub(crate) fn check(&mut self, cluster: &mut Cluster) {
        let Some(trace) = &mut cluster.trace else {
            cluster.trace = Some(Vec::new());
            return cluster.ids().into_iter().for_each(|id| cluster.restart(id));
        };
        for step in trace.drain(..) {
            let id = step.raft.id();
            let Some(input) = &step.input else {
                self.nodes.insert(id, Model::new(step.raft, step.now));
                continue;
            };
            let model = self.nodes.get_mut(&id).unwrap();
            let blame = Blame(&step);
            model.check(input, &step);
            drop(blame);
            self.situations.extend(model.situations.drain(..));
            model.old = step.raft;
            model.probe();
        }
    }
}

impl Model {
    fn new(raft: Raft, now: Micros) -> Self {
        Self {
            config: raft.config().clone(),
            now,
            memberships: memberships_of(&raft),
            term: raft.term(),
            vote: raft.vote(),
            role: Role::Follower,
            reason: None,
            leader: None,
            commit_index: raft.commit_index(),
            applied_index: raft.applied_index(),
            is_quiesced: false,
            elections: Elections::new(&raft, now),
            closes: Closes::default(),
            lead: None,
            requests: Requests::default(),
            writes: Writes::new(&raft),
            situations: Vec::new(),
            old: raft,
        }
    }

    fn check(&mut self, input: &Input, step: &Step) {
        let new = &step.raft;
        self.now = step.now;
        assert_eq!(step.error, self.refusal(input).err());
        if step.error.is_none() {
            self.take(input, new);
            self.check_log(input, new);
            self.check_writes(new);
            self.check_requests(new);
            self.check_pipelines(new);
            self.check_role_change(new);
            self.check_queries(new);
        }
        assert_eq!(
            (new.term(), new.vote(), new.role(), new.leader()),
            (self.term, self.vote, self.role, self.leader)
        );
        assert_eq!(
            (new.commit_index(), new.applied_index(), new.is_quiesced()),
            (self.commit_index, self.applied_index, self.is_quiesced)
        );
        self.check_timer(new);
    }

    fn take(&mut self, input: &Input, new: &Raft) {
        match input {
            Input::Tick if self.is_quiesced => {}
            Input::Tick if self.role == Role::Leader => self.tick_as_leader(new),
            Input::Tick => self.tick(),
            Input::Quiesce => self.quiesce(),
            Input::Disconnected { peer } => self.disconnected(*peer),
            Input::Persisted { io } => self.persisted(*io),
            Input::Applied { index } => self.applied(*index),
            Input::SnapshotTaken { index } => {
                assert_eq!(Some(new.snapshot().position), new.log().position(*index));
                assert_eq!(new.snapshot().membership, *self.membership_at(*index));
            }
            Input::Compact { index } => {
                let first_index = self.old.log().first_index().max(index + 1);
                assert_eq!(new.log().first_index(), first_index);
            }
            _ => self.take_awake(input),
        }
    }

    /// Takes an input that ends quiescence.
    fn take_awake(&mut self, input: &Input) {
        self.wake();
        match input {
            Input::Receive(message) => self.receive(message),
            Input::Propose { payload } => self.propose(EntryKind::Command, payload),
            Input::ProposeBatch { payloads } => {
                for payload in payloads {
                    self.propose(EntryKind::Command, payload);
                }
            }
            Input::ProposeMembership { change } => {
                self.propose(EntryKind::Membership, &change.encode());
            }
            Input::Read { id } => self.read(*id),
            Input::TransferLeadership { to } => self.transfer(*to),
            Input::Campaign if self.role != Role::Leader => {
                self.campaign(RoleChangeReason::CampaignRequested);
            }
            Input::ForgetLeader if self.role == Role::Follower => self.lose_leader(),
            Input::SnapshotSent { to, outcome } => self.snapshot_sent(*to, *outcome),
            Input::Unreachable { peer } => self.unreachable(*peer),
            _ => {}
        }
    }

    fn wake(&mut self) {
        if std::mem::take(&mut self.is_quiesced) {
            self.note("the end of quiescence");
            self.elections.started = self.now;
            if let Some(lead) = &mut self.lead {
                lead.restart_timers(self.now);
            }
        }
    }

    fn check_role_change(&self, new: &Raft) {
        let (from, reported) = (self.old.role(), new.effects().role);
        let expected = self.reason.filter(|_| from != self.role);
        assert_eq!(
            reported.map(|it| (it.from, it.to, it.term, it.reason)),
            expected.map(|reason| (from, self.role, self.term, reason))
        );
    }

    fn note(&mut self, situation: &'static str) {
        self.situations.push(situation);
    }

    fn membership_at(&self, index: u64) -> &Membership {
        let found = self.memberships.iter().rfind(|(since, _)| *since <= index);
        &found.unwrap_or(&self.memberships[0]).1
    }

    fn newest(&self) -> &Membership {
        &self.memberships[self.memberships.len() - 1].1
    }

    fn is_newest_committed(&self) -> bool {
        self.memberships[self.memberships.len() - 1].0 <= self.commit_index
    }

    fn uses_leases(&self) -> bool {
        self.config.reads != ReadPolicy::Quorum
    }
}

fn memberships_of(raft: &Raft) -> Vec<(u64, Membership)> {
    let start = raft.snapshot().position.index;
    let mut memberships = vec![(start, raft.snapshot().membership.clone())];
    for (index, entry) in raft.log().range(start + 1..raft.last_index() + 1) {
        if entry.kind() == EntryKind::Membership {
            add_change(&mut memberships, index, entry.payload());
        }
    }
    memberships
}

fn add_change(memberships: &mut Vec<(u64, Membership)>, index: u64, payload: &[u8]) {
    let change = MembershipChange::decode(payload).unwrap();
    let next = memberships.last().unwrap().1.changed(&change);
    memberships.extend(next.ok().map(|next| (index, next)));
}

/// Returns the highest value that a majority of each half of the voters has reached.
fn quorum_value(group: &Membership, value: &dyn Fn(NodeId) -> u64) -> u64 {
    let of_half = |voters: &[NodeId]| {
        let mut values: Vec<u64> = voters.iter().copied().map(value).collect();
        values.sort_unstable();
        (!values.is_empty()).then(|| values[(values.len() - 1) / 2])
    };
    let new = of_half(group.incoming()).unwrap_or(0);
    new.min(of_half(group.outgoing()).unwrap_or(new))
}

fn is_quorum(group: &Membership, counts: &dyn Fn(NodeId) -> bool) -> bool {
    quorum_value(group, &|voter| counts(voter).into()) == 1
}
