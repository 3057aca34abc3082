//! A follower's side of a read lease: its promise not to vote.
//!
//! A leader with a lease serves reads without asking anyone, because a quorum has promised to elect no other leader
//! yet. The promise must therefore outlast whatever makes a node forget its leader, such as a higher term or a restart.
//! Only time ends it. Every way to vote, for another node or for the node itself, consults it.
//!
//! The one exception is an election in a leadership transfer, because the leader gives up its lease before it starts
//! that election.

use super::Raft;
use super::config::{Config, ReadPolicy};
use super::error::StepError;
use super::voting::VoteDecision;
use crate::Micros;

/// The time until which a node does not vote. Without leases, it is always in the past.
#[derive(Clone, Copy, Debug, Default)]
#[cfg_attr(feature = "checking", derive(Hash))]
pub(super) struct LeasePromise {
    until: Micros,
    /// Whether the node only assumes that it made the promise before a restart.
    is_assumed: bool,
}

impl LeasePromise {
    /// Returns the promise of a node that restarts at `now`. It may have answered its leader just before.
    pub(super) fn after_restart(config: &Config, now: Micros) -> Self {
        let mut promise = Self::default();
        promise.renew(config, now);
        promise.is_assumed = true;
        promise
    }

    /// Extends the promise, because a message from the leader has arrived at `now`.
    #[inline(always)]
    pub(super) fn renew(&mut self, config: &Config, now: Micros) {
        if let ReadPolicy::Lease { .. } = config.reads {
            self.until = now + config.election_timeout;
            self.is_assumed = false;
        }
    }

    /// Returns why the node ignores a request for a vote or a pre-vote at `now`, if the promise still holds.
    pub(super) fn reason_to_ignore(self, now: Micros) -> Option<VoteDecision> {
        (now < self.until).then_some(if self.is_assumed {
            VoteDecision::RecentlyRestarted
        } else {
            VoteDecision::LeaseHeld
        })
    }
}

impl Raft {
    /// Checks that the promise has ended. If this node campaigned sooner, it could commit writes while the old leader
    /// still serves reads under its lease.
    pub(super) fn validate_lease_expired(&self, now: Micros) -> Result<(), StepError> {
        let until = self.lease_promise.until;
        if self.now.max(now) < until {
            return Err(StepError::LeaseHeld { until });
        }
        Ok(())
    }

    /// Returns the time at which this node campaigns, unless it hears from a leader first.
    pub(super) fn campaign_deadline(&self) -> Micros {
        self.election_timer.deadline().max(self.lease_promise.until)
    }
}
