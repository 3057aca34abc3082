//! Incremental compaction: frees the memory of removed events one page at a time, for a store that must not pause.
//!
//! A store keeps its events in *pages*, and each author has a *row* of pages. The bytes that removed events still take
//! in the pages are *waste*.
//!
//! Every store compacts all of its pages in one long call when about half of their memory is waste. Repacking page by
//! page costs more in total, but keeps the waste below that point.

use super::Store;

/// The bytes of pages to visit for each new byte of waste. A pass over all pages then ends before the new waste reaches
/// an eighth of their size.
const PACE: usize = 8;

/// A cursor that cycles through all pages of a store.
#[derive(Clone, Copy, Debug, Default)]
#[doc(hidden)]
pub struct Repacker {
    row: usize,
    page: usize,
    /// The store's wasted bytes at the end of the last call to `run`. Only waste beyond this amount causes more work.
    handled_waste: usize,
}

impl Repacker {
    /// Visits about [`PACE`] bytes of pages for each byte of waste added since the last call, and repacks the wasteful
    /// ones. `limit` caps the new waste that counts. Stops early once the waste is at most a third of the live bytes.
    pub fn run(&mut self, store: &mut Store, limit: usize) {
        let live = &mut store.live;
        let mut budget = live
            .dots()
            .wasted_bytes()
            .saturating_sub(self.handled_waste)
            .min(limit)
            * PACE;
        while budget > 0 && live.dots().wasted_bytes() > live.dots().used_bytes() / 3 {
            let visited_bytes = live.repack(self.row, self.page);
            self.page += 1;
            if visited_bytes.is_none() {
                (self.row, self.page) = ((self.row + 1) % live.dots().row_count().max(1), 0);
            }
            budget =
                budget.saturating_sub(visited_bytes.unwrap_or(0) + size_of::<super::page::Page>());
        }
        self.handled_waste = live.dots().wasted_bytes();
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::{Micros, NodeId, Path, Random, ReplicaId, Write};

    #[test]
    fn the_waste_stays_low_and_the_contents_stay_the_same() {
        let (mut random, mut repacker) = (Random::new(1), Repacker::default());
        let mut stores = [(); 2].map(|()| Store::new(ReplicaId::first(NodeId(1))));
        for step in 0..60_000 {
            let path = Path::of([random.below(6_000).to_le_bytes()]);
            let payload = vec![7; [10, 10, 900][random.index(3)]].into();
            let write = match random.index(10) {
                0 => Write::Append(payload),
                _ if step > 50_000 => Write::Remove,
                _ => Write::Put(payload),
            };
            for store in &mut stores {
                if step % 7_000 == 0 {
                    store.begin_session(step);
                }
                store.record(Micros(step), &path, write.clone()).unwrap();
            }
            if step % 10 == 0 {
                repacker.run(&mut stores[0], usize::MAX);
            }
            let dots = stores[0].live.dots();
            assert!(
                step < 1_000 || dots.wasted_bytes() < dots.used_bytes() * 3 / 4,
                "step {step}"
            );
        }
        assert!(stores[0] == stores[1] && stores[0].iter_by_dot().eq(stores[1].iter_by_dot()));
        assert!(
            stores[0]
                .iter()
                .all(|live| stores[0].locate(live.dot) == stores[1].locate(live.dot))
        );
    }
}
