//! What messages say, against what their senders are.

use quorate_base::NodeId;
use quorate_raft::{Body, Entry, Message, Progress, Raft, Role, SnapshotContent, Standing};

use super::{Consensus, Finding, Ledger, Link};
use crate::Invariant;

impl Consensus {
    /// Messages leave their sender.
    pub(super) fn check_sent(&mut self, ledger: &mut Ledger, raft: &Raft, messages: &[Message]) {
        // The same for all: a leader speaks in one term.
        let leads = raft.role() == Role::Leader;
        let own = leads.then(|| self.elected_in(raft.term()));
        for message in messages {
            let progress = raft.progress(message.to);
            if let Some(progress) = progress {
                let host = self.host(raft.id());
                host.check_progress(ledger, raft, message.to, progress);
            }
            if message.body.is_from_leader() {
                let own = own.filter(|_| message.term == raft.term());
                let elected = own.unwrap_or_else(|| self.elected_in(message.term));
                spoke_as_leader(ledger, message, elected);
            }
            self.check_message(ledger, message, raft, progress);
            self.check_promise(ledger, message);
        }
    }

    fn check_message(
        &self,
        ledger: &mut Ledger,
        message: &Message,
        raft: &Raft,
        progress: Option<&Progress>,
    ) {
        let Message { from, to, term, .. } = *message;
        let own = raft.term();
        let strange = (term > own || from != raft.id()).then(|| {
            let words = format!("{from} sent {to} a message in term {term} while in term {own}");
            Finding::about([from, to], words)
        });
        ledger.check(Invariant::MessageSanity, strange);
        match &message.body {
            Body::Append {
                previous_index,
                previous_term,
                entries,
                commit_index,
            } => {
                check_announced(ledger, message, raft, *commit_index, u64::MAX);
                self.check_entries(ledger, message, (*previous_index, *previous_term), entries);
            }
            Body::Heartbeat { commit_index, .. }
            | Body::Commit { commit_index }
            | Body::Quiesce { commit_index } => {
                // A node that is removed in this very step is still told; how far it matched is forgotten.
                let matched = progress.map_or(u64::MAX, |progress| progress.match_index);
                check_announced(ledger, message, raft, *commit_index, matched);
            }
            Body::Snapshot { snapshot, content } => {
                let index = snapshot.position.index;
                check_announced(ledger, message, raft, index, u64::MAX);
                self.check_entries(ledger, message, (index, snapshot.position.term), &[]);
                check_content(ledger, message, raft, *content);
            }
            _ => {}
        }
    }

    /// The entries that are sent are those of the sender's log, after what it says precedes them.
    fn check_entries(
        &self,
        ledger: &mut Ledger,
        message: &Message,
        (previous_index, previous_term): (u64, u64),
        entries: &[Entry],
    ) {
        let log = &self.host(message.from).log;
        let Some(previous) = log.link(previous_index, &self.committed) else {
            // Compacted away at every node, or beyond the sender's log.
            let beyond = previous_index > log.last_index();
            let broken =
                beyond.then(|| self.strange_entries(message.from, message.to, previous_index));
            return ledger.check(Invariant::MessageSanity, broken);
        };
        let last = entries.iter().fold(previous, Link::then);
        let last_index = previous_index + entries.len() as u64;
        let own = log.link(last_index, &self.committed);
        let is_own = previous.term == previous_term && own == Some(last);
        let broken =
            (!is_own).then(|| self.strange_entries(message.from, message.to, previous_index));
        ledger.check(Invariant::MessageSanity, broken);
    }

    fn strange_entries(&self, from: NodeId, to: NodeId, previous_index: u64) -> Finding {
        let last = self.host(from).log.last_index();
        let words = format!(
            "{from} sent {to} entries after index {previous_index} that differ from its own log, \
             which ends at {last}"
        );
        Finding::about([from, to], words)
    }
}

/// A message that only a leader can send: its sender was elected in that term.
fn spoke_as_leader(ledger: &mut Ledger, message: &Message, elected: Option<NodeId>) {
    let Message { from, term, .. } = *message;
    let broken = (elected != Some(from)).then(|| {
        let words = match elected {
            Some(leader) => format!("{leader} won that term"),
            None => "no node won that term".into(),
        };
        Finding::of(
            from,
            format!("{from} acted as leader of term {term}, but {words}"),
        )
    });
    ledger.check(Invariant::ElectionSafety, broken);
}

/// A witness gets the position of a snapshot, all others the state, too.
fn check_content(ledger: &mut Ledger, message: &Message, raft: &Raft, content: SnapshotContent) {
    let Message { from, to, .. } = *message;
    let groups = [raft.membership(), raft.counted_membership()];
    let is_witness = groups.map(|group| group.standing(to) == Standing::Witness);
    let is_position = content == SnapshotContent::PositionOnly;
    let broken = (is_witness.contains(&true) != is_position).then(|| {
        let words = format!("{from} sent {to} the wrong kind of snapshot for its role");
        Finding::about([from, to], words)
    });
    ledger.check(Invariant::MessageSanity, broken);
}

/// A leader announces no more than it has committed, nor than the receiver is known to have.
fn check_announced(ledger: &mut Ledger, message: &Message, raft: &Raft, index: u64, matched: u64) {
    let limit = raft.commit_index().min(matched);
    let broken = (index > limit).then(|| {
        let Message { from, to, .. } = *message;
        let words = format!("{from} sent {to} commit index {index}, but may send at most {limit}");
        Finding::about([from, to], words)
    });
    ledger.check(Invariant::MessageSanity, broken);
}
