//! The election timer, and its allowance for slow disks.
//!
//! A vote takes two writes in sequence: the candidate's, and then the voter's. If the timers expired meanwhile, every
//! election would be replaced by the next, and a group with slow disks would never have a leader. Two rules prevent
//! that:
//!
//! - The time in which a node writes its own vote does not count.
//! - A candidate cannot see the voters' disks. So it doubles its timeout after each vote that has timed out.

use super::Raft;
use super::effects::{Role, RoleChangeReason};
use crate::{Micros, Random};

/// The limit keeps a candidate that has merely lost messages from delaying its next attempt for long.
const MAX_DOUBLINGS: u32 = 2;

/// The timer that starts an election when a node has not heard from a leader.
#[derive(Clone, Copy, Debug)]
pub(super) struct ElectionTimer {
    /// The time of the last reset.
    pub(super) started: Micros,
    /// The timeout. It is drawn at random for every election, so that split votes do not repeat.
    pub(super) timeout: Micros,
}

impl ElectionTimer {
    /// Starts a timer with a random timeout in `election_timeout..2 * election_timeout`.
    pub(super) fn with_random_timeout(
        now: Micros,
        election_timeout: Micros,
        random: &mut Random,
    ) -> Self {
        let timeout = election_timeout + Micros(random.below(election_timeout.0));
        Self {
            started: now,
            timeout,
        }
    }

    /// Returns the time at which the timer expires.
    pub(super) fn deadline(&self) -> Micros {
        self.started + self.timeout
    }
}

impl Raft {
    pub(super) fn new_election_timer(&mut self) -> ElectionTimer {
        ElectionTimer::with_random_timeout(self.now, self.config.election_timeout, &mut self.random)
    }

    pub(super) fn new_candidate_timer(&mut self) -> ElectionTimer {
        let mut timer = self.new_election_timer();
        timer.timeout = timer.timeout.times(1 << self.timeout_doublings);
        timer
    }

    /// Starts the next campaign, unless this node's disk is what holds up the current election.
    pub(super) fn election_timer_expired(&mut self) {
        if self.is_writing_vote() {
            return self.restart_election_timers();
        }
        // A quorum has just granted this candidate's pre-vote, so the voters are reachable. Without pre-vote, the usual
        // causes are a partition or a split vote, and a longer wait would not help.
        if self.role() == Role::Candidate && self.config.pre_vote {
            self.timeout_doublings = MAX_DOUBLINGS.min(self.timeout_doublings + 1);
        }
        self.campaign(RoleChangeReason::ElectionTimeout);
    }

    /// Returns whether an open election waits for this node to make its vote durable.
    pub(super) fn is_writing_vote(&self) -> bool {
        !self.storage.is_ballot_durable() && self.vote.is_some() && self.leader.is_none()
    }

    /// Restarts the timers of an election, because this node's request or reply has not left before now.
    ///
    /// The repeats count from the start of the election timer. Restarting that alone would make an old repeat due.
    pub(super) fn restart_election_timers(&mut self) {
        self.election_timer.started = self.now;
        if let Some(campaign) = self.role_state.campaign_mut() {
            campaign.repeat_at = self.now + self.config.heartbeat_interval;
        }
    }
}
