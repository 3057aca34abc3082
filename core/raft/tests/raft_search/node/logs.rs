//! The logs that the peers of the node under test can have.

use std::sync::Arc;

use quorate_raft::{
    Body, Boundary, Entries, Entry, EntryKind, Membership, MembershipChange, Snapshot,
    SnapshotContent,
};

/// The payload of every command.
pub(crate) fn command() -> Arc<[u8]> {
    Arc::from(*b"x")
}

#[derive(Clone, Default)]
pub(super) struct Log(Vec<Entry>);

impl Log {
    /// Returns every log of up to `length` entries with terms up to `term`. Each term starts with a no-op. If there is
    /// a `change`, it takes the place of the first command.
    pub(super) fn all(term: u64, length: usize, change: Option<&MembershipChange>) -> Vec<Self> {
        let (mut logs, mut position) = (vec![Self::default()], 0);
        while let Some(log) = logs.get(position).filter(|it| it.len() < length).cloned() {
            position += 1;
            let last = log.end().term;
            logs.extend(
                (last + 1..=term).map(|term| log.with(term, EntryKind::NoOp, Arc::default())),
            );
            match change.filter(|_| !log.has_change()) {
                _ if last == 0 => {}
                Some(change) => logs.push(log.with(last, EntryKind::Membership, change.encode())),
                None => logs.push(log.with(last, EntryKind::Command, command())),
            }
        }
        logs
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn end(&self) -> Boundary {
        self.position(self.len())
    }

    /// Returns the append that carries all entries but the first `skipped`.
    pub(super) fn append(&self, skipped: usize, commit_index: u64) -> Body {
        let previous = self.position(skipped);
        Body::Append {
            previous_index: previous.index,
            previous_term: previous.term,
            entries: Entries::new(previous.prefix_hash, self.0[skipped..].to_vec()).unwrap(),
            commit_index,
        }
    }

    /// Returns the snapshot of the whole log, in a group that started as `group`.
    pub(super) fn snapshot(&self, group: &Membership, change: Option<&MembershipChange>) -> Body {
        let change = change.filter(|_| self.has_change());
        let membership = change.map_or_else(|| group.clone(), |it| group.changed(it).unwrap());
        Body::Snapshot {
            snapshot: Arc::new(Snapshot {
                position: self.end(),
                membership,
            }),
            content: SnapshotContent::State,
        }
    }

    /// Lists the terms of the entries, with `x` after a command and `m` after a change of membership. A bar follows the
    /// first `skipped` entries.
    pub(super) fn describe(&self, skipped: usize) -> String {
        let describe = |entry: &Entry| match entry.kind() {
            EntryKind::NoOp => entry.term().to_string(),
            EntryKind::Command => format!("{}x", entry.term()),
            EntryKind::Membership => format!("{}m", entry.term()),
        };
        let mut words: Vec<_> = self.0.iter().map(describe).collect();
        if skipped > 0 {
            words.insert(skipped, "|".into());
        }
        format!("[{}]", words.join(" "))
    }

    fn position(&self, index: usize) -> Boundary {
        let position = |last: &Entry| Boundary {
            index: index as u64,
            term: last.term(),
            prefix_hash: last.prefix_hash(),
        };
        self.0[..index].last().map_or_default(position)
    }

    fn has_change(&self) -> bool {
        self.0.iter().any(|it| it.kind() == EntryKind::Membership)
    }

    fn with(&self, term: u64, kind: EntryKind, payload: Arc<[u8]>) -> Self {
        let mut log = self.clone();
        log.0
            .push(Entry::new(self.end().prefix_hash, term, kind, payload));
        log
    }
}
