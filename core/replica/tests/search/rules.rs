//! The promises that the searches check, and the record of edits from which the right elements follow.

use quorate_crdt::{Dot, VersionVector};

use crate::driver::Rule;

pub(crate) const STAYS_REMOVED: Rule =
    Rule("an element is absent if the member has the removal of each of its additions");
pub(crate) const STAYS_ADDED: Rule =
    Rule("an element is present if the member has an addition, but not its removal");
pub(crate) const KEEPS_EVENTS: Rule =
    Rule("a member loses no event while it runs, and none of its disk in a restart");
pub(crate) const WRITES_ALL: Rule =
    Rule("after a write, the disk has all that the member had when it asked for it");
pub(crate) const SENDS_STORED: Rule =
    Rule("a message has and reports only events that are on its sender's disk");
pub(crate) const BELIEVES_STORED: Rule =
    Rule("a member counts events as stored by a peer only if that peer has stored them");
pub(crate) const CONVERGES: Rule =
    Rule("without further faults, all get every event, prune every tombstone and end every wait");
pub(crate) const REPLICATED: Rule = Rule(
    "a wait ends only if, since the call, every member's disk has had all that the caller held",
);
pub(crate) const LACKING_AGREES: Rule = Rule("`lacking` is empty when a wait ends, and not before");
pub(crate) const LACKING_FOLLOWS: Rule =
    Rule("`lacking` lists a peer whose latest report lacks an event");

pub(crate) const OF_REPLICAS: [Rule; 7] = [
    STAYS_REMOVED,
    STAYS_ADDED,
    KEEPS_EVENTS,
    WRITES_ALL,
    SENDS_STORED,
    BELIEVES_STORED,
    CONVERGES,
];
pub(crate) const OF_WAITS: [Rule; 3] = [REPLICATED, LACKING_AGREES, LACKING_FOLLOWS];

/// The number of elements that make a state large enough for offers, batches and partial states.
pub(crate) const BULK: u64 = 260;

/// What a member has in memory, or on its disk.
#[derive(Clone, Debug, Default)]
pub(crate) struct Contents {
    pub(crate) version: VersionVector,
    pub(crate) has_element: [bool; 2],
    /// The number of other elements.
    pub(crate) bulk: u64,
}

/// Every edit that was made, whether or not a member still has it.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Ledger {
    /// Sorted by dot, so that the order of concurrent edits makes no difference.
    edits: Vec<Edit>,
    /// The last of the [`BULK`] additions, which are the first events of their author.
    bulk: Option<Dot>,
}

#[derive(Clone, Debug, Hash)]
struct Edit {
    dot: Dot,
    element: usize,
    adds: bool,
    /// The additions of the element that its author had seen.
    removes: Vec<Dot>,
}

impl Ledger {
    /// Records an edit by a member that had the events of `seen`.
    pub(crate) fn enter(&mut self, dot: Dot, element: usize, adds: bool, seen: &VersionVector) {
        let removes = self.live(element, seen).collect();
        let place = self.edits.binary_search_by_key(&dot, |edit| edit.dot);
        let edit = Edit {
            dot,
            element,
            adds,
            removes,
        };
        self.edits
            .insert(place.expect_err("a dot is used twice"), edit);
    }

    pub(crate) fn enter_bulk(&mut self, last: Dot) {
        assert_eq!((self.bulk.replace(last), last.counter), (None, BULK));
    }

    pub(crate) fn check(&self, contents: &Contents) {
        let seen = &contents.version;
        for (element, is_shown) in contents.has_element.into_iter().enumerate() {
            if self.live(element, seen).next().is_some() {
                STAYS_ADDED.require(is_shown);
            } else if is_shown || self.seen(element, seen).next().is_some() {
                STAYS_REMOVED.require(!is_shown);
            }
        }
        if let Some(last) = self.bulk {
            STAYS_ADDED.require(contents.bulk == seen.get(last.replica).min(BULK));
        }
    }

    fn seen(&self, element: usize, seen: &VersionVector) -> impl Iterator<Item = &Edit> {
        let edits = self.edits.iter();
        edits.filter(move |edit| edit.element == element && seen.contains(edit.dot))
    }

    fn live(&self, element: usize, seen: &VersionVector) -> impl Iterator<Item = Dot> {
        let additions = self.seen(element, seen).filter(|edit| edit.adds);
        additions.map(|edit| edit.dot).filter(move |dot| {
            !self
                .seen(element, seen)
                .any(|edit| edit.removes.contains(dot))
        })
    }
}
