//! Batches of live events, for loading a store in bulk.
//!
//! Inserting events one at a time needs a search among the paths for each. A batch is already sorted both by path and
//! by dot, so it needs none.

use alloc::vec;
use alloc::vec::Vec;
use core::ptr;

use crate::Micros;
use crate::path::order::order_of;
use crate::{Dot, Live, LiveEvent, Path, PathRef};

/// Events whose paths and payloads share one allocation.
#[derive(Debug, Default)]
#[doc(hidden)]
pub struct LiveBuffer {
    /// The path and the payload of each event in turn.
    pub bytes: Vec<u8>,
    pub events: Vec<BufferedEvent>,
}

#[derive(Debug)]
#[doc(hidden)]
pub struct BufferedEvent {
    pub dot: Dot,
    pub at: Micros,
    pub path_len: usize,
    pub payload_len: usize,
}

impl LiveBuffer {
    pub fn append_to<'a>(&'a self, list: &mut Vec<Live<'a>>) {
        let mut rest = &self.bytes[..];
        list.extend(self.events.iter().map(|event| {
            let (path, payload);
            (path, rest) = rest.split_at(event.path_len);
            (payload, rest) = rest.split_at(event.payload_len);
            Live {
                dot: event.dot,
                at: event.at,
                path: PathRef::trusted(path),
                payload,
            }
        }));
    }
}

/// Live events, sorted both by path and by dot.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct LiveList<'a> {
    /// The events, sorted by path and then by dot.
    pub(crate) by_path: Vec<Live<'a>>,
    /// Indices into `by_path`, sorted by the dots of their events.
    pub(crate) by_dot: Vec<u32>,
}

impl<'a> LiveList<'a> {
    /// Creates a list from owned events that are sorted by dot.
    pub fn of(events: &[&'a LiveEvent]) -> Self {
        Self::of_borrowed(&events.iter().map(|&event| event.into()).collect::<Vec<_>>())
    }

    /// Creates a list from borrowed events that are sorted by dot.
    pub(crate) fn of_borrowed(events: &[Live<'a>]) -> Self {
        let paths: Vec<&[u8]> = events.iter().map(|event| event.path.as_bytes()).collect();
        let mut by_dot = vec![0; events.len()];
        let mut by_path = Vec::with_capacity(events.len());
        for (position, index) in (0..).zip(order_of(&paths)) {
            by_dot[index] = position;
            by_path.push(events[index]);
        }
        Self { by_path, by_dot }
    }

    /// Removes the text events without sorting again.
    pub(crate) fn drop_text(&mut self) {
        let mut new_indices = vec![u32::MAX; self.by_path.len()];
        let mut kept = 0;
        for (old, new) in new_indices.iter_mut().enumerate() {
            if !self.by_path[old].is_text() {
                self.by_path[kept as usize] = self.by_path[old];
                *new = kept;
                kept += 1;
            }
        }
        self.by_path.truncate(kept as usize);
        for &old in &core::mem::take(&mut self.by_dot) {
            if new_indices[old as usize] < kept {
                self.by_dot.push(new_indices[old as usize]);
            }
        }
    }

    /// Iterates over the dots in ascending order.
    pub(crate) fn dots(&self) -> impl Iterator<Item = Dot> + '_ {
        self.by_dot
            .iter()
            .map(|&index| self.by_path[index as usize].dot)
    }

    /// Returns whether `by_path[index]` is the first event at its path.
    pub(crate) fn is_first(&self, index: u32) -> bool {
        let index = index as usize;
        index == 0 || self.by_path[index - 1].path != self.by_path[index].path
    }

    /// Returns the distinct paths in ascending order.
    pub(crate) fn paths(&self) -> Vec<&'a [u8]> {
        let mut paths: Vec<&[u8]> = Vec::with_capacity(self.by_path.len());
        for live in &self.by_path {
            let path = live.path.as_bytes();
            // Decoded events at the same path share one slice, so a pointer comparison usually suffices.
            if paths
                .last()
                .is_none_or(|&last| !ptr::eq(last, path) && last != path)
            {
                paths.push(path);
            }
        }
        paths
    }

    /// Returns owned copies of the events, sorted by dot.
    ///
    /// Decoded events at the same path share one allocation for it. A message can repeat a long path in very few bytes,
    /// so a copy for each event could exhaust memory.
    pub(crate) fn to_events(&self) -> Vec<LiveEvent> {
        let mut paths = Vec::<Path>::with_capacity(self.by_path.len());
        let mut previous = &[][..];
        for live in &self.by_path {
            let shared = paths
                .last()
                .filter(|_| ptr::eq(previous, live.path.as_bytes()));
            paths.push(shared.map_or_else(|| live.path.to_path(), Path::clone));
            previous = live.path.as_bytes();
        }
        let mut events = Vec::with_capacity(paths.len());
        for &index in &self.by_dot {
            let live = &self.by_path[index as usize];
            events.push(LiveEvent {
                dot: live.dot,
                at: live.at,
                path: paths[index as usize].clone(),
                payload: live.payload.into(),
            });
        }
        events
    }
}
