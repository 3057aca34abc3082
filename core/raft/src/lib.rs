//! Raft consensus, without I/O.
//!
//! Raft keeps the same log of commands on a group of nodes. The nodes elect a leader for a *term*, and
//! the leader appends entries. An entry is *committed* once a majority of the voters has it on disk.
//! Every node applies the committed entries to its own state machine, in order. The algorithm is
//! described in Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014),
//! and in Ongaro's dissertation (2014).
//!
//! [`Raft`] is one node. You provide its networking, storage and timer; that code is called the
//! *host*. Because the node itself does no I/O, the same inputs always produce the same run.
//!
//! # The host loop
//!
//! Pass each event to [`Raft::step`] as an [`Input`], with the current time. Then carry out the [`Effects`] that it
//! returns. This example runs a group of one node, and keeps its *journal* (write-ahead log) in memory:
//!
//! ```
//! # mod quorate { pub use quorate_base::*; pub use quorate_raft as raft; }
//! use std::collections::VecDeque;
//!
//! use quorate::raft::{Config, EntryKind, Input, Membership, Raft, Record, Restored, Role};
//! use quorate::{Micros, NodeId};
//!
//! let id = NodeId(1);
//! let fresh = Restored::fresh(Membership::of_voters([id])?);
//! // The first record of a journal holds the initial membership.
//! let mut journal = Record::Snapshot(fresh.snapshot.clone()).encode();
//! let mut now = Micros::ZERO;
//! let mut raft = Raft::new(Config::new(id), fresh, now)?;
//! let mut commands = Vec::new();
//!
//! let mut inputs = VecDeque::from([Input::Tick]);
//! while let Some(input) = inputs.pop_front() {
//!     let effects = std::mem::take(raft.step(now, input)?);
//!
//!     // 1. Send each message to `message.to`. A group of one node has none.
//!     assert!(effects.send.is_empty());
//!
//!     // 2. Write the records, sync them to disk, and report the write.
//!     if let Some(write) = effects.persist {
//!         for record in write.records() {
//!             record.encode_into(&mut journal);
//!         }
//!         inputs.push_back(Input::Persisted { io: write.io });
//!     }
//!
//!     // 3. Apply the committed commands, and report the last index.
//!     if let Some(index) = effects.committed.clone().last() {
//!         for (_, entry) in raft.log().range(effects.committed) {
//!             if entry.kind() == EntryKind::Command {
//!                 commands.push(entry.payload().to_vec());
//!             }
//!         }
//!         inputs.push_back(Input::Applied { index });
//!     }
//!
//!     // 4. Wait for the next event. Here the timer fires first, and then a client sends a command.
//!     if inputs.is_empty() && commands.is_empty() {
//!         if raft.role() == Role::Leader {
//!             inputs.push_back(Input::Propose { payload: b"hello".as_slice().into() });
//!         } else {
//!             now = raft.next_deadline().expect("a voter has an election timer");
//!             inputs.push_back(Input::Tick);
//!         }
//!     }
//! }
//! assert_eq!(commands, [b"hello"]);
//!
//! // After a restart, the journal holds the leader's initial no-op entry and the command.
//! let (restored, _) = Restored::replay(&journal)?;
//! assert_eq!(restored.entries.len(), 2);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! The crate `quorate-node` is a complete host, with files and sockets. To apply a retried command only
//! once, use [`sessions`]. To detect state machines that diverge, use [`audit`].
//!
//! # Storage
//!
//! Append the [records](Persist::records) of each [`Persist`] to a journal, sync it, and report [`Input::Persisted`].
//! After each sync, also append the record from [`Raft::seal`], which marks the write as complete. Without that record,
//! damage in the last write looks like a write that a crash interrupted.
//!
//! On startup:
//!
//! 1. Read the journal with [`Restored::replay`], which returns the stored state and the number of valid bytes.
//! 2. Truncate the journal to that number of bytes.
//! 3. Pass the stored state to [`Raft::new`].
//!
//! If `replay` fails, the node may have lost a vote or an entry that it acknowledged. Leave the journal unchanged and
//! do not start the node.
//!
//! # Membership changes
//!
//! The leader accepts one change at a time and otherwise returns [`StepError::MembershipPending`]. A change is complete
//! when [`Raft::membership`] shows it on the leader. Until then, keep a majority of both the old and the new voters
//! running. Add a node as a learner before you make it a voter, and do not remove a working voter while another is
//! down. You can stop a removed node once it is not the leader and [`Raft::standing`] returns [`Standing::Outsider`].
//! [`Raft::keeps_quorum`] tells you whether enough members respond for a change.
//!
//! # Replacing a node or a lost disk
//!
//! Never restart a voter with an empty disk. Such a node has forgotten its votes and could vote twice in a term. The
//! leader also assumes that the node still has its old log. So the node receives no entries, and rejects heartbeats
//! with [`StepError::CommitBeyondLog`]. The [`roster`] module keeps such a node out of the group. Replace the node as
//! follows:
//!
//! 1. Keep the node stopped. The other voters must still form a majority.
//! 2. Propose [`MemberChange::Remove`] with [`Input::ProposeMembership`], and wait until the node is
//!    gone from [`Raft::membership`].
//! 3. Start the node with [`Restored::default`] and a new [`NodeId`]. Reuse the old ID only if none of
//!    its old messages can still arrive, because an old acknowledgement would count for the new disk.
//! 4. Propose [`MemberChange::AddLearner`]. The leader sends the node a snapshot and the log.
//! 5. When the node's [`Progress::match_index`] is close to the leader's [`Raft::commit_index`], propose
//!    [`MemberChange::AddVoter`].
//!
//! # Guarantees
//!
//! - A rejected input changes nothing.
//! - The node sends a vote or an acknowledgement only after you report that the vote or the entries are durable.
//! - A node counts its own vote and its own entries only once they are durable.
//! - A leader commits by counting replicas only for entries of its own term.
//! - A node forgets its vote only when it moves to a higher term.
//! - A candidate's quorum comes from the newest membership in its log.
//! - A leader's quorum comes from the membership that elected it, until the leader applies a later change.
#![no_std]
#![forbid(unsafe_code)]
#![deny(clippy::float_arithmetic)]
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]
#![expect(
    clippy::inline_always,
    reason = "without inlining, calls within a step take a quarter of the instructions per entry"
)]

