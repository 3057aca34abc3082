//! Checks linearizability during the run, using log indexes as the order of operations.

use std::collections::{BTreeMap, VecDeque};

use quorate_base::NodeId;

use crate::observer::{Finding, Invariant, Ledger};

/// The identifier of a client operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct OperationId {
    /// The client's ID.
    pub(crate) client: u64,
    /// The operation's sequence number at its client.
    pub(crate) number: u64,
}

/// The response that a client received, with the log index at which it took effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    /// The client's value was written by the log entry at `index`.
    Written {
        /// The key.
        key: u32,
        /// The value; `None` if the key was deleted.
        value: Option<u64>,
        /// The index of the operation's log entry.
        index: u64,
    },
    /// A value was read after the log had been applied up to `index`.
    Read {
        /// The key.
        key: u32,
        /// The value; `None` if there is none.
        value: Option<u64>,
        /// The index that was applied.
        index: u64,
    },
    /// A compare-and-set at an index found another value and wrote nothing.
    Mismatched {
        /// The key.
        key: u32,
        /// The value that the compare-and-set expected.
        expected: Option<u64>,
        /// The index of the operation's log entry.
        index: u64,
    },
}

/// The log index of a write to a key, and the value that it wrote.
type Version = (u64, Option<u64>);

/// A linearizability checker that compares clients' responses with the register values in the log.
#[derive(Clone, Debug, Default)]
pub(crate) struct Registers {
    /// The versions of each key, oldest first, as far back as a response can still refer.
    versions: BTreeMap<u32, VecDeque<Version>>,
    /// The highest log index that has been recorded.
    replayed: u64,
    /// The highest index in any response so far. An operation that starts now must not take effect before it.
    lower_bound: u64,
    /// The operations in flight, each with the value of `lower_bound` at its invocation.
    open: BTreeMap<OperationId, u64>,
    /// How many operations in flight have each lower bound.
    lower_bounds: BTreeMap<u64, u32>,
    /// The highest index of an acknowledged write.
    acknowledged: u64,
}

impl Registers {
    /// Tells the linearizability checker that a node applied the log entry at `index`. `write` is the key and the value
    /// that the entry wrote. Recording an entry again has no effect.
    pub(crate) fn applied(&mut self, index: u64, write: Option<(u32, Option<u64>)>) {
        if index <= self.replayed {
            return;
        }
        self.replayed = index;
        if let Some((key, value)) = write {
            let oldest = self.oldest_lower_bound();
            let versions = self.versions.entry(key).or_default();
            versions.push_back((index, value));
            // Of the versions at or before the oldest lower bound, only the last can still be read.
            while versions.get(1).is_some_and(|(since, _)| *since <= oldest) {
                versions.pop_front();
            }
        }
    }

    /// Tells the linearizability checker that a client invoked an operation.
    pub(crate) fn invoked(&mut self, operation: OperationId) {
        self.open.insert(operation, self.lower_bound);
        *self.lower_bounds.entry(self.lower_bound).or_default() += 1;
    }

    /// Tells the linearizability checker that a client stopped waiting for the response to an operation. The operation
    /// may take effect at any time or never, and its response is not checked.
    pub(crate) fn given_up(&mut self, operation: OperationId) {
        self.close(operation);
    }

    /// Checks that the response that node `by` gave to a client is linearizable.
    pub(crate) fn returned(
        &mut self,
        ledger: &mut Ledger,
        by: NodeId,
        operation: OperationId,
        answer: Answer,
    ) {
        let Some(lower_bound) = self.close(operation) else {
            return;
        };
        let (_, index) = answer.key_and_index();
        // A read may share its index with an earlier operation. A write needs a log entry of its own.
        let is_stale = match answer {
            Answer::Read { .. } => index < lower_bound,
            Answer::Written { .. } | Answer::Mismatched { .. } => index <= lower_bound,
        };
        let broken = is_stale.then(|| {
            let OperationId { client, number } = operation;
            let message = format!(
                "{by} answered operation {number} of client {client} at index {index}, but a client had \
                 seen index {lower_bound} before that operation began"
            );
            Finding::of(by, message)
        });
        ledger.check(Invariant::Linearizability, broken);
        let broken = self.contradiction(answer).map(|actual| {
            let message = format!("{by} answered that {answer}, but the log shows that {actual}");
            Finding::of(by, message)
        });
        ledger.check(Invariant::Linearizability, broken);
        self.lower_bound = self.lower_bound.max(index);
        if matches!(answer, Answer::Written { .. }) {
            self.acknowledged = self.acknowledged.max(index);
        }
    }

