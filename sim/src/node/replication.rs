//! Steps a node's CRDT replica, and turns its effects into disk writes, messages and membership entries.

use std::sync::Arc;
use std::vec::Drain;

use quorate_base::NodeId;
use quorate_crdt::{Dot, Entry, Epoch, Event as SetEvent, MergeReport, Path};
use quorate_replica::{Effects, Envelope, Input, Replica};

use super::{FRESH, Node};
use crate::change::Change;
use crate::environment::Environment;
use crate::machine::WorkerState;
use crate::network::Parcel;
use crate::notice::NoticeKind;
use crate::queue::NodeEvent;
use crate::scenario::Scenario;
use crate::sets::{Before, Step};
use crate::situation::Situation;
use crate::values::{counter_path, element_of, is_register};

impl Node {
    /// Steps the replica, and carries out its writes and sends. Returns the membership entries that it wants proposed.
    /// Returns `None`, and changes nothing, if the node is down or paused or the replica rejects the input.
    pub(crate) fn step_replica(
        &mut self,
        env: &mut Environment,
        input: Input,
    ) -> Option<Vec<Entry>> {
        let from = match &input {
            Input::Receive { from, .. } => Some(from.node),
            _ => None,
        };
        let now = self.clock.local(env.now);
        let replica = self.replica.as_mut().filter(|_| !self.pause.is_paused())?;
        // The page's recorders compare the store before and after the step. A run without them copies nothing.
        let activity = env.set_activity.as_ref();
        let is_watched =
            activity.is_some_and(|activity| activity.wants_merge(env.now, replica.store()));
        let before = is_watched.then(|| Before::of(replica.store(), &input));
        let tombstones_before = env
            .watcher
            .as_ref()
            .map(|_| replica.store().size().tombstones);
        let effects = env.accepted(self.id, replica.step(now, input))?;
        // Fast path: most steps only compare digests or handle an acknowledgement. Draining the messages keeps their
        // buffer allocated.
        if effects.persist.is_none() && !is_change(effects) {
            send(env, self.id, effects.send.drain(..));
            return Some(std::mem::take(&mut effects.propose));
        }
        let mut effects = std::mem::take(effects);
        if let Some(activity) = &mut env.set_activity {
            let (at, event, node) = (env.now, env.events, self.id);
            let step = Step { at, event, node };
            activity.note(step, before.flatten(), replica.store(), &effects);
        }
        if let (Some(watcher), Some(tombstones_before)) = (&mut env.watcher, tombstones_before)
            && is_change(&effects)
        {
            watcher.on_change(&Change {
                now: env.now,
                node: self.id,
                replica,
                effects: &effects,
                tombstones_before,
                settings: &env.scenario.sets.prune,
                is_forced: env.is_pruning_forced,
                sender: from.map(|node| (node, env.sync_sent_at)),
            });
        }
        if let Some(tally) = &mut env.tally {
            tally.is_changed = true;
            tally
                .edits
                .extend(effects.event.as_ref().map(|event| event.dot));
        }
        self.observe_sets(env, &effects);
        self.log_set_changes(env, from, &effects);
        if let Some(persist) = effects.persist {
            let (latency, mode) = env.draw_sync(&self.disk);
            let disk = &mut self.replica_disk;
            let done = disk.submit(env.now, latency, persist, mode);
            self.schedule(env, done, NodeEvent::ReplicaSynced);
        }
        send(env, self.id, effects.send.drain(..));
        Some(effects.propose)
    }

    /// Completes the oldest write on the replica's disk. Returns the input that tells the replica.
    pub(crate) fn replica_synced(&mut self, env: &mut Environment) -> Option<Input> {
        let io = self.replica_disk.sync()?;
        // The observer treats a cached write as durable, because the node cannot detect a skipped sync before a crash.
        let believed = match &self.replica {
            Some(replica) if self.replica_disk.lies() => replica.store(),
            _ => self.replica_disk.durable(),
        };
        env.observer.sets.synced(self.id, believed);
        Some(Input::Persisted { io })
    }

    /// Returns whether a membership entry is valid, given the node's newest table and its replica's acknowledgements. A
    /// worker outside the Raft group leaves this check to the member that it forwards the entry to.
    pub(crate) fn may_append(&self, entry: &Entry) -> bool {
        if self.host.is_none() {
            return true;
        }
        let table = self.machine.table();
        let acks = self.replica.as_ref().map(Replica::acks);
        let in_this_epoch = acks.into_iter().flat_map(|acks| acks.entered(table));
        table.check(entry, in_this_epoch).is_ok()
    }

    /// Returns `false` for a request to readmit a replica that does not belong in the fleet. A leaving worker keeps
    /// sending such requests while it runs, and a worker that was not ordered must not join.
    ///
    /// Without fencing, a worker also waits until no other is leaving. That one may be stopped before it is closed,
    /// and every replica must then have its events.
    pub(crate) fn may_admit(&self, entry: &Entry, scenario: &Scenario) -> bool {
        let Entry::Readmit { replica, .. } = entry else {
            return true;
        };
        let fleet = self.machine.fleet();
        let is_leaving = |(_, state)| matches!(state, WorkerState::Leaving { .. });
        replica.node.0 <= u64::from(scenario.voters)
            || fleet.state(replica.node) == Some(WorkerState::Active)
                && (scenario.sets.is_fencing() || !fleet.workers().any(is_leaving))
    }