extern crate alloc;

// The modules fall into three groups:
//
// - Data structures: `quorum`, `membership`, `progress`, `entry` and `log`.
// - The protocol: `validation` (checks each input before any state changes), `receive`, `role`, `election`, `voting`,
//   `timer`, `requests`, `yielding`, `disconnection`, `follower`, `applied`, `storage`, `compaction`, `reads`,
//   `lease`, `quiesce` and `leader`.
// - Inputs and outputs: `config`, `limits`, `effects`, `message`, `snapshot`, `error` and `encoding`.
//
// In a group of three, each entry takes about a dozen very short steps, so call overhead matters. The common path of
// each frequent input is therefore inlined into one function, and rare paths are kept out of line.

mod applied;
pub mod audit;
mod bugs;
#[cfg(feature = "checking")]
mod checking;
mod compaction;
mod config;
mod disconnection;
mod effects;
mod election;
mod encoding;
mod entry;
mod error;
mod follower;
mod leader;
mod lease;
mod limits;
mod log;
mod membership;
mod message;
mod progress;
mod quiesce;
// The simulator and its page use `majority`.
#[doc(hidden)]
pub mod quorum;
mod reads;
mod receive;
mod requests;
mod role;
pub mod roster;
pub mod sessions;
mod snapshot;
mod storage;
mod timer;
mod validation;
mod voting;
mod yielding;

use quorate_base::{Micros, NodeId, Random, codec};

use alloc::sync::Arc;
use alloc::vec::Vec;

pub use bugs::Bug;
pub use config::{Config, Forwarding, ReadPolicy, RemovalPolicy, Validation};
pub use effects::{
    Effects, HardState, Input, Persist, PersistPart, Read, Restored, Role, RoleChange,
    RoleChangeReason,
};
pub use encoding::{JournalError, JournalProblem, OutOfPlace, Record};
pub use entry::{Entries, Entry, EntryKind};
pub use error::{ConfigError, StepError};
pub use limits::{MAX_BATCH, MAX_VOTERS};
pub use log::{Boundary, Log};
pub use membership::{
    MemberChange, Membership, MembershipChange, MembershipError, Standing, Transition,
};
pub use message::{Body, Cause, Message, Verdict};
pub use progress::{Inflight, Progress, ProgressState};
pub use snapshot::{Snapshot, SnapshotContent, SnapshotOutcome};
pub use voting::VoteDecision;

