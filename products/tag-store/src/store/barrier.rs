//! Barriers, with which a node finds out that it has what its peers had stored at some moment.
//!
//! A removal removes only what its node has seen. Suppose that a write was acknowledged when W of N nodes had it.
//! Any N − W + 1 nodes include one of those. So a node that has what that many nodes had stored has the write.
//!
//! A peer's last report may be older than the write. A barrier therefore makes a marker event, and counts only reports
//! that contain it, because those were made after the barrier began.

use alloc::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Dot, VersionVector};

use super::{TagStore, TagStoreError};

/// The result of [`TagStore::barrier`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Barrier {
    marker: Dot,
    /// Each peer's first report with the marker. A busy node might never have everything in the latest one.
    reports: BTreeMap<NodeId, VersionVector>,
}

impl TagStore {
    /// Begins to find out what the other nodes have stored. It makes an empty write, which the next commit sends.
    ///
    /// Pass a barrier before a removal, so that it finds the tags that other nodes have acknowledged. If writes wait
    /// for a majority of [`copies`](Self::copies), let the barrier [reach](Barrier::reached) a majority too.
    ///
    /// # Errors
    ///
    /// Fails if the node is not ready or cannot write its log.
    pub fn barrier(&mut self, now: Micros) -> Result<Barrier, TagStoreError> {
        self.admit(&[])?;
        self.write_marker(now)?;
        Ok(Barrier {
            marker: Dot::new(self.store().author(), self.store().authored()),
            reports: BTreeMap::new(),
        })
    }
}

impl Barrier {
    /// Returns the number of ready members, including its own node, of which `store` shows everything that they had
    /// stored when the barrier began. Ask again after each commit, and set a time limit.
    ///
    /// `store` must be the one that made the barrier.
    pub fn reached(&mut self, store: &TagStore) -> usize {
        // A peer that is not ready may have lost its disk, and with it a write for which it was counted.
        for (&node, peer) in store.peers.iter().filter(|(_, peer)| peer.is_ready()) {
            // If a report was lost, the others can have the marker without an earlier event of another author.
            let report = peer.exact_version();
            if let Some(version) = report.filter(|version| version.contains(self.marker)) {
                self.reports.entry(node).or_insert_with(|| version.clone());
            }
        }
        let own = store.store().context();
        1 + self.reports.values().filter(|it| own.covers(it)).count()
    }
}