    /// Returns the input that passes a membership entry to the replica. Returns `None` if the replica already has the
    /// entry, for example from the member that admitted it.
    pub(crate) fn membership_input(&mut self, index: Epoch, entry: &Arc<Entry>) -> Option<Input> {
        let store = self.replica.as_ref()?.store();
        let known = match store.retired() {
            // A retired replica waits for its readmission, so its own epoch does not count.
            Some(_) => self.entered,
            None => self.entered.max(store.epoch()),
        };
        self.entered = known.max(index);
        let entry = (index > known).then(|| (**entry).clone())?;
        Some(Input::Enter { index, entry })
    }

    /// Arms the replica's timer if its deadline is earlier than the armed one.
    pub(crate) fn arm_replica_timer(&mut self, env: &mut Environment) {
        let Some(replica) = &self.replica else { return };
        let deadline = self.clock.world(replica.next_deadline());
        let deadline = deadline.max(env.now).max(self.no_sync_before);
        if deadline < self.replica_timer {
            self.replica_timer = deadline;
            self.schedule(env, deadline, NodeEvent::ReplicaTimer);
        }
    }

    /// Has the observer check the replica's membership table, the `touched` paths and the `removed` events.
    pub(crate) fn observe_change(&self, env: &mut Environment, touched: &[Path], removed: &[Dot]) {
        if let Some(replica) = &self.replica {
            let (sets, ledger) = env.sets();
            sets.changed(ledger, self.id, replica.store(), touched, removed);
        }
    }

    /// Has the observer check the local event, the merges and the prune of a step.
    fn observe_sets(&self, env: &mut Environment, effects: &Effects) {
        let (mut touched, mut removed): (Vec<Path>, Vec<Dot>) = (Vec::new(), Vec::new());
        if let Some(event) = &effects.event {
            let (sets, ledger) = env.sets();
            sets.made(ledger, self.id, event);
            touched.push(event.path.clone());
            removed.extend(event.removes.iter());
        }
        for report in &effects.merged {
            touched.extend(report.added.iter().chain(&report.removed).cloned());
            removed.extend(&report.removed_dots);
        }
        if !is_change(effects) {
            return;
        }
        self.observe_change(env, &touched, &removed);
        if let (Some(replica), Some(certificate)) = (&self.replica, &effects.certificate) {
            let (sets, ledger) = env.sets();
            sets.pruned(ledger, self.id, replica.store(), certificate);
        }
    }

    /// Writes a step's changes to the event log, and remembers newly merged elements for display.
    fn log_set_changes(&mut self, env: &mut Environment, from: Option<NodeId>, effects: &Effects) {
        if let Some(event) = effects.event.as_ref().filter(|_| env.is_recorded()) {
            let text = describe(event);
            env.notice(Some(self.id), NoticeKind::SetChanged { text });
        }
        if let Some(from) = from {
            for report in &effects.merged {
                self.log_merge(env, from, report);
            }
        }
        let pruned = effects.pruned.as_ref();
        if let Some(report) = pruned.filter(|report| report.tags_removed > 0) {
            env.situations.insert(Situation::TombstonesPruned);
            let kind = NoticeKind::Pruned {
                records: report.tags_removed,
                bytes: report.bytes_before - report.bytes_after,
            };
            env.notice(Some(self.id), kind);
        }
    }

    fn log_merge(&mut self, env: &mut Environment, from: NodeId, report: &MergeReport) {
        let now = env.now;
        let last = &mut self.last;
        last.merge = Some(now);
        let stale = last.fresh.partition_point(|&(at, _)| now.since(at) > FRESH);
        last.fresh.drain(..stale);
        let added = report.added.iter().map(|path| (now, path.clone()));
        last.fresh.extend(added);
        let kind = NoticeKind::Merged {
            from,
            added: report.added.len(),
            removed: report.removed.len(),
            events: report.new_events,
        };
        env.notice(Some(self.id), kind);
    }
}

/// Returns whether a step has changed the store.
fn is_change(effects: &Effects) -> bool {
    effects.event.is_some() || !effects.merged.is_empty() || effects.pruned.is_some()
}

fn send(env: &mut Environment, from: NodeId, envelopes: Drain<'_, Envelope>) {
    for Envelope { to, message } in envelopes {
        let (sets, ledger) = env.sets();
        sets.sent(ledger, from, &message);
        let parcel = Parcel::Sync(Box::new(message));
        if let Some(tally) = &mut env.tally {
            tally.sent(&parcel);
        }
        env.send(from, to.node, parcel);
    }
}

fn describe(event: &SetEvent) -> String {
    if event.path.is_under(&counter_path()) {
        return "increments orders".into();
    }
    if is_register(&event.path) {
        return "writes the note".into();
    }
    let element = element_of(event.path.as_ref());
    let verb = if event.payload.is_some() {
        "adds"
    } else {
        "removes"
    };
    format!("{verb} {element} (dot {})", event.dot)
}
