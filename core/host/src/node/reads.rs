//! Linearizable and local reads.
//!
//! One confirmation is in flight at a time, and linearizable reads that arrive meanwhile share the next.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_raft::{self as raft, EntryKind, Raft, Standing};

use super::requests::Requests;
use super::{Node, Phase};
use crate::bugs::Bug;
use crate::events::Output;
use crate::request::RequestId;
use crate::task::Task;

#[derive(Clone, Debug, Default)]
pub(super) struct Reads {
    waiting: Vec<RequestId>,
    /// The reads whose confirmation is in flight.
    asking: Vec<RequestId>,
    confirmed: Vec<RequestId>,
    /// The last read ID. It starts at a random number, because it must be unique across restarts.
    last_id: u64,
    /// The first ID that was used for `asking`. On a slow link, its answer can arrive after a retry.
    first_id: u64,
    /// The local reads, and the index up to which the node replays its log before it answers them.
    pub(super) local: BTreeSet<RequestId>,
    replayed_at: u64,
}

impl Reads {
    pub(super) fn new(last_id: u64, raft: &Raft) -> Self {
        // The stored commit index may be behind. A sole voter needs no peer to commit the rest of its log.
        let mut entries = raft
            .log()
            .range(raft.snapshot().position.index + 1..raft.last_index() + 1);
        let is_alone = raft.membership().voters() == [raft.id()]
            && entries.all(|(_, entry)| entry.kind() != EntryKind::Membership);
        Self {
            replayed_at: if is_alone {
                raft.last_index()
            } else {
                raft.commit_index()
            },
            last_id,
            ..Self::default()
        }
    }

    pub(super) fn enqueue(&mut self, request: RequestId) {
        self.waiting.push(request);
    }

    pub(super) fn is_asking(&self) -> bool {
        !self.asking.is_empty()
    }

    pub(super) fn confirm(&mut self, id: u64) {
        if (self.first_id..=self.last_id).contains(&id) {
            self.confirmed.append(&mut self.asking);
        }
    }

    pub(super) fn retain_open(&mut self, requests: &Requests) {
        self.waiting.retain(|id| requests.is_open(*id));
        self.local.retain(|id| requests.is_open(*id));
        self.asking.retain(|id| requests.is_open(*id));
    }
}

impl Node {
    /// Reads this node's state, which may be out of date. The request `id` ends with [`Task::Read`] once the state
    /// [is loaded](Self::is_loaded).
    pub fn read_local(&mut self, id: RequestId, deadline: Micros) {
        if self.open_request(id, deadline) {
            self.reads.local.insert(id);
            self.serve_local_reads();
        }
    }

    /// Returns whether this node is a member, has replayed its committed log, and is not loading a snapshot.
    pub fn is_loaded(&self) -> bool {
        self.phase == Phase::Running
            && !self.applier.is_restoring()
            && self.applier.applied >= self.reads.replayed_at
            && self.raft.membership().standing(self.identity.id) != Standing::Outsider
    }

    fn serve_local_reads(&mut self) {
        if !self.reads.local.is_empty()
            && (self.is_loaded() || self.options.injects(Bug::ReadsBeforeLoading))
        {
            let waiting = core::mem::take(&mut self.reads.local).into_iter();
            let requests = waiting.filter(|id| self.requests.close(*id)).collect();
            self.outputs.push_back(Output::Task(Task::Read(requests)));
        }
    }

    pub(super) fn ask_for_reads(&mut self) {
        let reads = &mut self.reads;
        if reads.asking.is_empty() && !reads.waiting.is_empty() {
            core::mem::swap(&mut reads.asking, &mut reads.waiting);
            reads.first_id = reads.last_id + 1;
            self.ask_again();
        }
    }

    pub(super) fn ask_again(&mut self) {
        if self.reads.is_asking() {
            self.reads.last_id += 1;
            let id = self.reads.last_id;
            self.tell(raft::Input::Read { id });
        }
    }

    pub(super) fn serve_reads(&mut self) {
        self.serve_local_reads();
        if self.applier.is_restoring() {
            return;
        }
        let mut requests = core::mem::take(&mut self.reads.confirmed);
        requests.retain(|id| !self.confirm_change(*id) && self.requests.close(*id));
        if !requests.is_empty() {
            self.outputs.push_back(Output::Task(Task::Read(requests)));
        }
    }
}
