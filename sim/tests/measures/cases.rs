//! Scenarios in which a measure must follow what happens to the cluster, whatever action causes it.

use quorate_base::Micros;
use quorate_sim::measure::{Measure, Outcome, Question, Row, Subject, Verdict, assumptions};
use quorate_sim::{Lab, Recording, Scenario, World};
use serde_json::{Value, from_value, json};

use crate::{about, changes, measured, prepared};

const THREE_REGIONS: &str = "a:2,b:2,c:1/ping:66,90,144";

/// Measures a row for each of the `compared` changes.
fn rows(question: &Question, fixed: &str, compared: &[&str], seeds: u64) -> Vec<Row> {
    let row = |change: &&str| {
        let scenario = prepared(question, &format!("{fixed} {change}"));
        measured(question.subject, &scenario, change, 0..seeds)
    };
    compared.iter().map(row).collect()
}

/// Returns the verdict on the `compared` changes, with its reasons.
fn explained(question: &Question, compared: &[&str], seeds: u64) -> Verdict {
    let scenarios: Vec<Scenario> = compared.iter().map(|it| prepared(question, it)).collect();
    let scenarios: Vec<&Scenario> = scenarios.iter().collect();
    Verdict::explained(&rows(question, "", compared, seeds), &scenarios)
}

/// Returns a question about voters with default settings and these actions.
fn own(subject: Subject, voters: u32, actions: Value) -> Question {
    let mut scenario = Scenario::quiet("", voters);
    scenario.until = Micros::from_secs(6);
    scenario.actions = from_value(actions).unwrap();
    let source = scenario.into();
    Question { subject, source }
}

#[test]
fn a_pause_costs_an_election_under_a_short_timeout_and_its_own_length_under_a_long_one() {
    let question = about(Subject::Elections, "a:3/fault:pause/pause:600ms");
    let timeouts = ["/raft/election_timeout=150ms", "/raft/election_timeout=1s"];
    let rows = rows(&question, "", &timeouts, 20);
    let typical = |measure| {
        rows.iter()
            .map(move |row| row.typical(measure).unwrap().round())
    };
    assert!(typical(Measure::NeedlessElections).eq([120.0, 0.0]));
    assert!((0.6..0.61).contains(&rows[1].percentile(Measure::Failover, 100).unwrap()));
    let verdict = Verdict::of(&rows);
    assert_eq!(verdict.best(), Some(0));
    assert!(
        verdict
            .headline
            .ends_with("But it is worse in its rate of needless elections."),
        "{verdict:?}"
    );
}

#[test]
fn a_lost_region_is_the_fault_and_no_further_voter_crashes() {
    let actions = json!([
        { "at": 1_000_000, "do": "transfer", "node": 1 },
        { "at": 3_000_000, "do": "partition", "groups": [[3, 4, 5], [1, 2]] },
    ]);
    let question = own(Subject::Elections, 5, actions);
    assert_eq!(prepared(&question, "").actions.len(), 2);
    let rows = rows(
        &question,
        "",
        &["/actions/0/node=1", "/actions/0/node=5"],
        10,
    );
    assert!((0.3..0.7).contains(&rows[0].median(Measure::Failover).unwrap()));
    assert_eq!(rows[0].typical(Measure::NeedlessElections), Some(0.0));
    let details = Verdict::of(&rows).details.concat();
    assert!(
        details.contains("kept its majority in 10 of 10 runs with node=5"),
        "{details}"
    );
}

#[test]
fn a_fault_that_hits_the_leader_only_in_some_runs_gives_the_failover_of_those() {
    let actions = json!([{ "at": 2_000_000, "do": "crash", "node": 3 }]);
    let row = &rows(&own(Subject::Elections, 3, actions), "", &[""], 20)[0];
    assert!(row.runs().iter().filter(|run| run.value() <= 0.0).count() > 10);
    assert!((0.3..0.7).contains(&row.median(Measure::Failover).unwrap()));
}

#[test]
fn commit_latency_is_that_of_the_leader_before_the_fault() {
    let leaders = ["/cluster/leader=a", "/cluster/leader=c"];
    let rows = rows(&about(Subject::Elections, THREE_REGIONS), "", &leaders, 3);
    let millis = |row: &Row| (1e3 * row.median(Measure::CommitLatency).unwrap()).round();
    assert!((67.0..=69.0).contains(&millis(&rows[0])));
    assert!((91.0..=94.0).contains(&millis(&rows[1])));
}

#[test]
fn a_run_goes_on_until_its_question_is_answered() {
    let slow = [
        (
            Subject::Merges,
            "/sets/sync_interval=30s /sets/fanout=1 /network/loss_permille=20%",
        ),
        (Subject::Elections, "/raft/election_timeout=20s"),
    ];
    for (subject, change) in slow {
        let scenario = prepared(&Question::built_in(subject), change);
        let row = measured(subject, &scenario, "", 0..3);
        let run = row.worst(subject.measures()[0]).unwrap();
        assert!(run.value().is_finite() && run.ended_at > scenario.until + scenario.faults.jitter);
        assert!(run.watch_until <= run.scenario(&scenario).until);
    }
    let majority_lost = about(Subject::Elections, "a:2,b:1/ping:30/fault:region");
    assert_eq!(
        explained(&majority_lost, &[""], 2).headline,
        "In every run, the cluster never recovers. The majority is lost with a, which has 2 of the 3 voters."
    );
}

