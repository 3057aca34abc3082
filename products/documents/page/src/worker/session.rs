//! Three replicas of one document, synced by the shipped protocol over the simulated network.

use std::cell::Cell;

use quorate_base::Micros;
use quorate_crdt::{PruneOptions, ReplicaId, Replicated, VersionVector};
use quorate_doc::doc::{Doc, DocError, TextOp};
use quorate_doc::inspect::{self, CompareError};
use quorate_doc::sync::{
    Event, HistoryId, HistoryOptions, LinkId, LinkOptions, Origin, Role, SyncedDoc,
};

use super::browser::Browser;
use super::link::Opening;
use super::network::{Caption, Network, Packet};
use super::text::{count, shorten, slice};
use super::tombstones::Labels;
use super::writers::Writers;
use super::{example, files, inside, merges};
use crate::protocol::{Action, DEVICES, Device, Edit, MOST_CONFLICTS, Sentence, Step, View};
use crate::splice::Splice;

/// Keystrokes within this time are undone together.
const UNDO_GROUP: Micros = Micros(700_000);

pub(super) struct Replica {
    pub(super) synced: SyncedDoc,
    link: LinkId,
    history: HistoryId,
    /// The changes to the shown text that the page has not heard of.
    incoming: Vec<Splice>,
    /// The document's revision and its number of tombstones when it was last encoded, and the resulting size.
    measured: Cell<((u64, usize), usize)>,
}

impl Replica {
    /// The size of the saved document.
    pub(super) fn saved_bytes(&self) -> usize {
        let doc = self.synced.doc();
        let state = (doc.revision(), doc.store().journal_len());
        if self.measured.get().0 != state {
            self.measured.set((state, self.synced.encode().len()));
        }
        self.measured.get().1
    }
}

pub(super) struct Session {
    pub(super) replicas: Vec<Replica>,
    pub(super) network: Network,
    pub(super) browser: Browser,
    pub(super) labels: Labels,
    pub(super) writers: Writers,
    /// The wall clock of all devices.
    pub(super) now_ms: u64,
    pub(super) epoch: u32,
    pub(super) inspected: Device,
    /// Why the last edit, or the link, had no effect.
    pub(super) refusal: Option<String>,
    /// What the last pruning did.
    pub(super) pruned: Option<String>,
    /// The conflicts of the last merge of concurrent edits, or the statement that it had none.
    merge: Vec<Sentence>,
    /// Who was sent the full state since the last disconnection.
    full_state: String,
}

impl Session {
    pub(super) fn example(epoch: u32) -> Self {
        let now = Micros(example::START_MS * 1_000);
        let mut docs = vec![SyncedDoc::new(1), SyncedDoc::new(2), SyncedDoc::new(3)];
        let items = docs[0].transact(now, Origin::NONE, |doc| example::fill(doc, now));
        let update = docs[0].full_update();
        for doc in &mut docs[1..] {
            doc.apply(now, &update, Origin::REMOTE)
                .expect("an empty document takes any other");
        }
        let browser = Browser::example(items.expect("a new document is writable"));
        Self::new(docs, browser, example::START_MS, epoch)
    }

    /// Gives each device a copy of a document, under a new replica ID.
    pub(super) fn of(doc: &Doc, opening: Opening, epoch: u32) -> Self {
        let copy = |device| SyncedDoc::with_fresh_id(doc.clone(), opening.seed ^ device);
        Self::new(
            vec![copy(1), copy(2), copy(3)],
            Browser::of(doc),
            opening.now_ms,
            epoch,
        )
    }

    fn new(docs: Vec<SyncedDoc>, browser: Browser, now_ms: u64, epoch: u32) -> Self {
        let writers = Writers {
            devices: docs.iter().map(|it| it.doc().store().replica()).collect(),
            opened: docs[0].doc().context().clone(),
        };
        let replica = |mut synced: SyncedDoc| {
            let mut options = HistoryOptions::default();
            options.group_within = UNDO_GROUP;
            synced.subscribe_text(true);
            Replica {
                link: synced.connect(LinkOptions::new(Role::Broadcast)),
                history: synced.keep_history(options),
                incoming: Vec::new(),
                measured: Cell::default(),
                synced,
            }
        };
        Self {
            replicas: docs.into_iter().map(replica).collect(),
            network: Network::default(),
            browser,
            labels: Labels::default(),
            writers,
            now_ms,
            epoch,
            inspected: 0,
            refusal: None,
            pruned: None,
            merge: Vec::new(),
            full_state: String::new(),
        }
    }

    pub(super) fn doc(&self, device: Device) -> &Doc {
        self.replicas[device].synced.doc()
    }

    pub(super) fn version(&self, device: Device) -> &VersionVector {
        self.doc(device).context()
    }

