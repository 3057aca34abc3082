//! The replicated state machine, to which every voter and learner applies the log.
//!
//! It holds everything that the nodes must agree on: the clients' keys and sessions, the membership of the replicated
//! sets, and the fleet of workers. The state depends only on the applied entries, so two nodes at the same index have
//! byte-identical snapshots.

mod command;
mod controller_state;
mod execution;
mod fleet;
mod snapshot;
mod values;

use std::sync::Arc;

use quorate_base::NodeId;
use quorate_crdt::{Epoch, ReplicaId, Table};
use quorate_raft::Entry;
use quorate_raft::sessions::{self, Limits, Outcome, SessionError, Sessions};
use xxhash_rust::xxh3::xxh3_64_with_seed;

pub(crate) use command::{ClientCommand, Command, Scaling};
pub(crate) use controller_state::SavedController;
pub(crate) use execution::Execution;
pub(crate) use fleet::{Fleet, Sizing, WorkerState};
pub(crate) use values::Values;
pub use values::{Operation, Reply};

use crate::scenario::Scenario;

/// More sessions than a run has clients, but few enough that some expire in a long one.
const SESSIONS: Limits = Limits {
    max_sessions: 64,
    max_replies: 16,
    max_reply_bytes: 1 << 12,
};

/// The replicated state.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct StateMachine {
    values: Values,
    sessions: Sessions,
    fleet: Fleet,
    /// The membership of the sets.
    table: Arc<Table>,
    /// The entries that built `table`, kept for replicas that have not received them.
    admissions: Vec<(Epoch, Arc<quorate_crdt::Entry>)>,
    /// The autoscaler state that the last leader saved.
    controller: SavedController,
    /// The lowest and the highest ID that a worker can have.
    workers: (u64, u64),
    applied_index: u64,
    /// A hash of all entries applied, in order.
    digest: u64,
}

/// The effect of an applied entry, which the node must act on.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Applied {
    /// Nothing to do.
    Nothing,
    /// A client's request has a response.
    Client {
        client: NodeId,
        request: u32,
        answer: Result<Outcome, SessionError>,
        executed: Option<Execution>,
        /// The session that the entry closed, or evicted to make room for another.
        ended: Option<u64>,
    },
    /// The membership of the sets has changed.
    Replicas,
    /// The membership of the sets has changed, and has admitted the replica of a node.
    Admitted {
        node: NodeId,
        /// Whether it had been a member before.
        returns: bool,
        /// Whether it had been closed.
        reopens: bool,
    },
    /// An autoscaler issued orders for the platform.
    Scaling {
        scaling: Box<Scaling>,
        /// The size changes of the orders that had not been applied before.
        sizes: Vec<Sizing>,
        /// The workers to boot.
        boot: Vec<NodeId>,
        /// The leaving workers whose machines are to boot again.
        reserved: Vec<NodeId>,
    },
    /// The platform switches a worker off.
    Stop {
        worker: NodeId,
        /// Whether an order has reserved its machine for a new worker.
        boots_again: bool,
    },
}

impl Applied {
    /// Returns the call that the entry executed and the session that it ended, if any.
    pub(crate) fn execution(&self) -> (Option<Execution>, Option<u64>) {
        match self {
            Self::Client {
                executed, ended, ..
            } => (*executed, *ended),
            _ => (None, None),
        }
    }
}

impl StateMachine {
    /// Creates the state before the first entry.
    pub(crate) fn new(scenario: &Scenario) -> Self {
        let voters = u64::from(scenario.voters);
        let table = Table::initial(scenario.voter_ids().map(ReplicaId::first));
        Self {
            values: Values::default(),
            sessions: Sessions::new(SESSIONS),
            fleet: Fleet::default(),
            table: Arc::new(table),
            admissions: Vec::new(),
            controller: SavedController::default(),
            workers: (voters + 1, u64::from(scenario.fleet_bounds().1)),
            applied_index: 0,
            digest: 0,
        }
    }

    /// Creates a state machine with an injected bug. Only the bugs in sessions have an effect here.
    #[cfg(feature = "mutants")]
    pub(crate) fn with_bug(scenario: &Scenario, bug: quorate_raft::Bug) -> Self {
        Self {
            sessions: Sessions::with_bug(SESSIONS, bug),
            ..Self::new(scenario)
        }
    }

    /// Applies a command entry.
    pub(crate) fn apply(&mut self, index: u64, entry: &Entry) -> Applied {
        self.passed(index, entry);
        match Command::decode(entry.payload()) {
            Ok(Command::Client(command)) => self.apply_client_command(index, &command),
            Ok(Command::Replicas(change)) => self.apply_membership_entry(Epoch(index), change),
            Ok(Command::Scaling(scaling)) => self.scale(entry.term(), scaling),
            Ok(Command::Stop { worker }) if self.fleet.stop(worker) => Applied::Stop {
                worker,
                boots_again: self.fleet.state(worker).is_some(),
            },
            Ok(Command::Write { value }) => {
                // No client uses this key, so the write is not part of the history that must be linearizable.
                let key = u32::MAX;
                self.values.execute(index, Operation::Put { key, value });
                Applied::Nothing
            }
            // Every node ignores an undecodable command, and a stop for a worker that is not leaving.
            Ok(Command::Stop { .. }) | Err(_) => Applied::Nothing,
        }
    }

