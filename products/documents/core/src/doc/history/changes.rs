//! Change events: what a step changed, with old and new values.
//!
//! The state before the step is the current one, without the events that the step added and with those that it
//! removed. Each key, item, element and counter that the step touched is compared between the two.
//!
//! Invariant: applying a step's patches in order to the JSON from before the step gives the JSON after it. Each change
//! is in exactly one patch, so whatever appears or disappears with a container is left to that container's patch.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::Cell;
use core::mem;

use quorate_crdt::collections::by_replica::sorted_dots;
use quorate_crdt::internal::path::order_of;
use quorate_crdt::text::{Run, distinct};
use quorate_crdt::{Dot, Live, Path, PathRef, Store};

use super::drafts::Draft;
use super::scopes::{Interest, Scopes};
use crate::doc::containers::Difference;
use crate::doc::containers::list::trail::Trail;
use crate::doc::containers::text::text_diff::{TextDiff, TextOp, replacement, text_ops};
use crate::doc::json::{json_key, text};
use crate::doc::notes::{Note, net};
use crate::doc::paths::ancestors::Ancestors;
use crate::doc::paths::layout::{
    self, Held, Target, item_of, moved_path, outermost_shape, register_path,
};
use crate::doc::paths::mark::is_mark;
use crate::doc::paths::register::{compete, is_stand_in, value_of};
use crate::doc::{Cache, Change, Doc, FormattedOp, Json, Patch, Place, Shape, Step, Undo};

const KEPT_NOTES: usize = 256;

/// The edits within a text.
pub(crate) struct TextEdits {
    pub(crate) plain: Vec<TextOp>,
    /// Empty unless they involve attributes.
    pub(crate) formatted: Vec<FormattedOp>,
}

/// A document and what a step did to it.
struct Diff<'a> {
    doc: &'a Doc,
    scopes: &'a Scopes,
    /// Sorted by path.
    notes: Vec<&'a Note>,
    /// The events that the step added, sorted.
    added: Vec<Dot>,
    /// Whether the step changed anything outside texts.
    has_events: bool,
    /// The range of the notes that were asked for last.
    recent: Cell<[usize; 2]>,
}

/// Which side of a [`Diff`] is read.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Before,
    After,
}

impl Doc {
    /// Returns the document's changes since the last call, with old and new values, and an [`Undo`] that reverts the
    /// local edits among them. Requires [`watch`](Self::watch).
    pub fn changes(&mut self) -> (Vec<Change>, Undo) {
        let undo = self.undone();
        let patches = self.patches().into_iter();
        (patches.map(|patch| patch.change).collect(), undo)
    }

    /// Returns the document's changes since the last call, with the list indices and text edits needed to update your
    /// own non-CRDT copy of the data, such as a UI model. Requires [`watch`](Self::watch).
    pub fn patches(&mut self) -> Vec<Patch> {
        let patches = self.patches_for(None);
        self.discard_changes();
        patches
    }

    /// With `scopes`, returns only what they want, and a path leaves out what it shares with the previous patch's.
    pub(crate) fn patches_for(&mut self, scopes: Option<&Scopes>) -> Vec<Patch> {
        let abbreviates = scopes.is_some();
        let scopes = scopes.unwrap_or(Scopes::ALL);
        if !self.has_notes_for(scopes, Interest::Patches) {
            return Vec::new();
        }
        let mut cache = mem::take(&mut self.cache);
        let diff = Diff::of(self, scopes);
        let mut drafts = Vec::new();
        let mut rest = &diff.notes[..];
        while let [first, ..] = rest {
            let name = layout::prefix(first.event.path.as_ref(), 1);
            let notes = diff.notes_under(name);
            if scopes.wants(name, Interest::Patches) {
                diff.compare_name(&name.to_path(), notes, &mut cache, &mut drafts);
            }
            rest = &rest[notes.len()..];
        }
        let mut patches = Vec::with_capacity(drafts.len());
        for index in self.sequence(&mut drafts) {
            let Draft {
                patch,
                spot,
                splice,
                ..
            } = &mut drafts[index];
            if !abbreviates || spot.is_none() {
                cache.trail.named.clear();
            }
            if let Some((spot, suffix)) = spot {
                if splice.is_some() && !scopes.wants(spot.as_ref(), Interest::Patches) {
                    continue;
                }
                let (shared, steps) = diff.steps(spot, *suffix, &mut cache.trail);
                patch.shared = shared;
                patch.change.path = steps;
            }
            patches.push(mem::replace(patch, Patch::EMPTY));
        }
        self.cache = cache;
        patches
    }

