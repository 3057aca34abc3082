//! What clients did: each operation with the moment of its call and, if it came, of its answer.
//!
//! Time is a position: the line of a file, or the number of an event. A clock would not do, since two
//! events of one microsecond have an order and the verdict depends on it. An operation that was
//! never answered is not one that failed: it may take effect at any moment after its call, or never.

use std::collections::BTreeMap;
use std::sync::Arc;

/// The operations that concurrent clients performed, in order of invocation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct History<C, A> {
    operations: Vec<Operation<C, A>>,
}

/// One client operation in a history that is checked for linearizability: its key, its request, when it was invoked,
/// and its outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation<C, A> {
    /// The ID of the client that invoked the operation.
    pub client: u64,
    /// The key that the operation accesses. Operations on different keys are independent.
    pub key: Arc<str>,
    /// The request that the client made.
    pub call: C,
    /// The position of the invocation in the history.
    pub called_at: u64,
    /// The operation's response, or the fact that its outcome is unknown.
    pub outcome: Outcome<A>,
}

/// The outcome of an operation: completed with a response, or unknown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome<A> {
    /// The operation took effect and the client received a response.
    Answered {
        /// The position of the response in the history, which is after the invocation.
        at: u64,
        /// The response that the client received.
        answer: A,
    },
    /// The client received no response. The operation may take effect at any time after its invocation, or never.
    Unknown,
}

/// Whether the events in a file of client operations are identified by line number or by event number, for error
/// messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Numbering {
    /// A position is the line on which an event starts, from 1.
    Lines,
    /// A position is the number of an event in the file, from 1, because some events share a line.
    Events,
}

impl Numbering {
    /// Returns the word with which messages refer to a position in a history file: `line` or `event`.
    pub const fn unit(self) -> &'static str {
        match self {
            Self::Lines => "line",
            Self::Events => "event",
        }
    }
}

/// An event that conflicts with the earlier events of a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum HistoryError {
    /// A client invoked an operation while its previous operation was still pending.
    #[error("client {client} invokes again before its operation at line {open_since} completes")]
    CalledTwice {
        /// The ID of the client that invoked two operations at once.
        client: u64,
        /// The position of the client's pending invocation.
        open_since: u64,
    },
    /// An operation completed for a client that has no pending invocation.
    #[error("client {client} has no open operation; an invocation is missing")]
    AnswerWithoutCall {
        /// The ID of the client without a pending invocation.
        client: u64,
    },
    /// An event's position is not greater than that of the previous event.
    #[error("the event must come after position {last}")]
    OutOfOrder {
        /// The position of the previous event.
        last: u64,
    },
}

/// A builder that pairs invocation and response events into a [`History`].
///
/// Record events with strictly increasing positions. The [crate documentation](crate) has an example.
#[derive(Clone, Debug)]
pub struct Recorder<C, A> {
    /// `None` where an operation turned out not to have happened.
    operations: Vec<Option<Operation<C, A>>>,
    /// The place in `operations` of each client's open operation.
    open: BTreeMap<u64, usize>,
    last: Option<u64>,
}

impl<C, A> History<C, A> {
    /// Returns the operations in order of invocation.
    pub fn operations(&self) -> &[Operation<C, A>] {
        &self.operations
    }
}

impl<C, A> Operation<C, A> {
    /// Returns the position and value of the response, or `None` if the outcome is unknown.
    pub fn answer(&self) -> Option<(u64, &A)> {
        match &self.outcome {
            Outcome::Answered { at, answer } => Some((*at, answer)),
            Outcome::Unknown => None,
        }
    }
}

impl<C, A> Default for Recorder<C, A> {
    fn default() -> Self {
        Self {
            operations: Vec::new(),
            open: BTreeMap::new(),
            last: None,
        }
    }
}

