//! Asynchronous storage: numbered writes, and the messages that wait for them.
//!
//! A vote or an acknowledgement must be durable before it is sent. Otherwise a node could crash, forget it, and then
//! vote twice or lose an entry that the leader counted toward a commit. Many Raft libraries leave this ordering to the
//! *host*, the application that does the I/O, and hosts get it wrong. In this crate, the node holds such messages back
//! itself. Every write has a number, called `io`, and every held message waits for one write. The message is released
//! when the host reports that write with [`Input::Persisted`](super::Input).
//!
//! The rules are:
//!
//! - Vote replies and append replies wait for every write requested so far. Even a rejection waits, as in etcd's raft:
//!   it promises nothing, but it describes entries that a crash could erase.
//! - All other messages wait until the *ballot*, which is the sender's term and vote, is durable. So no message carries
//!   a term that its sender could forget. A leader's ballot is always durable, so a leader sends appends at once, even
//!   while it is still writing the same entries to its own disk.
//! - Held messages are dropped when the node enters a higher term, because they belong to the old term.
//!
//! A *stale* write, whose entries were replaced while it was in flight, must not mark entries as durable. Suppose that
//! entry 5 of an old leader is being written when a new leader replaces that entry. When the write completes, the new
//! entry 5 is not on disk yet. Acknowledging the new entry could commit it too early. So a truncation lowers the
//! `covered_index` of each write in flight.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::Raft;
use super::bugs::Bug;
use super::effects::{HardState, Persist};
use super::entry::Entries;
use super::message::{Body, Message};
use super::snapshot::Snapshot;
use crate::NodeId;

/// Tracks the durable state, the writes in flight, and the messages that wait for those writes.
#[derive(Clone, Debug)]
pub(super) struct Storage {
    /// The number of the last requested write.
    requested_io: u64,
    /// The number of the last durable write. All earlier writes are durable too.
    persisted_io: u64,
    /// The number of the last write that changed the term or the vote.
    ballot_io: u64,
    /// The number of the last write that installs a snapshot.
    snapshot_io: u64,
    /// The term and vote in the last requested write.
    requested_ballot: (u64, Option<NodeId>),
    /// The last log index that the requested writes contain. A truncation lowers it.
    requested_index: u64,
    /// The highest index up to which the log is durable. The disk matches the log up to this index, whether or not the
    /// writes in flight complete.
    stable_index: u64,
    /// A truncation that the next write must include: the first index to delete.
    truncate_from: Option<u64>,
    /// A received snapshot that the next write must include.
    snapshot: Option<Arc<Snapshot>>,
    /// Set when the ballot, `truncate_from` or `snapshot` may have changed. Every step tests this one flag instead of
    /// all three.
    may_need_write: bool,
    /// The writes that were requested and are not durable yet, oldest first.
    in_flight: VecDeque<Write>,
    /// The messages that wait for a write, oldest first. They are released in this order.
    held: Vec<Message>,
    /// Divides `held` into consecutive groups, one for each call of `Raft::step` that held messages.
    held_groups: VecDeque<HeldGroup>,
    /// A summary of the messages at the end of `held` that the current step added. They become a group in `held_groups`
    /// at the end of the step, when the number of their write is known.
    held_in_step: HeldInStep,
    /// Whether a stale write marks entries as durable. Only [`Bug::TrustsStaleWrites`] sets this.
    pub(super) trusts_stale_writes: bool,
}

/// A write in flight.
#[derive(Clone, Copy, Debug)]
struct Write {
    io: u64,
    /// The disk will match the log up to this index once the write is durable. A later truncation lowers it.
    covered_index: u64,
}

/// A number of consecutive held messages, and the write that releases them.
#[derive(Clone, Copy, Debug)]
struct HeldGroup {
    io: u64,
    messages: usize,
}

/// A summary of the messages that the current step has held.
#[derive(Clone, Copy, Debug, Default)]
struct HeldInStep {
    messages: usize,
    /// Whether any of them has [`Dependency::AllWrites`].
    depends_on_all_writes: bool,
}

/// The state that must be durable before a message is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Dependency {
    /// The sender's term and vote.
    Ballot,
    /// Every write requested so far.
    AllWrites,
    /// Nothing. Only mutation tests use this.
    Nothing,
}

