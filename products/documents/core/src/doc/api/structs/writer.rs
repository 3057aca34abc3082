//! Applies the difference between two versions of a struct to a document that may have changed since the first.
//!
//! A [`Change`] has three versions of a value: what was stored when the draft was read, how the type serializes what it
//! read, and the changed draft. Only the difference between the last two is the user's edit. The document holds a
//! fourth version, with other users' edits since, which must survive wherever the user has changed nothing.
//!
//! The ID of a template is a hash of its events. So every release has to derive the same events from a template, and
//! several rules here do not apply to one.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::hash;
use quorate_crdt::text::Sequence;
use quorate_crdt::{Path, Stamp};
use serde_json::from_str;

use super::diff::{Pairing, fields, splices};
use super::fields::{self, FieldEdit, Stored};
use super::probe::{SharedBy, Site};
use super::value::Value;
use super::variants::field_stamp;
use super::{Method, items, plain};
use crate::doc::containers::list::position::Positions;
use crate::doc::containers::survey::{Form, Kind};
use crate::doc::json::elements;
use crate::doc::notes::ALL;
use crate::doc::{Cursor, Doc, DocError, Held, Key, Place, Shape, Stick};

/// A container as it was read, with the identities that its JSON lacks.
#[derive(Debug)]
pub(super) struct Seen {
    pub(super) shape: Shape,
    /// The IDs of a list's items, in order.
    items: Vec<Vec<u8>>,
    /// The characters of a text, with their positions.
    characters: Sequence,
}

impl Seen {
    pub(super) fn of(doc: &Doc, place: &Place) -> Self {
        let indices = (0..).take_while(|_| place.shape == Shape::List);
        Self {
            shape: place.shape,
            items: indices
                .map_while(|index| doc.item(place, index))
                .map(Vec::from)
                .collect(),
            characters: doc.characters(place).clone(),
        }
    }
}

pub(super) struct Writer<'a> {
    pub(super) doc: &'a mut Doc,
    pub(super) now: Micros,
    /// The containers as the draft read them.
    pub(super) seen: &'a BTreeMap<Path, Seen>,
    /// The entries whose stored values the type rejects, and for which the draft read a carried value instead.
    pub(super) rejected: &'a BTreeSet<Path>,
    pub(super) method: Method,
    pub(super) creates_lists: bool,
    /// Whether a new list item is being filled, in which no other replica can create anything concurrently.
    pub(super) is_in_new_item: bool,
}

/// The versions of one value. Each is empty if it is absent.
#[derive(Clone, Copy)]
pub(super) struct Change<'a> {
    /// The JSON that was stored when the draft was read.
    pub(super) seen: &'a str,
    /// The draft before the user changed it.
    pub(super) old: &'a Value,
    /// The draft after the user changed it.
    pub(super) new: Site<'a>,
}

