//! The participants that a document knows, in the order of their arrival, with an index by ID.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::owner::Claim;
use super::participant::{Participant, close, key_of};

/// The position of the local participant in [`Presence::all`].
pub(super) const LOCAL: usize = 0;

#[derive(Debug)]
pub(in crate::sync) struct Presence {
    /// The local participant, and then the others.
    pub(super) all: Vec<Participant>,
    /// The positions of the others in `all`, sorted by their keys.
    by_key: Vec<usize>,
    /// The sum of their weights.
    pub(super) weight: usize,
    /// Whether another state under the own ID was answered since the last tick.
    pub(super) has_answered: bool,
}

impl Presence {
    pub(in crate::sync) fn new(random: u64) -> Self {
        let id = format!("\"{:x}\"", random >> 16);
        let own = Participant {
            key: key_of(&id),
            id,
            claim: Some(Claim::OWN),
            ..Participant::default()
        };
        Self {
            all: Vec::from([own]),
            by_key: Vec::new(),
            weight: 0,
            has_answered: false,
        }
    }

    /// The participant of this replica.
    pub(super) fn local(&self) -> &Participant {
        &self.all[LOCAL]
    }

    pub(super) fn local_mut(&mut self) -> &mut Participant {
        &mut self.all[LOCAL]
    }

    /// Everyone who is here, as a message; `None` if there are no participants.
    pub(in crate::sync) fn encode(&self, with_own: bool) -> Option<Vec<u8>> {
        let mut list = String::new();
        for participant in &self.all[usize::from(!with_own)..] {
            if participant.state.is_some() {
                participant.put(&mut list, true);
            }
        }
        close(list)
    }

    /// A message that says that this replica has left; `None` if it is not here.
    pub(in crate::sync) fn farewell(&self) -> Option<Vec<u8>> {
        let (own, mut list) = (self.local(), String::new());
        own.state.as_ref()?;
        own.put(&mut list, false);
        close(list)
    }

    pub(in crate::sync) fn size(&self) -> usize {
        let size = |it: &Participant| {
            size_of::<Participant>() + it.id.len() + it.state.as_ref().map_or(0, String::len)
        };
        self.all.iter().map(size).sum()
    }

    pub(in crate::sync) fn check_invariants(&self) {
        assert_eq!(self.by_key.len(), self.all.len() - 1);
        assert!(
            !self.by_key.contains(&LOCAL),
            "the index has only the others"
        );
        assert!(
            self.by_key
                .is_sorted_by(|&one, &next| self.all[one].key < self.all[next].key)
        );
        assert!(
            self.all
                .iter()
                .all(|participant| participant.key == key_of(&participant.id))
        );
    }

    /// Makes the next announcement win over a departure that others remember.
    pub(in crate::sync) fn advance(&mut self) {
        self.local_mut().clock += 1;
    }

    /// The position of a participant in `all`, or the argument for [`insert`](Self::insert).
    pub(super) fn find(&self, key: u64) -> Result<usize, usize> {
        if self.local().key == key {
            return Ok(LOCAL);
        }
        let rank = self.by_key.partition_point(|&at| self.all[at].key < key);
        let found = self.by_key.get(rank).copied();
        found.filter(|&at| self.all[at].key == key).ok_or(rank)
    }

    pub(super) fn insert(&mut self, rank: usize, participant: Participant) {
        self.by_key.insert(rank, self.all.len());
        self.all.push(participant);
    }

    /// Removes the other participants for which `keeps` returns `false`.
    pub(super) fn retain(&mut self, keeps: &mut dyn FnMut(&mut Participant) -> bool) {
        // The new position of each participant, or zero.
        let (mut moved, mut last) = (Vec::new(), 0);
        self.all.retain_mut(|participant| {
            let is_own = moved.is_empty();
            let is_kept = !is_own && keeps(participant);
            last += usize::from(is_kept);
            moved.push(if is_kept { last } else { 0 });
            is_own || is_kept
        });
        self.by_key.retain_mut(|at| {
            *at = moved[*at];
            *at > 0
        });
    }
}
