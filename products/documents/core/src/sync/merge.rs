//! Merging updates in any order, and answering versions.

use alloc::vec;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::Kind;
use quorate_crdt::{
    AnswerError, ApplyError, Delta, FullState, Replicated, Store, Update, VersionVector,
};

use super::event::Source;
use super::message::{Received, event_weight};
use super::pending::Pending;
use super::{Origin, SyncError, SyncedDoc};
use crate::doc::decode_store;

/// The most that a byte of a text event adds to the size of a store.
const TEXT_EXPANSION: usize = 64;

/// The metadata that any update may have, on top of three times the document's size. See [`has_more_metadata`].
const METADATA_BYTES: u64 = 16 << 20;
/// What a tombstone or a replica ID counts for, and a dot. Half a million dots fit, which take about 0.3
/// seconds to merge.
const ENTRY: u64 = 128;
const DOT: u64 = 32;
/// An update that adds more replica IDs than this answers for the known ones too, so that a burst cannot pile them up.
const FEW_REPLICAS: usize = 64;
/// A path of this length takes no longer to compare than a dot takes to find.
const SHORT_PATH: u64 = 64;
/// The least that a text adds to the size of a store.
const TEXT: usize = 96;

impl SyncedDoc {
    /// The whole document with every tombstone, for its own stores. A session that loads those has to send deltas.
    pub(super) fn snapshot(&self) -> Vec<u8> {
        self.doc.store().update_since(None).bytes
    }

    /// Merges an update or a saved document. Updates may arrive late, twice and in any order.
    ///
    /// Returns `false` if something is missing: the update builds on one that has not arrived and waits for it, or
    /// more than 64 MiB were waiting and some were dropped. Ask the sender with [`version`](Self::version) then.
    ///
    /// # Errors
    ///
    /// Fails if the update cannot be decoded, is invalid for this document, or shows that
    /// [a replica ID was reused](SyncError::is_reused_id).
    pub fn apply(&mut self, now: Micros, update: &[u8], origin: Origin) -> Result<bool, SyncError> {
        let update = if update.get(2) == Some(&(Kind::Image as u8)) {
            Received::Plain(Update::Full(decode_store(update)?.full_state()))
        } else {
            Received::decode_received::<SyncError>(update, &|_, _| Ok(()))?
        };
        let is_loading = self.doc.context().is_empty();
        let is_merged = self.merge_or_park(now, update, origin.into())?;
        if is_loading {
            self.migrate();
            self.end_step(now, Origin::NONE.into());
        }
        Ok(is_merged && self.doc.context().covers(&self.pending.dropped))
    }

    /// Returns whether any received updates are buffered until the updates that they depend on arrive.
    pub fn has_waiting_updates(&self) -> bool {
        !self.pending.is_empty()
    }

    /// Recovers after two programs used one replica ID, given the other side's [`full_update`](Self::full_update).
    ///
    /// This replica takes a new ID. Afterwards it has everything that either side showed, including what only one
    /// of them had deleted.
    ///
    /// # Errors
    ///
    /// Fails if `everything` cannot be decoded, is not a whole document or cannot be merged, or if this document has a
    /// managed membership table.
    pub fn reconcile(
        &mut self,
        now: Micros,
        everything: &[u8],
        origin: Origin,
    ) -> Result<(), SyncError> {
        let theirs = Received::decode(everything)?.into_update().into_full();
        let theirs = theirs.ok_or_else(|| ApplyError::Gap {
            since: self.doc.context().clone(),
            have: VersionVector::new(),
        })?;
        self.finish_template();
        let replica = self.unused_id(&theirs.context);
        self.doc.reconcile(now, replica, &theirs)?;
        self.unused = Some(0);
        // Events have other names now, so nothing that was sent, stored or kept waiting can be built on.
        self.pending = Pending::default();
        self.published.0 = VersionVector::new();
        self.writers.iter_mut().for_each(super::Writer::rewrite);
        let mut links = core::mem::take(&mut self.links);
        self.end_step(now, origin.into());
        for link in &mut links {
            link.restart_after_reconcile(&self.doc);
        }
        self.links = links;
        Ok(())
    }

    /// Merges an update, or keeps it until it fits. Returns whether it was merged.
    pub(super) fn merge_or_park(
        &mut self,
        now: Micros,
        update: Received,
        source: Source,
    ) -> Result<bool, SyncError> {
        match self.merge(now, &update, source) {
            Err(error) if error.is_gap() => {
                self.pending.park(update, source, self.doc.context());
                Ok(false)
            }
            merged => merged.map(|()| true),
        }
    }

    /// Merges an update, and then those that were waiting for it.
    pub(super) fn merge(
        &mut self,
        now: Micros,
        update: &Received,
        source: Source,
    ) -> Result<(), SyncError> {
        self.join_checked(update)?;
        self.end_step(now, source);
        let mut ready = Vec::new();
        if !self.pending.is_empty() {
            self.pending
                .release(update.as_update().context(), &mut ready);
        }
        while let Some(waiting) = ready.pop() {
            let (update, source) = *waiting.update;
            match self.join_checked(&update) {
                Ok(()) => {
                    self.end_step(now, source);
                    self.pending
                        .release(update.as_update().context(), &mut ready);
                }
                Err(error) if error.is_gap() => {
                    self.pending.park(update, source, self.doc.context());
                }
                // The next sync with its sender reports what is wrong.
                Err(_) => self.pending.dropped.join(update.as_update().context()),
            }
        }
        Ok(())
    }