    /// Checks that every acknowledged write survived. Call it after all faults are healed, when the leader holds the
    /// committed log up to `kept`.
    pub(crate) fn check_settled(&self, ledger: &mut Ledger, leader: NodeId, kept: u64) {
        let broken = (self.acknowledged > kept).then(|| {
            let message = format!(
                "a write was acknowledged at index {}, but the healed cluster kept entries only up to \
                 index {kept}",
                self.acknowledged
            );
            Finding::of(leader, message)
        });
        ledger.check(Invariant::NoLostWrite, broken);
    }

    /// Describes what the log shows, if that contradicts the response.
    fn contradiction(&self, answer: Answer) -> Option<String> {
        let (key, index) = answer.key_and_index();
        if index > self.replayed {
            return Some(format!("no node has applied index {index}"));
        }
        match answer {
            Answer::Read { value, .. } => {
                let actual = self.value_at(key, index);
                (actual != value).then(|| format!("it is {}", format_value(actual)))
            }
            Answer::Written { value, .. } => {
                let version = self.version_at(key, index);
                (version != Some((index, value))).then(|| match version {
                    Some((since, actual)) => {
                        format!("{} was written at index {since}", format_value(actual))
                    }
                    None => "the key was not written".into(),
                })
            }
            Answer::Mismatched { expected, .. } => {
                let actual = self.value_at(key, index);
                (actual == expected).then(|| "it had that value".into())
            }
        }
    }

    fn value_at(&self, key: u32, index: u64) -> Option<u64> {
        self.version_at(key, index).and_then(|(_, value)| value)
    }

    /// Returns the last version of a key at or before `index`.
    fn version_at(&self, key: u32, index: u64) -> Option<Version> {
        let versions = self.versions.get(&key)?;
        let later = versions.partition_point(|(since, _)| *since <= index);
        versions.get(later.checked_sub(1)?).copied()
    }

    /// Removes an operation from those in flight, and returns its lower bound.
    fn close(&mut self, operation: OperationId) -> Option<u64> {
        let lower_bound = self.open.remove(&operation)?;
        if let Some(users) = self.lower_bounds.get_mut(&lower_bound) {
            *users -= 1;
            if *users == 0 {
                self.lower_bounds.remove(&lower_bound);
            }
        }
        Some(lower_bound)
    }

    /// Returns the lowest index that a valid response can still have.
    fn oldest_lower_bound(&self) -> u64 {
        self.lower_bounds
            .keys()
            .next()
            .copied()
            .unwrap_or(self.lower_bound)
    }
}

impl Answer {
    /// Returns the key and the log index.
    fn key_and_index(self) -> (u32, u64) {
        match self {
            Self::Written { key, index, .. }
            | Self::Read { key, index, .. }
            | Self::Mismatched { key, index, .. } => (key, index),
        }
    }
}

impl std::fmt::Display for Answer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match *self {
            Self::Written { key, value, index } => {
                write!(
                    f,
                    "k{key} was set to {} at index {index}",
                    format_value(value)
                )
            }
            Self::Read { key, value, index } => {
                write!(f, "k{key} is {} at index {index}", format_value(value))
            }
            Self::Mismatched {
                key,
                expected,
                index,
            } => write!(
                f,
                "k{key} was not {} at index {index}",
                format_value(expected)
            ),
        }
    }
}

fn format_value(value: Option<u64>) -> String {
    value.map_or_else(|| "absent".into(), |value| value.to_string())
}

#[cfg(test)]
mod tests {
    //! Each test history violates linearizability in one way.

