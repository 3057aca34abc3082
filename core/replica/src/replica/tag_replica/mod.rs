//! A replica whose keys are sets of tags, with its log and its pruning. The npm package binds it as `TagReplica`.
//!
//! A message is a [`SyncMessage`](super::SyncMessage), and the file is a [`ChangeLog`](super::ChangeLog). Both also
//! name the group.

mod calls;
mod error;
mod group;
mod log;
mod monitoring;
mod replication;
mod stability;

use alloc::string::String;
use alloc::vec::Vec;
use core::mem;
use core::ops::Range;

pub use calls::Call;
pub use error::TagReplicaError;
pub use group::TagMember;
pub use log::TagWrite;
pub use stability::Stability;

use quorate_base::monitoring::Uptime;
use quorate_base::{Micros, NodeId};
use quorate_crdt::{Path, ReplicaId, Store, VersionVector};

use super::change_log::damaged_record;
use super::monitor::Monitor;
use super::{Alarm, Change, Mutation, Replica, ReplicaConfig, ReplicaError, Writes};
use crate::keyspace::{KeyKind, Operation, Registry};
use calls::Calls;
use group::Group;
use log::Log;
use replication::Waits;

/// The longest name of an object, and the longest tag, in bytes.
const LONGEST_TEXT: usize = 64 << 10;
/// The longest name of a group, in bytes.
const LONGEST_GROUP: usize = 256;
/// The least time between two alarms about a wrong clock, which would otherwise come with every write.
const ALARM_PAUSE: Micros = Micros::from_secs(60);

/// Tags on objects, replicated between the members of a group.
///
/// Edits and inputs collect their effects, until [`take_effects`](Self::take_effects) returns them.
#[derive(Clone, Debug)]
pub struct TagReplica {
    replica: Replica,
    group: Group,
    log: Log,
    waits: Waits,
    last_clock_alarm: Option<Micros>,
    monitor: Monitor,
    uptime: Uptime,
    effects: TagEffects,
}

/// The work that the host must do.
#[derive(Clone, Debug, Default)]
pub struct TagEffects {
    /// The messages to send. Every change that they cover is durable.
    pub send: Vec<(NodeId, Vec<u8>)>,
    /// The next write to the file. There is no further one until the host has reported it as durable.
    pub write: Option<TagWrite>,
    /// What merges have changed, in order.
    pub changed: Vec<TagChange>,
    /// A problem that needs an operator.
    pub alarm: Option<Alarm>,
}

/// A tag that is added or removed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TagChange {
    /// The name of the object.
    pub object: String,
    /// The tag.
    pub tag: String,
    /// Whether the object has the tag now.
    pub is_present: bool,
}

impl TagChange {
    /// Describes a tag that was added, or removed.
    pub fn new(object: String, tag: String, is_present: bool) -> Self {
        Self {
            object,
            tag,
            is_present,
        }
    }
}

impl TagReplica {
    /// The most members. Each sends every write to all others.
    pub const MOST_MEMBERS: usize = 1_000;

    /// Starts from the member's file, which may be empty or a backup. Pass new random bytes on every start.
    ///
    /// A file without the name of a group gets that of `member`. `config` provides the timing and the limit of
    /// tombstones.
    ///
    /// # Errors
    ///
    /// Fails if `member` is invalid, or if the file is damaged, or that of another member or group.
    pub fn open(
        member: TagMember<'_>,
        config: ReplicaConfig,
        file: &[u8],
        now: Micros,
        random: [u8; 8],
    ) -> Result<Self, TagReplicaError> {
        let group = Group::named(member.group)?;
        let (log, store) = Log::open(ReplicaId::first(member.node), member.group, file)?;
        let registry = Registry::new().prefix("", KeyKind::Set);
        let config = ReplicaConfig {
            registry: registry.expect("the registry was empty"),
            seed: u64::from_le_bytes(random),
            ..config
        };
        let mut replica = Replica::restart(config, store, now, random);
        replica.writes = Writes::Grouped;
        replica.pushed.version = Some(VersionVector::new());
        let mut opened = Self {
            replica,
            group,
            log,
            waits: Waits::default(),
            last_clock_alarm: None,
            monitor: Monitor::new(member.node),
            uptime: Uptime::default(),
            effects: TagEffects::default(),
        };
        opened.set_members(member.members)?;
        if opened.log.is_adopted {
            // Until a write has named the file, any group could open it.
            opened.seal(now);
        }
        Ok(opened)
    }

