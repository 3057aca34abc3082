//! What must become of a cluster whose faults are over.

use quorate_base::{Micros, NodeId};
use quorate_raft::Role;

use super::quorum::list;
use super::{Consensus, Finding, Host, Ledger};
use crate::Invariant;

impl Consensus {
    /// Checks that the cluster has fully recovered. Call this when all faults are healed and enough time has passed.
    ///
    /// Exactly one member must lead, and the membership must not be joint. Every member must be running and have the
    /// same log, fully committed and applied. Takes O(n) time.
    pub fn check_settled(&self, ledger: &mut Ledger) {
        ledger.check(Invariant::Liveness, self.unrest());
    }

    /// Returns whether the cluster has one leader, no joint configuration, and all members running and caught up. Takes
    /// O(n) time.
    pub fn is_settled(&self) -> bool {
        self.unrest().is_none()
    }

    /// Returns the highest index that the node `id` has committed and up to which its log matches the group's committed
    /// log.
    ///
    /// Takes O(1) time unless the node has lost committed entries.
    pub fn kept_by(&self, id: NodeId) -> u64 {
        let host = self.host(id);
        let mut upto = host.commit_index.min(self.committed.last_index());
        while !host.log.agrees(upto, &self.committed) {
            upto -= 1;
        }
        upto
    }

    /// What keeps the group from being at rest.
    fn unrest(&self) -> Option<Finding> {
        let group = &self.memberships.last().expect("the first group is known").1;
        let leads = |(_, host): &(NodeId, &Host)| host.is_up && host.role == Role::Leader;
        let leaders: Vec<NodeId> = self
            .nodes()
            .filter(leads)
            .map(|(id, _)| id)
            .filter(|id| group.is_voter(*id))
            .collect();
        let &[leader] = leaders.as_slice() else {
            return Some(Finding {
                words: format!(
                    "expected one leader after healing, found {}",
                    list(&leaders)
                ),
                nodes: leaders,
            });
        };
        if group.is_joint() {
            return Some(Finding {
                nodes: group.voters(),
                words: "after healing the membership is still joint".into(),
            });
        }
        // The one that is furthest behind says most.
        let mut members = group.members();
        members.sort_by_key(|id| self.known(*id).map_or(0, |host| host.executed_index));
        members.into_iter().find_map(|id| self.lag(leader, id))
    }

    /// Records that a leadership transfer to the node `to` was requested.
    ///
    /// The transfer must succeed if the cluster has been stable long enough for all nodes to catch up, and stays
    /// stable.
    pub fn asked_to_lead(&mut self, now: Micros, to: NodeId) {
        let settled = self.churn.patience().is_some_and(|patience| {
            now.since(self.led.unchanged_since()) > patience && self.group().is_voter(to)
        });
        self.transfer = settled.then_some((now, to));
    }

    /// A transfer that was asked for long ago, in a cluster that nothing has disturbed since, has
    /// happened.
    pub(super) fn check_transfer(&mut self, ledger: &mut Ledger) {
        let (Some((asked, to)), Some(patience)) = (self.transfer, self.churn.patience()) else {
            return;
        };
        if self.led.unchanged_since() > asked {
            self.transfer = None;
        } else if ledger.now().since(asked) > patience {
            self.transfer = None;
            self.check_transferred(ledger, to);
        }
    }

    /// Checks that the node `to` has become the leader. Call this after an undisturbed leadership transfer has had time
    /// to complete.
    pub(crate) fn check_transferred(&self, ledger: &mut Ledger, to: NodeId) {
        let leader = self.leader();
        let broken = (leader != Some(to)).then(|| {
            let now = leader.map_or_else(|| "no node".into(), |leader| leader.to_string());
            Finding::of(
                to,
                format!("leadership was transferred to {to}, but {now} leads"),
            )
        });
        ledger.check(Invariant::Liveness, broken);
    }

    /// What a member lacks of its leader's log, or has not done with it.
    fn lag(&self, leader: NodeId, id: NodeId) -> Option<Finding> {
        let wanted = self.host(leader).log.last_index();
        let Some(host) = self.known(id).filter(|host| host.is_up) else {
            return Some(Finding::of(
                id,
                format!("after healing {id} is not running"),
            ));
        };
        let reached = [
            host.log.last_index(),
            host.commit_index,
            host.executed_index,
        ];
        (reached != [wanted; 3]).then(|| {
            let [last, commit, executed] = reached;
            let words = format!(
                "after healing {id} has last index {last}, commit index {commit} and applied \
                 index {executed}, but the log of leader {leader} ends at {wanted}"
            );
            Finding::about([id, leader], words)
        })
    }
}
