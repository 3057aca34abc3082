//! Repeating proposals to the membership log, with backoff.
//!
//! A proposal may be lost, so it is repeated until the log brings what it asks for. Repeated every
//! round it fills a log that is slow, or has no leader for a while, with copies of itself, and makes
//! it slower. So the pause between two copies doubles.

use alloc::vec::Vec;
use core::mem::discriminant;

use quorate_crdt::Entry;

/// The longest pause between two copies, in rounds.
const LONGEST_PAUSE: u64 = 16;

/// What was proposed lately.
#[derive(Clone, Debug, Default)]
pub(super) struct Proposals {
    /// Rounds since the replica started.
    round: u64,
    /// No two of one kind for one replica.
    waiting: Vec<Proposal>,
}

#[derive(Clone, Debug)]
struct Proposal {
    entry: Entry,
    /// Rounds between the last copy and the next.
    pause: u64,
    /// The round from which it may be proposed again.
    due: u64,
}

impl Proposals {
    /// Another round begins. What was not proposed again for long is forgotten.
    pub(super) fn begin_round(&mut self) {
        self.round += 1;
        let round = self.round;
        self.waiting
            .retain(|proposal| proposal.due + LONGEST_PAUSE >= round);
    }

    /// Whether the entry should be proposed now. One that says something else than the last of its kind
    /// does not wait for that.
    pub(super) fn is_due(&mut self, entry: &Entry) -> bool {
        let round = self.round;
        let is_alike = |known: &&mut Proposal| {
            discriminant(&known.entry) == discriminant(entry)
                && known.entry.replica() == entry.replica()
        };
        let fresh = Proposal {
            entry: entry.clone(),
            pause: 1,
            due: round + 1,
        };
        let Some(known) = self.waiting.iter_mut().find(is_alike) else {
            self.waiting.push(fresh);
            return true;
        };
        if known.entry != *entry {
            *known = fresh;
            return true;
        }
        let is_due = known.due <= round;
        if is_due {
            known.pause = (2 * known.pause).min(LONGEST_PAUSE);
            known.due = round + known.pause;
        }
        is_due
    }

    /// Forgets all of them: whatever is wanted from now on is proposed at once.
    pub(super) fn clear(&mut self) {
        self.waiting.clear();
    }
}

#[cfg(test)]
mod tests {
    use quorate_crdt::{Epoch, ReplicaId};

    use super::*;

    type Change = fn(&mut Proposals);

    fn close(at: u64) -> Entry {
        let (replica, epoch) = (ReplicaId::default(), Epoch(1));
        Entry::Close { replica, at, epoch }
    }

    /// Returns the rounds in which the entry is due, if it is wanted twice in each.
    fn due_rounds(proposals: &mut Proposals, entry: &Entry, rounds: u64) -> Vec<u64> {
        let is_due = |_: &u64| {
            proposals.begin_round();
            let is_due = proposals.is_due(entry);
            assert!(!proposals.is_due(entry));
            is_due
        };
        (0..rounds).filter(is_due).collect()
    }

    #[test]
    fn the_pause_doubles_up_to_a_limit_and_starts_again_after_any_change() {
        let mut proposals = Proposals::default();
        let changes: [(u64, Change); 4] = [
            (1, |_| {}),
            (2, |_| {}),
            (2, Proposals::clear),
            (2, |it| (0..40).for_each(|_| it.begin_round())),
        ];
        for (at, change) in changes {
            change(&mut proposals);
            let rounds = due_rounds(&mut proposals, &close(at), 50);
            assert_eq!(rounds, [0, 1, 3, 7, 15, 31, 47]);
        }
    }
}
