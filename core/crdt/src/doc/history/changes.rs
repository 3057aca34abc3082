//! Change events: what a step changed, with old and new values.
//!
//! The state before the step is the current one, without the events that the step added and with those that it
//! removed. Each key, item, element and counter that the step touched is compared between the two.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::mem;

use crate::doc::api::read::{json_key, text};
use crate::doc::containers::counter::sums::{is_in_counter, total};
use crate::doc::containers::list::sequence::Sequence;
use crate::doc::containers::text::text_diff::{TextDiff, TextOp, replacement};
use crate::doc::notes::{Note, net};
use crate::doc::paths::ancestors::Ancestors;
use crate::doc::paths::layout::{
    self, Held, Part, item_of, moved_path, parent, part_of, register_path,
};
use crate::doc::paths::register::winner;
use crate::doc::{Doc, DocRule, Json, Place, Shape, Undo};
use crate::encoding::sorted;
use crate::numbers::decimal;
use crate::path_order::order_of;
use crate::text::{Run, distinct};
use crate::{Dot, Live, Path, PathRef, Store};

/// A change to one value of a document, with the value before and after the step (transaction).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The path to the changed value: the name of the top-level container, then the keys within it. The last part is a
    /// map key, a list item or a set element.
    pub path: Vec<Step>,
    /// The value before the change, or `None` if there was none or the change edits a text.
    pub old: Option<Json>,
    /// The value after the change, or `None` if it was deleted or the change edits a text. For a moved list item, it
    /// equals `old`.
    pub new: Option<Json>,
}

/// One part of the path of a [`Change`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// A top-level container name, a map key or a set element.
    Name(String),
    /// An item of a list.
    Item {
        /// The item's ID, which stays the same when the item moves.
        name: Vec<u8>,
        /// The item's index after the change, or `None` if it was deleted.
        index: Option<usize>,
    },
}

/// A [`Change`] to a document, with the list indices and text edits needed to repeat it on your own non-CRDT copy of
/// the data, such as a UI model.
///
/// Apply the patches of a step in order. For a list item, take it out at `from`, then put it in at `to`: an
/// insertion has only `to`, a deletion only `from`, and a move has both. For a text, apply the operations in
/// `text`. Any other patch sets or deletes the value at its path.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Patch {
    /// The path of the changed value, with its old and new contents.
    pub change: Change,
    /// The index of a deleted or moved item, after the patches before this one.
    pub from: Option<usize>,
    /// The index that an inserted or moved item gets, after the patches before this one.
    pub to: Option<usize>,
    /// The edits within a text. If there are any, the change has neither an old nor a new value.
    pub text: Vec<TextOp>,
}

/// A patch before it is put in order.
struct Draft {
    change: Change,
    /// Patches are sorted by this. The insertions, moves and deletions of a list come before changes in its items.
    order: Path,
    splice: Option<Splice>,
    text: Vec<TextOp>,
}

/// A list, and the positions that an item leaves and takes in it.
type Splice = (Path, Option<Vec<u8>>, Option<Vec<u8>>);

