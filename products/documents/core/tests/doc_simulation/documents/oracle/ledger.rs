//! The record of all changes in a run, and the view of a document in its terms.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::ops::RangeInclusive;

use quorate::Micros;
use quorate::crdt::doc::{Doc, Place, Shape};
use quorate::crdt::{Dot, Path, PathRef, ReplicaId, Replicated, VersionVector};

use super::marks::Intent;
use super::write::{Content, EntryId, Write};
use super::{Property, Verdict, Violation};

pub(super) type ChangeId = usize;
pub(super) type WriteId = usize;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Edit,
    /// An undo or a redo.
    Undo,
    /// Any other call. It must make no event.
    Other,
    Reconciliation,
}

/// The events that one call made.
pub(super) struct Change {
    pub(super) kind: Kind,
    pub(super) session: usize,
    pub(super) replica: ReplicaId,
    pub(super) counters: RangeInclusive<u64>,
    /// The version of its replica beforehand.
    pub(super) seen: VersionVector,
    pub(super) added: Vec<WriteId>,
    pub(super) removed: Vec<WriteId>,
    /// Whether another change has one of its dots.
    pub(super) is_contested: bool,
    /// Whether a reconciliation has dropped it from a version, and written its values again.
    pub(super) is_renamed: bool,
    /// A bit for each store that has acknowledged it, and whether a failover has excused them.
    pub(super) saved_in: u32,
    pub(super) is_lost_in_failover: bool,
}

/// A write and what became of it.
pub(super) struct Record {
    pub(super) write: Write,
    pub(super) change: ChangeId,
    pub(super) removed_by: Vec<ChangeId>,
    /// The other changes that have its dot.
    pub(super) rivals: Vec<ChangeId>,
    /// The rivals that made this very event again, with the same path, payload and time.
    pub(super) repeated_by: Vec<ChangeId>,
    /// The copies that a reconciliation kept in its place. An older deletion of one of them wins over it.
    pub(super) replaced_by: Vec<WriteId>,
    /// Its index in [`Ledger::copies`].
    pub(super) original: usize,
    /// Whether a replica removed it, and then reconciled, which dropped the tombstone.
    pub(super) has_lost_tombstone: bool,
    /// Whether a replica received it as removed, and skipped the tombstone because it had that dot already.
    pub(super) has_skipped_tombstone: bool,
}

#[derive(Default)]
pub(super) struct Ledger {
    pub(super) changes: Vec<Change>,
    pub(super) records: Vec<Record>,
    /// The writes that have one [identity](Write::identity). Undo and reconciliation make such copies.
    pub(super) copies: Vec<Vec<WriteId>>,
    pub(super) by_dot: BTreeMap<Dot, Vec<WriteId>>,
    pub(super) by_entry: BTreeMap<EntryId, Vec<WriteId>>,
    /// The writes directly in each nested container.
    pub(super) by_container: BTreeMap<(EntryId, Option<u8>), Vec<WriteId>>,
    /// The additions to each counter.
    pub(super) counters: BTreeMap<Path, Vec<WriteId>>,
    /// The marks of each text.
    pub(super) marks: BTreeMap<Path, Vec<WriteId>>,
    /// By the original of a mark.
    pub(super) intents: BTreeMap<usize, Intent>,
    /// What any replica has pruned.
    pub(super) pruned: VersionVector,
    pub(super) reuses_ids: bool,
    pub(super) has_reuse: bool,
    originals: BTreeMap<(Path, Vec<u8>), usize>,
    entries: BTreeMap<Path, EntryId>,
}

/// What a document has, at one moment.
#[derive(Clone, Default)]
pub(in super::super) struct View {
    pub(super) version: VersionVector,
    /// The pruning horizon.
    pub(super) horizon: VersionVector,
    /// By write: whether the document holds it.
    pub(super) held: Vec<bool>,
    /// What it shows for each counter.
    pub(super) counts: BTreeMap<Path, i128>,
    /// By change: whether the version has its first event, and its last.
    changes: Vec<(bool, bool)>,
}

impl View {
    pub(super) fn holds(&self, write: WriteId) -> bool {
        self.held.get(write) == Some(&true)
    }

    pub(super) fn writes(&self) -> impl Iterator<Item = WriteId> {
        (0..self.held.len()).filter(|&write| self.held[write])
    }

