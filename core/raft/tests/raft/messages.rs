//! Logs and messages as a test wants them.

use std::sync::Arc;

use quorate_base::Micros;
use quorate_raft::{Body, Boundary, Cause, Entries, Entry, EntryKind, HardState, Restored};

/// A log whose entries have these terms. Entries of the same index and term are equal wherever
/// they occur, provided what comes before them is.
pub(crate) fn log_of(terms: &[u64]) -> Vec<Entry> {
    let mut hash = 0;
    let entries = (1..).zip(terms).map(|(index, term)| {
        let payload = Arc::from(format!("{index}@{term}").as_bytes());
        let entry = Entry::new(hash, *term, EntryKind::Command, payload);
        hash = entry.prefix_hash();
        entry
    });
    entries.collect()
}

/// The disk of a voter in this term, with a log of these terms.
pub(crate) fn disk(term: u64, terms: &[u64]) -> Restored {
    let hard_state = HardState {
        term,
        ..HardState::default()
    };
    Restored {
        hard_state,
        entries: log_of(terms),
        ..Restored::default()
    }
}

/// An append of the entries after `previous_index` of a log of these terms.
pub(crate) fn append(previous_index: u64, terms: &[u64]) -> Body {
    let log = log_of(terms);
    let (before, after) = log.split_at(usize::try_from(previous_index).unwrap());
    let before = before.last().map_or(Boundary::default(), |entry| Boundary {
        index: previous_index,
        term: entry.term(),
        prefix_hash: entry.prefix_hash(),
    });
    Body::Append {
        previous_index,
        previous_term: before.term,
        entries: Entries::new(before.prefix_hash, after.to_vec()).unwrap(),
        commit_index: 0,
    }
}

/// A heartbeat that commits nothing.
pub(crate) fn heartbeat() -> Body {
    Body::Heartbeat {
        commit_index: 0,
        round: 1,
        sent_at: Micros::ZERO,
    }
}

/// A candidate asks for a vote.
pub(crate) fn vote(last_index: u64, last_term: u64) -> Body {
    Body::Vote {
        last_index,
        last_term,
        cause: Cause::Election,
    }
}
