//! `TagReplica` under crashes, torn writes, changes of members, and a network that loses, repeats and reorders
//! messages. Another group shares that network.

mod cases;
mod damage;
mod effects;
mod events;
mod formats;
mod world;

use std::collections::BTreeSet;

use quorate_base::{Micros, NodeId};
use quorate_replica::{
    ChangeLog, ReplicaConfig, SyncMessage, TagMember, TagReplica, TagReplicaError,
};
use quorate_testing::{is_full, sweep};

use formats::{HASH_BYTES, unnamed};
use world::{STEP, World};

#[test]
fn no_seed_loses_a_stored_edit_or_keeps_a_tombstone() {
    let runs = sweep(240, run);
    let overtaken: usize = runs.iter().sum();
    assert!(!is_full() || overtaken > runs.len() / 20, "{overtaken}");
}

/// Returns the number of partial states whose receiver had just lost its file.
fn run(seed: u64) -> usize {
    let limit = if seed.is_multiple_of(3) { 1 } else { 10_000 };
    let mut world = World::new(seed, 2 + seed % 4, limit);
    world.has_twins = true;
    (0..world.ids.len()).for_each(|at| world.crash(at));
    let mut habits = Habits {
        restarts: if seed % 5 == 1 { 100 } else { 10 },
        has_callers: world.random.chance(500),
        loses_files: seed.is_multiple_of(3) || world.random.chance(200),
        has_wrong_clocks: world.random.chance(500),
        overtaken: 0,
    };
    // Only a large state travels as a partial state.
    if seed.is_multiple_of(3) {
        (0..300).for_each(|_| _ = world.add(0, "old".into()));
        world.settle(2, None);
    }
    for step in 0..2_000 {
        world.act_at_random(&mut habits, NodeId(100 + step));
    }
    for at in 0..world.ids.len() {
        world.update_list(at);
    }
    world.settle(10, None);
    world.assert_converged();
    for member in &world.members {
        assert_eq!(member.replica.lacking(), []);
        assert_eq!(member.replica.last_ended_wait(), member.last_wait);
    }
    // What the members have merged is in their files too.
    for at in 0..world.ids.len() {
        world.crash(at);
    }
    world.assert_converged();
    habits.overtaken
}

/// What differs between seeds.
struct Habits {
    /// The restarts in a thousand steps.
    restarts: u64,
    /// Whether callers repeat their edits. Otherwise files lose the name of their group, as those of 0.8.0 lack it.
    has_callers: bool,
    /// Whether members start again from an empty file.
    loses_files: bool,
    has_wrong_clocks: bool,
    /// Counts the partial states whose receiver has just lost its file.
    overtaken: usize,
}

impl World {
    fn act_at_random(&mut self, habits: &mut Habits, unused_id: NodeId) {
        let at = self.random.index(self.ids.len());
        if self.random.below(1_000) < habits.restarts {
            return self.restart(at, habits);
        }
        match self.random.below(200) {
            0 => self.change_members(at, unused_id),
            1 => self.hear_other_group(at),
            2 => self.check_lacking(at),
            3..5 => self.update_list(at),
            5 => self.check_getters(at),
            6 => self.begin_wait(at),
            7..30 => {
                let object = format!("object {}", self.random.below(8));
                let caller = habits.has_callers.then(|| self.random.below(3));
                let now = self.now;
                if habits.has_wrong_clocks && self.random.chance(100) {
                    self.now = now + Micros::from_secs(7_200);
                }
                self.add_as(at, object, caller);
                self.now = now;
            }
            30..50 => {
                let mirror = &self.members[at].mirror;
                if let Some(tag) = mirror.iter().nth(self.random.index(mirror.len() + 1)) {
                    self.remove(at, tag.clone());
                }
            }
            50..90 => self.finish_write(at),
            90..120 => {
                self.now = self.now + STEP;
                self.tick(at);
            }
            _ => self.deliver_at_random(habits),
        }
    }

