//! The server's calls: templates, permanent deletion, and the owners of presence.

use quorate_doc::sync::{Arrival, LinkId, Origin, SyncedDoc};
use quorate_wasm::error::QuorateError;
use wasm_bindgen::prelude::wasm_bindgen;

use super::{DocState, Draw};

#[wasm_bindgen]
impl DocState {
    /// An empty document for `onCreate` to fill.
    pub fn template(key: &[u8]) -> DocState {
        let draw = Draw::new();
        Self::of(SyncedDoc::template(key, draw.seed()), &draw)
    }

    /// Gives the events of a template their final IDs.
    #[wasm_bindgen(js_name = finishTemplate)]
    pub fn finish_template(&mut self) {
        self.synced.finish_template();
    }

    /// What a client's message shows that it has, as an index of `ARRIVALS` in `documents/server/creation.js`.
    pub fn arrival(key: &[u8], message: &[u8]) -> Result<u8, QuorateError> {
        Ok(match SyncedDoc::arrival(key, message)? {
            None => 0,
            Some(Arrival::Empty) => 1,
            Some(Arrival::Filled) => 3,
            Some(_) => 2,
        })
    }

    /// Makes links refuse copies of the deleted document with this version.
    #[wasm_bindgen(js_name = refuseCopiesOf)]
    pub fn refuse_copies_of(&mut self, version: &[u8]) -> Result<(), QuorateError> {
        Ok(self.synced.refuse_copies_of(version)?)
    }

    /// Whether the document shares an event with this version.
    pub fn overlaps(&self, version: &[u8]) -> Result<bool, QuorateError> {
        Ok(self.synced.overlaps(version)?)
    }

    /// Sets the owner of the presence that arrives on a link.
    #[wasm_bindgen(js_name = setPresenceOwner)]
    pub fn set_presence_owner(&mut self, link: u32, high: u32, low: u32) {
        let owner = u64::from(high) << 32 | u64::from(low);
        self.synced.set_presence_owner(LinkId(link), owner);
    }

    /// The owners of the participants in a presence message.
    #[wasm_bindgen(js_name = presenceOwners)]
    pub fn presence_owners(&self, bytes: &[u8]) -> String {
        self.synced.presence_owners(bytes)
    }

    /// Merges the presence message of another server, with its owners.
    #[wasm_bindgen(js_name = applyOwnedPresence)]
    pub fn apply_owned_presence(
        &mut self,
        bytes: &[u8],
        owners: &str,
        origin: u32,
    ) -> Result<(), QuorateError> {
        let origin = Origin(origin);
        Ok(self.synced.apply_owned_presence(bytes, owners, origin)?)
    }
}
