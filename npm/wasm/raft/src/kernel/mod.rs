//! The kernel as `RaftNode` uses it. This class is internal to the package.
//!
//! Unlike [`Raft`], it collects the effects of many steps. The host takes them once per turn of the event
//! loop, so that they share one packet for each peer and one sync.

mod audit;
mod heap;
mod outbox;
mod roster;

use quorate_base::{Micros, NodeId};
use quorate_raft::audit::Audit;
use quorate_raft::roster::{DiskId, Roster};
use quorate_raft::sessions::{Call, Command};
use quorate_raft::{EntryKind, Input, Message, Record, Role};
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use self::outbox::Outbox;
use super::effects::Outgoing;
use super::{Raft, exact, input, present};
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::plain::{as_bytes, plain};

/// A member with its roster and its audits.
#[wasm_bindgen]
#[derive(Debug)]
pub struct NodeKernel {
    raft: Raft,
    roster: Roster,
    audits: [Audit; 2],
    outbox: Outbox,
    /// The records that the host has not taken, and the number of the last write.
    records: Vec<u8>,
    io: u64,
    installed: Option<u64>,
    committed: u64,
    reads: Vec<u64>,
}

/// What the host has to do, apart from writes. `node/kernel.js` describes the fields.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Turn {
    send: Vec<Outgoing>,
    installed: Option<u64>,
    committed: u64,
    reads: Vec<u64>,
    leader: Option<NodeId>,
    term: u64,
    deadline: Option<Micros>,
}

#[derive(Serialize)]
struct Write {
    io: u64,
    #[serde(serialize_with = "as_bytes")]
    records: Vec<u8>,
    #[serde(serialize_with = "as_bytes")]
    seal: Vec<u8>,
}

#[wasm_bindgen]
impl NodeKernel {
    /// Takes over a member that has not made a step yet.
    #[wasm_bindgen(constructor)]
    pub fn new(raft: Raft, disk: u64) -> Self {
        Self {
            roster: Roster::new(&raft.member, DiskId(disk)),
            audits: audit::WINDOWS.map(|window| Audit::new(raft.member.id(), window)),
            outbox: Outbox::default(),
            records: Vec::new(),
            io: 0,
            installed: None,
            committed: 0,
            reads: Vec::new(),
            raft,
        }
    }

