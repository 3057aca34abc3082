//! The oracle for a node's status: it claims no more than the disks have held, and agrees with the node's tokens.

use quorate_crdt::VersionVector;
use quorate_tag_store::PeerStatus;

use super::world::World;
use super::{id, version};

impl World {
    pub(super) fn check_status(&self, at: usize) {
        let node = &self.nodes[at];
        let (status, own) = (node.store.status(), version(&node.store));
        let others = (0..self.nodes.len()).filter(|&it| it != at && Some(it) != node.excluded);
        let listed = status.peers.iter().map(|peer| peer.node);
        assert!(listed.clone().eq(others.clone().map(|it| id(it).node)));
        assert_eq!(status.is_read_only, node.reader.is_read_only);
        assert!(status.is_ready || !status.is_caught_up);
        if let Some(found) = node.reader.found.as_ref().filter(|_| status.is_ready) {
            let sources = found.iter().filter(|(_, stored)| own.covers(stored));
            assert!(
                2 * sources.count() >= self.nodes.len(),
                "a new disk is ready, and may lack a write of a majority"
            );
        }
        if let Some((sender, percent)) = status.transfer {
            assert!(listed.clone().any(|it| it == sender) && percent <= 100);
        }

        let mut stored = VersionVector::new();
        for (peer, other) in status.peers.iter().zip(others) {
            let held = &self.nodes[other].reader.ever_stored;
            let possible = own.excess_over(held)..=own.excess_over(&VersionVector::new());
            assert!(peer.lag.is_none_or(|lag| possible.contains(&lag)));
            stored.join(held);
        }
        assert!(status.behind <= stored.excess_over(own));

        // In a larger cluster, a report can be outdated although it has the write. `lost_disks` has those cases.
        let is_certain = |peer: &&PeerStatus| peer.lag == Some(0) && status.peers.len() < 3;
        let current = status.peers.iter().filter(is_certain).count();
        if let Some((token, dot, _)) = self.clients.tokens.last().filter(|it| own.contains(it.1)) {
            let is_stored = usize::from(node.on_disk.contains(*dot));
            let reporting = status.peers.iter().filter(|it| it.lag.is_some()).count();
            let copies = node.store.copies(*token).unwrap();
            assert!((current..=reporting).contains(&(copies - is_stored)));
        }
    }
}