    /// Also checks the tombstones, unless the update is stored already and so cannot be refused.
    fn join_checked(&mut self, update: &Received) -> Result<(), SyncError> {
        if !matches!(update, Received::Stored(_)) {
            self.doc.check_removals(update.as_update())?;
        }
        self.join(update)
    }

    pub(super) fn join(&mut self, update: &Received) -> Result<(), SyncError> {
        self.finish_template();
        let completed = update.complete(&self.doc)?;
        let update = completed.as_ref().unwrap_or(update);
        self.give_way(update.as_update().context());
        match update {
            Received::Answer(answer) => self.doc.check_answer(answer)?,
            // None of its dots is known here.
            Received::Plain(Update::Delta(delta)) if self.is_all_new(delta) => {}
            Received::Plain(_) | Received::Partial(..) => self.doc.check_clash(update.live())?,
            Received::Stored(update) => return Ok(self.doc.join_stored(update).map(drop)?),
        }
        self.doc.join(update.as_update())?;
        Ok(())
    }

    fn is_all_new(&self, delta: &Delta) -> bool {
        let (seen, mut authors) = (self.doc.context(), delta.upto.beyond(&delta.since));
        authors.all(|(replica, since)| seen.get(replica) <= since)
    }

    /// Refuses a full state that would remove an event without a new tombstone for it, which only a reused replica
    /// ID can cause. A server could neither store nor relay that change.
    pub(super) fn check_tombstones(&self, update: &Received) -> Result<(), SyncError> {
        let store = self.doc.store();
        let Update::Full(full) = update.as_update() else {
            return Ok(());
        };
        if store.table().is_managed() || !store.context().covers(&full.horizon) {
            return Ok(());
        }
        let removed = store.removed_by_state(full, store.table(), &|_| false);
        let mut is_explained = vec![false; removed.len()];
        for tombstone in full
            .tombstones
            .iter()
            .filter(|tombstone| !store.context().contains(tombstone.dot))
        {
            for index in tombstone
                .removes
                .iter()
                .flat_map(|dot| removed.binary_search(dot))
            {
                is_explained[index] = true;
            }
        }
        if is_explained.contains(&false) || store.removes_text_silently(full) {
            return Err(AnswerError::Clash { dot: None }.into());
        }
        Ok(())
    }

    /// Refuses an update that would grow the document beyond a limit. One that shrinks it is always accepted, unless it
    /// has too much metadata.
    pub(super) fn check_size(&self, update: &Received, limit: usize) -> Result<(), SyncError> {
        let store = self.doc.store();
        let (mut added, mut encoded_text, mut texts) = (0_usize, 0_usize, 0);
        for event in update.live() {
            if event.is_text() {
                encoded_text += event.payload.len();
                texts += 1;
            } else if !store.context().contains(event.dot) {
                // Events can share a path, so the sum can exceed the address space.
                added = added.saturating_add(event_weight(event.into()));
            }
        }
        let size = store.size().content + store.size().dots;
        let growth = added.saturating_add(encoded_text + texts * TEXT).min(limit);
        let allowed = METADATA_BYTES + 3 * (size as u64 + growth as u64);
        if has_more_metadata(update.as_update(), store, allowed) {
            return Err(SyncError::TooMuchMetadata);
        }
        // Even the removal of everything would not make room.
        if added > size.max(limit) {
            return Err(SyncError::TooLarge(limit));
        }
        if encoded_text
            .saturating_mul(TEXT_EXPANSION)
            .saturating_add(size + added)
            <= limit
        {
            return Ok(());
        }
        let dots = match update.as_update() {
            Update::Delta(delta) => delta.removed_dots(),
            Update::Full(full) => store.removed_by_state(full, store.table(), &|_| false),
        };
        let removed = dots.iter().filter_map(|&dot| store.get(dot));
        let mut removed: usize = removed.map(event_weight).sum();
        // A deletion can split a run, but is never refused for that.
        if added > removed || encoded_text > 0 {
            added += store.text_size_after(update.as_update());
            removed += store.texts.totals().size();
        }
        if added > removed && size + added - removed > limit {
            return Err(SyncError::TooLarge(limit));
        }
        Ok(())
    }
}

