//! Random histories of replicas that come and go, with little room and old addresses.

use quorate_base::{Micros, Random};
use quorate_crdt::ReplicaId;
use quorate_replica::keyspace::Operation;
use quorate_replica::{Input, Mutation, ReplicaConfig, ReplicaError, SyncMessage};
use quorate_testing::{assert_all_drawn, is_full, op, operations_of, sweep};

use super::{Group, add, config, ids, remove};

/// What happened, so that a test can tell whether it tested anything.
#[derive(Clone, Copy, Debug, Default)]
struct Tally {
    fences: usize,
    newcomers: usize,
    leavers: usize,
    restarts: usize,
    /// Entries of the log, and proposals that were refused.
    entries: usize,
    in_vain: usize,
    partial_states: usize,
}

/// A group, and the chance that decides what becomes of it.
struct World {
    group: Group,
    /// What the configurations have in common.
    config: ReplicaConfig,
    random: Random,
    /// The letter of the next newcomer.
    next: char,
    /// Whether large deltas come in parts.
    in_parts: bool,
    tally: Tally,
}

impl Group {
    /// After a while each knows that all have everything.
    fn check_stability(&mut self) {
        self.rounds(20);
        for host in self.hosts.values() {
            let (replica, table) = (&host.replica, host.replica.table());
            assert_eq!(&replica.acks().frontier(table), replica.store().context());
        }
        // Then a round costs only its greetings.
        let sent = self.past.len();
        self.rounds(3);
        for (_, envelope) in &self.past[sent..] {
            let is_greeting = matches!(envelope.message, SyncMessage::Digest(_));
            assert!(is_greeting || !self.hosts.contains_key(&envelope.to));
        }
    }
}

/// As many as are there at once.
const MOST: usize = 5;

impl World {
    fn new(seed: u64, config: &ReplicaConfig) -> Self {
        let mut random = Random::new(seed);
        let members = ["AB", "ABC"][random.index(2)];
        let in_parts = random.chance(500);
        let drawn = draw_config(&mut random, config, members, in_parts);
        let mut group = Group::new(members, &drawn);
        group.has_wrong_clocks = random.chance(300);
        Self {
            group,
            config: config.clone(),
            random,
            next: 'D',
            in_parts,
            tally: Tally::default(),
        }
    }

    fn step(&mut self) {
        let at = self.draw_host();
        match self.random.below(60) {
            0..=7 => self.write(at, true),
            8..=13 => self.write(at, false),
            14..=16 => self.group.hosts.get_mut(&at).unwrap().is_reachable = false,
            17..=19 => self.group.hosts.get_mut(&at).unwrap().is_reachable = true,
            20..=21 => drop(self.fence(at)),
            22..=23 => self.newcomer(),
            24..=25 | 51..=52 => self.leave(at),
            26..=27 => {
                self.group.restart(at);
                self.tally.restarts += 1;
            }
            28 => drop(self.group.give(at, Input::Prune).unwrap()),
            29..=30 => self.group.rounds(12),
            31..=33 => {
                let nth = self.random.index(self.group.past.len());
                self.group.deliver_late(nth);
            }
            34..=35 => {
                let host = self.group.hosts.get_mut(&at).unwrap();
                host.is_disk_slow = !host.is_disk_slow;
                self.group.write(at);
            }
            36..=38 => {
                let under_way = self.group.network.len();
                self.group.deliver_early(self.random.index(under_way));
            }
            39..=40 => {
                let to = self.draw_host();
                self.group.cuts.insert((at, to));
            }
            41 => self.group.cuts.clear(),
            42 => {
                let host = self.group.hosts.get_mut(&at).unwrap();
                host.config.prune.max_tombstones = [0, 3, 10_000][self.random.index(3)];
                op!(
                    host.replica,
                    replace_prune_options(host.config.prune.clone())
                );
            }
            // One hop of every exchange, so that the next fault strikes in the middle of it.
            43..=44 => self.group.deliver(),
            45..=49 => self.write_register(at),
            // It is early, unless the replica has missed a round.
            50 => drop(self.group.give(at, Input::Tick).unwrap()),
            _ => self.group.rounds(1),
        }
        if let Some(host) = self.group.hosts.get(&at) {
            self.group.ledger.check(host.replica.store());
        }
        if !self.in_parts {
            self.group.check_causes();
        }
    }

    fn draw_host(&mut self) -> ReplicaId {
        let place = self.random.index(self.group.hosts.len());
        *self.group.hosts.keys().nth(place).unwrap()
    }

    fn write(&mut self, at: ReplicaId, adds: bool) {
        let name = format!("{}", self.random.below(6));
        let input = if adds { add(&name) } else { remove(&name) };
        self.mutate(at, input);
    }

    /// Writes with a clock that may be ahead: by just as much as is allowed, or by more.
    fn write_register(&mut self, at: ReplicaId) {
        let (now, skew) = (self.group.now, self.config.max_clock_skew.0);
        let ahead = [0, skew / 2, skew, skew + 1, 2 * skew];
        let choices = if self.group.has_wrong_clocks { 5 } else { 3 };
        self.group.now = now + Micros(ahead[self.random.index(choices)]);
        let key = format!("register {}", self.random.below(4)).into();
        let operation = Operation::Write { value: Vec::new() };
        self.mutate(at, Input::Mutate(Mutation::Apply { key, operation }));
        self.group.now = now;
    }

    /// Makes the state so large that it needs offers, and travels as a partial state. Nothing else prunes as much.
    fn load(&mut self) {
        self.in_parts = true;
        let at = self.draw_host();
        for host in self.group.hosts.values_mut() {
            host.config.metadata_budget = None;
            host.config.prune.max_tombstones = 0;
        }
        let all: Vec<_> = self.group.hosts.keys().copied().collect();
        for member in all {
            self.group.restart(member);
        }
        self.group.hosts.get_mut(&at).unwrap().is_disk_slow = true;
        (0..260).for_each(|number| self.mutate(at, add(&format!("old {number}"))));
        self.group.heal();
    }

