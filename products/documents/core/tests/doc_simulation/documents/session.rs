//! A document under observation: the oracle sees it after every call.

use std::collections::BTreeMap;

use quorate::crdt::Replicated;
use quorate::crdt::doc::{Doc, DocBug, DocError, FormattedOp, Place, Preview, TextOp};
use quorate::crdt::sync::{
    Event, HistoryId, HistoryOptions, LinkId, LinkOptions, Origin, Role, SyncError, SyncedDoc,
};
use quorate::{Micros, Random};
use quorate_testing::op;
use serde_json::{Value, json};

use super::bulk::{self, Bulk};
use super::encodings;
use super::marks::model::Model;
use super::mirror;
use super::network::{ALL, CHUNK, LAST_CHUNK};
use super::oracle::{Call, Oracle, Property, Verdict, Witness};
use super::peers::{Steps, Wire};
use super::users::Users;

pub(super) struct Session {
    pub(super) doc: SyncedDoc,
    pub(super) witness: Witness,
    pub(super) is_in_step: bool,
    history: Option<HistoryId>,
    /// What an application and its editors would show that follow the change events, if it has subscribed.
    copy: Option<Value>,
    editors: BTreeMap<Place, Model>,
    /// The kind of the message that is arriving in chunks, by link.
    chunked: BTreeMap<LinkId, u8>,
    /// Whether the document has changed since its contents were checked.
    is_unchecked: bool,
    random: Random,
}

impl Session {
    pub(super) fn new(
        oracle: &mut Oracle,
        seed: u64,
        mutant: Option<DocBug>,
        prunes: bool,
    ) -> Self {
        let (mut doc, mut random) = (SyncedDoc::new(seed), Random::new(!seed));
        #[cfg(feature = "mutants")]
        if let Some(bug) = mutant {
            doc.transact(Micros::ZERO, Origin::NONE, |doc| doc.inject_bug(bug));
        }
        assert!(mutant.is_none() || cfg!(feature = "mutants"));
        if prunes {
            op!(doc, keep_tombstones(random.index(8)));
        }
        Self {
            doc,
            witness: oracle.new_witness(),
            is_in_step: false,
            history: None,
            copy: None,
            editors: BTreeMap::new(),
            chunked: BTreeMap::new(),
            is_unchecked: false,
            random,
        }
    }

    /// Subscribes to all events and keeps an undo history, as an application with a user does.
    pub(super) fn watch(&mut self, has_updates: bool) {
        op!(self.doc, subscribe(has_updates, true));
        op!(self.doc, subscribe_text(true));
        op!(self.doc, subscribe_formatting(true));
        self.copy = Some(json!({}));
        self.keep_history();
    }

    /// Empties the undo history, or replaces it.
    pub(super) fn reset_history(&mut self) -> Verdict {
        let Some(history) = self.history else {
            return Ok(());
        };
        if self.random.chance(500) {
            op!(self.doc, clear_history(history));
        } else {
            op!(self.doc, drop_history(history));
            self.keep_history();
        }
        let has_steps = self.doc.can_undo(history) || self.doc.can_redo(history);
        Property::OwnUndo.require(!has_steps, || "a history has kept its steps".into())
    }

    /// Takes the last step back and repeats it, which writes copies of what it wrote.
    pub(super) fn undo_and_redo(&mut self, oracle: &mut Oracle, now: Micros) -> Verdict {
        for revert in [SyncedDoc::undo, SyncedDoc::redo] {
            let outcome = self
                .history
                .map(|history| revert(&mut self.doc, now, history, Origin::NONE));
            self.check_revert(oracle, &outcome.unwrap_or(Ok(false)))?;
        }
        Ok(())
    }

    fn keep_history(&mut self) {
        let mut options = HistoryOptions::default();
        options.group_within = Micros::from_millis([0, 500][self.random.index(2)]);
        options.depth = [3, 200, 200][self.random.index(3)];
        self.history = Some(op!(self.doc, keep_history(options)));
    }

