//! Election Safety, votes, and elections that nothing called for.

use quorate_base::{Micros, NodeId};
use quorate_raft::Role;

use super::commits::LeaderTerm;
use super::{Consensus, Finding, Host, Ledger};
use crate::Invariant;

/// So many leaders are kept, at least: no node wins in a term that all running nodes have left behind.
const LEADERS: usize = 256;

/// A fault or other event that can justify new elections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disturbance {
    /// A disturbance that is already over, such as a restart, a healed link or a requested election.
    Passing,
    /// An ongoing fault, such as a node that is down or a link that loses messages. It lasts until you report
    /// [`Disturbance::Passing`].
    Lasting,
}

/// The terms of a cluster that nothing disturbs.
#[derive(Clone, Copy, Debug)]
pub(super) struct Churn {
    /// How long the consequences of a disturbance may last; `None` if there is always one.
    patience: Option<Micros>,
    /// When the last disturbance ended; `None` while one lasts.
    quiet_since: Option<Micros>,
    /// The highest term seen.
    term: u64,
    /// By how much the term has grown without a reason.
    unasked: u64,
    /// Until when elections are the consequence of one that was asked for.
    asked_until: Micros,
    /// By how much the term has grown since a leader was elected.
    fruitless: u64,
    /// Whether messages or disks are so slow or unreliable that elections may fail for ever.
    is_unsteady: bool,
}

/// An election that was asked for may fail so often before it brings a leader.
const ATTEMPTS: u64 = 8;

impl Churn {
    pub(super) fn new(patience: Option<Micros>) -> Self {
        Self {
            patience,
            quiet_since: Some(Micros::ZERO),
            term: 0,
            unasked: 0,
            asked_until: Micros::ZERO,
            fruitless: 0,
            is_unsteady: false,
        }
    }

    /// Something has happened that may depose a leader, unless something lasts that does.
    pub(super) fn settle_again(&mut self, now: Micros) {
        self.quiet_since = self.quiet_since.map(|since| since.max(now));
    }

    /// By how much the term has grown without a reason. What an operator asks for, as a transfer of the
    /// leadership, is one; but only as long as it brings leaders.
    pub(super) fn unasked(&self) -> u64 {
        self.unasked
    }

    /// How long the consequences of a disturbance may last; `None` if there is always one.
    pub(super) fn patience(&self) -> Option<Micros> {
        self.patience
    }

    /// The term grows; `None` if it is not the highest seen, otherwise that before.
    fn grow(&mut self, now: Micros, term: u64) -> Option<u64> {
        let before = self.term;
        let grown = term.checked_sub(before).filter(|grown| *grown > 0)?;
        self.term = term;
        self.fruitless = self.fruitless.saturating_add(grown);
        let is_asked = now <= self.asked_until && self.fruitless <= ATTEMPTS;
        if !is_asked && !self.is_unsteady {
            self.unasked += grown;
        }
        Some(before)
    }
}

/// The ballots of so many terms before the last election are kept.
const BALLOTS: u64 = 256;

impl Consensus {
    /// A node became leader.
    pub(super) fn elected(&mut self, ledger: &mut Ledger, id: NodeId, term: u64) {
        let commit_index = self.host(id).commit_index;
        let elected = self.leaders.entry(term).or_insert(LeaderTerm {
            leader: id,
            commit_index,
            has_committed: false,
        });
        let first = elected.leader;
        let broken = (first != id).then(|| {
            let words = format!("term {term} has two leaders: first {first}, then {id}");
            Finding::about([id, first], words)
        });
        ledger.check(Invariant::ElectionSafety, broken);
        self.churn.fruitless = 0;
        self.transfer.take_if(|(_, to)| *to == id);
        self.check_complete(ledger, id, term);
        self.check_own_ballot(ledger, id, term);
        // Votes that a paused node takes in late may make it the leader of a term that is long over.
        let stands = |(_, host): &(NodeId, &Host)| host.is_up && host.role == Role::Candidate;
        let candidates = self.nodes().filter(stands);
        let oldest = candidates.map(|(_, host)| host.term).min();
        let oldest = oldest.unwrap_or(term).min(term.saturating_sub(BALLOTS));
        self.ballots = self.ballots.split_off(&(oldest, NodeId(0)));
        self.forget_leaders();
    }

