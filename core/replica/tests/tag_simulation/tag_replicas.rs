//! `TagReplica` under crashes, torn writes and a network that loses, repeats and reorders messages.
//!
//! Every tag is added once, so the oracle needs no rule for conflicts: an addition that was stored lasts, unless
//! someone has removed the tag, and a removal that was stored is final.

use std::collections::BTreeSet;
use std::mem;

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::PruneOptions;
use quorate_replica::{
    ChangeLog, ReplicaConfig, SyncMessage, TagReplica, TagReplicaError, TagWrite,
};
use quorate_testing::sweep;

use super::removed_names::{check_message, check_state};

const START: Micros = Micros::from_secs(1_800_000_000);
const STEP: Micros = Micros::from_millis(20);

type Tag = (String, String);

/// An edit, with the number of the write that stores it.
struct Edit {
    io: u64,
    tag: Tag,
    adds: bool,
}

struct Member {
    replica: TagReplica,
    file: Vec<u8>,
    write: Option<TagWrite>,
    unstored: Vec<Edit>,
    /// The tags according to this member's edits and the reported changes.
    mirror: BTreeSet<Tag>,
}

struct World {
    random: Random,
    now: Micros,
    config: ReplicaConfig,
    ids: Vec<NodeId>,
    members: Vec<Member>,
    network: Vec<(NodeId, NodeId, Vec<u8>)>,
    bytes_sent: usize,
    added: u64,
    stored_additions: BTreeSet<Tag>,
    stored_removals: BTreeSet<Tag>,
    attempted_removals: BTreeSet<Tag>,
}

impl World {
    fn new(seed: u64, members: u64, max_tombstones: usize) -> Self {
        let prune = PruneOptions {
            max_tombstones,
            ..PruneOptions::default()
        };
        let mut world = Self {
            random: Random::new(seed),
            now: START,
            config: ReplicaConfig {
                prune,
                ..ReplicaConfig::default()
            },
            ids: (0..members).map(NodeId).collect(),
            members: Vec::new(),
            network: Vec::new(),
            bytes_sent: 0,
            added: 0,
            stored_additions: BTreeSet::new(),
            stored_removals: BTreeSet::new(),
            attempted_removals: BTreeSet::new(),
        };
        for at in 0..world.ids.len() {
            let member = world.open(at, Vec::new()).unwrap();
            world.members.push(member);
        }
        world
    }

    fn open(&mut self, at: usize, file: Vec<u8>) -> Result<Member, TagReplicaError> {
        let (config, random) = (self.config.clone(), self.random.next_u64().to_le_bytes());
        let replica = TagReplica::open(self.ids[at], &self.ids, config, &file, self.now, random)?;
        Ok(Member {
            mirror: tags_of(&replica),
            replica,
            file,
            write: None,
            unstored: Vec::new(),
        })
    }

    fn add(&mut self, at: usize, object: String) -> Tag {
        self.added += 1;
        // Long tags fill the file, so that it is replaced.
        let tag = (object, format!("{:0500}", self.added));
        let member = &mut self.members[at];
        let added = member.replica.add(self.now, tag.0.clone(), tag.1.clone());
        added.unwrap();
        member.note(tag.clone(), true);
        tag
    }

    fn remove(&mut self, at: usize, tag: Tag) {
        let member = &mut self.members[at];
        let removed = member
            .replica
            .remove(self.now, tag.0.clone(), tag.1.clone());
        assert!(removed.unwrap());
        member.note(tag.clone(), false);
        self.attempted_removals.insert(tag);
    }

    fn collect(&mut self, at: usize) {
        let member = &mut self.members[at];
        let effects = member.replica.take_effects();
        assert_eq!(effects.alarm, None);
        if let Some(write) = effects.write {
            if write.replaces {
                check_state(&ChangeLog::read(&write.bytes).unwrap().store);
            }
            assert!(member.write.replace(write).is_none(), "two writes overlap");
        }
        for change in effects.changed {
            member.flip((change.object, change.tag), change.is_present);
        }
        for (to, bytes) in effects.send {
            check_message(&bytes);
            self.bytes_sent += bytes.len();
            self.network.push((self.ids[at], to, bytes));
        }
    }

