//! Checks the guarantees from outside the nodes: from what state machines execute, clients see, and links carry.

use std::collections::{BTreeMap, BTreeSet};

use quorate_base::NodeId;
use quorate_host::entry::{Contents, Entry};
use quorate_host::{Batch, Context, Frame};
use quorate_raft::Body;
use quorate_raft::sessions::Command;

use super::Checked;
use super::machine::decode_list;
use super::process::ProcessId;
use crate::run::{Coverage, Instance, Step};

#[derive(Default)]
pub(super) struct Oracle {
    /// The one order in which commands are executed.
    order: Vec<usize>,
    contexts: Vec<Context>,
    /// The commands whose callers have left, with the first term in which each was forwarded since.
    abandoned: BTreeMap<usize, Option<u64>>,
    /// By command number.
    fates: Vec<Fate>,
    /// The most executed commands that any finished request has seen. No later request may see fewer.
    pub(super) observed: usize,
    /// The commands that only the new release understands, and the position of the first that was executed.
    pub(super) new_commands: BTreeSet<usize>,
    first_new: Option<usize>,
    /// The index of the entry that first lowered the version. The state is in the old format from there on.
    lowered_at: Option<u64>,
    /// The last index that a group may have used after the backup from which it was restored.
    pub(super) lost_index: u64,
    spans: Vec<Span>,
    leaders: BTreeMap<u64, NodeId>,
    read_ids: BTreeMap<(NodeId, u64), ProcessId>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    Open,
    Executed,
    Refused,
}

/// The positions from which and to which an instance of the state machine has executed commands.
struct Span {
    node: NodeId,
    from: Option<Instance>,
    start: usize,
    end: usize,
    /// The position of the first faulty execution that its state includes.
    wrong_from: Option<usize>,
}

impl Oracle {
    pub(super) fn executed(&self) -> usize {
        self.order.len()
    }

    /// Returns the number of commands that were executed up to a log index.
    pub(super) fn executed_at(&self, index: u64) -> usize {
        self.contexts.partition_point(|it| it.index <= index)
    }

    pub(super) fn needs_upgrade(&self, executed: usize) -> bool {
        self.first_new.is_some_and(|position| position < executed)
            && self
                .lowered_at
                .is_none_or(|index| executed < self.executed_at(index))
    }

    pub(super) fn applying(&mut self, batch: &Batch) {
        for (index, entry) in &batch.entries {
            if let Some(Contents::LowerVersion(_)) = Entry::decode(entry).map(|it| it.contents) {
                self.lowered_at.get_or_insert(*index);
            }
        }
    }

    pub(super) fn new_command(&mut self) -> usize {
        self.fates.push(Fate::Open);
        self.fates.len() - 1
    }

    /// Returns a command that must never be executed.
    pub(super) fn forbidden_command(&mut self) -> usize {
        self.fates.push(Fate::Refused);
        self.fates.len() - 1
    }

    pub(super) fn abandoned(&mut self, command: usize) {
        self.abandoned.insert(command, None);
    }

    pub(super) fn timed(&mut self, position: usize, context: Context) -> Checked {
        let last = self.contexts.last().copied().unwrap_or_default();
        match self.contexts.get(position) {
            Some(other) if *other == context => Ok(()),
            None if context.index <= self.lost_index => Err(format!(
                "the restored group uses index {} again",
                context.index
            )),
            None if last.time <= context.time && last.index <= context.index => {
                self.contexts.push(context);
                Ok(())
            }
            _ => Err(format!(
                "the index or the time at position {position} differs between nodes, or has gone back"
            )),
        }
    }

    pub(super) fn promoted(&self, node: NodeId, observed: usize) -> Checked {
        if self
            .spans
            .iter()
            .any(|span| span.node == node && span.end >= observed)
        {
            return Ok(());
        }
        Err(format!(
            "{node} became a voter before it had loaded the state"
        ))
    }

    /// A restored group has its own terms.
    pub(super) fn forget_leaders_after(&mut self, term: u64) {
        self.leaders.retain(|other, _| *other <= term);
    }

    pub(super) fn start(&mut self, node: NodeId) -> Instance {
        self.add_span(node, None, 0)
    }

    pub(super) fn restore(&mut self, node: NodeId, from: Instance, executed: usize) -> Instance {
        self.add_span(node, Some(from), executed)
    }

    pub(super) fn execute(
        &mut self,
        instance: Instance,
        position: usize,
        command: usize,
        index: u64,
    ) -> Checked {
        let node = self.spans[instance].node;
        self.spans[instance].end = position + 1;
        match (self.order.get(position), self.fates[command]) {
            (Some(other), _) if *other == command => Ok(()),
            (Some(other), _) => Err(format!(
                "{node} executed command {command} at position {position}, where command {other} was executed before"
            )),
            (None, Fate::Executed) => Err(format!("{node} executed command {command} twice")),
            (None, Fate::Refused) => Err(format!("{node} executed the refused command {command}")),
            (None, Fate::Open) => {
                self.fates[command] = Fate::Executed;
                self.order.push(command);
                if self.new_commands.contains(&command)
                    && self.lowered_at.is_none_or(|at| index < at)
                {
                    self.first_new.get_or_insert(position);
                }
                Ok(())
            }
        }
    }

