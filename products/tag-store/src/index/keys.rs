//! The numbers by which the index knows the objects. A query combines numbers, and looks up only its result's keys.
//!
//! An entry of the set by key is the key as a path segment, followed by the number.

use alloc::vec;
use alloc::vec::Vec;

use quorate_crdt::PathRef;
use quorate_replica::internal::keyspace::{after_key, object_at};

use super::byte_set::ByteSet;
use super::key_table::KeyTable;

/// The number of an object. It is below 2³¹, and is stored in big-endian order.
pub(super) type Object = u32;

#[derive(Clone, Debug, Default)]
pub(super) struct Keys {
    by_key: ByteSet,
    /// A deleted object has an empty key.
    by_number: KeyTable,
    /// The numbers of deleted objects. They are reused, so that an [`ObjectSet`] stays small.
    free: ByteSet,
    len: Object,
    /// The entry of `by_key` that was inserted last, or nothing. An object's tags usually arrive together.
    recent: Vec<u8>,
}

/// Numbers the objects of a store in the order of their keys.
#[derive(Default)]
pub(super) struct KeysBuilder<'a> {
    keys: Keys,
    last: Option<PathRef<'a>>,
}

/// A set of objects that takes time in proportion to its own size to build, and not to that of the store.
pub(super) enum ObjectSet<'a> {
    Sorted(&'a [Object]),
    /// One bit for each number up to the highest.
    Bits(Vec<u64>),
}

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
            self.free.remove(&object.to_be_bytes());
            self.add(path, object);
            object
        })
    }

    fn add(&mut self, path: PathRef<'_>, object: Object) {
        self.recent = entry(path, object);
        self.by_key.insert(&self.recent);
        self.by_number.set(
            object as usize,
            &path.only().expect("the path of an object"),
        );
        self.len += 1;
    }

    pub(super) fn remove(&mut self, path: PathRef<'_>) {
        if let Some(object) = self.by_key.get(path.as_bytes(), last_object) {
            self.free.insert(&object.to_be_bytes());
            self.by_key.remove(&entry(path, object));
            self.by_number.set(object as usize, &[]);
            self.recent.clear();
            self.len -= 1;
        }
    }

    pub(super) fn key(&self, object: Object) -> &[u8] {
        self.by_number.get(object as usize)
    }

    /// Visits the objects after the key `after`, in the order of their keys, while `visit` returns `true`.
    pub(super) fn visit(&self, after: Option<&[u8]>, mut visit: impl FnMut(Object) -> bool) {
        let path = after.map(after_key);
        let low = path.as_ref().map_or(&[][..], |path| path.as_bytes());
        self.by_key
            .visit(low, None, |entry| visit(last_object(entry)));
    }
}

impl<'a> KeysBuilder<'a> {
    /// Returns the number of the object in which a path lies. For a reserved key, that has no meaning.
    pub(super) fn add(&mut self, path: PathRef<'a>) -> Object {
        if !self.last.is_some_and(|last| path.is_under(last))
            && let Some(object) = object_at(path)
        {
            self.keys.add(object, self.keys.len);
            self.last = Some(object);
        }
        self.keys.len.saturating_sub(1)
    }

    pub(super) fn finish(self) -> Keys {
        self.keys
    }
}

impl<'a> ObjectSet<'a> {
    pub(super) fn of(sorted: &'a [Object]) -> Self {
        let len = sorted.last().map_or(0, |&last| last as usize / 64 + 1);
        if len / 16 > sorted.len() {
            return Self::Sorted(sorted);
        }
        let mut words = vec![0; len];
        for &object in sorted {
            words[object as usize / 64] |= 1 << (object % 64);
        }
        Self::Bits(words)
    }

    #[inline]
    pub(super) fn contains(&self, object: Object) -> bool {
        match self {
            Self::Sorted(objects) => objects.binary_search(&object).is_ok(),
            Self::Bits(words) => words
                .get(object as usize / 64)
                .is_some_and(|word| word >> (object % 64) & 1 == 1),
        }
    }
}

/// The number with which an entry ends.
pub(super) fn last_object(entry: &[u8]) -> Object {
    Object::from_be_bytes(*entry.last_chunk().expect("an object's number"))
}

fn entry(path: PathRef<'_>, object: Object) -> Vec<u8> {
    [path.as_bytes(), &object.to_be_bytes()].concat()
}
