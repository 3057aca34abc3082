//! Tests of the settings form and of the seed sweep.

use quorate::autoscale::Strategy;
use quorate::{Micros, NodeId, Random};
use quorate_sim::load::{LoadSpec, Trace, TraceSpec};
use quorate_sim::seeds::{Period, Summary};
use quorate_sim::{
    Action, Assumption, Lab, Loss, Mutant, ReadSpec, Recording, Scenario, TimedAction, Verdict,
    World, presets,
};

use super::draft::Draft;
use super::{Built, build, report, settings, sweep};
use crate::protocol::builder::{Plan, Trial};

fn preset(slug: &str) -> Scenario {
    presets::find(slug).unwrap().scenario
}

fn edit(slug: &str, entries: &[(&'static str, &str)]) -> Built {
    let entries = entries.iter().map(|&(label, text)| (label, text.into()));
    build(&preset(slug), &entries.collect::<Vec<_>>())
}

fn plan(entries: &[(&'static str, &str)]) -> Plan {
    let scenario = edit("leader-cut-off", entries).scenario.unwrap();
    sweep::plan(&scenario, None, Mutant::NONE, Micros::from_secs(20))
}

/// Opens a trial's link at a moment, as the laboratory does.
fn visit(trial: &Trial, at: Micros) -> Lab {
    let mut lab = Lab::new(Scenario::from_fragment(&trial.address).unwrap(), None).unwrap();
    lab.seek(at);
    lab.continue_seek(u64::MAX);
    lab
}

#[test]
fn retyping_the_shown_values_changes_no_preset() {
    for preset in presets::all() {
        let fields = build(&preset.scenario, &[]).form.fields;
        let entries: Vec<_> = fields.into_iter().map(|it| (it.label, it.text)).collect();
        for entries in [&entries[..], &[]] {
            let built = build(&preset.scenario, entries);
            assert_eq!(built.scenario.as_ref(), Some(&preset.scenario));
            assert_eq!(built.form.notes, [""; 0]);
        }
    }
}

#[test]
fn every_strategy_is_offered() {
    assert_eq!(settings::POLICIES.map(|it| it.1), Strategy::KINDS);
}

#[test]
fn every_extreme_value_is_accepted_and_shown_again() {
    let base = preset("bad-network");
    let draft = Draft::of(&base);
    for (_, setting) in settings::all().filter(|it| it.1.applies(&draft)) {
        for text in setting.extremes(&draft) {
            let built = build(&base, &[(setting.label, text.clone())]);
            assert_eq!(built.form.error, None);
            let mut fields = built.form.fields.iter();
            assert_eq!(
                fields.find(|it| it.label == setting.label).unwrap().text,
                text
            );
            World::new(built.scenario.unwrap(), None, Recording::Off).unwrap();
        }
    }
}

#[test]
fn any_combination_gives_a_runnable_scenario_or_an_error_at_a_field() {
    let (mut random, presets) = (Random::new(1), presets::all());
    for _ in 0..500 {
        let base = &presets[random.index(presets.len())].scenario;
        let mut entries = Vec::new();
        for (_, setting) in settings::all() {
            let mut texts = setting.extremes(&Draft::of(base));
            if random.index(3) == 0 {
                entries.push((setting.label, texts.remove(random.index(texts.len()))));
            }
        }
        let Built { form, scenario, .. } = build(base, &entries);
        match scenario {
            Some(scenario) => drop(World::new(scenario, None, Recording::Off).unwrap()),
            None => assert!(
                form.fields.iter().any(|it| it.error == form.error),
                "{entries:?}"
            ),
        }
    }
}

#[test]
fn more_voters_raise_both_bounds() {
    let built = edit("leader-cut-off", &[("Voters", "7")]);
    let notes = [
        "Minimum nodes raised from 5 to 7 to match Voters.",
        "Maximum nodes raised from 5 to 7 to match Voters.",
    ];
    assert_eq!(built.form.notes, notes);
    let scenario = built.scenario.unwrap();
    assert_eq!(scenario.fleet_bounds(), (7, 7));
    assert_eq!(scenario.name, "Your cluster");
}

#[test]
fn a_smaller_fleet_drops_the_actions_of_missing_nodes() {
    let built = edit("bad-network", &[("Maximum nodes", "3")]);
    assert!(built.form.notes[2].starts_with("Removed 8 actions"));
    let scenario = built.scenario.unwrap();
    assert_eq!((scenario.voters, scenario.actions.len()), (3, 12));
}

#[test]
fn latency_raises_only_the_timeouts_that_were_not_entered() {
    let built = edit("five-nodes", &[("Minimum latency", "400")]);
    let notes = [
        "Maximum latency raised from 15 to 400 ms to match Minimum latency.",
        "Election timeout raised from 300 to 1700 ms to allow for the latency.",
        "Client timeout raised from 1000 to 1700 ms to allow for the latency.",
    ];
    assert_eq!(built.form.notes, notes);
    let entries = [("Maximum latency", "200"), ("Election timeout", "150")];
    let built = edit("five-nodes", &entries);
    assert!(built.form.notes[0].starts_with("Elections may fail"));
    let timeout = built.scenario.unwrap().raft.election_timeout;
    assert_eq!(timeout, Micros::from_millis(150));
}

#[test]
fn errors_use_the_words_of_the_form() {
    let error = |entries| edit("five-nodes", entries).form.error.unwrap();
    assert_eq!(
        error(&[("Voters", "2")]),
        "Voters must be a whole number from 3 to 9."
    );
    assert_eq!(
        error(&[("Crash interval", "often")]),
        "Crash interval must be 0 (off) or a number from 0.1 to 3600 s."
    );
    assert_eq!(
        error(&[("Voters", "7"), ("Maximum nodes", "6")]),
        "Maximum nodes must be at least Voters (7)."
    );
    assert_eq!(
        error(&[("Heartbeat interval", "90"), ("Election timeout", "80")]),
        "Heartbeat interval must be less than Election timeout (80 ms)."
    );
}

#[test]
fn time_without_a_leader_agrees_with_the_history() {
    let plan = plan(&[("Crash interval", "2"), ("Crash length", "2")]);
    for seed in 1..=6 {
        let trial = sweep::run(&plan, seed);
        let lab = visit(&trial, plan.duration);
        let (mut gaps, mut covered) = (Vec::new(), Micros::ZERO);
        for term in lab.history().leaders() {
            if term.from <= plan.duration {
                gaps.push(term.from.since(covered).0);
                covered = covered.max(term.to.unwrap_or(plan.duration));
            }
        }
        gaps.push(plan.duration.since(covered).0);
        let measured = &trial.measurement;
        let longest = measured.longest_without_leader;
        assert_eq!(measured.time_without_leader.0, gaps.iter().sum::<u64>());
        assert_eq!(Some(longest.length().0), gaps.into_iter().max());
        assert_eq!(visit(&trial, longest.last_event).world().leader(), None);
    }
}

#[test]
fn the_sets_converge_soon_after_the_partition_heals() {
    let plan = plan(&[]);
    for seed in 1..=6 {
        let trial = sweep::run(&plan, seed);
        let period = trial.measurement.longest_divergence;
        let Period { from, to, .. } = period;
        // The script partitions the cluster from 6 s to 18 s.
        assert!(from < Micros::from_secs(12) && to > Micros::from_secs(18));
        let scenario = Scenario::from_fragment(&trial.address).unwrap();
        let differ = |until| {
            let scenario = Scenario {
                until,
                ..scenario.clone()
            };
            let mut world = World::new(scenario, None, Recording::Off).unwrap();
            while world.step() {}
            world.agreement().distinct_sets > 1
        };
        assert!(differ(from) && differ(period.last_event));
        assert!(!differ(from.since(Micros(1))));
        assert_eq!(differ(to), period.is_unfinished);
    }
}

#[test]
fn a_summary_does_not_depend_on_the_order_of_the_seeds() {
    let plan = plan(&[("Crash interval", "3")]);
    let runs = [1, 2, 3, 4, 5].map(|seed| sweep::run(&plan, seed).measurement);
    let (mut forward, mut backward) = (Summary::default(), Summary::default());
    assert_eq!(forward.time_to_converge(), None);
    for (first, last) in runs.iter().zip(runs.iter().rev()) {
        forward.add(first.clone());
        backward.add(last.clone());
    }
    assert_eq!(forward, backward);
    let mut times = runs.map(|run| (run.time_without_leader, run.seed));
    times.sort_unstable();
    let time = forward.time_without_leader().unwrap();
    assert_eq!(
        (time.median, (time.worst, time.seed)),
        (times[2].0, times[4])
    );
}

#[test]
fn skipped_fsyncs_cause_expected_losses_that_the_link_reproduces() {
    let plan = plan(&[
        ("Skipped fsyncs", "100"),
        ("Crash interval", "1"),
        ("Crash length", "0.5"),
    ]);
    let trials = [1, 2, 3].map(|seed| sweep::run(&plan, seed));
    let mut summary = Summary::default();
    for trial in &trials {
        summary.add(trial.measurement.clone());
        let at = trial.measurement.finding.as_ref().unwrap().at;
        assert!(visit(trial, at).world().is_violated());
    }
    assert_eq!(summary.violations(), []);
    let losses = summary.expected_losses();
    assert_eq!(losses.iter().map(|it| it.count).sum::<usize>(), 3);
}

#[cfg(feature = "mutants")]
#[test]
fn an_injected_bug_is_a_violation() {
    let mut plan = plan(&[]);
    plan.rule = Some("commit_needs_quorum".into());
    let mut summary = Summary::default();
    summary.add(sweep::run(&plan, 1).measurement);
    assert_eq!(summary.violations().len(), 1);
    assert_eq!(summary.expected_losses(), []);
}

/// The leader is cut off and its clock jumps back, so it serves a read with an expired lease.
fn stale_lease() -> Plan {
    let mut scenario = Scenario::quiet("Stale lease", 3);
    scenario.raft.reads = ReadSpec::Lease;
    scenario.workload.client_operations_per_second_milli = 0;
    let (node, key) = (NodeId(1), 1);
    let actions = [
        (1_500, Action::Transfer { node }),
        (2_500, Action::Isolate { node }),
        (
            2_500,
            Action::Jump {
                node,
                by: -5_000_000,
            },
        ),
        (4_500, Action::Get { node, key }),
    ];
    let timed = |(ms, action)| TimedAction {
        at: Micros::from_millis(ms),
        action,
    };
    scenario.actions = actions.map(timed).into();
    sweep::plan(&scenario, None, Mutant::NONE, scenario.until)
}

/// Counts the runs that lost data, that have a bug, and that a clock broke, by replaying each.
fn endings(plan: &Plan, seeds: u64) -> [usize; 3] {
    let mut counts = [0; 3];
    let mutant = plan.rule.as_deref().and_then(Mutant::find);
    for seed in 1..=seeds {
        let mut scenario = Scenario::from_fragment(&plan.scenario).unwrap();
        (scenario.seed, scenario.until) = (seed, plan.duration);
        let world = World::with_mutant(scenario, None, Recording::Off, mutant.unwrap_or_default());
        let mut world = world.unwrap();
        while !world.is_violated() && world.step() {}
        // The badge of a single run reads these rows, and its excuse is the verdict's.
        let has_red_row = world.invariants().iter().any(|row| row.witness.is_some());
        assert_eq!(has_red_row, world.verdict() != Verdict::Clean);
        match world.verdict() {
            Verdict::Clean => {}
            Verdict::Violated { .. } => counts[1] += 1,
            Verdict::ExpectedLoss { breach, .. } if breach.loss == Loss::Time => counts[2] += 1,
            Verdict::ExpectedLoss { breach, .. } => {
                assert_eq!(breach.assumption, Assumption::SyncedIsDurable);
                counts[0] += 1;
            }
        }
    }
    counts
}

#[test]
fn the_first_line_of_a_sweep_agrees_with_its_runs() {
    const SEEDS: u64 = 12;
    const WORDS: [&str; 3] = [
        "data was lost",
        "a bug violated an invariant",
        "a faulty clock broke a guarantee",
    ];
    let crashes = [("Crash interval", "1"), ("Crash length", "0.5")];
    let skipping = |percent| plan(&[crashes[0], crashes[1], ("Skipped fsyncs", percent)]);
    let mut plans = vec![
        plan(&crashes),
        skipping("100"),
        skipping("15"),
        stale_lease(),
    ];
    if cfg!(feature = "mutants") {
        let rule = Some("commit_needs_quorum".into());
        plans.push(Plan { rule, ..plan(&[]) });
    }
    let mut seen = Vec::new();
    for mut plan in plans {
        plan.duration = Micros::from_secs(6);
        let mut summary = Summary::default();
        (1..=SEEDS).for_each(|seed| summary.add(sweep::run(&plan, seed).measurement));
        let (rows, counts) = (report::rows(&summary, false), endings(&plan, SEEDS));
        let title = rows[0].title.to_lowercase();
        for (words, count) in WORDS.into_iter().zip(counts) {
            let is_said = title.contains(&format!("{words} in {count} of {SEEDS} runs"));
            assert_eq!([is_said, title.contains(words)], [count > 0; 2], "{title}");
        }
        let is_clean = counts == [0; 3];
        assert_eq!(title.starts_with(WORDS[0]), counts[0] > 0, "{title}");
        assert_eq!(rows[0].text.starts_with("A disk lost"), counts[0] > 0);
        assert_eq!(title.contains("no violations"), is_clean, "{title}");
        assert_eq!(rows.iter().any(|row| row.class == "u-ok"), is_clean);
        assert_eq!(rows.last().unwrap().note.contains("not counted"), !is_clean);
        assert_eq!(report::rows(&summary, true)[0].class, "u-bad");
        seen.push(counts);
    }
    let some_lost_data = |counts: &[usize; 3]| (1..12).contains(&counts[0]);
    assert!(
        seen.contains(&[0; 3]) && seen.iter().any(some_lost_data),
        "{seen:?}"
    );
    assert!(seen.iter().any(|counts| counts[2] > 0), "{seen:?}");
}

#[test]
fn a_plan_carries_the_recorded_load() {
    let trace = Trace::parse("shop.csv", b"seconds,requests\n0,100\n60,900\n".as_slice()).unwrap();
    let scenario = Scenario {
        load: LoadSpec::Trace(TraceSpec::of(&trace)),
        ..preset("five-nodes")
    };
    let scenario = build(&scenario, &[("Voters", "3".into())])
        .scenario
        .unwrap();
    let plan = sweep::plan(&scenario, Some(&trace), Mutant::NONE, Micros::from_secs(2));
    assert_eq!(sweep::run(&plan, 1).measurement.finding, None);
}
