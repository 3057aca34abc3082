//! The event loop of the simulation.
//!
//! Real threads and clocks make failures impossible to reproduce, so everything here is a timed event in one queue. The
//! loop takes the next event, steps the real kernel on the affected node, turns the effects into further events, and
//! runs the observer's checks. Two runs of one scenario are identical, event by event.

use std::sync::Arc;

use quorate_autoscale::Rule;
use quorate_base::{Micros, NodeId};

use super::{World, reach};
use crate::action_error::ActionError;
use crate::environment::SERVE_INTERVAL;
use crate::network::Parcel;
use crate::node::Node;
use crate::notice::NoticeKind;
use crate::pause::Waiting;
use crate::queue::{Event, NodeEvent, RandomFault};
use crate::scenario::action::Action;

impl World {
    /// Starts the voters, and schedules the first of each periodic event.
    pub(super) fn begin(&mut self) {
        let scenario = Arc::clone(&self.env.scenario);
        for id in scenario.node_ids() {
            self.nodes[id].note_drift(&mut self.env);
        }
        for id in scenario.voter_ids() {
            self.start_process(id)
                .expect("a checked scenario and an empty disk make a valid start");
        }
        let env = &mut self.env;
        env.schedule_in(SERVE_INTERVAL, Event::Serve);
        env.schedule_in(scenario.service.report_interval, Event::Report);
        env.schedule_in(scenario.autoscale.evaluation_interval(), Event::Evaluate);
        if scenario.sets.prune.interval > Micros::ZERO {
            env.schedule_in(scenario.sets.prune.interval, Event::Prune);
        }
        self.clients.schedule(env, Event::ClientOperation);
        self.clients.schedule(env, Event::SetOperation);
        self.clients.schedule(env, Event::Replacement);
        for kind in RandomFault::ALL {
            self.random_faults.schedule(env, kind);
        }
        self.fill_set();
    }

    /// Advances the simulation by processing its next event. Returns `false` if there is none before the end of the
    /// scenario.
    pub fn step(&mut self) -> bool {
        self.step_until(Micros::MAX)
    }

    /// Processes the next event, unless it is later than `until`. [`next_time`](Self::next_time) cannot tell that,
    /// because it may be the time of a cancelled timer.
    #[inline]
    pub fn step_until(&mut self, until: Micros) -> bool {
        self.step_with(until, None)
    }

    /// Like [`step_until`](Self::step_until). If the policy [needs a rule](crate::Scenario::for_rule), `rule` answers
    /// in place of the recorded answers, and is recorded itself.
    #[inline]
    pub fn step_with(&mut self, until: Micros, rule: Option<&mut Rule<'_>>) -> bool {
        while let Some(at) = self.next_time().filter(|&at| at <= until) {
            self.env.now = at;
            let event = if self.actions.next_at().is_some_and(|due| due <= at) {
                Event::Action
            } else {
                let next = self.env.queue.pop();
                next.expect("there is a next time, so there is an event")
            };
            if !self.is_stale(event) {
                self.process(event, rule);
                return true;
            }
        }
        false
    }

    /// Handles an event, adds it to the digest, and reports any violations that it caused.
    fn process(&mut self, event: Event, rule: Option<&mut Rule<'_>>) {
        self.env.events += 1;
        self.last_event = self.env.now;
        self.env.observer.advance(self.env.now);
        let node = self.dispatch(event, rule);
        self.absorb(event, node);
        if let Some(node) = node
            && self.latest_write().is_some()
        {
            self.follow_writes(node);
        }
        self.env.report_violations();
    }

    /// Returns whether an event is obsolete, such as a timer that was reset or an event for a process that has crashed.
    /// A stale event is skipped and not counted.
    pub(super) fn is_stale(&self, event: Event) -> bool {
        match event {
            Event::Node {
                node,
                generation,
                what,
            } => {
                let node = &self.nodes[node];
                node.generation != generation || node.is_stale(self.env.now, what)
            }
            Event::EndRandomPartition { count } => self.random_faults.is_replaced(count),
            Event::ClientTimer(attempt) => !self.clients.is_awaited(attempt),
            _ => false,
        }
    }

    /// Passes an event to its handler. Returns the affected node, if there is one.
    fn dispatch(&mut self, event: Event, rule: Option<&mut Rule<'_>>) -> Option<NodeId> {
        let env = &mut self.env;
        match event {
            Event::Deliver { slot } => return self.deliver(slot),
            Event::Node { node, what, .. } => {
                if what.is_deferred_by_pause() && self.nodes[node].pause.holds_back() {
                    self.nodes[node].pause.hold(Waiting::Event(what));
                } else {
                    self.handle_node_event(node, what);
                }
                return Some(node);
            }
            Event::Action => return self.do_next_action(),
            Event::RandomFault(kind) => return self.do_random_fault(kind),
            Event::EndRandomPartition { .. } => {
                return self.apply_action(Action::Partition { groups: Vec::new() });
            }
            Event::Serve => self.serve(),
            Event::Report => self.report(),
            Event::Evaluate => self.evaluate(rule),
            Event::Prune => self.prune_all(),
            Event::ClientOperation => self.clients.begin_random_operation(env),
            Event::ClientTimer(attempt) => self.clients.time_out(env, attempt),
            Event::Replacement => return self.replace_element(),
            Event::SetOperation => {
                if let Some((node, mutation)) = self.clients.draw_change(env, &self.nodes) {
                    self.step_replica(node, quorate_replica::Input::Mutate(mutation));
                }
            }
        }
        None
    }