    fn finish_write(&mut self, at: usize) {
        let member = &mut self.members[at];
        let Some(write) = member.write.take() else {
            return;
        };
        if write.replaces {
            member.file.clear();
        }
        member.file.extend(write.bytes);
        member.replica.persisted(self.now, write.io).unwrap();
        for edit in member.unstored.extract_if(.., |edit| edit.io <= write.io) {
            if edit.adds {
                self.stored_additions.insert(edit.tag);
            } else {
                self.stored_removals.insert(edit.tag);
            }
        }
        self.collect(at);
    }

    fn crash(&mut self, at: usize) {
        let mut file = mem::take(&mut self.members[at].file);
        if let Some(write) = self.members[at].write.take().filter(|it| !it.replaces) {
            file.extend(&write.bytes[..=self.random.index(write.bytes.len())]);
        }
        self.members[at] = self.open(at, file).unwrap();
    }

    fn deliver(&mut self, (from, to, bytes): (NodeId, NodeId, Vec<u8>)) {
        let at = self.ids.iter().position(|id| *id == to).unwrap();
        let received = self.members[at].replica.receive(self.now, from, &bytes);
        received.unwrap();
        self.collect(at);
    }

    fn tick(&mut self, at: usize) {
        if self.members[at].replica.next_deadline() <= self.now {
            self.members[at].replica.tick(self.now);
            self.collect(at);
        }
    }

    /// Runs without faults. Messages to and from the member `away` are lost.
    fn settle(&mut self, seconds: u64, away: Option<NodeId>) {
        let end = self.now + Micros::from_secs(seconds);
        while self.now < end {
            self.advance(away);
        }
    }

    fn advance(&mut self, away: Option<NodeId>) {
        self.now = self.now + STEP;
        for at in 0..self.ids.len() {
            self.tick(at);
            self.finish_write(at);
        }
        for message in mem::take(&mut self.network) {
            if away != Some(message.0) && away != Some(message.1) {
                self.deliver(message);
            }
        }
    }

    fn act_at_random(&mut self) {
        let at = self.random.index(self.ids.len());
        match self.random.below(100) {
            0 => self.crash(at),
            1..15 => {
                let object = format!("object {}", self.random.below(8));
                self.add(at, object);
            }
            15..25 => {
                let mirror = &self.members[at].mirror;
                if let Some(tag) = mirror.iter().nth(self.random.index(mirror.len() + 1)) {
                    self.remove(at, tag.clone());
                }
            }
            25..45 => self.finish_write(at),
            45..60 => {
                self.now = self.now + STEP;
                self.tick(at);
            }
            _ if self.network.is_empty() => {}
            _ => {
                let message = self.network.remove(self.random.index(self.network.len()));
                if self.random.chance(100) {
                    self.network.push(message.clone());
                }
                if self.random.chance(800) {
                    self.deliver(message);
                }
            }
        }
    }

    fn assert_converged(&self) {
        let tags = tags_of(&self.members[0].replica);
        let lasting = &self.stored_additions - &self.attempted_removals;
        assert!(lasting.is_subset(&tags), "a stored tag is lost");
        assert!(tags.is_disjoint(&self.stored_removals), "a tag is back");
        for member in &self.members {
            assert!(tags_of(&member.replica) == tags, "the members differ");
            assert!(member.mirror == tags, "a change was not reported");
            assert_eq!(member.replica.stability().tombstones, 0);
        }
    }
}

impl Member {
    fn note(&mut self, tag: Tag, adds: bool) {
        self.flip(tag.clone(), adds);
        let io = self.replica.last_io();
        self.unstored.push(Edit { io, tag, adds });
    }

    fn flip(&mut self, tag: Tag, is_present: bool) {
        let has_changed = if is_present {
            self.mirror.insert(tag)
        } else {
            self.mirror.remove(&tag)
        };
        assert!(has_changed, "the change was reported twice");
    }
}

#[test]
fn a_late_message_does_not_put_a_removed_tag_into_the_file() {
    let mut world = World::new(1, 3, 100);
    world.settle(3, None);
    let (object, tag) = ("object".to_owned(), "private".to_owned());
    let added = world.members[0]
        .replica
        .add(world.now, object.clone(), tag.clone());
    added.unwrap();
    world.members[0].note((object.clone(), tag.clone()), true);
    world.settle(3, Some(NodeId(2)));
    // The second member sends its state with a new tag, before it has heard of the removal.
    world.add(1, "other".into());
    world.collect(1);
    world.finish_write(1);
    world.network.clear();
    let state = ChangeLog::read(&world.members[1].file).unwrap().store;
    let late = SyncMessage::Full(state.full_state()).encode();
    world.remove(0, (object, tag.clone()));
    world.settle(5, Some(NodeId(1)));
    world.deliver((NodeId(1), NodeId(2), late));
    world.finish_write(2);
    assert_eq!(world.members[2].mirror.len(), 1);
    assert!(!String::from_utf8_lossy(&world.members[2].file).contains(&tag));
}