    /// Returns the place of the damaged record in a file, which is empty if there is none. The file opens without those
    /// bytes, and then lacks only the edits of that write.
    ///
    /// # Errors
    ///
    /// Fails if that record has the state, if later ones depend on it, or if there is further damage.
    pub fn damaged_record(file: &[u8]) -> Result<Range<usize>, TagReplicaError> {
        let record = damaged_record(file).unwrap_or(0..0);
        let rest = [&file[..record.start], &file[record.end..]].concat();
        if !rest.is_empty() {
            log::read(&rest, &mut Calls::default()).map_err(TagReplicaError::Unrecoverable)?;
        }
        Ok(record)
    }

    /// Adds a tag to an object, and returns whether it is new. Adding it again protects it from concurrent removals.
    ///
    /// # Errors
    ///
    /// Fails if a text is too long, or if the object's name starts with a zero byte.
    pub fn add(
        &mut self,
        now: Micros,
        object: String,
        tag: String,
    ) -> Result<bool, TagReplicaError> {
        self.edit(now, TagChange::new(object, tag, true), None)
    }

    /// Removes a tag from an object, and returns whether the object had it.
    ///
    /// # Errors
    ///
    /// Fails if the object's name starts with a zero byte.
    pub fn remove(
        &mut self,
        now: Micros,
        object: String,
        tag: String,
    ) -> Result<bool, TagReplicaError> {
        self.edit(now, TagChange::new(object, tag, false), None)
    }

    /// Adds or removes a tag, and returns whether that changed the object's tags. A repeated `call` does nothing, even
    /// after a restart.
    ///
    /// # Errors
    ///
    /// Fails like [`add`](Self::add) and [`remove`](Self::remove).
    pub fn edit(
        &mut self,
        now: Micros,
        change: TagChange,
        call: Option<Call>,
    ) -> Result<bool, TagReplicaError> {
        // These checks come first, so that an invalid call also fails when it is repeated.
        if change.is_present && change.object.len().max(change.tag.len()) > LONGEST_TEXT {
            return Err(TagReplicaError::TooLong);
        }
        if change.object.starts_with('\0') {
            return Err(TagReplicaError::Reserved);
        }
        if call.is_some_and(|call| self.log.calls.is_repeated(call)) {
            return Ok(false);
        }
        let (key, element) = (change.object.into_bytes(), change.tag.into_bytes());
        let operation = if change.is_present {
            Operation::Add { element }
        } else {
            Operation::Remove { element }
        };
        let was_present = self.step(now, |replica| {
            replica.mutate(now, &Mutation::Apply { key, operation })?;
            let event = replica.effects.event.as_ref();
            Ok(event.is_some_and(|event| !event.removes.is_empty()))
        })?;
        if let Some(call) = call {
            self.log.calls.record(call);
        }
        Ok(was_present != change.is_present)
    }

    /// Requests a write that changes nothing. Call it when all edits are durable, before you stop.
    ///
    /// A last record that is cut short or zeroed looks like a torn write, and is dropped. With this one behind it, that
    /// cannot happen to the last edit alone.
    pub fn seal(&mut self, now: Micros) {
        let sealed = self.step(now, |replica| {
            replica.persist(Change::Horizon(replica.store.horizon().clone()));
            Ok(())
        });
        sealed.expect("only a message shows a divergence");
    }

    /// Returns the length of the torn write at the end of the file that was opened. The next write overwrites it.
    pub fn torn_bytes(&self) -> usize {
        self.log.torn_bytes
    }

    /// Forgets the calls of all other callers, which must never repeat one.
    pub fn keep_callers(&mut self, callers: &[u64]) {
        self.log.calls.keep(callers);
    }

    /// Returns the tags of an object, in the order of their bytes.
    pub fn of(&self, object: &str) -> Vec<String> {
        let tags = self.replica.keyspace().set::<String>(object);
        tags.iter().collect()
    }

    /// Iterates over the objects that have a tag and whose names start with `prefix`, in the order of their bytes.
    pub fn objects<'a>(&'a self, prefix: &'a str) -> impl Iterator<Item = String> + 'a {
        let keys = self.replica.keyspace().keys_under(prefix);
        keys.filter_map(|key| String::from_utf8(key).ok())
    }

    /// Returns the events behind the tags, including those that are not durable yet.
    pub fn store(&self) -> &Store {
        self.replica.store()
    }

