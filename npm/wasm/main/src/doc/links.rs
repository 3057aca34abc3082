//! Connections and presence.

use quorate_doc::sync::{LinkId, LinkOptions, Origin, Role, SyncedDoc};
use quorate_wasm::error::QuorateError;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::{DocState, number, to_js};

/// In the order of `ROLES` in `documents/sync/link.js`.
const ROLES: [Role; 5] = [
    Role::Client,
    Role::Server,
    Role::Peer,
    Role::Leader,
    Role::Broadcast,
];

#[wasm_bindgen]
impl DocState {
    /// Adds a link, and returns its ID.
    pub fn connect(
        &mut self,
        role: usize,
        origin: u32,
        document_bytes: Option<usize>,
        is_read_only: bool,
    ) -> u32 {
        let mut options = LinkOptions::new(ROLES.get(role).copied().unwrap_or(Role::Peer));
        options.origin = Origin(origin);
        options.document_bytes = document_bytes;
        options.is_read_only = is_read_only;
        self.synced.connect(options).0
    }

    /// Removes a link.
    pub fn disconnect(&mut self, link: u32) {
        self.synced.disconnect(LinkId(link));
    }

    /// Sends a sync request.
    pub fn start(&mut self, link: u32) {
        self.synced.start(LinkId(link));
    }

    /// Says that this participant has left.
    pub fn leave(&mut self, link: u32) {
        self.synced.leave(LinkId(link));
    }

    /// Asks for a confirmation, and returns the revision that it has to reach.
    pub fn confirm(&mut self, link: u32) -> f64 {
        number(self.synced.confirm(LinkId(link)))
    }

    /// The message that asks a server whether it has stored everything, after the link was removed.
    #[wasm_bindgen(js_name = lastProbe)]
    pub fn last_probe(&self) -> Vec<u8> {
        self.synced.last_probe()
    }

    /// Whether the server has stored everything, if this message tells.
    #[wasm_bindgen(js_name = answersLastProbe)]
    pub fn answers_last_probe(probe: &[u8], message: &[u8]) -> Option<bool> {
        SyncedDoc::answers_last_probe(probe, message)
    }

    /// Handles a message.
    pub fn receive(&mut self, link: u32, message: &[u8]) -> Result<(), QuorateError> {
        Ok(self.synced.receive(self.now(), LinkId(link), message)?)
    }

    /// Whether no message is waiting.
    #[wasm_bindgen(js_name = isDrained)]
    pub fn is_drained(&self, link: u32) -> bool {
        self.synced.is_drained(LinkId(link))
    }

    /// How many bytes a link holds.
    #[wasm_bindgen(js_name = bufferedBytes)]
    pub fn buffered_bytes(&self, link: u32) -> usize {
        self.synced.buffered_bytes(LinkId(link))
    }

    /// To be called every five seconds.
    pub fn tick(&mut self) {
        self.synced.tick();
    }

    /// Sets the ID and the state, as JSON, of this participant.
    #[wasm_bindgen(js_name = setPresence)]
    pub fn set_presence(&mut self, id: &str, state: &str) -> Result<(), QuorateError> {
        self.synced.set_participant_id(id);
        Ok(self.synced.set_presence(Some(state))?)
    }

    /// Everyone who is here, as a presence message, or `undefined`.
    pub fn participants(&self) -> JsValue {
        let participants = self.synced.encode_presence();
        participants.map_or(JsValue::UNDEFINED, |bytes| to_js(&bytes))
    }
}