    pub(super) fn observe(&mut self, oracle: &mut Oracle, call: Call<'_>) -> Verdict {
        self.is_unchecked |= oracle.observe(&mut self.witness, self.doc.doc(), call)?;
        Ok(())
    }

    fn begin(&mut self, oracle: &mut Oracle) -> Verdict {
        self.is_in_step = true;
        op!(self.doc, begin());
        self.observe(oracle, Call::Other)
    }

    /// Makes an edit, and leaves the step open.
    pub(super) fn edit(&mut self, oracle: &mut Oracle, users: &mut Users, now: Micros) -> Verdict {
        self.begin(oracle)?;
        let edit = users.edit(op!(self.doc, begin()), now);
        self.observe(oracle, Call::Edit(&edit))
    }

    pub(super) fn commit(&mut self, oracle: &mut Oracle, now: Micros) -> Verdict {
        self.is_in_step = false;
        op!(self.doc, commit(now, Origin::NONE));
        self.observe(oracle, Call::Other)
    }

    /// Makes a bulk edit. Returns `false` if the replica ID is in dispute, so that it was refused.
    pub(super) fn edit_in_bulk(
        &mut self,
        oracle: &mut Oracle,
        users: &mut Users,
        now: Micros,
        bulk: Bulk,
    ) -> Verdict<bool> {
        let steps = match bulk {
            Bulk::Steps => 140,
            Bulk::Replicas => 270,
            Bulk::Stripes => 20,
            _ => 1,
        };
        for step in 1..=steps {
            self.begin(oracle)?;
            let Ok(edit) = users.edit_in_bulk(op!(self.doc, begin()), now, bulk) else {
                return self.commit(oracle, now).map(|()| false);
            };
            self.observe(oracle, Call::Edit(&edit))?;
            if step == steps {
                oracle.reached.extend(bulk::situations(self.doc.doc()));
            }
            self.commit(oracle, now)?;
            if bulk == Bulk::Replicas {
                op!(self.doc, hand_over());
            }
        }
        check_encoding(self.doc.doc(), 2, oracle)?;
        check_saving(&self.doc, oracle)?;
        oracle.reached.extend(match bulk {
            Bulk::Keystrokes => Some("full run typed"),
            Bulk::Middle => Some("insertions in the middle"),
            Bulk::Fields => Some("more than 256 nested values"),
            Bulk::Sums => Some("more than 2,048 events in a counter"),
            Bulk::Steps => Some("more than 128 queued updates"),
            _ => None,
        });
        Ok(true)
    }

    pub(super) fn undo_or_redo(&mut self, oracle: &mut Oracle, now: Micros) -> Verdict {
        let Some(history) = self.history else {
            return Ok(());
        };
        let outcome = match self.random.below(20) {
            0 => {
                op!(self.doc, end_group(history));
                return Ok(());
            }
            1..7 => op!(self.doc, redo(now, history, Origin::NONE)),
            _ => op!(self.doc, undo(now, history, Origin::NONE)),
        };
        self.check_revert(oracle, &outcome)
    }

    fn check_revert(&mut self, oracle: &mut Oracle, outcome: &Result<bool, DocError>) -> Verdict {
        // It is refused while the replica ID is in dispute.
        Property::Liveness.require(outcome.is_ok() || oracle.reuses_ids, || {
            format!("{outcome:?}")
        })?;
        self.observe(oracle, Call::UndoOrRedo)
    }

    /// Answers a version by hand.
    pub(super) fn update_for(
        &mut self,
        oracle: &mut Oracle,
        version: &[u8],
    ) -> Verdict<Option<Vec<u8>>> {
        let update = self.doc.update_for(version);
        self.observe(oracle, Call::Other)?;
        Ok(update.expect("a version"))
    }

    pub(super) fn next_message(&mut self, link: LinkId) -> Option<Vec<u8>> {
        op!(self.doc, next_message(link))
    }

