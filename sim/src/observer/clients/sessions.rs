//! Checks that a session's command takes effect only once, however often the client repeats it.

use std::collections::{BTreeMap, BTreeSet};

use quorate_base::NodeId;

use crate::observer::{Finding, Invariant, Ledger};

/// A checker that tracks which session commands were executed, and at which log index.
#[derive(Clone, Debug, Default)]
pub(crate) struct Executions {
    sessions: BTreeMap<u64, Executed>,
    /// The session and sequence number executed at each log index, as far back as a node may still apply entries.
    by_index: BTreeMap<u64, (u64, u64)>,
    /// The highest index that any node has applied.
    seen_upto: u64,
    /// The index up to which `by_index` has been discarded.
    forgotten: u64,
}

/// The commands of a session that were executed.
#[derive(Clone, Debug, Default)]
struct Executed {
    /// Every sequence number up to this one has been executed.
    upto: u64,
    /// The executed sequence numbers above `upto`.
    beyond: BTreeSet<u64>,
    /// Whether the session was closed or evicted, after which none of its commands may be executed.
    has_ended: bool,
}

impl Executions {
    /// Checks that a node's application of the log entry at `index` does not execute a client session's command a
    /// second time. Call it for every entry on every node.
    ///
    /// `executed` is the session and sequence number of the executed command. It is `None` if the entry executed
    /// nothing, as for a duplicate.
    pub(crate) fn applied(
        &mut self,
        ledger: &mut Ledger,
        id: NodeId,
        index: u64,
        executed: Option<(u64, u64)>,
    ) {
        if index > self.seen_upto {
            self.seen_upto = index;
            let Some((session, sequence)) = executed else {
                return;
            };
            let commands = self.sessions.entry(session).or_default();
            let conflict = commands.record(sequence).err();
            let broken = conflict.map(|reason| {
                let message = format!(
                    "{id} executed command {sequence} of session {session} at index {index}, but {reason}"
                );
                Finding::of(id, message)
            });
            ledger.check(Invariant::ExactlyOnce, broken);
            self.by_index.insert(index, (session, sequence));
        } else if index > self.forgotten {
            // Another node applied this entry first, and both must have executed the same command.
            let first = self.by_index.get(&index).copied();
            let broken = (first != executed).then(|| {
                let message = format!(
                    "{id} executed {} at index {index}, but other nodes executed {}",
                    format_command(executed),
                    format_command(first)
                );
                Finding::of(id, message)
            });
            ledger.check(Invariant::ExactlyOnce, broken);
        }
    }

    /// Tells the checker of at-most-once execution that a log entry closed or evicted a client session, and discards
    /// the session's records. No command of the session is executed afterwards.
    pub(crate) fn ended(&mut self, session: u64) {
        let commands = self.sessions.entry(session).or_default();
        commands.beyond.clear();
        commands.has_ended = true;
    }

    /// Discards this checker's records of executed client commands up to the log index `upto`, which no node will apply
    /// again.
    pub(crate) fn forget(&mut self, upto: u64) {
        self.forgotten = self.forgotten.max(upto);
        self.by_index = self.by_index.split_off(&(upto + 1));
    }
}

impl Executed {
    /// Records the execution of a command. Returns the reason as an error if it must not have been executed.
    fn record(&mut self, sequence: u64) -> Result<(), &'static str> {
        if self.has_ended {
            return Err("the session had ended");
        }
        if sequence <= self.upto || !self.beyond.insert(sequence) {
            return Err("it had already been executed");
        }
        while self.beyond.remove(&(self.upto + 1)) {
            self.upto += 1;
        }
        Ok(())
    }
}

