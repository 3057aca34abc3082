//! Runs the searches of a cluster, and shows that they can fail.

use std::assert_matches;

use super::Search;
use super::model::Cluster;
use super::stimuli::Kind::{
    self, Campaigns, Changes, Closes, Heartbeats, Proposals, Reads, Restarts, Snapshots, Timeouts,
    Transfers,
};
use crate::host::{DEFAULTS, LEASES, PAPER, Settings};
use crate::runner::{extra_depth, run_all};
use crate::search::{Broken, search, take};

#[test]
fn no_short_sequence_of_episodes_is_unsafe() {
    let mut searches = quick();
    if extra_depth() > 0 {
        let nightly = nightly();
        searches.retain(|quick| nightly.iter().all(|it| it.name != quick.name));
        searches.extend(nightly);
    }
    run_all(
        &searches,
        |it| &it.name,
        |it| {
            let (mut cluster, start) = Cluster::start(it, |_| {});
            search(&mut cluster, start, it.depth + extra_depth())
        },
    );
}

#[test]
fn a_restarted_follower_does_not_take_over_during_a_lease() {
    let run = [
        "n1 +long tick, then n1 n2",
        "n1 read 0, then n1 n2",
        "n2 restart",
        "n2 campaign, then n2 n3",
        "n1 read 1",
    ];
    assert_eq!(replay("episodes of a lease and a restart", &run), Ok(()));
}

#[cfg(feature = "mutants")]
#[test]
fn the_searches_show_the_harm_of_injected_bugs() {
    use quorate_raft::Bug;

    let bugs = [
        (
            Bug::CommitsWithoutQuorum,
            "episodes of Proposals and Restarts",
        ),
        (
            Bug::TruncatesWithoutConflict,
            "episodes of Proposals and Restarts",
        ),
    ];
    for (bug, name) in bugs {
        let bounds = named(name);
        let start = || Cluster::start(&bounds, |config| config.injected_bug = Some(bug));
        let (mut cluster, state) = start();
        let failure = search(&mut cluster, state, bounds.depth).expect_err(name);
        println!("{bug:?}: {failure:?}");
        assert_matches!(failure.broken, Broken::Property(_), "{bug:?}");
        let (mut cluster, mut state) = start();
        let replayed = failure
            .run
            .iter()
            .try_for_each(|it| take(&mut cluster, &mut state, it).map(drop));
        assert_eq!(replayed, Err(failure.broken), "{bug:?}");
    }
}

fn quick() -> Vec<Search> {
    let lease = [(Timeouts, 1), (Reads, 2), (Restarts, 1), (Campaigns, 1)];
    vec![
        pair(Reads, Restarts, 5),
        pair(Proposals, Restarts, 4),
        of("a lease and a restart", LEASES, &lease, 5),
        of(
            "a lease and a transfer",
            LEASES,
            &[(Timeouts, 1), (Reads, 2), (Transfers, 1)],
            4,
        ),
        of("a change", DEFAULTS, &[(Timeouts, 2), (Changes, 1)], 3),
    ]
}

fn nightly() -> Vec<Search> {
    let kinds = [Reads, Proposals, Restarts, Transfers, Campaigns, Snapshots];
    let mut searches = vec![
        of(
            "closed connections",
            DEFAULTS,
            &[(Timeouts, 1), (Closes, 2), (Reads, 1)],
            4,
        ),
        of("two changes", DEFAULTS, &[(Timeouts, 1), (Changes, 2)], 3),
        of(
            "heartbeats",
            LEASES,
            &[(Timeouts, 2), (Heartbeats, 1), (Reads, 2)],
            4,
        ),
        of(
            "the paper's settings",
            PAPER,
            &[(Timeouts, 2), (Proposals, 1), (Restarts, 1)],
            4,
        ),
    ];
    for (position, &first) in kinds.iter().enumerate() {
        searches.extend(
            kinds[position + 1..]
                .iter()
                .map(|second| pair(first, *second, 5)),
        );
    }
    searches
}

/// Returns the search with two timeouts, and one event each of two other kinds.
fn pair(first: Kind, second: Kind, depth: usize) -> Search {
    let name = format!("{first:?} and {second:?}");
    of(
        &name,
        DEFAULTS,
        &[(Timeouts, 2), (first, 1), (second, 1)],
        depth,
    )
}

fn of(name: &str, settings: Settings, budget: &[(Kind, u8)], depth: usize) -> Search {
    Search {
        name: format!("episodes of {name}"),
        settings,
        budget: budget.into(),
        depth,
    }
}

/// Repeats a run that a search has printed. An event that a node now rejects has no effect.
fn replay(name: &str, run: &[&str]) -> Result<(), Broken> {
    let (mut cluster, mut state) = Cluster::start(&named(name), |_| {});
    run.iter()
        .try_for_each(|it| take(&mut cluster, &mut state, it).map(drop))
}

fn named(name: &str) -> Search {
    let found = quick()
        .into_iter()
        .chain(nightly())
        .find(|it| it.name == name);
    found.unwrap_or_else(|| panic!("no search is named \"{name}\""))
}
