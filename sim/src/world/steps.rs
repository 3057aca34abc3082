//! Steps nodes, and routes the effects that reach beyond one component.
//!
//! When a message arrives, a timer fires or a disk write completes, a node steps its Raft instance or its replica. This
//! module passes membership entries between the two, and passes committed orders to the platform.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Entry, Epoch};
use quorate_host as host;
use quorate_host::Report;
use quorate_raft::{Input, Message, SnapshotOutcome};

use super::World;
use super::platform::ScalingEntry;
use crate::clients::is_client;
use crate::machine::{Applied, Command};
use crate::mutant::HostBug;
use crate::network::Parcel;
use crate::node::AppliedEntry;
use crate::notice::NoticeKind;
use crate::pause::Waiting;
use crate::queue::NodeEvent;
use crate::scenario::action::Action;
use crate::situation::Situation;
use crate::votes::{Obstacle, RaftEvent};

impl World {
    /// Delivers a message, unless it was lost, its link is cut, or its node is down. A paused node queues the message.
    /// Returns the recipient, or `None` if that is a client.
    pub(super) fn deliver(&mut self, slot: u32) -> Option<NodeId> {
        let env = &mut self.env;
        let taken = env.network.take(slot);
        let (flight, parcel) = taken.expect("a slot is delivered once");
        let (from, to, sent) = (flight.from, flight.to, flight.sent);
        let to_node = (!is_client(to)).then_some(to);
        if flight.lost {
            self.repeat_close((from, to), &parcel);
            return to_node;
        }
        if env.network.is_cut(from, to) {
            let kind = parcel.kind();
            env.notice(to_node, NoticeKind::Caught { from, kind });
            env.report_blocked(&parcel, Obstacle::Cut);
            self.repeat_close((from, to), &parcel);
        } else if to_node.is_none() {
            if let Parcel::Answer { request, answer } = parcel {
                self.clients.take_answer(env, (from, to), request, answer);
            }
        } else if self.nodes[to].pause.holds_back() {
            // The node handles the message when it resumes.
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

    /// Handles a message at a running node.
    #[inline]
    pub(super) fn receive(&mut self, to: NodeId, (from, sent): (NodeId, Micros), parcel: Parcel) {
        if let Some(tally) = &mut self.env.tally {
            tally.received(to, &parcel);
        }
        match parcel {
            Parcel::Raft(message) => self.receive_raft(to, message),
            Parcel::Snapshot { message, state } => {
                if self.nodes[to].host.is_some() || self.join_group(to) {
                    self.nodes[to].receive_snapshot(&mut self.env, *message, state);
                    self.drive(to);
                }
            }
            // The message of a stopped worker must not pass for one of its successor.
            Parcel::Sync(_) if Some(sent) <= self.nodes[from].last_scaled_in => {}
            Parcel::Sync(message) => {
                self.env.sync_sent_at = sent;
                let (from, message) = (self.nodes[from].replica_id(), *message);
                self.step_replica(to, quorate_replica::Input::Receive { from, message });
            }
            Parcel::Report(report) => {
                let reports = &mut self.nodes[to].reports;
                reports.record(self.env.now, *report);
            }
            Parcel::Duty { term, duty } => {
                let node = &mut self.nodes[to];
                if node.accept_instruction(term, sent) {
                    node.follow_instruction(&mut self.env, term, duty);
                }
            }
            Parcel::Handover { term, order } => {
                self.nodes[to].take_handover(&mut self.env, (term, sent), order);
            }
            Parcel::Admissions(entries) => {
                // The leader sends these only to nodes outside the group. Such a node may still run Raft, because a
                // deposed leader has contacted it, but it will never find these entries in its log.
                let node = &self.nodes[to];
                if node.mutant.injects(HostBug::TakesOldLogForMembership) && node.host.is_some() {
                    return;
                }
                self.pass_membership_entries(to, &entries);
            }
            Parcel::Admission(entry) => self.propose_entry(to, *entry),
            Parcel::Close { .. } => self.receive_close(to, from),
            Parcel::Request(request) => {
                if let Some(input) = self.nodes[to].take_request(&mut self.env, request) {
                    self.step_raft(to, input);
                }
            }
            // Only clients get answers.
            Parcel::Answer { .. } => {}
        }
    }

    /// Handles a Raft message. A worker outside the group joins it when a leader first contacts it.
    #[inline]
    fn receive_raft(&mut self, id: NodeId, message: Message) {
        let is_member =
            self.nodes[id].host.is_some() || (message.body.is_from_leader() && self.join_group(id));
        if !is_member {
            return self.env.report(RaftEvent::Blocked {
                message: &message,
                obstacle: Obstacle::NotJoined,
            });
        }
        self.step_raft(id, Input::Receive(message));
    }

    /// Starts Raft on a worker. Returns whether that succeeded.
    #[cold]
    fn join_group(&mut self, id: NodeId) -> bool {
        let node = &self.nodes[id];
        if node.has_left_group && node.mutant.injects(HostBug::ReturningWorkerStaysOut) {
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

    /// Handles the next input that was queued while a node was paused.
    fn wake(&mut self, id: NodeId) {
        let node = &mut self.nodes[id];
        let Some(waiting) = node.pause.take() else {
            return;
        };
        node.schedule_wake(&mut self.env);
        match waiting {
            Waiting::Message { from, sent, parcel } => self.receive(id, (from, sent), *parcel),
            Waiting::Event(what) => self.handle_node_event(id, what),
        }
    }

    /// Handles a timer, a completed disk write or another event of one node.
    pub(super) fn handle_node_event(&mut self, id: NodeId, what: NodeEvent) {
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
                // The kernel ignores this failure if the peer has installed the snapshot in the meantime.
                let (to, outcome) = (NodeId(to.into()), SnapshotOutcome::Failed);
                self.step_raft(id, Input::SnapshotSent { to, outcome });
            }
            NodeEvent::Wake => self.wake(id),
            NodeEvent::Boot => self.boot(id),
            NodeEvent::Restart => {
                self.apply_action(Action::Restart { node: id });
            }
            NodeEvent::Resume => {
                self.apply_action(Action::Resume { node: id });
            }
        }
    }

    /// Completes the oldest write on a node's Raft disk, and tells the observer and the host.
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

    /// Discards the observer's records of commands before the oldest snapshot of any member. No node restarts from an
    /// earlier index, so none executes them again. Records are not kept for a node that is far behind.
    fn forget_executions(&mut self) {
        // A node's latest snapshot may not be in its journal yet, and then it restarts from an earlier one.
        let members = self.nodes.iter().filter(|node| node.host.is_some());
        let snapshots = members.map(|node| node.raft_disk.durable().oldest_snapshot());
        let forgotten = self.env.observer.consensus.forgotten_index();
        let oldest = snapshots.min().unwrap_or(0).max(forgotten);
        self.env.observer.clients.executions.forget(oldest);
    }

    /// Steps a node's Raft instance, and carries out the effects.
    pub(super) fn step_raft(&mut self, id: NodeId, input: Input) {
        if self.nodes[id].step_raft(&mut self.env, input) {
            self.drive(id);
        }
    }

    /// Carries out the outputs of a node's host, and applies the entries that it commits.
    fn drive(&mut self, id: NodeId) {
        while let Some(last_index) = self.nodes[id].drive(&mut self.env) {
            self.apply(id, last_index);
        }
        self.report_missed_peers(id);
    }

    /// Proposes a command at a node. The command is dropped if the node knows no leader, so the caller must retry.
    pub(super) fn propose(&mut self, id: NodeId, command: &Command) {
        if self.nodes[id].knows_leader() {
            let payload = command.encode();
            self.step_raft(id, Input::Propose { payload });
        }
    }

    /// Applies a node's committed entries up to `last_index`, and carries out their effects.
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
        for entry in commands {
            self.follow_up(id, entry);
        }
    }

    /// Carries out the effects of an entry that node `id` has applied.
    fn follow_up(&mut self, id: NodeId, entry: AppliedEntry) {
        let AppliedEntry {
            index,
            term,
            applied,
        } = entry;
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
                if !nodes[id].mutant.injects(HostBug::TakesOldLogForMembership) {
                    nodes[id].reports.expect_from(env.now, node);
                }
                if returns {
                    env.situations.insert(Situation::ReplicaReadmitted);
                }
                if reopens && nodes.has_unshared_events(node) {
                    env.situations.insert(Situation::ReplicaReopened);
                }
                self.feed_replica(id);
            }
            Applied::Scaling {
                scaling,
                sizes,
                boot,
                reserved,
            } => {
                let entry = ScalingEntry {
                    applied_by: id,
                    index,
                    term,
                    effects: &scaling.orders,
                    sizes: &sizes,
                    boot: &boot,
                    reserved: &reserved,
                };
                self.platform.scale(env, nodes, &entry);
                self.on_scaling_applied(id, &scaling);
            }
            Applied::Stop {
                worker,
                boots_again,
            } => {
                nodes[id].reports.forget(worker);
                self.platform
                    .stop(env, nodes, (id, index), worker, boots_again);
                self.check_open_order(id);
            }
        }
    }

    /// Steps a node's replica, and proposes the membership entries that it requests.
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

    /// Proposes a replica's membership entry. A node outside the Raft group forwards it to a random voter instead.
    fn propose_entry(&mut self, id: NodeId, entry: Entry) {
        let node = &self.nodes[id];
        if node.knows_leader() {
            if node.may_admit(&entry, &self.env.scenario) && node.may_append(&entry) {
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

    /// Passes the membership entries that a node has newly applied to its replica.
    pub(super) fn feed_replica(&mut self, id: NodeId) {
        let node = &self.nodes[id];
        let entries = node.machine.admissions_above(node.entered).to_vec();
        self.pass_membership_entries(id, &entries);
    }

    /// Passes membership entries to a node's replica, in order.
    fn pass_membership_entries(&mut self, id: NodeId, entries: &[(Epoch, Arc<Entry>)]) {
        for (index, entry) in entries {
            if let Some(input) = self.nodes[id].membership_input(*index, entry) {
                self.step_replica(id, input);
                // The entry changes only the membership table, so no path is touched and no event removed.
                self.nodes[id].observe_change(&mut self.env, &[], &[]);
            }
        }
    }
}
