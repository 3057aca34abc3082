//! Values by path, such as the lists and the texts of a document.

use super::path_order::compare;
use super::sorted::{Sorted, Spot};
use crate::{Path, PathRef};

/// Values by path.
#[derive(Clone, Debug, Default)]
pub(super) struct ByPath<V>(Sorted<(Path, V)>);

impl<V> ByPath<V> {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn get(&self, path: &Path) -> Option<&V> {
        let spot = self.find(path.as_ref()).ok()?;
        Some(&self.0.get(spot)?.1)
    }

    /// The entries at and under a path.
    pub(super) fn under<'a>(
        &'a self,
        path: &Path,
    ) -> impl Iterator<Item = &'a (Path, V)> + Clone + use<'a, V> {
        let (Ok(start) | Err(start)) = self.find(path.as_ref());
        let path = path.clone();
        self.0
            .from(start)
            .take_while(move |entry| entry.0.is_under(&path))
    }

    /// The value at a path, which is made if there is none.
    pub(super) fn make(&mut self, path: PathRef<'_>) -> &mut V
    where
        V: Default,
    {
        match self.find(path) {
            Ok(spot) => &mut self.0.get_mut(spot).expect("it was found").1,
            Err(spot) => &mut self.0.insert(spot, (path.to_path(), V::default())).1,
        }
    }

    pub(super) fn remove(&mut self, path: PathRef<'_>) {
        if let Ok(spot) = self.find(path) {
            self.0.remove(spot);
        }
    }

    fn find(&self, path: PathRef<'_>) -> Result<Spot, Spot> {
        self.0
            .search(|(other, _)| compare(other.as_bytes(), path.as_bytes()))
    }
}
