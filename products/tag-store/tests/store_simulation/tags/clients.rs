//! The clients of the simulated stores: their writes, and what they may observe.

use std::collections::{BTreeMap, BTreeSet};

use quorate_crdt::{Dot, VersionVector};
use quorate_replica::Mutation;
use quorate_replica::keyspace::{Keyspace, Operation, Query, Tag, Value};
use quorate_tag_store::{TagSnapshot, TagStoreError, WriteToken};
use quorate_testing::{note_variant, op};

use super::ledger::calls_in;
use super::world::World;
use super::{apply, name, version};

type Contents = BTreeMap<Vec<u8>, (Value, Option<Tag>)>;

#[derive(Default)]
pub(super) struct Clients {
    /// By the last event of each write: the version of its node after it.
    writes: BTreeMap<Dot, VersionVector>,
    /// Each with the last event and the version of its node when that returned it.
    pub(super) tokens: Vec<(WriteToken, Dot, VersionVector)>,
    /// The tokens of the last read on each node, with the version that it showed.
    pub(super) reads: BTreeMap<usize, (Vec<WriteToken>, VersionVector)>,
    snapshot: Option<(TagSnapshot, Contents)>,
}

/// What is known about one node.
#[derive(Default)]
pub(super) struct Reader {
    /// Follows the node by its changed keys alone.
    mirror: Contents,
    last_written: Option<Dot>,
    checked: VersionVector,
    /// Everything that any of its disks has held.
    pub(super) ever_stored: VersionVector,
    /// While it is not ready: what it will have by then, whichever peer it catches up with.
    pub(super) owed: Option<VersionVector>,
    /// While it is not ready: what each other disk had at its start. It is empty if that disk was replaced since.
    pub(super) found: Option<Vec<(usize, VersionVector)>>,
    /// The calls whose values are being erased, and those that are.
    erasing: Option<BTreeSet<usize>>,
    pub(super) erased: BTreeSet<usize>,
    pub(super) is_read_only: bool,
}

impl World {
    pub(super) fn write(&mut self, at: usize) {
        let count = [1, 1, 1, 0, 2, 5][self.random.index(6)];
        let draw = |_| self.ledger.draw(&mut self.random, self.objects);
        let (mut mutations, intents): (Vec<_>, Vec<_>) = (0..count).map(draw).unzip();
        for mutation in &mutations {
            note_variant(mutation);
            if let Mutation::Apply { operation, .. } = mutation {
                note_variant(operation);
            }
        }
        let is_invalid = self.random.chance(50);
        if is_invalid {
            mutations.extend(self.invalid_mutations());
        }
        let node = &mut self.nodes[at];
        let (now, before) = (node.clock + self.elapsed, version(&node.store).clone());
        let is_accepted = !is_invalid && !node.reader.is_read_only && node.store.status().is_ready;
        let result = match &mutations[..] {
            [only] if self.random.chance(500) => {
                op!(node.store, write(now, only.clone())).map(|()| None)
            }
            _ => op!(node.store, apply(now, &mutations)).map(Some),
        };
        assert_eq!(result.is_ok(), is_accepted, "{result:?}");
        let after = version(&node.store).clone();
        let Ok(receipt) = result else {
            return assert_eq!(before, after, "a refused write has an effect");
        };
        let last = last_dots(&after).find(|&dot| !before.contains(dot));
        let (first_call, mut seen) = (self.ledger.calls.len(), before.clone());
        let author = last.map(|dot| dot.replica);
        let changed: usize = intents
            .into_iter()
            .map(|it| usize::from(self.ledger.enter(it, &mut seen, author)))
            .sum();
        node.uncommitted.extend(first_call..self.ledger.calls.len());
        // Only the token of a write without events can take one of its own.
        let may_mark = receipt.is_some() && first_call == self.ledger.calls.len();
        assert!(after.covers(&seen) && after.excess_over(&seen) <= may_mark.into());
        self.note_write(at, &before);
        if let Some(receipt) = receipt {
            let node = &self.nodes[at];
            assert_eq!(receipt.changed, changed);
            assert_eq!(node.store.has(receipt.token), Ok(true));
            self.clients.tokens.push((
                receipt.token.to_string().parse().unwrap(),
                node.reader.last_written.unwrap(),
                after,
            ));
        }
        self.check_promises(at);
    }

