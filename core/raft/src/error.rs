//! Why a node or an input is refused.
//!
//! A node that panics on a strange message can be killed from the network, and one that shrugs
//! hides a broken peer. Both refusals here name the offender and the numbers that disagree, and
//! leave the node as it was.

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
        /// The interval that was given.
        heartbeat_interval: Micros,
        /// The timeout that was given.
        election_timeout: Micros,
    },
    /// An append could never carry an entry, or more than [`MAX_BATCH`].
    #[error("max_append_entries must be 1 to {MAX_BATCH}, not {max_append_entries}")]
    AppendEntries {
        /// The limit that was given.
        max_append_entries: usize,
    },
    /// An append could never be on its way.
    #[error("max_inflight_appends and max_inflight_bytes must not be 0")]
    NothingInFlight,
    /// Leases need check-quorum, and clocks that drift by less than a half.
    #[error("leases need check_quorum and max_drift_ppm below 500000 (got {max_drift_ppm})")]
    Lease {
        /// The bound that was given.
        max_drift_ppm: u32,
    },
    /// An entry that changes the membership does not say how.
    #[error("entry {index} holds an invalid membership change")]
    BrokenChange {
        /// Its index.
        index: u64,
    },
    /// The log starts after the snapshot, or the state machine stands before it.
    #[error(
        "the snapshot at index {snapshot_index} does not match the log (after {boundary_index}, \
         up to {last_index})"
    )]
    SnapshotOutOfPlace {
        /// The position of the snapshot.
        snapshot_index: u64,
        /// What the log starts after.
        boundary_index: u64,
        /// Where the log ends.
        last_index: u64,
    },
    /// The restored log is not a log: a gap, a term that is zero or runs backwards, or a prefix
    /// hash that does not follow from the entries.
    #[error("the restored log is corrupt at index {index}")]
    BrokenLog {
        /// The first index that does not fit.
        index: u64,
    },
    /// The restored commit index or applied index lies beyond the restored log.
    #[error("restored index {index} is past the last log index {last_index}")]
    IndexBeyondLog {
        /// The index.
        index: u64,
        /// Where the log ends.
        last_index: u64,
    },
    /// The restored term or boundary is so high that counting on could overflow.
    #[error("restored term or index {value} is out of range")]
    OutOfRange {
        /// The term or index.
        value: u64,
    },
}