    /// Processes an input other than a message. The frequent ones have faster methods of their own.
    pub fn step(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "RaftInput")] input: &JsValue,
    ) -> Result<(), QuorateError> {
        self.process(input::read(input)?)
    }

    /// Processes a message from a connection on which the peer presented `disk`.
    pub fn receive(&mut self, disk: u64, bytes: &[u8]) -> Result<(), QuorateError> {
        let message = Message::decode(bytes)
            .map_err(|error| QuorateError::new(Code::BadBytes, error.to_string()))?;
        exact::check_message(&message)?;
        self.roster
            .receive(&mut self.raft.member, present(), DiskId(disk), message)?;
        self.collect();
        Ok(())
    }

    /// Proposes a command.
    pub fn propose(&mut self, payload: &[u8]) -> Result<(), QuorateError> {
        let payload = payload.into();
        self.process(Input::Propose { payload })
    }

    /// Reports a write as durable.
    pub fn persisted(&mut self, io: f64) -> Result<(), QuorateError> {
        self.process(Input::Persisted { io: whole(io) })
    }

    /// Reports the entries up to `index` as applied.
    pub fn applied(&mut self, index: f64) -> Result<(), QuorateError> {
        let index = whole(index);
        self.process(Input::Applied { index })
    }

    /// Reports a durable snapshot and compacts the log, unless a later snapshot was installed meanwhile.
    pub fn compact(
        &mut self,
        index: f64,
        trailing_bytes: f64,
        max_bytes: f64,
    ) -> Result<(), QuorateError> {
        let (index, previous) = (whole(index), self.raft.member.snapshot().position.index);
        if index <= previous {
            return Ok(());
        }
        self.process(Input::SnapshotTaken { index })?;
        let index = self
            .raft
            .member
            .compaction_index(whole(trailing_bytes), whole(max_bytes));
        self.process(Input::Compact { index })
    }

    /// Proposes a `change_members` input if the members heard after `since` would be a quorum, and returns
    /// whether it did.
    #[wasm_bindgen(js_name = changeSafely)]
    pub fn change_safely(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "RaftInput")] input: &JsValue,
        since: f64,
    ) -> Result<bool, QuorateError> {
        let input = input::read(input)?;
        if let Input::ProposeMembership { change } = &input
            && !self
                .raft
                .member
                .keeps_quorum(change, Micros(whole(since)))?
        {
            return Ok(false);
        }
        self.process(input).map(|()| true)
    }

    /// Takes the effects since the last call, apart from writes. With `hold_appends`, appends stay queued.
    #[wasm_bindgen(js_name = takeTurn)]
    pub fn take_turn(&mut self, hold_appends: bool) -> Result<JsValue, QuorateError> {
        heap::reserve();
        let member = &self.raft.member;
        plain(&Turn {
            send: self
                .outbox
                .take(hold_appends)
                .map(|it| Outgoing::of(&it))
                .collect(),
            installed: self.installed.take(),
            committed: self.committed,
            reads: std::mem::take(&mut self.reads),
            leader: member.leader(),
            term: member.term(),
            deadline: member.next_deadline(),
        })
    }

    /// Takes the pending records, if there are any. With `rewrite`, returns a whole journal in their place.
    #[wasm_bindgen(js_name = takeWrite)]
    pub fn take_write(&mut self, rewrite: bool) -> Result<JsValue, QuorateError> {
        let mut records = std::mem::take(&mut self.records);
        if rewrite {
            records = self.raft.member.journal_after(u64::MAX);
        } else if records.is_empty() {
            return Ok(JsValue::UNDEFINED);
        }
        let (io, seal) = (self.io, self.seal());
        plain(&Write { io, records, seal })
    }

    /// Returns the record that marks all writes so far as complete.
    pub fn seal(&self) -> Vec<u8> {
        self.raft.member.seal().encode()
    }

    /// Returns the payload at `index`, or `undefined` for an internal entry.
    pub fn command(&self, index: f64) -> Result<Option<Vec<u8>>, QuorateError> {
        let entry = self.raft.member.log().entry(whole(index));
        let entry =
            entry.ok_or_else(|| QuorateError::bad_argument("the entry is not in the log"))?;
        Ok((entry.kind() == EntryKind::Command).then(|| entry.payload().to_vec()))
    }

    /// Returns the last log index if this member leads, and otherwise zero.
    #[wasm_bindgen(js_name = leaderIndex)]
    pub fn leader_index(&self) -> f64 {
        let member = &self.raft.member;
        number(if member.role() == Role::Leader {
            member.last_index()
        } else {
            0
        })
    }

    /// Returns the commit index.
    #[wasm_bindgen(js_name = commitIndex)]
    pub fn commit_index(&self) -> f64 {
        number(self.raft.member.commit_index())
    }

    /// Like `Sessions.callPayload`, for arguments that are known to be valid. It acknowledges all earlier replies.
    #[wasm_bindgen(js_name = callPayload)]
    pub fn call_payload(session: f64, sequence: f64, payload: &[u8]) -> Vec<u8> {
        let call = Call {
            session: whole(session),
            sequence: whole(sequence),
            acknowledged: whole(sequence - 1.0),
            payload,
        };
        Command::Call(call).encode().to_vec()
    }

    /// Returns the member's status.
    #[wasm_bindgen(unchecked_return_type = "RaftStatus")]
    pub fn status(&self) -> Result<JsValue, QuorateError> {
        self.raft.status()
    }
}

impl NodeKernel {
    #[inline(never)]
    fn process(&mut self, input: Input) -> Result<(), QuorateError> {
        self.raft.member.step(present(), input)?;
        self.collect();
        Ok(())
    }

    fn collect(&mut self) {
        self.roster.observe(&self.raft.member);
        let effects = self.raft.member.effects_mut();
        for message in effects.send.drain(..) {
            self.outbox.push(message);
        }
        self.reads.extend(effects.reads.iter().map(|read| read.id));
        self.committed = effects.committed.end - 1;
        let Some(persist) = effects.persist.take() else {
            return;
        };
        let founding = self.raft.founding.take().map(Record::Snapshot);
        for record in founding.into_iter().chain(persist.records()) {
            record.encode_into(&mut self.records);
        }
        self.io = persist.io;
        if let Some(snapshot) = &persist.snapshot {
            self.installed = Some(snapshot.position.index);
        }
    }
}

#[expect(
    clippy::cast_precision_loss,
    reason = "`exact` keeps indices below 2^53"
)]
fn number(index: u64) -> f64 {
    index as f64
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the host passes only numbers from 0 to 2^53"
)]
fn whole(number: f64) -> u64 {
    number as u64
}