    fn mutate(&mut self, at: ReplicaId, input: Input) {
        match self.group.give(at, input) {
            Ok(_) | Err(ReplicaError::OverBudget { .. }) => {}
            Err(error) => panic!("{at}: {error}"),
        }
    }

    fn fence(&mut self, replica: ReplicaId) -> bool {
        let is_fenced = self.group.fence(replica).is_ok();
        self.tally.fences += usize::from(is_fenced);
        is_fenced
    }

    fn newcomer(&mut self) {
        if self.group.hosts.len() < MOST {
            let config = draw_config(&mut self.random, &self.config, "ABC", self.in_parts);
            self.group.join(self.next, config);
            self.next = char::from_u32(u32::from(self.next) + 1).unwrap();
            self.tally.newcomers += 1;
        }
    }

    /// A replica leaves for good once another one has all that it has.
    fn leave(&mut self, at: ReplicaId) {
        let group = &self.group;
        let held = group.ledger.seen(&group.hosts[&at].disk);
        let has_all = |other: &ReplicaId| {
            let host = &group.hosts[other];
            let takes_part = host.disk.retired().is_none() && group.table.is_active(*other);
            takes_part && group.ledger.seen(&host.disk).is_superset(&held)
        };
        let mut others = group.hosts.keys().filter(|other| **other != at);
        if others.any(has_all) && (!group.table.is_active(at) || self.fence(at)) {
            self.group.hosts.remove(&at);
            self.tally.leavers += 1;
        }
    }
}

fn draw_config(
    random: &mut Random,
    config: &ReplicaConfig,
    contacts: &str,
    in_parts: bool,
) -> ReplicaConfig {
    let part = [1, 5, 20][random.index(3)];
    ReplicaConfig {
        metadata_budget: [None, Some(500), Some(1_500)][random.index(3)],
        batch_events: if in_parts { part } else { usize::MAX },
        pending_events: [0, 3, 4_096][random.index(3)],
        fanout: [2, 3, 8][random.index(3)],
        seed: random.next_u64(),
        contacts: ids(contacts),
        ..config.clone()
    }
}

/// A group after so many steps.
pub(super) fn after(seed: u64, steps: usize) -> Group {
    let mut world = World::new(seed, &config(""));
    (0..steps).for_each(|_| world.step());
    world.group
}

/// Whatever happens, all replicas that are left take part in the end, and have what any of them had.
fn run(seed: u64, config: &ReplicaConfig) -> Tally {
    let mut world = World::new(seed, config);
    if seed % 20 == 19 {
        world.load();
    }
    for _ in 0..90 {
        world.step();
    }
    world.group.heal();
    world.group.check_stability();
    let past = world.group.past.iter();
    Tally {
        partial_states: past
            .filter(|(_, it)| matches!(it.message, SyncMessage::Partial(_)))
            .count(),
        entries: world.group.log.len(),
        in_vain: world.group.in_vain,
        ..world.tally
    }
}

#[test]
fn no_seed_loses_anything_while_replicas_come_and_go() {
    let runs = sweep(600, |seed| run(seed, &config("")));
    let sum = |count: fn(&Tally) -> usize| runs.iter().map(count).sum::<usize>();
    let events = [
        sum(|it| it.fences),
        sum(|it| it.newcomers),
        sum(|it| it.leavers),
        sum(|it| it.restarts),
    ];
    // One seed may be repeated alone.
    if runs.len() > 1 {
        assert!(events.iter().all(|&count| count > runs.len()), "{events:?}");
        assert!(sum(|it| it.in_vain) < sum(|it| it.entries));
        assert!(!is_full() || sum(|it| it.partial_states) > runs.len() / 20);
    }
}

#[test]
fn every_public_operation_is_drawn() {
    let expected = operations_of(&["quorate::crdt::Input", "quorate::crdt::Replica"]);
    assert_all_drawn(expected, 100, |seed| _ = run(seed, &config("")));
}

/// The backup can be older than the member's admission, or than the retirement of others.
#[test]
fn no_seed_needs_an_entry_in_the_log_for_a_restored_member_to_return() {
    sweep(200, |seed| {
        let mut world = World::new(seed, &config(""));
        (0..60).for_each(|_| world.step());
        world.newcomer();
        world.group.heal();
        world.group.is_log_still = true;
        for _ in 0..3 {
            let at = world.draw_host();
            world.group.hosts.get_mut(&at).unwrap().config.contacts =
                world.group.table.active().collect();
            world.group.restore(at, &mut world.random);
            world.write(at, true);
            world.write(at, false);
            world.group.heal();
        }
    });
}

/// These bugs are in the replica rather than in its store. Random histories detect each of them.
#[cfg(feature = "mutants")]
#[test]
fn injected_bugs_of_replicas_are_found() {
    use quorate_crdt::Bug;

    let bugs = [
        Bug::RestartRewindsCounter,
        Bug::SendsBeforeStoring,
        Bug::AcceptsFencedSender,
        Bug::AssumesFenceIsStored,
        Bug::KeepsReportsAcrossEpochs,
    ];
    let is_missed = |bug: &Bug| {
        let config = ReplicaConfig {
            injected_bug: Some(*bug),
            ..config("")
        };
        std::panic::catch_unwind(|| (0..100).for_each(|seed| _ = run(seed, &config))).is_ok()
    };
    let missed: Vec<Bug> = bugs.into_iter().filter(is_missed).collect();
    assert_eq!(missed, []);
}
