//! Steps of nodes, and what follows from them for others.
//!
//! A message arrives, a timer fires or a disk is done: the node takes a step of its consensus or of its
//! replica. What it asks for beyond itself, it gets here: an entry of one leads to a step of the other, and
//! orders of the log go to the platform.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Entry, Epoch, ReplicaId};
use quorate_host as host;
use quorate_host::Report;
use quorate_raft::{Input, Message, SnapshotOutcome};

use super::World;
use crate::clients::is_client;
use crate::machine::{Applied, Command};
use crate::mutant::HostRule;
use crate::network::Parcel;
use crate::notice::NoticeKind;
use crate::pause::Waiting;
use crate::queue::NodeEvent;
use crate::scenario::action::Action;
use crate::situation::Situation;
use crate::votes::{Obstacle, RaftEvent};

impl World {
    /// A message arrives, unless it was lost, or caught by a cut, or no node is there: its node takes
    /// it, now or when it goes on. The node that it concerns, unless it is for a client.
    pub(super) fn deliver(&mut self, slot: u32) -> Option<NodeId> {
        let env = &mut self.env;
        let taken = env.network.take(slot);
        let (flight, parcel) = taken.expect("a slot is delivered once");
        let (from, to, sent) = (flight.from, flight.to, flight.sent);
        let to_node = (!is_client(to)).then_some(to);
        if flight.lost {
            return to_node;
        }
        if env.network.is_cut(from, to) {
            let kind = parcel.kind();
            env.notice(to_node, NoticeKind::Caught { from, kind });
            env.report_blocked(&parcel, Obstacle::Cut);
        } else if to_node.is_none() {
            if let Parcel::Answer { request, answer } = parcel {
                self.clients.take_answer(env, (from, to), request, answer);
            }
        } else if self.nodes[to].pause.holds_back() {
            // Taken when it goes on.
            env.report_blocked(&parcel, Obstacle::Paused);
            let parcel = Box::new(parcel);
            let message = Waiting::Message { from, sent, parcel };
            self.nodes[to].pause.hold(message);
        } else if self.nodes[to].is_up() {
            self.receive(to, (from, sent), parcel);
        } else {
            env.report_blocked(&parcel, Obstacle::Down);
        }
        to_node
    }

    /// A running node takes a message, which was sent at a time.
    #[inline]
    pub(super) fn receive(&mut self, to: NodeId, (from, sent): (NodeId, Micros), parcel: Parcel) {
        match parcel {
            Parcel::Raft(message) => self.receive_raft(to, message),
            Parcel::Snapshot { message, state } => {
                if self.nodes[to].host.is_some() || self.join_group(to) {
                    self.nodes[to].receive_snapshot(&mut self.env, *message, state);
                    self.drive(to);
                }
            }
            Parcel::Sync(message) => {
                self.env.sync_sent_at = sent;
                let (from, message) = (ReplicaId::first(from), *message);
                self.step_replica(to, quorate_replica::Input::Receive { from, message });
            }
            Parcel::Report(report) => {
                let reports = &mut self.nodes[to].reports;
                reports.record(self.env.now, *report);
            }
            Parcel::Duty { term, duty } => {
                let node = &mut self.nodes[to];
                if node.accepts_word(term, sent) {
                    node.take_duty(&mut self.env, term, duty);
                }
            }
            Parcel::Handover { term, order } => {
                self.nodes[to].take_handover(&mut self.env, (term, sent), order);
            }
            Parcel::Admissions(entries) => {
                // The leader sends these only to nodes outside the group. Such a node may still run Raft,
                // because a deposed leader has called on it, but it will never find them in its log.
                let node = &self.nodes[to];
                if node.host.is_none() || !node.mutant.breaks(HostRule::OldLogIsNotMembership) {
                    self.enter(to, &entries);
                }
            }
            Parcel::Admission(entry) => self.propose_entry(to, *entry),
            Parcel::Request(request) => {
                if let Some(input) = self.nodes[to].take_request(&mut self.env, request) {
                    self.step_raft(to, input);
                }
            }
            // Only clients get answers.
            Parcel::Answer { .. } => {}
        }
    }

