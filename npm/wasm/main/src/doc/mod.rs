//! The binding of [`SyncedDoc`], behind the scripts in `npm/src/documents/doc/` and `npm/src/documents/sync/`.
//!
//! One object stands for a whole document. Handles of containers live in JavaScript, where the garbage collector
//! knows them, and a container is an address in bytes. Data crosses as JSON text, which is the fastest way for a
//! browser to build or read an object. Origins cross as numbers.

mod address;
mod containers;
mod direct;
mod history;
mod json;
mod links;
mod preview;
mod server;
mod shared;
mod stores;
mod text;

use js_sys::Uint8Array;
use quorate_base::codec::{Frame, Kind, compact};
use quorate_base::{Micros, NodeId};
use quorate_crdt::{Greeting, ReplicaId, Replicated};
use quorate_doc::doc::{Doc, Interest, Json, Place};
use quorate_doc::sync::shared::SharedLog;
use quorate_doc::sync::{Event, Origin, SyncedDoc};
use quorate_wasm::clock::clock;
use quorate_wasm::error::QuorateError;
use quorate_wasm::{argument, version};
use quorate_wasm_standalone::prune;
use quorate_wasm_standalone::replica::{Draw, IDENTITY, chosen};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

/// A document with its links, stores and histories.
#[wasm_bindgen]
#[derive(Debug)]
pub struct DocState {
    synced: SyncedDoc,
    shared: Option<SharedLog>,
    /// Added to the time, so that the events of two documents differ even within one millisecond.
    offset: Micros,
    /// The time of the last edit.
    edited_at: Micros,
    /// The bytes that the document was read from, until it changes.
    loaded: Option<Vec<u8>>,
    event: f64,
    /// What `takeResult` returns.
    result: JsValue,
}

#[wasm_bindgen]
impl DocState {
    /// An empty document. Without options it is on a node of its own.
    #[wasm_bindgen(constructor)]
    pub fn new(options: &JsValue) -> Result<DocState, QuorateError> {
        let draw = Draw::new();
        let seed = draw.seed();
        if options.is_undefined() {
            return Ok(Self::of(SyncedDoc::new(seed), &draw));
        }
        let synced = match chosen(options, &IDENTITY)? {
            (node, Some(incarnation)) => {
                SyncedDoc::with_doc(Doc::new(ReplicaId { node, incarnation }), seed)
            }
            (node, None) => SyncedDoc::with_fresh_id(Doc::new(ReplicaId::first(node)), seed),
        };
        Ok(Self::of(synced, &draw))
    }

    /// Reads what `encode` returned. A saved set or counter becomes the container `name`.
    pub fn load(bytes: &JsValue, name: &str) -> Result<DocState, QuorateError> {
        let (bytes, draw) = (argument::bytes(bytes, "bytes")?, Draw::new());
        match SyncedDoc::load(&bytes, draw.seed()) {
            Ok(synced) => {
                // `encode` returns the plain format, also after a compact state was loaded.
                let loaded = Frame::open(Kind::Image, &bytes).is_ok().then_some(bytes);
                Ok(Self {
                    loaded,
                    ..Self::of(synced, &draw)
                })
            }
            Err(refused) => {
                // An update that holds a whole document is as good as a saved one.
                let mut synced = SyncedDoc::new(draw.seed());
                match synced.apply(Micros::ZERO, &bytes, Origin::NONE) {
                    Ok(true) if bytes[2] != Kind::Image as u8 => {
                        return Ok(Self::of(synced, &draw));
                    }
                    Ok(false) => {
                        return Err(QuorateError::bad_argument(
                            "this update is only a part of a document. Pass it to apply()",
                        ));
                    }
                    _ => {}
                }
                let adopted = Doc::adopt(&bytes, draw.replica(NodeId(draw.node()), 0), name);
                let doc = adopted.unwrap_or(Err(refused))?;
                Ok(Self::of(SyncedDoc::with_fresh_id(doc, draw.seed()), &draw))
            }
        }
    }

    /// Selects whether updates are reported.
    pub fn subscribe(&mut self, updates: bool) {
        self.synced.subscribe_updates(updates);
    }

