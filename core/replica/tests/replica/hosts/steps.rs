//! What the effects of one step must be, given its input and the replica before it.

use std::collections::BTreeSet;

use quorate_base::Micros;
use quorate_crdt::{LiveEvent, PruneOptions, PruneTrigger, ReplicaId, Stamp, Store};
use quorate_replica::internal::keyspace::is_stamped;
use quorate_replica::{Alarm, Digest, Effects, Input, Replica, ReplicaConfig, Signal, SyncMessage};

/// One step that has succeeded.
pub(super) struct Step<'a> {
    pub(super) now: Micros,
    pub(super) config: &'a ReplicaConfig,
    pub(super) input: &'a Input,
    pub(super) before: &'a Replica,
    pub(super) after: &'a Replica,
    pub(super) effects: &'a Effects,
    /// Whether the disk had every change, so that no message had to wait for an earlier one.
    pub(super) was_stored: bool,
}

/// What the oracle remembers about one process.
#[derive(Clone, Debug, Default)]
pub(super) struct Memory {
    last_io: u64,
    /// The rounds since a member was heard.
    silent_rounds: u64,
    /// The senders of events that are still to be acknowledged.
    pub(super) unanswered: BTreeSet<ReplicaId>,
}

impl Step<'_> {
    pub(super) fn check(&self, memory: &mut Memory) {
        self.check_changes(memory);
        self.check_timer(memory);
        self.check_pruning();
        self.check_alarm();
        if let Input::Receive { from, message } = self.input {
            self.check_reply(*from, message, memory);
        } else {
            assert_eq!(self.effects.behind, None);
        }
        for envelope in &self.effects.send {
            assert_ne!(envelope.to, self.after.id());
            match &envelope.message {
                SyncMessage::Ack { .. } => _ = memory.unanswered.remove(&envelope.to),
                // The first push of a new epoch assumes that the peer has all earlier events, and can be empty.
                SyncMessage::Delta(delta) if delta.epoch.0 == 0 => {
                    assert_ne!(delta.since, delta.upto);
                }
                _ => {}
            }
        }
        let may_propose = match self.input {
            Input::Tick => self.after.table().active().next() == Some(self.after.id()),
            Input::Receive { message, .. } => matches!(message, SyncMessage::Readmit { .. }),
            _ => false,
        };
        assert!(self.effects.propose.is_empty() || may_propose && self.is_member());
    }

    /// A write to a register is later than all that the replica shows, in any register.
    pub(super) fn check_stamp(&self) {
        let event = self.effects.event.as_ref();
        if let Some(event) = event.filter(|it| is_stamped(it.path.as_ref())) {
            let stamp = |payload| Stamp::split(payload).map(|(stamp, _)| stamp);
            let shown = self.before.store().iter().filter(|it| is_stamped(it.path));
            let latest = shown.filter_map(|it| stamp(it.payload)).max();
            assert!(event.payload.as_deref().and_then(stamp) > latest);
        }
    }

    fn is_member(&self) -> bool {
        self.before.store().retired().is_none()
    }

    /// The message of this step, if the replica can read it under its table.
    fn heard(&self) -> Option<&SyncMessage> {
        let Input::Receive { message, .. } = self.input else {
            return None;
        };
        let is_current = epoch_of(message) == Some(self.before.store().epoch());
        (is_current && self.is_member()).then_some(message)
    }

    /// Every change is reported and written, once.
    fn check_changes(&self, memory: &mut Memory) {
        let (before, after, effects) = (self.before.store(), self.after.store(), self.effects);
        assert_eq!(effects.persist.is_some(), before != after);
        if let Some(persist) = &effects.persist {
            memory.last_io += 1;
            assert_eq!(persist.io, memory.last_io);
        }
        let written = u64::from(effects.event.is_some());
        assert!(written == 0 || matches!(self.input, Input::Mutate(_)));
        let all = |store: &Store| store.table().expand(store.context());
        let merged: u64 = effects.merged.iter().map(|it| it.new_events).sum();
        assert_eq!(written + merged, all(after).excess_over(&all(before)));
        assert!(effects.merged.is_empty() || effects.persist.is_some());
        if !self.is_member() {
            memory.silent_rounds = 0;
        }
    }

    fn check_timer(&self, memory: &mut Memory) {
        let (due, next) = (self.before.next_deadline(), self.after.next_deadline());
        assert_eq!(self.effects.next_deadline, next);
        let is_tick = *self.input == Input::Tick;
        if !is_tick || self.now < due {
            assert_eq!(next, due);
            return assert!(!is_tick || self.effects.persist.is_some() || self.sent().is_empty());
        }
        let interval = self.config.sync_interval.0;
        assert!((interval / 2..=interval * 3 / 2).contains(&(next - self.now).0));
        if self.is_member() {
            memory.silent_rounds += 1;
            self.check_greetings(memory.silent_rounds);
        }
    }

    /// A round greets as many peers as the fanout allows. After a silence, the contacts count as peers too.
    fn check_greetings(&self, silent_rounds: u64) {
        let mut peers: BTreeSet<_> = self.before.table().active().collect();
        if peers.len() == 1 || silent_rounds > 4 {
            peers.extend(&self.config.contacts);
        }
        peers.remove(&self.before.id());
        let count = peers.len().min(self.config.fanout);
        let mut greeted = 0;
        for envelope in &self.effects.send {
            match &envelope.message {
                SyncMessage::Digest(digest) => {
                    assert!(self.was_stored && *digest == Digest::of(self.before.store()));
                }
                SyncMessage::Ack { durable, .. } => {
                    assert!(!self.was_stored && durable == self.before.durable());
                }
                _ => continue,
            }
            assert!(peers.remove(&envelope.to), "{} is no peer", envelope.to);
            greeted += 1;
        }
        assert_eq!(greeted, count);
    }

    fn check_pruning(&self) {
        let (before, after) = (self.before.store(), self.after.store());
        let (acks, table) = (self.after.acks(), self.after.table());
        assert!(after.journal_len() <= self.config.prune.max_tombstones);
        if let Some(report) = &self.effects.pruned {
            let held_back_by = acks.held_back_by(table, after.context());
            assert_eq!(report.held_back_by, held_back_by);
        }
        if *self.input == Input::Prune && self.config.metadata_budget.is_none() {
            let options = PruneOptions {
                frontier: Some(acks.frontier(table)),
                ..self.config.prune.clone()
            };
            let mut expected = before.clone();
            expected.prune(self.now, &options, PruneTrigger::Explicit);
            // Without a table, a session counts the reports of its contacts.
            assert!(!table.is_managed() || after.horizon() == expected.horizon());
        }
    }

    fn check_alarm(&self) {
        let live: &[LiveEvent] = match self.heard() {
            Some(SyncMessage::Delta(delta)) => &delta.live,
            Some(SyncMessage::Full(full)) => &full.live,
            Some(SyncMessage::Partial(partial)) => partial.live(),
            _ => &[],
        };
        let limit = self.now + self.config.max_clock_skew;
        let early = live.iter().find(|it| it.at > limit);
        let raised = match self.after.alarm() {
            Some(&Alarm::ClockSkew { author, ahead, .. }) => Some((author, self.now + ahead)),
            Some(Alarm::Unanswered { .. }) => return assert!(!self.is_member()),
            Some(Alarm::Refused { .. }) | None => None,
            Some(alarm) => panic!("{alarm}"),
        };
        assert_eq!(raised, early.map(|it| (it.dot.replica, it.at)));
    }

    fn sent(&self) -> Vec<&SyncMessage> {
        self.effects.send.iter().map(|it| &it.message).collect()
    }

    fn check_reply(&self, from: ReplicaId, message: &SyncMessage, memory: &mut Memory) {
        let (store, sent) = (self.before.store(), self.sent());
        let Some(epoch) = epoch_of(message) else {
            let is_admitted = matches!(sent[..], [SyncMessage::Admission { table, .. }, ..]
                if table.is_active(from));
            if let SyncMessage::Readmit { since, .. } = message {
                assert!(!is_admitted || store.epoch() > *since);
                assert!(self.effects.behind.is_none_or(|it| it == *since));
            }
            return;
        };
        assert_eq!(
            self.effects.behind,
            (epoch > store.epoch()).then_some(epoch)
        );
        let is_acknowledged = sent.iter().any(|it| matches!(it, SyncMessage::Ack { .. }));
        if let SyncMessage::Signal { signal, .. } = message {
            return self.check_signal(from, *signal);
        }
        if self.heard().is_none() {
            // Only a replica that has no place in the table is told of the newer epoch.
            let is_told = self.is_member() && epoch < store.epoch() && !store.table().admits(from);
            return assert_eq!(is_acknowledged, is_told);
        }
        memory.silent_rounds = 0;
        let row = self.after.acks().row(from);
        match message {
            SyncMessage::Ack { durable, .. } => {
                assert!(row.unwrap().covers(durable));
                assert!(!is_acknowledged || !store.context().covers(durable));
            }
            SyncMessage::Digest(digest) => {
                assert_eq!(is_acknowledged, *digest != Digest::of(store));
                assert!(is_acknowledged || row.unwrap().covers(store.context()));
            }
            _ => _ = memory.unanswered.insert(from),
        }
    }

    /// A ping gets a pong, and then the version that shows what was lost.
    fn check_signal(&self, from: ReplicaId, signal: Signal) {
        if !self.was_stored || self.effects.persist.is_some() {
            return;
        }
        let is_answered = !self.is_member() || self.before.table().admits(from);
        let reply = match self.sent()[..] {
            [] => None,
            [SyncMessage::Ack { .. }] if !is_answered => None,
            [SyncMessage::Signal { signal, .. }, version] => {
                let is_ack = matches!(version, SyncMessage::Ack { .. });
                assert_eq!(is_ack, self.is_member(), "{version:?}");
                Some(*signal)
            }
            ref other => panic!("{other:?}"),
        };
        match signal {
            Signal::Ping { round } if is_answered => {
                assert_eq!(reply, Some(Signal::Pong { round }));
            }
            Signal::Offer { .. } if is_answered => {
                assert!(reply.is_none_or(|it| it == Signal::Accept));
            }
            _ => assert_eq!(reply, None),
        }
    }
}

