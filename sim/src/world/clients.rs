//! Generates the workload: the operator's requests, clients' reads and writes of keys, and edits of the cart.
//!
//! [`Client`] decides what a client sends next. This module gives the clients their operations, sends their requests
//! and sets their timers.

use quorate_base::{Micros, NodeId, Random};
use quorate_lincheck::History;
use quorate_replica::Mutation;

use super::nodes::Nodes;
use crate::clients::{Answer, Client, OPERATOR, Operations, Performed, history};
use crate::environment::Environment;
use crate::machine::{Operation, Reply};
use crate::network::Parcel;
use crate::notice::NoticeKind;
use crate::observer::{Answer as Observed, OperationId};
use crate::queue::{Attempt, Event};
use crate::values::{self, element_name};

/// All clients, and the operations that they have finished.
#[derive(Clone, Debug)]
pub(super) struct Clients {
    /// The operator, then the clients of the workload.
    all: Vec<Client>,
    pub(super) operations: Operations,
    random: Random,
    /// The number of initial voters. Clients pick their nodes from these.
    voters: u64,
}

impl Clients {
    /// Creates the operator and `others` workload clients, all idle.
    pub(super) fn new(others: u32, voters: u32, seed: u64) -> Self {
        let voters = u64::from(voters);
        let client = |index| Client::new(NodeId(OPERATOR.0 + index), NodeId(1 + index % voters));
        Self {
            all: (0..=u64::from(others)).map(client).collect(),
            operations: Operations::default(),
            random: Random::new(seed),
            voters,
        }
    }

    /// Returns the calls and responses so far.
    pub(super) fn history(&self) -> History<quorate_lincheck::Call, quorate_lincheck::Answer> {
        history(&self.operations, &self.all)
    }

    /// Returns how many clients wait for a response.
    pub(super) fn waiting(&self) -> usize {
        let waiting = self.all.iter().filter(|client| !client.is_idle());
        waiting.count()
    }

    /// Picks an initial voter at random.
    pub(super) fn draw_voter(&mut self) -> NodeId {
        NodeId(1 + self.random.below(self.voters))
    }

    /// Picks an index below `len` at random.
    pub(super) fn draw_index(&mut self, len: usize) -> usize {
        self.random.index(len)
    }

    /// Schedules the next client operation, cart edit or replacement, after a random gap of at most twice the mean.
    /// Schedules nothing if the rate is zero or the workload has ended by then.
    pub(super) fn schedule(&mut self, env: &mut Environment, event: Event) {
        let workload = &env.scenario.workload;
        let per_second_milli = match event {
            Event::SetOperation => workload.set_operations_per_second_milli,
            Event::Replacement => workload.replacements_per_second_milli,
            _ => workload.client_operations_per_second_milli,
        };
        if per_second_milli > 0 {
            let mean = 1_000_000_000 / u64::from(per_second_milli);
            let gap = self.random.span(Micros(1), Micros(2 * mean));
            let until = workload.until;
            if until == Micros::ZERO || env.now + gap < until {
                env.schedule_in(gap, event);
            }
        }
    }

    /// Schedules the next cart edit, and draws the current one: an add, a removal, an increment or a note. Returns the
    /// edit and its node, or `None` if no node is ready.
    pub(super) fn draw_change(
        &mut self,
        env: &mut Environment,
        nodes: &Nodes,
    ) -> Option<(NodeId, Mutation)> {
        self.schedule(env, Event::SetOperation);
        let workload = &env.scenario.workload;
        let ready: Vec<NodeId> = nodes
            .iter()
            .filter(|node| node.is_ready() && node.can_step())
            .map(|node| node.id)
            .collect();
        let index = self.random.index(workload.elements as usize);
        // These numbers count down, so that they never meet those of the replacements.
        let element = values::sized_element(u64::MAX - index as u64, workload.element_bytes)
            .unwrap_or_else(|| element_name(index));
        let choice = self.random.below(10);
        let node = *ready.get(self.random.index(ready.len()))?;
        let registers_permille = workload.registers_permille;
        // A workload without registers must not consume a random number here.
        let writes_note = registers_permille > 0 && self.random.chance(registers_permille);
        let mutation = match choice {
            _ if writes_note => values::write(&element),
            0..=4 => values::add(&element),
            5..=7 => values::remove(&element),
            _ => values::order(),
        };
        Some((node, mutation))
    }

    /// Schedules the next client operation, and starts a random one now if a workload client is idle.
    pub(super) fn begin_random_operation(&mut self, env: &mut Environment) {
        self.schedule(env, Event::ClientOperation);
        let workload = &env.scenario.workload;
        let random = &mut self.random;
        let key = u32::try_from(random.below(u64::from(workload.keys))).expect("below 2^32");
        let value = random.below(1_000);
        let choice = u32::try_from(random.below(1_000)).expect("below 1,000");
        let operation = if choice < workload.reads_permille {
            Operation::Get { key }
        } else if choice < workload.reads_permille + workload.swaps_permille {
            let guess = random.below(1_000);
            let expected = random.chance(900).then_some(guess);
            Operation::CompareAndSet {
                key,
                expected,
                value,
            }
        } else {
            Operation::Put { key, value }
        };
        let through = self.draw_voter();
        let others = 1..self.all.len();
        let idle: Vec<usize> = others.filter(|&index| self.all[index].is_idle()).collect();
        if let Some(&index) = idle.get(self.random.index(idle.len())) {
            self.all[index].enqueue(through, operation);
            self.begin_next(env, index);
        }
    }

