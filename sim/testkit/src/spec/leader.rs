//! The rules for a leader's log, its commit index and its messages (dissertation, sections 3.5, 3.6 and 3.10).

use quorate_base::{Micros, NodeId};
use quorate_raft::{Body, Entries, Input, Membership, Message, SnapshotContent, Standing};

use super::membership::is_quorum;
use super::step::{Checked, Step};
use super::{Rule, Spec};

/// What a leader has learned and done since its election.
#[derive(Clone, Debug, Hash)]
pub(super) struct Leading {
    /// The last index before the leader's first entry.
    pub(super) inherited: u64,
    elected_at: Micros,
    /// Whether the leader has told another node to campaign.
    pub(super) has_offered: bool,
    /// The members that have replied, in order.
    peers: Vec<Peer>,
}

/// What a member's replies in this term prove.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(super) struct Peer {
    id: NodeId,
    /// The index up to which the member has stored the leader's log.
    stored: u64,
    /// The last heartbeat round that the member has answered.
    pub(super) round: u64,
    /// With leases, a time by the leader's clock after which the member has renewed its promise.
    pub(super) promised_after: Option<Micros>,
}

impl Leading {
    pub(super) fn new(step: &Step<'_>) -> Self {
        Self {
            inherited: step.before.last.index,
            elected_at: if step.uses_leases() {
                step.now
            } else {
                Micros::ZERO
            },
            has_offered: false,
            peers: Vec::new(),
        }
    }

    pub(super) fn peer(&self, id: NodeId) -> Peer {
        let found = self.peers.iter().find(|peer| peer.id == id);
        found.copied().unwrap_or(Peer {
            id,
            ..Peer::default()
        })
    }

    fn note_reply(&mut self, step: &Step<'_>, reply: &Message) {
        let mut peer = self.peer(reply.from);
        let sent_at = match reply.body {
            Body::AppendAccepted { match_index } => {
                peer.stored = peer.stored.max(match_index);
                self.elected_at
            }
            Body::HeartbeatReply {
                round: round @ 1..,
                sent_at,
            } => {
                peer.round = peer.round.max(round);
                sent_at
            }
            _ => return,
        };
        if step.uses_leases() {
            peer.promised_after = peer.promised_after.max(Some(sent_at));
        }
        match self.peers.binary_search_by_key(&peer.id, |it| it.id) {
            Ok(position) => self.peers[position] = peer,
            Err(position) => self.peers.insert(position, peer),
        }
    }
}

impl Spec {
    pub(super) fn leading(&self) -> &Leading {
        self.term.leading.as_ref().expect("a leader was elected")
    }

    /// Returns the membership by which a leader counts: the one that elected it, until it applies a later one.
    pub(super) fn leader_membership(&self) -> &Membership {
        self.memberships
            .at(self.view.applied.max(self.leading().inherited))
    }

    pub(super) fn has_committed_in_term(step: &Step<'_>) -> bool {
        let raft = step.raft;
        raft.log().term_at(raft.commit_index()) == Some(raft.term())
    }

    pub(super) fn check_appends(&self, step: &Step<'_>) -> Checked {
        let (log, old_end) = (step.raft.log(), step.before.last);
        if self.view.last == old_end && step.effects.persist.is_none() {
            return Ok(());
        }
        let mut write = step.effects.persist.iter();
        let deletes = write.any(|it| it.snapshot.is_some() || it.truncate_from.is_some());
        let mut added = log.range(old_end.index + 1..log.last_index() + 1);
        let appends = log.position(old_end.index) == Some(old_end)
            && added.all(|(_, entry)| entry.term() == step.raft.term());
        step.require(Rule::LeaderOnlyAppends, appends && !deletes)
    }

    /// Records what a reply proves, and checks a commit.
    pub(super) fn check_leading(&mut self, step: &Step<'_>) -> Checked {
        let leading = self.term.leading.as_mut().expect("a leader was elected");
        if let Some(reply) = step.message {
            leading.note_reply(step, reply);
        }
        // A node that is removed and added again may have a new disk.
        if let Input::Applied { index } = *step.input {
            let groups = [index, index.max(leading.inherited)].map(|it| self.memberships.at(it));
            let is_member = |id| {
                groups
                    .iter()
                    .any(|it| it.standing(id) != Standing::Outsider)
            };
            leading.peers.retain(|peer| is_member(peer.id));
        }
        let commit = step.raft.commit_index();
        if commit == step.before.commit {
            return Ok(());
        }
        step.require(Rule::CommitsOwnTerm, Self::has_committed_in_term(step))?;
        let has_entry = |voter| {
            if voter == step.raft.id() {
                self.disk.holds(commit)
            } else {
                self.leading().peer(voter).stored >= commit
            }
        };
        step.require(
            Rule::CommitHasQuorum,
            is_quorum(self.leader_membership(), has_entry),
        )
    }

    pub(super) fn check_sent_as_leader(
        &mut self,
        step: &Step<'_>,
        sent: &Message,
        last_round: u64,
    ) -> Checked {
        let (commit, stored) = (
            step.raft.commit_index(),
            self.leading().peer(sent.to).stored,
        );
        let announces =
            |index: u64| step.require(Rule::AnnouncesOnlyMatches, index <= commit.min(stored));
        match sent.body {
            Body::Append {
                previous_index,
                previous_term,
                ref entries,
                commit_index,
            } => {
                let is_own = is_part_of_log(step, previous_index, previous_term, entries);
                step.require(Rule::LeaderSendsItsLog, is_own && commit_index <= commit)?;
                if !entries.is_empty() && self.is_witness(sent.to) {
                    let is_durable = self.disk.holds(previous_index + entries.len() as u64);
                    step.require(Rule::WitnessGetsDurableEntries, is_durable)?;
                }
                Ok(())
            }
            Body::Snapshot {
                ref snapshot,
                content,
            } => {
                self.check_snapshot(step, snapshot)?;
                let has_data = content == SnapshotContent::State;
                step.require(
                    Rule::WitnessHasNoState,
                    has_data || self.is_witness(sent.to),
                )
            }
            Body::Commit { commit_index } | Body::Quiesce { commit_index } => {
                announces(commit_index)
            }
            Body::Heartbeat {
                commit_index,
                round,
                sent_at,
            } => {
                self.term.round = self.term.round.max(round);
                step.require(
                    Rule::HeartbeatsAreFresh,
                    round > last_round && sent_at <= step.now,
                )?;
                announces(commit_index)
            }
            Body::TimeoutNow => {
                let is_voter = self.leader_membership().standing(sent.to) == Standing::Voter;
                if let Some(leading) = &mut self.term.leading {
                    leading.has_offered = true;
                }
                step.require(
                    Rule::OffersToCompleteVoter,
                    is_voter && stored >= step.before.last.index,
                )
            }
            _ => Ok(()),
        }
    }

    fn is_witness(&self, node: NodeId) -> bool {
        let groups = [
            self.leader_membership(),
            self.memberships.at(self.view.applied),
        ];
        groups.iter().any(|group| group.witnesses().contains(&node))
    }
}

/// Each entry has a hash of the log up to it, so comparing both ends is enough.
fn is_part_of_log(
    step: &Step<'_>,
    previous_index: u64,
    previous_term: u64,
    entries: &Entries,
) -> bool {
    let log = step.raft.log();
    let previous = log.position(previous_index);
    let last_hash = log.prefix_hash_at(previous_index + entries.len() as u64);
    previous.is_some_and(|it| (it.term, it.prefix_hash) == (previous_term, entries.previous_hash()))
        && entries
            .last()
            .is_none_or(|last| Some(last.prefix_hash()) == last_hash)
}