impl<C, A> Recorder<C, A> {
    /// Records in the history for a linearizability check that `client` invoked `call` on `key`, at position `at` in
    /// the order of events.
    ///
    /// # Errors
    ///
    /// Fails if `at` is not after the previous event, or if the client already has a pending operation.
    pub fn call(
        &mut self,
        at: u64,
        client: u64,
        key: Arc<str>,
        call: C,
    ) -> Result<(), HistoryError> {
        self.check_order(at)?;
        if let Some(open) = self.open_operation(client) {
            let open_since = open.called_at;
            return Err(HistoryError::CalledTwice { client, open_since });
        }
        self.last = Some(at);
        self.open.insert(client, self.operations.len());
        self.operations.push(Some(Operation {
            client,
            key,
            call,
            called_at: at,
            outcome: Outcome::Unknown,
        }));
        Ok(())
    }

    /// Returns the pending operation of `client`, or `None` if it has none.
    pub fn open_operation(&self, client: u64) -> Option<&Operation<C, A>> {
        let place = *self.open.get(&client)?;
        self.operations[place].as_ref()
    }

    /// Records the response to the pending operation of `client` at position `at`.
    ///
    /// # Errors
    ///
    /// Fails if `at` is not after the previous event, or if the client has no pending operation.
    pub fn answer(&mut self, at: u64, client: u64, answer: A) -> Result<(), HistoryError> {
        let place = self.close(at, client)?;
        if let Some(operation) = &mut self.operations[place] {
            operation.outcome = Outcome::Answered { at, answer };
        }
        Ok(())
    }

    /// Records that `client` stopped waiting for its operation, which may have taken effect or may still do so.
    ///
    /// # Errors
    ///
    /// Fails if `at` is not after the previous event, or if the client has no pending operation.
    pub fn give_up(&mut self, at: u64, client: u64) -> Result<(), HistoryError> {
        self.close(at, client).map(|_| ())
    }

    /// Records that the pending operation of `client` definitely had no effect, and drops it from the history.
    ///
    /// # Errors
    ///
    /// Fails if `at` is not after the previous event, or if the client has no pending operation.
    pub fn refuse(&mut self, at: u64, client: u64) -> Result<(), HistoryError> {
        let place = self.close(at, client)?;
        self.operations[place] = None;
        Ok(())
    }

    /// Returns the recorded history. Operations that are still pending get an unknown outcome.
    pub fn finish(self) -> History<C, A> {
        History {
            operations: self.operations.into_iter().flatten().collect(),
        }
    }

    fn close(&mut self, at: u64, client: u64) -> Result<usize, HistoryError> {
        self.check_order(at)?;
        let place = self.open.remove(&client);
        let place = place.ok_or(HistoryError::AnswerWithoutCall { client })?;
        self.last = Some(at);
        Ok(place)
    }

    fn check_order(&self, at: u64) -> Result<(), HistoryError> {
        match self.last {
            Some(last) if at <= last => Err(HistoryError::OutOfOrder { last }),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recorder() -> Recorder<&'static str, u32> {
        Recorder::default()
    }

    #[test]
    fn what_was_answered_given_up_refused_or_left_open_is_kept_apart() {
        let mut recorder = recorder();
        for client in 1..=4 {
            recorder.call(client, client, "x".into(), "read").unwrap();
        }
        recorder.answer(10, 1, 7).unwrap();
        recorder.give_up(11, 2).unwrap();
        recorder.refuse(12, 3).unwrap();
        let history = recorder.finish();
        let ends: Vec<_> = history
            .operations()
            .iter()
            .map(|operation| (operation.client, operation.answer().map(|(at, a)| (at, *a))))
            .collect();
        assert_eq!(ends, [(1, Some((10, 7))), (2, None), (4, None)]);
    }

    #[test]
    fn a_history_with_a_hole_is_refused_and_unchanged() {
        let mut recorder = recorder();
        let hole = HistoryError::AnswerWithoutCall { client: 1 };
        assert_eq!(recorder.answer(1, 1, 7), Err(hole));
        recorder.call(1, 1, "x".into(), "read").unwrap();
        let twice = HistoryError::CalledTwice {
            client: 1,
            open_since: 1,
        };
        assert_eq!(recorder.call(2, 1, "x".into(), "read"), Err(twice));
        assert_eq!(
            recorder.answer(1, 1, 7),
            Err(HistoryError::OutOfOrder { last: 1 })
        );
        recorder.answer(2, 1, 7).unwrap();
        recorder.call(3, 1, "x".into(), "read").unwrap();
        assert_eq!(recorder.finish().operations().len(), 2);
    }
}
