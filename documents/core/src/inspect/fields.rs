//! Sizes by field: the sum over all items of a collection, such as `/cards/*/thumb`.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_crdt::collections::integers::sort;
use quorate_crdt::internal::path::order_of;

use super::edit::push_key;
use super::summary::{rank, ranked};
use super::{Inspection, Node, Part};
use crate::doc::Shape;

/// A map is a collection, and no record with fields, if it has more keys than this, or if it holds at least so many
/// maps and nothing else.
const MOST_FIELDS: usize = 32;
const FEWEST_TOMBSTONES: usize = 5;

impl Inspection {
    /// Sums the bytes of each field over the collections at and under a [path](super#paths), and lists at most `limit`
    /// fields, largest first. In their paths, `*` stands for the index or the key in a collection. O(n log n).
    ///
    /// Collections are lists, sets, maps of more than 32 keys, and maps of at least five maps.
    pub fn fields(&self, path: &str, limit: usize) -> Vec<Part> {
        let mut values = Vec::new();
        if let Some(id) = self.find(path) {
            self.collect_fields(id, self.path_of(id), false, &mut values);
        }
        let patterns: Vec<&[u8]> = values.iter().map(|part| part.path.as_bytes()).collect();
        let mut ranks = Vec::new();
        for same in order_of(&patterns).chunk_by(|&one, &next| patterns[one] == patterns[next]) {
            ranks.push((same.iter().map(|&index| values[index].bytes).sum(), same[0]));
        }
        let part = |(bytes, index): (usize, usize)| Part {
            bytes,
            ..values[index].clone()
        };
        largest(&ranks, limit).into_iter().map(part).collect()
    }

    /// Lists at most `limit` children of a [path](super#paths), largest first.
    pub fn largest_children(&self, path: &str, limit: usize) -> Vec<Node> {
        let children = self
            .find(path)
            .map_or(&[][..], |id| self.index.children(id));
        let sizes: Vec<_> = children
            .iter()
            .map(|&id| (self.index.slots[id].bytes, id))
            .collect();
        largest(&sizes, limit)
            .into_iter()
            .map(|(_, id)| self.describe(id))
            .collect()
    }

    fn collect_fields(
        &self,
        id: usize,
        path: String,
        is_in_collection: bool,
        values: &mut Vec<Part>,
    ) {
        let slots = &self.index.slots;
        let children = self.index.children(id);
        let is_map = |&child: &usize| slots[child].shape == Some(Shape::Map);
        let is_collection = match slots[id].shape {
            Some(Shape::Map) => {
                children.len() > MOST_FIELDS
                    || children.len() >= FEWEST_TOMBSTONES && children.iter().all(is_map)
            }
            shape => shape.is_some(),
        };
        for &child in children {
            let mut inner = path.clone();
            push_key(
                &mut inner,
                &if is_collection {
                    "*".into()
                } else {
                    self.key_of(child)
                },
            );
            self.collect_fields(child, inner, is_in_collection || is_collection, values);
        }
        if is_in_collection && children.is_empty() {
            values.push(Part {
                path,
                bytes: slots[id].bytes,
                is_rest: false,
            });
        }
    }
}

/// The pairs with the most bytes, which come first in each.
fn largest(sizes: &[(usize, usize)], limit: usize) -> Vec<(usize, usize)> {
    let mut ranks = Vec::new();
    for (index, &(bytes, _)) in sizes.iter().enumerate() {
        ranks.push(rank(bytes as u64, index));
    }
    sort(&mut ranks);
    ranks
        .iter()
        .take(limit)
        .map(|&rank| sizes[ranked(rank)])
        .collect()
}