/// A document and what a step did to it.
struct Diff<'a> {
    doc: &'a Doc,
    /// Sorted by path.
    notes: Vec<&'a Note>,
    /// The events that the step added, sorted.
    added: Vec<Dot>,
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
        let notes = self.notes.as_mut().map(mem::take).unwrap_or_default();
        let diff = Diff::of(self, &notes);
        let mut drafts = Vec::new();
        let name = |note: &Note| layout::prefix(note.event.path.as_ref(), 1).to_path();
        for notes in diff.notes.chunk_by(|a, b| b.event.path.is_under(&name(a))) {
            diff.compare_name(&name(notes[0]), notes, &mut drafts);
        }
        self.sequence(drafts)
    }

    /// Returns the edits to each text that has changed since the last call of [`patches`](Self::patches).
    ///
    /// The operations bring a copy of the text up to date. Unlike patches, they also cover a text that appeared or
    /// disappeared with its enclosing container.
    pub fn text_changes(&self) -> Vec<(Place, Vec<TextOp>)> {
        let diff = Diff::of(self, self.notes.as_deref().unwrap_or_default());
        let (mut spots, mut paths) = (Vec::new(), Vec::new());
        for notes in diff.notes.chunk_by(|a, b| a.event.path == b.event.path) {
            spots.push(spot_of(notes[0].event.path.as_ref()).to_path());
        }
        for spot in outermost(spots) {
            paths.append(&mut diff.texts_under(&spot));
        }
        let (mut changes, mut around) = (Vec::new(), Default::default());
        for path in paths {
            let place = Place {
                path,
                shape: Shape::Text,
            };
            let characters = self.store.texts.visible(&place.path);
            let ops = match diff.exists(&place, &mut around) {
                [true, true] => diff.text_diff(&place.path).ops(characters),
                [true, false] => {
                    replacement(diff.text_len(&place.path, Side::Before), String::new())
                }
                [false, true] => replacement(0, characters.text()),
                [false, false] => continue,
            };
            if !ops.is_empty() {
                changes.push((place, ops));
            }
        }
        changes
    }

    /// Forgets what changed since the last call.
    pub(crate) fn discard_changes(&mut self) {
        self.notes.iter_mut().for_each(Vec::clear);
    }

    /// Sorts the drafts, and works out the indices that hold when they are applied one after the other.
    fn sequence(&self, drafts: Vec<Draft>) -> Vec<Patch> {
        let orders: Vec<&[u8]> = drafts.iter().map(|draft| draft.order.as_bytes()).collect();
        let order = order_of(&orders);
        let list = |index: &usize| drafts[*index].splice.as_ref().map(|splice| &splice.0);
        let mut indices = Vec::new();
        for run in order.chunk_by(|a, b| list(a) == list(b)) {
            let splices = run
                .iter()
                .filter_map(|&index| drafts[index].splice.as_ref());
            // Positions that are still to be taken, and those that moved items still have to leave. Both ascend.
            let (mut entering, mut leaving) = (Vec::new(), Sequence::default());
            for (_, old, new) in splices.clone() {
                entering.extend(new.as_deref());
                if let (Some(old), Some(_)) = (old, new)
                    && self.keeps(DocRule::IndicesAreSequential)
                {
                    leaving.place(old, Some(old));
                }
            }
            let mut entered = 0;
            for (list, old, new) in splices {
                let index = |position: &[u8], leaving: &Sequence| {
                    let rank = self.lists.get(list).map_or(0, |items| items.rank(position));
                    (rank + leaving.rank(position))
                        .saturating_sub(below(&entering[entered..], position))
                };
                let from = old.as_deref().map(|old| index(old, &leaving));
                if let Some(old) = old {
                    leaving.place(old, None);
                }
                indices.push((from, new.as_deref().map(|new| index(new, &leaving))));
                entered += usize::from(new.is_some());
            }
        }
        let (mut drafts, mut indices) = (drafts, indices.into_iter());
        let patch = |index: usize| {
            let Draft {
                change,
                splice,
                text,
                ..
            } = &mut drafts[index];
            let (from, to) = splice
                .as_ref()
                .and_then(|_| indices.next())
                .unwrap_or_default();
            let change = Change {
                path: mem::take(&mut change.path),
                old: change.old.take(),
                new: change.new.take(),
            };
            Patch {
                change,
                from,
                to,
                text: mem::take(text),
            }
        };
        order.into_iter().map(patch).collect()
    }
}

impl<'a> Diff<'a> {
    fn of(doc: &'a Doc, notes: &'a [Note]) -> Self {
        let (notes, mut added) = (net(notes, false), Vec::new());
        for note in &notes {
            if note.is_added && note.run.is_none() {
                added.push(note.event.dot);
            }
        }
        let added = sorted(added);
        Self { doc, notes, added }
    }

