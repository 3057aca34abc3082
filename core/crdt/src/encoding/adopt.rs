//! The first merge into an empty store, straight from the bytes of an update.
//!
//! An update lists its events by path, which is the order that a store needs. A merge would copy them into the order of
//! their dots, and then sort them again. An empty store can load them instead, as it would load a saved state.

use alloc::vec::Vec;

use super::paths::DecodedPaths;
use super::{read_replica, read_state_and_history};
use crate::codec::{self, Kind};
use crate::event::live_list::LiveList;
use crate::{Answer, Delta, Epoch, FullState, Live, MergeReport, Store, VersionVector};

impl Store {
    /// Merges an encoded update or sync response, if this store has seen no event. `accepts` gets the events as a
    /// store.
    ///
    /// Returns `None`, and changes nothing, in every other case and for every fault. An ordinary merge then reports it.
    pub(crate) fn adopt(
        &mut self,
        bytes: &[u8],
        accepts: &dyn Fn(&Self) -> bool,
    ) -> Option<MergeReport> {
        // Under a membership table, the version vector omits the authors that have left.
        (self.context().is_empty() && !self.table().is_managed()).then_some(())?;
        let (update, content) = unwrap_answer(bytes)?;
        let mut paths = DecodedPaths::default();
        let (live, rest) = read_from_start(update, &mut paths)?;
        let loaded =
            Self::assemble(self.replica(), self.table().clone(), None, &rest, &live).ok()?;
        let is_valid = accepts(&loaded)
            && !live.by_path.iter().any(Live::is_text)
            && content.is_none_or(|content| content == loaded.content_hash())
            // The merge below would reject these events too, but only after it has marked the ID as reused.
            && rest.context.get(self.author()) == 0;
        is_valid.then_some(())?;
        let mut report = self.apply_full(&rest).ok()?;
        self.take_live_events(loaded, &live, &mut report);
        Some(report)
    }
}

/// Returns the update in a sync response, and the sender's content hash. Other bytes are the update themselves.
fn unwrap_answer(bytes: &[u8]) -> Option<(&[u8], Option<u64>)> {
    if !Answer::is_answer(bytes) {
        return Some((bytes, None));
    }
    let (content, mut reader) = Answer::open(bytes).ok()?;
    let update = reader.bytes().ok()?;
    reader.finish().ok()?;
    Some((update, Some(content)))
}

/// Reads a full state, or a delta from the empty version, which is a full state without a pruning horizon. Returns the
/// live events apart from the rest.
fn read_from_start<'a>(
    bytes: &'a [u8],
    paths: &'a mut DecodedPaths,
) -> Option<(LiveList<'a>, FullState)> {
    if let Ok(mut reader) = codec::unframe(Kind::FullState, bytes) {
        let sender = read_replica(&mut reader).ok()?;
        let epoch = Epoch(reader.varint().ok()?);
        let parts = read_state_and_history(&mut reader, paths, sender, epoch).ok()?;
        return reader.finish().ok().map(|()| parts);
    }
    let mut reader = codec::unframe(Kind::Delta, bytes).ok()?;
    let (live, delta) = Delta::read(&mut reader, paths).ok()?;
    (reader.finish().is_ok() && delta.since.is_empty()).then_some(())?;
    let rest = FullState {
        sender: delta.sender,
        epoch: delta.epoch,
        context: delta.upto,
        live: Vec::new(),
        horizon: VersionVector::new(),
        tombstones: delta.tombstones,
    };
    Some((live, rest))
}