    /// Queues an operation that the operator sends to the node `through`, after its earlier operations.
    pub(super) fn operate(&mut self, env: &mut Environment, through: NodeId, operation: Operation) {
        self.all[0].enqueue(through, operation);
        self.begin_next(env, 0);
    }

    /// Starts the next queued operation of the client at `index`, if the client is idle.
    fn begin_next(&mut self, env: &mut Environment, index: usize) {
        if let Some(operation) = self.all[index].begin(env.now) {
            let (client, number) = (self.all[index].id(), self.all[index].begun());
            let registers = &mut env.observer.clients.registers;
            registers.invoked(OperationId {
                client: client.0,
                number,
            });
            env.notice(None, NoticeKind::Invoked { client, operation });
            self.send_request(env, index);
        }
    }

    /// Sends a client's current request, and sets its timeout.
    fn send_request(&self, env: &mut Environment, index: usize) {
        let client = &self.all[index];
        if let Some((request, attempt)) = client.request() {
            let timeout = env.scenario.workload.request_timeout;
            set_timer(env, index, (request.number, attempt), timeout);
            env.send(client.id(), client.target(), Parcel::Request(request));
        }
    }

    /// Handles a client's timeout: the client retries at the next voter.
    pub(super) fn time_out(&mut self, env: &mut Environment, attempt: Attempt) {
        let index = attempt.client as usize;
        let next = NodeId(1 + self.all[index].target().0 % self.voters);
        if self.all[index].retry(attempt.request, attempt.number, next) {
            self.send_request(env, index);
        }
    }

    /// Returns whether a client still waits for a response to this attempt.
    pub(super) fn is_awaited(&self, attempt: Attempt) -> bool {
        let current = self.all[attempt.client as usize].request();
        current.is_some_and(|(sent, number)| {
            (sent.number, number) == (attempt.request, attempt.number)
        })
    }

    /// Delivers a node's response to a client.
    pub(super) fn take_answer(
        &mut self,
        env: &mut Environment,
        (from, client): (NodeId, NodeId),
        request: u32,
        answer: Answer,
    ) {
        let index = usize::try_from(client.0 - OPERATOR.0).expect("there are few clients");
        let before = self.all[index].request();
        if answer == Answer::Unavailable {
            // The client retries at another node after a short wait, which leaves time for an election.
            let wait = Micros(env.scenario.workload.request_timeout.0 / 8);
            if let Some((sent, attempt)) = before.filter(|(sent, _)| sent.number == request) {
                set_timer(env, index, (sent.number, attempt), wait);
            }
            return;
        }
        if let Some(performed) = self.all[index].answered(env.now, request, answer) {
            self.finish(env, from, performed);
            self.begin_next(env, index);
        } else if before != self.all[index].request() {
            // The session has opened, so the write itself follows.
            self.send_request(env, index);
        }
    }

    /// Records a finished operation, and has the observer check the response that node `by` gave.
    fn finish(&mut self, env: &mut Environment, by: NodeId, performed: Performed) {
        let observer = &mut env.observer;
        let registers = &mut observer.clients.registers;
        let operation = OperationId {
            client: performed.client.0,
            number: performed.number,
        };
        match observed_answer(&performed) {
            Some(answer) => registers.returned(&mut observer.ledger, by, operation, answer),
            None => registers.given_up(operation),
        }
        self.operations.push(performed);
        env.notice(None, NoticeKind::Returned { performed });
    }
}

/// Sets the timeout for attempt `number` of a client's request.
fn set_timer(env: &mut Environment, index: usize, (request, number): (u32, u32), after: Micros) {
    let attempt = Attempt {
        client: u32::try_from(index).expect("there are few clients"),
        request,
        number,
    };
    env.schedule_in(after, Event::ClientTimer(attempt));
}

/// Converts an operation's outcome for the observer. Returns `None` if the outcome is unknown.
fn observed_answer(performed: &Performed) -> Option<Observed> {
    let (reply, index) = performed.outcome?;
    let key = performed.operation.key();
    Some(match (reply, performed.operation) {
        (Reply::Value(value), _) => Observed::Read { key, value, index },
        (Reply::Mismatch, Operation::CompareAndSet { expected, .. }) => Observed::Mismatched {
            key,
            expected,
            index,
        },
        (Reply::Written | Reply::Mismatch, operation) => Observed::Written {
            key,
            value: operation.written().map(|(_, value)| value),
            index,
        },
    })
}
