//! The vote and pre-vote requests of a campaign, and their repetition.
//!
//! One lost request or reply would cost a whole election timeout. So a node repeats its request at each heartbeat
//! interval, to the voters that have not replied.
//!
//! The repeats end after half an election timeout. An isolated or removed node campaigns again and again, and should
//! still send fewer messages than a leader does.

use super::Raft;
use super::message::Body;
use super::role::{Campaign, Votes};
use crate::Micros;

impl Raft {
    /// Returns a campaign for `request` that starts now.
    pub(super) fn new_campaign(&self, request: Body) -> Campaign {
        Campaign {
            request,
            repeat_at: self.now + self.config.heartbeat_interval,
            early_until: None,
            votes: Votes::default(),
        }
    }

    /// Sends the campaign's request to every other voter that has not replied.
    pub(super) fn ask_voters(&mut self) {
        let Some(campaign) = self.role_state.campaign() else {
            return;
        };
        let request = campaign.request.clone();
        let mut voters = self.counted_membership().voters();
        voters.retain(|&voter| voter != self.config.id && !campaign.votes.has_replied(voter));
        for voter in voters {
            self.send_when_durable(voter, request.clone());
        }
    }

    /// Returns the time at which this node repeats its request, or `None` if it will not.
    pub(super) fn repeat_deadline(&self) -> Option<Micros> {
        // Without pre-vote, elections are those of the paper: a candidate asks once in each term.
        if !self.config.pre_vote {
            return None;
        }
        let repeat_at = self.role_state.campaign()?.repeat_at;
        let last = self.election_timer.started + Micros(self.config.election_timeout.0 / 2);
        (repeat_at <= last).then_some(repeat_at)
    }

    /// Repeats the request if that is due.
    pub(super) fn repeat_request_if_due(&mut self) {
        let is_due = self.repeat_deadline().is_some_and(|at| at <= self.now);
        let Some(campaign) = self.role_state.campaign_mut().filter(|_| is_due) else {
            return;
        };
        campaign.repeat_at = self.now + self.config.heartbeat_interval;
        // Until the ballot is durable, the first request has not left either. Copies would only queue behind it.
        if self.storage.is_ballot_durable() {
            self.ask_voters();
        }
    }
}
