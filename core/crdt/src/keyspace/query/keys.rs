//! The numbers by which the index knows the objects. A query combines numbers, and looks up only its result's keys.
//!
//! ```text
//! by key: key as a path segment, number          by number: number, key as a path segment
//! ```

use alloc::vec;
use alloc::vec::Vec;

use super::byte_set::{Builder, ByteSet};
use crate::PathRef;
use crate::keyspace::paths;
use crate::keyspace::place::object_at;

/// The number of an object. It is below 2³¹, and is stored in big-endian order.
pub(super) type Object = u32;

#[derive(Clone, Debug, Default)]
pub(super) struct Keys {
    by_key: ByteSet,
    by_number: ByteSet,
    /// The numbers of deleted objects. They are reused, so that an [`ObjectSet`] stays small.
    free: ByteSet,
    len: Object,
    /// The entry of `by_key` that was inserted last, or nothing. An object's tags usually arrive together.
    recent: Vec<u8>,
}

/// Numbers the objects of a store in the order of their keys.
#[derive(Default)]
pub(super) struct KeysBuilder<'a> {
    by_key: Builder,
    by_number: Builder,
    last: Option<PathRef<'a>>,
    len: Object,
}

/// One bit for each object.
pub(super) struct ObjectSet(Vec<u64>);

impl Keys {
    pub(super) fn len(&self) -> usize {
        self.len as usize
    }

    /// Returns the number of the object at a path, which is new if it had none.
    pub(super) fn insert(&mut self, path: PathRef<'_>) -> Object {
        if self.recent.starts_with(path.as_bytes()) {
            return last_object(&self.recent);
        }
        let known = self.by_key.get(path.as_bytes(), last_object);
        known.unwrap_or_else(|| {
            let object = self.free.get(&[], last_object).unwrap_or(self.len);
            let (by_key, by_number) = entries(path, object);
            self.free.remove(&object.to_be_bytes());
            self.by_key.insert(&by_key);
            self.by_number.insert(&by_number);
            self.recent = by_key;
            self.len += 1;
            object
        })
    }

    pub(super) fn remove(&mut self, path: PathRef<'_>) {
        if let Some(object) = self.by_key.get(path.as_bytes(), last_object) {
            let (by_key, by_number) = entries(path, object);
            self.free.insert(&object.to_be_bytes());
            self.by_key.remove(&by_key);
            self.by_number.remove(&by_number);
            self.recent.clear();
            self.len -= 1;
        }
    }

    pub(super) fn key(&self, object: Object) -> Vec<u8> {
        self.by_number
            .get(&object.to_be_bytes(), first_segment)
            .unwrap_or_default()
    }

    /// Returns the first `limit` keys after `after` whose objects are wanted. The limit is not zero.
    pub(super) fn page(
        &self,
        after: Option<&[u8]>,
        limit: usize,
        mut is_wanted: impl FnMut(Object) -> bool,
    ) -> Vec<Vec<u8>> {
        let low = after.map(paths::after);
        let mut keys = Vec::new();
        self.by_key.visit(
            low.as_ref().map_or(&[], |low| low.as_bytes()),
            None,
            |entry| {
                if is_wanted(last_object(entry)) {
                    keys.push(first_segment(entry));
                }
                keys.len() < limit
            },
        );
        keys
    }
}

impl<'a> KeysBuilder<'a> {
    /// Returns the number of the object in which a path lies. For a reserved key, that has no meaning.
    pub(super) fn add(&mut self, path: PathRef<'a>) -> Object {
        if !self.last.is_some_and(|last| path.is_under(last))
            && let Some(object) = object_at(path)
        {
            let (by_key, by_number) = entries(object, self.len);
            self.by_key.push(&by_key);
            self.by_number.push(&by_number);
            self.last = Some(object);
            self.len += 1;
        }
        self.len.saturating_sub(1)
    }

    pub(super) fn finish(self) -> Keys {
        Keys {
            by_key: self.by_key.finish(),
            by_number: self.by_number.finish(),
            len: self.len,
            ..Keys::default()
        }
    }
}

impl ObjectSet {
    pub(super) fn of(sorted: &[Object]) -> Self {
        let mut words = vec![0; sorted.last().map_or(0, |&last| last as usize / 64 + 1)];
        for &object in sorted {
            words[object as usize / 64] |= 1 << (object % 64);
        }
        Self(words)
    }

    #[inline]
    pub(super) fn contains(&self, object: Object) -> bool {
        self.0
            .get(object as usize / 64)
            .is_some_and(|word| word >> (object % 64) & 1 == 1)
    }
}

/// The number with which an entry ends.
pub(super) fn last_object(entry: &[u8]) -> Object {
    Object::from_be_bytes(*entry.last_chunk().expect("an object's number"))
}

fn first_segment(entry: &[u8]) -> Vec<u8> {
    PathRef::trusted(entry)
        .take_segment()
        .expect("a path segment")
        .into_owned()
}

fn entries(path: PathRef<'_>, object: Object) -> (Vec<u8>, Vec<u8>) {
    let (key, number) = (path.as_bytes(), &object.to_be_bytes()[..]);
    ([key, number].concat(), [number, key].concat())
}