use self::disconnection::Disconnections;
use self::lease::LeasePromise;
use self::limits::TERM_AND_INDEX_LIMIT;
use self::membership::History;
use self::reads::LocalReads;
use self::role::RoleState;
use self::storage::Storage;
use self::timer::ElectionTimer;

/// One node of a Raft group.
///
/// Create it with [`Raft::new`] and drive it with [`Raft::step`]. The [module documentation](self)
/// shows the whole host loop. Cloning a node copies its log entries but shares their payloads.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_raft as raft; }
/// use quorate::raft::{Config, Input, Membership, Raft, Restored, Role, StepError};
/// use quorate::{Micros, NodeId};
///
/// let group = Membership::of_voters([1, 2, 3].map(NodeId))?;
/// let mut raft = Raft::new(Config::new(NodeId(1)), Restored::fresh(group), Micros::ZERO)?;
/// raft.step(Micros::ZERO, Input::Tick)?;
///
/// // Proposals are rejected until a leader is known.
/// let propose = Input::Propose { payload: b"hello".as_slice().into() };
/// assert_eq!(raft.step(Micros::ZERO, propose).err(), Some(StepError::NoLeader));
///
/// // When the election timer fires, the node asks the other two for a pre-vote.
/// let deadline = raft.next_deadline().expect("a voter has an election timer");
/// assert_eq!(raft.step(deadline, Input::Tick)?.send.len(), 2);
/// assert_eq!(raft.role(), Role::PreCandidate);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Raft {
    config: Config,
    random: Random,
    /// The latest time that was passed to `step`.
    now: Micros,
    /// The latest term seen.
    term: u64,
    /// The candidate that this node voted for in `term`. It is never cleared within a term, or the node could vote
    /// twice.
    vote: Option<NodeId>,
    role_state: RoleState,
    /// The leader that this node currently follows, which may be the node itself.
    leader: Option<NodeId>,
    /// The node that is known to have won `term`. Unlike `leader`, this stays set until the term ends, because no other
    /// node can win the same term.
    term_leader: Option<NodeId>,
    /// The election timer. A leader does not use it.
    election_timer: ElectionTimer,
    /// The rivals that this node has yielded to, since the term began or since the node last had a leader.
    yielded_to: Vec<NodeId>,
    /// False only in the benchmark that measures what yielding gains.
    may_yield: bool,
    /// How often this node's timeout as a candidate has been doubled since it last followed a leader.
    timeout_doublings: u32,
    disconnections: Disconnections,
    lease_promise: LeasePromise,
    /// Whether all timers are suspended because the group is idle.
    is_quiesced: bool,
    log: Log,
    /// The most recent batch of entries, with the index of its first entry. The disk write and the appends to all
    /// followers share it.
    recent_batch: Option<(u64, Entries)>,
    /// The highest index that is known to be committed.
    ///
    /// The indexes are ordered as
    /// `log.boundary().index <= applied_index <= handed_index <= commit_index <= last_index`. The one exception is that
    /// `applied_index` is below the boundary (the last compacted entry) while a snapshot is being installed.
    commit_index: u64,
    /// The last index that was handed to the host to apply. It is committed, and durable on this node.
    handed_index: u64,
    applied_index: u64,
    /// The latest snapshot. Its index is between the log's boundary and `handed_index`, inclusive.
    snapshot: Arc<Snapshot>,
    /// The memberships since the last snapshot, up to the end of the log.
    memberships: History,
    /// This node's standing (voter, witness, learner or outsider) in the applied membership.
    standing: Standing,
    /// This node's standing in the newest membership in the log, committed or not.
    newest_standing: Standing,
    /// Whether the newest membership is empty, which means that this node is waiting to be added to a group.
    lacks_membership: bool,
    reads: LocalReads,
    /// The proposals that were deferred during a leadership transfer.
    deferred_proposals: Vec<(EntryKind, Arc<[u8]>)>,
    /// The total payload size of `deferred_proposals`.
    deferred_bytes: u64,
    storage: Storage,
    effects: Effects,
    #[cfg(feature = "checking")]
    last_input: Option<Input>,
}

