//! Sends snapshots to members that are behind, and keeps the log that follows those snapshots.

use quorate_base::{Micros, NodeId};
use quorate_raft::{Message, ProgressState};

use super::Node;
use crate::error::Warning;
use crate::events::{LinkId, Output};

/// Each repeated transfer multiplies a member's allowance by `GROWTH`, at most `MAX_REPEATS` times.
const GROWTH: u64 = 4;
const MAX_REPEATS: u32 = 2;
const SLOW_SNAPSHOT: Micros = Micros::from_secs(30);

/// The latest snapshot for a member that has not caught up since, and the number of those before it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Transfer {
    peer: NodeId,
    index: u64,
    repeats: u32,
}

impl Node {
    /// Sends a snapshot, or starts to write its file. Raft then offers it again after each heartbeat.
    pub(super) fn send_snapshot(&mut self, link: LinkId, index: u64, message: Message) {
        // The first state is never sent. A later snapshot takes its place, which members of every release can load.
        let is_ready = match index {
            0 => self.admits_own_state(),
            _ => self.snapshots.has_file(index),
        };
        if is_ready {
            self.count_transfer(message.to, index);
            return self.outputs.push_back(Output::SendSnapshot {
                link,
                index,
                message,
            });
        }
        // A failed snapshot is retried by its own timer.
        if self.snapshots.failures == 0
            && index == self.raft.snapshot().position.index
            && (index > 0 || self.has_applied_founding())
        {
            self.demand_snapshot();
        }
        if self.snapshots.saving.is_some()
            && self.now.since(self.throttle.snapshot_started) > SLOW_SNAPSHOT
        {
            self.warn_of_snapshot(Warning::SlowSnapshot(message.to));
        }
        self.snapshot_failed(message.to);
    }

    fn count_transfer(&mut self, peer: NodeId, index: u64) {
        let Some(last) = self.transfers.iter_mut().find(|it| it.peer == peer) else {
            let repeats = 0;
            return self.transfers.push(Transfer {
                peer,
                index,
                repeats,
            });
        };
        if last.index < index {
            (last.index, last.repeats) = (index, last.repeats + 1);
            self.outputs
                .push_back(Output::Warning(Warning::SlowMember(peer)));
        }
    }

    /// Forgets the members that have caught up. One that has only stored the entries may still be loading.
    pub(super) fn forget_transfers(&mut self) {
        let index = self.raft.snapshot().position.index;
        self.transfers.retain(|it| {
            let announced = self.peers.announced(it.peer);
            self.raft.progress(it.peer).is_some() && announced.is_some_and(|it| it.applied < index)
        });
    }

    /// Returns the index up to which the log can be dropped, if `trailing_bytes` before the snapshot stay in any case.
    pub(super) fn droppable_index(&self, trailing_bytes: u64) -> u64 {
        let keeping = |bytes| self.raft.compaction_index(bytes, 0);
        let members = self.raft.membership().members();
        let needed = members.into_iter().filter_map(|member| {
            let progress = self.raft.progress(member)?;
            let index = match progress.state {
                ProgressState::Replicate => progress.match_index,
                // A member whose backlog is full takes no appends, and so is probed.
                ProgressState::Probe | ProgressState::Snapshot => progress.next_index - 1,
            };
            (index >= keeping(self.allowance(member))).then_some(index)
        });
        needed.fold(keeping(trailing_bytes), u64::min)
    }

    /// Returns the most log that is kept for a member.
    fn allowance(&self, member: NodeId) -> u64 {
        let (least, state_bytes) = (self.options.max_backlog_bytes, self.snapshots.bytes);
        if !self.peers.is_connected(member) {
            // It may be restarting, and a transfer would rebuild its whole database.
            return if self.durable.is_enabled { least } else { 0 };
        }
        match self
            .transfers
            .iter()
            .find(|it| it.peer == member)
            .map_or(0, |it| it.repeats)
        {
            0 => least.max(state_bytes.min(self.options.max_log_bytes)),
            repeats => state_bytes.max(least.saturating_mul(GROWTH.pow(repeats.min(MAX_REPEATS)))),
        }
    }
}