    /// Compares the containers of one top-level name.
    fn compare_name(&self, name: &Path, notes: &[&Note], drafts: &mut Vec<Draft>) {
        let first = |side| match self.first(name, side) {
            Some(first) => Place::outermost(first),
            None => Some(Place::in_entry(name, Shape::Text))
                .filter(|text| self.text_len(&text.path, side) > 0),
        };
        let (old, new) = (first(Side::Before), first(Side::After));
        if old.is_some() && new.is_some() && old != new {
            // Another container has the plain name now.
            for side in [Side::Before, Side::After] {
                let part = self.part(name, side);
                for (key, place) in part.json_keys() {
                    let json = Some(part.json(&place));
                    let (old, new) = if side == Side::Before {
                        (json, None)
                    } else {
                        (None, json)
                    };
                    let path = Vec::from([Step::Name(key)]);
                    drafts.push(Draft {
                        change: Change { path, old, new },
                        order: name.clone(),
                        splice: None,
                        text: Vec::new(),
                    });
                }
            }
            return;
        }
        let first = new.or(old).map(|place| place.shape);
        let spots: Vec<PathRef<'_>> = notes
            .iter()
            .map(|note| spot_of(note.event.path.as_ref()))
            .collect();
        let bytes: Vec<&[u8]> = spots.iter().map(|spot| spot.as_bytes()).collect();
        let (mut last, mut around) = (None, Default::default());
        for index in order_of(&bytes) {
            let (spot, event) = (spots[index], notes[index].event.path.as_ref());
            let place = Place::around(event).filter(|_| last.replace(spot) != Some(spot));
            let Some(place) = place else { continue };
            // What came or went with a container is reported with that container.
            if self.exists(&place, &mut around) == [true, true] {
                let is_first = Place::outermost(event).map(|place| place.shape) == first;
                let path = self.steps(event, spot, is_first);
                self.compare(&place, &spot.to_path(), &path, drafts);
            }
        }
    }

