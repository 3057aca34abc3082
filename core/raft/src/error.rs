//! The errors for invalid settings, stored state and inputs.
//!
//! If an invalid message caused a panic, a peer could crash the node. If the message were silently ignored, a broken
//! peer would go unnoticed. So invalid input returns an error that names the sender and the conflicting values, and
//! leaves the node unchanged.

use super::limits::MAX_BATCH;
use super::membership::MembershipError;
use crate::{Micros, NodeId};

/// An error from [`Raft::new`](super::Raft::new): invalid settings or inconsistent stored state.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ConfigError {
    /// The heartbeat interval is zero or not below the election timeout.
    #[error(
        "the heartbeat interval ({heartbeat_interval} s) must be above zero and below the \
         election timeout ({election_timeout} s)"
    )]
    HeartbeatInterval {
        /// The configured heartbeat interval.
        heartbeat_interval: Micros,
        /// The configured election timeout.
        election_timeout: Micros,
    },
    /// The setting `max_append_entries` is zero or greater than [`MAX_BATCH`].
    #[error("max_append_entries must be 1 to {MAX_BATCH}, not {max_append_entries}")]
    AppendEntries {
        /// The configured maximum number of entries per append.
        max_append_entries: usize,
    },
    /// The setting `max_inflight_appends` or `max_inflight_bytes` is zero.
    #[error("max_inflight_appends and max_inflight_bytes must not be 0")]
    NothingInFlight,
    /// Lease reads are enabled, but `check_quorum` is off or `max_drift_ppm` is 500,000 or more.
    #[error("leases need check_quorum and max_drift_ppm below 500000 (got {max_drift_ppm})")]
    Lease {
        /// The configured maximum clock drift, in parts per million.
        max_drift_ppm: u32,
    },
    /// A restored log entry holds a membership change that cannot be decoded.
    #[error("entry {index} holds an invalid membership change")]
    BrokenChange {
        /// The log index of the entry.
        index: u64,
    },
    /// The restored snapshot's position is outside the restored log, or has a different term or hash.
    #[error(
        "the snapshot at index {snapshot_index} does not match the log (after {boundary_index}, \
         up to {last_index})"
    )]
    SnapshotOutOfPlace {
        /// The last log index that the snapshot covers.
        snapshot_index: u64,
        /// The index just before the first log entry.
        boundary_index: u64,
        /// The index of the last log entry.
        last_index: u64,
    },
    /// The restored log is corrupt: it has a gap, a zero or decreasing term, or an entry whose hash does not follow
    /// from the previous entry's.
    #[error("the restored log is corrupt at index {index}")]
    BrokenLog {
        /// The first log index that is invalid.
        index: u64,
    },
    /// The restored commit index or applied index lies beyond the restored log.
    #[error("restored index {index} is past the last log index {last_index}")]
    IndexBeyondLog {
        /// The restored commit index or applied index, whichever is higher.
        index: u64,
        /// The index of the last log entry.
        last_index: u64,
    },
    /// The restored term, or the index just before the first log entry, is so large that incrementing it could
    /// overflow.
    #[error("restored term or index {value} is out of range")]
    OutOfRange {
        /// The term or index that is too large.
        value: u64,
    },
}

