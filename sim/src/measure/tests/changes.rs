//! Changes of settings, regions, and posing a question to a scenario.

use quorate_base::{Micros, NodeId};
use serde_json::{Value, json};

use crate::measure::{Change, Subject};
use crate::scenario::Distances;
use crate::{Scenario, presets};

fn changed(subject: Subject, change: &str) -> Result<Scenario, String> {
    let prepared = subject.prepare(&subject.scenario(), &[change.parse()?]);
    prepared.map_err(|error| error.to_string())
}

#[test]
fn units_become_the_numbers_that_are_stored() {
    let cases = [
        ("/raft/election_timeout", "1.5 s", 1_500_000_u64),
        ("/raft/election_timeout", "400000", 400_000),
        ("/until", "6h5m", 21_900_000_000),
        ("/network/loss_permille", "0.5%", 5),
        ("/workload/replacements_per_second_milli", "50/s", 50_000),
        ("/regions/0/delay_to/west", "5ms", 5_000),
        ("/sets/prune/retention", "never", (1 << 53) - 1),
    ];
    for (path, value, stored) in cases {
        let scenario = changed(Subject::Elections, &format!("{path}={value}")).unwrap();
        assert_eq!(json!(scenario).pointer(path), Some(&Value::from(stored)));
    }
}

#[test]
fn dependent_settings_follow_a_change() {
    let nodes = |subject, change| changed(subject, change).unwrap().fleet_bounds();
    assert_eq!(nodes(Subject::Elections, "/voters=3"), (3, 3));
    assert_eq!(nodes(Subject::Scaling, "/voters=5"), (5, 12));
    let later = changed(Subject::Tombstones, "/actions/1/at=1h").unwrap();
    assert_eq!(later.until, Micros::from_secs(3_610));
    let policy = changed(Subject::Scaling, "/autoscale/strategy=kpa")
        .unwrap()
        .autoscale;
    assert_eq!(policy.strategy().kind(), "kpa");
    assert_eq!(
        policy.evaluation_interval(),
        policy.strategy().usual_interval()
    );
}

#[test]
fn a_bad_change_says_what_is_wrong() {
    let cases = [
        ("raft=1", "expected PATH=VALUE"),
        ("/rafts/election_timeout=1s", "no such setting"),
        ("/raft/timeout=1s", "unknown field `timeout`"),
        ("/raft/election_timeout=15%", "`15%` is not a duration"),
        ("/raft/election_timeout=0.5us", "is not a duration"),
        ("/until=99999999999999d", "is not a duration"),
        ("/sets/fanout=1s", "sets.fanout"),
        ("/actions/0/at=1s", "so that there is a leader to fail"),
        ("/actions/0/at=never", "so that the run ends"),
        ("/actions/0/at=8d", "at most 7 days"),
        ("/until=5s", "needs a fault of the leader"),
        (
            "/regions/1/delay_to={}",
            "regions[2].delay_to: add the delay to `west`",
        ),
        ("/regions/1/delay_to/east=1ms", "`east` has this delay too"),
        (
            "/regions/1/delay_to/mars=1ms",
            "`mars` is not another region",
        ),
        ("/regions/1/nodes=[2,2]", "n2 is listed twice"),
        ("/regions/1/nodes=[0]", "there is no n0"),
    ];
    for (change, expected) in cases {
        let error = changed(Subject::Elections, change).unwrap_err();
        assert!(error.contains(expected), "{change}: {error}");
    }
    assert!(
        Change::sweep("/voters=1..101")
            .unwrap_err()
            .contains("1 to 100")
    );
}

#[test]
fn nodes_are_placed_in_turn_unless_a_region_lists_them() {
    let scenario = changed(Subject::Elections, "/regions/2/nodes=[5]").unwrap();
    let distances = Distances::of(&scenario);
    let from =
        |id| [1, 2, 3, 4, 5, 1_001].map(|to| distances.between(NodeId(id), NodeId(to)).0 / 1_000);
    assert_eq!(from(1), [0, 35, 70, 0, 70, 0]);
    assert_eq!(from(5), [70, 100, 0, 70, 0, 0]);
    assert_eq!(
        Scenario::from_fragment(&scenario.to_fragment()),
        Ok(scenario)
    );
}

#[test]
fn unused_settings_are_not_written() {
    let json = Scenario::quiet("", 3).to_json();
    for name in ["regions", "replacements", "jitter"] {
        assert!(!json.contains(name), "{name}");
    }
}

#[test]
fn every_question_can_be_posed_to_every_scenario_and_every_knob_applies() {
    for subject in Subject::ALL {
        for preset in presets::all().into_iter().chain(presets::questions()) {
            let posed = subject.prepare(&preset.scenario, &[]).unwrap();
            let mut own = preset.scenario.actions.iter().zip(&posed.actions);
            assert!(own.all(|(before, after)| before.action == after.action));
            assert_eq!(subject.pose(posed.clone()), posed);
        }
        for knob in subject.knobs() {
            for value in knob.values {
                changed(subject, &format!("{}={value}", knob.path)).unwrap();
            }
        }
    }
    let pruning = Subject::Tombstones.knobs()[0];
    let labels = ["never", "15s", "0s"].map(|value| pruning.label(value));
    assert_eq!(labels, ["Only when stable", "After 15 s", "At once"]);
}
