//! The database that a cluster of servers shares.

use quorate::Micros;
use quorate::crdt::sync::shared::{Append, Cursor, Reply, Request, Row};
use quorate::crdt::sync::{Origin, StoreLayout, SyncedDoc};

use super::oracle::{Property, Verdict};

/// The rows of one document, each with its authors.
#[derive(Clone)]
pub(super) struct Database(Vec<(Row, Vec<u32>)>);

impl Database {
    pub(super) fn new() -> Self {
        let cursor = Cursor {
            number: 1,
            stamp: 1,
        };
        let bytes = SyncedDoc::new(0).full_update();
        Self(vec![(Row { cursor, bytes }, Vec::new())])
    }

    pub(super) fn head(&self) -> Cursor {
        self.0.last().expect("never empty").0.cursor
    }

    pub(super) fn perform(&mut self, request: &Request) -> Reply {
        match request {
            Request::Read(cursor) => {
                let rows = self.0.iter().map(|(row, _)| row);
                match self.find(*cursor) {
                    Some(index) => Reply::Tail(rows.skip(index + 1).cloned().collect()),
                    None => Reply::Whole(rows.cloned().collect()),
                }
            }
            Request::Append(append) => self.append(append).map_or(Reply::Retry, Reply::Appended),
        }
    }

    /// What the rows add up to.
    pub(super) fn contents(&self) -> Verdict<SyncedDoc> {
        let mut doc = SyncedDoc::new(0);
        let store = doc.attach_store(StoreLayout::Records);
        doc.begin();
        for (row, _) in &self.0 {
            let loaded = doc.load_records(Micros::ZERO, store, &[&row.bytes], Origin::NONE);
            Property::Durability.require(loaded.is_ok() && !doc.has_waiting_updates(), || {
                format!("row {} does not fit: {loaded:?}", row.cursor.number)
            })?;
        }
        Ok(doc)
    }

    pub(super) fn updates(&self) -> Vec<&[u8]> {
        self.0.iter().map(|(row, _)| &row.bytes[..]).collect()
    }

    fn find(&self, cursor: Cursor) -> Option<usize> {
        self.0.iter().position(|(row, _)| row.cursor == cursor)
    }

    fn append(&mut self, append: &Append) -> Option<u64> {
        let after = self.find(append.after)?;
        let mut unread = self.0[after + 1..].iter().flat_map(|(_, authors)| authors);
        if unread.any(|author| append.authors.contains(author)) {
            return None;
        }
        let cursor = Cursor {
            number: self.head().number + 1,
            stamp: append.stamp,
        };
        let bytes = append.bytes.clone();
        self.0.push((Row { cursor, bytes }, append.authors.clone()));
        if let Some(snapshot) = &append.snapshot {
            self.0[after].0.bytes.clone_from(snapshot);
            self.0.drain(..after);
        }
        Some(cursor.number)
    }
}
