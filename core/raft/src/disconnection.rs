//! Early elections: a follower campaigns as soon as the connection to its leader closes.
//!
//! The operating system closes the sockets of a process that has died, so a close usually means that the leader is
//! gone. But a connection can also close while the leader lives. These rules make that harmless:
//!
//! - The follower starts only a pre-vote, and the nodes that still hear the leader ignore it. That needs both pre-vote
//!   and check-quorum. Without them, or with leases, a close has no effect.
//! - If the connections to other voters close too, the network or a proxy is the likelier cause. The follower then
//!   waits for its timeout.
//! - A leader that is heard again in the same term did not die. The follower ignores its next closes.
//! - Across terms, a node reacts to one close per election timeout, after a short burst.
//!
//! All followers notice a death at nearly the same time, and [yielding](super::yielding) chooses among them. Two more
//! rules cover the differences that remain:
//!
//! - A node keeps the requests that it ignored just before it noticed the close, and answers them then.
//! - A node with a quorum of pre-votes briefly waits for the voters with higher IDs. Otherwise two nodes of five could
//!   both win their pre-votes before they hear from each other, and split the vote.

use alloc::vec::Vec;
use core::mem;

use super::Raft;
use super::config::ReadPolicy;
use super::effects::{Role, RoleChangeReason};
use super::membership::Standing;
use super::message::{Body, Message};
use super::quorum::Tally;
use crate::{Micros, NodeId};

/// A link counts as flapping until it has stayed open for this many election timeouts.
const FLAPPING_TIMEOUTS: u64 = 10;
/// The number of leaders whose closes a node reacts to in quick succession.
const BURST: u64 = 3;

/// The recent closes and ignored requests of a node.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "checking", derive(Hash))]
pub(super) struct Disconnections {
    /// The time at which each voter's connection last closed.
    closed_at: Vec<(NodeId, Micros)>,
    /// The last request of each voter that this node ignored, with its time of arrival.
    ignored: Vec<(Message, Micros)>,
    /// The term and the time of the last close of a leader's connection.
    leader_closed: Option<(u64, Micros)>,
    /// The state of the rate limit. Each reaction moves this time one election timeout further into the future.
    busy_until: Micros,
}

impl Disconnections {
    /// Records a close of the connection to the leader of `term`, and returns whether the node may react to it.
    fn admit(&mut self, now: Micros, term: u64, election_timeout: Micros) -> bool {
        let timeouts = |count| election_timeout.times(count);
        // A process that dies never leads the same term again, so this rule does not delay a series of real crashes.
        let is_flapping =
            (self.leader_closed.replace((term, now))).is_some_and(|(last_term, at)| {
                last_term == term && now.since(at) < timeouts(FLAPPING_TIMEOUTS)
            });
        // Without a limit, a fault that closes the connections of every new leader would cause elections as fast as
        // the disks allow.
        if is_flapping || self.busy_until.since(now) > timeouts(BURST - 1) {
            return false;
        }
        self.busy_until = self.busy_until.max(now) + election_timeout;
        true
    }
}

impl Raft {
    /// Handles the report that the last connection to `peer` has closed.
    pub(super) fn disconnected(&mut self, peer: NodeId) {
        let is_leader_lost = self.role() == Role::Follower && self.leader == Some(peer);
        // Only the loss of the leader ends quiescence. Otherwise the restart of a follower would wake the whole group.
        if is_leader_lost {
            self.wake_if_quiesced();
        }
        if !self.elects_early() {
            return;
        }
        self.record_close(peer);
        if is_leader_lost {
            self.leader_disconnected();
        } else if self.early_deadline().is_some() {
            if self.is_quorum_disconnected() {
                self.step_down(RoleChangeReason::QuorumDisconnected);
            } else {
                self.conclude_election();
            }
        }
    }

