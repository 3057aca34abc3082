//! Linearizable reads. One confirmation is in flight at a time, and reads that arrive meanwhile share the next.

use alloc::vec::Vec;

use quorate_raft as raft;

use super::Node;
use super::requests::Requests;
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
}

impl Reads {
    pub(super) fn new(last_id: u64) -> Self {
        Self {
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
        self.asking.retain(|id| requests.is_open(*id));
    }
}

impl Node {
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