impl Storage {
    /// Creates the storage state of a node that restored `hard_state` and a log up to `last_index`.
    pub(super) fn restored(hard_state: &HardState, last_index: u64) -> Self {
        Self {
            requested_io: 0,
            persisted_io: 0,
            ballot_io: 0,
            snapshot_io: 0,
            requested_ballot: (hard_state.term, hard_state.vote),
            requested_index: last_index,
            stable_index: last_index,
            truncate_from: None,
            snapshot: None,
            // If the restored log has a higher term than `hard_state`, the node adopts that term and must write it.
            may_need_write: true,
            in_flight: VecDeque::new(),
            held: Vec::new(),
            held_groups: VecDeque::new(),
            held_in_step: HeldInStep::default(),
            trusts_stale_writes: false,
        }
    }

    /// Returns the number of the last requested write.
    pub(super) fn requested_io(&self) -> u64 {
        self.requested_io
    }

    /// Returns the highest index up to which the log is durable.
    pub(super) fn stable_index(&self) -> u64 {
        self.stable_index
    }

    /// Returns whether the last term and vote that were included in a write are durable.
    pub(super) fn is_ballot_durable(&self) -> bool {
        self.ballot_io <= self.persisted_io
    }

    /// Returns whether a received snapshot is not durable yet.
    pub(super) fn is_installing(&self) -> bool {
        self.snapshot.is_some() || self.snapshot_io > self.persisted_io
    }

    /// Records that the log was truncated from `index` on, so the entries on disk from that index on are obsolete.
    pub(super) fn truncate(&mut self, index: u64) {
        let kept = index - 1;
        if index <= self.requested_index {
            self.requested_index = kept;
            self.truncate_from = Some(self.truncate_from.map_or(index, |from| from.min(index)));
            self.may_need_write = true;
        }
        self.cap_stable_index(kept);
    }

    /// Records that `snapshot` replaces the whole log.
    pub(super) fn install(&mut self, snapshot: Arc<Snapshot>) {
        self.requested_index = snapshot.position.index;
        self.truncate_from = None;
        self.snapshot = Some(snapshot);
        self.may_need_write = true;
        self.cap_stable_index(0);
    }

    /// Caps the stable index at `index`, and also the index that each write in flight covers. Otherwise a stale write
    /// would mark the replacement entries as durable when it completes.
    fn cap_stable_index(&mut self, index: u64) {
        self.stable_index = self.stable_index.min(index);
        if self.trusts_stale_writes {
            return;
        }
        for write in &mut self.in_flight {
            write.covered_index = write.covered_index.min(index);
        }
    }

    /// Records that the term or the vote may have changed.
    pub(super) fn ballot_changed(&mut self) {
        self.may_need_write = true;
    }

    /// Drops the held messages, because the node has entered a higher term.
    pub(super) fn drop_held(&mut self) {
        self.held.clear();
        self.held_groups.clear();
        self.held_in_step = HeldInStep::default();
    }

    /// Records that the writes up to `io` are durable, and moves the messages that waited for them to `send`.
    #[inline(always)]
    fn persisted(&mut self, io: u64, send: &mut Vec<Message>) {
        self.persisted_io = self.persisted_io.max(io);
        if io == self.requested_io {
            return self.all_persisted(send);
        }
        self.some_persisted(io, send);
    }

    /// The fast path of `persisted`: every requested write is durable, so all held messages are released.
    #[inline(always)]
    fn all_persisted(&mut self, send: &mut Vec<Message>) {
        while let Some(write) = self.in_flight.pop_back() {
            self.stable_index = self.stable_index.max(write.covered_index);
        }
        if !self.held.is_empty() {
            debug_assert!(send.is_empty(), "this step has not sent anything yet");
            self.held_groups.clear();
            core::mem::swap(send, &mut self.held);
        }
    }

    #[inline(never)]
    fn some_persisted(&mut self, io: u64, send: &mut Vec<Message>) {
        while let Some(write) = self.in_flight.front()
            && write.io <= io
        {
            self.stable_index = self.stable_index.max(write.covered_index);
            self.in_flight.pop_front();
        }
        if !self.held_groups.is_empty() {
            self.release(send);
        }
    }

    /// Moves the held messages whose write is durable to `send`.
    #[inline(never)]
    fn release(&mut self, send: &mut Vec<Message>) {
        let mut released = 0;
        while let Some(group) = self.held_groups.front()
            && group.io <= self.persisted_io
        {
            released += group.messages;
            self.held_groups.pop_front();
        }
        match released {
            0 => {}
            _ if released < self.held.len() => send.extend(self.held.drain(..released)),
            _ if send.is_empty() => core::mem::swap(send, &mut self.held),
            _ => send.append(&mut self.held),
        }
    }