    /// A message of the group. A worker that the leader has just taken in starts to take part.
    #[inline]
    fn receive_raft(&mut self, id: NodeId, message: Message) {
        if self.nodes[id].host.is_none() && !(message.body.is_from_leader() && self.join_group(id))
        {
            return self.env.report(RaftEvent::Blocked {
                message: &message,
                obstacle: Obstacle::NotJoined,
            });
        }
        self.step_raft(id, Input::Receive(message));
    }

    /// A worker starts to take part in the group, if it can.
    #[cold]
    fn join_group(&mut self, id: NodeId) -> bool {
        let node = &self.nodes[id];
        if node.has_left_group && node.mutant.breaks(HostRule::ReturningWorkerRejoins) {
            return false;
        }
        if let Err(error) = self.nodes[id].join_group(&mut self.env) {
            let text = error.to_string();
            self.env.notice(Some(id), NoticeKind::Impossible { text });
            return false;
        }
        self.step_raft(id, Input::Tick);
        true
    }

    /// A process that stood still takes the next thing that has waited for it.
    fn wake(&mut self, id: NodeId) {
        let node = &mut self.nodes[id];
        let Some(waiting) = node.pause.take() else {
            return;
        };
        node.schedule_wake(&mut self.env);
        match waiting {
            Waiting::Message { from, sent, parcel } => self.receive(id, (from, sent), *parcel),
            Waiting::Event(what) => self.do_at(id, what),
        }
    }

    /// Does what is due at a node.
    pub(super) fn do_at(&mut self, id: NodeId, what: NodeEvent) {
        match what {
            NodeEvent::RaftTimer => {
                self.nodes[id].raft_timer = Micros::MAX;
                self.step_raft(id, Input::Tick);
            }
            NodeEvent::ReplicaTimer => {
                self.nodes[id].replica_timer = Micros::MAX;
                self.step_replica(id, quorate_replica::Input::Tick);
            }
            NodeEvent::RaftSynced => self.raft_synced(id),
            NodeEvent::ReplicaSynced => {
                if let Some(input) = self.nodes[id].replica_synced(&mut self.env) {
                    self.step_replica(id, input);
                }
            }
            NodeEvent::SnapshotDeadline { to } => {
                // If it was taken over after all, the kernel knows.
                let (to, outcome) = (NodeId(to.into()), SnapshotOutcome::Failed);
                self.step_raft(id, Input::SnapshotSent { to, outcome });
            }
            NodeEvent::Wake => self.wake(id),
            NodeEvent::Boot => self.boot(id),
            NodeEvent::Restart => {
                self.act_by_itself(Action::Restart { node: id });
            }
            NodeEvent::Resume => {
                self.act_by_itself(Action::Resume { node: id });
            }
        }
    }

    fn raft_synced(&mut self, id: NodeId) {
        let Some(synced) = self.nodes[id].raft_disk.sync() else {
            return;
        };
        if let Some(io) = synced.io {
            let (consensus, ledger) = self.env.consensus();
            consensus.synced(ledger, id, io);
        }
        if let Some(index) = synced.compacted {
            self.env.observer.consensus.compacted(id, index);
            self.forget_executions();
        }
        let is_installed = self.nodes[id].install_state(&mut self.env, synced);
        self.nodes[id].tell_host(&mut self.env, host::Input::Stored(synced.job));
        if is_installed {
            self.feed_replica(id);
        }
        self.drive(id);
    }

    /// No node starts from before its last snapshot, so none executes again what lies before all of
    /// them. Nothing is kept for one that is far behind.
    fn forget_executions(&mut self) {
        // A node's latest snapshot may not be in its journal yet, and then it restarts from an earlier one.
        let members = self.nodes.iter().filter(|node| node.host.is_some());
        let oldest = members.map(|node| node.raft_disk.durable().oldest_snapshot());
        let forgotten = self.env.observer.consensus.forgotten_index();
        let oldest = oldest.min().unwrap_or(0).max(forgotten);
        self.env.observer.clients.executions.forget(oldest);
    }

    /// Takes a step of a node's consensus, and does what follows from it.
    pub(super) fn step_raft(&mut self, id: NodeId, input: Input) {
        if self.nodes[id].step_raft(&mut self.env, input) {
            self.drive(id);
        }
    }

