//! Labels for tombstones. A document does not keep what it deleted, so the worker notes that at the time.

use quorate_crdt::{Dot, Replicated, VersionVector};
use quorate_doc::doc::{Cursor, Doc, Place, Stick};

/// The most characters that a label keeps.
const LENGTH: usize = 40;

pub(super) struct Label {
    dot: Dot,
    pub(super) text: String,
    /// Where deleted characters were.
    pub(super) position: Option<(Place, Cursor)>,
    start: usize,
}

#[derive(Default)]
pub(super) struct Labels(Vec<Label>);

impl Labels {
    pub(super) fn get(&self, dot: Dot) -> Option<&Label> {
        self.0.iter().rfind(|label| label.dot == dot)
    }

    /// Labels the tombstones that a local step left. `deletions` are those in `text`, each with its offset.
    pub(super) fn note(
        &mut self,
        doc: &Doc,
        before: &VersionVector,
        text: Option<&Place>,
        deletions: &[(usize, &str)],
        replaced: &str,
    ) {
        let (store, mut deletions) = (doc.store(), deletions.iter());
        for record in store
            .tombstones()
            .filter(|record| !before.contains(record.dot))
        {
            let text = text.filter(|text| record.path.as_bytes().starts_with(text.as_bytes()));
            let deletion = text.and_then(|_| deletions.next());
            let (start, mut removed) =
                deletion.map_or((0, replaced.to_owned()), |it| (it.0, it.1.to_owned()));
            // A series of backspaces leaves one tombstone, which replaces the previous one.
            let previous = Dot::new(record.dot.replica, record.dot.counter - 1);
            if let Some(label) = self.get(previous)
                && !store.horizon().contains(previous)
                && !store.tombstones().any(|record| record.dot == previous)
            {
                let offset = if start < label.start {
                    removed.len()
                } else {
                    0
                };
                removed.insert_str(offset, &label.text);
            }
            let position = |text: &Place| {
                Some((
                    text.clone(),
                    doc.cursor_utf16(text, start, Stick::Left).ok()?,
                ))
            };
            self.0.push(Label {
                dot: record.dot,
                text: removed.chars().take(LENGTH).collect(),
                position: text.and_then(position),
                start,
            });
        }
    }
}