    /// Decides which write the messages that this step held must wait for:
    ///
    /// - If any of them has [`Dependency::AllWrites`], all wait for the latest write.
    /// - Otherwise they wait for the write of the ballot.
    ///
    /// In both cases, they are never released before messages that were held earlier.
    #[inline(never)]
    fn assign_write_to_held(&mut self, send: &mut Vec<Message>) {
        let held_in_step = core::mem::take(&mut self.held_in_step);
        let previous = self.held_groups.back().map_or(0, |group| group.io);
        let needed = if held_in_step.depends_on_all_writes {
            self.requested_io
        } else {
            self.ballot_io
        };
        let io = needed.max(previous);
        self.held_groups.push_back(HeldGroup {
            io,
            messages: held_in_step.messages,
        });
        if io <= self.persisted_io {
            self.release(send);
        }
    }
}

/// Counts writes back from the latest, so that the number of past writes does not make equal states differ.
#[cfg(feature = "checking")]
impl core::hash::Hash for Storage {
    fn hash<H: core::hash::Hasher>(&self, state: &mut H) {
        let pending = |io: u64| io.saturating_sub(self.persisted_io);
        let writes = [self.requested_io, self.ballot_io, self.snapshot_io];
        (writes.map(pending), self.requested_ballot).hash(state);
        (self.requested_index, self.stable_index, self.truncate_from).hash(state);
        (&self.snapshot, self.may_need_write, &self.held).hash(state);
        for write in &self.in_flight {
            write.covered_index.hash(state);
        }
        for group in &self.held_groups {
            (pending(group.io), group.messages).hash(state);
        }
    }
}

impl Raft {
    /// Handles the host's report that the writes up to `io` are durable.
    #[inline(always)]
    pub(super) fn persisted(&mut self, io: u64) {
        let was_installing = self.storage.is_installing();
        let was_writing_vote = self.is_writing_vote();
        self.storage.persisted(io, &mut self.effects.send);
        if was_writing_vote && !self.is_writing_vote() {
            self.restart_election_timers();
        }
        if was_installing && !self.storage.is_installing() {
            self.snapshot_installed();
        }
        self.count_own_vote();
        self.update_own_match_index();
    }

    /// Returns the index up to which the leader counts its own log toward a quorum.
    ///
    /// Only durable entries count. Otherwise a crash of the leader could leave a committed entry on less than a
    /// majority.
    pub(super) fn own_match_index(&self) -> u64 {
        if self.injects(Bug::AcksBeforeStoring) {
            self.log.last_index()
        } else {
            self.storage.stable_index
        }
    }

    /// Returns whether a candidate may count its own vote, which must be durable first.
    pub(super) fn may_count_own_vote(&self) -> bool {
        self.storage.is_ballot_durable() || self.injects(Bug::VotesBeforeStoring)
    }

    /// Sends a message, or holds it until the state that it depends on is durable.
    #[inline(always)]
    pub(super) fn send_when_durable(&mut self, to: NodeId, body: Body) {
        let (from, term) = (self.config.id, self.term);
        let dependency = self.dependency(&body);
        // `is_ballot_durable` knows only about requested writes. A ballot that changed in this step has no write yet,
        // so the comparison with `requested_ballot` is needed too.
        let can_send_now = match dependency {
            Dependency::Nothing => true,
            Dependency::AllWrites => false,
            Dependency::Ballot => {
                self.storage.is_ballot_durable()
                    && self.storage.requested_ballot == (self.term, self.vote)
            }
        };
        let list = if can_send_now {
            &mut self.effects.send
        } else {
            self.storage.held_in_step.messages += 1;
            self.storage.held_in_step.depends_on_all_writes |= dependency == Dependency::AllWrites;
            &mut self.storage.held
        };
        list.push(Message {
            from,
            to,
            term,
            body,
        });
    }

    /// Sends a leader's message immediately. A leader's term and vote became durable before it won the election.
    #[inline(always)]
    pub(super) fn send_as_leader(&mut self, to: NodeId, body: Body) {
        let (from, term) = (self.config.id, self.term);
        self.effects.send.push(Message {
            from,
            to,
            term,
            body,
        });
    }