    fn check_getters(&self, at: usize) {
        let member = &self.members[at];
        for prefix in ["o", "object 3", "p"] {
            let objects = member.mirror.iter().map(|(object, _)| object.clone());
            let expected: BTreeSet<_> = objects.filter(|it| it.starts_with(prefix)).collect();
            assert!(member.replica.objects(prefix).eq(expected));
        }
        let stability = member.replica.stability();
        assert!(stability.stable <= stability.tombstones);
        assert!(stability.stable == stability.tombstones || !stability.waiting_for.is_empty());
        assert!(
            stability
                .waiting_for
                .iter()
                .all(|it| member.list.contains(it))
        );
        let content = member
            .mirror
            .iter()
            .map(|(object, tag)| object.len() + tag.len());
        assert!(stability.bytes >= content.sum::<usize>() + 80 * stability.tombstones);
    }

    fn deliver_at_random(&mut self, habits: &mut Habits) {
        if self.network.is_empty() {
            return;
        }
        let message = self.network.remove(self.random.index(self.network.len()));
        if self.random.chance(100) {
            self.network.push(message.clone());
        }
        // A partial state omits what its receiver has reported, and may have lost since.
        if let Ok(SyncMessage::Partial(_)) = SyncMessage::decode(&message.2[HASH_BYTES..])
            && let Some(at) = self.ids.iter().position(|id| *id == message.1)
            && habits.loses_files
            && self.random.chance(200)
        {
            self.restore(at, Vec::new());
            habits.overtaken += 1;
        }
        if self.random.chance(800) {
            self.deliver(message);
        }
    }

    fn restart(&mut self, at: usize, habits: &Habits) {
        if habits.loses_files && self.random.chance(50) {
            return self.restore(at, Vec::new());
        }
        // The conversion would move a torn end, whose zeros must fill sectors.
        let is_whole = self.members[at].replica.torn_bytes() == 0;
        let file = &mut self.members[at].file;
        let is_named = !file.is_empty() && ChangeLog::read(file).is_err();
        if !habits.has_callers && is_named && is_whole && self.random.chance(300) {
            *file = unnamed(file);
        }
        self.crash(at);
    }

    fn update_list(&mut self, at: usize) {
        let member = &mut self.members[at];
        member.call(|it| it.set_members(&self.ids)).unwrap();
        member.list.clone_from(&self.ids);
    }

    /// Adds a member, or removes this one with its file as soon as its wait for the others has ended.
    fn change_members(&mut self, at: usize, unused_id: NodeId) {
        if self.ids.len() < 3 || (self.ids.len() < 6 && self.random.chance(400)) {
            self.ids.push(unused_id);
            let member = self.open(self.members.len(), Vec::new()).unwrap();
            return self.members.push(member);
        }
        self.update_list(at);
        let held = self.members[at].mirror.clone();
        self.begin_wait(at);
        for _ in 0..self.random.below(40) {
            let member = &self.members[at];
            if member.replica.last_ended_wait() == member.last_wait {
                (0..self.ids.len()).for_each(|peer| self.assert_file_has(peer, at, &held));
                self.ids.remove(at);
                self.members.remove(at);
                return;
            }
            self.advance(None);
        }
    }

    /// Delivers the first edit of a group that has the same IDs.
    fn hear_other_group(&mut self, at: usize) {
        self.update_list(at);
        let node = self.ids[(at + 1) % self.ids.len()];
        let (group, members) = ("guests", &self.ids[..]);
        let member = TagMember {
            group,
            node,
            members,
        };
        let config = ReplicaConfig::default();
        let mut guest = TagReplica::open(member, config, &[], self.now, [1; 8]).unwrap();
        guest.add(self.now, "guest".into(), "red".into()).unwrap();
        let write = guest.take_effects().write.unwrap();
        guest.persisted(self.now, write.io).unwrap();
        let (_, message) = guest.take_effects().send.remove(0);
        let replica = &mut self.members[at].replica;
        let received = replica.receive(self.now, node, &message);
        assert_eq!(received, Err(TagReplicaError::OtherGroup(node)));
        assert!(replica.of("guest").is_empty());
    }
}
