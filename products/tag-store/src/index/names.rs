//! The number of objects with a tag of each name.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_replica::keyspace::TagName;

/// The most names of a chunk.
const CHUNK: usize = 256;

/// With one tag for each label there can be millions of names, so clones share them in chunks.
#[derive(Clone, Debug, Default)]
pub(super) struct Names {
    /// In order. No chunk is empty, and no count is zero.
    chunks: Vec<Arc<BTreeMap<TagName, usize>>>,
}

impl Names {
    pub(super) fn iter(&self) -> impl Iterator<Item = (&TagName, usize)> {
        self.chunks
            .iter()
            .flat_map(|chunk| chunk.iter())
            .map(|(name, &count)| (name, count))
    }

    pub(super) fn count(&mut self, name: TagName, objects: usize) {
        if self.chunks.is_empty() {
            self.chunks.push(Arc::default());
        }
        let position = self.locate(&name);
        let chunk = Arc::make_mut(&mut self.chunks[position]);
        *chunk.entry(name).or_default() += objects;
        if chunk.len() > CHUNK
            && let Some(middle) = chunk.keys().nth(CHUNK / 2).cloned()
        {
            let upper = chunk.split_off(&middle);
            self.chunks.insert(position + 1, Arc::new(upper));
        }
    }

    pub(super) fn discount(&mut self, name: &TagName) {
        let position = self.locate(name);
        let Some(chunk) = self.chunks.get_mut(position).map(Arc::make_mut) else {
            return;
        };
        match chunk.get_mut(name) {
            Some(count @ 2..) => *count -= 1,
            _ => drop(chunk.remove(name)),
        }
        if chunk.is_empty() {
            self.chunks.remove(position);
        }
    }

    fn locate(&self, name: &TagName) -> usize {
        self.chunks
            .partition_point(|chunk| chunk.keys().next() <= Some(name))
            .saturating_sub(1)
    }
}
