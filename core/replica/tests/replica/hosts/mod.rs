//! Replicas at their door, each on a host that does what a program has to: it writes changes down before
//! it reports them, feeds the membership log, appends what replicas propose, and carries messages.
//!
//! The histories of `quorate-crdt` have bare stores, and decide themselves which store gets what. Here
//! the replicas decide which peers they ask, what they forget, and what they want in the log.

mod budgets;
mod change_logs;
mod histories;
mod returns;
mod steps;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{Dot, Entry, EntryRefused, Epoch, Live, ReplicaId, Store, Table};
use quorate_replica::{
    Change, ChangeLog, Effects, Envelope, Input, Persist, Replica, ReplicaConfig, ReplicaError,
    SyncMessage,
};
use quorate_testing::{note_variant, op};

use self::steps::{Memory, Step};
use crate::ledger::Ledger;
use crate::sets::values;
pub(crate) use crate::sets::values::{add, remove};

/// When a host gives its replica the entries of the membership log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Log {
    /// As soon as they are committed.
    Follows,
    /// When a message says that there are more.
    OnDemand,
}

/// A replica and its disk.
#[derive(Clone, Debug)]
pub(crate) struct Host {
    /// The replica.
    pub(crate) replica: Replica,
    /// What is on the disk.
    disk: Store,
    /// The same as a file, and the state after each of its records, with the place where it ends.
    file: Vec<u8>,
    states: Vec<(usize, Store)>,
    pub(crate) config: ReplicaConfig,
    log: Log,
    /// The last entry of the log that the replica was given.
    read: Epoch,
    /// Whether messages reach it, and the log.
    pub(crate) is_reachable: bool,
    /// Whether the disk is written only when it is told to. A crash takes back what it lacks.
    pub(crate) is_disk_slow: bool,
    unwritten: Vec<Persist>,
    memory: Memory,
}

/// Hosts, the log, and every event that was made.
#[derive(Clone, Debug)]
pub(crate) struct Group {
    /// By the ids of their replicas.
    pub(crate) hosts: BTreeMap<ReplicaId, Host>,
    /// The membership log; the entry at place `i` has the index `i + 1`.
    log: Vec<Entry>,
    /// The newest table.
    pub(crate) table: Table,
    /// Whether the log takes no proposals.
    pub(crate) is_log_still: bool,
    /// Proposals that were not taken, or refused by the newest table.
    pub(crate) in_vain: usize,
    ledger: Ledger,
    /// What the author of each event had seen.
    causes: BTreeMap<Dot, BTreeSet<Dot>>,
    pub(crate) network: Vec<(ReplicaId, Envelope)>,
    /// The links that lose every message, by sender and receiver.
    cuts: BTreeSet<(ReplicaId, ReplicaId)>,
    /// Every message that was ever sent.
    past: Vec<(ReplicaId, Envelope)>,
    pub(crate) now: Micros,
    /// Whether a write may be dated beyond the allowed skew. A clock does not follow such a write.
    has_wrong_clocks: bool,
}

/// The replica of a letter: A is 1.
pub(crate) fn id(letter: char) -> ReplicaId {
    ReplicaId::first(NodeId(u64::from(u32::from(letter) - 64)))
}

/// The replicas of some letters.
fn ids(letters: &str) -> Vec<ReplicaId> {
    letters.chars().map(id).collect()
}

/// A set under a key, and these contacts.
pub(crate) fn config(contacts: &str) -> ReplicaConfig {
    ReplicaConfig {
        contacts: ids(contacts),
        ..values::config()
    }
}

impl Host {
    fn write(&mut self, persist: &Persist) {
        for change in &persist.changes {
            let read = Change::decode(&change.encode()).unwrap();
            assert_eq!(read, *change);
            Replica::redo(&mut self.disk, &read).unwrap();
        }
        self.file.extend(ChangeLog::record([persist]));
        self.states.push((self.file.len(), self.disk.clone()));
    }
}

impl Group {
    /// Members from the start, all alike.
    pub(crate) fn new(letters: &str, config: &ReplicaConfig) -> Self {
        let table = Table::initial(ids(letters));
        let mut group = Self {
            hosts: BTreeMap::new(),
            log: Vec::new(),
            table: table.clone(),
            is_log_still: false,
            in_vain: 0,
            ledger: Ledger::default(),
            causes: BTreeMap::new(),
            network: Vec::new(),
            cuts: BTreeSet::new(),
            past: Vec::new(),
            now: Micros::from_secs(1),
            has_wrong_clocks: false,
        };
        let table = Arc::new(table);
        for replica in ids(letters) {
            group.start(Store::member(replica, Arc::clone(&table)), config.clone());
        }
        group
    }

