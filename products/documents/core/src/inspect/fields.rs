//! Sizes by field: the sum over all items of a collection, such as `/cards/*/thumb`.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_crdt::internal::path::order_of;

use super::edit::push_key;
use super::summary::{Row, largest_first};
use super::{Inspection, Node, Part};
use crate::doc::Shape;

/// A map with more keys than this counts as a collection, and not as a record with fields.
const MOST_FIELDS: usize = 32;
/// So does a map that holds at least this many maps and nothing else.
const FEWEST_RECORDS: usize = 5;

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
        // Values with equal patterns are one field. Its row refers to the first of them, which supplies the pattern.
        let mut rows = Vec::new();
        for same in order_of(&patterns).chunk_by(|&one, &next| patterns[one] == patterns[next]) {
            rows.push(Row {
                id: same[0],
                bytes: same.iter().map(|&index| values[index].bytes).sum(),
            });
        }
        let part = |row: Row| Part {
            bytes: row.bytes,
            ..values[row.id].clone()
        };
        largest_first(&rows, limit).into_iter().map(part).collect()
    }

    /// Lists at most `limit` children of a [path](super#paths), largest first.
    pub fn largest_children(&self, path: &str, limit: usize) -> Vec<Node> {
        let children = self
            .find(path)
            .map_or(&[][..], |id| self.index.children(id));
        let row_of = |&id: &usize| Row {
            id,
            bytes: self.index.slots[id].bytes,
        };
        let rows: Vec<Row> = children.iter().map(row_of).collect();
        largest_first(&rows, limit)
            .into_iter()
            .map(|row| self.describe(row.id))
            .collect()
    }

    /// Appends each leaf at or under a slot that lies in a collection. `path` is the slot's pattern: its path, with `*`
    /// for each key of a collection.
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
                    || children.len() >= FEWEST_RECORDS && children.iter().all(is_map)
            }
            // Of the other containers, only lists and sets have children. The document itself has no shape.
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