    pub(super) fn receive(
        &mut self,
        oracle: &mut Oracle,
        now: Micros,
        link: LinkId,
        message: &[u8],
    ) -> Verdict<Result<(), SyncError>> {
        let kind = match message[0] {
            CHUNK => {
                self.chunked.entry(link).or_insert(message[1]);
                CHUNK
            }
            LAST_CHUNK => self.chunked.remove(&link).unwrap_or(LAST_CHUNK),
            kind => kind,
        };
        let replica = self.doc.doc().store().replica();
        let outcome = op!(self.doc, receive(now, link, message));
        let has_reconciled = kind == ALL && self.doc.doc().store().replica() != replica;
        oracle.reached.extend(match kind {
            ALL if has_reconciled => Some("reconciliation"),
            CHUNK => Some("chunk"),
            _ if encodings::is_partial(message) => Some("partial state"),
            _ if encodings::is_packed(message) => Some("packed update"),
            12..=15 => Some("stream update"),
            _ => None,
        });
        self.observe(
            oracle,
            if has_reconciled {
                Call::Reconcile
            } else {
                Call::Other
            },
        )?;
        Ok(outcome)
    }

    /// Whether a message is arriving in chunks on a link.
    pub(super) fn is_receiving(&self, link: LinkId) -> bool {
        self.chunked.contains_key(&link)
    }

    /// Returns the next event that the copy and the editors do not consume.
    pub(super) fn next_event(&mut self) -> Verdict<Option<Event>> {
        loop {
            match (op!(self.doc, next_event()), &mut self.copy) {
                (Some(Event::Changes { patches, .. }), Some(copy)) => {
                    for patch in &patches {
                        let fits = mirror::apply(copy, patch).is_some();
                        Property::ChangeEvents.require(fits, || {
                            format!("{:.600} in {:.600}", format!("{patch:?}"), copy.to_string())
                        })?;
                    }
                }
                (Some(Event::Text { place, ops, .. }), _) => {
                    let ops: Vec<FormattedOp> = ops.into_iter().map(Into::into).collect();
                    self.update_editor(place, &ops)?;
                }
                (Some(Event::FormattedText { place, ops, .. }), _) => {
                    self.update_editor(place, &ops)?;
                }
                (event, _) => return Ok(event),
            }
        }
    }

    fn update_editor(&mut self, place: Place, ops: &[FormattedOp]) -> Verdict {
        let editor = self.editors.entry(place).or_default();
        // Editors refuse or misread an empty operation.
        let is_empty = |op: &FormattedOp| {
            [
                TextOp::RetainUtf16(0),
                TextOp::DeleteUtf16(0),
                TextOp::Insert(String::new()),
            ]
            .contains(&op.op)
        };
        Property::ChangeEvents.require(
            editor.apply(ops).is_some() && !ops.iter().any(is_empty),
            || format!("{ops:?} in {editor:?}"),
        )
    }

    /// Checks what the document shows, after its events were handled. A large one is checked less often.
    pub(super) fn check(&mut self, oracle: &mut Oracle, is_final: bool) -> Verdict {
        let is_due =
            std::mem::take(&mut self.is_unchecked) && self.random.index(self.doc.size()) < 3_000;
        if !is_due && !is_final {
            return Ok(());
        }
        let doc = self.doc.doc();
        let json = doc.to_json();
        let parsed = mirror::parse(&json);
        oracle.check_contents(&self.witness.view, &json, &parsed)?;
        oracle.check_formatting(&self.witness.view, doc)?;
        if is_final || self.random.chance(100) {
            check_encoding(doc, self.random.index(3), oracle)?;
            check_saving(&self.doc, oracle)?;
        }
        if is_final {
            check_new_reader(&self.doc)?;
        }
        if is_final || self.random.chance(300) {
            self.doc.check_invariants();
        }
        if self.is_in_step {
            return Ok(());
        }
        let Some(copy) = &self.copy else {
            return Ok(());
        };
        let is_current = self
            .editors
            .iter()
            .all(|(place, text)| Model::of(doc, place) == *text)
            && mirror::characters(&parsed)
                == self
                    .editors
                    .values()
                    .map(|text| text.0.len())
                    .sum::<usize>();
        Property::ChangeEvents.require(is_current, || {
            format!("{:?} for {:.600}", self.editors, json.text)
        })?;
        let [copy, shown] = [copy, &parsed].map(mirror::normalized);
        Property::ChangeEvents.require(copy == shown, || {
            format!(
                "the copy is {:.900}, the document {:.900}",
                copy.to_string(),
                json.text
            )
        })
    }
}

