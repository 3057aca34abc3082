//! Oracles for the effects of a replica: they do not depend on how often they are taken, and its file stays small.

use std::mem;

use quorate_base::Micros;
use quorate_replica::{ChangeLog, ReplicaConfig, SyncMessage, TagEffects, TagReplica, TagWrite};

use super::formats::first_record;

/// A second replica with the same inputs, whose effects are taken only when it has a write.
pub(super) struct Twin {
    pub(super) replica: TagReplica,
    /// What the first replica has returned since then.
    expected: TagEffects,
}

impl Twin {
    pub(super) fn new(replica: TagReplica) -> Self {
        let expected = TagEffects::default();
        Self { replica, expected }
    }

    /// Takes note of the first replica's effects.
    pub(super) fn compare(&mut self, effects: &TagEffects) {
        let expected = &mut self.expected;
        expected.send.extend_from_slice(&effects.send);
        expected.changed.extend_from_slice(&effects.changed);
        expected.alarm = effects.alarm.clone().or(expected.alarm.take());
        if effects.write.is_some() {
            let (found, expected) = (self.replica.take_effects(), mem::take(expected));
            assert_eq!(found.alarm, expected.alarm);
            assert!(found.write == effects.write, "the writes differ");
            assert!(found.send == expected.send, "the messages differ");
            assert!(found.changed == expected.changed, "the changes differ");
        }
    }
}

/// The size of the state at the start of a file, and of the records after it.
pub(super) struct Growth {
    /// `None` if nothing may be appended, because the file is empty, torn or without the name of a group.
    state: Option<usize>,
    appended: usize,
    /// The most bytes that all inputs of this process can take in a record.
    pub(super) inputs: usize,
}

impl Growth {
    pub(super) fn of(file: &[u8], replica: &TagReplica) -> Self {
        let is_unnamed = ChangeLog::read(file).is_ok();
        assert_eq!(replica.next_deadline() == Micros::ZERO, is_unnamed);
        let is_usable = !file.is_empty() && !is_unnamed && replica.torn_bytes() == 0;
        let appended = is_usable.then(|| first_record(file).1.len());
        Self {
            state: appended.map(|appended| file.len() - appended),
            appended: appended.unwrap_or(0),
            inputs: 0,
        }
    }

    /// A file is replaced when its records would exceed both its state and 64 KiB, and not much earlier.
    pub(super) fn check(&mut self, write: &TagWrite, has_twin: bool) {
        let (room, bytes) = (
            self.state.map_or(0, |it| it.max(64 << 10)),
            write.bytes.len(),
        );
        if write.replaces {
            // The record that did not fit is unknown. Without a twin, some inputs are too.
            assert!(!has_twin || self.appended + self.inputs + (16 << 10) > room);
            (self.state, self.appended) = (Some(bytes), 0);
        } else {
            self.appended += bytes;
            assert!(self.appended <= room);
        }
    }
}

pub(super) fn is_from_the_future(message: &SyncMessage, now: Micros) -> bool {
    let live = match message {
        SyncMessage::Delta(delta) => &delta.live[..],
        SyncMessage::Full(full) => &full.live,
        SyncMessage::Partial(partial) => partial.live(),
        _ => &[],
    };
    let limit = now + ReplicaConfig::default().max_clock_skew;
    live.iter().any(|event| event.at > limit)
}
