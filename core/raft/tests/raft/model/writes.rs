//! Writes, the messages that wait for them, and the entries that are handed out once they are durable.

use quorate_base::NodeId;
use quorate_raft::{Body, Boundary, HardState, Message, Raft, Role, Standing, Verdict};

use super::Model;

#[derive(Default)]
pub(super) struct Writes {
    requested: u64,
    persisted: u64,
    /// The last writes that held a new term or vote, and a snapshot.
    ballot_write: u64,
    snapshot_write: u64,
    /// The term and the vote of the last write. They are unknown before the first step.
    ballot: Option<(u64, Option<NodeId>)>,
    /// Each pending write, with the index that is durable after it.
    pending: Vec<(u64, u64)>,
    pub(super) stable_index: u64,
    handed_index: u64,
    owed: Vec<Owed>,
    /// How the current step changes a follower's log.
    pub(super) installed: Option<Boundary>,
    pub(super) accepted_up_to: Option<u64>,
}

/// A message that the node must send.
#[derive(Debug)]
struct Owed {
    message: Message,
    /// The write before which it must not leave, and the one with which it must. They are set at the end of its step.
    writes: Option<(u64, u64)>,
}

const AT_ONCE: Option<(u64, u64)> = Some((0, 0));

impl Writes {
    pub(super) fn new(raft: &Raft) -> Self {
        Self {
            stable_index: raft.last_index(),
            handed_index: raft.applied_index(),
            ..Self::default()
        }
    }

    pub(super) fn is_ballot_durable(&self) -> bool {
        self.ballot_write <= self.persisted
    }

    pub(super) fn is_installing(&self) -> bool {
        self.snapshot_write > self.persisted
    }

    pub(super) fn drop_held(&mut self) {
        self.owed.retain(|it| it.writes == AT_ONCE);
    }

    fn keep_only(&mut self, index: u64) {
        self.stable_index = self.stable_index.min(index);
        for (_, covered) in &mut self.pending {
            *covered = index.min(*covered);
        }
    }

    fn check_sent(&mut self, sent: &[Message]) {
        for owed in self.owed.iter_mut().filter(|it| it.writes.is_none()) {
            let is_promise = is_promise(&owed.message.body);
            let first = if is_promise {
                self.requested
            } else {
                self.ballot_write
            };
            owed.writes = Some((first, self.requested));
        }
        // Of two equal messages, the more urgent one counts as sent.
        self.owed.sort_by_key(|it| it.writes.unwrap().1);
        for message in sent.iter().filter(|it| !it.body.is_from_leader()) {
            let is_due = |it: &Owed| it.writes.unwrap().0 <= self.persisted;
            let at = (self.owed.iter()).position(|it| it.message == *message && is_due(it));
            assert!(at.is_some(), "{message:?} is not due: {:?}", self.owed);
            self.owed.remove(at.unwrap());
        }
        let late = (self.owed.iter()).find(|it| it.writes.unwrap().1 <= self.persisted);
        assert!(late.is_none(), "{late:?} was not sent");
    }
}

impl Model {
    /// Expects a message that waits for the disk, as all do except those of a leader.
    pub(super) fn send(&mut self, to: NodeId, body: Body) {
        let (from, term, writes) = (self.config.id, self.term, &mut self.writes);
        let is_stored = writes.is_ballot_durable() && writes.ballot == Some((term, self.vote));
        writes.owed.push(Owed {
            writes: AT_ONCE.filter(|_| is_stored && !is_promise(&body)),
            message: Message {
                from,
                to,
                term,
                body,
            },
        });
    }

    pub(super) fn persisted(&mut self, io: u64) {
        let (was_voting, was_installing) = (self.is_writing_vote(), self.writes.is_installing());
        let writes = &mut self.writes;
        writes.persisted = writes.persisted.max(io);
        for (_, covered) in writes.pending.extract_if(.., |(write, _)| *write <= io) {
            writes.stable_index = writes.stable_index.max(covered);
        }
        if was_voting && !self.is_writing_vote() {
            self.restart_timers();
        }
        if was_installing && !self.writes.is_installing() {
            self.applied_index = self.applied_index.max(self.old.snapshot().position.index);
        }
        if self.role == Role::Candidate && self.writes.is_ballot_durable() {
            self.answered(self.config.id, Verdict::Granted);
        }
        if self.role == Role::Leader {
            self.advance_commit();
        }
    }

    pub(super) fn check_writes(&mut self, new: &Raft) {
        self.check_write(new);
        self.writes.check_sent(&new.effects().send);
        assert_eq!(new.stable_index(), self.writes.stable_index);

        let handed = self.writes.handed_index;
        let ready = handed.max(self.commit_index.min(self.writes.stable_index));
        self.writes.handed_index = ready;
        let committed = &new.effects().committed;
        let standing = self
            .membership_at(self.applied_index)
            .standing(self.config.id);
        if ready > handed && standing == Standing::Witness {
            self.note("a witness that commits");
            self.applied_index = ready;
            assert!(committed.is_empty());
        } else {
            assert_eq!(*committed, handed + 1..ready + 1);
        }
    }

    /// A node writes exactly when its term, its vote or its log has changed.
    fn check_write(&mut self, new: &Raft) {
        let (write, writes) = (new.effects().persist.as_ref(), &mut self.writes);
        let (term, vote, installed) = (self.term, self.vote, writes.installed.take());
        // A crash may have left entries without their term, which the first step then writes.
        let has_new_ballot = match writes.ballot.replace((term, vote)) {
            Some(ballot) => ballot != (term, vote),
            None => write.is_some(),
        };
        let has_new_log = new.log().last_prefix_hash() != self.old.log().last_prefix_hash();
        assert_eq!(
            write.is_some(),
            has_new_ballot || has_new_log || installed.is_some()
        );
        let Some(write) = write else { return };
        writes.requested += 1;
        let hard_state = HardState {
            term,
            vote,
            commit_index: self.commit_index,
        };
        assert_eq!((write.io, write.hard_state), (writes.requested, hard_state));
        assert_eq!(write.snapshot.as_ref().map(|it| it.position), installed);
        if has_new_ballot {
            writes.ballot_write = write.io;
        }
        if let Some(position) = installed {
            (writes.snapshot_write, writes.handed_index) = (write.io, position.index);
            writes.keep_only(0);
        }
        if let Some(from) = write.truncate_from {
            assert_ne!(self.old.log().entry(from), new.log().entry(from));
            writes.keep_only(from - 1);
            self.situations.push("a truncated log");
        }
        writes.pending.push((write.io, new.last_index()));
    }
}

/// These replies describe the disk, so they wait for every write.
fn is_promise(body: &Body) -> bool {
    matches!(
        body,
        Body::VoteReply { .. } | Body::AppendAccepted { .. } | Body::AppendRejected { .. }
    )
}