    /// Adds `count` listeners to a container, or to the document if the address is empty. `documents/doc/session.js`
    /// names the interests.
    pub fn listen(&mut self, address: &[u8], interest: usize, count: i32) {
        let interest = [Interest::Patches, Interest::Values, Interest::Text][interest];
        self.synced.subscribe_formatting(true);
        self.synced
            .listen(Place::from_address(address).as_ref(), interest, count);
    }

    /// Reports the edits of the open step since the call that returned `start`.
    #[wasm_bindgen(js_name = reportSince)]
    pub fn report_since(&mut self, start: usize, origin: u32) -> usize {
        self.synced.report_since(start, Origin(origin))
    }

    /// Opens a step. An edit does so too.
    pub fn begin(&mut self) {
        self.synced.begin();
    }

    /// Ends the open step.
    pub fn commit(&mut self, origin: u32) {
        self.synced.commit(self.edited_at, Origin(origin));
    }

    /// Takes the next event, and returns the length of its data as a direct call does. `event` says what it is.
    #[wasm_bindgen(js_name = nextEvent)]
    pub fn next_event(&mut self) -> isize {
        let Some(event) = self.synced.next_event() else {
            return direct::NOTHING;
        };
        let (kind, id, data) = match event {
            Event::Update { bytes, origin } => (0, origin.0, self.send_bytes(&bytes)),
            Event::Changes { patches, origin } => {
                (1, origin.0, self.send_json(&json::changes(&patches)))
            }
            Event::Presence {
                bytes,
                has_changed,
                origin,
            } => (2 + u8::from(has_changed), origin.0, self.send_bytes(&bytes)),
            Event::History(history) => (4, history.0, self.set_aside(JsValue::NULL)),
            Event::Heard(link) => (5, link.0, self.set_aside(JsValue::NULL)),
            Event::Confirmed {
                link,
                revision,
                is_stored,
            } => (
                6 + u8::from(is_stored),
                link.0,
                self.set_aside(number(revision).into()),
            ),
            Event::Declined { link, revision } => {
                (8, link.0, self.set_aside(number(revision).into()))
            }
            Event::Text { place, ops, origin } => (
                9,
                origin.0,
                self.send_json(&json::text_change(&place, &ops, &[])),
            ),
            Event::FormattedText {
                place, ops, origin, ..
            } => (
                9,
                origin.0,
                self.send_json(&json::text_change(&place, &[], &ops)),
            ),
            _ => return self.next_event(),
        };
        self.event = f64::from(id) * 16.0 + f64::from(kind);
        data
    }

    /// The kind of the last event, plus 16 times its origin or ID. `documents/doc/session.js` names the kinds.
    pub fn event(&self) -> f64 {
        self.event
    }

    /// Grows with every edit and merge.
    #[wasm_bindgen(getter)]
    pub fn revision(&self) -> f64 {
        number(self.doc().revision())
    }

    /// The approximate size in bytes, without presence, which counts for the link that brought it.
    pub fn footprint(&self) -> usize {
        self.doc().store().size().total()
    }

    /// The replica that writes here.
    #[wasm_bindgen(getter)]
    pub fn replica(&self) -> String {
        self.doc().store().replica().to_string()
    }

    /// Stops writing under the current ID.
    #[wasm_bindgen(js_name = handOver)]
    pub fn hand_over(&mut self) -> Option<String> {
        self.synced.hand_over().map(|last| last.to_string())
    }

    /// Continues under the ID of a session that has ended.
    #[wasm_bindgen(js_name = takeOver)]
    pub fn take_over(&mut self, last: &str) -> bool {
        version::dot(last).is_some_and(|last| self.synced.take_over(last))
    }

    /// What this replica has seen.
    pub fn version(&self) -> Vec<u8> {
        self.synced.version()
    }

    /// What a replica with this version lacks; `undefined` if nothing. Everything, if it is left out.
    pub fn answer(&self, version: &JsValue, is_own: bool) -> Result<Option<Vec<u8>>, QuorateError> {
        if version.is_undefined() {
            return Ok(Some(self.synced.full_update()));
        }
        let mut version = argument::bytes(version, "version")?;
        // An update since this replica's own version has no known receiver that could complete a partial state.
        if is_own && let Ok(plain) = Greeting::decode(&version) {
            version = plain.encode();
        }
        Ok(self.synced.update_for(&version)?)
    }