    /// A replica that no table has.
    pub(crate) fn join(&mut self, letter: char, config: ReplicaConfig) {
        self.start(Store::newcomer(id(letter)), config);
    }

    fn start(&mut self, disk: Store, config: ReplicaConfig) {
        let file = ChangeLog::start(&disk);
        let host = Host {
            replica: Replica::simulated(config.clone(), disk.clone(), self.now, None),
            read: disk.epoch(),
            states: vec![(file.len(), disk.clone())],
            file,
            disk,
            config,
            log: Log::Follows,
            is_reachable: true,
            is_disk_slow: false,
            unwritten: Vec::new(),
            memory: Memory::default(),
        };
        self.hosts.insert(host.replica.id(), host);
    }

    /// The host of a letter.
    pub(crate) fn host(&mut self, letter: char) -> &mut Host {
        self.hosts.get_mut(&id(letter)).unwrap()
    }

    /// The process starts again from its disk. What that lacks was shown to no other, and is no more.
    pub(crate) fn restart(&mut self, at: ReplicaId) {
        let host = self.hosts.get_mut(&at).unwrap();
        let read = ChangeLog::read(&host.file).unwrap();
        assert_eq!((read.whole, &read.store), (host.file.len(), &host.disk));
        host.replica = Replica::simulated(host.config.clone(), read.store, self.now, None);
        host.read = host.disk.epoch();
        host.unwritten.clear();
        host.memory = Memory::default();
        self.ledger.undo_above(at, host.disk.context().get(at));
    }

    /// The disk goes back to an earlier state, and the process starts from that in a new session.
    fn restore(&mut self, at: ReplicaId, random: &mut Random) {
        let host = self.hosts.get_mut(&at).unwrap();
        host.states.truncate(1 + random.index(host.states.len()));
        host.file.truncate(host.states.last().unwrap().0);
        host.disk = ChangeLog::read(&host.file).unwrap().store;
        host.replica = Replica::restart(
            host.config.clone(),
            host.disk.clone(),
            self.now,
            random.next_u64().to_le_bytes(),
        );
        host.read = host.disk.epoch();
        host.unwritten.clear();
        host.memory = Memory::default();
    }

    /// One step of a replica, and all that follows from it at its host.
    pub(crate) fn give(&mut self, at: ReplicaId, input: Input) -> Result<Effects, ReplicaError> {
        let host = self.hosts.get_mut(&at).unwrap();
        let replica = host.replica.clone();
        let before = replica.store();
        note_variant(&input);
        let given = input.clone();
        // The effects stay in the replica, which must not return them again.
        let effects = op!(host.replica, step(self.now, input))?.clone();
        let step = Step {
            now: self.now,
            config: &host.config,
            input: &given,
            before: &replica,
            after: &host.replica,
            effects: &effects,
            was_stored: host.unwritten.is_empty(),
        };
        step.check(&mut host.memory);
        steps::check_forgeries(&step);
        if !self.has_wrong_clocks {
            step.check_stamp();
        }
        host.unwritten.extend(effects.persist.clone());
        assert_eq!(effects.diverged_from, None);
        if let Some(event) = &effects.event {
            self.causes.insert(event.dot, self.ledger.seen(before));
            self.ledger.enter(event.clone());
        }
        budgets::check(&self.ledger, &host.config, before, &host.replica, &effects);
        let is_disk_slow = host.is_disk_slow;
        self.carry(at, &effects);
        if !is_disk_slow {
            self.write(at);
        }
        Ok(effects)
    }

    /// The disk of a replica is written, and the replica hears of it.
    pub(crate) fn write(&mut self, at: ReplicaId) {
        let host = self.hosts.get_mut(&at).unwrap();
        let unwritten = std::mem::take(&mut host.unwritten);
        for persist in &unwritten {
            host.write(persist);
        }
        let (mut disk, store) = (&host.disk, host.replica.store());
        // A replica with a session leaves removed names out of what it compares, as it would after reading the disk.
        let reopened;
        if store.author() != store.replica() {
            reopened = Replica::restart(host.config.clone(), disk.clone(), Micros::ZERO, [0; 8]);
            disk = reopened.store();
        }
        assert_eq!(disk, store, "not what was written down");
        for Persist { io, .. } in unwritten {
            // This step can prune too, and then asks for another write.
            self.give(at, Input::Persisted { io }).unwrap();
        }
    }