fn format_command(command: Option<(u64, u64)>) -> String {
    match command {
        Some((session, sequence)) => format!("command {sequence} of session {session}"),
        None => "nothing".into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: NodeId = NodeId(1);
    const B: NodeId = NodeId(2);

    fn story() -> (Executions, Ledger) {
        let (mut executions, mut ledger) = (Executions::default(), Ledger::default());
        executions.applied(&mut ledger, A, 8, Some((7, 1)));
        executions.applied(&mut ledger, A, 9, None);
        executions.applied(&mut ledger, A, 10, Some((7, 2)));
        executions.applied(&mut ledger, B, 8, Some((7, 1)));
        executions.applied(&mut ledger, B, 9, None);
        assert!(ledger.broken().is_empty());
        (executions, ledger)
    }

    #[test]
    fn a_command_that_is_executed_twice_is_seen() {
        let (mut executions, mut ledger) = story();
        executions.applied(&mut ledger, A, 11, Some((7, 1)));
        assert_eq!(ledger.broken(), [Invariant::ExactlyOnce]);
    }

    #[test]
    fn a_node_that_executes_what_others_took_for_a_repetition_is_seen() {
        let (mut executions, mut ledger) = story();
        executions.applied(&mut ledger, NodeId(3), 9, Some((7, 1)));
        assert_eq!(ledger.broken(), [Invariant::ExactlyOnce]);
    }

    #[test]
    fn a_long_session_takes_no_more_room_than_a_short_one() {
        let (mut executions, mut ledger) = story();
        for index in 11..5_000 {
            executions.applied(&mut ledger, A, index, Some((7, index - 8)));
            executions.forget(index - 2);
        }
        assert!(ledger.broken().is_empty());
        assert!(executions.sessions[&7].beyond.is_empty());
        assert!(executions.by_index.len() < 4);
    }

    #[test]
    fn a_node_that_returns_from_far_behind_is_compared_from_what_is_kept_on() {
        let (mut executions, mut ledger) = story();
        executions.forget(9);
        // The snapshot of the node that returns is older.
        executions.forget(0);
        executions.applied(&mut ledger, NodeId(3), 8, Some((7, 1)));
        assert!(ledger.broken().is_empty());
        executions.applied(&mut ledger, NodeId(3), 10, None);
        assert_eq!(ledger.broken(), [Invariant::ExactlyOnce]);
    }

    #[test]
    fn a_command_of_a_session_that_has_ended_is_seen() {
        let (mut executions, mut ledger) = story();
        executions.ended(6);
        executions.applied(&mut ledger, A, 11, Some((7, 3)));
        assert!(ledger.broken().is_empty());
        executions.ended(7);
        executions.applied(&mut ledger, B, 11, Some((7, 3)));
        assert!(
            ledger.broken().is_empty(),
            "who is behind may still be before the end"
        );
        executions.applied(&mut ledger, A, 12, Some((7, 4)));
        assert_eq!(ledger.broken(), [Invariant::ExactlyOnce]);
        assert!(ledger.last_words().ends_with("the session had ended"));
    }

    /// The sessions of the kernel, kept and broken: a client sends a command again.
    #[cfg(feature = "mutants")]
    #[test]
    fn sessions_that_apply_repetitions_are_seen() {
        use quorate_raft::Bug;
        use quorate_raft::sessions::{Call, Command, Limits, Sessions};

        let broken = |mut sessions: Sessions| {
            let (mut executions, mut ledger) = (Executions::default(), Ledger::default());
            let call = |sequence| {
                Command::Call(Call {
                    session: 1,
                    sequence,
                    acknowledged: 0,
                    payload: b"10",
                })
            };
            let log = [Command::Open, call(1), call(1), call(2), call(1)];
            for (index, command) in (1..).zip(log) {
                let mut executed = None;
                let outcome = sessions.apply(index, command, |_| {
                    executed = match command {
                        Command::Call(call) => Some((call.session, call.sequence)),
                        _ => None,
                    };
                    b"done".as_slice().into()
                });
                assert!(outcome.is_ok());
                executions.applied(&mut ledger, A, index, executed);
            }
            ledger.broken()
        };
        let limits = Limits::default();
        assert_eq!(broken(Sessions::new(limits)), []);
        let mutant = Sessions::with_bug(limits, Bug::ExecutesDuplicates);
        assert_eq!(broken(mutant), [Invariant::ExactlyOnce]);
    }
}