/// The reason why [`Raft::step`](super::Raft::step) rejected an input. The node is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StepError {
    /// The message is addressed to another node.
    #[error("the message is for another node, {to}")]
    WrongRecipient {
        /// The node that the message is addressed to.
        to: NodeId,
    },
    /// The leader received a reply from a node that is not a member, or a node received a message from itself.
    #[error("sender {from} is not a known peer")]
    UnknownSender {
        /// The node that sent the message.
        from: NodeId,
    },
    /// The message's term is zero, or so large that incrementing it could overflow.
    #[error("term {term} in a message from {from} is out of range")]
    TermOutOfRange {
        /// The node that sent the message.
        from: NodeId,
        /// The term of the message.
        term: u64,
    },
    /// A reply or forwarded request refers to a term that this node has not reached.
    #[error("{from} refers to term {term}, but this node is only in term {current_term}")]
    FromTheFuture {
        /// The node that sent the message.
        from: NodeId,
        /// The term of the message.
        term: u64,
        /// The term of this node.
        current_term: u64,
    },
    /// The message contains an invalid log position.
    ///
    /// For example, only one of the index and the term is zero, or the term is higher than the message allows.
    #[error("{from} sent an invalid log position: index {index}, term {term}")]
    ImpossiblePosition {
        /// The node that sent the message.
        from: NodeId,
        /// The index of the invalid log position.
        index: u64,
        /// The term of the invalid log position.
        term: u64,
    },
    /// A follower acknowledged a heartbeat that this leader never sent.
    #[error("{from} acknowledged heartbeat {round}, which was never sent")]
    UnknownRound {
        /// The node that sent the message.
        from: NodeId,
        /// The heartbeat round that was acknowledged.
        round: u64,
    },
    /// The terms of the entries in an append decrease, or exceed the leader's term.
    #[error("appended entry {index} has out-of-order term {term}")]
    EntryTerm {
        /// The log index of the invalid entry.
        index: u64,
        /// The term of the invalid entry.
        term: u64,
    },
    /// An entry's prefix hash (the hash of the log up to that entry) does not match this node's log.
    ///
    /// The entry was modified in transit, or the two logs differ although their indexes and terms agree.
    #[error("the prefix hash of entry {index} does not match the log")]
    PrefixHashMismatch {
        /// The log index at which the hashes differ.
        index: u64,
    },
    /// The append conflicts with an entry that this node has committed.
    #[error("append would overwrite committed entry {index} (commit index {commit_index})")]
    OverwritesCommitted {
        /// The log index of the conflicting entry.
        index: u64,
        /// This node's commit index.
        commit_index: u64,
    },
    /// The sender claims to lead a term that has another leader.
    #[error("{claimed} claims to lead term {term}, which {known} leads")]
    SecondLeader {
        /// The term that both nodes claim to lead.
        term: u64,
        /// The node already known to lead the term.
        known: NodeId,
        /// The sender, which also claims to lead the term.
        claimed: NodeId,
    },
    /// The leader announced a commit index past the end of this node's log.
    #[error("heartbeat commits index {commit_index}, but the log ends at {last_index}")]
    CommitBeyondLog {
        /// The commit index that the leader announced.
        commit_index: u64,
        /// The index of this node's last log entry.
        last_index: u64,
    },
    /// A follower's reply refers to an index past the end of the leader's log.
    #[error("{from} replied about index {index}, but the log ends at {last_index}")]
    AnswerBeyondLog {
        /// The node that sent the message.
        from: NodeId,
        /// The log index in the reply.
        index: u64,
        /// The index of this node's last log entry.
        last_index: u64,
    },
    /// No leader is known, so a proposal, read or leadership transfer cannot be accepted or forwarded.
    #[error("no leader is known")]
    NoLeader,
    /// The request needs the leader, and this node is a follower that does not forward it.
    #[error("not the leader; the leader is {leader}")]
    NotLeader {
        /// The current leader.
        leader: NodeId,
    },
    /// This leader was removed from the group or demoted to a learner, and accepts no more proposals.
    #[error("this leader is no longer a voter of the group")]
    Removed,
    /// A batch of proposals is empty or larger than [`MAX_BATCH`].
    #[error("a batch must have 1 to {MAX_BATCH} proposals, not {proposals}")]
    BatchSize {
        /// The number of proposals in the batch.
        proposals: usize,
    },
    /// The proposal would exceed the limit on uncommitted bytes. Retry after more entries are committed.
    #[error(
        "{uncommitted_bytes} bytes are uncommitted (limit {max_uncommitted_bytes}); retry later"
    )]
    TooMuchUncommitted {
        /// The payload bytes that are uncommitted, or deferred during a leadership transfer.
        uncommitted_bytes: u64,
        /// The configured limit on uncommitted payload bytes.
        max_uncommitted_bytes: u64,
    },
    /// The leader has not yet applied the previous membership change, or the first entry of its term.
    ///
    /// Propose the change again once [`Raft::applied_index`](super::Raft::applied_index) has reached `pending_index`.
    #[error(
        "retry the membership change after entry {pending_index} is applied (applied index: \
         {applied_index})"
    )]
    MembershipPending {
        /// The log index that the leader must apply first.
        pending_index: u64,
        /// The leader's applied index.
        applied_index: u64,
    },
    /// The proposed change is invalid for the current membership.
    #[error(transparent)]
    Membership(MembershipError),
    /// An appended entry or forwarded proposal holds a membership change that cannot be decoded.
    #[error("{from} sent an invalid membership change")]
    BrokenChange {
        /// The node that sent the message.
        from: NodeId,
    },
    /// A follower forwarded a proposal that is neither a command nor a membership change.
    #[error("{from} forwarded an invalid proposal")]
    NotAProposal {
        /// The node that sent the message.
        from: NodeId,
    },
    /// The target of a leadership transfer is not a voter, or is a witness (a voter without a state machine).
    #[error("cannot transfer leadership to {to}: not a full voter")]
    NotTransferable {
        /// The requested target of the transfer.
        to: NodeId,
    },
    /// This node cannot campaign, because it is a learner or a witness, was removed, or is installing a snapshot.
    #[error("this node is not eligible to lead")]
    NotElectable,
    /// This node cannot campaign or forget the leader until the leader's lease expires.
    #[error("cannot campaign until the leader's lease ends at {until} s")]
    LeaseHeld {
        /// The time at which the lease expires, by this node's clock.
        until: Micros,
    },
    /// The leader cannot quiesce (suspend the timers of an idle group), because a member lags or work is pending.
    #[error("cannot quiesce: a member lags or work is pending")]
    NotIdle,
    /// The leader told this follower to quiesce at an index past the end of the follower's log.
    #[error("told to quiesce at index {commit_index}, but the log ends at {last_index}")]
    QuiescedBeyondLog {
        /// The index of the leader's last log entry.
        commit_index: u64,
        /// The index of this node's last log entry.
        last_index: u64,
    },
    /// The reported snapshot index is before the previous snapshot or after the applied index.
    #[error("snapshot index {index} is outside {oldest}..={applied_index}")]
    SnapshotOutOfRange {
        /// The reported snapshot index.
        index: u64,
        /// The lowest allowed index. It is the index of the previous snapshot or of the last compacted entry, whichever
        /// is higher.
        oldest: u64,
        /// This node's applied index, which is the highest allowed index.
        applied_index: u64,
    },
    /// The compaction would drop entries that no snapshot covers.
    #[error("cannot compact to index {index}: the snapshot ends at {snapshot_index}")]
    CompactsBeyondSnapshot {
        /// The requested compaction index.
        index: u64,
        /// The last log index that the latest snapshot covers.
        snapshot_index: u64,
    },
    /// A snapshot outcome or delivery failure was reported for a node that is not a follower of this leader.
    #[error("{peer} is not a follower of this node")]
    UnknownPeer {
        /// The node named in the report.
        peer: NodeId,
    },
    /// A write was reported as durable that the node never requested.
    #[error("write {io} was never requested; the latest is {last_io}")]
    UnknownIo {
        /// The reported sequence number of the write.
        io: u64,
        /// The sequence number of the last write that the node requested.
        last_io: u64,
    },
    /// The reported applied index is lower than before, or past the entries that were returned for applying.
    #[error("applied index {index} is outside {applied_index}..={handed_index}")]
    AppliedOutOfRange {
        /// The reported applied index.
        index: u64,
        /// The previously reported applied index.
        applied_index: u64,
        /// The last index that the node has returned for applying.
        handed_index: u64,
    },
}
