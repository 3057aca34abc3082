//! Compares a document's derived indexes with a rebuild. Simulations call this after every step.

use alloc::vec::Vec;

use quorate_crdt::text::{Span, Spans, StoredCharacter};
use quorate_crdt::{Path, Store};

use super::Doc;

impl Doc {
    /// Checks the invariants of the document and its indexes, in about the time that loading it takes.
    ///
    /// # Panics
    ///
    /// Panics if one is broken, which is a bug in this crate.
    #[doc(hidden)]
    pub fn check_invariants(&self) {
        self.store.texts.check_invariants();
        check_dot_invariants(&self.store);
        self.cache.existing.check_invariants(&self.store);
        self.counters.check_invariants(&self.store);
        let (rebuilt, root) = (Self::of(self.store.clone()), Path::root());
        self.marks.check_invariants(&rebuilt.marks);
        let mut expected = rebuilt.lists.under(&root);
        for (path, list) in self.lists.under(&root) {
            list.check_invariants();
            let is_equal = |(other, items): (&Path, &super::Sequence)| {
                other == path && items.iter().eq(list.iter())
            };
            assert!(
                expected.next().is_some_and(is_equal),
                "the order of {path} is outdated"
            );
        }
        assert!(expected.next().is_none(), "a list has no order");
        let undone = self.undone.shown.under(&root);
        assert!(
            undone.eq(rebuilt.undone.shown.under(&root)),
            "the index of undone containers is outdated"
        );
    }

    /// Returns all characters in the store, including those in hidden texts and those that were restored twice.
    #[doc(hidden)]
    pub fn stored_characters(&self) -> Vec<StoredCharacter<'_>> {
        self.store.texts.stored_characters()
    }
}

fn check_dot_invariants(store: &Store) {
    let mut live: Vec<Span> = store.iter().map(|event| Span::of(event.dot)).collect();
    for (_, layers) in store.texts.under(&Path::root()) {
        live.extend(layers.spans());
    }
    let (live, duplicate) = Spans::with_duplicate(&live);
    assert_eq!(duplicate, None, "two live events have one dot");
    assert!(live.iter().all(|span| store.context().contains(span.end())));
    assert!(store.context().covers(store.horizon()));
    for tombstone in store.tombstones() {
        assert!(
            store.context().contains(tombstone.dot) && !store.horizon().contains(tombstone.dot)
        );
    }
}

#[cfg(test)]
mod tests {
    use quorate_base::{Micros, NodeId};
    use quorate_crdt::ReplicaId;

    use super::*;
    use crate::doc::{Held, Place, Shape};

    fn with_item(name: &str) -> (Doc, Place) {
        let (mut doc, list) = (
            Doc::new(ReplicaId::first(NodeId(1))),
            Place::new(name, Shape::List).unwrap(),
        );
        doc.insert(Micros(1), &list, 0, Held::Json("1")).unwrap();
        doc.check_invariants();
        (doc, list)
    }

    #[test]
    #[should_panic(expected = "is outdated")]
    fn an_item_that_the_store_lacks_breaks_the_invariants() {
        let (mut doc, list) = with_item("list");
        doc.lists
            .get_or_insert(list.path.as_ref())
            .place(b"a", Some(b"a"));
        doc.check_invariants();
    }
}