fn tags_of(replica: &TagReplica) -> BTreeSet<Tag> {
    let mut tags = BTreeSet::new();
    for object in replica.objects("") {
        let own = replica.of(&object).into_iter();
        tags.extend(own.map(|tag| (object.clone(), tag)));
    }
    tags
}

#[test]
fn no_seed_loses_a_stored_edit_or_keeps_a_tombstone() {
    sweep(40, |seed| {
        let mut world = World::new(
            seed,
            2 + seed % 4,
            [3, 10_000, 10_000][usize::try_from(seed % 3).unwrap()],
        );
        for _ in 0..2_000 {
            world.act_at_random();
        }
        world.settle(10, None);
        world.assert_converged();
        // What the members have merged is in their files too.
        for at in 0..world.ids.len() {
            world.crash(at);
        }
        world.assert_converged();
    });
}

#[test]
fn a_member_that_is_away_holds_back_pruning_until_it_returns() {
    let mut world = World::new(1, 3, 10_000);
    let tag = world.add(0, "photo".into());
    world.settle(2, None);
    world.remove(1, tag);
    world.settle(3_600, Some(NodeId(2)));
    let stability = world.members[0].replica.stability();
    assert_eq!((stability.tombstones, stability.stable), (1, 0));
    assert_eq!(stability.waiting_for, [NodeId(2)]);

    let mut was_stable = false;
    for _ in 0..500 {
        world.advance(None);
        let mut all = world.members.iter().map(|it| it.replica.stability());
        was_stable |= all.any(|it| it.stable == 1 && it.waiting_for.is_empty());
    }
    assert!(was_stable);
    world.assert_converged();
}

#[test]
fn a_member_without_its_file_or_with_an_old_one_gets_everything_back() {
    for keeps_backup in [false, true] {
        let mut world = World::new(2, 3, 10_000);
        let tag = world.add(2, "photo".into());
        world.settle(2, None);
        let backup = keeps_backup.then(|| world.members[2].file.clone());
        world.remove(0, tag);
        world.add(2, "photo".into());
        world.settle(5, None);
        world.members[2] = world.open(2, backup.unwrap_or_default()).unwrap();
        world.add(2, "video".into());
        world.settle(10, None);
        world.assert_converged();
        assert_eq!(world.members[2].mirror.len(), 2);
    }
}

#[test]
fn a_round_of_idle_members_is_small_and_a_file_stays_near_the_size_of_its_state() {
    let mut world = World::new(3, 5, 10_000);
    for object in 0..10_000 {
        let replica = &mut world.members[0].replica;
        replica
            .add(START, object.to_string(), "red".into())
            .unwrap();
    }
    world.settle(5, None);
    world.bytes_sent = 0;
    world.settle(10, None);
    assert!(world.bytes_sent / 50 < 1_000, "{} bytes", world.bytes_sent);

    let mut world = World::new(4, 1, 10_000);
    for _ in 0..500 {
        let tag = world.add(0, "photo".into());
        world.settle(1, None);
        world.remove(0, tag);
        world.settle(1, None);
        world.crash(0);
    }
    assert!(world.members[0].file.len() < 100_000);
}

#[test]
fn mistakes_of_the_host_are_refused() {
    let mut world = World::new(5, 2, 10_000);
    world.add(0, "photo".into());
    world.collect(0);
    world.add(0, "photo".into());
    let replica = &mut world.members[0].replica;
    let unstored = replica.last_io();
    let early = replica.persisted(START, unstored);
    assert_eq!(early, Err(TagReplicaError::UnknownWrite(unstored)));
    let stranger = replica.receive(START, NodeId(7), &[]);
    assert_eq!(stranger, Err(TagReplicaError::NotMember(NodeId(7))));

    world.settle(1, None);
    let file = world.members[0].file.clone();
    let other = world.open(1, file.clone()).err();
    assert_eq!(other, Some(TagReplicaError::OtherNode(NodeId(0))));
    let truncated = world.open(0, file[..20].to_vec()).err();
    assert!(matches!(truncated, Some(TagReplicaError::Log(_))));
}