    /// What a step lets out, but for its changes.
    fn carry(&mut self, at: ReplicaId, effects: &Effects) {
        for envelope in &effects.send {
            self.check_durable(at, &envelope.message);
            self.network.push((at, envelope.clone()));
        }
        for entry in &effects.propose {
            if self.is_log_still || self.table.check(entry, []).is_err() {
                self.in_vain += 1;
            } else {
                self.commit(entry.clone());
            }
        }
        if let Some(index) = effects.behind {
            self.read_log(at, index);
        }
    }

    /// Nothing leaves a replica, and nothing is acknowledged, that a crash could take back.
    fn check_durable(&self, at: ReplicaId, message: &SyncMessage) {
        let (epoch, said) = match message {
            SyncMessage::Ack { epoch, durable } => (*epoch, durable),
            SyncMessage::Delta(delta) => (delta.epoch, &delta.upto),
            SyncMessage::Full(full) => (full.epoch, &full.context),
            SyncMessage::Partial(partial) => (partial.epoch(), partial.context()),
            _ => return,
        };
        let disk = &self.hosts[&at].disk;
        let is_of_now = epoch == disk.epoch() && disk.context().covers(said);
        // It may have waited for the disk while that entered another table.
        let is_durable = is_of_now || epoch < disk.epoch();
        assert!(is_durable, "{at} says {said}, its disk {}", disk.context());
    }

    /// Appends an entry. One that makes no table keeps its place in the log.
    pub(crate) fn commit(&mut self, entry: Entry) {
        let index = Epoch(self.log.len() as u64 + 1);
        if let Ok(table) = self.table.apply(index, &entry) {
            self.table = table;
        }
        self.log.push(entry);
    }

    /// Fences a replica, if the newest table and the reports that a member has heard allow it.
    fn fence(&mut self, replica: ReplicaId) -> Result<(), EntryRefused> {
        let is_current = |host: &&Host| {
            host.replica.store().retired().is_none() && **host.replica.store().table() == self.table
        };
        let current = self.hosts.values().find(is_current);
        let entered = current.map(|host| host.replica.acks().entered(&self.table));
        let fence = Entry::Fence { replica };
        self.table.check(&fence, entered.into_iter().flatten())?;
        self.commit(fence);
        Ok(())
    }

    /// Gives a replica the log up to an index, or to its end.
    pub(crate) fn read_log(&mut self, at: ReplicaId, upto: Epoch) {
        loop {
            let host = self.hosts.get_mut(&at).unwrap();
            if host.replica.store().retired().is_none() {
                // The member that took it in knew these.
                host.read = host.read.max(host.replica.store().epoch());
            }
            let index = Epoch(host.read.0 + 1);
            let entry = usize::try_from(host.read.0).map(|place| self.log.get(place).cloned());
            let Some(entry) = entry.unwrap().filter(|_| index <= upto) else {
                return;
            };
            host.read = index;
            match self.give(at, Input::Enter { index, entry }) {
                Ok(_) | Err(ReplicaError::Enter(_)) => {}
                Err(error) => panic!("{at}: {error}"),
            }
        }
    }

    /// Time passes: every replica in reach reads the log, says what it has, and hears everything.
    pub(crate) fn rounds(&mut self, count: usize) {
        for _ in 0..count {
            self.now = self.now + Micros::from_millis(300);
            for at in self.in_reach() {
                if self.hosts[&at].log == Log::Follows {
                    self.read_log(at, Epoch(u64::MAX));
                }
                self.give(at, Input::Tick).unwrap();
            }
            while !self.network.is_empty() {
                self.deliver();
            }
            for host in self.hosts.values().filter(|it| it.unwritten.is_empty()) {
                assert_eq!(host.replica.durable(), host.disk.context());
                assert_eq!(host.memory.unanswered, BTreeSet::new());
            }
        }
    }

    fn deliver(&mut self) {
        for (from, envelope) in std::mem::take(&mut self.network) {
            self.past.push((from, envelope.clone()));
            let is_cut = self.cuts.contains(&(from, envelope.to));
            if self.is_reached(from) && self.is_reached(envelope.to) && !is_cut {
                self.receive(from, envelope);
            }
        }
    }

    /// A message overtakes all others.
    fn deliver_early(&mut self, nth: usize) {
        if nth < self.network.len() {
            let (from, envelope) = self.network.swap_remove(nth);
            self.past.push((from, envelope));
            self.deliver_late(self.past.len() - 1);
        }
    }