    /// Keeps a vote or pre-vote request that this node ignores, in case the leader's connection is about to close.
    pub(super) fn keep_ignored_request(&mut self, request: &Message) {
        if self.elects_early() && self.counted_membership().is_voter(request.from) {
            let (ignored, now) = (&mut self.disconnections.ignored, self.now);
            let interval = self.config.heartbeat_interval;
            ignored.retain(|(kept, at)| kept.from != request.from && now.since(*at) < interval);
            ignored.push((request.clone(), self.now));
        }
    }

    /// Returns whether an early pre-vote still waits for a voter that may be about to campaign too.
    ///
    /// Of any two nodes, the one with the lower ID waits for the other's reply. By then one of them has yielded, or
    /// has learned of the other's higher term.
    pub(super) fn awaits_possible_rival(&self) -> bool {
        let Some(campaign) = self.role_state.campaign() else {
            return false;
        };
        let membership = self.counted_membership();
        let may_campaign = |voter: NodeId| {
            voter > self.config.id
                && membership.standing(voter) == Standing::Voter
                && !campaign.votes.has_replied(voter)
                && !self.has_just_closed(voter)
        };
        campaign.early_until.is_some() && membership.voters().into_iter().any(may_campaign)
    }

    /// Returns the time at which an early pre-vote becomes an ordinary one.
    pub(super) fn early_deadline(&self) -> Option<Micros> {
        self.role_state.campaign()?.early_until
    }

    /// Stops waiting for possible rivals if that is due.
    pub(super) fn end_early_phase_if_due(&mut self) {
        let now = self.now;
        if let Some(campaign) = self.role_state.campaign_mut()
            && campaign.early_until.take_if(|at| *at <= now).is_some()
        {
            self.conclude_election();
        }
    }

    /// Returns whether the settings allow early elections.
    ///
    /// Without pre-vote or check-quorum, one follower's campaign would depose a leader that the others still hear. With
    /// leases, this node has promised its leader not to vote for an election timeout, and the leader may still serve
    /// reads on that promise.
    fn elects_early(&self) -> bool {
        self.config.pre_vote && self.config.check_quorum && self.config.reads == ReadPolicy::Quorum
    }

    fn leader_disconnected(&mut self) {
        let (now, timeout) = (self.now, self.config.election_timeout);
        if self.is_quorum_disconnected() || !self.disconnections.admit(now, self.term, timeout) {
            return;
        }
        self.forget_leader();
        let mut requests = mem::take(&mut self.disconnections.ignored);
        // A node that still campaigns repeats its request, so the sender of an older one may have given up.
        requests.retain(|(_, at)| now.since(*at) < self.config.heartbeat_interval);
        let has_candidate = requests.iter().any(|(request, _)| {
            matches!(request.body, Body::Vote { .. }) && request.term > self.term
        });
        // This node's request must leave before its replies, so that a rival that ranks lower yields before it counts
        // this node's grant.
        if self.is_electable() && !has_candidate {
            self.campaign(RoleChangeReason::LeaderDisconnected);
        }
        // This is safe because the network could have delayed these requests until now.
        for (request, _) in &requests {
            self.receive_validated(request);
        }
    }

    fn record_close(&mut self, peer: NodeId) {
        let (now, interval) = (self.now, self.config.heartbeat_interval);
        let is_voter = self.counted_membership().is_voter(peer);
        let closed_at = &mut self.disconnections.closed_at;
        closed_at.retain(|(voter, at)| *voter != peer && now.since(*at) < interval);
        closed_at.extend(is_voter.then_some((peer, now)));
    }

    /// Returns whether the connection to `voter` closed within the last heartbeat interval. No input reports a new
    /// connection, so an older close says nothing about the present.
    fn has_just_closed(&self, voter: NodeId) -> bool {
        let mut closed_at = self.disconnections.closed_at.iter();
        closed_at
            .any(|(id, at)| *id == voter && self.now.since(*at) < self.config.heartbeat_interval)
    }

    /// Returns whether the voters whose connections have not just closed are too few for a quorum.
    fn is_quorum_disconnected(&self) -> bool {
        let is_connected = |voter| Some(!self.has_just_closed(voter));
        self.counted_membership().tally(is_connected) != Tally::Won
    }
}