    /// Returns the state that must be durable before `body` is sent.
    #[inline(always)]
    fn dependency(&self, body: &Body) -> Dependency {
        match body {
            Body::Vote { .. } | Body::VoteReply { .. } if self.injects(Bug::VotesBeforeStoring) => {
                Dependency::Nothing
            }
            Body::AppendAccepted { .. } if self.injects(Bug::AcksBeforeStoring) => {
                Dependency::Nothing
            }
            Body::VoteReply { .. } | Body::AppendAccepted { .. } | Body::AppendRejected { .. } => {
                Dependency::AllWrites
            }
            _ => Dependency::Ballot,
        }
    }

    /// Requests the write that this step needs, and decides which write the step's held messages wait for.
    #[inline(always)]
    pub(super) fn finish_storage(&mut self) {
        debug_assert!(
            self.storage.may_need_write || !self.has_unwritten_changes(),
            "every change of the ballot, truncation or snapshot sets `may_need_write`"
        );
        if self.log.last_index() > self.storage.requested_index || self.storage.may_need_write {
            self.write_if_needed();
        }
        if self.storage.held_in_step.messages > 0 {
            self.storage.assign_write_to_held(&mut self.effects.send);
        }
    }

    /// Requests a write if there are new entries or other unwritten changes.
    #[inline(never)]
    fn write_if_needed(&mut self) {
        if self.log.last_index() > self.storage.requested_index || self.has_unwritten_changes() {
            self.request_write();
        }
        self.storage.may_need_write = false;
    }

    /// Returns whether the ballot, a truncation or a snapshot still has to be included in a write.
    fn has_unwritten_changes(&self) -> bool {
        let storage = &self.storage;
        (self.term, self.vote) != storage.requested_ballot
            || storage.truncate_from.is_some()
            || storage.snapshot.is_some()
    }

    /// Requests one write with all changes since the previous write.
    fn request_write(&mut self) {
        let hard_state = HardState {
            term: self.term,
            vote: self.vote,
            commit_index: self.commit_index,
        };
        let first_index = self.storage.requested_index + 1;
        let last_index = self.log.last_index();
        let entries = self.batch_to_store(first_index, last_index);
        #[cfg(feature = "mutants")]
        let hard_state_first = self.injects(Bug::StoresHardStateFirst);
        let storage = &mut self.storage;
        storage.requested_io += 1;
        let io = storage.requested_io;
        let ballot = (hard_state.term, hard_state.vote);
        if ballot != storage.requested_ballot {
            storage.requested_ballot = ballot;
            storage.ballot_io = io;
        }
        let snapshot = storage.snapshot.take();
        if snapshot.is_some() {
            storage.snapshot_io = io;
        }
        storage.requested_index = last_index;
        storage.in_flight.push_back(Write {
            io,
            covered_index: last_index,
        });
        let truncate_from = storage.truncate_from.take();
        self.effects.persist = Some(Persist {
            io,
            hard_state,
            snapshot,
            truncate_from,
            first_index,
            entries,
            #[cfg(feature = "mutants")]
            hard_state_first,
        });
    }

    /// Returns the entries `first..=last` for a write. If they are exactly `recent_batch`, takes that batch instead of
    /// cloning it. The batch is no longer needed, because this step has already sent it to every follower that is up to
    /// date.
    fn batch_to_store(&mut self, first: u64, last: u64) -> Entries {
        let are_same = |(start, recent): &mut (u64, Entries)| {
            *start == first && *start + recent.len() as u64 == last + 1
        };
        match self.recent_batch.take_if(are_same) {
            Some((_, recent)) => recent,
            None => self.batch(first, last),
        }
    }

    /// Returns the entries `first..=last`. Reuses the most recent batch if it contains them, because the disk and all
    /// followers usually need the same entries.
    pub(super) fn batch(&mut self, first: u64, last: u64) -> Entries {
        if first > last {
            let previous = self.log.prefix_hash_at(last);
            return Entries::none(previous.unwrap_or_default());
        }
        let length = last + 1 - first;
        if let Some((start, recent)) = &self.recent_batch
            && let Some(skipped) = first.checked_sub(*start)
            && skipped + length <= recent.len() as u64
            && let (Ok(skipped), Ok(length)) = (usize::try_from(skipped), usize::try_from(length))
        {
            return recent.slice(skipped, length);
        }
        let entries = self.log.batch(first..last + 1);
        self.recent_batch = Some((first, entries.clone()));
        entries
    }
}