    /// Starts a sync round if one is due, and from time to time prunes the tombstones that all members have.
    pub fn tick(&mut self, now: Micros) {
        let round = self.replica.round();
        let ticked = self.step(now, |replica| {
            replica.tick(now);
            if replica.round() > round {
                replica.prune_stable_when_due(now);
            }
            Ok(())
        });
        ticked.expect("only a message shows a divergence");
        if self.replica.round() > round {
            self.observe();
        }
    }

    /// Handles a message from another member.
    ///
    /// # Errors
    ///
    /// Fails if the sender is no member of this group, or the message is invalid.
    pub fn receive(
        &mut self,
        now: Micros,
        from: NodeId,
        message: &[u8],
    ) -> Result<(), TagReplicaError> {
        let sender = ReplicaId::first(from);
        // Pruning does not wait for a stranger, which would silently need full states.
        if !self.replica.config.contacts.contains(&sender) {
            return Err(TagReplicaError::NotMember(from));
        }
        let message = self.group.decode(from, message)?;
        let uptime = self.advance(now);
        self.monitor.hear(&self.replica, from, uptime);
        self.step(now, |replica| replica.receive(now, sender, message))
    }

    /// Records that the write in flight is durable, which releases the messages that cover it.
    ///
    /// # Errors
    ///
    /// Fails if `io` is not the number of that write.
    pub fn persisted(&mut self, now: Micros, io: u64) -> Result<(), TagReplicaError> {
        self.log.finish(io)?;
        let uptime = self.advance(now);
        self.monitor.finish_write(uptime);
        self.step(now, |replica| replica.persisted(io))
    }

    /// Returns the work that has collected since the last call.
    pub fn take_effects(&mut self) -> TagEffects {
        self.effects.write = self.log.next_write(&mut self.replica);
        if let Some(write) = &self.effects.write {
            let kept = if write.replaces { 0 } else { self.log.bytes };
            self.log.bytes = kept + write.bytes.len() as u64;
            self.monitor.disk.start(self.uptime.get());
        }
        mem::take(&mut self.effects)
    }

    /// Returns the time of the next [`tick`](Self::tick). It is in the past while an edit waits for its write.
    pub fn next_deadline(&self) -> Micros {
        if self.log.has_next_write() {
            Micros::ZERO
        } else {
            self.replica.next_deadline()
        }
    }

    /// Returns the number of the latest change. All changes so far are durable once a write reaches that number.
    pub fn last_io(&self) -> u64 {
        self.replica.last_io
    }

    /// Runs `act` as one step of the replica, and collects its effects, even if it fails.
    fn step<T>(
        &mut self,
        now: Micros,
        act: impl FnOnce(&mut Replica) -> Result<T, ReplicaError>,
    ) -> Result<T, TagReplicaError> {
        self.advance(now);
        let (result, outcome) = self.replica.run_step(now, act);
        self.log.add(outcome.changes);
        self.waits.update(&self.replica);
        if let Some(alarm) = outcome.alarm {
            self.raise(now, alarm);
        }
        let effects = &mut self.effects;
        for envelope in outcome.messages {
            let bytes = self.group.encode(&envelope.message);
            effects.send.push((envelope.to.node, bytes));
        }
        for report in &outcome.merged {
            let removed = report.removed.iter().map(|path| change_at(path, false));
            let added = report.added.iter().map(|path| change_at(path, true));
            effects.changed.extend(removed.chain(added).flatten());
        }
        match outcome.diverged_from {
            Some(peer) => Err(TagReplicaError::Diverged(peer.node)),
            None => Ok(result?),
        }
    }

    fn raise(&mut self, now: Micros, alarm: Alarm) {
        if matches!(alarm, Alarm::ClockSkew { .. }) {
            // The wrong clock may be this one, and be set back.
            let is_recent = |last: Micros| last.0.abs_diff(now.0) < ALARM_PAUSE.0;
            if self.last_clock_alarm.is_some_and(is_recent) {
                return;
            }
            self.last_clock_alarm = Some(now);
        }
        self.effects.alarm = Some(alarm);
    }
}

/// Returns `None` for a path that is not a tag, which only a program with another registry would write.
fn change_at(path: &Path, is_present: bool) -> Option<TagChange> {
    let mut segments = path.segments();
    let (object, kind, tag) = (segments.next()?, segments.next()?, segments.next()?);
    if *kind != [KeyKind::Set as u8] {
        return None;
    }
    Some(TagChange {
        object: String::from_utf8(object.into_owned()).ok()?,
        tag: String::from_utf8(tag.into_owned()).ok()?,
        is_present,
    })
}