    /// Returns the edits to each text that has changed since the last call of [`patches`](Self::patches).
    ///
    /// The operations bring a copy of the text up to date. Unlike patches, they also cover a text that appeared or
    /// disappeared with its enclosing container.
    pub fn text_changes(&self) -> Vec<(Place, Vec<TextOp>)> {
        let mut changes = Vec::new();
        self.visit_text_edits(Scopes::ALL, &mut |place, edits| {
            if !edits.plain.is_empty() {
                changes.push((place, edits.plain));
            }
        });
        changes
    }

    /// The same with the formatting. It also visits texts whose edits cancel out.
    pub(crate) fn visit_text_edits(
        &self,
        scopes: &Scopes,
        visit: &mut dyn FnMut(Place, TextEdits),
    ) {
        if !self.has_notes_for(scopes, Interest::Text) {
            return;
        }
        let diff = Diff::of(self, scopes);
        let mut spots = Vec::new();
        for notes in diff.notes.chunk_by(|a, b| a.event.path == b.event.path) {
            spots.push(Target::of(notes[0].event.path.as_ref()).path.to_path());
        }
        let mut paths = Vec::new();
        for spot in outermost(spots) {
            paths.append(&mut diff.texts_under(&spot));
        }
        let mut around = Default::default();
        for path in paths {
            if !scopes.wants(path.as_ref(), Interest::Text) {
                continue;
            }
            let place = Place {
                path,
                shape: Shape::Text,
            };
            let characters = self.store.texts.visible(&place.path);
            let notes = diff.notes_under(place.path.as_ref());
            let (plain, notes) = match diff.exists(&place, &mut around) {
                [true, true] => (text_ops(notes, characters), notes),
                [true, false] => {
                    let deleted = diff.text_len(&place.path, Side::Before);
                    (replacement(deleted, String::new()), &[][..])
                }
                [false, true] => (replacement(0, characters.text()), &[][..]),
                [false, false] => continue,
            };
            let formatted = self.formatted_ops(&place.path, notes, &plain);
            visit(place, TextEdits { plain, formatted });
        }
    }

    /// Forgets what changed since the last call.
    pub(crate) fn discard_changes(&mut self) {
        match &mut self.notes {
            // The room for one large step is not kept.
            Some(notes) if notes.len() > KEPT_NOTES => *notes = Vec::new(),
            Some(notes) => notes.clear(),
            None => {}
        }
    }

    fn has_notes_for(&self, scopes: &Scopes, interest: Interest) -> bool {
        // Most notes of a step lie in the same few containers, so one unwanted prefix spares the search for many.
        let mut unwanted = None;
        for note in self.reported_notes() {
            let path = note.event.path.as_ref();
            if unwanted.is_none_or(|prefix| !path.is_under(prefix)) {
                unwanted = scopes.unwanted_prefix(path, interest);
                if unwanted.is_none() {
                    return true;
                }
            }
        }
        false
    }
}

impl<'a> Diff<'a> {
    fn of(doc: &'a Doc, scopes: &'a Scopes) -> Self {
        let notes = net(doc.reported_notes(), false);
        let mut added = Vec::new();
        for note in &notes {
            if note.is_added && note.run.is_none() {
                added.push(note.event.dot);
            }
        }
        let added = sorted_dots(added);
        let has_events = notes.iter().any(|note| !note.is_in_text());
        Self {
            doc,
            scopes,
            notes,
            added,
            has_events,
            recent: Cell::default(),
        }
    }

