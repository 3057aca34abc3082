//! The promises of progress that have a bound, so that a single step can break them.

use quorate_base::Micros;
use quorate_raft::{Body, EntryKind, Input, Message, Role, Standing};

use super::step::{Checked, Step};
use super::{Rule, Spec};

/// A timeout is below two election timeouts, and a candidate extends it up to four times.
const LONGEST_WAIT: u64 = 8;

impl Spec {
    pub(super) fn check_proposals(&mut self, step: &Step<'_>) -> Checked {
        let is_command = |it: &Message| {
            matches!(
                it.body,
                Body::Propose {
                    kind: EntryKind::Command,
                    ..
                }
            )
        };
        let accepted = match step.input {
            Input::Propose { .. } => 1,
            Input::ProposeBatch { payloads } => payloads.len(),
            Input::Receive(message) => usize::from(step.leads && is_command(message)),
            _ => 0,
        };
        let written = step
            .effects
            .persist
            .iter()
            .flat_map(|write| write.entries.iter());
        let appended = written.filter(|entry| step.leads && entry.kind() == EntryKind::Command);
        let forwarded = step.effects.send.iter().filter(|sent| is_command(sent));
        let used = (appended.count() + forwarded.count()) as u64;
        let available = self.unused_commands + accepted as u64;
        if available == 0 && used == 0 {
            return Ok(());
        }
        let must_append = self.view.role == Role::Leader && step.raft.transferring_to().is_none();
        // A node may have dropped commands before its election.
        let holds_back = must_append && !step.is_election() && used < available;
        step.require(Rule::ProposalIsUsedOnce, used <= available && !holds_back)?;
        self.unused_commands = if must_append { 0 } else { available - used };
        Ok(())
    }

    /// `was_writing` says whether a write was pending before the step.
    pub(super) fn check_campaigns(&mut self, step: &Step<'_>, was_writing: bool) -> Checked {
        let (before, after, raft) = (step.before, self.view, step.raft);
        if after.role == Role::Leader {
            self.waits_since = Micros::ZERO;
            return Ok(());
        }
        let asks = |sent: &Message| matches!(sent.body, Body::PreVote { .. });
        if (before.term, before.vote, before.role) != (after.term, after.vote, after.role)
            || before.is_quiesced
            || was_writing
            || step.message.is_some_and(|it| it.body.is_from_leader())
            || step.effects.send.iter().any(asks)
        {
            self.waits_since = step.now;
        }
        let is_voter = self.memberships.newest().standing(raft.id()) == Standing::Voter;
        if !is_voter || after.is_quiesced || self.disk.is_writing() {
            return Ok(());
        }
        let latest = self.waits_since + raft.config().election_timeout.times(LONGEST_WAIT);
        let is_overdue = matches!(step.input, Input::Tick) && step.now >= latest;
        let asks_for_tick = raft.next_deadline().is_some_and(|at| at <= latest);
        step.require(Rule::VoterCampaigns, asks_for_tick && !is_overdue)
    }
}
