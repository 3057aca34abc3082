//! A replica whose keys are sets of tags, with its log and its pruning. The npm package binds it as `TagReplica`.
//!
//! The messages are [`SyncMessage`]s, and the file is a [`ChangeLog`](super::ChangeLog).

mod log;
mod stability;

use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

pub use log::TagWrite;
pub use stability::Stability;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{EncodingError, Path, ReplicaId};

use super::{Alarm, ChangeLogError, Mutation, Replica, ReplicaConfig, ReplicaError, SyncMessage};
use crate::keyspace::{KeyKind, Operation, Registry};
use log::Log;

/// The longest name of an object, and the longest tag, in bytes.
const LONGEST_TEXT: usize = 64 << 10;

/// Tags on objects, replicated between a fixed list of members.
///
/// Edits and inputs collect their effects, until [`take_effects`](Self::take_effects) returns them.
#[derive(Debug)]
pub struct TagReplica {
    replica: Replica,
    log: Log,
    effects: TagEffects,
}

/// The work that the host must do.
#[derive(Debug, Default)]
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

/// A tag that a merge has added or removed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TagChange {
    /// The name of the object.
    pub object: String,
    /// The tag.
    pub tag: String,
    /// Whether the object has the tag now.
    pub is_present: bool,
}

/// The reason why a [`TagReplica`] refused a call. Its tags are unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TagReplicaError {
    /// A node is missing from the list of members.
    #[error("node {} is not among the members: give all replicas the same list", .0.0)]
    NotMember(NodeId),
    /// The list of members is too long.
    #[error("a group has at most {} members", TagReplica::MOST_MEMBERS)]
    TooManyMembers,
    /// The name of an object or a tag is too long.
    #[error("the name of an object and a tag may each have at most {LONGEST_TEXT} bytes")]
    TooLong,
    /// The file belongs to another member.
    #[error("this is the file of node {}: pass this node's own file, or none", .0.0)]
    OtherNode(NodeId),
    /// The file cannot be read.
    #[error("{0}; without the file, the replica gets all tags that its peers have")]
    Log(#[from] ChangeLogError),
    /// A message cannot be decoded.
    #[error("the bytes are not a message of a replica: {0}")]
    Message(#[from] EncodingError),
    /// The host has reported a write that is not in flight.
    #[error("write {0} is not in flight: report the `io` of the last write, once")]
    UnknownWrite(u64),
    /// Two replicas have the same events and different tags.
    #[error("node {} has the same version but other tags: restart one of the two without its file", .0.0)]
    Diverged(NodeId),
    /// The replica refused an edit or a message.
    #[error(transparent)]
    Replica(#[from] ReplicaError),
}

impl TagReplica {
    /// The most members. Each sends every write to all others.
    pub const MOST_MEMBERS: usize = 1_000;

    /// Starts from the member's file, which may be empty or a backup. Pass new random bytes on every start.
    ///
    /// `config` provides the timing and the limit of tombstones.
    ///
    /// # Errors
    ///
    /// Fails if `members` lacks `node`, or if the file is damaged or that of another member.
    pub fn open(
        node: NodeId,
        members: &[NodeId],
        config: ReplicaConfig,
        file: &[u8],
        now: Micros,
        random: [u8; 8],
    ) -> Result<Self, TagReplicaError> {
        if members.len() > Self::MOST_MEMBERS {
            return Err(TagReplicaError::TooManyMembers);
        }
        if !members.contains(&node) {
            return Err(TagReplicaError::NotMember(node));
        }
        let (log, store) = Log::open(ReplicaId::first(node), file)?;
        let registry = Registry::new().prefix("", KeyKind::Set);
        let config = ReplicaConfig {
            registry: registry.expect("the registry was empty"),
            contacts: members.iter().copied().map(ReplicaId::first).collect(),
            fanout: members.len(),
            seed: u64::from_le_bytes(random),
            ..config
        };
        Ok(Self {
            replica: Replica::restart(config, store, now, random),
            log,
            effects: TagEffects::default(),
        })
    }

    /// Adds a tag to an object. Adding it again protects it from concurrent removals.
    ///
    /// # Errors
    ///
    /// Fails if a text is too long, or if the object's name starts with a zero byte.
    pub fn add(&mut self, now: Micros, object: String, tag: String) -> Result<(), TagReplicaError> {
        if object.len().max(tag.len()) > LONGEST_TEXT {
            return Err(TagReplicaError::TooLong);
        }
        let element = tag.into_bytes();
        self.edit(now, object, Operation::Add { element }).map(drop)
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
        let element = tag.into_bytes();
        self.edit(now, object, Operation::Remove { element })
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

    /// Starts a sync round if one is due, and from time to time prunes the tombstones that all members have.
    pub fn tick(&mut self, now: Micros) {
        let ticked = self.step(now, |replica| {
            let round = replica.round();
            replica.tick(now);
            if replica.round() > round {
                replica.prune_stable_when_due(now);
            }
            Ok(())
        });
        ticked.expect("only a message shows a divergence");
    }

    /// Handles a message from another member.
    ///
    /// # Errors
    ///
    /// Fails if the sender is no member, or the message is invalid.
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
        let message = SyncMessage::decode(message)?;
        self.step(now, |replica| replica.receive(now, sender, message))
    }

    /// Records that the write in flight is durable, which releases the messages that cover it.
    ///
    /// # Errors
    ///
    /// Fails if `io` is not the number of that write.
    pub fn persisted(&mut self, now: Micros, io: u64) -> Result<(), TagReplicaError> {
        self.log.finish(io)?;
        self.step(now, |replica| replica.persisted(io))
    }

    /// Returns the work that has collected since the last call.
    pub fn take_effects(&mut self) -> TagEffects {
        self.effects.write = self.log.next_write(&self.replica);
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

    fn edit(
        &mut self,
        now: Micros,
        object: String,
        operation: Operation,
    ) -> Result<bool, TagReplicaError> {
        let key = object.into_bytes();
        let mutation = Mutation::Apply { key, operation };
        self.step(now, |replica| {
            replica.mutate(now, &mutation)?;
            Ok(replica.effects.event.is_some())
        })
    }

    /// Runs `act` as one step of the replica, and collects its effects, even if it fails.
    fn step<T>(
        &mut self,
        now: Micros,
        act: impl FnOnce(&mut Replica) -> Result<T, ReplicaError>,
    ) -> Result<T, TagReplicaError> {
        let (result, outcome) = self.replica.run_step(now, act);
        self.log.add(outcome.changes);
        let effects = &mut self.effects;
        effects.alarm = outcome.alarm.or(effects.alarm.take());
        for envelope in outcome.messages {
            effects
                .send
                .push((envelope.to.node, envelope.message.encode()));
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