    /// Compares the containers of one top-level name.
    fn compare_name(
        &self,
        name: &Path,
        notes: &[&Note],
        cache: &mut Cache,
        drafts: &mut Vec<Draft>,
    ) {
        let [old, new] = self.first_shapes(name, notes);
        if old.is_some() && new.is_some() && old != new {
            // Another container has the plain name now, which changes the JSON keys of all that share the name. So each
            // is reported as deleted, and then as added.
            for side in [Side::Before, Side::After] {
                let part = self.part(name, side);
                for (key, place) in part.json_keys() {
                    let json = Some(part.json(&place));
                    let (old, new) = if side == Side::Before {
                        (json, None)
                    } else {
                        (None, json)
                    };
                    let mut draft = Draft::new(old, new, name.clone());
                    draft.patch.change.path.push(Step::Name(key));
                    drafts.push(draft);
                }
            }
            return;
        }
        let mut targets = Vec::with_capacity(notes.len());
        let mut paths = Vec::with_capacity(notes.len());
        for same in notes.chunk_by(|a, b| a.event.path == b.event.path) {
            let event = same[0].event.path.as_ref();
            let target = Target::of(event);
            // An item's index depends on what happened to the others, so its listener needs the whole list.
            let scope = if target.shape == Shape::List {
                target.container
            } else {
                target.path
            };
            if !self.scopes.wants(scope, Interest::Patches) {
                continue;
            }
            targets.push((
                target,
                outermost_shape(event).filter(|&shape| Some(shape) != new.or(old)),
            ));
            paths.push(target.path.as_bytes());
        }
        // The path that was compared last, and the last entry that was found to hold something else.
        let mut last = None;
        let mut replaced = None;
        for index in order_of(&paths) {
            let (target, suffix) = targets[index];
            let Target {
                path,
                container,
                shape,
            } = target;
            // What came or went with a container is reported with that container, whose entry sorts before it. Any
            // other container exists on both sides or on neither.
            let is_reported = last.replace(path) == Some(path)
                || replaced.is_some_and(|entry| path.is_under(entry));
            if !is_reported
                && (cache.existing.confirm(&self.doc.store, container, shape)
                    || self.doc.exists_at(container, shape))
                && self.compare(target, suffix, drafts)
            {
                replaced = Some(path);
            }
        }
    }