    /// Records the events that a node has made since it had the version `before`.
    pub(super) fn note_write(&mut self, at: usize, before: &VersionVector) {
        let node = &mut self.nodes[at];
        let after = version(&node.store);
        if let Some(last) = last_dots(after).find(|&dot| !before.contains(dot)) {
            self.clients.writes.insert(last, after.clone());
            node.reader.last_written = Some(last);
        }
    }

    /// Records the one event that a node may make before it is ready, which only a cluster of four or more needs.
    pub(super) fn note_announcement(&mut self, at: usize) {
        let store = self.nodes[at].store.replica().store();
        assert!(store.authored() <= u64::from(self.nodes.len() > 3));
        let marker = Dot::new(store.author(), 1);
        if store.authored() == 1 && !self.clients.writes.contains_key(&marker) {
            let others = store.context().iter().filter(|it| it.0 != marker.replica);
            self.note_write(at, &others.collect());
        }
    }

    fn invalid_mutations(&mut self) -> Vec<Mutation> {
        let write = |bytes| {
            apply(
                "register",
                Operation::Write {
                    value: vec![b'x'; bytes],
                },
            )
        };
        match self.random.below(6) {
            0 => vec![apply("\0reserved", Operation::Untag { name: name() })],
            1 => vec![apply("set", Operation::Enable)],
            2 => vec![apply("count", Operation::Delete)],
            3 => vec![apply("count", Operation::Increment { by: i64::MAX }); 3],
            4 => vec![write(self.config.max_value_bytes + 1)],
            _ => vec![write(256); self.config.max_message_bytes / 512],
        }
    }

    pub(super) fn erase(&mut self, at: usize) {
        let node = &mut self.nodes[at];
        op!(node.store, erase());
        node.reader.erasing = Some(self.ledger.replaced(version(&node.store)));
    }

    /// Checks everything that a node shows, and that an earlier snapshot has not changed.
    pub(super) fn read(&mut self, at: usize) {
        self.follow_changes(at);
        self.check_erased(at);
        let node = &mut self.nodes[at];
        self.ledger.check(&node.store);
        let shown = contents(node.store.keyspace());
        assert!(shown == node.reader.mirror, "a change was not reported");
        assert_eq!(node.store.count(&Query::All(Vec::new())), shown.len());
        if let Some((snapshot, shown)) = self
            .clients
            .snapshot
            .replace((op!(node.store, snapshot()), shown))
        {
            assert!(
                shown == contents(snapshot.keyspace()),
                "a snapshot has changed"
            );
            let tagged = shown
                .into_iter()
                .filter_map(|(key, (_, tag))| tag.map(|_| key));
            assert!(tagged.eq(snapshot.find_page(&Query::exists(name()), None, usize::MAX)));
        }
    }

    pub(super) fn check_start(&mut self, at: usize) {
        self.check_erased(at);
        let others = || {
            self.nodes
                .iter()
                .enumerate()
                .filter(|(other, _)| *other != at)
                .map(|(_, node)| node)
        };
        let common = others()
            .map(|node| node.reader.owed.as_ref().unwrap_or(&node.on_disk).clone())
            .reduce(|a, b| a.meet(&b));
        let common = common.filter(|_| others().any(|node| node.reader.owed.is_none()));
        let disks = self
            .nodes
            .iter()
            .map(|node| node.on_disk.clone())
            .enumerate();
        let found = disks.filter(|(other, _)| *other != at).collect();
        let node = &mut self.nodes[at];
        node.reader.found = (!node.store.status().is_ready).then_some(found);
        self.ledger.check(&node.store);
        node.reader.mirror = contents(node.store.keyspace());
        node.reader.ever_stored.join(&node.on_disk);
        (node.reader.erasing, node.reader.is_read_only) = (None, false);
        node.reader.owed = (!node.store.status().is_ready).then(|| common.unwrap_or_default());
        let offered = node.reader.owed.as_ref().unwrap_or(&node.on_disk).clone();
        for owed in self
            .nodes
            .iter_mut()
            .filter_map(|node| node.reader.owed.as_mut())
        {
            *owed = owed.meet(&offered);
        }
        self.check_version(at);
    }

    /// Checks what a reader is promised at any time, also while the node has uncommitted changes or a failing log.
    pub(super) fn check_promises(&mut self, at: usize) {
        self.check_version(at);
        self.check_read_tokens(at);
        self.check_write_token(at);
        self.check_barrier(at);
        self.check_status(at);
        let node = &self.nodes[at];
        if let Some(owed) = node
            .reader
            .owed
            .as_ref()
            .filter(|_| node.store.status().is_ready)
        {
            assert!(
                version(&node.store).covers(owed),
                "a node shows less than the cluster's data"
            );
        }
    }

