//! The application's requests. The driver numbers them, and gives each a timeout in microseconds.

use quorate_base::{Micros, NodeId};
use quorate_host::{Change, Input, Request, RequestId};
use quorate_wasm::argument;
use quorate_wasm::error::QuorateError;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::Host;
use crate::numbers::{now, whole};

#[wasm_bindgen]
impl Host {
    /// Executes a JSON command once.
    pub fn propose(&self, id: f64, timeout: f64, command: Vec<u8>) {
        self.request(id, timeout, Request::Propose(command));
    }

    /// Executes a JSON command in a session of the application.
    pub fn call(
        &self,
        id: f64,
        timeout: f64,
        command: Vec<u8>,
        session: &JsValue,
        sequence: &JsValue,
    ) -> Result<(), QuorateError> {
        let call = Request::Call {
            session: argument::whole(session, "session")?,
            sequence: argument::whole(sequence, "sequence")?,
            command,
        };
        self.request(id, timeout, call);
        Ok(())
    }

    /// Opens a session for `call`.
    #[wasm_bindgen(js_name = openSession)]
    pub fn open_session(&self, id: f64, timeout: f64) {
        self.request(id, timeout, Request::OpenSession);
    }

    /// Performs a linearizable read.
    pub fn read(&self, id: f64, timeout: f64) {
        self.request(id, timeout, Request::Read);
    }

    /// Makes all nodes take a snapshot.
    pub fn checkpoint(&self, id: f64, timeout: f64) {
        self.request(id, timeout, Request::Checkpoint);
    }

    /// Changes one member. `kind` is `voter`, `learner` or `remove`.
    #[wasm_bindgen(js_name = changeMembers)]
    pub fn change_members(&self, id: f64, timeout: f64, kind: &str, node: f64) {
        let node = NodeId(whole(node));
        let change = match kind {
            "voter" => Change::Voter(node),
            "learner" => Change::Learner(node),
            "remove" => Change::Remove(node),
            _ => unreachable!("the driver checks the kind of a change"),
        };
        self.request(id, timeout, Request::ChangeMembers(change));
    }

    /// Refuses further commands, and ends when those in flight have their replies.
    pub fn drain(&self, id: f64, timeout: f64) {
        self.node
            .borrow_mut()
            .drain(RequestId(whole(id)), now() + Micros(whole(timeout)));
    }

    /// Lowers the group's application version.
    #[wasm_bindgen(js_name = lowerVersion)]
    pub fn lower_version(&self, id: f64, timeout: f64, version: u32) {
        let deadline = now() + Micros(whole(timeout));
        self.node
            .borrow_mut()
            .lower_version(RequestId(whole(id)), version, deadline);
    }

    /// Transfers leadership to the voter with the longest log, if this node leads.
    #[wasm_bindgen(js_name = transferLeadership)]
    pub fn transfer_leadership(&self, id: f64, timeout: f64) {
        self.request(id, timeout, Request::TransferLeadership(None));
    }
}

impl Host {
    fn request(&self, id: f64, timeout: f64, request: Request) {
        let now = now();
        let input = Input::Request {
            id: RequestId(whole(id)),
            request,
            deadline: now + Micros(whole(timeout)),
        };
        self.node.borrow_mut().handle(now, input);
    }
}
