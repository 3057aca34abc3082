//! The client of the key-value store, as an application would embed it.
//!
//! A client numbers its writes within a session. So it can resend a write to another node after a timeout, and the
//! write still takes effect once. Reads bypass the log and can go to any node. A client retries until it has a
//! response. The outcome of a write is unknown only if its session has expired.

mod history;
mod log;

use std::collections::VecDeque;

use quorate_base::{Micros, NodeId};
use quorate_raft::sessions::{Call, Command};

pub(crate) use history::history;
pub use log::{Operations, Performed};

use crate::machine::{Operation, Reply};

/// The ID of the client that carries out a scenario's actions. The workload's clients have the IDs above it.
pub(crate) const OPERATOR: NodeId = NodeId(1_000);

/// Returns whether `id` belongs to a client instead of a node.
pub(crate) fn is_client(id: NodeId) -> bool {
    id >= OPERATOR
}

/// A client's request to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Request {
    pub(crate) client: NodeId,
    /// The request's sequence number at its client. A retry has the same number.
    pub(crate) number: u32,
    pub(crate) ask: Ask,
}

/// The content of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ask {
    /// Opens a session.
    Open,
    /// A write in a session.
    Call {
        session: u64,
        sequence: u64,
        operation: Operation,
    },
    /// A read.
    Get { key: u32 },
}

/// A node's response to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    /// A session is open.
    Opened { session: u64 },
    /// The operation took effect at or before this log index.
    Done { reply: Reply, index: u64 },
    /// The node cannot serve the request now, so the client should try another.
    Unavailable,
    /// The session no longer exists.
    Expired,
}

/// A client, which runs one operation at a time.
#[derive(Clone, Debug)]
pub(crate) struct Client {
    id: NodeId,
    /// The node that receives the client's requests.
    target: NodeId,
    session: Option<u64>,
    /// The number of the last write in the session.
    sequence: u64,
    /// The number of the last request.
    request: u32,
    /// How many operations it has begun.
    begun: u64,
    current: Option<InFlight>,
    /// The queued operations, each with the node to send it to.
    waiting: VecDeque<(NodeId, Operation)>,
}

/// The operation in flight.
#[derive(Clone, Copy, Debug)]
struct InFlight {
    operation: Operation,
    invoked_at: Micros,
    ask: Ask,
    attempt: u32,
}

impl Client {
    /// Creates a client that sends its first request to `target`.
    pub(crate) fn new(id: NodeId, target: NodeId) -> Self {
        Self {
            id,
            target,
            session: None,
            sequence: 0,
            request: 0,
            begun: 0,
            current: None,
            waiting: VecDeque::new(),
        }
    }

    /// Returns the client's ID.
    pub(crate) fn id(&self) -> NodeId {
        self.id
    }

    /// Returns the node that receives the client's requests.
    pub(crate) fn target(&self) -> NodeId {
        self.target
    }

    /// Returns how many operations the client has begun.
    pub(crate) fn begun(&self) -> u64 {
        self.begun
    }

    /// Returns whether no operation is in flight.
    pub(crate) fn is_idle(&self) -> bool {
        self.current.is_none()
    }

    /// Queues an operation, to be sent to the node `through`.
    pub(crate) fn enqueue(&mut self, through: NodeId, operation: Operation) {
        self.waiting.push_back((through, operation));
    }

    /// Begins and returns the next queued operation, if the client is idle.
    pub(crate) fn begin(&mut self, now: Micros) -> Option<Operation> {
        if !self.is_idle() {
            return None;
        }
        let (target, operation) = self.waiting.pop_front()?;
        self.target = target;
        self.current = Some(InFlight {
            operation,
            invoked_at: now,
            ask: self.ask_for(operation),
            attempt: 0,
        });
        self.request += 1;
        self.begun += 1;
        Some(operation)
    }

    /// Returns the operation in flight and the time of its invocation.
    pub(crate) fn in_flight(&self) -> Option<(Operation, Micros)> {
        let current = self.current?;
        Some((current.operation, current.invoked_at))
    }

    /// Returns the current request and the number of its attempt.
    pub(crate) fn request(&self) -> Option<(Request, u32)> {
        let current = self.current?;
        let request = Request {
            client: self.id,
            number: self.request,
            ask: current.ask,
        };
        Some((request, current.attempt))
    }

    /// Starts the next attempt, at `target`, after `attempt` has failed. Returns `false` if the client no longer waits
    /// for that attempt.
    pub(crate) fn retry(&mut self, request: u32, attempt: u32, target: NodeId) -> bool {
        match &mut self.current {
            Some(current) if self.request == request && current.attempt == attempt => {
                current.attempt += 1;
                self.target = target;
                true
            }
            _ => false,
        }
    }