impl Raft {
    /// Creates a node from its stored state. It starts as a follower.
    ///
    /// Call [`Raft::step`] with [`Input::Tick`] immediately to get the entries that must be applied
    /// again. This function hashes the whole log once.
    ///
    /// # Errors
    ///
    /// If a setting is invalid, or the stored state is inconsistent.
    pub fn new(config: Config, restored: Restored, now: Micros) -> Result<Self, ConfigError> {
        let config = config.checked()?;
        let Restored {
            hard_state,
            snapshot,
            boundary,
            entries,
            applied_index,
        } = restored;
        check_in_range(boundary.index)?;
        let log = Log::restore(boundary, entries)?;
        check_snapshot_in_log(&snapshot, &log)?;
        // The log can have a higher term than the hard state, if the node crashed after it wrote entries and before it
        // wrote their hard state. The stored vote then belongs to an older term, and is discarded. The node cannot have
        // sent a vote in the higher term, because a vote is sent only once it is durable.
        let term = hard_state.term.max(log.last_term());
        let vote = hard_state.vote.filter(|_| term == hard_state.term);
        check_in_range(term)?;
        let applied_index = applied_index.max(snapshot.position.index);
        let commit_index = hard_state.commit_index.max(applied_index);
        if commit_index > log.last_index() {
            return Err(ConfigError::IndexBeyondLog {
                index: commit_index,
                last_index: log.last_index(),
            });
        }
        let mut random = Random::new(config.seed);
        let is_restart = hard_state != HardState::default() || log.last_index() > 0;
        let lease_promise = is_restart.then(|| LeasePromise::after_restart(&config, now));
        let mut raft = Self {
            election_timer: ElectionTimer::with_random_timeout(
                now,
                config.election_timeout,
                &mut random,
            ),
            config,
            random,
            now,
            term,
            vote,
            role_state: RoleState::Follower,
            leader: None,
            term_leader: None,
            yielded_to: Vec::new(),
            may_yield: true,
            timeout_doublings: 0,
            disconnections: Disconnections::default(),
            lease_promise: lease_promise.unwrap_or_default(),
            is_quiesced: false,
            storage: Storage::restored(&hard_state, log.last_index()),
            recent_batch: None,
            commit_index,
            handed_index: applied_index,
            applied_index: snapshot.position.index,
            standing: Standing::Outsider,
            newest_standing: Standing::Outsider,
            lacks_membership: true,
            memberships: History::starting_at(snapshot.position.index, &snapshot.membership),
            snapshot: Arc::new(snapshot),
            reads: LocalReads::default(),
            deferred_proposals: Vec::new(),
            deferred_bytes: 0,
            log,
            effects: Effects::default(),
            #[cfg(feature = "checking")]
            last_input: None,
        };
        #[cfg(feature = "mutants")]
        {
            raft.storage.trusts_stale_writes = raft.injects(Bug::TrustsStaleWrites);
        }
        raft.restore_memberships(applied_index)?;
        Ok(raft)
    }

    /// Processes one input at time `now` and returns the effects to carry out.
    ///
    /// Take the effects before the next step, which clears them. Use a monotonic clock: if `now` is
    /// earlier than in a previous step, the node keeps the later time.
    ///
    /// # Errors
    ///
    /// If the input is rejected. The node is then unchanged.
    // Inlining lets a caller that builds the input in place jump straight to its handler, so the `Input` value is never
    // constructed.
    #[inline(always)]
    pub fn step(&mut self, now: Micros, input: Input) -> Result<&mut Effects, StepError> {
        #[cfg(feature = "checking")]
        let copy = input.clone();
        match input {
            Input::Receive(message) => self.receive(now, message),
            Input::Persisted { io } => self.step_persisted(now, io),
            Input::Applied { index } => self.step_applied(now, index),
            Input::Propose { payload } => self.step_propose(now, payload),
            input => self.step_other(now, input),
        }?;
        #[cfg(feature = "checking")]
        self.last_input.replace(copy);
        Ok(&mut self.effects)
    }

    /// Returns the work that the last step left for you, such as messages to send and entries to persist. Anything that
    /// you have already moved out of the effects is no longer included.
    pub fn effects(&self) -> &Effects {
        &self.effects
    }

    /// Returns a mutable reference to the work that the last step left for you, such as messages to send and entries to
    /// persist.
    pub fn effects_mut(&mut self) -> &mut Effects {
        &mut self.effects
    }

    /// Advances the clock and clears the previous effects. Call it only after the input has passed validation.
    #[inline(always)]
    fn begin_step(&mut self, now: Micros) {
        self.now = self.now.max(now);
        self.effects.clear();
    }

