//! The peers that a replica talks to.
//!
//! A member finds them in its table. A replica that was retired, or is new, has no such table: all members of
//! its last one may have left meanwhile, and so may its contacts. If it went on asking them, it would wait
//! for ever, and keep to itself what it wrote. So it collects every replica that the log, a table or its
//! configuration names, with what was said of it last. It asks those that take part, and now and then all
//! others as well, because what it heard may be incomplete.
//!
//! A member that was fenced and has not been told is in the same place without knowing it. When it hears
//! nothing from its peers, it greets its contacts as well. One that takes part answers, and so the fenced
//! replica learns that there is a newer table.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use quorate_crdt::{Entry, ReplicaId, Table};

use super::{Alarm, Replica};

/// After so many rounds without a word from a member, contacts are greeted as well.
const SILENCE: u64 = 4;
/// While waiting, every so many rounds all are asked, also those said to have left.
const ALL: u64 = 4;
/// A replica that was refused asks again every so many rounds.
const REFUSED: u64 = 16;
/// So many rounds without an answer are worth an alarm, and each time they have doubled.
const UNANSWERED: u64 = 64;

/// The replicas that this one has heard of, and for how long it has heard nothing from any.
#[derive(Clone, Debug, Default)]
pub(super) struct Peers {
    /// While waiting: every replica heard of, and whether the last word was that it takes part.
    known: BTreeMap<ReplicaId, bool>,
    /// Rounds since a member was heard.
    silent: u64,
    /// Whether a member said that this replica cannot return.
    is_refused: bool,
}

impl Peers {
    /// Those that the last table and the configuration name.
    pub(super) fn of(table: &Table, contacts: &[ReplicaId]) -> Self {
        let named = table.active().chain(contacts.iter().copied());
        Self {
            known: named.map(|replica| (replica, true)).collect(),
            ..Self::default()
        }
    }

    /// What the log says of a replica while this one waits.
    pub(super) fn read(&mut self, entry: &Entry) {
        match entry {
            Entry::Fence { replica } => self.known.insert(*replica, false),
            Entry::Readmit { replica, .. } => self.known.insert(*replica, true),
            Entry::Close { .. } | Entry::Expire { .. } => None,
        };
    }

    /// What the table of a member says, while this one waits.
    pub(super) fn learn(&mut self, table: &Table) {
        let active = |(replica, _)| (replica, table.is_active(replica));
        self.known.extend(table.members().map(active));
    }

    /// A member said something that was understood.
    pub(super) fn heard(&mut self) {
        self.silent = 0;
    }

    /// A member said that this replica cannot return.
    pub(super) fn refused(&mut self) {
        self.is_refused = true;
        self.silent = 0;
    }

    /// The replicas that `id` asks in this round to be taken in.
    fn to_ask(&self, id: ReplicaId) -> Vec<ReplicaId> {
        if self.is_refused && !self.silent.is_multiple_of(REFUSED) {
            return Vec::new();
        }
        let others = || self.known.iter().filter(move |(other, _)| **other != id);
        let names = |(&replica, _): (&ReplicaId, &bool)| replica;
        let active: Vec<ReplicaId> = others()
            .filter(|(_, takes_part)| **takes_part)
            .map(names)
            .collect();
        if active.is_empty() || self.silent.is_multiple_of(ALL) {
            return others().map(names).collect();
        }
        active
    }
}

impl Replica {
    /// Another round begins. Returns the peers to talk to in it, a few at random.
    pub(super) fn peers_of_round(&mut self) -> Vec<ReplicaId> {
        self.peers.silent += 1;
        let silent = self.peers.silent;
        if self.store.retired().is_none() {
            let mut peers = self.members();
            if silent > SILENCE {
                let contacts = self.config.contacts.iter();
                let others: Vec<_> = contacts.filter(|it| !peers.contains(it)).copied().collect();
                peers.extend(others);
            }
            return self.draw(peers);
        }
        if silent >= UNANSWERED && silent.is_power_of_two() && !self.peers.is_refused {
            self.alarm = Some(Alarm::Unanswered { rounds: silent });
        }
        self.draw(self.peers.to_ask(self.id()))
    }

    /// The other members by the table; the contacts if it has no others.
    pub(super) fn members(&self) -> Vec<ReplicaId> {
        let id = self.id();
        let known = self.store.table().active();
        let peers: Vec<ReplicaId> = known.filter(|&peer| peer != id).collect();
        if peers.is_empty() {
            return self.config.contacts.clone();
        }
        peers
    }

    /// A few of them at random, each at most once, and never this replica.
    pub(super) fn draw(&mut self, mut peers: Vec<ReplicaId>) -> Vec<ReplicaId> {
        let id = self.id();
        peers.retain(|&peer| peer != id);
        let fanout = self.config.fanout.min(peers.len());
        for chosen in 0..fanout {
            let rest = peers.len() - chosen;
            peers.swap(chosen, chosen + self.random.index(rest));
        }
        peers.truncate(fanout);
        peers
    }
}