    /// Handles a response, and ignores it unless it is for the current request. Returns the operation if it has
    /// finished.
    pub(crate) fn answered(
        &mut self,
        now: Micros,
        request: u32,
        answer: Answer,
    ) -> Option<Performed> {
        if self.request != request {
            return None;
        }
        let current = self.current?;
        match answer {
            Answer::Opened { session } => {
                self.session = Some(session);
                self.sequence = 0;
                self.continue_with_write(current);
                None
            }
            Answer::Done { reply, index } => {
                if let Ask::Call { sequence, .. } = current.ask {
                    self.sequence = sequence;
                }
                Some(self.end(current, now, Some((reply, index))))
            }
            Answer::Expired => {
                self.session = None;
                Some(self.end(current, now, None))
            }
            Answer::Unavailable => None,
        }
    }

    /// Moves on to the write itself, after its session has opened.
    fn continue_with_write(&mut self, current: InFlight) {
        self.request += 1;
        self.current = Some(InFlight {
            ask: self.ask_for(current.operation),
            attempt: 0,
            ..current
        });
    }

    /// Returns the request for an operation. A write without a session must open one first.
    fn ask_for(&self, operation: Operation) -> Ask {
        match (operation, self.session) {
            (Operation::Get { key }, _) => Ask::Get { key },
            (_, None) => Ask::Open,
            (operation, Some(session)) => Ask::Call {
                session,
                sequence: self.sequence + 1,
                operation,
            },
        }
    }

    /// Finishes the operation in flight. `outcome` is its reply and log index, or `None` if the session expired.
    fn end(&mut self, current: InFlight, now: Micros, outcome: Option<(Reply, u64)>) -> Performed {
        self.current = None;
        Performed {
            client: self.id,
            number: self.begun,
            operation: current.operation,
            invoked_at: current.invoked_at,
            returned_at: now,
            outcome,
        }
    }
}

impl Ask {
    /// Returns the body of the request's log entry, or `None` for a read, which is not logged.
    pub(crate) fn body(&self) -> Option<std::sync::Arc<[u8]>> {
        match *self {
            Self::Open => Some(Command::Open.encode()),
            Self::Call {
                session,
                sequence,
                operation,
            } => {
                let call = Call {
                    session,
                    sequence,
                    acknowledged: sequence - 1,
                    payload: &operation.encode(),
                };
                Some(Command::Call(call).encode())
            }
            Self::Get { .. } => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODE: NodeId = NodeId(1);
    const PUT: Operation = Operation::Put { key: 1, value: 2 };

    fn ask(client: &Client) -> Ask {
        client.request().unwrap().0.ask
    }

    #[test]
    fn a_write_opens_a_session_first_and_is_numbered_in_it() {
        let mut client = Client::new(NodeId(1_001), NODE);
        client.enqueue(NODE, PUT);
        client.enqueue(NODE, PUT);
        assert_eq!(client.begin(Micros(5)), Some(PUT));
        assert_eq!(client.begin(Micros(5)), None, "one at a time");
        assert_eq!(ask(&client), Ask::Open);
        assert_eq!(
            client.answered(Micros(6), 1, Answer::Opened { session: 9 }),
            None
        );
        let call = |sequence| Ask::Call {
            session: 9,
            sequence,
            operation: PUT,
        };
        assert_eq!(ask(&client), call(1));
        let done = Answer::Done {
            reply: Reply::Written,
            index: 12,
        };
        assert_eq!(client.answered(Micros(7), 1, done), None, "an old answer");
        let performed = client.answered(Micros(8), 2, done).unwrap();
        assert_eq!(performed.outcome, Some((Reply::Written, 12)));
        assert_eq!(
            (performed.invoked_at, performed.returned_at),
            (Micros(5), Micros(8))
        );
        client.begin(Micros(9));
        assert_eq!(ask(&client), call(2));
    }

    #[test]
    fn an_attempt_is_repeated_elsewhere_and_only_once() {
        let mut client = Client::new(NodeId(1_001), NODE);
        client.enqueue(NODE, Operation::Get { key: 1 });
        client.begin(Micros(1));
        assert!(client.retry(1, 0, NodeId(2)));
        assert!(!client.retry(1, 0, NodeId(3)), "that attempt is over");
        assert_eq!(
            (client.target(), client.request().unwrap().1),
            (NodeId(2), 1)
        );
    }

    #[test]
    fn a_lost_session_leaves_the_outcome_unknown() {
        let mut client = Client::new(NodeId(1_001), NODE);
        client.enqueue(NODE, PUT);
        client.begin(Micros(1));
        client.answered(Micros(2), 1, Answer::Opened { session: 3 });
        let performed = client.answered(Micros(3), 2, Answer::Expired).unwrap();
        assert_eq!(performed.outcome, None);
        client.enqueue(NODE, PUT);
        client.begin(Micros(4));
        assert_eq!(ask(&client), Ask::Open);
    }
}