    #[inline(never)]
    fn step_persisted(&mut self, now: Micros, io: u64) -> Result<(), StepError> {
        self.validate_persisted(io)?;
        self.begin_step(now);
        self.persisted(io);
        self.finish_step();
        Ok(())
    }

    #[inline(never)]
    fn step_applied(&mut self, now: Micros, index: u64) -> Result<(), StepError> {
        self.validate_applied(index)?;
        self.begin_step(now);
        self.applied(index);
        self.finish_step();
        Ok(())
    }

    #[inline(never)]
    fn step_propose(&mut self, now: Micros, payload: Arc<[u8]>) -> Result<(), StepError> {
        self.validate_commands(payload.len() as u64)?;
        self.begin_step(now);
        self.wake_if_quiesced();
        self.propose(EntryKind::Command, payload);
        self.finish_step();
        Ok(())
    }

    /// Validates and handles an infrequent input. It is kept out of line, so that it does not slow down the frequent
    /// ones.
    #[inline(never)]
    fn step_other(&mut self, now: Micros, input: Input) -> Result<(), StepError> {
        self.validate_input(now, &input)?;
        self.begin_step(now);
        if input.wakes_node() {
            self.wake_if_quiesced();
        }
        match input {
            Input::Tick => self.tick(),
            Input::ProposeBatch { payloads } => self.propose_batch(payloads),
            Input::ProposeMembership { change } => {
                self.propose(EntryKind::Membership, change.encode());
            }
            Input::Read { id } => self.read(id),
            Input::TransferLeadership { to } => self.transfer_leadership(to),
            Input::Campaign => self.campaign(RoleChangeReason::CampaignRequested),
            Input::ForgetLeader => self.forget_leader(),
            Input::Disconnected { peer } => self.disconnected(peer),
            Input::Quiesce => self.quiesce(),
            Input::SnapshotTaken { index } => self.snapshot_taken(index),
            Input::Compact { index } => self.compact(index),
            Input::SnapshotSent { to, outcome } => self.snapshot_sent(to, outcome),
            Input::Unreachable { peer } => self.unreachable(peer),
            Input::Receive(_)
            | Input::Persisted { .. }
            | Input::Applied { .. }
            | Input::Propose { .. } => unreachable!("`step` handles these inputs"),
        }
        self.finish_step();
        Ok(())
    }

    /// Returns this node's settings.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the ID of this node.
    pub fn id(&self) -> NodeId {
        self.config.id
    }

    /// Returns this node's current role.
    pub fn role(&self) -> Role {
        match self.role_state {
            RoleState::Follower => Role::Follower,
            RoleState::PreCandidate(_) => Role::PreCandidate,
            RoleState::Candidate(_) => Role::Candidate,
            RoleState::Leader(_) => Role::Leader,
        }
    }

    /// Returns the latest term seen. It may not be durable yet.
    pub fn term(&self) -> u64 {
        self.term
    }

    /// Returns the candidate that this node voted for in the current term, if any. The vote may not be durable yet.
    pub fn vote(&self) -> Option<NodeId> {
        self.vote
    }

    /// Returns the current leader, if one is known. It may be this node.
    pub fn leader(&self) -> Option<NodeId> {
        self.leader
    }

    /// Returns the number of votes or pre-votes received, or `None` if this node is not campaigning.
    pub fn votes_granted(&self) -> Option<usize> {
        let campaign = self.role_state.campaign()?;
        Some(campaign.votes.granted_count(self.counted_membership()))
    }

    /// Returns the highest index that this node knows to be committed.
    pub fn commit_index(&self) -> u64 {
        self.commit_index
    }

    /// Returns the highest index reported with [`Input::Applied`].
    pub fn applied_index(&self) -> u64 {
        self.applied_index
    }

    /// Returns the index of the last log entry.
    pub fn last_index(&self) -> u64 {
        self.log.last_index()
    }

    /// Returns the highest index up to which the log is durable.
    pub fn stable_index(&self) -> u64 {
        self.storage.stable_index()
    }

    /// Returns the log, including entries that are not durable yet.
    pub fn log(&self) -> &Log {
        &self.log
    }

    /// Returns the replication progress of `peer`, or `None` if this node is not the leader or does not know `peer`.
    pub fn progress(&self, peer: NodeId) -> Option<&Progress> {
        self.peer_progress(peer)
    }