    use super::*;

    const N: NodeId = NodeId(1);

    fn id(client: u64) -> OperationId {
        OperationId { client, number: 1 }
    }

    fn read(value: Option<u64>, index: u64) -> Answer {
        Answer::Read {
            key: 1,
            value,
            index,
        }
    }

    fn written(value: u64, index: u64) -> Answer {
        Answer::Written {
            key: 1,
            value: Some(value),
            index,
        }
    }

    /// The operation that [`story`] invokes before its writes.
    const EARLY: u64 = 7;

    /// Index 1 sets the key to 10, index 3 sets it to 30; client 1 was told of index 3.
    fn story() -> (Registers, Ledger) {
        let (mut registers, mut ledger) = (Registers::default(), Ledger::default());
        registers.invoked(id(EARLY));
        registers.applied(1, Some((1, Some(10))));
        registers.applied(2, None);
        registers.applied(3, Some((1, Some(30))));
        registers.invoked(id(1));
        registers.returned(&mut ledger, N, id(1), written(30, 3));
        assert!(ledger.broken().is_empty(), "{}", ledger.last_words());
        (registers, ledger)
    }

    fn is_accepted(operation: u64, answer: Answer) -> bool {
        let (mut registers, mut ledger) = story();
        if operation != EARLY {
            registers.invoked(id(operation));
        }
        registers.returned(&mut ledger, N, id(operation), answer);
        ledger.broken().is_empty()
    }

    #[test]
    fn a_read_after_an_answer_sees_it_and_one_called_before_need_not() {
        assert!(is_accepted(2, read(Some(30), 3)));
        assert!(!is_accepted(2, read(Some(10), 2)), "stale");
        assert!(is_accepted(EARLY, read(Some(10), 2)), "concurrent");
        assert!(
            is_accepted(EARLY, read(None, 0)),
            "concurrent with the first write"
        );
    }

    #[test]
    fn values_that_are_not_those_of_the_log_are_seen() {
        assert!(!is_accepted(2, read(Some(99), 3)), "a phantom");
        assert!(!is_accepted(2, read(None, 3)), "absent though written");
        assert!(
            !is_accepted(EARLY, written(31, 3)),
            "another wrote that index"
        );
        assert!(
            is_accepted(EARLY, written(10, 1)),
            "an old write, told late"
        );
        assert!(!is_accepted(2, written(10, 1)), "a write before its call");
        assert!(!is_accepted(EARLY, written(40, 4)), "applied by nobody");
        let mismatched = |expected| Answer::Mismatched {
            key: 1,
            expected,
            index: 2,
        };
        assert!(is_accepted(EARLY, mismatched(Some(5))));
        assert!(
            !is_accepted(EARLY, mismatched(Some(10))),
            "it had that value"
        );
    }

    #[test]
    fn a_write_that_is_gone_in_the_end_is_seen() {
        let (registers, mut ledger) = story();
        registers.check_settled(&mut ledger, N, 3);
        assert!(ledger.broken().is_empty());
        registers.check_settled(&mut ledger, N, 2);
        assert_eq!(ledger.broken(), [Invariant::NoLostWrite]);
    }

    #[test]
    fn old_versions_go_when_nobody_can_ask_for_them() {
        let (mut registers, _) = story();
        for index in 4..1_000 {
            registers.applied(index, Some((1, Some(index))));
        }
        assert_eq!(registers.versions[&1].len(), 998, "an operation is open");
        registers.given_up(id(EARLY));
        registers.applied(1_000, Some((1, None)));
        assert_eq!(
            registers.value_at(1, 3),
            Some(30),
            "what the lower bound sees"
        );
        assert_eq!(registers.versions[&1].front(), Some(&(3, Some(30))));
        let mut ledger = Ledger::default();
        registers.invoked(id(3));
        registers.returned(&mut ledger, N, id(3), read(None, 1_000));
        registers.applied(1_001, Some((1, Some(1))));
        assert_eq!(registers.versions[&1].len(), 2);
        assert!(ledger.broken().is_empty());
    }
}
