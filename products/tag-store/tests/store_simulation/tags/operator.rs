//! An operator's actions and mistakes, and the alarms that must follow.

use quorate_crdt::VersionVector;
use quorate_replica::Alarm;
use quorate_tag_store::{TagStore, TagStoreError};
use quorate_testing::op;

use super::disk::Disk;
use super::world::{World, open};
use super::{START, id, untag, version};

/// A process that must not affect the cluster. It removes tags, and reaches every node.
pub(super) struct Intruder {
    mistake: Mistake,
    node: usize,
    store: TagStore,
    disk: Disk,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Mistake {
    OtherName,
    NoMember,
    UsedId,
}

impl World {
    pub(super) fn operate(&mut self, at: usize) {
        match self.random.below(12) {
            0..3 => self.erase(at),
            3 => {
                let disk = &mut self.nodes[at].disk;
                disk.capacity = disk.log.len() + [0, 300, disk.log.len() / 3][self.random.index(3)];
            }
            4 => self.exclude(at, Some((at + 1) % self.nodes.len())),
            5 => {
                let mistakes = [Mistake::OtherName, Mistake::NoMember, Mistake::UsedId];
                let mistake = mistakes[self.random.index(3)];
                self.start_intruder(at, mistake);
            }
            6 => self.intruder = None,
            _ => {
                self.nodes[at].disk.capacity = usize::MAX;
                self.exclude(at, None);
            }
        }
    }

    pub(super) fn exclude(&mut self, at: usize, other: Option<usize>) {
        let members = (0..self.nodes.len()).filter(|&node| Some(node) != other);
        let node = &mut self.nodes[at];
        op!(node.store, set_members(members.map(|it| id(it).node))).unwrap();
        node.excluded = other;
        node.reader.found.take_if(|_| other.is_some());
        // The operator has told an empty node not to wait for a peer, which may be the only one with data.
        if other.is_some() && node.reader.owed.is_some() {
            for owed in self
                .nodes
                .iter_mut()
                .filter_map(|node| node.reader.owed.as_mut())
            {
                *owed = VersionVector::new();
            }
        }
    }

    fn start_intruder(&mut self, at: usize, mistake: Mistake) {
        let (mut config, mut node, mut log) =
            (self.config.clone(), at, self.nodes[at].disk.log.clone());
        match mistake {
            Mistake::OtherName => {
                config.name = "staging".into();
                log = TagStore::fork(&log, "staging").unwrap_or_default();
            }
            Mistake::NoMember => {
                node = self.nodes.len();
                config.members.push(id(node).node);
            }
            Mistake::UsedId => _ = self.cloned.insert(at),
        }
        let mut store = open(&config, node, &log, START, &mut self.random).unwrap();
        let mut disk = Disk::new(log, 0);
        store.commit_to(START, &mut disk).0.unwrap();
        match (
            mistake,
            open(&self.config, at, &disk.log, START, &mut self.random).err(),
        ) {
            (Mistake::OtherName, Some(TagStoreError::ForeignLog { .. }))
            | (Mistake::NoMember | Mistake::UsedId, None) => {}
            (Mistake::OtherName, None) if version(&store).is_empty() => {}
            outcome => panic!("{outcome:?}"),
        }
        self.intruder = Some(Intruder {
            mistake,
            node,
            store,
            disk,
        });
    }

    pub(super) fn intrude(&mut self) {
        let Some(Intruder {
            mistake,
            node: from,
            store,
            disk,
        }) = &mut self.intruder
        else {
            return;
        };
        let now = START + self.elapsed;
        // It may not be ready.
        let _ = store.write(now, untag(self.random.index(self.objects)));
        for (to, bytes) in store.commit_to(now, disk).1 {
            let node = &mut self.nodes[usize::try_from(to.0).unwrap()];
            match (
                *mistake,
                node.store
                    .receive(node.clock + self.elapsed, id(*from).node, &bytes)
                    .err(),
            ) {
                (Mistake::OtherName, Some(TagStoreError::ForeignPeer { .. }))
                | (Mistake::NoMember, Some(TagStoreError::NotMember { .. }))
                | (Mistake::UsedId, None) => {}
                (Mistake::UsedId, Some(TagStoreError::NotMember { .. }))
                    if node.excluded == Some(*from) => {}
                outcome => panic!("{outcome:?}"),
            }
        }
    }

