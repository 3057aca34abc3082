//! The events of all files, by the node that reported them, and in the order in which it did.

use std::collections::{BTreeMap, BTreeSet};

use super::event::{Event, Member, SECOND, Source, Time};

#[derive(Debug)]
pub(super) struct Group {
    /// No history is empty, and the times in each never decrease.
    pub(super) histories: BTreeMap<Member, Vec<Event>>,
    /// The nodes whose clocks were set back.
    pub(super) set_back: BTreeSet<u64>,
    has_both_sources: bool,
}

impl Group {
    pub(super) fn new(files: Vec<Vec<Event>>) -> Self {
        let mut seen = BTreeSet::new();
        let mut histories = BTreeMap::<_, Vec<_>>::new();
        let mut set_back = BTreeSet::new();
        for file in files {
            let mut parts = BTreeMap::<_, Vec<_>>::new();
            // Times also go back where two logs of the same period were joined.
            let mut repeated = BTreeSet::new();
            for event in file {
                if seen.insert(event.clone()) {
                    parts.entry(event.member).or_default().push(event);
                } else {
                    repeated.insert(event.member);
                }
            }
            for (member, mut events) in parts {
                if !repeated.contains(&member) && undo_clock_steps(&mut events) {
                    set_back.insert(member.node);
                }
                histories.entry(member).or_default().append(&mut events);
            }
        }
        for history in histories.values_mut() {
            history.sort_by_key(|event| event.at);
        }
        let sources: BTreeSet<_> = histories.keys().map(|member| member.source).collect();
        Self {
            histories,
            set_back,
            has_both_sources: sources.len() > 1,
        }
    }

    pub(super) fn events(&self) -> impl Iterator<Item = &Event> {
        self.histories.values().flatten()
    }

    /// Returns the members that events name, but that have no event of their own.
    pub(super) fn missing(&self) -> BTreeSet<Member> {
        let named = self.events().flat_map(|event| {
            let source = event.member.source;
            let nodes = event.members.iter().chain(&event.peer).chain(&event.leader);
            nodes.map(move |&node| Member { node, source })
        });
        let missing = named.filter(|member| !self.histories.contains_key(member));
        missing.collect()
    }

    /// Returns ` (Raft)` or ` (tags)` for a statement that is about only one of two protocols in the logs.
    pub(super) fn label(&self, sources: impl IntoIterator<Item = Source>) -> String {
        let mut sources = sources.into_iter();
        match sources.next() {
            Some(first) if self.has_both_sources && sources.all(|other| other == first) => {
                format!(" ({})", first.name())
            }
            _ => String::new(),
        }
    }
}

/// Moves the events before a backward step of the clock back by that step, and returns whether there was one.
///
/// Sorting by the written times could put the end of a trouble before its beginning. But times also go back where
/// rotated files were joined newest first. There, the older part has an older term, or ends before the newer one
/// begins.
fn undo_clock_steps(events: &mut [Event]) -> bool {
    // Threads may write their lines slightly out of order.
    let mut parts: Vec<_> = events
        .chunk_by_mut(|one, next| one.at <= next.at + SECOND)
        .collect();
    let mut shift: Time = 0;
    let mut has_stepped = false;
    let mut later: Option<(Time, Time, Option<u64>)> = None;
    for part in parts.iter_mut().rev() {
        let (first, last) = (&part[0], &part[part.len() - 1]);
        shift = match later {
            Some((from, to, term)) if term > last.term || (term == last.term && to >= first.at) => {
                has_stepped = true;
                shift.saturating_add(last.at - from)
            }
            _ => 0,
        };
        later = Some((first.at, last.at, first.term));
        for event in part.iter_mut() {
            event.at = (event.at - shift).max(0);
        }
    }
    has_stepped
}
