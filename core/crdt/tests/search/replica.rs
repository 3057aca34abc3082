//! A real `OrSet`, beside the specification of add-wins, which never prunes.

use quorate_base::{Micros, NodeId};
use quorate_crdt::{
    Answer, ApplyError, Greeting, OrSet, PartialState, PruneOptions, ReplicaId, Replicated, Update,
};
use quorate_testing::op;

use crate::driver::{Rule, fingerprint};

const STAYS_REMOVED: Rule =
    Rule("a replica that has seen the removal of every addition lacks the element");
const STAYS_ADDED: Rule =
    Rule("a replica that has seen an addition, but not its removal, has the element");
const REFUSES_ONLY_GAPS: Rule =
    Rule("an update is refused only for an event that the replica lacks");
pub(crate) const RULES: [Rule; 3] = [STAYS_REMOVED, STAYS_ADDED, REFUSES_ONLY_GAPS];

const ELEMENTS: [&str; 2] = ["a", "b"];
const NOW: Micros = Micros(1);
/// The bits of [`AddWins`] for each author.
const MOST_ADDITIONS: u8 = 8;

/// What a replica has seen. Each addition has its own bit.
#[derive(Clone, Copy, Debug, Default)]
struct AddWins {
    added: [u128; 2],
    removed: u128,
}

impl AddWins {
    fn remove(&mut self, element: usize) {
        self.removed |= self.added[element];
    }

    fn merge(&mut self, other: &Self) {
        self.added = [0, 1].map(|element| self.added[element] | other.added[element]);
        self.removed |= other.removed;
    }

    fn contains(&self, element: usize) -> bool {
        self.added[element] & !self.removed != 0
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Replica {
    set: OrSet<String>,
    seen: AddWins,
    /// Each start has its own number.
    author: u8,
    additions: u8,
}

/// An update, with what its sender had seen.
#[derive(Debug)]
pub(crate) struct Message(Content, AddWins);

#[derive(Debug)]
enum Content {
    Update(Update),
    Partial(PartialState),
}

/// The ways to catch up with a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Way {
    Merge,
    Answer,
    AnswerBytes,
    FullState,
}

impl Replica {
    pub(crate) fn new(author: u8) -> Self {
        Self {
            set: OrSet::new(id(author)),
            seen: AddWins::default(),
            author,
            additions: 0,
        }
    }

    #[cfg(feature = "mutants")]
    pub(crate) fn with_bug(mut self, bug: quorate_crdt::Bug) -> Self {
        *self.set.store_mut() = self.set.store().clone().with_bug(bug);
        self
    }

    /// Saves the set in both encodings, and loads it under a new ID.
    pub(crate) fn restarted(&self, author: u8) -> Self {
        let saved = [self.set.encode(), self.set.encode_compact()];
        let [set, compact] = saved.map(|bytes| OrSet::load(&bytes, id(author)).unwrap());
        assert_eq!(set, compact);
        Self {
            set,
            seen: self.seen,
            ..Self::new(author)
        }
    }

    pub(crate) fn add(&mut self, element: usize) {
        assert!(self.additions < MOST_ADDITIONS);
        self.seen.added[element] |= 1 << (self.author * MOST_ADDITIONS + self.additions);
        self.additions += 1;
        op!(self.set, add(NOW, ELEMENTS[element])).unwrap();
    }

    pub(crate) fn remove(&mut self, element: usize) {
        self.seen.remove(element);
        op!(self.set, remove(NOW, ELEMENTS[element])).unwrap();
    }

    pub(crate) fn clear(&mut self) {
        (0..ELEMENTS.len()).for_each(|element| self.seen.remove(element));
        op!(self.set, clear(NOW)).unwrap();
    }

    pub(crate) fn prune(&mut self, max_tombstones: usize) {
        let options = PruneOptions {
            max_tombstones,
            ..PruneOptions::default()
        };
        op!(self.set, prune(NOW, &options));
    }

    pub(crate) fn prune_from_now_on(&mut self) {
        op!(self.set, set_auto_prune(Some(0)));
    }

    pub(crate) fn catch_up(&mut self, peer: &Self, way: Way) {
        self.seen.merge(&peer.seen);
        let request = Greeting::decode(&self.set.greeting().encode()).unwrap();
        let mut sender = peer.set.clone();
        let response = match way {
            Way::Merge => return drop(op!(self.set, merge(&sender)).unwrap()),
            Way::FullState => {
                return drop(op!(self.set, apply_full(&sender.full_state())).unwrap());
            }
            Way::Answer => op!(sender, answer(&request)).map(|answer| answer.encode()),
            Way::AnswerBytes => op!(sender, answer_bytes(&request)).map(|answer| answer.bytes),
        };
        let Some(response) = response else {
            return;
        };
        // The bindings try this shortcut first.
        if way == Way::Answer || self.set.adopt(&response, |_| true).is_none() {
            op!(self.set, accept(&Answer::decode(&response).unwrap())).unwrap();
        }
    }

    /// Returns what `peer` lacks: a delta if the tombstones for it are there, and otherwise a full or a partial state.
    pub(crate) fn message_for(&self, peer: &Self, is_partial: bool) -> Message {
        let since = peer.set.context();
        let encoded = |update: Update| Content::Update(Update::decode(&update.encode()).unwrap());
        let content = match self.set.delta_since(since) {
            Some(delta) => encoded(Update::Delta(delta)),
            None if is_partial => Content::Partial(self.set.store().partial_state(since)),
            None => encoded(Update::Full(self.set.full_state())),
        };
        Message(content, self.seen)
    }

    pub(crate) fn receive(&mut self, Message(content, seen): &Message) {
        let had = self.set.context().clone();
        let result = match content {
            Content::Update(Update::Delta(delta)) => op!(self.set, apply(delta)),
            Content::Update(full) => op!(self.set, join(full)),
            Content::Partial(partial) => op!(self.set, store_mut()).apply_partial(partial),
        };
        match result {
            Ok(_) => self.seen.merge(seen),
            Err(error) => REFUSES_ONLY_GAPS
                .require(matches!(error, ApplyError::Gap { since, .. } if !had.covers(&since))),
        }
    }

    pub(crate) fn check(&self) {
        for (element, name) in ELEMENTS.into_iter().enumerate() {
            if self.seen.contains(element) {
                STAYS_ADDED.require(self.set.contains(name));
            } else if self.seen.added[element] != 0 {
                STAYS_REMOVED.require(!self.set.contains(name));
            }
        }
        let expected = (0..ELEMENTS.len()).filter(|&element| self.seen.contains(element));
        let expected: Vec<_> = expected.map(|element| ELEMENTS[element]).collect();
        assert_eq!(self.set.iter().collect::<Vec<_>>(), expected);
        assert_eq!(self.set.len(), expected.len());
    }
}

/// The text has every field, also those that a saved state omits.
pub(crate) fn fingerprint_of(value: &impl std::fmt::Debug) -> u64 {
    fingerprint(&format!("{value:?}"))
}

fn id(author: u8) -> ReplicaId {
    ReplicaId::fresh(NodeId(u64::from(author) + 1), [author; 8])
}