    /// A healthy cluster raises no alarm. A link that fails one way raises one at both ends, and a clone at its peers.
    pub(super) fn check_alarms(&mut self) {
        self.alarms_within(1);
        assert_eq!(self.alarms_within(1), []);
        if self.cloned.contains(&0) || self.random.chance(500) {
            self.cuts.insert((0, 1));
            assert_eq!(self.alarms_within(3), [(0, "silent", 1), (1, "silent", 0)]);
            self.cuts.clear();
        } else {
            self.start_intruder(0, Mistake::UsedId);
            let expected: Vec<_> = (1..self.nodes.len())
                .map(|at| (at, "duplicate", 0))
                .collect();
            assert_eq!(self.alarms_within(2), expected);
        }
    }

    /// Runs for some timeouts. Returns who has raised which alarm about whom.
    fn alarms_within(&mut self, timeouts: u64) -> Vec<(usize, &'static str, u64)> {
        let end = self.elapsed.0 + timeouts * self.config.peer_timeout.0;
        self.until("the time stands still", |world| world.elapsed.0 > end);
        let mut alarms = Vec::new();
        for (at, node) in self.nodes.iter_mut().enumerate() {
            alarms.extend(node.alarms.drain(..).map(|alarm| match alarm {
                Alarm::SilentPeer { node, .. } => (at, "silent", node.0),
                Alarm::DuplicateNode { node, .. } => (at, "duplicate", node.0),
                _ => panic!("{alarm}"),
            }));
        }
        alarms.dedup();
        alarms
    }

    /// Goes back to a backup on one node, and wipes the others. One process of the old cluster is left running.
    pub(super) fn roll_back(&mut self) {
        let backup = self.backups.pop().unwrap();
        let old = open(&self.config, 0, &backup, START, &mut self.random).unwrap();
        let forked = match TagStore::fork(&backup, "production-2") {
            Err(TagStoreError::TornBackup { whole, .. }) => {
                TagStore::fork(&backup[..whole], "production-2")
            }
            forked => forked,
        };
        let Ok(log) = forked else {
            return assert!(!old.status().is_ready);
        };
        assert!(TagStore::fork(&log, &self.config.name).is_err());
        self.start_intruder(1, Mistake::UsedId);
        self.intruder.as_mut().unwrap().mistake = Mistake::OtherName;
        self.config.name = "production-2".into();
        while self.network.next(quorate_base::Micros(u64::MAX)).is_some() {}
        self.restore(0, log);
        (1..self.nodes.len()).for_each(|at| self.restore(at, Vec::new()));
        let reads = std::mem::take(&mut self.clients.reads).into_values();
        let writes = self.clients.tokens.drain(..).map(|(token, ..)| token);
        for token in writes.chain(reads.flat_map(|(tokens, _)| tokens)) {
            assert_eq!(
                self.nodes[0].store.has(token),
                Err(TagStoreError::ForeignToken)
            );
        }
        self.until("a node is not filled", |world| {
            world.nodes.iter().all(|node| node.store.status().is_ready)
        });
        // The only events that the backup lacks are those with which the new disks have announced themselves.
        let mut newest = version(&old).clone();
        for store in self.nodes.iter().map(|node| node.store.replica().store()) {
            newest.raise(store.author(), store.authored());
        }
        for node in &self.nodes {
            assert!(
                version(&node.store).covers(version(&old)) && newest.covers(version(&node.store))
            );
        }
        self.read(1);
    }
}
