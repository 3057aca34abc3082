//! `TagReplica` under crashes, torn writes, changes of members, and a network that loses, repeats and reorders
//! messages. Another group shares that network.

mod cases;
mod formats;
mod world;

use quorate_base::NodeId;
use quorate_replica::{ChangeLog, ReplicaConfig, TagMember, TagReplica, TagReplicaError};
use quorate_testing::sweep;

use formats::unnamed;
use world::{STEP, World};

#[test]
fn no_seed_loses_a_stored_edit_or_keeps_a_tombstone() {
    sweep(100, |seed| {
        let limit = if seed.is_multiple_of(3) { 3 } else { 10_000 };
        let mut world = World::new(seed, 2 + seed % 4, limit);
        let habits = Habits {
            restarts: if seed % 5 == 1 { 100 } else { 10 },
            has_callers: world.random.chance(500),
        };
        for step in 0..2_000 {
            world.act_at_random(&habits, NodeId(100 + step));
        }
        for at in 0..world.ids.len() {
            world.update_list(at);
        }
        world.settle(10, None);
        world.assert_converged();
        for member in &world.members {
            assert_eq!(member.replica.lacking(member.replica.edit_count()), []);
        }
        // What the members have merged is in their files too.
        for at in 0..world.ids.len() {
            world.crash(at);
        }
        world.assert_converged();
    });
}

/// What differs between seeds.
struct Habits {
    /// The restarts in a thousand steps.
    restarts: u64,
    /// Whether callers repeat their edits. Otherwise files lose the name of their group, as those of 0.8.0 lack it.
    has_callers: bool,
}

impl World {
    fn act_at_random(&mut self, habits: &Habits, unused_id: NodeId) {
        let at = self.random.index(self.ids.len());
        if self.random.below(1_000) < habits.restarts {
            return self.restart(at, habits);
        }
        match self.random.below(200) {
            0 => self.change_members(at, unused_id),
            1 => self.hear_other_group(at),
            2 => self.assert_peers_have_edits(at),
            3..6 => self.update_list(at),
            6..30 => {
                let object = format!("object {}", self.random.below(8));
                let caller = habits.has_callers.then(|| self.random.below(3));
                self.add_as(at, object, caller);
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
            _ => self.deliver_at_random(),
        }
    }

    fn deliver_at_random(&mut self) {
        if self.network.is_empty() {
            return;
        }
        let message = self.network.remove(self.random.index(self.network.len()));
        if self.random.chance(100) {
            self.network.push(message.clone());
        }
        if self.random.chance(800) {
            self.deliver(message);
        }
    }

    fn restart(&mut self, at: usize, habits: &Habits) {
        let file = &mut self.members[at].file;
        let is_named = !file.is_empty() && ChangeLog::read(file).is_err();
        if !habits.has_callers && is_named && self.random.chance(300) {
            *file = unnamed(file);
        }
        self.crash(at);
    }

    fn update_list(&mut self, at: usize) {
        let member = &mut self.members[at];
        member.replica.set_members(&self.ids).unwrap();
        member.list.clone_from(&self.ids);
    }

    /// Adds a member, or removes this one with its file as soon as it says that no other lacks its edits.
    fn change_members(&mut self, at: usize, unused_id: NodeId) {
        if self.ids.len() < 3 || (self.ids.len() < 6 && self.random.chance(400)) {
            self.ids.push(unused_id);
            let member = self.open(self.members.len(), Vec::new()).unwrap();
            return self.members.push(member);
        }
        self.update_list(at);
        for _ in 0..self.random.below(40) {
            let replica = &self.members[at].replica;
            if replica.lacking(replica.edit_count()).is_empty() {
                self.assert_peers_have_edits(at);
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
