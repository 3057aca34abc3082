//! Reads from a scenario's actions, without running it, which of them takes a node from its majority.

use std::collections::BTreeSet;

use quorate_base::{Micros, NodeId};
use quorate_raft::quorum::majority;

use crate::scenario::Scenario;
use crate::scenario::action::{Action, Target};

/// What the actions before the end of a run do to its voters.
pub(super) struct PlannedFaults {
    /// The index of the first action that takes any voter from its majority.
    pub(super) first: Option<usize>,
    /// The index of the first action that can do so to the leader. Any voter can lead, unless an action has chosen one.
    pub(super) first_on_leader: Option<usize>,
    /// Whether a majority would remain if one more voter failed after the last action.
    pub(super) has_spare_voter: bool,
}

/// The voters and their links after some of the actions.
struct Voters {
    all: Vec<NodeId>,
    down: BTreeSet<NodeId>,
    cuts: BTreeSet<(NodeId, NodeId)>,
    /// The directions that lose every message. A partition replaces the cuts, but leaves these.
    losses: BTreeSet<(NodeId, NodeId)>,
    /// The voter that the latest `campaign` or `transfer` has named.
    chosen: Option<NodeId>,
}

impl PlannedFaults {
    pub(super) fn of(scenario: &Scenario) -> Self {
        let mut voters = Voters {
            all: scenario.voter_ids().collect(),
            down: BTreeSet::new(),
            cuts: BTreeSet::new(),
            losses: BTreeSet::new(),
            chosen: None,
        };
        let (mut first, mut first_on_leader) = (None, None);
        let actions = (scenario.actions.iter()).take_while(|timed| timed.at < scenario.until);
        for (index, timed) in actions.enumerate() {
            let before = voters.with_majority();
            voters.apply(&timed.action);
            let lost = &before - &voters.with_majority();
            if lost.is_empty() && !timed.takes_down_leader() {
                continue;
            }
            first.get_or_insert(index);
            if timed.takes_down_leader() || voters.chosen.is_none_or(|id| lost.contains(&id)) {
                first_on_leader.get_or_insert(index);
            }
        }
        Self {
            first,
            first_on_leader,
            has_spare_voter: voters.with_majority().len() > majority(voters.all.len()),
        }
    }

    /// Returns the time of the fault that a failover is measured from, or else of the first fault.
    pub(super) fn time(&self, scenario: &Scenario) -> Option<Micros> {
        let index = self.first_on_leader.or(self.first)?;
        Some(scenario.actions[index].at)
    }
}

impl Voters {
    /// Returns the voters that run and are linked to a running majority.
    fn with_majority(&self) -> BTreeSet<NodeId> {
        let running = || (self.all.iter().copied()).filter(|id| !self.down.contains(id));
        let has_majority = |id: &NodeId| {
            let linked = running().filter(|other| self.are_linked(*id, *other));
            linked.count() >= majority(self.all.len())
        };
        running().filter(has_majority).collect()
    }

    fn are_linked(&self, a: NodeId, b: NodeId) -> bool {
        let is_lost = self.losses.contains(&(a, b)) || self.losses.contains(&(b, a));
        !is_lost && !self.cuts.contains(&link(a, b))
    }

    fn set_loss(&mut self, directions: &[(NodeId, NodeId)], permille: u32) {
        self.losses.retain(|it| !directions.contains(it));
        if permille == 1_000 {
            self.losses.extend(directions);
        }
    }

    fn apply(&mut self, action: &Action<Target>) {
        // Without a chosen leader, the voters are interchangeable, so any of them can stand for the role.
        let leader = self.chosen.unwrap_or(NodeId(1));
        let Ok(action) = (action.clone())
            .try_map(|target| Ok::<_, std::convert::Infallible>(target.id().unwrap_or(leader)));
        match action {
            Action::Crash { node }
            | Action::Kill { node }
            | Action::Pause { node }
            | Action::LoseDisk { node } => _ = self.down.insert(node),
            Action::Restart { node } | Action::RestartEmpty { node } | Action::Resume { node } => {
                self.down.remove(&node);
            }
            Action::Campaign { node } | Action::Transfer { node } => self.chosen = Some(node),
            Action::Isolate { node } => self.cut(|a, _| a == node),
            Action::Cut { a, b } => self.cut(|from, to| (from, to) == (a, b)),
            Action::Lossy { a, b, permille } => self.set_loss(&[(a, b), (b, a)], permille),
            Action::Link(change) => {
                if let Some(permille) = change.loss_permille {
                    self.set_loss(&[(change.from, change.to)], permille);
                }
            }
            Action::CutOneWay { from, to } => self.cut(|a, b| from.contains(&a) && to.contains(&b)),
            Action::Partition { groups } => self.partition(&groups),
            Action::Mend { a, b } => {
                self.cuts.remove(&link(a, b));
                self.set_loss(&[(a, b), (b, a)], 0);
            }
            Action::Heal => {
                self.cuts.clear();
                self.losses.clear();
            }
            _ => {}
        }
    }

    fn partition(&mut self, groups: &[Vec<NodeId>]) {
        let is_unlisted = |id: NodeId| groups.iter().all(|group| !group.contains(&id));
        let is_in = |group: usize, id: NodeId| {
            group == 0 && is_unlisted(id) || groups.get(group).is_some_and(|ids| ids.contains(&id))
        };
        let count = groups.len().max(1);
        self.cuts.clear();
        self.cut(|a, b| !(0..count).any(|group| is_in(group, a) && is_in(group, b)));
    }

    /// Cuts each link for which `is_cut` holds in either direction.
    fn cut(&mut self, is_cut: impl Fn(NodeId, NodeId) -> bool) {
        for &a in &self.all {
            let others = self.all.iter().filter(|&&b| a != b && is_cut(a, b));
            self.cuts.extend(others.map(|&b| link(a, b)));
        }
    }
}

fn link(a: NodeId, b: NodeId) -> (NodeId, NodeId) {
    (a.min(b), a.max(b))
}