/// Whether the parts of an update that do not count towards the document's size weigh more than `allowed` bytes.
///
/// The encoding can repeat a path for two bits, but merging reads it every time. This function reads no path.
fn has_more_metadata(update: &Update, store: &Store, allowed: u64) -> bool {
    let (Update::Delta(Delta {
        live, tombstones, ..
    })
    | Update::Full(FullState {
        live, tombstones, ..
    })) = update;
    let seen = store.context();
    let mut replicas = update
        .context()
        .iter()
        .filter(|&(replica, _)| seen.get(replica) == 0)
        .count();
    if replicas > FEW_REPLICAS {
        replicas += seen.len();
    }
    let mut weight = (replicas + tombstones.len()) as u64 * ENTRY;
    for event in live {
        if event.is_text() || seen.contains(event.dot) {
            weight += DOT + event.path.as_bytes().len() as u64;
        }
    }
    for tombstone in tombstones {
        let path = tombstone.path.as_bytes().len() as u64;
        weight += path + tombstone.removes.len() as u64 * DOT;
        // The path is compared with that of each live event that the tombstone removes.
        if path > SHORT_PATH && weight <= allowed {
            let removes = tombstone.removes.iter();
            weight += path * removes.filter(|&&dot| store.get(dot).is_some()).count() as u64;
        }
    }
    weight > allowed
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;
    use quorate_crdt::{Dot, LiveEvent, Path, ReplicaId, Tombstone};

    use super::*;
    use crate::doc::{Held, Key, Place, Shape};

    fn replica(node: u64) -> ReplicaId {
        ReplicaId::first(NodeId(node))
    }

    /// A tombstone whose path has exactly this many bytes.
    fn tombstone(len: usize, removes: &[Dot]) -> Tombstone {
        let terminator = Path::of([""]).as_bytes().len();
        Tombstone {
            dot: Dot::new(replica(0), 1),
            path: Path::of([vec![b'x'; len - terminator]]),
            removes: removes.to_vec().into(),
            at: Micros(1),
        }
    }

    /// Checks an update after adding tombstones that weigh this much.
    fn check(
        doc: &SyncedDoc,
        delta: &Delta,
        padding: usize,
        limit: usize,
    ) -> Result<(), SyncError> {
        let mut delta = delta.clone();
        let count = padding / 16_384 - 1;
        delta
            .tombstones
            .extend(vec![tombstone(16_384 - 128, &[]); count]);
        delta
            .tombstones
            .push(tombstone(padding - count * 16_384 - 128, &[]));
        delta.tombstones.reverse();
        doc.check_size(&Received::Plain(Update::Delta(delta)), limit)
    }

    #[test]
    fn an_update_may_have_16_mib_of_metadata_and_three_times_the_size_of_the_document() {
        const LARGE: usize = 1 << 30;
        let (mut doc, now) = (SyncedDoc::new(1), Micros(1));
        let place = |name, shape| Place::new(name, shape).unwrap();
        doc.transact(now, Origin::NONE, |doc| {
            for name in ["a", "b"] {
                doc.put(
                    now,
                    &place("map", Shape::Map),
                    Key::Name(name),
                    Held::Json("1"),
                )
                .unwrap();
                doc.insert_text_utf16(now, &place(name, Shape::Text), 0, "text")
                    .unwrap();
            }
        });
        let store = doc.doc.store();
        let (texts, values): (Vec<_>, Vec<_>) = store
            .full_state()
            .live
            .into_iter()
            .partition(LiveEvent::is_text);
        let paths = |events: &[LiveEvent]| {
            events
                .iter()
                .map(|event| 32 + event.path.as_bytes().len())
                .sum::<usize>()
        };
        let payloads = |events: &[LiveEvent]| {
            events
                .iter()
                .map(|event| event.payload.len())
                .sum::<usize>()
        };
        let new = [LiveEvent {
            dot: Dot::new(replica(0), 1),
            ..values[0].clone()
        }];
        let removes = [values[0].dot, values[1].dot, new[0].dot];

        let live = |live: &[LiveEvent]| Delta {
            live: live.to_vec(),
            ..Delta::default()
        };
        let removing = |len| Delta {
            tombstones: vec![tombstone(len, &removes)],
            ..Delta::default()
        };
        let naming = |count| {
            let mut upto = store.context().clone();
            (0..count).for_each(|node| upto.raise(replica(node), 1));
            Delta {
                upto,
                ..Delta::default()
            }
        };
        // Each with the document limit, the weight of its metadata, and the growth that it is credited with.
        let cases = [
            (Delta::default(), LARGE, 0, 0),
            (naming(64), LARGE, 64 * 128, 0),
            (naming(65), LARGE, 66 * 128, 0),
            (live(&values), LARGE, paths(&values), 0),
            (
                live(&texts),
                LARGE,
                paths(&texts),
                payloads(&texts) + 96 * texts.len(),
            ),
            (live(&new), LARGE, 0, paths(&new) + payloads(&new)),
            (live(&new), 10, 0, 10),
            (removing(64), LARGE, 128 + 64 + 3 * 32, 0),
            (removing(65), LARGE, 128 + 65 + 3 * 32 + 2 * 65, 0),
        ];
        let size = store.size().content + store.size().dots;
        for (case, (delta, limit, weight, growth)) in cases.into_iter().enumerate() {
            let room = (16 << 20) + 3 * (size + growth) - weight;
            let is_refused =
                |padding| check(&doc, &delta, padding, limit) == Err(SyncError::TooMuchMetadata);
            assert_eq!(
                [room, room + 1].map(is_refused),
                [false, true],
                "case {case}"
            );
        }
    }
}
