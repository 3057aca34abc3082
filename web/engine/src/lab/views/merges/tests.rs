//! Tests the merge tables that the engine sends to the page.

use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, FlightKind, Focus, MarkKind, Scenario, presets};

use super::*;
use crate::lab::Engine;
use crate::lab::protocol::Direction;
use crate::lab::protocol::merges::{Cell, MergeTable};
use crate::lab::protocol::{Cadence, Picture, Request, RunSource};
use crate::lab::visits::Visit;
use crate::shared::subject::Subject;

/// Sends a request, and advances the engine until the run pauses. Returns the last frame.
fn settle(engine: &mut Engine, request: Request) -> Picture {
    let mut reply = engine.answer(request, &|| 0.0);
    let mut wall_ms = 0.0;
    while reply.running || reply.seeking.is_some() {
        wall_ms += 100.0;
        let cadence = Cadence::Frame;
        reply = engine.answer(Request::Turn { cadence, wall_ms }, &|| 0.0);
    }
    engine.picture()
}

/// Plays the preset `three-carts` until it pauses by itself.
fn showcase() -> (Engine, Picture) {
    let mut engine = Engine::default();
    engine.answer(Request::SetSubject(Subject::Merges), &|| 0.0);
    let picture = settle(
        &mut engine,
        Request::Open(RunSource::Preset("three-carts".into())),
    );
    (engine, picture)
}

fn merge_of(picture: &Picture) -> MergeView {
    picture.merge.clone().unwrap()
}

/// Each row of a table, with the text of its cells.
fn rows(table: &MergeTable) -> Vec<String> {
    let text = |cell: &Cell| format!("{} {}", cell.text, cell.note).trim().to_owned();
    let row = |cells: &Vec<Cell>| cells.iter().map(text).collect::<Vec<_>>().join(" | ");
    table.rows.iter().map(row).collect()
}

/// Three replicas without a workload, which prune a tombstone after two seconds.
fn quiet() -> Lab {
    let mut scenario = Scenario {
        actions: Vec::new(),
        ..presets::find("three-carts").unwrap().scenario
    };
    scenario.sets.prune.stability_threshold = Micros::from_secs(2);
    scenario.sets.prune.interval = Micros::from_secs(1);
    let mut lab = Lab::new(scenario, None).unwrap();
    wait(&mut lab, 1);
    lab
}

fn wait(lab: &mut Lab, seconds: u64) {
    lab.advance(lab.now() + Micros::from_secs(seconds), u64::MAX);
}

fn add(lab: &mut Lab, node: u64, element: &str) {
    let (node, element) = (NodeId(node), element.into());
    lab.act(Action::Add { node, element }).unwrap();
}

fn remove(lab: &mut Lab, node: u64, element: &str) {
    let (node, element) = (NodeId(node), element.into());
    lab.act(Action::Remove { node, element }).unwrap();
}

fn isolate_n3(lab: &mut Lab) {
    lab.act(Action::Isolate { node: NodeId(3) }).unwrap();
}

/// Lets the deltas in flight get lost, heals the network, and returns the merges of the next two seconds.
fn heal(lab: &mut Lab) -> Vec<Merge> {
    wait(lab, 1);
    lab.act(Action::Heal).unwrap();
    let (until, mut merges) = (lab.now() + Micros::from_secs(2), Vec::new());
    while lab.now() < until {
        lab.step_forward();
        merges.extend(current(lab).cloned());
    }
    merges
}

fn first_rule_at(merges: &[Merge], node: u64) -> String {
    let merge = merges.iter().find(|it| it.node == NodeId(node)).unwrap();
    let (verdict, reason) = table::explain(merge, &merge.outcomes[0]);
    format!("{verdict} {reason}")
}

#[test]
fn the_three_carts_pause_at_the_merge_that_milk_survives() {
    let (_, picture) = showcase();
    let merge = merge_of(&picture);
    assert_eq!(merge.adds, ["n1·1", "n3·2", "n3·3"]);
    assert_eq!(
        rows(&merge.ours),
        [
            "milk Tombstone | Not seen | Not seen",
            "Not sent | milk | tea",
            "milk Tombstone | milk | tea"
        ]
    );
    assert_eq!(merge.ours.rule, "n1's removal had not seen the add n3·2.");
    assert_eq!(
        merge.ours.consequence,
        "It cancels only n1·1, so milk survives."
    );
    assert!(picture.snapshot.status.starts_with("“milk” survives"));
}

#[test]
fn stepping_from_merge_to_merge_and_rewinding_show_the_same_merges() {
    let (mut engine, first) = showcase();
    let second = settle(&mut engine, Request::GoToMerge(Direction::Forward));
    assert_ne!(merge_of(&second), merge_of(&first));
    let back = settle(&mut engine, Request::GoToMerge(Direction::Back));
    assert_eq!(back.merge, first.merge);

    let later = settle(&mut engine, Request::Visit(Micros::from_secs(24)));
    assert!(
        merge_of(&later)
            .ours
            .consequence
            .ends_with("milk survives.")
    );
    assert!(
        later
            .snapshot
            .status
            .starts_with("All 3 replicas agree.\n“milk” stays")
    );
    let agreement = later.stage.agreement;
    assert!(agreement.starts_with("All 3 replicas converged at 0:20."));
    let apart = settle(&mut engine, Request::Visit(Micros::from_secs(15)));
    assert!(
        merge_of(&apart)
            .ours
            .consequence
            .ends_with("removes bread.")
    );
    assert!(apart.snapshot.status.starts_with("n3 added “tea”.\n"));
    assert_eq!(apart.stage.agreement, "n1 and n2 agree; n3 differs");
    let start = settle(&mut engine, Request::Visit(Micros::ZERO));
    assert_eq!(start.merge, None);
}

