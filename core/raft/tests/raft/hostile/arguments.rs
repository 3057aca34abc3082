//! Invalid settings and invalid stored state.

use quorate_base::{Micros, NodeId};
use quorate_raft::{
    Boundary, Config, ConfigError, Entry, EntryKind, Membership, Raft, ReadPolicy, Restored,
    Snapshot,
};

use super::roles;

/// The place of a variant among all of them. A new one has to be reached here.
fn place(error: &ConfigError) -> usize {
    match error {
        ConfigError::HeartbeatInterval { .. } => 0,
        ConfigError::AppendEntries { .. } => 1,
        ConfigError::NothingInFlight => 2,
        ConfigError::Lease { .. } => 3,
        ConfigError::BrokenChange { .. } => 4,
        ConfigError::SnapshotOutOfPlace { .. } => 5,
        ConfigError::BrokenLog { .. } => 6,
        ConfigError::IndexBeyondLog { .. } => 7,
        ConfigError::OutOfRange { .. } => 8,
    }
}

/// How many places there are.
const PLACES: usize = 9;

/// Settings and a disk, and what is said of them.
struct Case {
    config: Config,
    disk: Restored,
    says: &'static str,
}

impl Case {
    fn says(mut self, says: &'static str) -> Self {
        self.says = says;
        self
    }
}

fn with(change: impl FnOnce(&mut Config, &mut Restored)) -> Case {
    let membership = Membership::of_voters([1, 2, 3].map(NodeId)).unwrap();
    let (mut config, mut disk) = (Config::new(NodeId(1)), Restored::fresh(membership));
    change(&mut config, &mut disk);
    let says = "";
    Case { config, disk, says }
}

fn config(change: impl FnOnce(&mut Config)) -> Case {
    with(|config, _| change(config))
}

fn disk(change: impl FnOnce(&mut Restored)) -> Case {
    with(|_, disk| change(disk))
}

fn entry(previous_hash: u128, term: u64, kind: EntryKind) -> Entry {
    Entry::new(previous_hash, term, kind, [].into())
}

#[test]
fn every_impossible_setting_and_disk_is_refused() {
    let mut reached = [false; PLACES];
    for Case { config, disk, says } in settings().into_iter().chain(disks()) {
        let what = format!("{config:?}, {disk:?}");
        let started = Raft::new(config, disk, Micros::ZERO);
        let error = started.map(|_| ()).unwrap_err();
        assert_eq!(error.to_string(), says, "{what}");
        reached[place(&error)] = true;
    }
    assert_eq!(reached, [true; PLACES]);
}

#[test]
fn what_was_applied_was_committed() {
    let Case { config, disk, .. } = disk(|it| {
        it.entries = vec![entry(0, 1, EntryKind::NoOp)];
        it.applied_index = 1;
    });
    let raft = Raft::new(config, disk, Micros::ZERO).unwrap();
    assert_eq!(raft.commit_index(), 1);
}

fn settings() -> Vec<Case> {
    let lease = |max_drift_ppm| ReadPolicy::Lease { max_drift_ppm };
    vec![
        config(|it| it.heartbeat_interval = it.election_timeout).says(
            "the heartbeat interval (0.150 s) must be above zero and below the election timeout (0.150 s)",
        ),
        config(|it| it.heartbeat_interval = Micros::ZERO).says(
            "the heartbeat interval (0.000 s) must be above zero and below the election timeout (0.150 s)",
        ),
        config(|it| it.max_append_entries = 0)
            .says("max_append_entries must be 1 to 1048576, not 0"),
        config(|it| it.max_append_entries = (1 << 20) + 1)
            .says("max_append_entries must be 1 to 1048576, not 1048577"),
        config(|it| it.max_inflight_appends = 0)
            .says("max_inflight_appends and max_inflight_bytes must not be 0"),
        config(|it| it.max_inflight_bytes = 0)
            .says("max_inflight_appends and max_inflight_bytes must not be 0"),
        config(|it| it.reads = lease(500_000))
            .says("leases need check_quorum and max_drift_ppm below 500000 (got 500000)"),
        config(|it| (it.reads, it.check_quorum) = (lease(100), false))
            .says("leases need check_quorum and max_drift_ppm below 500000 (got 100)"),
    ]
}

fn disks() -> Vec<Case> {
    let first = entry(0, 2, EntryKind::NoOp);
    let second = entry(first.prefix_hash(), 1, EntryKind::NoOp);
    let position = Boundary {
        index: 5,
        term: 2,
        prefix_hash: 1,
    };
    let elsewhere = Snapshot {
        position,
        membership: roles::members(),
    };
    let log = |entries: Vec<Entry>| disk(|it| it.entries = entries);
    vec![
        log(vec![entry(0, 1, EntryKind::Membership)])
            .says("entry 1 holds an invalid membership change"),
        log(vec![first, second]).says("the restored log is corrupt at index 2"),
        log(vec![entry(7, 1, EntryKind::NoOp)]).says("the restored log is corrupt at index 1"),
        log(vec![entry(0, 0, EntryKind::NoOp)]).says("the restored log is corrupt at index 1"),
        log(vec![entry(0, 1 << 61, EntryKind::NoOp)])
            .says("restored term or index 2305843009213693952 is out of range"),
        disk(|it| it.snapshot = elsewhere)
            .says("the snapshot at index 5 does not match the log (after 0, up to 0)"),
        disk(|it| it.boundary.index = 3).says("the restored log is corrupt at index 3"),
        disk(|it| it.hard_state.commit_index = 1)
            .says("restored index 1 is past the last log index 0"),
        disk(|it| it.applied_index = 4).says("restored index 4 is past the last log index 0"),
        disk(|it| it.hard_state.term = 1 << 61)
            .says("restored term or index 2305843009213693952 is out of range"),
        disk(|it| it.boundary.index = u64::MAX)
            .says("restored term or index 18446744073709551615 is out of range"),
    ]
}