    /// Advances the applied index and the digest past an entry, without executing it.
    pub(crate) fn passed(&mut self, index: u64, entry: &Entry) {
        self.applied_index = index;
        self.digest = xxh3_64_with_seed(entry.payload(), self.digest ^ entry.term());
    }

    /// Returns the key-value store.
    pub(crate) fn values(&self) -> &Values {
        &self.values
    }

    /// Returns the workers that should exist.
    pub(crate) fn fleet(&self) -> &Fleet {
        &self.fleet
    }

    /// Returns the membership of the sets.
    pub(crate) fn table(&self) -> &Arc<Table> {
        &self.table
    }

    /// Returns the entries that changed the membership of the sets after `epoch`.
    pub(crate) fn admissions_above(&self, epoch: Epoch) -> &[(Epoch, Arc<quorate_crdt::Entry>)] {
        let first = self
            .admissions
            .partition_point(|(index, _)| *index <= epoch);
        &self.admissions[first..]
    }

    /// Returns the autoscaler state that the last leader saved.
    pub(crate) fn controller(&self) -> &SavedController {
        &self.controller
    }

    /// Returns the index of the last applied entry.
    pub(crate) fn applied_index(&self) -> u64 {
        self.applied_index
    }

    /// Returns a hash of all applied entries, in order.
    pub(crate) fn digest(&self) -> u64 {
        self.digest
    }

    fn apply_client_command(&mut self, index: u64, command: &ClientCommand) -> Applied {
        let Ok(body) = sessions::Command::decode(&command.body) else {
            return Applied::Nothing;
        };
        let (values, mut wrote) = (&mut self.values, None);
        let answer = self.sessions.apply(index, body, |payload| {
            // An operation that cannot be decoded, as from a client of another version, gets a mismatch.
            let reply = Operation::decode(payload).map_or(Reply::Mismatch, |operation| {
                let reply = values.execute(index, operation);
                if reply == Reply::Written {
                    wrote = operation.written();
                }
                reply
            });
            reply.encode(index)
        });
        let executed = match (&answer, body) {
            (Ok(Outcome::Executed { .. }), sessions::Command::Call(call)) => Some(Execution {
                session: call.session,
                sequence: call.sequence,
                wrote,
            }),
            _ => None,
        };
        let ended = match (&answer, body) {
            (Ok(Outcome::Opened { expired, .. }), _) => *expired,
            (Ok(Outcome::Closed), sessions::Command::Close { session }) => Some(session),
            _ => None,
        };
        Applied::Client {
            client: command.client,
            request: command.request,
            answer,
            executed,
            ended,
        }
    }

    fn apply_membership_entry(&mut self, index: Epoch, entry: quorate_crdt::Entry) -> Applied {
        // A late request must not admit a replica whose disk is about to go. Nothing would answer for it again, and it
        // would hold up all pruning.
        if let quorate_crdt::Entry::Readmit { replica, .. } = entry
            && self.fleet.is_dismissed(replica)
        {
            return Applied::Nothing;
        }
        // Every node refuses the same entries, so their tables stay equal.
        let Ok(table) = self.table.apply(index, &entry) else {
            return Applied::Nothing;
        };
        let applied = match &entry {
            quorate_crdt::Entry::Readmit { replica, .. } => Applied::Admitted {
                node: replica.node,
                returns: self.table.member(*replica).is_some(),
                reopens: self.table.closed_at(*replica).is_some(),
            },
            _ => Applied::Replicas,
        };
        self.table = Arc::new(table);
        self.admissions.push((index, Arc::new(entry)));
        applied
    }

    /// Applies a leader's orders, unless the entry was written in another term than the leader's. A deposed leader's
    /// decision must not take effect through its successor.
    fn scale(&mut self, term: u64, scaling: Box<Scaling>) -> Applied {
        if scaling.term != term {
            return Applied::Nothing;
        }
        self.controller = scaling.state.clone();
        let (first, last) = self.workers;
        let (mut sizes, mut boot) = (Vec::new(), Vec::new());
        for order in &scaling.orders {
            if let Some((sizing, started)) = self.fleet.apply(order, (first..=last).map(NodeId)) {
                sizes.push(sizing);
                boot.extend(started);
            }
        }
        Applied::Scaling {
            scaling,
            sizes,
            boot,
            reserved: self.fleet.reserved(),
        }
    }
}