    /// Runs the work that is due once a second: liveness checks, the leaders' duties, and serving the load.
    fn serve(&mut self) {
        self.env.schedule_in(SERVE_INTERVAL, Event::Serve);
        reach::observe(&mut self.env, &self.nodes);
        self.activity.check(&self.env, &self.nodes, &self.clients);
        reach::observe_leadership(&mut self.env, &self.actions);
        let orders = &self.platform.orders;
        self.progress.check(&mut self.env, &self.nodes, orders);
        self.run_leaders();
        let load = self.load();
        self.platform.serve(&self.env, &mut self.nodes, load);
        self.show_to_watcher();
    }

    /// Sends each node's report to every node that may become the leader.
    fn report(&mut self) {
        let scenario = Arc::clone(&self.env.scenario);
        self.env
            .schedule_in(scenario.service.report_interval, Event::Report);
        let may_lead =
            |node: &&Node| node.host.is_some() || node.id.0 <= u64::from(scenario.voters);
        let listeners: Vec<NodeId> = self
            .nodes
            .iter()
            .filter(may_lead)
            .map(|node| node.id)
            .collect();
        for from in scenario.node_ids() {
            let Some(report) = self.nodes[from].report(&scenario.service) else {
                continue;
            };
            for &to in &listeners {
                if to == from {
                    let reports = &mut self.nodes[to].reports;
                    reports.record(self.env.now, report.clone());
                } else {
                    let parcel = Parcel::Report(Box::new(report.clone()));
                    self.env.send(from, to, parcel);
                }
            }
        }
        // The observer needs the send time of the oldest message that is in flight or queued at a paused node.
        let held = self.nodes.iter().filter_map(|node| node.pause.oldest());
        let oldest = held.chain(self.env.network.oldest()).min();
        let sets = &mut self.env.observer.sets;
        sets.in_flight_since(oldest.unwrap_or(self.env.now));
    }

    fn prune_all(&mut self) {
        let scenario = Arc::clone(&self.env.scenario);
        self.env
            .schedule_in(scenario.sets.prune.interval, Event::Prune);
        for id in scenario.node_ids() {
            self.step_replica(id, quorate_replica::Input::Prune);
        }
    }

    /// Adds an event to the run's digest, together with the resulting state of the affected node.
    fn absorb(&mut self, event: Event, node: Option<NodeId>) {
        let mut fields = [0; 6];
        fields[0] = tag(event);
        if let Some(id) = node {
            let node = &self.nodes[id];
            fields[1] = id.0;
            if let Some(raft) = node.raft() {
                let hash = raft.log().last_prefix_hash();
                fields[2] = raft.term() << 2 | raft.role() as u64;
                fields[3] = raft.commit_index();
                fields[4] = u64::try_from(hash >> 64).unwrap_or(0) ^ raft.stable_index();
            }
            if let Some(replica) = &node.replica {
                fields[5] = replica.store().live_hash();
            }
        }
        self.digest.absorb(self.env.now, fields);
    }

    /// Starts a process from its disks and takes its first step. If the disks hold an invalid state, the process stays
    /// down.
    pub(super) fn start_process(&mut self, id: NodeId) -> Result<(), ActionError> {
        self.nodes[id].start(&mut self.env)?;
        self.reconnect(id);
        // The first tick replays the committed entries and sets the timer.
        self.step_raft(id, quorate_raft::Input::Tick);
        self.feed_replica(id);
        self.nodes[id].arm_timers(&mut self.env);
        Ok(())
    }

    /// Starts a worker that has finished booting.
    pub(super) fn boot(&mut self, id: NodeId) {
        self.platform.orders.booted(self.env.now, id);
        let kind = match self.start_process(id) {
            Ok(()) => NoticeKind::Ready,
            Err(error) => {
                let text = error.to_string();
                NoticeKind::Impossible { text }
            }
        };
        self.env.notice(Some(id), kind);
    }
}

/// Returns the number that represents an event's kind in the digest. Changing a number changes every digest.
fn tag(event: Event) -> u64 {
    match event {
        Event::Deliver { .. } => 1,
        Event::Node { what, .. } => match what {
            NodeEvent::RaftTimer => 2,
            NodeEvent::ReplicaTimer => 3,
            NodeEvent::RaftSynced => 4,
            NodeEvent::ReplicaSynced => 5,
            NodeEvent::Boot => 6,
            NodeEvent::Wake => 14,
            NodeEvent::Restart => 16,
            NodeEvent::Resume => 17,
            NodeEvent::SnapshotDeadline { .. } => 20,
        },
        Event::Serve => 7,
        Event::Report => 8,
        Event::Evaluate => 9,
        Event::Prune => 10,
        Event::ClientOperation => 11,
        Event::SetOperation => 12,
        Event::Action => 13,
        Event::RandomFault(_) => 15,
        Event::EndRandomPartition { .. } => 18,
        Event::ClientTimer(_) => 19,
        Event::Replacement => 21,
    }
}
