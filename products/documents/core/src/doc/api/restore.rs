//! Returning to the contents of a saved version.

use quorate_base::Micros;

use crate::doc::{Doc, DocError};

impl Doc {
    /// Edits this document so that it shows the same as `saved`, with the same kinds of containers.
    ///
    /// Only the difference is written, so concurrent edits elsewhere survive. Deleted list items return with their IDs,
    /// and deleted characters to their positions. Equal replicas that restore one version concurrently double nothing.
    ///
    /// ```
    /// use quorate::crdt::ReplicaId;
    /// use quorate::crdt::doc::{Doc, Place, Shape};
    /// use quorate::{Micros, NodeId};
    ///
    /// let mut doc = Doc::new(ReplicaId::first(NodeId(1)));
    /// let title = Place::new("title", Shape::Text).expect("a name");
    /// doc.insert_text_utf16(Micros(1), &title, 0, "First draft")?;
    /// let saved = doc.clone();
    /// doc.delete_text_utf16(Micros(2), &title, 0, 6)?;
    /// doc.restore(Micros(3), &saved)?;
    /// assert_eq!(doc.read_text(&title), "First draft");
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or exhausted.
    pub fn restore(&mut self, now: Micros, saved: &Self) -> Result<(), DocError> {
        for (_, place) in &self.json_keys() {
            if saved.is_blank(place) {
                self.clear(now, place)?;
            }
        }
        for (_, place) in &saved.json_keys() {
            self.restore_container(now, saved, place)?;
        }
        Ok(())
    }
}
