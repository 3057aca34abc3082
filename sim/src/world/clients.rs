//! The users of the simulated service: an operator, clients that read and write keys, users of the cart.
//!
//! What a client does next stands in [`Client`]; here it is given something to do, and its requests and
//! timers go out.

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

/// All clients, and what they have done.
#[derive(Clone, Debug)]
pub(super) struct Clients {
    /// The operator, then the clients of the workload.
    all: Vec<Client>,
    pub(super) operations: Operations,
    random: Random,
    /// Requests go to one of the first so many nodes.
    voters: u64,
}

impl Clients {
    /// An operator and so many others, with nothing to do yet.
    pub(super) fn new(others: u32, voters: u32, seed: u64) -> Self {
        let voters = u64::from(voters);
        let client = |at| Client::new(NodeId(OPERATOR.0 + at), NodeId(1 + at % voters));
        Self {
            all: (0..=u64::from(others)).map(client).collect(),
            operations: Operations::default(),
            random: Random::new(seed),
            voters,
        }
    }

    /// What was asked and answered so far.
    pub(super) fn history(&self) -> History<quorate_lincheck::Call, quorate_lincheck::Answer> {
        history(&self.operations, &self.all)
    }

    /// How many wait for an answer.
    pub(super) fn waiting(&self) -> usize {
        let waiting = self.all.iter().filter(|client| !client.is_idle());
        waiting.count()
    }

    /// Some voter.
    pub(super) fn draw_voter(&mut self) -> NodeId {
        NodeId(1 + self.random.below(self.voters))
    }

    /// Schedules the next operation of a client or change of the cart. They come at random, twice the mean
    /// gap apart at most; none at a rate of zero, and none once users have fallen silent.
    pub(super) fn schedule(&mut self, env: &mut Environment, event: Event) {
        let workload = &env.scenario.workload;
        let per_second_milli = match event {
            Event::SetOperation => workload.set_operations_per_second_milli,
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

    /// A user adds to, removes from, counts in or writes a note on the cart at some replica that is ready.
    pub(super) fn draw_change(
        &mut self,
        env: &mut Environment,
        nodes: &Nodes,
    ) -> Option<(NodeId, Mutation)> {
        self.schedule(env, Event::SetOperation);
        let workload = &env.scenario.workload;
        let ready = nodes.iter();
        let ready = ready.filter(|node| node.is_ready() && node.can_step());
        let ready: Vec<NodeId> = ready.map(|node| node.id).collect();
        let element = element_name(self.random.index(workload.elements as usize));
        let choice = self.random.below(10);
        let at = *ready.get(self.random.index(ready.len()))?;
        let registers_permille = workload.registers_permille;
        // No draw where there is no choice.
        let writes = registers_permille > 0 && self.random.chance(registers_permille);
        let mutation = match choice {
            _ if writes => values::write(&element),
            0..=4 => values::add(&element),
            5..=7 => values::remove(&element),
            _ => values::order(),
        };
        Some((at, mutation))
    }

    /// A client of the workload wants something, if one is free to.
    pub(super) fn begin_some(&mut self, env: &mut Environment) {
        self.schedule(env, Event::ClientOperation);
        let workload = &env.scenario.workload;
        let random = &mut self.random;
        let key = u32::try_from(random.below(u64::from(workload.keys))).expect("below 2^32");
        let value = random.below(1_000);
        let choice = u32::try_from(random.below(1_000)).expect("below 1,000");
        let operation = if choice < workload.reads_permille {
            Operation::Get { key }
        } else if choice < workload.reads_permille + workload.swaps_permille {
            let expected = Some(random.below(1_000)).filter(|_| random.chance(900));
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
        let idle: Vec<usize> = others.filter(|&at| self.all[at].is_idle()).collect();
        if let Some(&at) = idle.get(self.random.index(idle.len())) {
            self.all[at].want(through, operation);
            self.begin_next(env, at);
        }
    }

    /// The operator does something through a node, after all that it was told before.
    pub(super) fn operate(&mut self, env: &mut Environment, through: NodeId, operation: Operation) {
        self.all[0].want(through, operation);
        self.begin_next(env, 0);
    }

    fn begin_next(&mut self, env: &mut Environment, at: usize) {
        if let Some(operation) = self.all[at].begin(env.now) {
            let (client, number) = (self.all[at].id(), self.all[at].begun());
            let registers = &mut env.observer.clients.registers;
            registers.invoked(OperationId {
                client: client.0,
                number,
            });
            env.notice(None, NoticeKind::Invoked { client, operation });
            self.ask(env, at);
        }
    }

    /// Sends what a client asks, and sets its timer.
    fn ask(&self, env: &mut Environment, at: usize) {
        let client = &self.all[at];
        if let Some((request, attempt)) = client.request() {
            let timeout = env.scenario.workload.request_timeout;
            set_timer(env, at, (request.number, attempt), timeout);
            env.send(client.id(), client.target(), Parcel::Request(request));
        }
    }

    /// Nothing has come back: the client tries another node.
    pub(super) fn time_out(&mut self, env: &mut Environment, attempt: Attempt) {
        let at = attempt.client as usize;
        let next = NodeId(1 + self.all[at].target().0 % self.voters);
        if self.all[at].retry(attempt.request, attempt.number, next) {
            self.ask(env, at);
        }
    }

    /// Whether a client still waits for an answer to this attempt.
    pub(super) fn is_awaited(&self, attempt: Attempt) -> bool {
        let current = self.all[attempt.client as usize].request();
        current.is_some_and(|(asked, number)| {
            (asked.number, number) == (attempt.request, attempt.number)
        })
    }

    /// An answer reaches a client.
    pub(super) fn take_answer(
        &mut self,
        env: &mut Environment,
        (from, client): (NodeId, NodeId),
        request: u32,
        answer: Answer,
    ) {
        let at = usize::try_from(client.0 - OPERATOR.0).expect("there are few clients");
        let before = self.all[at].request();
        if answer == Answer::Unavailable {
            // It waits a little, so that an election has a chance, and asks another node.
            let wait = Micros(env.scenario.workload.request_timeout.0 / 8);
            if let Some((asked, attempt)) = before.filter(|(asked, _)| asked.number == request) {
                set_timer(env, at, (asked.number, attempt), wait);
            }
            return;
        }
        if let Some(performed) = self.all[at].answered(env.now, request, answer) {
            self.end(env, from, performed);
            self.begin_next(env, at);
        } else if before != self.all[at].request() {
            self.ask(env, at);
        }
    }

    fn end(&mut self, env: &mut Environment, by: NodeId, performed: Performed) {
        let observer = &mut env.observer;
        let registers = &mut observer.clients.registers;
        let operation = OperationId {
            client: performed.client.0,
            number: performed.number,
        };
        match told(&performed) {
            Some(told) => registers.returned(&mut observer.ledger, by, operation, told),
            None => registers.given_up(operation),
        }
        self.operations.push(performed);
        env.notice(None, NoticeKind::Returned { performed });
    }
}

/// A client is to be looked at again, if it still waits for an answer to this attempt then.
fn set_timer(env: &mut Environment, at: usize, (request, number): (u32, u32), after: Micros) {
    let attempt = Attempt {
        client: u32::try_from(at).expect("there are few clients"),
        request,
        number,
    };
    env.schedule_in(after, Event::ClientTimer(attempt));
}

/// What a client was told, as the observer sees it; `None` if it will never know.
fn told(performed: &Performed) -> Option<Observed> {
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
