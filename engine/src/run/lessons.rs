//! The runs of the lessons.

use quorate::{Micros, NodeId};
use quorate_sim::{Action, ReadSpec, Scenario, TimedAction, presets};

use super::first_look::Opening;
use crate::speed::Speed;
use crate::tab::Tab;

/// The run of a lesson, and how it opens: slow enough to see what it is about.
pub fn find(slug: &str) -> Option<(Scenario, Opening)> {
    let preset = |slug| presets::find(slug).map(|preset| preset.scenario);
    let quiet = |voters| Scenario::quiet("", voters);
    // Stops of the scale of speeds, and milliseconds.
    let (title, scenario, stop, at_ms) = match slug {
        "first-election" => ("The first election", quiet(5), 1, 0),
        "split-vote" => ("A split vote", split_vote(), 2, 0),
        "log-repair" => (
            "Two logs that disagree",
            preset("leader-cut-off")?,
            3,
            5_500,
        ),
        "old-entries" => ("Entries of an earlier term", quiet(5), 1, 3_000),
        "partition" => ("A partition, and after it", quiet(5), 2, 2_000),
        "stale-reads" => ("A leader that does not know", leases(), 2, 2_000),
        "membership" => ("New voters", preset("flash-crowd")?, 7, 55_000),
        "add-wins" => (
            "Removed here, added there",
            preset("three-carts")?,
            4,
            5_500,
        ),
        "resurrection" => (RESURRECTION, forgotten_removal(), 4, 3_000),
        "crowd" => ("A crowd, and patience", preset("flash-crowd")?, 8, 55_000),
        _ => return None,
    };
    let scenario = Scenario {
        name: title.into(),
        ..scenario
    };
    let opening = Opening {
        speed: Speed::at(stop),
        tab: Tab::Lessons,
        at: Micros::from_millis(at_ms),
    };
    Some((scenario, opening))
}

/// Whether the run is the lesson that a set of the usual kind is put beside ours in.
pub(super) fn compares_sets(scenario: &Scenario) -> bool {
    scenario.name == RESURRECTION
}

/// The lesson about removals that were forgotten.
const RESURRECTION: &str = "The milk that came back";

/// Four nodes far apart, and a seed with which two of them ask at the same time.
fn split_vote() -> Scenario {
    let mut scenario = Scenario::quiet("", 4);
    scenario.network.latency_min = Micros::from_millis(35);
    scenario.network.latency_max = Micros::from_millis(45);
    scenario.seed = SPLIT;
    scenario
}

/// With it the first election of [`split_vote`] is a tie.
const SPLIT: u64 = 14;

fn leases() -> Scenario {
    let mut scenario = Scenario::quiet("", 5);
    scenario.raft.reads = ReadSpec::Lease;
    scenario
}

/// Two of three replicas remove an element and forget that they did, while the third is cut off and has it.
fn forgotten_removal() -> Scenario {
    let node = NodeId;
    let at = |secs, action| TimedAction {
        at: Micros::from_secs(secs),
        action,
    };
    let element = || String::from("milk");
    let mut scenario = Scenario::quiet("", 3);
    scenario.workload.set_operations_per_second_milli = 0;
    scenario.sets.prune.interval = Micros::from_secs(1);
    // Removals are forgotten at once, also those that not all replicas have.
    scenario.sets.prune.max_tombstones = 0;
    scenario.actions = vec![
        at(
            1,
            Action::Add {
                node: node(1),
                element: element(),
            },
        ),
        at(
            4,
            Action::Partition {
                groups: vec![vec![node(1), node(2)], vec![node(3)]],
            },
        ),
        at(
            6,
            Action::Remove {
                node: node(1),
                element: element(),
            },
        ),
        at(14, Action::Heal),
    ];
    scenario
}

#[cfg(test)]
mod tests {
    use quorate_sim::{Lab, MarkKind};

    use super::*;

    /// Where a lesson stands after so many seconds.
    fn after(slug: &str, secs: u64) -> Lab {
        let (scenario, _) = find(slug).expect("a lesson of this name");
        let mut lab = Lab::new(scenario, None).expect("lessons are valid");
        lab.advance(Micros::from_secs(secs), u64::MAX);
        lab
    }

    #[test]
    fn the_first_election_of_the_split_vote_is_one() {
        let lab = after("split-vote", 3);
        let mut marks = lab.history().marks().iter();
        assert_eq!(
            marks.next().map(|mark| mark.kind),
            Some(MarkKind::SplitVote)
        );
        assert!(marks.any(|mark| mark.kind == MarkKind::Election));
    }

    #[test]
    fn a_removal_that_all_have_forgotten_still_holds() {
        let has = |lab: &Lab, node: usize| {
            let sets = lab.snapshot(&quorate_sim::Focus::default()).sets;
            let replica = &sets.replicas[node];
            (replica.elements.len(), replica.tombstones.len())
        };
        let cut = after("resurrection", 13);
        assert_eq!([has(&cut, 0), has(&cut, 2)], [(0, 0), (1, 0)]);
        let healed = after("resurrection", 20);
        assert_eq!([has(&healed, 0), has(&healed, 2)], [(0, 0), (0, 0)]);
    }

    #[test]
    fn a_crowd_brings_new_voters() {
        let lab = after("membership", 240);
        let log = lab.snapshot(&quorate_sim::Focus::default()).log;
        assert!(log.voters.len() > 5, "{:?}", log.voters);
    }
}