    pub(super) fn executed_wrongly(&mut self, instance: Instance, position: usize) {
        self.spans[instance].wrong_from.get_or_insert(position);
    }

    pub(super) fn is_wrong(&self, instance: Instance) -> bool {
        self.spans[instance].wrong_from.is_some()
    }

    pub(super) fn refused(&mut self, command: usize) -> Checked {
        match std::mem::replace(&mut self.fates[command], Fate::Refused) {
            Fate::Executed => Err(format!("command {command} was executed, and then refused")),
            Fate::Open | Fate::Refused => Ok(()),
        }
    }

    /// `observed` is the value of [`Oracle::observed`] when the command was first sent.
    pub(super) fn replied(&mut self, command: usize, position: usize, observed: usize) -> Checked {
        if self.order.get(position) != Some(&command) || position < observed {
            return Err(format!(
                "the reply to command {command} is not linearizable"
            ));
        }
        self.observed = self.observed.max(position + 1);
        Ok(())
    }

    pub(super) fn read(&mut self, executed: usize, observed: usize) -> Checked {
        if executed < observed {
            return Err(format!(
                "a read saw {executed} commands, although an earlier request had seen {observed}"
            ));
        }
        self.observed = self.observed.max(executed);
        Ok(())
    }

    pub(super) fn has_led(&self, node: NodeId, since_term: u64) -> bool {
        self.leaders
            .range(since_term..)
            .any(|(_, leader)| *leader == node)
    }

    pub(super) fn leads(&mut self, node: NodeId, term: u64) -> Checked {
        match *self.leaders.entry(term).or_insert(node) {
            other if other == node => Ok(()),
            other => Err(format!("{other} and {node} have both led term {term}")),
        }
    }

    /// A reused read ID rarely causes a stale read within one run, so the reuse itself counts as the violation.
    pub(super) fn sent(&mut self, pid: ProcessId, frame: &Frame) -> Checked {
        let messages = match frame {
            Frame::Message(message) => std::slice::from_ref(message),
            Frame::Batch(messages) => messages,
            _ => &[],
        };
        for message in messages {
            if let Body::Propose { payload, .. } = &message.body {
                self.forwarded(pid.node, message.term, payload)?;
            }
            if let Body::Read { id } = message.body
                && *self.read_ids.entry((pid.node, id)).or_insert(pid) != pid
            {
                return Err(format!("{} reused read ID {id} after a restart", pid.node));
            }
        }
        Ok(())
    }

    /// A proposal may have been waiting in the node when its callers left, but not in two terms.
    fn forwarded(&mut self, node: NodeId, term: u64, entry: &[u8]) -> Checked {
        if let Some(Contents::Session(Command::Call(call))) =
            Entry::decode(entry).map(|it| it.contents)
            && let commands = decode_list(call.payload)?
            && commands
                .iter()
                .all(|command| self.abandoned.contains_key(command))
            && let Some(first_term) = self.abandoned.get_mut(&commands[0])
            && *first_term.get_or_insert(term) != term
        {
            return Err(format!(
                "{node} keeps proposing command {}, whose caller has left",
                commands[0]
            ));
        }
        Ok(())
    }

    pub(super) fn count(&self, coverage: Coverage) -> Coverage {
        Coverage {
            commands: self.order.len(),
            elections: self.leaders.len(),
            ..coverage
        }
    }

    pub(super) fn into_steps(self) -> Vec<Step> {
        // At each position, instances begin, then others end, and then the next command is executed.
        let mut steps = BTreeMap::new();
        for (
            instance,
            Span {
                node,
                from,
                start,
                end,
                ..
            },
        ) in self.spans.into_iter().enumerate()
        {
            let begin = match from {
                None => Step::Start { instance, node },
                Some(from) => Step::Restore {
                    instance,
                    node,
                    from,
                },
            };
            steps.insert((start, 0, instance), begin);
            steps.insert((end, 1, instance), Step::End(instance));
        }
        steps.extend((0..self.order.len()).map(|at| ((at, 2, 0), Step::Command(at))));
        steps.into_values().collect()
    }

    fn add_span(&mut self, node: NodeId, from: Option<Instance>, start: usize) -> Instance {
        let end = start;
        // A wrong state that a leader sends before it is outvoted is outside the model.
        let origin = from.map(|it| &self.spans[it]).filter(|it| it.node == node);
        let wrong_from = origin.and_then(|it| it.wrong_from).filter(|it| *it < start);
        self.spans.push(Span {
            node,
            from,
            start,
            end,
            wrong_from,
        });
        self.spans.len() - 1
    }
}