    pub(super) fn has_change(&self, change: ChangeId) -> bool {
        self.changes
            .get(change)
            .is_some_and(|&(_, has_last)| has_last)
    }

    /// Whether a replica has the first event of a change. Under a reused ID, it can lack the others.
    pub(super) fn has_part_of(&self, change: ChangeId) -> bool {
        self.changes
            .get(change)
            .is_some_and(|&(has_first, _)| has_first)
    }
}

impl Change {
    pub(super) fn first(&self) -> Dot {
        Dot::new(self.replica, *self.counters.start())
    }

    pub(super) fn last(&self) -> Dot {
        Dot::new(self.replica, *self.counters.end())
    }

    fn has(&self, dot: Dot) -> bool {
        self.replica == dot.replica && self.counters.contains(&dot.counter)
    }
}

impl Ledger {
    pub(super) fn write(&self, id: WriteId) -> &Write {
        &self.records[id].write
    }

    /// Adds a change, if a document has made events since it had the version `seen`.
    pub(super) fn add_change(
        &mut self,
        session: usize,
        kind: Kind,
        seen: &VersionVector,
        doc: &Doc,
    ) -> Option<ChangeId> {
        let replica = doc.store().replica();
        let counters = seen.get(replica) + 1..=doc.context().get(replica);
        (!counters.is_empty()).then_some(())?;
        let id = self.push_change(session, kind, replica, counters);
        self.changes[id].seen.clone_from(seen);
        Some(id)
    }

    pub(super) fn remove(&mut self, write: WriteId, change: ChangeId) {
        self.records[write].removed_by.push(change);
        self.changes[change].removed.push(write);
    }

    /// Identifies everything that a document holds. New writes must be from its `own` change.
    pub(super) fn read(&mut self, doc: &Doc, own: Option<ChangeId>) -> Verdict<View> {
        let mut ids = Vec::new();
        for live in doc.store().iter() {
            ids.push(self.identify((live.dot, live.at, live.path, live.payload), own)?);
        }
        for stored in doc.stored_characters() {
            let bytes = &mut [0; 4];
            let payload = stored.character.encode_utf8(bytes).as_bytes();
            ids.push(self.identify(
                (stored.dot, Micros::ZERO, stored.text.as_ref(), payload),
                own,
            )?);
        }
        let (version, mut held) = (doc.context().clone(), vec![false; self.records.len()]);
        self.pruned.join(doc.store().horizon());
        for id in ids {
            held[id] = true;
        }
        let has = |change: &Change| {
            (
                version.contains(change.first()),
                version.contains(change.last()),
            )
        };
        let count = |path: &Path| {
            let counter = Place::from_bytes(path.as_bytes(), Shape::Counter).expect("a counter");
            (path.clone(), doc.count(&counter))
        };
        Ok(View {
            counts: self.counters.keys().map(count).collect(),
            changes: self.changes.iter().map(has).collect(),
            horizon: doc.store().horizon().clone(),
            version,
            held,
        })
    }

    /// A write, its copies and the other writes with its dot, each with what a view has of it.
    pub(super) fn describe(&self, view: &View, id: WriteId) -> String {
        let state = |&other: &WriteId| {
            let Record {
                write,
                change,
                removed_by,
                rivals,
                ..
            } = &self.records[other];
            let state = match (view.holds(other), view.version.contains(write.dot)) {
                (true, _) => "held",
                (false, true) => "absent",
                (false, false) => "unseen",
            };
            let (arrived, others): (Vec<ChangeId>, Vec<ChangeId>) =
                removed_by.iter().partition(|&&it| view.has_part_of(it));
            let (dot, content) = (write.dot, write.content);
            format!(
                "\n    {dot} {content:?} of change {change} is {state}; removed by {arrived:?}, not yet by {others:?}; rivals {rivals:?}"
            )
        };
        let same_dot = self.by_dot[&self.write(id).dot]
            .iter()
            .filter(|&&other| other != id);
        let related = self.copies[self.records[id].original]
            .iter()
            .rev()
            .take(6)
            .chain(same_dot);
        format!(
            "{:?}{}",
            self.write(id),
            related.map(state).collect::<String>()
        )
    }

