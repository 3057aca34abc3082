//! Listing the keys of a keyspace, and reading the tags of an object.

use alloc::vec::Vec;

use quorate_crdt::{Path, Store};

use super::kind::KeyKind;
use super::paths::{after_key, is_reserved, tag_path, value_path};
use super::place::fact_of;
use super::tags::{Fact, Schema, Tag, TagName, resolve};

/// The keys that start with these bytes. Every object is one jump.
pub(super) fn keys_under<'a>(
    store: &'a Store,
    prefix: &[u8],
) -> impl Iterator<Item = Vec<u8>> + use<'a> {
    let prefix = prefix.to_vec();
    let mut from = Path::of([&prefix]);
    let next = move || {
        let first = store.live_from(&from).next()?;
        let key = first.path.segments().next()?.into_owned();
        from = after_key(&key);
        key.starts_with(&prefix).then_some(key)
    };
    core::iter::from_fn(next).filter(|key| !is_reserved(key))
}

pub(super) fn facts_of(store: &Store, key: &[u8], name: &TagName) -> Vec<Fact> {
    let path = tag_path(key, name);
    store.live_at(&path).filter_map(Fact::of).collect()
}

/// An object's tag, with its concurrent writes resolved.
pub fn tag_of(store: &Store, key: &[u8], name: &TagName) -> Option<Tag> {
    let mut facts = facts_of(store, key, name);
    // A single write reads the same in every mode.
    if facts.len() <= 1 {
        return facts.pop().map(Tag::of_one);
    }
    resolve(facts, Schema::new(store).mode_of(name))
}

/// The names of an object's tags with what they amount to, by name.
pub(super) fn tags_of<'a>(
    store: &'a Store,
    key: &[u8],
) -> impl Iterator<Item = (TagName, Tag)> + use<'a> {
    let schema = Schema::new(store);
    let path = value_path(key, KeyKind::Tags);
    let mut facts = store
        .live_from(&path)
        .take_while(move |live| live.path.is_under(path.as_ref()));
    let mut next = facts.find_map(fact_of);
    core::iter::from_fn(move || {
        let (name, first) = next.take()?;
        let mut siblings = Vec::new();
        for (other, fact) in facts.by_ref().filter_map(fact_of) {
            if other != name {
                next = Some((other, fact));
                break;
            }
            siblings.push(fact);
        }
        // A single write reads the same in every mode.
        if siblings.is_empty() {
            return Some((name, Tag::of_one(first)));
        }
        let tag = resolve([first].into_iter().chain(siblings), schema.mode_of(&name))?;
        Some((name, tag))
    })
}