    /// Compares one key, item, element, counter or flag.
    fn compare(&self, place: &Place, spot: &Path, path: &[Step], drafts: &mut Vec<Draft>) {
        if place.shape == Shape::Text {
            let text = self.text_diff(spot).ops(self.doc.store.texts.visible(spot));
            if !text.is_empty() {
                let (path, old, new) = (path.to_vec(), None, None);
                drafts.push(Draft {
                    change: Change { path, old, new },
                    order: spot.clone(),
                    splice: None,
                    text,
                });
            }
            return;
        }
        let mut push = |old, new, order, splice| {
            let path = path.to_vec();
            let change = Change { path, old, new };
            drafts.push(Draft {
                change,
                order,
                splice,
                text: Vec::new(),
            });
        };
        let sides = [Side::Before, Side::After];
        if !matches!(place.shape, Shape::Map | Shape::List) {
            let [old, new] = sides.map(|side| self.scalar(place.shape, spot, side));
            if old != new {
                push(old, new, spot.clone(), None);
            }
            return;
        }
        let [old, new] = sides.map(|side| self.held(spot, side));
        let json = |held: Option<Held<'_>>, side| held.map(|held| self.json(spot, held, side));
        if let Some(Step::Item { name, .. }) = path.last() {
            let position = |held: Option<Held<'_>>, side| {
                let moved = held.map(|_| self.value(&moved_path(spot), side));
                moved.map(|moved| moved.unwrap_or(name).to_vec())
            };
            let (from, to) = (position(old, Side::Before), position(new, Side::After));
            if from != to {
                let (rank, position) = match (&from, &to) {
                    (_, Some(to)) => (2, &to[..]),
                    (from, None) => (1, from.as_deref().unwrap_or_default()),
                };
                let order = place.path.child(&[rank]).child(position);
                let before = json(old, Side::Before);
                let is_move = old.is_some() && new.is_some();
                let after = if is_move {
                    before.clone()
                } else {
                    json(new, Side::After)
                };
                push(before, after, order, Some((place.path.clone(), from, to)));
                if !is_move {
                    return;
                }
            }
        }
        if old != new {
            push(
                json(old, Side::Before),
                json(new, Side::After),
                spot.clone(),
                None,
            );
        }
    }

    /// Whether a container exists before and after the step.
    fn exists(&self, place: &Place, [before, after]: &mut [Ancestors; 2]) -> [bool; 2] {
        let exists = |ancestors: &mut Ancestors, side| {
            let holds =
                &mut |entry: &Path, shape| self.held(entry, side) == Some(Held::Container(shape));
            ancestors.first_failing(place, holds).is_none()
        };
        [exists(before, Side::Before), exists(after, Side::After)]
    }

    /// The value of an element, a counter or a flag.
    fn scalar(&self, shape: Shape, spot: &Path, side: Side) -> Option<Json> {
        let mut live = self.live(spot, side);
        let text = match shape {
            Shape::Counter => {
                live.retain(|&event| is_in_counter(event, spot));
                decimal(total(spot, &live).unwrap_or(0))
            }
            Shape::Set if live.is_empty() => return None,
            _ => String::from(if live.is_empty() { "false" } else { "true" }),
        };
        let bytes = Vec::new();
        Some(Json { text, bytes })
    }

    fn json(&self, entry: &Path, held: Held<'_>, side: Side) -> Json {
        let mut json = Json::default();
        if side == Side::Before && matches!(held, Held::Container(_)) {
            self.part(entry, side)
                .put_held(&mut json, entry.as_ref(), held);
        } else {
            self.doc.put_held(&mut json, entry.as_ref(), held);
        }
        json
    }

    fn held(&self, entry: &Path, side: Side) -> Option<Held<'_>> {
        let register = register_path(entry.as_ref());
        if let Some(value) = self.value(&register, side) {
            return Held::trusted(value);
        }
        // See `note_shown`.
        let mut notes = self.notes_under(register.as_ref());
        let is_new = side == Side::Before && notes.any(|note| note.event.dot.counter == 0);
        self.doc
            .undone
            .shape(entry)
            .filter(|_| !is_new)
            .map(Held::Container)
    }

    fn value(&self, register: &Path, side: Side) -> Option<&'a [u8]> {
        winner(&mut self.live(register, side).into_iter())
    }

    /// A document that has only the events under a path.
    fn part(&self, under: &Path, side: Side) -> Doc {
        let mut store = Store::showing(&self.live(under, side));
        for path in self.texts_under(under) {
            let diff = if side == Side::Before {
                self.text_diff(&path)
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

    fn text_diff(&self, text: &Path) -> TextDiff {
        TextDiff::of(&mut self.notes_under(text.as_ref()))
    }

    /// The length of a text on one side, whether its container exists or not.
    fn text_len(&self, text: &Path, side: Side) -> usize {
        let mut len = self.doc.store.texts.visible(text).len();
        for note in self
            .notes_under(text.as_ref())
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
        let mut live: Vec<Live<'a>> = self.kept(under, side).collect();
        live.extend(self.removed(under, side));
        live
    }

    /// The first path under this one at which something is live.
    fn first(&self, under: &Path, side: Side) -> Option<PathRef<'a>> {
        let firsts = [
            self.kept(under, side).next(),
            self.removed(under, side).next(),
        ];
        firsts.into_iter().flatten().map(|live| live.path).min()
    }

    /// The events under a path that are live now and on the given side.
    fn kept(&self, under: &Path, side: Side) -> impl Iterator<Item = Live<'a>> {
        let live = self.doc.store.live_from(under);
        let live = live.take_while(|live| live.path.is_under(under.as_ref()));
        live.filter(move |live| side == Side::After || self.added.binary_search(&live.dot).is_err())
    }

    /// The events under a path that are live only on the given side.
    fn removed(&self, under: &Path, side: Side) -> impl Iterator<Item = Live<'a>> {
        let notes = self
            .notes_under(under.as_ref())
            .take_while(move |_| side == Side::Before);
        notes
            .filter(|note| !note.is_added && note.run.is_none())
            .map(|note| Live::from(&note.event))
    }

    fn notes_under(&self, path: PathRef<'_>) -> impl Iterator<Item = &'a Note> {
        let start = self
            .notes
            .partition_point(|note| note.event.path.as_ref() < path);
        let notes = self.notes[start..].iter().copied();
        notes.take_while(move |note| note.event.path.as_ref().is_under(path))
    }

    /// The names on the way to a spot.
    fn steps(&self, event: PathRef<'_>, spot: PathRef<'_>, is_first: bool) -> Vec<Step> {
        let (mut steps, top) = (Vec::new(), Place::outermost(event));
        for (index, segment) in spot.segments().enumerate().step_by(2) {
            steps.push(match (item_of(&segment), &top) {
                (None, Some(place)) if index == 0 => {
                    Step::Name(json_key(text(&segment), place.shape, is_first))
                }
                (None, _) => Step::Name(text(&segment).to_string()),
                (Some(name), _) => {
                    let items = self.doc.lists.get(&layout::prefix(spot, index).to_path());
                    Step::Item {
                        name: name.to_vec(),
                        index: items.and_then(|items| items.find(name)),
                    }
                }
            });
        }
        steps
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

/// How many of the ascending positions lie below one.
fn below(positions: &[&[u8]], position: &[u8]) -> usize {
    positions.partition_point(|other| *other < position)
}

/// The key, item, element, counter or flag that an event belongs to.
fn spot_of(event: PathRef<'_>) -> PathRef<'_> {
    match part_of(event) {
        Some(Part::Held) => parent(event, 1),
        Some(Part::Row(_)) => parent(event, 2),
        Some(Part::Moved) => parent(event, 3),
        _ => event,
    }
}
