//! Merges as the page is told of them.

use quorate::{Micros, NodeId};
use quorate_sim::{Action, FlightKind, Focus, Scenario, presets};

use super::*;
use crate::protocol::{Cadence, Picture, Request, RunSource};
use crate::subject::Subject;

/// Sends a request, then turns until the run pauses. Returns the last picture.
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

/// The three carts, where they pause by themselves.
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

/// `eggs n3·1, −milk n1·1`.
fn items(operand: &OperandView) -> String {
    let item = |item: &ItemView| {
        let sign = if item.is_tombstone { "−" } else { "" };
        format!("{sign}{} {}", item.element, item.dots)
    };
    operand
        .items
        .iter()
        .map(item)
        .collect::<Vec<_>>()
        .join(", ")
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
    let (verdict, reason) = explain(merge, &merge.outcomes[0]);
    format!("{verdict} {reason}")
}

#[test]
fn the_three_carts_pause_at_the_merge_that_milk_survives() {
    let (_, picture) = showcase();
    let merge = merge_of(&picture);
    let operands: Vec<_> = merge.operands.iter().map(items).collect();
    assert_eq!(
        operands,
        [
            "−bread n2·1, eggs n3·1, −milk n1·1",
            "milk n3·2, tea n3·3",
            "−bread n2·1, eggs n3·1, milk n3·2, −milk n1·1, tea n3·3"
        ]
    );
    let versions: Vec<_> = merge.operands.iter().map(|it| &it.version).collect();
    assert_eq!(versions, ["n1·1–2 n2·1–2 n3·1", "", "n1·1–2 n2·1–2 n3·1–3"]);
    assert_eq!(merge.rules[0].0, "milk survives.");
    assert_eq!(
        merge.rules[0].1,
        "n1 removed it (n1·1) without having seen n3's add (n3·2). A removal cancels only the adds it has seen."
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
    assert_eq!(merge_of(&later).rules[0].0, "milk survives.");
    assert!(
        later
            .snapshot
            .status
            .starts_with("All 3 replicas agree.\n“milk” stays")
    );
    let agreement = later.stage.agreement;
    assert!(agreement.starts_with("All 3 replicas converged at 0:20."));
    let apart = settle(&mut engine, Request::Visit(Micros::from_secs(15)));
    assert_eq!(merge_of(&apart).rules[0].0, "bread is removed.");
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
    assert!(first_rule_at(&merges, 3).starts_with("milk stays."));
}

#[test]
fn concurrent_adds_keep_both_dots() {
    let mut lab = quiet();
    isolate_n3(&mut lab);
    add(&mut lab, 1, "milk");
    add(&mut lab, 3, "milk");
    let rule = first_rule_at(&heal(&mut lab), 3);
    assert!(
        rule.starts_with("milk was added twice. The adds n1·1 and n3·1"),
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
    assert!(first_rule_at(&merges, 3).ends_with("but no longer holds it."));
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
    assert_eq!(merge.summary(), "+zucchini +item 0 and 29 more from n3");
}
