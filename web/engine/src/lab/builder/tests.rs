//! Tests of the settings form.

use quorate_autoscale::Strategy;
use quorate_base::{Micros, Random};
use quorate_sim::{Recording, Scenario, World, presets};

use super::draft::Draft;
use super::{Built, build_within, settings};

fn build(base: &Scenario, entries: &[(&str, String)]) -> Built {
    build_within(None, base, entries)
}

fn preset(slug: &str) -> Scenario {
    presets::find(slug).unwrap().scenario
}

fn edit(slug: &str, entries: &[(&'static str, &str)]) -> Built {
    let entries = entries.iter().map(|&(label, text)| (label, text.into()));
    build(&preset(slug), &entries.collect::<Vec<_>>())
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
fn a_fleet_of_only_voters_shrinks_with_them() {
    let nine = edit("leader-cut-off", &[("Voters", "9")]).scenario.unwrap();
    assert_eq!(nine.fleet_bounds(), (9, 9));
    let bounds =
        |entries: &[(&'static str, String)]| build(&nine, entries).scenario.unwrap().fleet_bounds();
    let voters = ("Voters", String::from("3"));
    assert_eq!(bounds(std::slice::from_ref(&voters)), (3, 3));
    assert_eq!(bounds(&[voters, ("Minimum nodes", "5".into())]), (5, 9));
}