impl Writer<'_> {
    pub(super) fn map(&mut self, map: &Place, change: Change<'_>) -> Result<(), DocError> {
        let current = self.doc.json(map).with_arrays();
        let stored = Stored {
            current: fields(&current),
            seen: fields(change.seen),
        };
        let mut edits = Vec::new();
        // Fields are carried over first, while the old tag is still there.
        for mut edit in fields::edits(self.method, &stored, change.old, change.new) {
            // The draft has not read the stored value. Carrying or patching that would leave no readable one.
            if !self.rejected.is_empty() && self.rejected.contains(&map.entry(Key::Name(edit.key)))
            {
                edit.replaces = true;
                edit.carried = None;
            }
            if !self.carry_over(map, &edit)? {
                edits.push(edit);
            }
        }
        for (edit, stamp) in edits.iter().zip(self.stamps(map, &edits)) {
            let entry = map.entry(Key::Name(edit.key));
            let shape = match self.doc.held(&entry) {
                Some(Held::Container(shape)) => Some(shape),
                _ => None,
            };
            let Some(value) = edit.target(shape.is_some()) else {
                self.doc.remove(self.now, map, Key::Name(edit.key))?;
                continue;
            };
            let absent = Value::default();
            let change = Change {
                seen: stored.seen.get(edit.key).copied().unwrap_or_default(),
                old: edit.old.as_deref().unwrap_or(&absent),
                new: change.new.part(value),
            };
            if !edit.replaces || self.updates_template() {
                self.entry(map, &entry, change, stamp)?;
            } else if let Some(shape) = shape.filter(|&shape| outlasts_switch(shape, value)) {
                self.switch_container(&entry, shape, change, stamp)?;
            } else {
                self.create(
                    map,
                    &entry,
                    Change {
                        old: &absent,
                        ..change
                    },
                    stamp,
                )?;
            }
        }
        if edits
            .iter()
            .any(|edit| edit.replaces && edit.variant.is_some())
        {
            for entry in self.doc.leftovers(map) {
                self.doc
                    .delete_under(self.now, map.path.as_ref(), &entry, ALL)?;
            }
        }
        Ok(())
    }

    /// Keeps a field through a switch of variant. Returns `false` if the field has to be written.
    fn carry_over(&mut self, map: &Place, edit: &FieldEdit<'_>) -> Result<bool, DocError> {
        let (Some(shared_by), Some((tag, _))) = (edit.carried, edit.variant) else {
            return Ok(false);
        };
        // Every release has to derive the same events from a template.
        if self.doc.is_template {
            return Ok(false);
        }
        let entry = map.entry(Key::Name(edit.key));
        // A concurrent switch to a variant without the field would empty the container, even if that switch loses.
        if shared_by == SharedBy::Some && matches!(self.doc.held(&entry), Some(Held::Container(_)))
        {
            return Ok(false);
        }
        self.doc.carry_field(&entry, &map.entry(Key::Name(tag)))
    }

    /// Whether this is `update` in a template. It keeps the events of version 0.4.0, because they decide the ID of the
    /// template.
    fn updates_template(&self) -> bool {
        self.method == Method::Update && self.doc.is_template
    }

    /// See [`variants`](super::variants). All are taken before a tag is written.
    fn stamps(&self, map: &Place, edits: &[FieldEdit<'_>]) -> Vec<Option<Stamp>> {
        let stamp_of = |edit: &FieldEdit<'_>| {
            let (tag, index) = edit.variant.filter(|_| !self.updates_template())?;
            let stamp =
                self.doc
                    .tag_stamp(self.now, &map.entry(Key::Name(tag)), index, edit.replaces);
            Some(if tag == edit.key {
                stamp
            } else {
                field_stamp(self.now, stamp)
            })
        };
        edits.iter().map(stamp_of).collect()
    }

    /// Hands a container over to another variant.
    fn switch_container(
        &mut self,
        entry: &Path,
        shape: Shape,
        change: Change<'_>,
        stamp: Option<Stamp>,
    ) -> Result<(), DocError> {
        // The new write outlasts a concurrent switch to a variant that lacks the field.
        let stamp = stamp.unwrap_or(Stamp {
            time: self.now,
            logical: 0,
        });
        self.doc
            .write_stamped(entry, Held::Container(shape), stamp)?;
        let old = &Value::new(change.seen, Form::default());
        let place = Place::in_entry(entry, shape);
        self.container(&place, self.seen.get(entry), Change { old, ..change })
            .map(drop)
    }

    /// Writes one field or item.
    fn entry(
        &mut self,
        outer: &Place,
        entry: &Path,
        change: Change<'_>,
        stamp: Option<Stamp>,
    ) -> Result<(), DocError> {
        let Change { old, new, .. } = change;
        let seen = self.seen.get(entry);
        let held = self.doc.held(entry);
        // Writing a whole struct also stores the fields that were filled in by their defaults.
        let is_complete = match self.method {
            Method::Update => true,
            Method::Store => held.is_some() && !old.is_object() && old.kind != Kind::Sequence,
        };
        if is_complete && old.json == new.value.json {
            return Ok(());
        }
        // A deletion wins over an edit inside the container, as it does if the two are concurrent.
        if seen.is_some_and(|seen| held != Some(Held::Container(seen.shape)))
            && new.value.continues(old)
            // Bytes replace the list that stood for them while they were empty, so they are no edit inside it.
            && new.value.kind != Kind::Bytes
        {
            return Ok(());
        }
        match held {
            Some(Held::Container(shape)) if outer.can_nest() => {
                let inner = Place::in_entry(entry, shape);
                if self.container(&inner, seen, change)? {
                    return Ok(());
                }
            }
            Some(Held::Json(current)) if is_composite(current) || is_composite(change.seen) => {
                let patched = plain::patch(self.method, [current, change.seen], old, new);
                if self.method == Method::Store && self.shape_for(outer, new, stamp).is_some() {
                    let old = &Value::default();
                    let value = new.value.extended(&patched);
                    return self.create(
                        outer,
                        entry,
                        Change {
                            seen: "",
                            old,
                            new: new.with(&value),
                        },
                        stamp,
                    );
                }
                return if patched == current {
                    Ok(())
                } else {
                    self.hold(entry, Held::Json(&patched), stamp)
                };
            }
            Some(Held::Bytes(_)) => {
                if let Ok(bytes) = from_str::<Vec<u8>>(&new.value.json) {
                    return self.hold(entry, Held::Bytes(&bytes), stamp);
                }
            }
            _ => {}
        }
        self.create(outer, entry, change, stamp)
    }

    /// Stores a value in place of whatever an entry holds.
    fn create(
        &mut self,
        outer: &Place,
        entry: &Path,
        change: Change<'_>,
        stamp: Option<Stamp>,
    ) -> Result<(), DocError> {
        let value = change.new.value;
        let shape = self.shape_for(outer, change.new, stamp);
        let bytes = self.bytes_of(value);
        self.hold(entry, held(shape, bytes.as_deref(), value), stamp)?;
        self.fill(entry, shape, change)
    }

    /// Fills a new container. `change.old` has the defaults that were read in its absence.
    fn fill(
        &mut self,
        entry: &Path,
        shape: Option<Shape>,
        change: Change<'_>,
    ) -> Result<(), DocError> {
        let Some(place) = shape.map(|shape| Place::in_entry(entry, shape)) else {
            return Ok(());
        };
        let Change { old, new, .. } = change;
        let absent = &Value::default();
        if place.shape == Shape::List {
            let has_defaults =
                change.seen.is_empty() && old.kind == Kind::Sequence && !self.updates_template();
            let old = if has_defaults { old } else { absent };
            self.insert_defaults(&place, new.with(old))?;
            return self.list(&place, None, Change { seen: "", old, new });
        }
        let defaults = old.by_key();
        let is_default = |value: &Value| {
            defaults
                .get(&*value.key)
                .is_some_and(|it| it.json == value.json)
        };
        let stored = Stored::default();
        let edits = fields::edits(self.method, &stored, absent, new);
        for (edit, stamp) in edits.iter().zip(self.stamps(&place, &edits)) {
            let Some(value) = edit.target(true) else {
                continue;
            };
            let now = self.now;
            if is_default(value) && !self.updates_template() {
                // Each user who stored these items would bring back those that another removes.
                if value.kind == Kind::Sequence
                    && !value.parts.is_empty()
                    && new.ignores(edit.key, &value.json)
                {
                    continue;
                }
                // An unchanged default loses to any concurrent write.
                self.now = Micros::ZERO;
            }
            let old = defaults.get(edit.key).copied().unwrap_or(absent);
            let change = Change {
                seen: "",
                old,
                new: new.part(value),
            };
            self.create(&place, &place.entry(Key::Name(edit.key)), change, stamp)?;
            self.now = now;
        }
        Ok(())
    }

    /// Every replica gives the items of a default the same IDs, so that they appear once.
    fn insert_defaults(&mut self, list: &Place, default: Site<'_>) -> Result<(), DocError> {
        let shared = Positions::new(hash(default.value.json.as_bytes()));
        let own_positions = self.doc.positions.replace(shared);
        let now = self.now;
        // An unchanged default loses to any concurrent write.
        self.now = Micros::ZERO;
        let mut items = default.value.parts.iter().enumerate();
        let result =
            items.try_for_each(|(index, item)| self.insert(list, index, default.part(item)));
        self.doc.positions = own_positions;
        self.now = now;
        result
    }

    fn hold(&mut self, entry: &Path, held: Held<'_>, stamp: Option<Stamp>) -> Result<(), DocError> {
        match stamp {
            Some(stamp) => self.doc.hold_stamped(self.now, entry, held, stamp),
            None => self.doc.hold(self.now, entry, held),
        }
    }

    /// The container for a new value, unless it is a plain one.
    fn shape_for(&self, outer: &Place, new: Site<'_>, stamp: Option<Stamp>) -> Option<Shape> {
        let value = new.value;
        // Replicas that create a container under one key share it, which would mix two variants.
        let may_mix = stamp.is_some() || value.kind == Kind::Variant;
        match value.kind {
            _ if !outer.can_nest() || may_mix && !(self.is_in_new_item && self.creates_lists) => {
                None
            }
            Kind::Map | Kind::Struct | Kind::Variant => Some(Shape::Map),
            // Every release has to derive the same events from a template.
            Kind::Sequence if !self.doc.is_template && new.is_numbers() => None,
            Kind::Sequence if self.creates_lists => Some(Shape::List),
            _ => None,
        }
    }

    fn bytes_of(&self, value: &Value) -> Option<Vec<u8>> {
        (value.kind == Kind::Bytes && self.creates_lists).then(|| from_str(&value.json).ok())?
    }

    /// Edits a container in place. Returns `false` if its kind cannot hold the new value.
    fn container(
        &mut self,
        place: &Place,
        seen: Option<&Seen>,
        change: Change<'_>,
    ) -> Result<bool, DocError> {
        let now = self.now;
        let value = change.new.value;
        let old = &*change.old.json;
        let new = &*value.json;
        let written = match place.shape {
            Shape::Map => {
                let is_other = value.kind == Kind::Variant
                    && self
                        .doc
                        .get(place, Key::Name(&value.parts[0].key))
                        .is_none();
                (value.is_object() && !is_other).then(|| self.map(place, change))
            }
            // An empty `Vec` does not show that it is for bytes.
            Shape::List if self.doc.is_empty(place) && self.bytes_of(value).is_some() => None,
            Shape::List
                if [value.kind, change.old.kind].contains(&Kind::Bytes) && new.starts_with('[') =>
            {
                let [old, new] = &[old, new].map(|json| Value::new(json, Form::default()));
                Some(self.list(
                    place,
                    seen,
                    Change {
                        old,
                        new: change.new.with(new),
                        ..change
                    },
                ))
            }
            Shape::List => new.starts_with('[').then(|| self.list(place, seen, change)),
            Shape::Set => from_str(new)
                .ok()
                .map(|new| self.set(place, &from_str(old).unwrap_or_default(), &new)),
            Shape::Counter => integer(new).map(|new| {
                let amount = new.saturating_sub(integer(old).unwrap_or(0));
                self.doc.increment(
                    now,
                    place,
                    amount.try_into().map_err(|_| DocError::Overflow)?,
                )
            }),
            Shape::Flag => new
                .parse()
                .ok()
                .map(|is_up| self.doc.raise(now, place, is_up)),
            Shape::Text => from_str::<String>(new).ok().map(|new| {
                self.text(
                    place,
                    seen.map_or(Sequence::EMPTY, |seen| &seen.characters),
                    &new,
                )
            }),
        };
        Ok(written.transpose()?.is_some())
    }

    /// Edits a list in place. Items are addressed by ID, because other users' edits may have shifted the indices.
    fn list(
        &mut self,
        list: &Place,
        seen: Option<&Seen>,
        change: Change<'_>,
    ) -> Result<(), DocError> {
        let stored = elements(change.seen).unwrap_or_else(|| change.old.texts());
        let ids = self.item_ids(list, seen, &stored, change.new.pairing());
        let is_editable = |index, item: &str| {
            let held = ids
                .get(&index)
                .and_then(|id| self.doc.get(list, Key::Item(id)));
            match held {
                _ if item.starts_with('"') => held == Some(Held::Container(Shape::Text)),
                Some(Held::Container(Shape::Counter | Shape::Flag)) => true,
                // Every release has to derive the same events from a template.
                _ => self.doc.is_template,
            }
        };
        let keeps_text = |index, item: &str| {
            ids.get(&index)
                .is_some_and(|id| self.keeps_text(&list.entry(Key::Item(id)), stored[index], item))
        };
        let is_set = items::is_set(change.old, change.new);
        let edits = items::edits(
            &stored,
            change.old,
            change.new,
            is_set,
            &is_editable,
            &keeps_text,
        );
        for id in edits.removed.iter().filter_map(|index| ids.get(index)) {
            self.doc.remove(self.now, list, Key::Item(id))?;
        }
        // The index after the previous item of the draft, where an inserted or moved item goes.
        let mut next = 0;
        for (item, source) in change.new.value.parts.iter().zip(edits.sources) {
            let new = change.new.part(item);
            let place = source.as_ref().and_then(|source| {
                let id = ids.get(&source.index)?;
                Some((id, self.doc.index_of(list, id)?))
            });
            match (source, place) {
                (Some(source), Some((id, from))) => {
                    let to = if source.is_moved {
                        // An item that leaves an earlier index shifts its target down by one.
                        next - usize::from(from < next)
                    } else {
                        from
                    };
                    self.doc.shift(self.now, list, from, to)?;
                    let change = Change {
                        seen: stored[source.index],
                        old: source.old,
                        new,
                    };
                    self.entry(list, &list.entry(Key::Item(id)), change, None)?;
                    next = to + 1;
                }
                // Someone else has removed the item since. That wins over an edit inside it, but not over a write.
                (Some(source), None) if !source.is_overwritten_by(item) => {}
                _ => {
                    self.insert(list, next, new)?;
                    next += 1;
                }
            }
        }
        Ok(())
    }

    /// Whether a field of the item in an entry was read from a text, and `new` keeps more than half of that text.
    fn keeps_text(&self, entry: &Path, old: &str, new: &str) -> bool {
        let item = Place::in_entry(entry, Shape::Map);
        let new = fields(new);
        fields(old).into_iter().any(|(key, old)| {
            let seen = self.seen.get(&item.entry(Key::Name(&key)));
            if seen.is_some_and(|seen| seen.shape == Shape::Text)
                && let Ok(old) = from_str::<String>(old)
                && let Some(Ok(new)) = new.get(&key).map(|new| from_str::<String>(new))
            {
                let removed: usize = splices(&old, &new).iter().map(|it| it.0.len()).sum();
                return 2 * removed < old.len();
            }
            false
        })
    }

    /// The IDs of the items that a draft has read, by index. The list may have been a plain array or a default then.
    fn item_ids(
        &self,
        list: &Place,
        seen: Option<&Seen>,
        stored: &[&str],
        pairing: Pairing,
    ) -> BTreeMap<usize, Vec<u8>> {
        if let Some(seen) = seen {
            return seen.items.iter().cloned().enumerate().collect();
        }
        let current = self.doc.json(list).with_arrays();
        items::follow(stored, &elements(&current).unwrap_or_default(), pairing)
            .into_iter()
            .filter_map(|(earlier, index)| Some((earlier, self.doc.item(list, index)?.into())))
            .collect()
    }

    fn insert(&mut self, list: &Place, index: usize, new: Site<'_>) -> Result<(), DocError> {
        let was_in_new_item = core::mem::replace(&mut self.is_in_new_item, true);
        let shape = self.shape_for(list, new, None);
        let bytes = self.bytes_of(new.value);
        let id = self.doc.insert(
            self.now,
            list,
            index,
            held(shape, bytes.as_deref(), new.value),
        )?;
        self.fill(
            &list.entry(Key::Item(&id)),
            shape,
            Change {
                seen: "",
                old: &Value::default(),
                new,
            },
        )?;
        self.is_in_new_item = was_in_new_item;
        Ok(())
    }

    fn set(
        &mut self,
        set: &Place,
        old: &BTreeSet<String>,
        new: &BTreeSet<String>,
    ) -> Result<(), DocError> {
        for element in old.difference(new) {
            self.doc.discard(self.now, set, element)?;
        }
        new.difference(old)
            .try_for_each(|element| self.doc.add(self.now, set, element))
    }

    /// Characters are addressed by position, so none is deleted that arrived after the read.
    fn text(&mut self, text: &Place, old: &Sequence, new: &str) -> Result<(), DocError> {
        for (range, inserted) in splices(&old.text(), new) {
            let [from, to] = [range.start, range.end].map(|offset| {
                let gap = old.index_of(offset).and_then(|index| old.seek(index));
                gap.expect("a splice starts and ends between characters")
            });
            let index = self
                .doc
                .cursor_index_utf16(text, &Cursor::at(old, from, Stick::Left));
            self.doc.keep(text)?;
            self.doc
                .insert_text_utf16(self.now, text, index, inserted)?;
            self.doc
                .delete_characters(self.now, &text.path, &old.range(from, to))?;
        }
        Ok(())
    }
}

fn held<'a>(shape: Option<Shape>, bytes: Option<&'a [u8]>, value: &'a Value) -> Held<'a> {
    shape
        .map(Held::Container)
        .or(bytes.map(Held::Bytes))
        .unwrap_or(Held::Json(&value.json))
}

fn is_composite(json: &str) -> bool {
    json.starts_with(['{', '['])
}

/// Whether a container holds a value of this type, whatever the old variant's users write into it.
fn outlasts_switch(shape: Shape, value: &Value) -> bool {
    match shape {
        Shape::Text => value.kind == Kind::Scalar && value.json.starts_with('"'),
        Shape::Counter => integer(&value.json).is_some(),
        Shape::Flag => value.json.parse::<bool>().is_ok(),
        Shape::Set => from_str::<Vec<String>>(&value.json).is_ok(),
        Shape::Map | Shape::List => false,
    }
}

/// A counter may have been read into a float.
fn integer(json: &str) -> Option<i128> {
    json.trim_suffix(".0").parse().ok()
}
