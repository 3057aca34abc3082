//! Every short run of three members that are `Replica`s or `TagReplica`s, checked against the promises in `rules`.
//!
//! A search starts from a situation, and tries every order of a few actions. Single steps reach every race of a few
//! messages and writes. Episodes reach longer runs, but exchange their messages in one order only.
//! To repeat a failure, append the printed run to the situation.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

mod actions;
#[path = "../../../crdt/tests/search/driver.rs"]
mod driver;
mod process;
mod replica;
mod rules;
mod subject;
mod tag_replica;
mod world;

use quorate_base::Micros;
use quorate_crdt::PruneOptions;
use quorate_replica::ReplicaConfig;
use quorate_testing::{is_full, operations_of};

use actions::Action::{self, Add, AddBulk, ChangeList, Fence, Remove, Sync, SyncAll};
use actions::{ANY, Cluster, Limits};
use driver::{assert_complete, search};
use process::Setup;

/// One search: the actions that lead to its situation, its limits, and its longest run. The full tier adds an action.
#[derive(Clone, Copy, Debug)]
struct Bounds(&'static [Action], Limits, usize);

/// Every message and every write is an action.
const STEPS: Limits = Limits {
    elements: 1,
    edits: ANY,
    ticks: ANY,
    prunings: 1,
    deliveries: ANY,
    changes: 1,
    waits: 1,
    restarts: 1,
    emptied_disks: 1,
    episodes: 0,
    has_slow_disks: true,
    prunes_early: false,
};

/// Members sync in episodes, and one message of the past arrives late.
const EPISODES: Limits = Limits {
    elements: 2,
    ticks: 0,
    deliveries: 1,
    episodes: ANY,
    has_slow_disks: false,
    ..STEPS
};

/// Few kinds of step, which leaves room for longer races of messages with an emptied disk.
const MESSAGES: Limits = Limits {
    edits: 0,
    ticks: 0,
    prunings: 0,
    changes: 0,
    restarts: 0,
    has_slow_disks: false,
    ..STEPS
};

const ONE_ELEMENT: Limits = Limits {
    elements: 1,
    ..EPISODES
};

const NONE_LATE: Limits = Limits {
    deliveries: 0,
    ..ONE_ELEMENT
};

const fn early(limits: Limits) -> Limits {
    Limits {
        prunes_early: true,
        ..limits
    }
}

const SHARED: &[Action] = &[Add(0, 0), SyncAll];
/// Member 2 still has the element.
const REMOVED: &[Action] = &[Add(0, 0), SyncAll, Remove(1, 0), Sync(0, 1)];
const LARGE: &[Action] = &[AddBulk(0), Add(0, 0), SyncAll, Remove(1, 0), Sync(0, 1)];
const FENCED: &[Action] = &[Add(2, 0), Sync(1, 2), Fence(2)];
const UNLISTED: &[Action] = &[ChangeList(0, 2), ChangeList(1, 2), Add(0, 0), SyncAll];

const OF_BOTH: [Bounds; 7] = [
    Bounds(&[], STEPS, 4),
    Bounds(SHARED, STEPS, 3),
    Bounds(REMOVED, early(STEPS), 3),
    Bounds(&[Add(0, 0), Add(0, 0)], early(MESSAGES), 6),
    Bounds(SHARED, early(EPISODES), 3),
    Bounds(REMOVED, NONE_LATE, 3),
    Bounds(LARGE, early(NONE_LATE), 2),
];

fn replicas(config: ReplicaConfig) -> Setup {
    Setup {
        open: replica::open,
        config,
        has_log: true,
    }
}

fn tag_replicas(config: ReplicaConfig) -> Setup {
    Setup {
        open: tag_replica::open,
        config,
        has_log: false,
    }
}

impl Bounds {
    fn config(&self) -> ReplicaConfig {
        let mut prune = PruneOptions::default();
        if self.1.prunes_early {
            prune.max_tombstones = 0;
        }
        ReplicaConfig {
            sync_interval: Micros::ZERO,
            batch_events: 200,
            prune,
            ..ReplicaConfig::default()
        }
    }

    fn search(self, setup: Setup) -> Result<usize, String> {
        let Self(situation, limits, depth) = self;
        let mut cluster = Cluster::new(setup);
        let start = cluster.situation(situation, limits);
        search(&mut cluster, &start, depth)
    }

    fn assert_holds(self, setup: fn(ReplicaConfig) -> Setup) {
        let Self(situation, limits, depth) = self;
        let depth = depth + usize::from(is_full());
        match Self(situation, limits, depth).search(setup(self.config())) {
            Ok(steps) => println!("{situation:?}: {steps} steps in runs of {depth}"),
            Err(failure) => panic!("After {situation:?}, with {limits:?}:\n{failure}"),
        }
    }
}

#[test]
fn every_short_run_of_replicas_keeps_the_rules() {
    let types =
        ["Replica", "Input", "SyncMessage", "Signal"].map(|it| format!("quorate::crdt::{it}"));
    let inputs = operations_of(&types.each_ref().map(String::as_str));
    assert_complete(inputs, &rules::OF_REPLICAS, || {
        for bounds in OF_BOTH.into_iter().chain([Bounds(FENCED, ONE_ELEMENT, 3)]) {
            bounds.assert_holds(replicas);
        }
    });
}

#[test]
fn every_short_run_of_tag_replicas_keeps_the_rules() {
    let types = ["TagReplica", "SyncMessage", "Signal"].map(|it| format!("quorate::crdt::{it}"));
    let mut inputs = operations_of(&types.each_ref().map(String::as_str));
    // Only a replica with a membership log sends these.
    inputs.retain(|name| {
        !["SyncMessage::Readmit", "SyncMessage::Admission"].contains(&name.as_str())
    });
    let rules = [&rules::OF_REPLICAS[..], &rules::OF_WAITS].concat();
    assert_complete(inputs, &rules, || {
        for bounds in OF_BOTH.into_iter().chain([Bounds(UNLISTED, NONE_LATE, 3)]) {
            bounds.assert_holds(tag_replicas);
        }
    });
}

/// A search that finds nothing says little until it has found something.
#[cfg(feature = "mutants")]
#[test]
fn injected_bugs_are_found() {
    use quorate_crdt::Bug;

    for (bug, bounds) in [
        (Bug::SendsBeforeStoring, Bounds(&[], STEPS, 1)),
        (Bug::SupersedesWithoutTombstone, Bounds(SHARED, STEPS, 3)),
        (Bug::MergesDeltaAcrossGap, Bounds(&[], STEPS, 5)),
        (Bug::FullStateOverwrites, Bounds(REMOVED, early(STEPS), 3)),
        (
            Bug::SendsDeltaBelowHorizon,
            Bounds(SHARED, early(EPISODES), 3),
        ),
        (
            Bug::IgnoresSenderHorizon,
            Bounds(SHARED, early(EPISODES), 3),
        ),
        (
            Bug::PrunesWithoutRaisingHorizon,
            Bounds(SHARED, early(EPISODES), 3),
        ),
    ] {
        for setup in [replicas, tag_replicas] {
            let config = ReplicaConfig {
                injected_bug: Some(bug),
                ..bounds.config()
            };
            let found = bounds.search(setup(config));
            println!("{bug:?}: {}", found.expect_err(&format!("{bug:?}")));
        }
    }
}
