//! A keyspace whose index is compared with a scan at every query.

use quorate_crdt::{Event, MergeReport, Store};
use quorate_replica::keyspace::Query;
use quorate_tag_store::keyspace::TagIndex;

use super::replica::{Index, Indexed};

/// A keyspace with its index.
pub type Objects = Indexed<TagIndex>;

impl Index for TagIndex {
    fn of(store: &Store) -> Self {
        Self::build(store)
    }

    fn follow_event(&mut self, store: &Store, event: &Event) {
        self.note_event(store, event);
    }

    fn follow_merge(&mut self, store: &Store, report: &MergeReport) {
        self.note_merge(store, report);
    }
}

impl Objects {
    /// What a scan finds, once it is checked that the index finds the same.
    pub fn find(&self, query: &Query) -> Vec<String> {
        let scanned = self.scan(query);
        let keys: Vec<&[u8]> = scanned.iter().map(String::as_bytes).collect();
        assert_eq!(self.index.find(&self.store, query), keys, "{query:?}");
        scanned
    }
}