#[test]
fn the_sync_interval_has_no_noticeable_effect_without_loss() {
    let question = about(Subject::Merges, "a:2,b:2,c:1/ping:94,162,218");
    let intervals = ["/sets/sync_interval=200ms", "/sets/sync_interval=2s"];
    let verdict = explained(&question, &intervals, 20);
    assert!(
        verdict.headline.contains("no noticeable effect"),
        "{verdict:?}"
    );
    assert!(
        verdict.headline.contains("sync traffic is highest"),
        "{verdict:?}"
    );
    assert!(verdict.details[0].starts_with("Each edit is sent at once."));
    assert_eq!(verdict.more_seeds, None);
}

#[test]
fn a_timeout_below_the_ping_time_is_named_as_the_reason() {
    let question = about(Subject::Elections, "a:1,b:1,c:1/ping:900,900,900");
    let compared = ["/raft/election_timeout=270ms", "/raft/election_timeout=3s"];
    let reason = "The longest round trip takes 900 ms, so an election can time out";
    let verdict = explained(&question, &compared, 2);
    assert!(verdict.headline.contains(reason), "{verdict:?}");
    assert!(
        !explained(&question, &compared[1..], 2)
            .headline
            .contains(reason)
    );
}

#[test]
fn early_pruning_wins_only_beside_its_price() {
    let ages = ["never", "0s"].map(|age| format!("/sets/prune/stability_threshold={age}"));
    let question = Question::built_in(Subject::Tombstones);
    let verdict = explained(&question, &[&ages[0], &ages[1]], 10);
    assert_eq!(verdict.best(), Some(1));
    assert!(
        verdict.headline.contains("a returning node needs"),
        "{verdict:?}"
    );
    assert!(
        verdict
            .details
            .concat()
            .contains("No removed element came back")
    );
}

#[test]
fn a_spike_meets_the_fleet_that_fits_the_load() {
    let question = Question::built_in(Subject::Scaling);
    let rows = rows(&question, "", &["/autoscale/guards/bounds/min_nodes=6"], 5);
    assert_eq!(rows[0].percentile(Measure::Overload, 100), Some(0.0));
    assert!(rows[0].median(Measure::NodeMinutes) >= Some(18.0));
}

#[test]
fn a_verdict_says_when_the_fleet_never_caught_up() {
    let question = Question::built_in(Subject::Scaling);
    let strategies = ["/autoscale/strategy=quorate", "/autoscale/strategy=hpa"];
    let verdict = Verdict::of(&rows(&question, "/service/startup=120s", &strategies, 3));
    assert_eq!(verdict.outcome, Outcome::CannotTell(vec![0, 1]));
    assert_eq!(verdict.more_seeds, None);
    let sentence =
        "The fleet never caught up in 3 of 3 runs with the Quorate strategy and 3 of 3 runs with";
    assert!(verdict.headline.contains(sentence), "{verdict:?}");

    // The spike needs five nodes. With four, dips of this noise end the overload only for a moment.
    let fixed = "/autoscale/strategy=threshold /service/load_noise_permille=20%";
    let limits = [4, 12].map(|nodes| format!("/autoscale/guards/bounds/max_nodes={nodes}"));
    let rows = rows(&question, fixed, &[&limits[0], &limits[1]], 3);
    assert!(rows[0].runs().iter().all(|run| run.never_caught_up));
    assert!(rows[1].runs().iter().all(|run| !run.never_caught_up));
    assert!(!Verdict::of(&rows[1..]).headline.contains("caught up"));
}

#[test]
fn the_question_on_scaling_has_real_metrics_and_a_scenario_keeps_perfect_ones() {
    let assumed = |question: Question| question.prepare(&[]).unwrap().assumptions.join(" ");
    for question in [
        Question::built_in(Subject::Scaling),
        about(Subject::Scaling, "a:3"),
    ] {
        let text = assumed(question);
        for fact in [
            "are 15 s old",
            "over 15 s",
            "30% more CPU",
            "lasts 30 s",
            "noise of up to 10%",
        ] {
            assert!(text.contains(fact), "{fact}: {text}");
        }
    }
    let text = assumed(own(Subject::Scaling, 3, json!([])));
    for fact in ["no delay", "no average", "no CPU to start up", "no noise"] {
        assert!(text.contains(fact), "{fact}: {text}");
    }
}

#[test]
fn traffic_leaves_out_the_first_copy_of_the_set() {
    let question = about(Subject::Merges, THREE_REGIONS);
    let rows = rows(
        &question,
        "",
        &["/cluster/elements=10", "/cluster/elements=5000"],
        1,
    );
    let [small, large] = [0, 1].map(|row| rows[row].median(Measure::SyncTraffic).unwrap());
    assert!(large < 1.2 * small, "{small} and {large}");
}

