//! Validates and applies actions: the faults and operations that a scenario or a user injects.

use quorate_base::{Micros, NodeId};
use quorate_crdt::PruneOptions;
use quorate_raft::Input;

use super::{World, reach};
use crate::action_error::ActionError;
use crate::environment::Environment;
use crate::machine::Operation;
use crate::node::Node;
use crate::notice::NoticeKind;
use crate::queue::RandomFault;
use crate::scenario::action::{Action, LinkChange};
use crate::situation::Situation;
use crate::values::{self, element_path};

impl World {
    /// Checks whether an action can be applied now, without applying it.
    ///
    /// # Errors
    ///
    /// Fails if the action is invalid for the scenario, or impossible in the node's current state.
    pub(crate) fn check_action(&self, action: &Action) -> Result<(), ActionError> {
        self.env
            .scenario
            .check_action(&action.clone().into())
            .map_err(ActionError::Unknown)?;
        let node = action.node().map(|id| &self.nodes[id]);
        node.map_or(Ok(()), |node| check_at_node(node, action))
    }

    /// Applies an action now, or returns why that is impossible.
    fn try_action(&mut self, action: &Action) -> Result<(), ActionError> {
        self.check_action(action)?;
        let (env, nodes) = (&mut self.env, &mut self.nodes);
        // The liveness checks relax after a disturbance, and these actions cause none.
        match *action {
            Action::PruneAll => self.prune_everything(),
            Action::Write { node } => self.write(node),
            // `load` reads these from the list of actions.
            Action::SetLoad { .. } | Action::Spike { .. } => {}
            Action::ElectionTimeout { node, timeout } => {
                nodes[node].set_election_timeout(env, timeout);
            }
            Action::DelaySync { node, by } => nodes[node].delay_sync(env, by),
            _ => self.disturb(action)?,
        }
        Ok(())
    }

    /// Applies a validated action that may disturb the cluster, and tells the liveness checks about it.
    fn disturb(&mut self, action: &Action) -> Result<(), ActionError> {
        let (env, nodes) = (&mut self.env, &mut self.nodes);
        match action {
            Action::Crash { node } => nodes[*node].crash(env),
            Action::Kill { node } => self.kill(*node),
            Action::Restart { node } => self.start_process(*node)?,
            Action::RestartEmpty { node } => {
                nodes[*node].replace_disks(env);
                self.start_process(*node)?;
            }
            Action::LoseDisk { node } => {
                let node = &mut nodes[*node];
                if node.is_up() {
                    node.crash(env);
                }
                node.replace_disks(env);
            }
            Action::Pause { node } => nodes[*node].pause.begin(),
            Action::Resume { node } => nodes[*node].resume(env),
            Action::Disk(change) => {
                let disk = &mut nodes[change.node].disk;
                *disk = change.applied_to(disk);
            }
            Action::MendDisk { node } => nodes[*node].disk = env.scenario.disk,
            Action::Drift { node, ppm } => nodes[*node].drift(env, *ppm),
            Action::Jump { node, by } => nodes[*node].jump(env, *by),
            Action::Campaign { node } => {
                env.observer.consensus.election_asked(env.now);
                self.step_raft(*node, Input::Campaign);
            }
            Action::Transfer { node } => self.transfer(*node),
            Action::Put { node, key, value } => {
                let (key, value) = (*key, *value);
                let operation = Operation::Put { key, value };
                self.clients.operate(env, *node, operation);
            }
            Action::Get { node, key } => {
                let operation = Operation::Get { key: *key };
                self.clients.operate(env, *node, operation);
            }
            Action::Add { node, element } => {
                self.step_replica(*node, quorate_replica::Input::Mutate(values::add(element)));
            }
            Action::Remove { node, element } => {
                self.step_replica(
                    *node,
                    quorate_replica::Input::Mutate(values::remove(element)),
                );
            }
            Action::Prune { node } => self.step_replica(*node, quorate_replica::Input::Prune),
            _ => change_network(env, action),
        }
        self.disturbances += 1;
        reach::note_disturbance(&mut self.env, &self.nodes);
        self.progress.note_fault(&self.env, &self.nodes);
        if self.running() == 0 {
            self.env.situations.insert(Situation::AllNodesDown);
        }
        Ok(())
    }

    /// Applies the scenario's next action. Returns the affected node.
    pub(super) fn do_next_action(&mut self) -> Option<NodeId> {
        match self.actions.take(self.leader()) {
            Ok(action) => {
                let action = self.with_first_group(action);
                let node = action.node();
                if let Err(text) = self.apply_and_log(action) {
                    self.actions.skipped.push((self.env.now, text));
                }
                node
            }
            Err(text) => {
                self.actions.skipped.push((self.env.now, text.clone()));
                self.env.notice(None, NoticeKind::Impossible { text });
                None
            }
        }
    }

    /// Applies an action and logs it. An impossible action is only logged. Returns the affected node.
    pub(super) fn apply_action(&mut self, action: Action) -> Option<NodeId> {
        let node = action.node();
        // A random fault, or the end of one, is often impossible. That is no mistake in the scenario.
        self.apply_and_log(action).ok();
        node
    }

    /// Applies an action and logs it. Fails with the reason if the action is impossible.
    fn apply_and_log(&mut self, action: Action) -> Result<(), String> {
        let node = action.node();
        let result = self.try_action(&action);
        let result = result.map_err(|error| format!("{action}: {error}"));
        let kind = match result.clone() {
            Ok(()) => NoticeKind::Acted { action },
            Err(text) => NoticeKind::Impossible { text },
        };
        self.env.notice(node, kind);
        self.show_to_watcher();
        result
    }