    /// Merges an update, or keeps it until it fits.
    pub fn apply(&mut self, bytes: &[u8], origin: u32) -> Result<bool, QuorateError> {
        Ok(self.synced.apply(self.now(), bytes, Origin(origin))?)
    }

    /// Whether updates wait for others.
    #[wasm_bindgen(js_name = hasWaiting)]
    pub fn has_waiting(&self) -> bool {
        self.synced.has_waiting_updates()
    }

    /// Recovers after an ID was used twice.
    pub fn reconcile(&mut self, bytes: &[u8], origin: u32) -> Result<(), QuorateError> {
        Ok(self.synced.reconcile(self.now(), bytes, Origin(origin))?)
    }

    /// Prunes the tombstones that the options select, or all of them. Returns how many it pruned.
    pub fn prune(&mut self, options: &JsValue) -> Result<usize, QuorateError> {
        self.loaded = None;
        if options.is_undefined() {
            return Ok(self.synced.prune_all());
        }
        let (now, options) = prune::options(options, |frontier, name| {
            Ok(Greeting::decode(&argument::bytes(frontier, name)?)?.context)
        })?;
        Ok(self.synced.prune_with(now, &options))
    }

    /// Deletes the edits that are hidden in deleted containers, within the open step.
    pub fn sweep(&mut self) -> Result<bool, QuorateError> {
        let now = self.now();
        Ok(self.synced.begin().sweep(now)?)
    }

    /// Writes the difference to another document, within the open step.
    pub fn restore(&mut self, saved: &DocState) -> Result<(), QuorateError> {
        self.edited_at = self.now();
        Ok(self.synced.begin().restore(self.edited_at, saved.doc())?)
    }

    /// The number of tombstones.
    #[wasm_bindgen(js_name = tombstoneCount)]
    pub fn tombstone_count(&self) -> usize {
        self.doc().store().journal_len()
    }

    /// Everything, to be stored.
    pub fn encode(&self) -> Vec<u8> {
        // Earlier releases have saved tombstones that reveal deleted keys.
        let is_current =
            |_: &&Vec<u8>| self.doc().revision() == 1 && self.synced.saves_all_tombstones();
        let loaded = self.loaded.as_ref().filter(is_current);
        loaded.map_or_else(|| self.synced.encode(), Clone::clone)
    }

    /// The same in fewer bytes.
    #[wasm_bindgen(js_name = encodeCompact)]
    pub fn encode_compact(&self) -> Vec<u8> {
        compact(self.synced.encode())
    }

    /// The same in the fewest bytes.
    #[wasm_bindgen(js_name = encodePacked)]
    pub fn encode_packed(&self) -> Vec<u8> {
        self.synced.encode_packed()
    }
}

impl DocState {
    fn of(synced: SyncedDoc, draw: &Draw) -> Self {
        let offset = draw.offset();
        Self {
            synced,
            shared: None,
            offset,
            edited_at: clock() + offset,
            loaded: None,
            event: 0.0,
            result: JsValue::UNDEFINED,
        }
    }

    fn send_json(&mut self, json: &Json) -> isize {
        let sent = direct::send(json.text.as_bytes()).filter(|_| json.bytes.is_empty());
        sent.unwrap_or_else(|| self.set_aside(json::show(json)))
    }

    fn doc(&self) -> &Doc {
        self.synced.doc()
    }

    fn now(&self) -> Micros {
        if self.synced.is_template() {
            return SyncedDoc::TEMPLATE_TIME;
        }
        clock() + self.offset
    }

    /// Edits a container within the open step.
    fn edit(&mut self, address: &[u8]) -> Result<(&mut Doc, Micros, Place), QuorateError> {
        self.edited_at = self.now();
        self.loaded = None;
        let place = address::read_place(address)?;
        Ok((self.synced.begin(), self.edited_at, place))
    }
}

fn to_js(bytes: &[u8]) -> JsValue {
    Uint8Array::from(bytes).into()
}

#[expect(
    clippy::cast_precision_loss,
    reason = "revisions and cursors are below 2^53"
)]
fn number(integer: u64) -> f64 {
    integer as f64
}