    pub(super) fn step(&mut self, step: &Step) {
        self.now_ms += u64::from(step.after_ms);
        if step.action != Action::Deliver {
            self.refusal = None;
        }
        match step.action {
            Action::Deliver => {
                while let Some(packet) = self.network.take_due(self.now_ms) {
                    (0..3)
                        .filter(|to| packet.to[*to])
                        .for_each(|to| self.deliver(&packet, to));
                }
            }
            Action::Edit(device, ref edit) => self.edit(device, edit),
            Action::Connect(device, is_online) => self.connect(device, is_online),
            Action::Prune(device) => self.prune(device),
            Action::Inspect(device) => self.inspected = device,
            Action::Enter(_) | Action::Leave | Action::Page(_) => {
                self.browser.navigate(&step.action);
                self.epoch += 1;
            }
        }
    }

    /// Gives the shown rows their IDs, as a view does. Steps name rows by these IDs.
    pub(super) fn number_rows(&mut self) {
        for replica in &self.replicas {
            self.browser.screen(replica.synced.doc(), &self.writers);
        }
    }

    pub(super) fn view(&mut self, is_playing: bool) -> View {
        let agree = |a: Device| (0..3).all(|b| self.version(a) == self.version(b));
        let agreement = [0, 1, 2].map(agree);
        let screens = [0, 1, 2].map(|device| {
            let Replica {
                synced, history, ..
            } = &self.replicas[device];
            let mut screen = self.browser.screen(synced.doc(), &self.writers);
            screen.is_online = self.network.is_online(device);
            screen.is_waiting = !screen.is_online && !agreement[device];
            screen.can_undo = synced.can_undo(*history);
            screen
        });
        let status = match screens.iter().all(|screen| screen.is_online) {
            _ if is_playing => "Watch, or type on any device to take over.".to_owned(),
            false => "Type on any device. Offline edits merge later.".to_owned(),
            true if agreement[0] => {
                format!("{}All devices agree. Type on any of them.", self.full_state)
            }
            true => "Syncing…".to_owned(),
        };
        let refusal = self.refusal.clone().map(|lead| Sentence {
            lead,
            rest: String::new(),
        });
        View {
            epoch: self.epoch,
            is_example: self.browser.is_example(),
            inside: inside::describe(self, &screens[self.inspected]),
            screens,
            messages: self.network.in_flight(),
            status,
            notices: refusal.map_or_else(|| self.merge.clone(), |it| vec![it]),
        }
    }

    pub(super) fn take_incoming(&mut self) -> [Vec<Splice>; 3] {
        [0, 1, 2].map(|device| std::mem::take(&mut self.replicas[device].incoming))
    }

    /// Encodes the merge of all three copies, so that no offline edit is left out.
    pub(super) fn save(&self, seed: u64) -> Result<Vec<u8>, CompareError> {
        let mut merged = self.doc(0).clone();
        for device in 1..3 {
            if !merged.context().covers(self.version(device)) {
                merged =
                    inspect::compare(&merged, self.doc(device), files::fresh_id(seed), 0)?.merged;
            }
        }
        Ok(SyncedDoc::with_doc(merged, seed).encode())
    }

    fn now(&self) -> Micros {
        Micros(self.now_ms * 1_000)
    }

    fn edit(&mut self, device: Device, edit: &Edit) {
        let (now, text) = (self.now(), self.browser.text());
        let before = self.version(device).clone();
        let old_text = text
            .as_ref()
            .map_or_default(|text| self.doc(device).read_text(text));
        let (label, replaced) = self.browser.describe(self.doc(device), edit);
        let Replica {
            synced, history, ..
        } = &mut self.replicas[device];
        let is_typing = matches!(edit, Edit::Type(_));
        if !is_typing {
            synced.end_group(*history);
        }
        let result = match edit {
            Edit::Undo => synced.undo(now, *history, Origin::NONE).map(drop),
            Edit::Redo => synced.redo(now, *history, Origin::NONE).map(drop),
            _ => synced.transact(now, Origin::NONE, |doc| self.browser.apply(doc, now, edit)),
        };
        if !is_typing {
            synced.end_group(*history);
        }
        self.refusal = result.err().map(|error| match error {
            DocError::NotJson => {
                r#"Nothing changed. Enter JSON, such as 7, true or "text"."#.to_owned()
            }
            error => format!("Nothing changed: {error}."),
        });
        let splices = self.take_splices(device);
        let (mut deletions, mut shown) = (Vec::new(), old_text.as_str());
        // Each splice starts after the previous one, whose insertion is not in the old text.
        let mut offset = 0;
        for splice in &splices {
            shown = slice(shown, splice.start - offset, usize::MAX);
            let deleted = slice(shown, 0, splice.deleted);
            deletions.extend((!deleted.is_empty()).then_some((splice.start, deleted)));
            (shown, offset) = (
                &shown[deleted.len()..],
                splice.start + splice.inserted_len(),
            );
        }
        let doc = self.replicas[device].synced.doc();
        self.labels
            .note(doc, &before, text.as_ref(), &deletions, &replaced);
        let typed: String = splices
            .iter()
            .map(|splice| splice.inserted.as_str())
            .collect();
        let caption = Caption {
            deleted: deletions
                .first()
                .map_or_default(|(_, text)| shorten(text, 14)),
            label: shorten(if is_typing { &typed } else { &label }, 20),
        };
        if !is_typing {
            self.replicas[device].incoming.extend(splices);
        }
        self.send(device, Some(caption));
    }

