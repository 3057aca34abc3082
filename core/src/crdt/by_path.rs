//! Few things by path, as a sorted vector.
//!
//! A tree would be quicker for a hundred thousand lists in one document, and is ten times as much code in a module
//! that people download.

use alloc::vec::Vec;

use crate::crdt::{Path, PathRef};

/// Values by path.
#[derive(Clone, Debug, Default)]
pub(super) struct ByPath<V>(Vec<(Path, V)>);

impl<V> ByPath<V> {
    pub(super) fn get(&self, path: &Path) -> Option<&V> {
        let at = self.find(path.as_ref()).ok()?;
        Some(&self.0[at].1)
    }

    /// The entries at and under a path.
    pub(super) fn under(&self, path: &Path) -> &[(Path, V)] {
        let (Ok(start) | Err(start)) = self.find(path.as_ref());
        let rest = &self.0[start..];
        &rest[..rest
            .iter()
            .take_while(|entry| entry.0.is_under(path))
            .count()]
    }

    /// The value at a path, which is made if there is none.
    pub(super) fn make(&mut self, path: PathRef<'_>) -> &mut V
    where
        V: Default,
    {
        let at = self.find(path).unwrap_or_else(|at| {
            self.0.insert(at, (path.to_path(), V::default()));
            at
        });
        &mut self.0[at].1
    }

    pub(super) fn remove(&mut self, path: PathRef<'_>) {
        if let Ok(at) = self.find(path) {
            self.0.remove(at);
        }
    }

    fn find(&self, path: PathRef<'_>) -> Result<usize, usize> {
        self.0
            .binary_search_by(|(other, _)| other.as_ref().cmp(&path))
    }
}
