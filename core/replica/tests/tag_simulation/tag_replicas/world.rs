//! A group of replicas with their files and their network, and the oracle.
//!
//! Every tag is added once, so the oracle needs no rule for conflicts: an addition that was stored lasts, unless
//! someone has removed the tag, and a removal that was stored is final.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::mem;

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::PruneOptions;
use quorate_replica::{
    Call, ReplicaConfig, SyncMessage, TagChange, TagMember, TagReplica, TagReplicaError, TagWrite,
};

use super::effects::{Growth, Twin, is_from_the_future};
use super::formats::{HASH_BYTES, first_record};
use crate::removed_names::{check_message, check_state};

pub(super) const GROUP: &str = "photos";
pub(super) const START: Micros = Micros::from_secs(1_800_000_000);
pub(super) const STEP: Micros = Micros::from_millis(20);
/// The unit that a disk writes completely or not at all.
const SECTOR: usize = 512;

pub(super) type Tag = (String, String);

/// An edit, with the number of the write that stores it.
struct Edit {
    io: u64,
    tag: Tag,
    adds: bool,
}

pub(super) struct Member {
    pub(super) replica: TagReplica,
    twin: Option<Twin>,
    growth: Growth,
    /// The time of this process's last alarm, and whether the next effects must have one.
    last_alarm: Option<Micros>,
    expects_alarm: bool,
    /// The members according to this one.
    pub(super) list: Vec<NodeId>,
    /// The additions that a caller repeats after a crash, oldest first.
    calls: Vec<(Call, Tag)>,
    pub(super) file: Vec<u8>,
    write: Option<TagWrite>,
    unstored: Vec<Edit>,
    /// The tags according to this member's edits and the reported changes.
    pub(super) mirror: BTreeSet<Tag>,
    /// The tags that it has added or removed, in any of its starts, and has stored.
    stored: Vec<Edit>,
    /// The number of this process's last wait for the others, or zero.
    pub(super) last_wait: u64,
}

pub(super) struct World {
    pub(super) random: Random,
    pub(super) now: Micros,
    config: ReplicaConfig,
    pub(super) ids: Vec<NodeId>,
    pub(super) members: Vec<Member>,
    pub(super) network: Vec<(NodeId, NodeId, Vec<u8>)>,
    pub(super) bytes_sent: usize,
    pub(super) alarms: Vec<Micros>,
    /// Whether each process that starts gets a twin. Every input must then go through `Member::call`.
    pub(super) has_twins: bool,
    /// The members that have lost a file, and whose late reports therefore promise too much.
    restored: BTreeSet<NodeId>,
    added: u64,
    stored_additions: BTreeSet<Tag>,
    stored_removals: BTreeSet<Tag>,
    attempted_removals: BTreeSet<Tag>,
}

