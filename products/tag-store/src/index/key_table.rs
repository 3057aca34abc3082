//! The key of each object by its number, in constant time. A clone shares the chunks that neither table has changed.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;

use quorate_crdt::collections::integers::narrow;

/// The keys in a chunk. The first change after a clone copies a chunk.
const CHUNK: usize = 128;
/// A longer key is stored apart, so that a change to a neighbour does not move it, and offsets fit in 16 bits.
const LONG: usize = u16::MAX as usize / CHUNK;

#[derive(Clone, Debug, Default)]
pub(super) struct KeyTable {
    chunks: Vec<Arc<Chunk>>,
}

#[derive(Clone, Debug)]
struct Chunk {
    bytes: Vec<u8>,
    /// Where each key starts in `bytes`, and where the last ends.
    offsets: [u16; CHUNK + 1],
    long: BTreeMap<usize, Arc<[u8]>>,
}

impl KeyTable {
    pub(super) fn get(&self, number: usize) -> &[u8] {
        let (chunk, slot) = (&self.chunks[number / CHUNK], number % CHUNK);
        match chunk.long.get(&slot) {
            Some(key) => key,
            None => &chunk.bytes[chunk.range(slot)],
        }
    }

    /// The number is one that was set before, or the next.
    pub(super) fn set(&mut self, number: usize, key: &[u8]) {
        if number / CHUNK == self.chunks.len() {
            self.chunks.push(Arc::new(Chunk {
                bytes: Vec::new(),
                offsets: [0; CHUNK + 1],
                long: BTreeMap::new(),
            }));
        }
        let chunk = Arc::make_mut(&mut self.chunks[number / CHUNK]);
        let slot = number % CHUNK;
        if key.len() > LONG {
            chunk.long.insert(slot, key.into());
            chunk.replace(slot, &[]);
        } else {
            chunk.long.remove(&slot);
            chunk.replace(slot, key);
        }
    }
}

impl Chunk {
    fn range(&self, slot: usize) -> Range<usize> {
        self.offsets[slot].into()..self.offsets[slot + 1].into()
    }

    fn replace(&mut self, slot: usize, key: &[u8]) {
        let range = self.range(slot);
        let [removed, added]: [u16; 2] = [range.len(), key.len()].map(narrow);
        self.bytes.splice(range, key.iter().copied());
        for offset in &mut self.offsets[slot + 1..] {
            *offset = *offset - removed + added;
        }
        // A chunk that is full, or that has lost most of its keys, needs no room to grow.
        if slot == CHUNK - 1 || self.bytes.len() < self.bytes.capacity() / 4 {
            self.bytes.shrink_to_fit();
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use quorate_base::Random;

    use super::*;

    #[test]
    fn it_agrees_with_a_vector_and_leaves_its_clone_unchanged() {
        let (mut table, mut random) = (KeyTable::default(), Random::new(1));
        let mut keys = vec![vec![0; LONG]; 2 * CHUNK + 1];
        for (number, key) in keys.iter().enumerate() {
            table.set(number, key);
        }
        let clone = table.clone();
        for byte in (1..=u8::MAX).cycle().take(2_000) {
            let number = random.index(keys.len());
            keys[number] = vec![byte; [0, 1, 20, LONG, LONG + 1][random.index(5)]];
            table.set(number, &keys[number]);
        }
        for (number, key) in keys.iter().enumerate() {
            assert_eq!(table.get(number), key);
            assert_eq!(clone.get(number), [0; LONG]);
        }
    }
}