    /// A message of the past arrives once more, or for the first time. Its sender may be gone.
    fn deliver_late(&mut self, nth: usize) {
        if let Some((from, envelope)) = self.past.get(nth).cloned()
            && self.is_reached(envelope.to)
        {
            self.receive(from, envelope);
        }
    }

    fn is_reached(&self, replica: ReplicaId) -> bool {
        let host = self.hosts.get(&replica);
        host.is_some_and(|host| host.is_reachable)
    }

    pub(crate) fn receive(&mut self, from: ReplicaId, Envelope { to, message }: Envelope) {
        match self.give(to, Input::Receive { from, message }) {
            Ok(_) | Err(ReplicaError::Stranger { .. }) => {}
            Err(error) => panic!("{to} from {from}: {error}"),
        }
    }

    fn in_reach(&self) -> Vec<ReplicaId> {
        let hosts = self.hosts.iter().filter(|(_, host)| host.is_reachable);
        hosts.map(|(&replica, _)| replica).collect()
    }

    /// The elements that a replica shows.
    pub(crate) fn elements(&self, letter: char) -> Vec<String> {
        let name = |live: Live<'_>| String::from_utf8(live.path.last().unwrap()).unwrap();
        let store = self.hosts[&id(letter)].replica.store();
        store.iter().map(name).collect()
    }

    /// No replica shows an effect without its causes. So it is if no delta is cut.
    fn check_causes(&self) {
        for host in self.hosts.values() {
            let seen = self.ledger.seen(host.replica.store());
            for dot in &seen {
                let missing: Vec<_> = self.causes[dot].difference(&seen).collect();
                let replica = host.replica.id();
                assert!(
                    missing.is_empty(),
                    "{replica} has {dot} without {missing:?}"
                );
            }
        }
    }

    /// Whether all take part in the newest table and hold the same, and no replica is left to be closed.
    fn is_well(&self) -> bool {
        let mut stores = self.hosts.values().map(|host| host.replica.store());
        let first = stores.clone().next().unwrap();
        self.table.fenced().next().is_none()
            && stores.all(|store| {
                store.retired().is_none()
                    && **store.table() == self.table
                    && store.context() == first.context()
            })
    }

    /// An operator fences replicas that are no more, but were admitted by a request of theirs that came
    /// late: they would be waited for in vain.
    fn fence_the_gone(&mut self) {
        let is_gone = |replica: &ReplicaId| !self.hosts.contains_key(replica);
        let gone: Vec<ReplicaId> = self.table.active().filter(is_gone).collect();
        for replica in gone {
            self.commit(Entry::Fence { replica });
        }
    }

    /// All are in reach again. They must take part before long, and hold what any of them held.
    pub(crate) fn heal(&mut self) {
        self.cuts.clear();
        for at in self.hosts.keys().copied().collect::<Vec<_>>() {
            let host = self.hosts.get_mut(&at).unwrap();
            (host.is_reachable, host.is_disk_slow) = (true, false);
            self.write(at);
        }
        let disks = self.hosts.values().map(|host| &host.disk);
        let held: BTreeSet<Dot> = disks.flat_map(|disk| self.ledger.seen(disk)).collect();
        let healed = (0..ROUNDS).find(|_| {
            self.rounds(1);
            self.fence_the_gone();
            self.is_well()
        });
        assert!(healed.is_some(), "not well after {ROUNDS} rounds: {self}");
        let mut stores = self.hosts.values().map(|host| host.replica.store());
        let state = stores.clone().next().unwrap().encode_state();
        for store in stores.clone() {
            self.ledger.check(store);
            let seen = self.ledger.seen(store);
            let lost: Vec<&Dot> = held.difference(&seen).collect();
            assert!(lost.is_empty(), "{} lacks {lost:?}", store.replica());
        }
        assert!(stores.all(|store| store.encode_state() == state));
    }
}

/// More than it takes to ask all replicas, with the longest pause between two proposals.
const ROUNDS: usize = 200;

impl std::fmt::Display for Group {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        writeln!(f, "{:?}", self.table)?;
        for (index, entry) in (1..).zip(&self.log) {
            writeln!(f, "  {index}: {entry}")?;
        }
        for (replica, host) in &self.hosts {
            let store = host.replica.store();
            let (epoch, retired, seen) = (store.epoch(), store.retired(), store.context());
            writeln!(f, "  {replica}: epoch {epoch}, retired {retired:?}, {seen}")?;
        }
        Ok(())
    }
}
