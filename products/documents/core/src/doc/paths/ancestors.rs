//! Checks the containers around many places, without repeating the work for those that they share.

use alloc::vec::Vec;

use quorate_crdt::Path;

use crate::doc::{Place, Shape};

/// The entries around the last place, from the outermost, each with its shape and the result of its check.
///
/// Pass places in the order of their paths, and always the same check. Each entry is then checked about once.
#[derive(Default)]
pub(in crate::doc) struct Ancestors(Vec<(Path, Shape, bool)>);

impl Ancestors {
    /// The outermost entry around a place that fails a check. Entries inside that one are not checked.
    pub(in crate::doc) fn first_failing(
        &mut self,
        place: &Place,
        check: &mut dyn FnMut(&Path, Shape) -> bool,
    ) -> Option<&Path> {
        for (depth, (entry, shape)) in place.enclosing_refs().enumerate() {
            // The entries above are equal, so only the rest of the path can differ.
            let above = self.0[..depth].last();
            let above = above.map_or(0, |above| above.0.as_bytes().len());
            let is_known = self.0.get(depth).is_some_and(|known| {
                known.1 == shape && known.0.as_bytes()[above..] == entry.as_bytes()[above..]
            });
            if !is_known {
                let entry = entry.to_path();
                let passes = check(&entry, shape);
                self.0.truncate(depth);
                self.0.push((entry, shape, passes));
            }
            if !self.0[depth].2 {
                return Some(&self.0[depth].0);
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doc::Key;

    #[test]
    fn an_entry_is_checked_once_for_all_places_in_it() {
        let within = |place: &Place, key, shape| place.within(Key::Name(key), shape).unwrap();
        let top = Place::new("top", Shape::Map).unwrap();
        let (a, b) = (within(&top, "a", Shape::Map), within(&top, "b", Shape::Map));
        let mut ancestors = Ancestors::default();
        for (place, expected) in [
            (within(&a, "x", Shape::Map), 2),
            (within(&a, "x", Shape::Map), 0),
            (within(&a, "x", Shape::Set), 1),
            (within(&a, "y", Shape::Set), 1),
            (within(&b, "y", Shape::Set), 2),
        ] {
            let mut checks = 0;
            ancestors.first_failing(&place, &mut |_, _| {
                checks += 1;
                true
            });
            assert_eq!(checks, expected, "{place:?}");
        }
    }
}
