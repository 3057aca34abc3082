//! Which peers count as holding an event, although any of them may have lost its disk since its report.
//!
//! Take five nodes. A makes a write, and B reports it. B loses its disk, and catches up from C, D and E, which lack the
//! write. Then C stores it. If A still counted B, it would acknowledge a write that B, D and E do not have.
//!
//! So a node with a new disk that cannot catch up with every peer first *announces* itself with a marker event, and
//! catches up only from reports that contain the marker. One of those is from a node of the write's majority. Either
//! that report has the write, or that node stores the write after the marker. Its report of the write then shows an
//! event of B that B's own report lacks, and the writer stops counting B.

use alloc::vec::Vec;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Dot, VersionVector};

use super::{Peer, TagStore};

/// Up to this size, half of the cluster is all peers. A new disk then catches up with the writer itself.
const SMALL_CLUSTER: usize = 3;

impl TagStore {
    /// Returns the number of peers that have reported an event as stored, without those whose report may be outdated.
    pub(super) fn holders(&self, dot: Dot) -> usize {
        if self.config.members.len() <= SMALL_CLUSTER {
            let versions = self.peers.values().filter_map(Peer::version);
            return versions.filter(|version| version.contains(dot)).count();
        }
        // An inexact version can lack an announcement, and so can the version of a peer that is not ready.
        let ready = self.peers.iter().filter(|(_, peer)| peer.is_ready());
        let reports: Vec<_> = ready
            .filter_map(|(&node, peer)| Some((node, peer.session()?, peer.exact_version()?)))
            .filter(|(_, _, version)| version.contains(dot))
            .collect();
        let versions = reports.iter().map(|&(_, _, version)| version);
        let known = versions.chain([self.store().context()]);
        let is_current = |&&(node, session, report): &&(NodeId, u64, &VersionVector)| {
            let mut ahead = known.clone().flat_map(|version| version.beyond(report));
            !ahead.any(|(author, _)| author.node == node && author.incarnation != session)
        };
        reports.iter().filter(is_current).count()
    }

    /// Makes the marker of this process. The next commit sends it.
    pub(super) fn announce(&mut self, now: Micros) {
        if self.announcement.is_none() && self.write_marker(now).is_ok() {
            self.announcement = Some(Dot::new(self.store().author(), self.store().authored()));
        }
    }

    /// Returns whether `needed` peers hold the marker, and this node has what that many had stored when they got it.
    pub(super) fn is_announced_to(&self, needed: usize) -> bool {
        self.announcement.is_some_and(|marker| {
            let own = self.store().context();
            let goals = self.peers.values().filter_map(Peer::goal);
            let sources = goals
                .filter(|it| it.is_ready && it.version.contains(marker) && own.covers(&it.version));
            sources.count() >= needed && self.holders(marker) >= needed
        })
    }
}
