//! Decides which keys of a stored object an update changes, for maps and for plain values alike.

use alloc::borrow::Cow;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use super::Method;
use super::diff::{Fields, object};
use super::probe::{SharedBy, Site, Tagged};
use super::value::Value;
use crate::doc::containers::survey::Kind;

/// Gives the variants of a nested enum their own indices, which order switches at the same time.
const NESTED_STRIDE: usize = 11;

/// The change of one stored key.
pub(super) struct FieldEdit<'a> {
    pub(super) key: &'a str,
    pub(super) old: Option<Cow<'a, Value>>,
    /// `None` deletes the key.
    pub(super) new: Option<Cow<'a, Value>>,
    /// Whether nothing of the stored value may stay, because it belongs to another variant.
    pub(super) replaces: bool,
    /// Set if a switch of variant changes neither the value nor the type of the field, so that other edits can stay.
    pub(super) carried: Option<SharedBy>,
    /// For a tag, and a field that several variants have: the tag's key, and the index of the variant.
    pub(super) variant: Option<(&'a str, usize)>,
}

/// An object in the document, now and when the draft was read.
#[derive(Default)]
pub(super) struct Stored<'a> {
    pub(super) current: Fields<'a>,
    pub(super) seen: Fields<'a>,
}

/// An enum with `#[serde(tag)]` among the fields of an object.
struct Enum<'a> {
    /// Its own tag, and those of the enums that are nested in its variant.
    tags: Vec<&'a str>,
    variant: Rc<Tagged>,
}

/// The edits that turn `old` into `new`. Those of a new object are in the order of their keys.
pub(super) fn edits<'a>(
    method: Method,
    stored: &'a Stored<'_>,
    old: &'a Value,
    new: Site<'a>,
) -> Vec<FieldEdit<'a>> {
    let olds = old.by_key();
    let update = new.value.by_key();
    let [old_enums, new_enums] = [new.with(old), new].map(enums);
    let is_same =
        |key: &str| olds.get(key).map(|it| &it.json) == update.get(key).map(|it| &it.json);
    let (mut edits, unknown) = unknown_keys(stored, new.with(old), new);
    let removed = olds.iter().filter(|(key, _)| !update.contains_key(*key));
    for (&key, &field) in update.iter().chain(removed) {
        let owner = new_enums.iter().chain(&old_enums).find(|it| it.has(key));
        let tags = || owner.into_iter().flat_map(|it| it.tags.iter().copied());
        // The draft switches the variant of the enum that this key belongs to.
        let switches = tags().any(|tag| !is_same(tag));
        // Someone else has switched the variant, which wins over an edit of a field that it has not carried over.
        let is_outdated = tags().any(|tag| {
            let current = stored.current.get(tag).copied();
            current != stored.seen.get(tag).copied()
                && current != update.get(tag).map(|it| &*it.json)
        });
        // `update` writes only the fields that the draft has changed, and `store` considers them all.
        let is_due = !is_same(key) || method != Method::Update;
        let shared_by = || match owner?.tags[..] {
            [tag] if tag != key && stored.current.contains_key(key) => {
                new.shared_by(update.get(tag)?, update.get(key)?)
            }
            _ => None,
        };
        // The other variant may validate the field, and reject this edit.
        let is_carried = || {
            stored.current.get(key) == stored.seen.get(key)
                && shared_by().is_some()
                && new.accepts(&stored.current_with(key, &field.json))
        };
        if !switches && (!is_due || is_outdated && !is_carried()) {
            continue;
        }
        let site = if update.contains_key(key) {
            new
        } else {
            new.with(old)
        };
        // If the field is stored under one of its aliases, the edit goes to that key, and the field's own is removed.
        let alias = unknown
            .iter()
            .take_while(|_| field.is_field())
            .find(|other| site.is_alias(other, field));
        if alias.is_some() {
            edits.push(FieldEdit::removal(key));
        }
        let stored_key = alias.map_or(key, |alias| alias);
        let version = |side: &BTreeMap<&str, &'a Value>| match side.get(key) {
            Some(&value) => Some(Cow::Borrowed(value)),
            None if switches || !old.is_object() => None,
            None => site.skipped(field).map(Cow::Owned),
        };
        // A merge can leave two variants of a flattened enum, of which only one was read.
        let is_unread = new.value.kind == Kind::Map
            && field.is_field()
            && !olds.contains_key(key)
            && stored.seen.contains_key(key)
            && old.is_object()
            && new.with(old).ignores(key, &field.json);
        // No probe shows that a type validates its contents. A concurrent edit could then make the struct unreadable.
        let keeps_type = olds.get(key).map(|it| it.type_name) == Some(field.type_name);
        edits.push(FieldEdit {
            key: stored_key,
            old: version(&olds),
            new: version(&update),
            replaces: switches || is_unread,
            carried: (switches && is_same(key) && keeps_type && stored.can_carry(key, new))
                .then(shared_by)
                .flatten(),
            variant: owner
                .filter(|it| it.variant.fields.get(key) != Some(&false))
                .map(|it| (it.tags[0], it.variant.index)),
        });
    }
    edits
}

