//! The specification beside every node of a simulated group.

use std::collections::BTreeMap;

use quorate_base::NodeId;
use quorate_raft::{Body, Input, Raft};

use super::step::View;
use super::{Rule, RuleSet, Spec};

/// Judges the steps of many nodes, and keeps the first that breaks a rule.
#[derive(Clone, Debug, Default)]
pub struct Specs {
    nodes: BTreeMap<NodeId, Spec>,
    /// The nodes that have started and have not taken a step. A host may read writes that were never synced, and makes
    /// them durable only before that step. Another crash can therefore still return the node to its earlier state.
    starting: BTreeMap<NodeId, Spec>,
    tested: RuleSet,
    /// Which of [`Specs::SITUATIONS`] have occurred.
    has_occurred: [bool; Specs::SITUATIONS.len()],
    finding: Option<String>,
}

impl Specs {
    /// Messages that are rare, and that a random simulation must not leave out. A reply is late if its term is over.
    pub const SITUATIONS: [&str; 7] = [
        "a late pre-vote reply",
        "a late vote reply",
        "a late acknowledgement",
        "a late rejection",
        "a late heartbeat reply",
        "a late read reply",
        "a vote request to a joining node",
    ];

    /// Judges the start or the restart of a node.
    pub fn started(&mut self, raft: &Raft) {
        let Some(mut spec) = self.nodes.get(&raft.id()).cloned() else {
            self.starting.insert(raft.id(), Spec::new(raft));
            return;
        };
        let result = spec.restarted(raft);
        self.starting.insert(raft.id(), spec);
        self.record(raft, result);
    }

    /// Judges the step that a node has just taken. It ignores a node that has not started, or has broken a rule.
    pub fn stepped(&mut self, raft: &Raft) {
        if let Some(spec) = self.starting.remove(&raft.id()) {
            self.nodes.insert(raft.id(), spec);
        }
        if let Some(spec) = self.nodes.get_mut(&raft.id()) {
            let result = spec.stepped(raft);
            self.record(raft, result);
        }
        if let Some(situation) = situation_of(raft) {
            self.has_occurred[situation] = true;
        }
    }

    /// Forgets a node whose disk has lost durable writes. Its next start counts as its first.
    pub fn forget(&mut self, node: NodeId) {
        self.nodes.remove(&node);
        self.starting.remove(&node);
    }

    /// Returns the specification of a node that has started.
    pub fn of(&self, node: NodeId) -> Option<&Spec> {
        self.starting.get(&node).or(self.nodes.get(&node))
    }

    /// Returns the rules that were put to the test.
    pub fn tested(&self) -> RuleSet {
        self.tested
    }

    /// Returns those of [`Specs::SITUATIONS`] that have occurred.
    pub fn situations(&self) -> impl Iterator<Item = &'static str> {
        let all = Self::SITUATIONS.into_iter().zip(self.has_occurred);
        all.filter_map(|(name, has_occurred)| has_occurred.then_some(name))
    }

    /// Describes the first step that broke a rule.
    pub fn finding(&self) -> Option<&str> {
        self.finding.as_deref()
    }

    fn record(&mut self, raft: &Raft, result: Result<RuleSet, Rule>) {
        match result {
            Ok(tested) => self.tested = self.tested.union(tested),
            Err(rule) => self.report(raft, rule),
        }
    }

    #[cold]
    fn report(&mut self, raft: &Raft, rule: Rule) {
        let (id, now, input) = (raft.id(), raft.last_time(), raft.last_input());
        self.forget(id);
        self.finding.get_or_insert_with(|| {
            let (view, effects) = (View::of(raft), raft.effects());
            format!(
                "{id} broke the rule {rule}\nat {now} s, input {input:?}\n{view:?}\n{effects:?}"
            )
        });
    }
}

/// Returns the position of the node's last input in [`Specs::SITUATIONS`].
fn situation_of(raft: &Raft) -> Option<usize> {
    let Input::Receive(message) = raft.last_input()? else {
        return None;
    };
    match message.body {
        Body::Vote { .. } if raft.counted_membership().incoming().is_empty() => Some(6),
        _ if message.term >= raft.term() => None,
        Body::PreVoteReply { .. } => Some(0),
        Body::VoteReply { .. } => Some(1),
        Body::AppendAccepted { .. } => Some(2),
        Body::AppendRejected { .. } => Some(3),
        Body::HeartbeatReply { .. } => Some(4),
        Body::ReadReply { .. } => Some(5),
        _ => None,
    }
}