    /// Returns the time at which the election timer was last reset, or `None` if this node is the leader.
    pub fn election_started(&self) -> Option<Micros> {
        (self.role() != Role::Leader).then_some(self.election_timer.started)
    }

    /// Returns the time at which the election timer expires, or `None` if this node is the leader.
    pub fn election_deadline(&self) -> Option<Micros> {
        (self.role() != Role::Leader).then(|| self.campaign_deadline())
    }

    /// Overrides the current election timeout, so that a test or a demo can choose which node campaigns first. The next
    /// election draws a random timeout again.
    #[doc(hidden)]
    pub fn set_randomized_election_timeout(&mut self, timeout: Micros) {
        self.election_timer.timeout = timeout;
    }

    /// Returns the membership as of the applied index. This membership is committed, so you can store it in a snapshot.
    ///
    /// A change affects elections as soon as it is in the log, so this node may send messages to nodes outside the
    /// returned membership. Always deliver a message to [`Message::to`].
    pub fn membership(&self) -> &Membership {
        self.memberships.applied()
    }

    /// Returns whether this node is a voter, witness, learner or outsider, as of the applied index.
    ///
    /// A leader that removes itself keeps leading until a voter has its whole log. Do not stop the leader before then.
    pub fn standing(&self) -> Standing {
        self.standing
    }

    /// Returns the metadata of the latest snapshot that this node took or installed.
    pub fn snapshot(&self) -> &Arc<Snapshot> {
        &self.snapshot
    }

    /// Returns whether the timers are suspended by [`Input::Quiesce`].
    pub fn is_quiesced(&self) -> bool {
        self.is_quiesced
    }

    /// Returns the time at which the node needs its next [`Input::Tick`]. Check it after every step.
    ///
    /// Returns `None` if the node is quiesced, or can neither lead nor campaign.
    pub fn next_deadline(&self) -> Option<Micros> {
        if self.is_quiesced {
            return None;
        }
        match &self.role_state {
            RoleState::Leader(leadership) => Some(leadership.next_deadline(&self.config)),
            // The early phase of a pre-vote ends by the first repeat, and both end before the timer can expire.
            _ if self.is_electable() => (self.early_deadline())
                .or(self.repeat_deadline())
                .or(Some(self.campaign_deadline())),
            _ => None,
        }
    }

    fn tick(&mut self) {
        if self.is_quiesced {
            return;
        }
        if let RoleState::Leader(_) = self.role_state {
            self.tick_as_leader();
        } else if self.now >= self.campaign_deadline() && self.is_electable() {
            self.election_timer_expired();
        } else {
            self.end_early_phase_if_due();
            self.repeat_request_if_due();
        }
    }

    /// Changes the role and reports the change in the effects. Several changes within one step are merged.
    fn change_role(&mut self, role_state: RoleState, reason: RoleChangeReason) {
        let before = self.effects.role.map_or(self.role(), |change| change.from);
        self.role_state = role_state;
        let (to, term) = (self.role(), self.term);
        let change = RoleChange {
            from: before,
            to,
            term,
            reason,
        };
        self.effects.role = (before != to).then_some(change);
    }

    /// Ends a step: requests the write that it needs, and hands newly committed entries to the host.
    #[inline(always)]
    fn finish_step(&mut self) {
        self.finish_storage();
        // An entry is applied only once it is also durable here. Otherwise a crash could leave a persistent state
        // machine ahead of the log.
        let ready = self
            .commit_index
            .min(self.storage.stable_index())
            .max(self.handed_index);
        self.effects.committed = self.handed_index + 1..ready + 1;
        if ready > self.handed_index {
            self.hand_to_host(ready);
        }
    }
}

/// Rejects a restored term or index that is so large that incrementing it could overflow.
fn check_in_range(value: u64) -> Result<(), ConfigError> {
    if value >= TERM_AND_INDEX_LIMIT {
        return Err(ConfigError::OutOfRange { value });
    }
    Ok(())
}

/// Rejects a restored snapshot whose index, term and hash do not match a position in the log.
fn check_snapshot_in_log(snapshot: &Snapshot, log: &Log) -> Result<(), ConfigError> {
    if log.position(snapshot.position.index) == Some(snapshot.position) {
        return Ok(());
    }
    Err(ConfigError::SnapshotOutOfPlace {
        snapshot_index: snapshot.position.index,
        boundary_index: log.boundary().index,
        last_index: log.last_index(),
    })
}