/// Returns the removals of keys that another variant has left and the new one would read, and the other unknown keys.
fn unknown_keys<'a>(
    stored: &'a Stored<'_>,
    old: Site<'_>,
    new: Site<'_>,
) -> (Vec<FieldEdit<'a>>, Vec<&'a str>) {
    let known: BTreeSet<_> = old
        .value
        .parts
        .iter()
        .chain(&new.value.parts)
        .map(|it| &it.key)
        .collect();
    let may_switch = !old.value.outline().eq(new.value.outline()) && old.value.is_object();
    let mut removals = Vec::new();
    let mut others = Vec::new();
    for (key, json) in stored
        .current
        .iter()
        .filter(|(key, _)| !known.contains(key))
    {
        let is_alias = || new.value.fields().any(|field| new.is_alias(key, field));
        // One answer covers a key that the type does not know, whatever its value in each item of a list.
        let is_unknown = || ["0", "[[]]"].iter().all(|json| new.ignores(key, json));
        // A type that rejects its own value gives no answer, which must not cost a key.
        let is_read = || !new.ignores(key, json) && new.accepts(&new.value.json);
        if may_switch && !is_unknown() && old.ignores(key, json) && is_read() && !is_alias() {
            removals.push(FieldEdit::removal(key));
        } else {
            others.push(&**key);
        }
    }
    (removals, others)
}

fn enums(site: Site<'_>) -> Vec<Enum<'_>> {
    let mut enums = Vec::<Enum<'_>>::new();
    for tag in site.value.fields() {
        let Some(variant) = site.tagged(tag) else {
            continue;
        };
        // Without `flatten`, a second enum is the content of the first. The two must win or lose a merge together.
        if let Some(outer) = enums
            .first_mut()
            .filter(|_| site.value.kind == Kind::Struct)
        {
            outer.tags.push(&tag.key);
            let joined = Rc::make_mut(&mut outer.variant);
            joined.index += NESTED_STRIDE * variant.index;
            joined
                .fields
                .extend(variant.fields.keys().map(|key| (key.clone(), true)));
        } else {
            let tags = Vec::from([&*tag.key]);
            enums.push(Enum { tags, variant });
        }
    }
    enums
}

impl Stored<'_> {
    /// Whether the new variant accepts the value that has arrived under a key since the read, if any has.
    fn can_carry(&self, key: &str, new: Site<'_>) -> bool {
        let arrived = self
            .current
            .get(key)
            .filter(|&it| Some(it) != self.seen.get(key));
        arrived.is_none_or(|&arrived| {
            new.accepts(&object(new.value.parts.iter().map(|part| {
                let json = if part.key == key { arrived } else { &part.json };
                (part.key.clone(), String::from(json))
            })))
        })
    }

    /// The JSON of the current object, with another value under one of its keys.
    fn current_with(&self, key: &str, json: &str) -> String {
        object(self.current.iter().map(|(name, &stored)| {
            let value = if name == key { json } else { stored };
            (name.clone(), String::from(value))
        }))
    }
}

impl Enum<'_> {
    fn has(&self, key: &str) -> bool {
        self.tags.contains(&key) || self.variant.fields.contains_key(key)
    }
}

impl<'a> FieldEdit<'a> {
    fn removal(key: &'a str) -> Self {
        Self {
            key,
            old: None,
            new: None,
            replaces: true,
            carried: None,
            variant: None,
        }
    }

    /// The value to store. A skipped field is stored only where it can hold other users' edits.
    pub(super) fn target(&self, is_container: bool) -> Option<&Value> {
        match self.new.as_ref()? {
            Cow::Owned(skipped)
                if !is_container && matches!(skipped.kind, Kind::Scalar | Kind::Bytes) =>
            {
                None
            }
            value => Some(value),
        }
    }
}
