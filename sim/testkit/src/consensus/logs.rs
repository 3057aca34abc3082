//! Leader Append-Only, Log Matching, and what makes a log well-formed.

use quorate_base::NodeId;
use quorate_raft::{Boundary, EntryKind, Persist, Raft, Role};

use super::{Consensus, Finding, Ledger, Link, Tail};
use crate::Invariant;

impl Consensus {
    /// Entries from an index on are cut from a log in memory.
    pub(super) fn truncated(&mut self, ledger: &mut Ledger, id: NodeId, from: u64, raft: &Raft) {
        let host = self.host(id);
        // A leader that steps down may cut its log in the same step.
        let leads = (host.role == Role::Leader && raft.role() == Role::Leader).then(|| {
            Finding::of(
                id,
                format!(
                    "{id}, leader of term {}, truncated its log at index {from}",
                    host.term
                ),
            )
        });
        ledger.check(Invariant::LeaderAppendOnly, leads);
        let committed = (from <= host.commit_index).then(|| {
            Finding::of(
                id,
                format!(
                    "{id} truncated its log at index {from} after committing index {}",
                    host.commit_index
                ),
            )
        });
        ledger.check(Invariant::CommittedIsImmutable, committed);
        self.check_cut(ledger, id, from);
        let host = self.host_mut(id);
        host.log.truncate(from);
        while host.changes.back().is_some_and(|change| *change >= from) {
            host.changes.pop_back();
        }
        while host.made.back().is_some_and(|(since, _)| *since >= from) {
            host.made.pop_back();
        }
    }

    /// A log starts over from a snapshot.
    pub(super) fn installed(&mut self, ledger: &mut Ledger, id: NodeId, position: Boundary) {
        let Boundary { index, term, .. } = position;
        let known = self.committed.get(index).map(|entry| entry.link.term);
        let is_forgotten = index <= self.committed.forgotten();
        let broken = (known != Some(term) && !is_forgotten).then(|| {
            let words = format!(
                "{id} installed a snapshot at index {index}, term {term}, which was never \
                 committed"
            );
            Finding::of(id, words)
        });
        ledger.check(Invariant::StateMachineSafety, broken);
        // Changes can be appended before the snapshot is applied. They build on its membership, not on the applied one.
        let membership = self.membership_at(index).clone();
        let host = self.host_mut(id);
        host.log = Tail::at(index);
        host.changes.clear();
        host.made = [(index, membership)].into();
        host.executed_index = index;
        // What was accepted beyond it is overtaken: a log that has the snapshot's entry is kept.
        let promises = &mut host.promises;
        if promises
            .accepted
            .is_some_and(|(highest, _)| highest > index)
        {
            promises.accepted = None;
        }
    }

    /// Entries are put into a log; their links are added to `links`.
    pub(super) fn appended(
        &mut self,
        ledger: &mut Ledger,
        id: NodeId,
        raft: &Raft,
        persist: &Persist,
        links: &mut Vec<Link>,
    ) {
        if persist.entries.is_empty() {
            return;
        }
        let host = self.host(id);
        let last_index = host.log.last_index();
        let mut previous = host.last(&self.committed);
        let gap = (persist.first_index != last_index + 1).then(|| {
            let first = persist.first_index;
            Finding::of(
                id,
                format!("{id} appended at index {first} to a log that ends at {last_index}"),
            )
        });
        ledger.check(Invariant::WellFormedLogs, gap);
        let (term, leads) = (raft.term(), raft.role() == Role::Leader);
        for (index, entry) in (persist.first_index..).zip(persist.entries.iter()) {
            let link = previous.then(entry);
            let disorder = (link.term < previous.term || link.term > term).then(|| {
                let words = format!(
                    "{id}, in term {term}, appended an entry from term {} after one from term {}",
                    link.term, previous.term
                );
                Finding::of(id, words)
            });
            ledger.check(Invariant::WellFormedLogs, disorder);
            if leads {
                let foreign = (link.term != term).then(|| {
                    let words = format!(
                        "{id}, leader of term {term}, appended an entry from term {}",
                        link.term
                    );
                    Finding::of(id, words)
                });
                ledger.check(Invariant::LeaderAppendOnly, foreign);
            }
            self.check_matching(ledger, id, index, link);
            if entry.kind() == EntryKind::Membership {
                self.change_appended(ledger, id, index, entry);
            }
            self.host_mut(id).log.push(link);
            links.push(link);
            previous = link;
        }
    }

    /// What is seen of an index and a term must be what was seen of them first.
    fn check_matching(&mut self, ledger: &mut Ledger, id: NodeId, index: u64, link: Link) {
        if index <= self.committed.forgotten() {
            return;
        }
        let committed = self.committed.get(index);
        let first = match committed {
            Some(entry) if entry.link.term == link.term => entry.link.hash,
            _ => *self.open.entry((index, link.term)).or_insert(link.hash),
        };
        let broken = (first != link.hash).then(|| {
            let words = format!(
                "{id} and another node both have entry {index} from term {}, but their logs \
                 differ up to it",
                link.term
            );
            Finding::of(id, words)
        });
        ledger.check(Invariant::LogMatching, broken);
    }

    /// A log that ends in a term must have everything that was committed before that term, and as
    /// far as it reaches, everything that was committed in it.
    ///
    /// The literature states it of pairs: a log that is at least as up to date as another has
    /// everything that the other knows to be committed. That is not so: a follower that matches
    /// only an entry of an earlier term may learn that it is committed, while a node that is cut off
    /// ends in a term between. What elections need is this; it needs no pairs, and it is seen
    /// before there is an election.
    pub(super) fn check_up_to_date(&mut self, ledger: &mut Ledger, id: NodeId) {
        let host = self.host(id);
        let last_index = host.log.last_index();
        let last_term = host.last(&self.committed).term;
        let (must_have, term) = host.must_have;
        let before = if term == last_term {
            must_have
        } else {
            self.committed
                .partition_point(|entry| entry.in_term < last_term)
        };
        let newest = self.committed.last().map_or(0, |entry| entry.in_term);
        let within = if newest <= last_term {
            self.committed.last_index()
        } else {
            self.committed
                .partition_point(|entry| entry.in_term <= last_term)
        };
        let reach = within.min(last_index).max(before);
        let log = &self.host(id).log;
        let broken = (!log.agrees(reach, &self.committed)).then(|| {
            let words = format!(
                "the log of {id} ends at index {last_index}, term {last_term}, but lacks \
                 committed entries up to {reach}"
            );
            Finding::of(id, words)
        });
        ledger.check(Invariant::UpToDateIsComplete, broken);
        self.host_mut(id).must_have = (before, last_term);
    }
}