    /// Injects a random fault, and schedules its end and the next fault of its kind.
    pub(super) fn do_random_fault(&mut self, kind: RandomFault) -> Option<NodeId> {
        let env = &mut self.env;
        self.random_faults.schedule(env, kind);
        let action = (self.random_faults).draw(&env.scenario, &self.nodes, kind)?;
        let node = self.apply_action(action.clone());
        let generation = node.map_or(0, |id| self.nodes[id].generation);
        let env = &mut self.env;
        self.random_faults.schedule_end(env, &action, generation);
        node
    }

    /// Lists the nodes of a partition's first group if the scenario leaves it empty, so that the history shows both
    /// sides.
    fn with_first_group(&self, mut action: Action) -> Action {
        if let Action::Partition { groups } = &mut action
            && groups.first().is_some_and(Vec::is_empty)
        {
            let listed = groups.concat();
            let present = self
                .nodes
                .iter()
                .filter(|node| node.is_up() || node.is_crashed());
            groups[0].extend(
                present
                    .map(|node| node.id)
                    .filter(|id| !listed.contains(id)),
            );
        }
        action
    }

    /// Makes every replica prune now, ignoring the configured age and count thresholds.
    fn prune_everything(&mut self) {
        let usual = self.env.scenario.prune_options();
        let forced = PruneOptions {
            stability_threshold: Micros::ZERO,
            max_tombstones: 0,
            ..usual.clone()
        };
        self.env.is_pruning_forced = true;
        for id in self.env.scenario.node_ids() {
            let set_options = |world: &mut Self, options: &PruneOptions| {
                if let Some(replica) = &mut world.nodes[id].replica {
                    replica.replace_prune_options(options.clone());
                }
            };
            set_options(self, &forced);
            self.step_replica(id, quorate_replica::Input::Prune);
            set_options(self, &usual);
        }
        self.env.is_pruning_forced = false;
    }

    /// Asks the leader, if there is one, to transfer its leadership to `to`.
    fn transfer(&mut self, to: NodeId) {
        let Some(leader) = self.leader().filter(|leader| *leader != to) else {
            return;
        };
        let is_healthy = reach::can_take_over(&self.env, &self.nodes[to]);
        let consensus = &mut self.env.observer.consensus;
        let is_uncontested = !consensus.is_election_asked(self.env.now);
        consensus.election_asked(self.env.now);
        // The observer expects `to` to win only if it is healthy and no other requested election competes.
        if is_healthy && is_uncontested {
            consensus.asked_to_lead(self.env.now, to);
        }
        self.step_raft(leader, Input::TransferLeadership { to });
    }
}

/// Checks that the state of `node` permits an action.
fn check_at_node(node: &Node, action: &Action) -> Result<(), ActionError> {
    let id = node.id;
    let require = |holds: bool, error| if holds { Ok(()) } else { Err(error) };
    let takes_steps = || {
        require(node.is_up(), ActionError::NotRunning(id))?;
        require(node.can_step(), ActionError::Paused(id))
    };
    // A draining worker has already reported its events, so a further change would be lost when it leaves.
    let takes_changes = || {
        takes_steps()?;
        let text = format!("{id} is draining and accepts no changes");
        require(node.is_ready(), ActionError::Unknown(text))
    };
    match action {
        Action::Crash { .. }
        | Action::Kill { .. }
        | Action::ElectionTimeout { .. }
        | Action::DelaySync { .. } => require(node.is_up(), ActionError::NotRunning(id)),
        Action::Pause { .. }
        | Action::Campaign { .. }
        | Action::Transfer { .. }
        | Action::Prune { .. } => takes_steps(),
        Action::Write { .. } => {
            takes_steps()?;
            require(node.leads(), ActionError::NotLeader(id))
        }
        Action::Add { .. } => takes_changes(),
        Action::Resume { .. } => require(node.pause.is_paused(), ActionError::NotPaused(id)),
        Action::Restart { .. } | Action::RestartEmpty { .. } => {
            require(node.is_crashed(), ActionError::NotCrashed(id))
        }
        Action::LoseDisk { .. } => {
            let has_disk = node.is_up() || node.is_crashed();
            require(has_disk, ActionError::NotRunning(id))
        }
        Action::Put { .. } | Action::Get { .. } => {
            takes_steps()?;
            require(node.knows_leader(), ActionError::NoLeader(id))
        }
        Action::Remove { element, .. } => {
            takes_changes()?;
            let (replica, path) = (node.replica.as_ref(), element_path(element));
            let is_there = replica.is_some_and(|replica| replica.store().is_live_under(&path));
            require(is_there, ActionError::NotThere(id))
        }
        _ => Ok(()),
    }
}

/// Applies an action that changes network links.
fn change_network(env: &mut Environment, action: &Action) {
    let network = &mut env.network;
    match action {
        Action::Isolate { node } => {
            let all: Vec<NodeId> = env.scenario.node_ids().collect();
            network.cut_between(&[*node], &all);
            network.cut_between(&all, &[*node]);
        }
        Action::Partition { groups } => network.partition(groups),
        Action::Cut { a, b } => {
            network.cut(*a, *b);
            network.cut(*b, *a);
        }
        Action::CutOneWay { from, to } => network.cut_between(from, to),
        Action::Mend { a, b } => network.mend(*a, *b),
        Action::Lossy { a, b, permille } => {
            for (from, to) in [(*a, *b), (*b, *a)] {
                let change = LinkChange {
                    loss_permille: Some(*permille),
                    ..LinkChange::between(from, to)
                };
                network.change(from, to, &change);
            }
        }
        Action::Link(change) => network.change(change.from, change.to, change),
        Action::Heal => network.heal(),
        _ => {}
    }
}