    fn connect(&mut self, device: Device, is_online: bool) {
        self.network.set_online(device, is_online);
        (self.merge, self.full_state) = Default::default();
        if is_online {
            let Replica { synced, link, .. } = &mut self.replicas[device];
            synced.start(*link);
            let caption = Caption {
                deleted: String::new(),
                label: "sync request".to_owned(),
            };
            self.send(device, Some(caption));
        }
    }

    fn prune(&mut self, device: Device) {
        let before = self.replicas[device].saved_bytes();
        let pruned = self.doc(device).store().journal_len();
        let is_online = [0, 1, 2].map(|it| self.network.is_online(it));
        let all = PruneOptions {
            stability_threshold: Micros::ZERO,
            ..PruneOptions::default()
        };
        for other in (0..3).filter(|it| *it == device || is_online[device] && is_online[*it]) {
            self.replicas[other].synced.prune_with(Micros::ZERO, &all);
        }
        let after = self.replicas[device].saved_bytes();
        self.pruned = Some(format!(
            "Pruning {} saved {} on {}.",
            count(pruned, "tombstone"),
            count(before.saturating_sub(after), "byte"),
            DEVICES[device]
        ));
    }

    fn deliver(&mut self, packet: &Packet, to: Device) {
        let (now, from) = (self.now(), packet.from);
        let (own, theirs) = (self.version(to), self.version(from));
        let is_concurrent = packet.has_update && !own.covers(theirs) && !theirs.covers(own);
        let needs_full_state =
            packet.is_full_state && !own.covers(self.doc(from).store().horizon());
        let comparison = is_concurrent.then(|| {
            inspect::compare(
                self.doc(to),
                self.doc(from),
                ReplicaId::default(),
                MOST_CONFLICTS,
            )
        });
        let conflicts = comparison
            .and_then(Result::ok)
            .map(|it| merges::conflicts(self, &it, [to, from]));
        let Replica { synced, link, .. } = &mut self.replicas[to];
        for message in &packet.messages {
            if synced.receive(now, *link, message).is_err() {
                // As after any error, the connection is replaced.
                synced.disconnect(*link);
                *link = synced.connect(LinkOptions::new(Role::Broadcast));
                synced.start(*link);
                break;
            }
        }
        if let Some(mut conflicts) = conflicts {
            // The sender may have made further edits, which have not arrived yet.
            conflicts.retain(|(dot, _)| dot.is_none_or(|dot| self.version(to).contains(dot)));
            if !conflicts.is_empty() {
                self.merge = conflicts
                    .into_iter()
                    .map(|(_, sentence)| sentence)
                    .collect();
            } else if self.merge.is_empty() && self.version(to).covers(self.version(from)) {
                self.merge = vec![merges::without_conflict([to, from])];
            }
        }
        if needs_full_state {
            let size = count(packet.bytes(), "byte");
            self.full_state = format!(
                "After the pruning, {} needed the full state: {size}. ",
                DEVICES[to]
            );
        }
        let splices = self.take_splices(to);
        self.replicas[to].incoming.extend(splices);
        self.send(to, None);
    }

    /// Drains a device's events, and returns the changes to the shown text.
    fn take_splices(&mut self, device: Device) -> Vec<Splice> {
        let (shown, mut splices) = (self.browser.text(), Vec::<Splice>::new());
        while let Some(event) = self.replicas[device].synced.next_event() {
            let Event::Text { place, ops, .. } = event else {
                continue;
            };
            let mut start = 0;
            for op in ops.into_iter().filter(|_| shown.as_ref() == Some(&place)) {
                let (deleted, inserted) = match op {
                    TextOp::RetainUtf16(length) => {
                        start += length;
                        continue;
                    }
                    TextOp::Insert(text) => (0, text),
                    TextOp::DeleteUtf16(length) => (length, String::new()),
                };
                let splice = Splice {
                    start,
                    deleted,
                    inserted,
                };
                start += splice.inserted_len();
                splices.push(splice);
            }
        }
        splices
    }

    fn send(&mut self, device: Device, caption: Option<Caption>) {
        let Replica { synced, link, .. } = &mut self.replicas[device];
        let messages = std::iter::from_fn(|| synced.next_message(*link)).collect();
        self.network.send(self.now_ms, device, messages, caption);
    }
}
