//! The reasons that a verdict gives, for every combination of a question, a compared setting and a scenario.

use quorate_base::Micros;
use serde_json::{from_value, json};

use super::rows::row_of;
use crate::Scenario;
use crate::measure::{Change, Row, Subject, Verdict};
use crate::scenario::threshold_policy;

const AGE: &str = "/sets/prune/stability_threshold";
const LIMIT: &str = "/sets/prune/max_tombstones";
const SYNC: &str = "/sets/sync_interval";

/// The start of each reason.
const REASONS: [&str; 6] = [
    "Each edit is sent at once.",
    "The fleet cannot grow.",
    "The replicas do not prune",
    "No tombstone reaches",
    "No replica reaches",
    "After early pruning",
];

/// Returns two rows whose values are 100 and `second`.
fn rows(subject: Subject, path: &str, second: f64) -> [Row; 2] {
    [("1", 100.0), ("2", second)].map(|(name, value)| {
        let change = Change::new(path, name);
        let mut row = Row::new(subject, vec![change.clone()]);
        for run in row_of(change, [[value, 0.0, 0.0]; 20].into_iter()).runs() {
            row.add(run.clone());
        }
        row
    })
}

fn variants() -> Vec<(&'static str, Scenario)> {
    let variant = |name, change: &dyn Fn(&mut Scenario)| {
        let mut scenario = Scenario::quiet("", 3);
        scenario.sets.prune.interval = Micros::from_secs(39);
        change(&mut scenario);
        (name, scenario)
    };
    let heal = json!([{ "at": 0, "do": "heal" }]);
    vec![
        variant("plain", &|_| {}),
        variant("lossy", &|it| it.network.loss_permille = 1),
        variant("faulty", &|it| {
            it.actions = from_value(heal.clone()).unwrap();
        }),
        variant("growing", &|it| it.autoscale = threshold_policy(3, 4)),
        variant("never prunes", &|it| it.sets.prune.interval = Micros::ZERO),
        variant("prunes late", &|it| {
            it.sets.prune.interval = Micros::from_secs(40);
        }),
    ]
}

#[test]
fn a_reason_is_given_exactly_where_it_is_true() {
    let settings = [AGE, LIMIT, SYNC, "/voters"];
    let questions = Subject::ALL
        .into_iter()
        .flat_map(|it| settings.map(|path| (it, path)));
    for (subject, path) in questions {
        for (name, scenario) in variants() {
            for (difference, second) in [("none", 100.0), ("small", 101.0), ("large", 200.0)] {
                let prunes_in_time = !name.contains("prunes");
                // With a fanout of two, an edit does not reach a fourth node at once.
                let is_pushed = !["lossy", "faulty", "growing"].contains(&name);
                let expected = match (subject, path, difference) {
                    (Subject::Merges, SYNC, "none" | "small") if is_pushed => Some(REASONS[0]),
                    (Subject::Scaling, _, "none") if name != "growing" => Some(REASONS[1]),
                    (Subject::Tombstones, AGE, "none") if !prunes_in_time => Some(REASONS[2]),
                    (Subject::Tombstones, AGE, "none") => Some(REASONS[3]),
                    (_, LIMIT, "none") => Some(REASONS[4]),
                    (Subject::Tombstones, AGE | LIMIT, "large") => Some(REASONS[5]),
                    _ => None,
                };
                let verdict = Verdict::explained(&rows(subject, path, second), &[&scenario; 2]);
                let text = format!("{} {}", verdict.headline, verdict.details.join(" "));
                let given = REASONS.into_iter().filter(|reason| text.contains(reason));
                assert!(given.eq(expected), "{subject:?}, {path}, {name}: {text}");
            }
        }
    }
}

#[test]
fn a_lost_majority_is_named_once_and_only_if_a_whole_region_stays_down() {
    let rows = [0; 2].map(|_| {
        let never = [[f64::INFINITY, 0.0, 0.0]].into_iter();
        row_of(Change::new("/name", "a"), never)
    });
    for (size, crashed, restarts) in (0..32).map(|it| (1 + it % 4, it / 4 % 4, it >= 16)) {
        let mut scenario = Scenario::quiet("", 4);
        let nodes: Vec<u32> = (1..=size).collect();
        scenario.regions = from_value(json!([{ "name": "east", "nodes": nodes }])).unwrap();
        let crashes = (1..=crashed).map(|node| json!({ "at": 0, "do": "crash", "node": node }));
        let restart = restarts.then(|| json!({ "at": 1, "do": "restart", "node": 1 }));
        scenario.actions = from_value(crashes.chain(restart).collect()).unwrap();
        let headline = Verdict::explained(&rows, &[&scenario; 2]).headline;
        let is_lost = size >= 2 && crashed >= size && !restarts;
        let count = headline.matches("The majority is lost with east").count();
        assert_eq!(count, usize::from(is_lost), "{size}, {crashed}: {headline}");
    }
}

#[test]
fn a_row_without_a_run_gets_no_verdict() {
    let [full, _] = rows(Subject::Merges, SYNC, 100.0);
    let rows = [full, Row::new(Subject::Merges, Vec::new())];
    let verdict = Verdict::explained(&rows, &[&Scenario::quiet("", 3); 2]);
    assert_eq!(verdict.headline, "Some values have no finished run.");
}
