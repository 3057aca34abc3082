//! The preview of a document that consists mostly of lists of plain values, which may have been moved.
//!
//! Their items are sorted by position and joined as JSON, without a store.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::layout::{MOVE, ROW_END, is_json_value, item_of, list_and_entry};
use super::packed::Packed;
use super::register::{REGISTER, payload, value_of};
use crate::encoding::Scan;
use crate::live_list::LiveBuffer;
use crate::path_order::{common_prefix, compare, order_of};
use crate::{Dot, Live, LiveEvent, Micros, Path, PathRef, ReplicaId, Store, codec};

/// Smaller documents load fast enough.
const FEWEST_EVENTS: usize = 256;
/// At most one event in this many may be outside the lists.
const EVENTS_PER_OTHER: usize = 32;

/// What is read so far.
#[derive(Default)]
struct Lists<'a> {
    /// The events outside the lists, and one for the first item of each finished list.
    others: Vec<LiveEvent>,
    /// The JSON of the remaining items of each finished list.
    previewed: Vec<(Path, String)>,
    /// The path of the open list, or nothing.
    list: Vec<u8>,
    items: Vec<Item<'a>>,
    /// The key of the last item, as it is in the path.
    key: Vec<u8>,
    /// The positions of the items that were not moved.
    names: Vec<u8>,
}

struct Item<'a> {
    /// Its position, if it was moved. Otherwise `name` is where that is in `names`.
    moved_to: Option<&'a [u8]>,
    name: Range<usize>,
    /// `None` if the item was deleted while another replica moved it.
    json: Option<&'a [u8]>,
}

/// Returns a store with the first item of each list, and the JSON of the others by the path of their list.
///
/// Returns `None` if the document has a text, a counter, concurrent values, an item that is not JSON, or too much
/// outside its lists.
pub(super) fn read(
    bytes: &[u8],
    packed: Option<&Packed<'_>>,
) -> Option<(Store, Vec<(Path, String)>)> {
    let image = packed.map_or(bytes, |packed| &packed.rest);
    (!codec::has_text(image)).then_some(())?;
    let image = codec::expand(image).ok()?;
    let ((mut scan, context), mut unpacked) = (Scan::open(&image)?, Vec::new());
    let buffer = match packed {
        Some(packed) => packed.unpack(&context)?,
        None => LiveBuffer::default(),
    };
    buffer.append_to(&mut unpacked);
    let (len, mut lists) = (scan.len() + unpacked.len(), Lists::default());
    (len >= FEWEST_EVENTS).then_some(())?;
    let mut unpacked = &unpacked[..];
    while scan.len() > 0 {
        let (path, payload) = scan.next_event()?;
        while let [item, later @ ..] = unpacked
            && compare(item.path.as_bytes(), path).is_le()
        {
            lists.add(item.path.as_bytes(), item.payload)?;
            unpacked = later;
        }
        lists.add(path, payload)?;
        (lists.others.len() <= len / EVENTS_PER_OTHER).then_some(())?;
    }
    for item in unpacked {
        lists.add(item.path.as_bytes(), item.payload)?;
    }
    lists.close()?;
    let others: Vec<Live<'_>> = lists.others.iter().map(Live::from).collect();
    Some((Store::showing(&others), lists.previewed))
}

impl<'a> Lists<'a> {
    /// Takes the next event in the order of paths.
    fn add(&mut self, path: &[u8], payload: &'a [u8]) -> Option<()> {
        if self.list.is_empty() || common_prefix(&self.list, path) < self.list.len() {
            self.close()?;
            let path = Path::from_bytes(path).ok()?;
            let Some((list, _)) = list_and_entry(path.as_ref()) else {
                // The value of a counter depends on the times of its events.
                let is_counter = path.as_bytes().ends_with(&ROW_END);
                return (!is_counter).then(|| self.keep(path, payload));
            };
            self.list.extend_from_slice(list.as_bytes());
        }
        let (_, path) = path.split_at_checked(self.list.len())?;
        let value = value_of(payload)?;
        let (key, is_move) = match (path.split_last_chunk(), path.split_last_chunk()) {
            (Some((key, &MOVE)), _) => (key, true),
            (_, Some((key, &REGISTER))) if is_json_value(value) => (key, false),
            _ => return None,
        };
        if let Some(last) = self.items.last_mut()
            && self.key.len() == key.len()
            && common_prefix(&self.key, key) == key.len()
        {
            // Anything but a value after a move is concurrent with it.
            return (!is_move && last.json.replace(value).is_none()).then_some(());
        }
        let (segment, start) = (PathRef::trusted(key).only()?, self.names.len());
        let name = item_of(&segment)?;
        if !is_move {
            self.names.extend_from_slice(name);
        }
        self.items.push(Item {
            moved_to: is_move.then_some(value),
            name: start..self.names.len(),
            json: (!is_move).then_some(value),
        });
        self.key.clear();
        self.key.extend_from_slice(key);
        Some(())
    }

    /// Finishes the open list, if there is one.
    fn close(&mut self) -> Option<()> {
        if self.list.is_empty() {
            return Some(());
        }
        let mut positions = Vec::new();
        for item in &self.items {
            let name = || &self.names[item.name.clone()];
            positions.push(item.moved_to.unwrap_or_else(name));
        }
        let (mut first, mut json) = (None, Vec::new());
        for index in order_of(&positions) {
            let value = self.items[index].json;
            if first.is_none() {
                first = value;
            } else if let Some(value) = value {
                json.push(b',');
                json.extend_from_slice(value);
            }
        }
        let list = PathRef::trusted(&self.list).to_path();
        let is_next = self.previewed.last().is_none_or(|(last, _)| *last < list);
        is_next.then_some(())?;
        self.previewed.push((list, String::from_utf8(json).ok()?));
        // Nothing reads the first item's ID, so any valid one will do.
        let path = Path::from_bytes(&[&self.list[..], &self.key, &REGISTER].concat());
        self.keep(path.ok()?, &payload(Micros::ZERO, first?));
        self.list.clear();
        self.items.clear();
        Some(())
    }

    /// Keeps an event for the store, without its dot and time.
    fn keep(&mut self, path: Path, payload: &[u8]) {
        self.others.push(LiveEvent {
            dot: Dot::new(ReplicaId::default(), 0),
            at: Micros::ZERO,
            path,
            payload: payload.into(),
        });
    }
}
