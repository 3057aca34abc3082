//! The bookmark that a durable state stores with each commit, and what a node concludes from it at its start.
//!
//! A bookmark is `HEADER`, the applied index as a varint, the hash of the log up to it, and the encoded
//! [`Replicated`]. The members are not in it, because the journal keeps the log from before that index. An empty
//! bookmark means that the state is unusable.

use alloc::vec::Vec;

use quorate_base::codec::{Reader, put_varint};
use quorate_raft::Restored;

use crate::entry::{founded_group, is_restored};
use crate::replicated::Replicated;
use crate::stored::{State, Stored};

const HEADER: &[u8] = b"bookmark\x01";

/// A request to make the state durable, from [`Node::poll_commit`](crate::Node::poll_commit).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Commit {
    pub(crate) index: u64,
    pub(crate) prefix_hash: u128,
}

impl Commit {
    /// Returns the bytes to store atomically with the state.
    pub fn bookmark(&self, sessions: &Replicated) -> Vec<u8> {
        let mut bytes = HEADER.to_vec();
        put_varint(&mut bytes, self.index);
        bytes.extend(self.prefix_hash.to_be_bytes());
        bytes.extend(sessions.encode());
        bytes
    }

    /// The hash covers the group's random ID, so the state of another group never matches.
    fn is_in(self, log: &Restored) -> bool {
        let start = log.snapshot.position;
        if self.index <= start.index {
            return (self.index, self.prefix_hash) == (start.index, start.prefix_hash);
        }
        let mut entries = (log.boundary.index + 1..).zip(&log.entries);
        entries.any(|(index, entry)| (index, entry.prefix_hash()) == (self.index, self.prefix_hash))
    }
}

impl Stored {
    /// Declares that the state is durable, and has this [bookmark](Commit::bookmark), which is empty in a new state.
    /// Call it before [`Stored::into_new_group`]. If the bookmark is empty and the state has data, also call
    /// [`Stored::attach_data_without_bookmark`].
    ///
    /// Returns the session table if the node continues from that state. Otherwise, once the node has opened and before
    /// you poll it, commit an empty bookmark and clear the state. Do the same before each
    /// [`Task::Restore`](crate::Task::Restore).
    pub fn attach_state(&mut self, bookmark: &[u8]) -> Option<Replicated> {
        // A program without a durable state may have rebuilt the database since, and left the bookmark in it. The
        // source of a restore has no roster that would show it, but such a program always leaves a snapshot.
        let is_trusted = self.has_durable_state() || self.missing_snapshot().is_some();
        self.state = State::Rebuilt;
        if bookmark.is_empty() {
            return None;
        }
        match decode(bookmark) {
            Some((commit, sessions)) if is_trusted && commit.is_in(&self.restored) => {
                (self.state, self.restored.applied_index) = (State::Resumed, commit.index);
                return Some(sessions);
            }
            Some((commit, sessions))
                if commit.is_in(&self.restored) || self.supersedes(commit, sessions.group()) => {}
            // It may be the only copy of other data, so it must not be cleared.
            _ => self.state = State::Foreign,
        }
        None
    }

    /// Returns whether the journal starts from a later state of the same group, or of one that was restored from it.
    fn supersedes(&self, commit: Commit, group: Option<u64>) -> bool {
        let last = self.restored.entries.last();
        let is_just_restored = last
            .and_then(|it| founded_group(it.payload()))
            .is_some_and(is_restored);
        let is_same_group = self.roster.is_some() && (group.is_none() || group == self.group());
        commit.index < self.restored.snapshot.position.index && (is_same_group || is_just_restored)
    }
}

fn decode(bookmark: &[u8]) -> Option<(Commit, Replicated)> {
    let mut reader = Reader::new(bookmark.strip_prefix(HEADER)?);
    let commit = Commit {
        index: reader.varint().ok()?,
        prefix_hash: u128::from_be_bytes(reader.take(16).ok()?.try_into().ok()?),
    };
    let (_length, sessions) = reader.ahead().split_first_chunk::<4>()?;
    Some((commit, Replicated::decode(sessions).ok()?))
}