/// Checks that one of the three images loads as the same document, apart from pruning, and previews as the same
/// contents.
fn check_encoding(doc: &Doc, image: usize, oracle: &mut Oracle) -> Verdict {
    let bytes = [Doc::encode, Doc::encode_compact, Doc::encode_packed][image](doc);
    let reloaded = Doc::load_as_saved(&bytes).expect("its own bytes");
    reloaded.check_invariants();
    let mut pruned = doc.store().clone();
    pruned.raise_horizon(reloaded.store().horizon());
    let json = doc.to_json();
    let preview = Preview::open(&bytes).inspect(|_| _ = oracle.reached.insert("preview"));
    let is_same = *reloaded.store() == pruned
        && reloaded.to_json() == json
        && preview.is_none_or(|preview| preview.to_json() == json);
    Property::Convergence.require(is_same, || {
        format!(
            "{:.600} reloads from image {image} as {:.600}",
            json.text,
            reloaded.to_json().text
        )
    })
}

/// The contents without empty top-level containers, which are listed while they have hidden edits.
fn visible(doc: &Doc) -> Value {
    mirror::normalized(&mirror::parse(&doc.to_json()))
}

/// Gives a copy of a document to a new replica, in one of the possible ways. That replica must get its contents,
/// and the document must lose nothing.
fn check_new_reader(synced: &SyncedDoc) -> Verdict {
    let mut server = SyncedDoc::load(&synced.encode(), 1).expect("its own bytes");
    let mut reader = SyncedDoc::new(2);
    let mut random = Random::new(synced.doc().revision());
    if random.chance(500) {
        // The two then share edits. These leave nothing that the ledger would have to know.
        reader.set(1, "visit", "1");
        reader.delete(2, "visit");
        let own = reader.full_update();
        let merged = server.apply(Micros::ZERO, &own, Origin::REMOTE);
        merged.expect("a whole document");
    }
    let revision = server.doc().revision();
    let copy = match random.below(8) {
        0 => Some(server.encode()),
        1 => Some(server.encode_packed()),
        2 => Some(server.full_update()),
        3 | 4 => server.update_for(&reader.version()).expect("a version"),
        way => {
            let roles = [[Role::Client, Role::Server], [Role::Peer; 2]][usize::from(way > 5)];
            let wire = Wire::new(&mut reader, &mut server, roles.map(LinkOptions::new));
            wire.run(&mut reader, &mut server).expect("valid messages");
            None
        }
    };
    if let Some(copy) = copy {
        reader
            .apply(Micros::ZERO, &copy, Origin::REMOTE)
            .expect("a whole document");
    }
    Property::Convergence.require(visible(reader.doc()) == visible(synced.doc()), || {
        "a new reader has other contents".into()
    })?;
    Property::Durability.require(server.doc().revision() == revision, || {
        "a new reader has changed the document".into()
    })
}

/// Checks that a saved document has the same contents.
fn check_saving(synced: &SyncedDoc, oracle: &mut Oracle) -> Verdict {
    let (doc, saved) = (synced.doc(), Doc::load_as_saved(&synced.encode()));
    let saved = saved.expect("its own bytes");
    if saved.store().horizon() == doc.store().horizon() {
        return Ok(());
    }
    oracle.reached.insert("tombstones left out of an image");
    let mut pruned = doc.store().clone();
    pruned.raise_horizon(saved.store().horizon());
    let is_same = *saved.store() == pruned
        && Doc::load_as_saved(&synced.encode_packed()) == Ok(saved.clone());
    Property::Convergence.require(is_same, || "saving is more than pruning".into())
}
