//! Compares the indexes and sums of the texts with their characters. Simulations call this after every step.

use alloc::vec::Vec;

use super::{Layers, Parts, Texts, Totals, located};
use crate::collections::sorted::Spot;
use crate::{Dot, Path};

/// A stored character, visible or not.
#[doc(hidden)]
#[derive(Clone, Copy, Debug)]
pub struct StoredCharacter<'a> {
    pub text: &'a Path,
    pub dot: Dot,
    pub character: char,
    /// The number of its run in its text, and of the steps in its position.
    pub run: usize,
    pub depth: usize,
}

impl Texts {
    pub fn check_invariants(&self) {
        let mut totals = Totals::default();
        let mut entries = 0;
        for (path, text) in self.by_path.under(&Path::root()) {
            assert!(!text.layers.0.is_empty(), "an empty text is kept");
            text.layers.check_invariants();
            let own = text.layers.totals();
            totals.hash = totals.hash.wrapping_add(located(path, own.hash));
            totals.content += own.content;
            totals.metadata += own.metadata;
            let spans = text.layers.spans();
            assert!(spans.iter().all(|span| text.newest.contains(span.end())));
            for (replica, counter) in text.newest.iter() {
                let entry = (Dot::new(replica, counter), path.clone());
                assert!(
                    self.by_dot
                        .from(Spot::default())
                        .any(|listed| *listed == entry)
                );
                entries += 1;
            }
        }
        assert_eq!(self.totals, totals);
        let dots: Vec<Dot> = self
            .by_dot
            .from(Spot::default())
            .map(|(dot, _)| *dot)
            .collect();
        assert!(
            dots.len() == entries && dots.is_sorted(),
            "the index by dot"
        );
    }

    pub fn stored_characters(&self) -> Vec<StoredCharacter<'_>> {
        let mut all = Vec::new();
        for (text, layers) in self.under(&Path::root()) {
            let runs = layers.0.iter().flat_map(|layer| layer.iter().enumerate());
            for (number, (run, bytes)) in runs {
                let characters = str::from_utf8(bytes).unwrap_or_default().chars();
                all.extend(characters.zip(0..=u8::MAX).map(|(character, offset)| {
                    StoredCharacter {
                        text,
                        dot: run.dot_at(offset),
                        character,
                        run: number,
                        depth: run.group.depth,
                    }
                }));
            }
        }
        all
    }
}

impl Layers {
    fn check_invariants(&self) {
        for layer in &self.0 {
            assert!(!layer.is_empty(), "an empty layer is kept");
            layer.check_invariants();
        }
        for [one, next] in self.0.array_windows() {
            for (run, text) in next.iter() {
                let mut parts = Parts::of(run, text);
                while let Some(part) = parts.next_in(one) {
                    let above = part.present.expect("a hidden character has one above it");
                    assert!(above.run.dot < part.run.dot, "the lowest dot is on top");
                }
            }
        }
    }
}
