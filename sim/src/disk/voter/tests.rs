//! Tests that a voter's disk keeps everything that was synced, and at most a prefix of the rest.

use std::collections::BTreeSet;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Config, Input, Raft};

use super::super::{SyncMode, Tearing};
use super::*;

fn group() -> Membership {
    Membership::of_voters([NodeId(1)]).unwrap()
}

/// The writes of a lone voter: its vote, its no-op, and then one command each. Write `io` ends at index `io - 1`.
fn persists() -> (Raft, Vec<Persist>) {
    let now = Micros::ZERO;
    let mut raft = Raft::new(Config::new(NodeId(1)), Restored::fresh(group()), now).unwrap();
    let propose = || Input::Propose {
        payload: b"command".as_slice().into(),
    };
    let inputs = [Input::Campaign, Input::Persisted { io: 1 }];
    let inputs = inputs.into_iter().chain([propose(), propose()]);
    let persists = inputs.map(|input| raft.step(now, input).unwrap().persist.take().unwrap());
    let persists = persists.collect();
    (raft, persists)
}

fn append(persists: &[Persist]) -> VoterWrite {
    let records = persists.iter().flat_map(Persist::records);
    let (file, bytes) = (File::Journal, records.flat_map(|it| it.encode()).collect());
    VoterWrite {
        job: JobId(persists[0].io),
        operations: vec![Operation::Append { file, bytes }, Operation::Sync(file)],
        persists: persists.to_vec(),
        compacted: None,
    }
}

fn entries(image: &VoterImage) -> u64 {
    image.recover().unwrap().raft().entries.len() as u64
}

/// A disk with one request for each write, of which the first have been reported in these modes.
fn disk_after(modes: &[SyncMode]) -> RaftDisk {
    let mut disk = RaftDisk::new(VoterImage::fresh(group()));
    for (at, persist) in persists().1.chunks(1).enumerate() {
        let mode = modes.get(at).copied().unwrap_or(SyncMode::Durable);
        disk.submit(Micros::ZERO, Micros(10), append(persist), mode);
    }
    for io in (1..).take(modes.len()) {
        assert_eq!(disk.sync().unwrap().io, Some(io));
    }
    disk
}

#[test]
fn a_clean_crash_keeps_what_was_synced() {
    let mut disk = disk_after(&[SyncMode::Durable; 3]);
    assert_eq!(disk.crash(Tearing::Clean, &mut Random::new(1)).lost, 0);
    assert_eq!(entries(disk.durable()), 2);
    assert_eq!(disk.sync(), None);
}

#[test]
fn a_lie_is_lost_unless_an_honest_sync_follows() {
    use SyncMode::{Cached, Durable};
    let mut disk = disk_after(&[Cached, Durable, Cached]);
    assert_eq!(disk.crash(Tearing::Torn, &mut Random::new(1)).lost, 1);
    assert_eq!(entries(disk.durable()), 1);
}

#[test]
fn a_torn_append_is_reported_as_recovery_finds_it() {
    let (persists, mut seen) = (persists().1, BTreeSet::new());
    for seed in 0..300 {
        let mut image = VoterImage::fresh(group());
        let torn = image.tear(append(&persists), &mut Random::new(seed));
        let partial = u64::from(torn.parts.contains(&PersistPart::Entries));
        assert_eq!(entries(&image), torn.io.map_or(0, |io| io - 1) + partial);
        assert_eq!(image.is_blank(), torn.io.is_none());
        seen.insert((torn.io, partial));
    }
    assert!(seen.len() >= 7, "{seen:?}");
}

#[test]
fn a_torn_rewrite_leaves_the_old_journal_or_the_new_one() {
    let (raft, persists) = persists();
    let (file, to) = (File::Temporary(1), File::Journal);
    let bytes = raft.journal_after(0);
    let write = VoterWrite {
        operations: vec![
            Operation::Write { file, bytes },
            Operation::Rename { from: file, to },
        ],
        compacted: Some(0),
        ..append(&persists)
    };
    let outcomes = (0..20).map(|seed| {
        let mut image = VoterImage::fresh(group());
        let torn = image.tear(write.clone(), &mut Random::new(seed));
        (torn.io, entries(&image))
    });
    assert_eq!(
        outcomes.collect::<BTreeSet<_>>(),
        [(None, 0), (Some(4), 3)].into()
    );
}

/// Syncs follow each other: a disk does one thing at a time.
#[test]
fn a_busy_disk_makes_writes_wait() {
    let (mut disk, write) = (RaftDisk::new(VoterImage::default()), append(&persists().1));
    let mut submit = |now| disk.submit(Micros(now), Micros(50), write.clone(), SyncMode::Durable);
    assert_eq!(submit(100), Micros(150));
    assert_eq!(submit(110), Micros(200));
    assert_eq!(submit(500), Micros(550));
}