#[test]
fn every_merge_of_the_three_carts_has_a_mark_that_names_its_elements() {
    let mut lab = Lab::new(presets::find("three-carts").unwrap().scenario, None).unwrap();
    wait(&mut lab, 30);
    let marks = lab.history().marks().iter();
    let merges = marks.filter(|mark| mark.kind == MarkKind::Merge);
    let texts: Vec<_> = merges.map(|mark| mark.text.as_str()).collect();
    // Three adds reach two replicas each, two removals one, and after the heal each replica merges once.
    assert_eq!(texts.len(), 11, "{texts:?}");
    assert_eq!(texts[0], "merges +milk from n1");
    assert!(texts.contains(&"merges +milk +tea from n3; the concurrent add of milk wins"));
}

#[test]
fn a_delta_in_flight_is_labelled_with_its_elements() {
    let label_after = |lab: &mut Lab| loop {
        lab.step_forward();
        let mut flights = lab.snapshot(&Focus::default()).flights.into_iter();
        if let Some(delta) = flights.find(|flight| flight.kind == FlightKind::SetDelta) {
            wait(lab, 1);
            return delta.label;
        }
    };
    let mut lab = quiet();
    for _ in 0..2 {
        add(&mut lab, 1, "milk");
        assert_eq!(label_after(&mut lab), "+milk");
    }
    remove(&mut lab, 2, "milk");
    assert_eq!(label_after(&mut lab), "−milk");
    add(&mut lab, 1, &"ü".repeat(30));
    assert_eq!(label_after(&mut lab), format!("+{}…", "ü".repeat(16)));
}

#[test]
fn an_add_after_a_removal_is_not_a_conflict() {
    let mut lab = quiet();
    add(&mut lab, 1, "milk");
    wait(&mut lab, 1);
    isolate_n3(&mut lab);
    remove(&mut lab, 1, "milk");
    add(&mut lab, 1, "milk");
    let merges = heal(&mut lab);
    assert!(merges.iter().all(|merge| merge.conflict().is_none()));
    assert!(first_rule_at(&merges, 3).starts_with("An earlier add of milk is gone."));
}

#[test]
fn concurrent_adds_keep_both_dots() {
    let mut lab = quiet();
    isolate_n3(&mut lab);
    add(&mut lab, 1, "milk");
    add(&mut lab, 3, "milk");
    let rule = first_rule_at(&heal(&mut lab), 3);
    assert!(
        rule.starts_with("The adds n1·1 and n3·1 were concurrent."),
        "{rule}"
    );
}

#[test]
fn a_full_state_removes_an_element_whose_tombstone_was_pruned() {
    let mut lab = quiet();
    add(&mut lab, 1, "milk");
    wait(&mut lab, 1);
    isolate_n3(&mut lab);
    remove(&mut lab, 1, "milk");
    wait(&mut lab, 5);
    let merges = heal(&mut lab);
    assert!(merges[0].is_full_state);
    assert!(merges[0].summary().ends_with("(−milk)"));
    assert!(first_rule_at(&merges, 3).contains("has seen this add, and does not hold it."));
}

#[test]
fn a_large_merge_lists_its_conflict_and_counts_the_rest() {
    let mut lab = quiet();
    add(&mut lab, 1, "zucchini");
    wait(&mut lab, 1);
    isolate_n3(&mut lab);
    remove(&mut lab, 1, "zucchini");
    add(&mut lab, 3, "zucchini");
    for number in 0..30 {
        add(&mut lab, 3, &format!("item {number}"));
    }
    let merges = heal(&mut lab);
    let merge = merges.iter().find(|it| it.from == NodeId(3)).unwrap();
    assert_eq!(merge.conflict(), Some("zucchini"));
    assert_eq!((merge.result.items.len(), merge.result.omitted), (6, 26));
    let view = table::view(merge, None, lab.end());
    assert_eq!((view.adds.len(), view.omitted), (3, 29));
    assert_eq!(merge.summary(), "+zucchini +item 0 and 29 more from n3");
}

#[test]
fn the_tables_of_the_two_sets_differ_in_one_cell_before_the_merge() {
    let mut visit = Visit::of(Subject::Tombstones);
    visit.open(RunSource::Chapter(("tombstones", 5)));
    let merge = merge_of(&visit.engine.picture());
    assert_eq!((merge.node, merge.from), (NodeId(3), NodeId(2)));
    assert_eq!(
        rows(&merge.ours),
        [
            "eggs | milk",
            "eggs | Seen, not held Has seen n1·1–3",
            "eggs | Removed"
        ]
    );
    assert_eq!(
        rows(&merge.classic.unwrap()),
        [
            "eggs | milk",
            "eggs | No record Tombstone pruned",
            "eggs | milk stays and spreads again"
        ]
    );
}

#[test]
fn a_delta_that_adds_an_element_again_shows_that_it_replaces_the_earlier_add() {
    let mut lab = quiet();
    for node in [1, 3] {
        add(&mut lab, node, "milk");
        wait(&mut lab, 10);
    }
    let table = details(&lab, false).unwrap().ours;
    assert_eq!(
        rows(&table),
        [
            "milk | Not seen",
            "Replaced by a later edit | milk",
            "Removed | milk"
        ]
    );
}