    pub(super) fn check_commit(&mut self, at: usize) {
        let node = &mut self.nodes[at];
        node.reader.ever_stored.join(&node.on_disk);
        self.check_promises(at);
        self.follow_changes(at);
        let node = &mut self.nodes[at];
        if let Some(owed) = node.reader.owed.take_if(|_| node.store.status().is_ready) {
            assert!(
                node.on_disk.covers(&owed),
                "a node is ready without the cluster's data"
            );
        }
        if let Some(erased) = node
            .reader
            .erasing
            .take_if(|_| !node.store.status().is_erasing)
        {
            node.reader.erased = erased;
            self.check_erased(at);
        }
    }

    /// A node has a write's token exactly if it has that write with its causes, and counts only stored copies of it.
    fn check_write_token(&mut self, at: usize) {
        let recent = self.clients.tokens.iter().rev().nth(self.random.index(30));
        if let Some((token, dot, needed)) = recent {
            let store = &self.nodes[at].store;
            assert_eq!(store.has(*token), Ok(version(store).covers(needed)));
            let holders = self
                .nodes
                .iter()
                .filter(|node| node.reader.ever_stored.contains(*dot));
            assert!(store.copies(*token).unwrap() <= holders.count());
        }
    }

    /// A node has the tokens of a read exactly if it has everything that the read showed.
    fn check_read_tokens(&mut self, at: usize) {
        let store = &self.nodes[at].store;
        for (tokens, shown) in self.clients.reads.values() {
            let has_all = tokens.iter().all(|&token| store.has(token) == Ok(true));
            assert_eq!(has_all, version(store).covers(shown), "{tokens:?}");
        }
        let read = (store.read_tokens(), version(store).clone());
        self.clients.reads.insert(at, read);
    }

    /// A node has only whole writes of this cluster, each with everything that its author had seen.
    fn check_version(&mut self, at: usize) {
        let node = &mut self.nodes[at];
        let version = version(&node.store);
        if *version != node.reader.checked {
            for dot in last_dots(version) {
                let write = self
                    .clients
                    .writes
                    .get(&dot)
                    .expect("a part of a write, or an intruder's");
                assert!(version.covers(write), "{dot} shows before its causes");
            }
            node.reader.checked.clone_from(version);
        }
    }

    /// Once the nodes agree, a write has a copy on all of them or on none.
    pub(super) fn check_copies(&self, at: usize) {
        let store = &self.nodes[at].store;
        for (token, ..) in &self.clients.tokens {
            let copies = usize::from(store.has(*token).unwrap()) * self.nodes.len();
            assert_eq!(store.copies(*token), Ok::<_, TagStoreError>(copies));
        }
    }

    fn check_erased(&mut self, at: usize) {
        let node = &mut self.nodes[at];
        for file in [&node.disk.log, &node.disk.draft]
            .into_iter()
            .filter(|_| !node.reader.erased.is_empty())
        {
            assert_eq!(
                calls_in(file).find(|call| node.reader.erased.contains(call)),
                None,
                "an erased value is on the disk"
            );
        }
    }

    fn follow_changes(&mut self, at: usize) {
        let node = &mut self.nodes[at];
        let changes = op!(node.store, take_changes());
        let keyspace = node.store.keyspace();
        if !changes.is_complete {
            node.reader.mirror = contents(keyspace);
        }
        for key in changes.keys {
            node.reader.mirror.remove(&key);
            node.reader
                .mirror
                .extend(keyspace.contains(&key).then(|| object(keyspace, key)));
        }
    }
}

fn last_dots(version: &VersionVector) -> impl Iterator<Item = Dot> {
    version
        .iter()
        .map(|(author, counter)| Dot::new(author, counter))
}

pub(super) fn contents(keyspace: Keyspace<'_>) -> Contents {
    keyspace.keys().map(|key| object(keyspace, key)).collect()
}

fn object(keyspace: Keyspace<'_>, key: Vec<u8>) -> (Vec<u8>, (Value, Option<Tag>)) {
    let shown = (keyspace.get(&key), keyspace.tag(&key, &name()));
    (key, shown)
}