#[test]
fn without_loss_an_edit_takes_the_longest_one_way_delay_at_any_sync_interval() {
    let intervals = ["/sets/sync_interval=200ms", "/sets/sync_interval=5s"];
    for row in rows(&about(Subject::Merges, THREE_REGIONS), "", &intervals, 3) {
        let seconds = row.median(Measure::Agreement).unwrap();
        assert!((0.072..0.08).contains(&seconds), "{seconds}");
    }
}

#[test]
fn a_setting_without_effect_is_named_with_its_reason() {
    let question = own(
        Subject::Scaling,
        3,
        json!([{ "at": 1_000_000, "do": "spike", "requests_per_second": 9 }]),
    );
    let strategies = ["/autoscale/strategy=hpa", "/autoscale/strategy=quorate"];
    let verdict = explained(&question, &strategies, 2);
    assert_eq!(verdict.outcome, Outcome::NoEffect);
    assert!(verdict.details[0].starts_with("The fleet cannot grow."));
}

#[test]
fn each_seed_has_its_own_phase_and_the_laboratory_repeats_it() {
    let subject = Subject::Elections;
    let scenario = prepared(&Question::built_in(subject), "");
    let row = measured(subject, &scenario, "", 0..2);
    assert_ne!(row.runs()[0].watch_from, row.runs()[1].watch_from);
    let seeded = Scenario {
        seed: 1,
        ..scenario.clone()
    };
    let watched = row.runs()[1].scenario(&scenario);
    assert_eq!(Lab::new(seeded.clone(), None).unwrap().scenario(), &watched);
    let [first, second] = [seeded, watched].map(|scenario| {
        let mut world = World::new(scenario, None, Recording::Off).unwrap();
        while world.step() {}
        world.digest()
    });
    assert_eq!(first, second);
}

#[test]
fn assumptions_name_what_was_not_set_and_the_rows_for_which_they_hold() {
    let question = about(Subject::Elections, THREE_REGIONS);
    let compared = ["/voters=3", "/voters=5"].map(changes);
    let fixed = changes("/network/loss_permille=1%");
    let prepare = |own: &Vec<_>| question.prepare(&[&fixed[..], own].concat()).unwrap();
    let [three, five] = compared.each_ref().map(prepare);
    let text = assumptions(&[(&compared[0], &three), (&compared[1], &five)]).join("\n");
    assert!(
        text.contains("With 3 nodes: The voters are 1 in a, 1 in b and 1 in c."),
        "{text}"
    );
    assert!(
        text.contains("\nThe election timeout is 500 ms.\n"),
        "{text}"
    );
    assert!(!text.contains("lost"), "{text}");

    let relayed = own(Subject::Merges, 5, json!([])).prepare(&[]).unwrap();
    assert!(relayed.assumptions.concat().contains("The fanout is 2"));
}

#[test]
fn replacing_a_paused_leader_is_needless_even_if_it_has_survived_a_cut() {
    let elections = |pause: &[Value]| {
        let cut = [
            json!({ "at": 1_000_000, "do": "transfer", "node": 1 }),
            json!({ "at": 2_000_000, "do": "isolate", "node": 1 }),
            json!({ "at": 2_050_000, "do": "heal" }),
        ];
        let question = own(Subject::Elections, 3, [&cut, pause].concat().into());
        rows(&question, "", &[""], 5).remove(0)
    };
    let survived = elections(&[]);
    assert!((0.05..0.1).contains(&survived.percentile(Measure::Failover, 100).unwrap()));
    assert_eq!(survived.typical(Measure::NeedlessElections), Some(0.0));

    let paused = elections(&[json!({ "at": 4_000_000, "do": "pause", "node": 1 })]);
    // One election in 6 s is 600 in an hour. The jitter of the actions makes each run slightly longer.
    let rate = paused.typical(Measure::NeedlessElections).unwrap();
    assert!((580.0..=600.0).contains(&rate), "{rate}");
}

#[test]
fn a_slower_tail_needs_more_evidence_among_more_rows() {
    let question = about(Subject::Elections, "a:3");
    let template = rows(&question, "", &[""], 1)[0].runs()[0].clone();
    let row = |voters: u32, slow_runs: u64| {
        let mut row = Row::new(question.subject, changes(&format!("/voters={voters}")));
        for seed in 0..200 {
            let mut run = template.clone();
            run.overview.seed = seed;
            run.values[0] = if seed < slow_runs { 2.0 } else { 1.0 };
            row.add(run);
        }
        row
    };
    let names_tail = |rows: &[Row]| Verdict::of(rows).headline.contains("90th percentile");
    // Of 200 runs, at least 32 exceed the true 90th percentile with a chance of 0.54%, and at least 33 with 0.29%.
    // Each end of an interval may miss with a chance of 0.31% among two rows, and of 0.21% among three.
    assert!(!names_tail(&[row(3, 0), row(5, 32)]));
    assert!(names_tail(&[row(3, 0), row(5, 33)]));
    assert!(!names_tail(&[row(3, 0), row(5, 33), row(7, 0)]));
}