    /// Compares one key, item, element, text, counter or flag. Returns whether a key or an item holds something else.
    ///
    /// `suffix` is the shape of the top-level container, if another one has the plain name.
    fn compare(&self, target: Target<'_>, suffix: Option<Shape>, drafts: &mut Vec<Draft>) -> bool {
        let notes = self.notes_under(target.path);
        let spot = &match notes {
            [note, ..] if note.event.path.as_ref() == target.path => note.event.path.clone(),
            _ => target.path.to_path(),
        };
        let omits_values = !self.scopes.wants(target.path, Interest::Values);
        let mut push = |old, new, order, splice, text: Option<TextEdits>| {
            let mut draft = Draft::new(old, new, order);
            draft.spot = Some((spot.clone(), suffix));
            draft.splice = splice;
            draft.patch.omits_values = omits_values;
            if let Some(text) = text {
                draft.patch.text = text.plain;
                draft.patch.formatted = text.formatted;
            }
            drafts.push(draft);
        };
        match self.doc.difference(target.shape, spot, notes) {
            Difference::Entry => {}
            Difference::Text(plain) => {
                if let Some(edits) = self.text_patch(spot, notes, plain) {
                    push(None, None, spot.clone(), None, Some(edits));
                }
                return false;
            }
            Difference::Scalar([old, new]) => {
                let json = |text| Json {
                    text,
                    bytes: Vec::new(),
                };
                if old != new {
                    push(old.map(json), new.map(json), spot.clone(), None, None);
                }
                return false;
            }
        }
        let [old, new] = self.held(spot);
        let json = |held: Option<Held<'_>>, side| {
            held.map(|held| {
                if omits_values {
                    Json::default()
                } else {
                    self.json(spot, held, side)
                }
            })
        };
        if let Some(name) = target
            .path
            .after(target.container)
            .only()
            .as_deref()
            .and_then(item_of)
        {
            let [from, to] = self.values(&moved_path(spot));
            // An item that was never moved has its name as its position, and one that does not exist has none.
            let from = old.and(from.or(Some(name)));
            let to = new.and(to.or(Some(name)));
            if from != to {
                // `sequence` needs the deletions first, and each group in the order of its positions.
                let rank = 1 + u8::from(to.is_some());
                let order = target
                    .container
                    .child(&[rank])
                    .child(to.or(from).unwrap_or_default());
                let before = json(old, Side::Before);
                let is_move = old.is_some() && new.is_some();
                let after = if is_move {
                    before.clone()
                } else {
                    json(new, Side::After)
                };
                let splice = (
                    target.container.to_path(),
                    from.map(Vec::from),
                    to.map(Vec::from),
                );
                push(before, after, order, Some(splice), None);
                if !is_move {
                    return true;
                }
            }
        }
        if old != new {
            push(
                json(old, Side::Before),
                json(new, Side::After),
                spot.clone(),
                None,
                None,
            );
        }
        old != new
    }

    fn text_patch(
        &self,
        text: &Path,
        notes: &[&Note],
        mut plain: Vec<TextOp>,
    ) -> Option<TextEdits> {
        let formatted = self.doc.formatted_ops(text, notes, &plain);
        // A program that knows no formatting would take a patch without operations for a deletion.
        if plain.is_empty() && !formatted.is_empty() {
            plain.push(TextOp::RetainUtf16(self.text_len(text, Side::After)));
        }
        (!plain.is_empty()).then_some(TextEdits { plain, formatted })
    }

    /// Whether a container exists before and after the step.
    fn exists(&self, place: &Place, [before, after]: &mut [Ancestors; 2]) -> [bool; 2] {
        if !self.has_events {
            return [self.doc.exists(place); 2];
        }
        let exists = |ancestors: &mut Ancestors, side| {
            let holds = &mut |entry: &Path, shape| {
                self.held(entry)[side as usize] == Some(Held::Container(shape))
            };
            ancestors.first_failing(place, holds).is_none()
        };
        [exists(before, Side::Before), exists(after, Side::After)]
    }

    fn json(&self, entry: &Path, held: Held<'_>, side: Side) -> Json {
        let mut json = Json::default();
        let has_changed = || {
            let moved = moved_path(entry);
            self.notes_under(entry.as_ref())
                .iter()
                .any(|note| note.event.path != moved)
        };
        if side == Side::Before && matches!(held, Held::Container(_)) && has_changed() {
            self.part(entry, side)
                .put_held(&mut json, entry.as_ref(), held);
        } else {
            self.doc.put_held(&mut json, entry.as_ref(), held);
        }
        json
    }

    /// What an entry holds before and after the step.
    fn held(&self, entry: &Path) -> [Option<Held<'_>>; 2] {
        let register = register_path(entry.as_ref());
        let [old, new] = self.values(&register);
        let undone = self.doc.undone.shape(entry).map(Held::Container);
        // A container that shows through its marker has no write. If the step changed what shows, `note_shown` has left
        // notes with the counter zero, from which `values` takes the old container. Without any, it showed before too.
        let was_shown = |_: &Held<'_>| {
            self.notes_under(register.as_ref())
                .iter()
                .all(|note| note.event.dot.counter > 0)
        };
        [
            old.map_or(undone.filter(was_shown), Held::trusted),
            new.map_or(undone, Held::trusted),
        ]
    }

    /// The value of a register before and after the step.
    fn values(&self, register: &Path) -> [Option<&'a [u8]>; 2] {
        let store = &self.doc.store;
        let register = register.as_ref();
        let mut old = None;
        let mut new = None;
        for note in self.notes_under(register) {
            if !note.is_added {
                compete(&mut old, Live::from(&note.event));
            } else if let Some(write) = store.get_if_alone(note.event.dot)
                && write.path == register
            {
                // Nothing else is live here, so the store need not be searched.
                new = Some(write).filter(|&write| !is_stand_in(write));
            }
        }
        if new.is_none() {
            for write in store.live_in(register) {
                compete(&mut new, write);
                if self.is_old(write) {
                    compete(&mut old, write);
                }
            }
        }
        [old, new].map(|write| value_of(write?.payload))
    }

    /// A document that has only the events under a path.
    fn part(&self, under: &Path, side: Side) -> Doc {
        let mut store = Store::read_only_view(&self.live(under, side));
        for path in self.texts_under(under) {
            let diff = if side == Side::Before {
                TextDiff::of(&mut self.notes_under(path.as_ref()).iter().copied())
            } else {
                TextDiff::default()
            };
            let characters = diff.before(self.doc.store.texts.visible(&path));
            if !characters.is_empty() {
                store.texts.show(&path, characters);
            }
        }
        Doc::of(store)
    }

    /// The texts under a path that have characters on either side, in order.
    fn texts_under(&self, under: &Path) -> Vec<Path> {
        let mut paths: Vec<Path> = self
            .doc
            .store
            .texts
            .under(under)
            .map(|(path, _)| path.clone())
            .collect();
        for note in self.notes_under(under.as_ref()) {
            if note.run.is_some() && paths.last() != Some(&note.event.path) {
                paths.push(note.event.path.clone());
            }
        }
        distinct(paths)
    }

    /// The length of a text on one side, whether its container exists or not.
    fn text_len(&self, text: &Path, side: Side) -> usize {
        let mut len = self.doc.store.texts.visible(text).len();
        for note in self
            .notes_under(text.as_ref())
            .iter()
            .take_while(|_| side == Side::Before)
        {
            let units = note.run.as_ref().map_or(0, Run::len);
            len = if note.is_added {
                len.wrapping_sub(units)
            } else {
                len.wrapping_add(units)
            };
        }
        len
    }

    /// The live events under a path, in no particular order.
    fn live(&self, under: &Path, side: Side) -> Vec<Live<'a>> {
        let mut live = Vec::new();
        for event in self.doc.store.live_in(under.as_ref()) {
            if side == Side::After || self.is_old(event) {
                live.push(event);
            }
        }
        for note in self.notes_under(under.as_ref()) {
            if side == Side::Before && note.is_removal() {
                live.push(Live::from(&note.event));
            }
        }
        live
    }

    /// The shape of the container that has a top-level name for itself, before and after the step.
    fn first_shapes(&self, name: &Path, notes: &[&Note]) -> [Option<Shape>; 2] {
        let removed = notes.iter().find(|note| note.is_removal());
        // The plain name goes to the container of the first event in path order. Before the step, that was the first
        // removed event or the first that has stayed. A text has it only if there is no event.
        let mut old = removed.map(|note| note.event.path.as_ref());
        let mut new = None;
        for event in self.doc.store.live_in(name.as_ref()) {
            if is_mark(event) {
                continue;
            }
            new = new.or(Some(event.path));
            if self.is_old(event) {
                old = old.filter(|&old| old < event.path).or(Some(event.path));
                break;
            }
        }
        let shape = |first, side| match first {
            Some(first) => outermost_shape(first),
            None => {
                (self.text_len(&name.child(Shape::Text.segment()), side) > 0).then_some(Shape::Text)
            }
        };
        [shape(old, Side::Before), shape(new, Side::After)]
    }

    /// Whether a live event was there before the step.
    fn is_old(&self, event: Live<'_>) -> bool {
        self.added.binary_search(&event.dot).is_err()
    }

    fn notes_under(&self, path: PathRef<'_>) -> &[&'a Note] {
        let is_before = |note: &&Note| note.event.path.as_ref() < path;
        // Targets are compared in order, so most ranges start where the last one did, or where it ended.
        let starts_at = |at: &usize| {
            self.notes.get(*at).is_none_or(|note| !is_before(note))
                && self.notes.get(at.wrapping_sub(1)).is_none_or(is_before)
        };
        let start = self.recent.get().into_iter().find(starts_at);
        let start = start.unwrap_or_else(|| self.notes.partition_point(is_before));
        let mut end = start;
        while end < self.notes.len() && self.notes[end].event.path.as_ref().is_under(path) {
            end += 1;
        }
        self.recent.set([start, end]);
        &self.notes[start..end]
    }

    /// The number of steps that a spot shares with the previous patch, and the further ones.
    fn steps(&self, spot: &Path, suffix: Option<Shape>, trail: &mut Trail) -> (usize, Vec<Step>) {
        trail.turn_to(spot);
        let bytes = spot.as_bytes();
        trail.named.pop_if(|end| *end == bytes.len());
        if suffix.is_some() {
            trail.named.clear();
        }
        let shared = trail.named.len();
        let start = trail.named.last().copied().unwrap_or(0);
        let mut rest = PathRef::trusted(&bytes[start..]);
        let mut items = trail.items.partition_point(|&(end, _)| end <= start);
        let mut steps = Vec::new();
        while let container = PathRef::trusted(&bytes[..bytes.len() - rest.as_bytes().len()])
            && let Some(key) = rest.take_segment()
        {
            steps.push(match (item_of(&key), suffix) {
                (Some(name), _) => {
                    let find = || self.doc.lists.at(container)?.find(name);
                    if items == trail.items.len() {
                        trail
                            .items
                            .push((bytes.len() - rest.as_bytes().len(), find()));
                    }
                    let index = trail.items[items].1;
                    debug_assert_eq!(index, find());
                    items += 1;
                    Step::Item {
                        name: name.to_vec(),
                        index,
                    }
                }
                (None, Some(shape)) if steps.is_empty() => {
                    Step::Name(json_key(text(&key), shape, false))
                }
                (None, _) => Step::Name(text(&key).into()),
            });
            rest.take_segment();
            if !rest.as_bytes().is_empty() && suffix.is_none() {
                trail.named.push(bytes.len() - rest.as_bytes().len());
            }
        }
        (shared, steps)
    }
}

/// The paths that lie under none of the others, in order.
fn outermost(paths: Vec<Path>) -> Vec<Path> {
    let mut outermost = Vec::new();
    for path in distinct(paths) {
        if outermost.last().is_none_or(|outer| !path.is_under(outer)) {
            outermost.push(path);
        }
    }
    outermost
}
