//! A commit: the timers, a piece of each background task, the log, and then the messages.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt::Display;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{PruneOptions, PruneTrigger};
use quorate_replica::{Alarm, Replica};

use super::log::Closure;
use super::peer::Peer;
use super::{Cancellation, LogFiles, LogWrite, TagStore, TagStoreError};

/// Acknowledgements repeat a changed counter for at least this many rounds, in case some are lost.
const SETTLING_ROUNDS: u64 = 4;

type Messages = Vec<(NodeId, Vec<u8>)>;

impl TagStore {
    /// Runs the timers and stores all changes. Returns whether they are durable, and the messages to send in any case.
    ///
    /// Messages may be lost, repeated or reordered. Drop them if their node is unreachable. A commit also does a piece
    /// of any transfer or rewrite of the log. While more remain, [`next_deadline`](Replica::next_deadline) is in
    /// the past.
    ///
    /// After the error [`NotStored`](TagStoreError::NotStored), keep committing. The node serves reads and fills its
    /// peers meanwhile, and tries again in each sync round.
    pub fn commit_to(
        &mut self,
        now: Micros,
        files: &mut impl LogFiles<Error: Display>,
    ) -> (Result<(), TagStoreError>, Messages) {
        self.log.leave_memory();
        self.prepare(now);
        let round = self.replica.round();
        // A host commits after every read, and each attempt writes all changes again.
        self.failure
            .take_if(|(tried_in, _)| *tried_in < round || !self.log.is_failing());
        if self.failure.is_none()
            && let Err(error) = self.write_log(files, ToString::to_string)
        {
            self.failure = Some((
                round,
                TagStoreError::NotStored {
                    reason: error.to_string(),
                },
            ));
        }
        (
            self.failure.clone().map_or(Ok(()), |(_, error)| Err(error)),
            self.release(now),
        )
    }

    /// Commits like [`commit_to`](Self::commit_to), with at most one call of `write`.
    ///
    /// A new log is collected in memory, and passed whole. After a torn or failed write, the next one replaces the log,
    /// which needs the space for a second copy, and nothing is sent until then. On a disk, prefer `commit_to`.
    ///
    /// # Errors
    ///
    /// Returns the error of `write`. The changes then stay in memory.
    pub fn commit<E>(
        &mut self,
        now: Micros,
        write: impl FnOnce(LogWrite<'_>) -> Result<(), E>,
    ) -> Result<Vec<(NodeId, Vec<u8>)>, E> {
        self.prepare(now);
        let mut files = Closure::new(self.log.lend_memory(), write);
        let result = self.write_log(&mut files, |_| String::new());
        self.log.return_memory(files.into_draft());
        let messages = self.release(now);
        result.map(|()| messages)
    }

    /// Removes everything that this node has seen deleted or overwritten from its log, including the keys.
    ///
    /// The next commits rewrite the log, until [`is_erasing`](crate::TagStatus::is_erasing) is `false`. A transfer to
    /// this node ends first. Call it on every node, once that node [has](Self::has) the deletion. Call it again if the
    /// node restarts before it is done, or if any node is restored from a backup with the value.
    pub fn erase(&mut self) {
        self.log.request_erasure();
        self.replica.set_has_work(true);
    }

    fn prepare(&mut self, now: Micros) {
        // A pause of this node, or a jump of its clock, is not silence of its peers.
        let elapsed = now.since(self.committed_at.replace(now).unwrap_or(now));
        self.uptime = self.uptime + elapsed.min(Micros(self.config.peer_timeout.0 / 4));
        self.run_timers(now);
        if !self.is_stalled() {
            self.advance_fill(now);
            self.merge_early(now);
            self.update_readiness();
            self.announce_when_due(now);
            self.replica
                .repack(&mut self.repacker, self.config.budget(0));
        }
        // A transfer that was requested earlier could write a deleted value to the new log.
        if self.fill.is_idle() && self.log.begin_erasure() {
            // Tombstones have the keys of objects.
            let everything = PruneOptions {
                max_tombstones: 0,
                ..PruneOptions::default()
            };
            self.act(now, |replica| {
                replica.prune(now, &everything, PruneTrigger::Explicit);
            });
        }
        self.last_tombstones.update(self.replica.store());
    }

    /// Returns whether the node takes in no events, because it could not store them.
    pub(super) fn is_stalled(&self) -> bool {
        self.log.is_failing()
    }

    fn run_timers(&mut self, now: Micros) {
        let round = self.replica.round();
        self.act(now, |replica| replica.tick(now));
        if self.replica.round() > round {
            if round.is_multiple_of(SETTLING_ROUNDS) {
                self.settled.swap(0, 1);
                self.settled[1].clone_from(self.replica.durable());
            }
            self.begin_round();
            self.observe();
        }
        self.prune_when_due(now);
    }

    fn write_log<F: LogFiles>(
        &mut self,
        files: &mut F,
        describe: fn(&F::Error) -> String,
    ) -> Result<(), F::Error> {
        // A new log would lack the pieces that the transfer has stored so far.
        if self.log.must_be_replaced() {
            self.fill.cancel(Cancellation::LogReplaced);
        }
        let may_rewrite = self.fill.is_idle();
        let result = self.log.write(
            files,
            &mut self.replica,
            &self.config,
            self.uptime,
            may_rewrite,
        );
        // Its sender would keep a snapshot for as long as the disk is full.
        if result.is_err() {
            self.fill.cancel(Cancellation::LogFailed);
        }
        if let Some(error) = result? {
            self.raise(Alarm::rewrite_failed(describe(&error)));
        }
        Ok(())
    }

    fn release(&mut self, now: Micros) -> Messages {
        let is_stored = !self.log.is_failing();
        if is_stored {
            self.act(now, Replica::all_persisted);
        }
        // These may leave early, because a connection replaces an acknowledgement with the durable version.
        for held in self.replica.take_unpersisted_messages() {
            if let Some(peer) = self.peers.get_mut(&held.to.node) {
                peer.queue(held.message);
            }
        }
        self.accept_offer();
        let messages = self.flush();
        let has_work =
            self.log.has_work(self.fill.is_idle()) || self.early.has_work() || self.fill.has_work();
        // While the log fails, this work cannot advance, and the host would spin.
        self.replica
            .set_has_work(is_stored && has_work || self.peers.values().any(Peer::has_work));
        messages
    }
}