    pub(super) fn story(&self) -> String {
        let mut story = String::new();
        for (id, change) in self.changes.iter().enumerate() {
            let Change {
                kind,
                session,
                replica,
                counters,
                seen,
                ..
            } = change;
            let _ = writeln!(
                story,
                "{id}: {kind:?} by session {session} as {replica} {counters:?} after {seen}"
            );
            for (sign, writes) in [('-', &change.removed), ('+', &change.added)] {
                for &write in writes.iter().take(20) {
                    let _ = writeln!(story, "    {sign} {:?}", self.write(write));
                }
            }
        }
        story
    }

    fn identify(
        &mut self,
        (dot, time, path, payload): (Dot, Micros, PathRef<'_>, &[u8]),
        own: Option<ChangeId>,
    ) -> Verdict<WriteId> {
        let is_same = |&&id: &&WriteId| {
            let write = self.write(id);
            write.time == time && write.path.as_ref() == path && write.payload == payload
        };
        let own = own.filter(|&own| self.changes[own].has(dot));
        if let Some(&id) = self
            .by_dot
            .get(&dot)
            .and_then(|ids| ids.iter().find(is_same))
        {
            self.records[id].repeated_by.extend(own);
            return Ok(id);
        }
        let unknown = || Violation {
            property: Property::Merge,
            details: format!("no user wrote {dot} at {}: {payload:.40?}", path.to_path()),
        };
        let write = Write::parse((dot, time, path.to_path(), payload), &mut self.entries)
            .ok_or_else(unknown)?;
        let change = own
            .or_else(|| self.unobserved_author(&write))
            .ok_or_else(unknown)?;
        Ok(self.push_write(write, change))
    }

    /// The change of a write that the oracle could not see at its author.
    fn unobserved_author(&mut self, write: &Write) -> Option<ChangeId> {
        let is_copy = write.is_marker() || self.originals.contains_key(&write.identity());
        is_copy.then_some(())?;
        // Compacting records reconciles in a document of its own.
        let Dot { replica, counter } = write.dot;
        let is_new = !self.changes.iter().any(|change| change.has(write.dot));
        (self.has_reuse && is_new)
            .then(|| self.push_change(0, Kind::Reconciliation, replica, counter..=counter))
    }

    fn push_change(
        &mut self,
        session: usize,
        kind: Kind,
        replica: ReplicaId,
        counters: RangeInclusive<u64>,
    ) -> ChangeId {
        let (id, mut is_contested) = (self.changes.len(), false);
        for other in self
            .changes
            .iter_mut()
            .filter(|other| other.replica == replica)
        {
            if other.counters.start() <= counters.end() && counters.start() <= other.counters.end()
            {
                (other.is_contested, is_contested, self.has_reuse) = (true, true, true);
                for &write in &other.added {
                    if counters.contains(&self.records[write].write.dot.counter) {
                        self.records[write].rivals.push(id);
                    }
                }
            }
        }
        self.changes.push(Change {
            kind,
            session,
            replica,
            counters,
            seen: VersionVector::new(),
            added: Vec::new(),
            removed: Vec::new(),
            is_contested,
            is_renamed: false,
            saved_in: 0,
            is_lost_in_failover: false,
        });
        id
    }

    fn push_write(&mut self, write: Write, change: ChangeId) -> WriteId {
        let id = self.records.len();
        let original = *self
            .originals
            .entry(write.identity())
            .or_insert(self.copies.len());
        self.copies.resize(self.originals.len(), Vec::new());
        self.copies[original].push(id);
        self.by_dot.entry(write.dot).or_default().push(id);
        if let Some(entry) = write.entry {
            self.by_entry.entry(entry).or_default().push(id);
        }
        if let Some(&container) = write.enclosing.last() {
            self.by_container.entry(container).or_default().push(id);
        }
        if let Some(counter) = write.counter() {
            self.counters.entry(counter).or_default().push(id);
        }
        if write.content == Content::Mark {
            self.marks.entry(write.owner.clone()).or_default().push(id);
        }
        let mut rivals = Vec::new();
        if self.changes[change].is_contested {
            rivals.extend(
                (0..self.changes.len())
                    .filter(|&other| other != change && self.changes[other].has(write.dot)),
            );
        }
        self.changes[change].added.push(id);
        self.records.push(Record {
            write,
            change,
            removed_by: Vec::new(),
            rivals,
            repeated_by: Vec::new(),
            replaced_by: Vec::new(),
            original,
            has_lost_tombstone: false,
            has_skipped_tombstone: false,
        });
        id
    }
}
