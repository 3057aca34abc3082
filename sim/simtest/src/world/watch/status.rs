//! The status of a node, against what its driver has seen.

use quorate_base::NodeId;
use quorate_host::{Node, Status};
use quorate_raft::Role;

use super::{Checked, Watch, require};

impl Watch {
    pub(super) fn check_status(&self, node: &Node, status: &Status) -> Checked {
        let raft = node.raft();
        require!(
            (status.id, status.term, status.commit_index)
                == (raft.id(), raft.term(), raft.commit_index())
                && status.snapshot_index == raft.snapshot().position.index
                && status.membership == *raft.membership(),
            "has a status that differs from its log: {status:?}"
        );
        if node.is_stopped() {
            require!(
                (status.role, status.leader) == (Role::Follower, None)
                    && status.connected.is_empty()
                    && status.followers.is_empty(),
                "has stopped, but reports {status:?}"
            );
            return Ok(());
        }
        let peers = self.links.iter().map(|link| link.peer.id);
        let is_connected = |id: &NodeId| peers.clone().any(|peer| peer == *id);
        require!(
            status.connected.is_sorted_by(|a, b| a < b)
                && status.connected.iter().all(is_connected)
                && peers.clone().all(|peer| status.connected.contains(&peer)),
            "has other links than in {status:?}"
        );
        require!(
            (status.role, status.leader) == (raft.role(), raft.leader())
                && (status.applied_index, status.failed_snapshots)
                    == (self.applied, self.failed_snapshots),
            "has applied index {}, but reports {status:?}",
            self.applied
        );

        let mut others = raft.membership().members();
        others.retain(|id| *id != raft.id() && raft.role() == Role::Leader);
        let behind = |index| raft.commit_index().saturating_sub(index);
        let expected = others.into_iter().map(|id| {
            let answered = raft.progress(id).filter(|it| it.is_active);
            let stored = answered.map(|it| it.match_index);
            let heard = self.newest_link(id).and_then(|link| link.heard);
            (id, stored.map(behind), heard.map(|it| behind(it.applied)))
        });
        let followers = status.followers.iter();
        require!(
            followers
                .map(|it| (it.id, it.lag, it.apply_lag))
                .eq(expected),
            "reports the wrong followers in {status:?}"
        );
        Ok(())
    }
}
