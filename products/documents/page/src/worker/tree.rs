//! The rows of a document's tree that the visitor has expanded.

use quorate_doc::inspect::{Inspection, NodeKind};

use super::text::{count, number, shorten};
use crate::protocol::Branch;

/// How many children appear at a time.
const PAGE: usize = 50;

struct Line {
    branch: Branch,
    path: String,
    /// In the row that offers more children of `path`: the index of the next one.
    more_from: Option<usize>,
}

#[derive(Default)]
pub(super) struct Tree {
    lines: Vec<Line>,
}

impl Tree {
    /// Shows the top-level containers, and the children of the first.
    pub(super) fn of(inspection: &Inspection) -> Self {
        let mut tree = Self::default();
        tree.insert_children(inspection, 0, "", 0, 0);
        if let Some(first) = tree.lines.first() {
            tree.toggle(inspection, first.branch.id);
        }
        tree
    }

    pub(super) fn branches(&self) -> Vec<Branch> {
        self.lines.iter().map(|line| line.branch.clone()).collect()
    }

    pub(super) fn toggle(&mut self, inspection: &Inspection, id: usize) {
        let Some(at) = self.lines.iter().position(|line| line.branch.id == id) else {
            return;
        };
        let line = &mut self.lines[at];
        let (path, depth, was_open) = (line.path.clone(), line.branch.depth, line.branch.is_open);
        line.branch.is_open = was_open.map(|is_open| !is_open);
        if let Some(offset) = line.more_from {
            self.lines.remove(at);
            self.insert_children(inspection, at, &path, offset, depth);
        } else if was_open == Some(false) {
            self.insert_children(inspection, at + 1, &path, 0, depth + 1);
        } else {
            let inside = self.lines[at + 1..]
                .iter()
                .take_while(|line| line.branch.depth > depth)
                .count();
            self.lines.drain(at + 1..at + 1 + inside);
        }
    }

    fn insert_children(
        &mut self,
        inspection: &Inspection,
        mut at: usize,
        path: &str,
        offset: usize,
        depth: usize,
    ) {
        let Some(page) = inspection.children(path, offset, PAGE) else {
            return;
        };
        let mut insert = |label, value, size, is_open, path, more_from| {
            let branch = Branch {
                id: next_id(),
                depth,
                label,
                value,
                size,
                is_open,
            };
            self.lines.insert(
                at,
                Line {
                    branch,
                    path,
                    more_from,
                },
            );
            at += 1;
        };
        let end = offset + page.items.len();
        for node in page.items {
            let value = match node.kind {
                NodeKind::Element => String::new(),
                NodeKind::Container(shape) if node.children > 0 => {
                    format!("{shape} of {}", number(node.children as u64))
                }
                NodeKind::Container(shape) if node.preview.is_empty() => format!("empty {shape}"),
                _ if node.attributes.is_empty() => node.preview,
                _ => format!("[{}] {}", node.attributes.join(", "), node.preview),
            };
            let (size, is_open) = (
                count(node.bytes, "byte"),
                (node.children > 0).then_some(false),
            );
            insert(
                shorten(&node.key, 80),
                value,
                size,
                is_open,
                node.path,
                None,
            );
        }
        if end < page.total {
            let label = format!("{} more", number((page.total - end) as u64));
            insert(
                label,
                String::new(),
                String::new(),
                Some(false),
                path.to_owned(),
                Some(end),
            );
        }
    }
}

/// The page keeps a row for as long as its ID is in the tree, so the rows of a later document need other IDs.
fn next_id() -> usize {
    use std::sync::atomic::{AtomicUsize, Ordering};
    static NEXT: AtomicUsize = AtomicUsize::new(0);
    NEXT.fetch_add(1, Ordering::Relaxed)
}