/// The reason why [`Raft::step`](super::Raft::step) rejected an input. The node is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StepError {
    /// The message is addressed to another node.
    #[error("the message is for another node, {to}")]
    WrongRecipient {
        /// The node it is addressed to.
        to: NodeId,
    },
    /// A node answers this leader, or asks it for something, that it does not count among the
    /// members; or the node is this one.
    #[error("sender {from} is not a known peer")]
    UnknownSender {
        /// The sender.
        from: NodeId,
    },
    /// The message carries term zero, which no node is ever in, or a term so high that
    /// counting on from it could overflow.
    #[error("term {term} in a message from {from} is out of range")]
    TermOutOfRange {
        /// The sender.
        from: NodeId,
        /// The term.
        term: u64,
    },
    /// The message answers or addresses this node in a term that it has never reached.
    #[error("{from} refers to term {term}, but this node is only in term {current_term}")]
    FromTheFuture {
        /// The sender.
        from: NodeId,
        /// The term of the message.
        term: u64,
        /// The term of this node.
        current_term: u64,
    },
    /// A position in a log that no log can have: index and term must be zero together, and the
    /// term cannot lie beyond what the message allows.
    #[error("{from} sent an invalid log position: index {index}, term {term}")]
    ImpossiblePosition {
        /// The sender.
        from: NodeId,
        /// The index of the position.
        index: u64,
        /// The term of the position.
        term: u64,
    },
    /// A heartbeat is answered that was never sent.
    #[error("{from} acknowledged heartbeat {round}, which was never sent")]
    UnknownRound {
        /// The sender.
        from: NodeId,
        /// The round of the answer.
        round: u64,
    },
    /// The terms inside an append run backwards, or beyond the term of the leader.
    #[error("appended entry {index} has out-of-order term {term}")]
    EntryTerm {
        /// The entry.
        index: u64,
        /// Its term.
        term: u64,
    },
    /// An entry does not hash to its prefix hash from the log before it: it was changed on its
    /// way, or the two logs differ where they claim to agree.
    #[error("the prefix hash of entry {index} does not match the log")]
    PrefixHashMismatch {
        /// The entry.
        index: u64,
    },
    /// The append contradicts an entry that is committed here.
    #[error("append would overwrite committed entry {index} (commit index {commit_index})")]
    OverwritesCommitted {
        /// The entry.
        index: u64,
        /// What is committed.
        commit_index: u64,
    },
    /// The sender claims to lead a term that has another leader.
    #[error("{claimed} claims to lead term {term}, which {known} leads")]
    SecondLeader {
        /// The term.
        term: u64,
        /// The leader this node knows.
        known: NodeId,
        /// The sender.
        claimed: NodeId,
    },
    /// A heartbeat commits what this node never acknowledged.
    #[error("heartbeat commits index {commit_index}, but the log ends at {last_index}")]
    CommitBeyondLog {
        /// What the leader says is committed and matched.
        commit_index: u64,
        /// Where the log ends here.
        last_index: u64,
    },
    /// A follower answers about an index that the leader does not have.
    #[error("{from} replied about index {index}, but the log ends at {last_index}")]
    AnswerBeyondLog {
        /// The sender.
        from: NodeId,
        /// The index of the answer.
        index: u64,
        /// Where the log ends here.
        last_index: u64,
    },
    /// A proposal, a read or a transfer cannot be taken or forwarded, because no leader is known.
    #[error("no leader is known")]
    NoLeader,
    /// A proposal cannot be taken, because this node does not lead and does not forward.
    #[error("not the leader; the leader is {leader}")]
    NotLeader {
        /// Who leads.
        leader: NodeId,
    },
    /// This leader was removed from the group, or made a learner, and takes nothing more.
    #[error("this leader is no longer a voter of the group")]
    Removed,
    /// A batch of proposals is empty or larger than [`MAX_BATCH`].
    #[error("a batch must have 1 to {MAX_BATCH} proposals, not {proposals}")]
    BatchSize {
        /// How many proposals it has.
        proposals: usize,
    },
    /// As much is uncommitted, or kept back, as may be. Wait for something to be committed.
    #[error(
        "{uncommitted_bytes} bytes are uncommitted (limit {max_uncommitted_bytes}); retry later"
    )]
    TooMuchUncommitted {
        /// The payload bytes that are uncommitted or kept back.
        uncommitted_bytes: u64,
        /// How many may be.
        max_uncommitted_bytes: u64,
    },
    /// The membership changes one step at a time: the leader first has to apply the change before this one,
    /// and the first entry of its term. Propose the change again once
    /// [`Raft::applied_index`](super::Raft::applied_index) has reached `pending_index`.
    #[error(
        "retry the membership change after entry {pending_index} is applied (applied index: \
         {applied_index})"
    )]
    MembershipPending {
        /// What has to be applied first.
        pending_index: u64,
        /// What is applied.
        applied_index: u64,
    },
    /// The change does not fit the membership.
    #[error(transparent)]
    Membership(MembershipError),
    /// An entry or a forwarded proposal claims to change the membership and does not say how.
    #[error("{from} sent an invalid membership change")]
    BrokenChange {
        /// The sender.
        from: NodeId,
    },
    /// A follower forwards something that is neither a command nor a change of membership.
    #[error("{from} forwarded an invalid proposal")]
    NotAProposal {
        /// The sender.
        from: NodeId,
    },
    /// Leadership can only be transferred to a full voter.
    #[error("cannot transfer leadership to {to}: not a full voter")]
    NotTransferable {
        /// The node it was to be transferred to.
        to: NodeId,
    },
    /// The node is no voter that may lead: a learner, a witness, removed, or busy installing a
    /// snapshot.
    #[error("this node is not eligible to lead")]
    NotElectable,
    /// Never returned. It remains so that existing `match` expressions compile.
    #[error("membership change {index} is committed but not applied")]
    #[deprecated(since = "0.1.0", note = "never returned; see `MembershipPending`")]
    ChangeUnapplied {
        /// Where the change stands.
        index: u64,
    },
    /// With leases, a node that hears a leader has promised not to end its term.
    #[error("cannot campaign until the leader's lease ends at {until} s")]
    LeaseHeld {
        /// Until when, by the clock of this node.
        until: Micros,
    },
    /// A leader cannot quiesce while a member lags, or something is pending.
    #[error("cannot quiesce: a member lags or work is pending")]
    NotIdle,
    /// A follower is told to quiesce by a leader whose log it does not have.
    #[error("told to quiesce at index {commit_index}, but the log ends at {last_index}")]
    QuiescedBeyondLog {
        /// Where the leader's log ends.
        commit_index: u64,
        /// Where the log ends here.
        last_index: u64,
    },
    /// A snapshot is reported that lies before an older one or beyond what is applied.
    #[error("snapshot index {index} is outside {oldest}..={applied_index}")]
    SnapshotOutOfRange {
        /// The index reported.
        index: u64,
        /// The last snapshot, or what the log starts after.
        oldest: u64,
        /// What is applied.
        applied_index: u64,
    },
    /// Entries are to be dropped that no snapshot covers.
    #[error("cannot compact to index {index}: the snapshot ends at {snapshot_index}")]
    CompactsBeyondSnapshot {
        /// The index up to which.
        index: u64,
        /// What the last snapshot covers.
        snapshot_index: u64,
    },
    /// A report about a member that this node does not lead.
    #[error("{peer} is not a follower of this node")]
    UnknownPeer {
        /// The member.
        peer: NodeId,
    },
    /// The host reports a write that was never asked for.
    #[error("write {io} was never requested; the latest is {last_io}")]
    UnknownIo {
        /// The number reported.
        io: u64,
        /// The last number given out.
        last_io: u64,
    },
    /// The host reports as applied what was never handed to it, or less than before.
    #[error("applied index {index} is outside {applied_index}..={handed_index}")]
    AppliedOutOfRange {
        /// The index reported.
        index: u64,
        /// The applied index so far.
        applied_index: u64,
        /// The last index handed out to be applied.
        handed_index: u64,
    },
}