    /// The leader of a term, if there was one.
    pub(super) fn elected_in(&self, term: u64) -> Option<NodeId> {
        self.leaders.get(&term).map(|elected| elected.leader)
    }

    /// A node told its vote. Its own, too: a candidate has voted for itself.
    pub(super) fn voted(&mut self, ledger: &mut Ledger, id: NodeId, term: u64, candidate: NodeId) {
        let before = self.host(id).promises.vote;
        let other = before.filter(|(voted_in, first)| *voted_in == term && *first != candidate);
        let broken = other.map(|(_, first)| {
            let words =
                format!("{id} voted twice in term {term}: for {first}, then for {candidate}");
            Finding::about([id, candidate, first], words)
        });
        ledger.check(Invariant::VoteUniqueness, broken);
        if before.is_none_or(|(voted_in, _)| voted_in < term) {
            self.host_mut(id).promises.vote = Some((term, candidate));
        }
        let ballot = self.ballots.entry((term, candidate)).or_default();
        if !ballot.contains(&id) {
            ballot.push(id);
        }
    }

    /// Leaders of terms that the disk of every running node has left behind. One that is down may stay so.
    fn forget_leaders(&mut self) {
        if self.leaders.len() <= 2 * LEADERS {
            return;
        }
        let running = self.nodes().filter(|(_, host)| host.is_up);
        let terms = running.map(|(_, host)| host.durable.hard_state.term);
        let left_behind = terms.min().unwrap_or(0);
        let keep_from = self.leaders.keys().rev().nth(LEADERS).copied().unwrap_or(0);
        self.leaders = self.leaders.split_off(&keep_from.min(left_behind));
    }

    /// Records a fault or other event that can justify new elections.
    pub fn disturbed(&mut self, now: Micros, disturbance: Disturbance) {
        self.churn.quiet_since = match disturbance {
            Disturbance::Passing => Some(now),
            Disturbance::Lasting => None,
        };
    }

    /// Records that an operator requested an election or a leadership transfer.
    ///
    /// Further elections are tolerated for a while, and an earlier transfer no longer has to complete.
    pub fn election_asked(&mut self, now: Micros) {
        self.called(now);
        self.transfer = None;
        self.churn.asked_until = now + self.churn.patience.unwrap_or(Micros::ZERO);
    }

    /// Tells the Raft invariant checker whether messages or disks are currently slower or less reliable than
    /// configured.
    ///
    /// That excuses endless elections. Nodes that are down and links that are cut do not.
    pub fn unsteady(&mut self, is_unsteady: bool) {
        self.churn.is_unsteady = is_unsteady;
    }

    /// Returns whether an operator requested an election recently enough to justify elections at `now`.
    pub fn is_election_asked(&self, now: Micros) -> bool {
        now <= self.churn.asked_until && self.churn.asked_until > Micros::ZERO
    }

    /// A term that grows although nothing has disturbed the cluster for long.
    pub(super) fn check_churn(&mut self, ledger: &mut Ledger, id: NodeId, term: u64) {
        let churn = &mut self.churn;
        let Some(before) = churn.grow(ledger.now(), term) else {
            return;
        };
        let (Some(patience), Some(since)) = (churn.patience, churn.quiet_since) else {
            return;
        };
        let quiet = ledger.now().since(since);
        let broken = (quiet > patience).then(|| {
            let words = format!(
                "the term of {id} rose from {before} to {term} after {quiet} s without faults"
            );
            Finding::of(id, words)
        });
        ledger.check(Invariant::BoundedChurn, broken);
    }

    /// Returns the running leader with the highest term, or `None` if no running node leads.
    pub fn leader(&self) -> Option<NodeId> {
        let leaders = self
            .nodes()
            .filter(|(_, host)| host.is_up && host.role == Role::Leader);
        leaders.max_by_key(|(_, host)| host.term).map(|(id, _)| id)
    }
}
