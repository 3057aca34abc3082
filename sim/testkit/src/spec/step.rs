//! One step of a node, as the rules see it.

use std::cell::Cell;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Boundary, Effects, Input, Log, Message, Raft, ReadPolicy, Role};

use super::{Rule, RuleSet};

/// The rule that a step has broken, if any.
pub(super) type Checked = Result<(), Rule>;

/// What a node shows of itself between two steps.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct View {
    pub(super) term: u64,
    pub(super) vote: Option<NodeId>,
    pub(super) role: Role,
    pub(super) leader: Option<NodeId>,
    pub(super) commit: u64,
    pub(super) applied: u64,
    /// The position of the last entry.
    pub(super) last: Boundary,
    pub(super) is_quiesced: bool,
}

pub(super) struct Step<'a> {
    pub(super) before: View,
    /// The node after the step.
    pub(super) raft: &'a Raft,
    pub(super) now: Micros,
    pub(super) input: &'a Input,
    /// The input, if it is a message of the term in which the step ends. Any other message proves nothing.
    pub(super) message: Option<&'a Message>,
    pub(super) effects: &'a Effects,
    /// Whether the node acts as the leader of that term. A removed leader can commit and step down in one step.
    pub(super) leads: bool,
    tested: Cell<RuleSet>,
}

impl View {
    pub(super) fn of(raft: &Raft) -> Self {
        Self {
            term: raft.term(),
            vote: raft.vote(),
            role: raft.role(),
            leader: raft.leader(),
            commit: raft.commit_index(),
            applied: raft.applied_index(),
            last: end_of(raft.log()),
            is_quiesced: raft.is_quiesced(),
        }
    }
}

impl<'a> Step<'a> {
    pub(super) fn new(raft: &'a Raft, before: View) -> Self {
        let input = raft.last_input().expect("the node has taken a step");
        let message = match input {
            Input::Receive(message) if message.term == raft.term() => Some(message),
            _ => None,
        };
        let has_led = before.role == Role::Leader && before.term == raft.term();
        Self {
            before,
            raft,
            now: raft.last_time(),
            input,
            message,
            effects: raft.effects(),
            leads: has_led || raft.role() == Role::Leader,
            tested: Cell::default(),
        }
    }

    /// Fails unless `holds`. Call it only for a step that could break `rule`, because it counts the rule as tested.
    pub(super) fn require(&self, rule: Rule, holds: bool) -> Checked {
        self.tested.update(|rules| rules.union(RuleSet::of(rule)));
        if holds { Ok(()) } else { Err(rule) }
    }

    pub(super) fn tested(&self) -> RuleSet {
        self.tested.get()
    }

    /// Returns the input if it is a message, of any term.
    pub(super) fn received(&self) -> Option<&'a Message> {
        match self.input {
            Input::Receive(message) => Some(message),
            _ => None,
        }
    }

    /// Returns whether the node became the leader in this step.
    pub(super) fn is_election(&self) -> bool {
        self.leads && (self.before.role != Role::Leader || self.before.term != self.raft.term())
    }

    pub(super) fn uses_leases(&self) -> bool {
        self.raft.config().reads != ReadPolicy::Quorum
    }
}

/// Returns the position of the last entry of `log`.
pub(super) fn end_of(log: &Log) -> Boundary {
    Boundary {
        index: log.last_index(),
        term: log.last_term(),
        prefix_hash: log.last_prefix_hash(),
    }
}