fn epoch_of(message: &SyncMessage) -> Option<quorate_crdt::Epoch> {
    match message {
        SyncMessage::Ack { epoch, .. } | SyncMessage::Signal { epoch, .. } => Some(*epoch),
        SyncMessage::Digest(digest) => Some(digest.epoch),
        SyncMessage::Delta(delta) => Some(delta.epoch),
        SyncMessage::Full(full) => Some(full.epoch),
        SyncMessage::Partial(partial) => Some(partial.epoch()),
        SyncMessage::Readmit { .. } | SyncMessage::Admission { .. } => None,
    }
}

/// A state that a replica has merged would have been refused with another sender, or with an unreadable event.
pub(super) fn check_forgeries(step: &Step<'_>) {
    let Input::Receive { from, message } = step.input else {
        return;
    };
    for changes_sender in [false, true] {
        let mut message = message.clone();
        let state = match &mut message {
            _ if step.effects.merged.is_empty() => return,
            SyncMessage::Full(full) | SyncMessage::Admission { full, .. } => full,
            SyncMessage::Partial(partial) => &mut partial.listed,
            _ => return,
        };
        match state.live.first_mut() {
            Some(event) if !changes_sender => event.payload = [7].into(),
            _ => state.sender = step.before.id(),
        }
        let (mut replica, from) = (step.before.clone(), *from);
        let refused = replica.step(step.now, Input::Receive { from, message });
        assert!(refused.is_err() && replica.store() == step.before.store());
    }
}