impl World {
    pub(super) fn new(seed: u64, members: u64, max_tombstones: usize) -> Self {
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
            alarms: Vec::new(),
            has_twins: false,
            restored: BTreeSet::new(),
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

    pub(super) fn open(&mut self, at: usize, file: Vec<u8>) -> Result<Member, TagReplicaError> {
        let (config, random) = (self.config.clone(), self.random.next_u64().to_le_bytes());
        let member = TagMember {
            group: GROUP,
            node: self.ids[at],
            members: &self.ids,
        };
        let open = || TagReplica::open(member, config.clone(), &file, self.now, random);
        let replica = open()?;
        Ok(Member {
            mirror: tags_of(&replica),
            twin: self.has_twins.then(|| Twin::new(open().unwrap())),
            growth: Growth::of(&file, &replica),
            last_alarm: None,
            expects_alarm: false,
            replica,
            list: self.ids.clone(),
            calls: Vec::new(),
            file,
            stored: Vec::new(),
            last_wait: 0,
            write: None,
            unstored: Vec::new(),
        })
    }

    pub(super) fn add(&mut self, at: usize, object: String) -> Tag {
        self.add_as(at, object, None)
    }

    /// Adds a tag. A `caller` never hears that it is durable, and repeats it after every crash.
    pub(super) fn add_as(&mut self, at: usize, object: String, caller: Option<u64>) -> Tag {
        self.added += 1;
        let number = self.added;
        let call = caller.map(|caller| Call { caller, number });
        // Long tags fill the file, so that it is replaced.
        let tag = (object, format!("{:0500}", self.added));
        let member = &mut self.members[at];
        assert_eq!(
            member.call(|it| it.edit(self.now, addition(&tag), call)),
            Ok(true)
        );
        member.calls.extend(call.map(|call| (call, tag.clone())));
        member.note(tag.clone(), true);
        tag
    }

    pub(super) fn remove(&mut self, at: usize, tag: Tag) {
        let member = &mut self.members[at];
        for was_present in [true, false] {
            let removed = member.call(|it| it.remove(self.now, tag.0.clone(), tag.1.clone()));
            assert_eq!(removed, Ok(was_present));
        }
        member.note(tag.clone(), false);
        self.attempted_removals.insert(tag);
    }

    pub(super) fn collect(&mut self, at: usize) {
        let member = &mut self.members[at];
        let is_urgent = member.replica.next_deadline() == Micros::ZERO;
        let effects = member.replica.take_effects();
        assert_eq!(is_urgent, effects.write.is_some());
        assert_eq!(
            effects.alarm.is_some(),
            mem::take(&mut member.expects_alarm)
        );
        if let Some(twin) = &mut member.twin {
            twin.compare(&effects);
        }
        self.alarms.extend(effects.alarm.map(|_| self.now));
        if let Some(write) = effects.write {
            member.growth.check(&write, member.twin.is_some());
            if write.replaces {
                check_state(&first_record(&write.bytes).0);
            }
            assert!(member.write.replace(write).is_none(), "two writes overlap");
        }
        for change in effects.changed {
            member.flip((change.object, change.tag), change.is_present);
        }
        for (to, bytes) in effects.send {
            assert!(member.twin.is_none() || member.list.contains(&to));
            let message = check_message(&bytes[HASH_BYTES..]);
            let is_state = matches!(message, SyncMessage::Full(_) | SyncMessage::Partial(_));
            assert_eq!(TagReplica::is_state(&bytes), is_state);
            self.bytes_sent += bytes.len();
            self.network.push((self.ids[at], to, bytes));
        }
    }

    pub(super) fn finish_write(&mut self, at: usize) {
        let member = &mut self.members[at];
        let Some(write) = member.write.take() else {
            return;
        };
        if write.replaces {
            member.file.clear();
        }
        member.file.extend(write.bytes);
        member.call(|it| it.persisted(self.now, write.io)).unwrap();
        for edit in member.unstored.extract_if(.., |edit| edit.io <= write.io) {
            if edit.adds {
                self.stored_additions.insert(edit.tag.clone());
            } else {
                self.stored_removals.insert(edit.tag.clone());
            }
            member.stored.push(edit);
        }
        self.collect(at);
    }

    pub(super) fn crash(&mut self, at: usize) {
        let mut file = mem::take(&mut self.members[at].file);
        if let Some(write) = self.members[at].write.take().filter(|it| !it.replaces) {
            let start = file.len();
            file.extend(&write.bytes[..=self.random.index(write.bytes.len())]);
            if self.random.chance(500) {
                // A power loss leaves the new length, and only some of the new sectors.
                file.extend(&write.bytes[file.len() - start..]);
                for (sector, bytes) in file.chunks_mut(SECTOR).enumerate().skip(start / SECTOR) {
                    if self.random.chance(400) {
                        bytes[start.saturating_sub(sector * SECTOR)..].fill(0);
                    }
                }
            }
        }
        let mut member = self.open(at, file).unwrap();
        member.stored = mem::take(&mut self.members[at].stored);
        for (call, tag) in mem::take(&mut self.members[at].calls) {
            if member
                .call(|it| it.edit(self.now, addition(&tag), Some(call)))
                .unwrap()
            {
                assert!(!self.stored_additions.contains(&tag), "a call ran twice");
                member.note(tag.clone(), true);
            }
            let has_run = member.mirror.contains(&tag) || self.attempted_removals.contains(&tag);
            assert!(has_run, "a call was skipped, although its edit was lost");
            member.calls.push((call, tag));
        }
        self.members[at] = member;
    }

    /// Starts a member from an older file. What only it had stored may be lost.
    pub(super) fn restore(&mut self, at: usize, file: Vec<u8>) {
        self.members[at] = self.open(at, file).unwrap();
        self.restored.insert(self.ids[at]);
        let stored = self.members.iter().flat_map(|member| &member.stored);
        let (added, removed): (Vec<_>, Vec<_>) = stored.partition(|edit| edit.adds);
        [self.stored_additions, self.stored_removals] =
            [added, removed].map(|edits| edits.iter().map(|it| it.tag.clone()).collect());
    }

    pub(super) fn deliver(&mut self, (from, to, bytes): (NodeId, NodeId, Vec<u8>)) {
        let Some(at) = self.ids.iter().position(|id| *id == to) else {
            return;
        };
        let member = &mut self.members[at];
        member.growth.inputs += 2 * bytes.len();
        let received = member.call(|it| it.receive(self.now, from, &bytes));
        if member.list.contains(&from) {
            received.unwrap();
            let message = SyncMessage::decode(&bytes[HASH_BYTES..]).unwrap();
            let is_recent = |last| self.now < last + Micros::from_secs(60);
            if is_from_the_future(&message, self.now) && !member.last_alarm.is_some_and(is_recent) {
                (member.last_alarm, member.expects_alarm) = (Some(self.now), true);
            }
        } else {
            assert_eq!(received, Err(TagReplicaError::NotMember(from)));
        }
        self.collect(at);
    }

    pub(super) fn tick(&mut self, at: usize) {
        if self.members[at].replica.next_deadline() <= self.now {
            self.members[at].call(|it| it.tick(self.now));
            self.collect(at);
        }
    }

    /// Runs without faults. Messages to and from the member `away` are lost.
    pub(super) fn settle(&mut self, seconds: u64, away: Option<NodeId>) {
        let end = self.now + Micros::from_secs(seconds);
        while self.now < end {
            self.advance(away);
        }
    }

    pub(super) fn advance(&mut self, away: Option<NodeId>) {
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

    pub(super) fn begin_wait(&mut self, at: usize) {
        let member = &mut self.members[at];
        member.last_wait = member.call(|it| it.begin_wait(self.now)).unwrap();
    }

    /// Checks the file of each peer that, according to this member, lacks nothing.
    pub(super) fn check_lacking(&mut self, at: usize) {
        let member = &self.members[at];
        let (lacking, held) = (member.replica.lacking(), member.mirror.clone());
        for peer in 0..self.ids.len() {
            let id = self.ids[peer];
            let is_peer = peer != at && self.members[at].list.contains(&id);
            if is_peer && !lacking.contains(&id) && !self.restored.contains(&id) {
                self.assert_file_has(peer, at, &held);
            }
        }
    }

    /// Checks that a peer's file has the tags that a member held, from any author, and that member's removals.
    pub(super) fn assert_file_has(&mut self, peer: usize, at: usize, held: &BTreeSet<Tag>) {
        let file = self.members[peer].file.clone();
        let (id, tags) = (self.ids[peer], self.open(peer, file).unwrap().mirror);
        let mut lasting = held.difference(&self.attempted_removals);
        assert!(lasting.all(|tag| tags.contains(tag)), "{id} lacks a tag");
        let member = &self.members[at];
        let mut edits = member.stored.iter().chain(&member.unstored);
        let is_missed = |edit: &Edit| !edit.adds && tags.contains(&edit.tag);
        assert!(!edits.any(is_missed), "{id} lacks a removal");
    }

    pub(super) fn assert_converged(&self) {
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
    /// Gives an input to the replica and to its twin.
    pub(super) fn call<T: Debug + PartialEq>(&mut self, input: impl Fn(&mut TagReplica) -> T) -> T {
        self.growth.inputs += 1_000;
        let result = input(&mut self.replica);
        if let Some(twin) = &mut self.twin {
            assert_eq!(input(&mut twin.replica), result);
        }
        result
    }

    pub(super) fn note(&mut self, tag: Tag, adds: bool) {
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

pub(super) fn tags_of(replica: &TagReplica) -> BTreeSet<Tag> {
    let mut tags = BTreeSet::new();
    for object in replica.objects("") {
        let own = replica.of(&object).into_iter();
        tags.extend(own.map(|tag| (object.clone(), tag)));
    }
    tags
}

fn addition((object, tag): &Tag) -> TagChange {
    TagChange::new(object.clone(), tag.clone(), true)
}