    /// Carries out what a node's host asks for.
    fn drive(&mut self, id: NodeId) {
        while let Some(last_index) = self.nodes[id].drive(&mut self.env) {
            self.apply(id, last_index);
        }
    }

    /// Proposes a command at a node. If that does not know where to pass it on to, it is lost: the node
    /// that wants something proposes it again.
    pub(super) fn propose(&mut self, id: NodeId, command: &Command) {
        if self.nodes[id].knows_leader() {
            let payload = command.encode();
            self.step_raft(id, Input::Propose { payload });
        }
    }

    /// Applies committed entries at a node, and does what they ask for.
    fn apply(&mut self, id: NodeId, last_index: u64) {
        let (env, node) = (&mut self.env, &mut self.nodes[id]);
        let commands = node.apply(env, node.machine.applied_index() + 1..last_index + 1);
        let entries = Vec::new();
        node.tell_host(
            env,
            host::Input::Report(Report::Applied {
                last_index,
                entries,
            }),
        );
        for (index, term, applied) in commands {
            self.follow_up(id, (index, term), applied);
        }
    }

    fn follow_up(&mut self, id: NodeId, (index, term): (u64, u64), applied: Applied) {
        let (env, nodes) = (&mut self.env, &mut self.nodes);
        match applied {
            Applied::Nothing => {}
            Applied::Client {
                client,
                request,
                answer,
                ..
            } => nodes[id].answer_write(env, (client, request), answer),
            Applied::Replicas => self.feed_replica(id),
            Applied::Admitted {
                node,
                returns,
                reopens,
            } => {
                if !nodes[id].mutant.breaks(HostRule::OldLogIsNotMembership) {
                    nodes[id].reports.expect_from(env.now, node);
                }
                if returns {
                    env.situations.insert(Situation::ReplicaReadmitted);
                }
                if reopens {
                    env.situations.insert(Situation::ReplicaReopened);
                }
                self.feed_replica(id);
            }
            Applied::Scaling {
                scaling,
                sizes,
                boot,
            } => {
                let by = (id, index, term);
                self.platform
                    .scale(env, nodes, by, (&scaling.orders, &sizes, &boot));
                self.scaled(id, &scaling);
            }
            Applied::Stop { worker } => {
                nodes[id].reports.forget(worker);
                self.platform.stop(env, nodes, (id, index), worker);
                self.check_open_order(id);
            }
        }
    }

    /// Takes a step of a node's replica, and proposes the entries that it wants in the membership log.
    pub(super) fn step_replica(&mut self, id: NodeId, input: quorate_replica::Input) {
        let Some(entries) = self.nodes[id].step_replica(&mut self.env, input) else {
            return;
        };
        for entry in entries {
            if self.nodes[id].may_append(&entry) {
                self.propose_entry(id, entry);
            }
        }
        self.nodes[id].arm_replica_timer(&mut self.env);
    }

    /// An entry that a replica wants in the membership log. Its node proposes it, or passes it on to
    /// one that can.
    fn propose_entry(&mut self, id: NodeId, entry: Entry) {
        let node = &self.nodes[id];
        if node.knows_leader() {
            let voters = self.env.scenario.voters;
            if node.is_welcome(&entry, voters) && node.may_append(&entry) {
                self.propose(id, &Command::Replicas(entry));
            }
            return;
        }
        let through = self.clients.draw_voter();
        if through != id && node.host.is_none() {
            let parcel = Parcel::Admission(Box::new(entry));
            self.env.send(id, through, parcel);
        }
    }

    /// Gives a replica the entries of the membership log that its node has applied and it has not had.
    pub(super) fn feed_replica(&mut self, id: NodeId) {
        let node = &self.nodes[id];
        let entries = node.machine.admissions_above(node.entered).to_vec();
        self.enter(id, &entries);
    }

    /// Gives a replica entries of the membership log, in order.
    fn enter(&mut self, id: NodeId, entries: &[(Epoch, Arc<Entry>)]) {
        for (index, entry) in entries {
            if let Some(input) = self.nodes[id].enter(*index, entry) {
                self.step_replica(id, input);
                self.nodes[id].observe_change(&mut self.env, Vec::new(), &[]);
            }
        }
    }
}
