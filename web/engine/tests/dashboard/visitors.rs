//! Random visitors, who use every control that the dashboard offers, at any moment.

use std::collections::BTreeSet;

use quorate_base::{Micros, Random};
use quorate_engine::dashboard::protocol::{Control, Purpose, Request, View};
use quorate_testing::{is_full, sweep};

use crate::oracle;
use crate::visit::{Visit, both_lines, headline};

/// Parts of the rare sentences, which the full tier must reach.
const RARE: [&str; 6] = [
    "survives its removal",
    "The vote is split",
    "The quorum is lost",
    "stand for election",
    "a leader has admitted it",
    "which nodes have joined or left",
];

#[test]
fn no_visitor_gets_a_false_sentence_and_every_restored_cluster_recovers() {
    let said = sweep(200, |seed| {
        let mut visit = meddle(&mut Random::new(seed));
        restore(&mut visit);
        oracle::check(&visit.address, &visit.views);
        let sentences = visit.views.iter().map(|it| both_lines(&it.sentence));
        sentences.collect::<BTreeSet<_>>()
    });
    for rare in RARE.into_iter().filter(|_| is_full()) {
        assert!(said.iter().flatten().any(|it| it.contains(rare)), "{rare}");
    }
}

fn meddle(random: &mut Random) -> Visit {
    let mut visit = Visit::at(30_000 + random.below(89_000));
    // A hasty visitor acts within an election or a boot. A patient one lets the fleet grow and shrink.
    let patience = [300_000, 3_000_000, 12_000_000][choose(random, 3)];
    for step in 0..30 {
        let control = any_control(&visit, random);
        let address = visit.address.clone();
        visit.act(control);
        assert_ne!(
            visit.address, address,
            "step {step}: {control:?} was offered, and had no effect"
        );
        assert!(names(&visit.view, control), "{control:?}: {}", visit.said());
        visit.wait(Micros(random.below(patience)));
        visit.send(Request::Look);
    }
    visit
}

/// Chooses a button, a name or an element that the view offers.
pub(crate) fn any_control(visit: &Visit, random: &mut Random) -> Control {
    let buttons = visit.view.buttons.iter().map(|button| button.control);
    let nodes = visit.view.nodes.iter();
    let controls: Vec<_> = match random.below(4) {
        0 => nodes.filter_map(|node| node.control).collect(),
        1 => nodes
            .flat_map(|node| &node.items)
            .filter_map(|(_, control)| *control)
            .collect(),
        _ => buttons.flatten().collect(),
    };
    let control = controls.get(choose(random, controls.len().max(1))).copied();
    control
        .or(visit.control(Purpose::Load))
        .expect("the load can always change")
}

pub(crate) fn choose(random: &mut Random, count: usize) -> usize {
    usize::try_from(random.below(count as u64)).expect("it is below the count")
}

/// Whether the sentence names what the visitor has just done.
fn names(view: &View, control: Control) -> bool {
    let expected = match control {
        Control::Add { node, element } => format!("{node} adds {}.", element.name()),
        Control::Remove { node, element } => format!("{node} removes {}.", element.name()),
        Control::CutOff(node) => format!("{node} is cut off from its peers."),
        Control::Reconnect(node) => format!("{node} is reconnected."),
        Control::Crash(node) => format!("The leader, {node}, crashes."),
        Control::Restart(node) => format!("{node} restarts."),
        Control::SetLoad(..=300) => "The load falls.".into(),
        Control::SetLoad(_) => "The load rises.".into(),
    };
    headline(&view.sentence) == expected
}

/// Restarts and reconnects every node by the buttons, and waits for the cluster to settle.
fn restore(visit: &mut Visit) {
    let has_recovered = |view: &View| {
        view.elections.text.contains("leads term")
            && view.merges.text.ends_with("running replicas agree")
            && view.tombstones.text == "No tombstones"
    };
    let repair = |visit: &Visit| {
        let reconnection = visit.control(Purpose::Connection);
        let reconnection = reconnection.filter(|it| matches!(it, Control::Reconnect(_)));
        visit.control(Purpose::Restart).or(reconnection)
    };
    while let Some(control) = repair(visit) {
        visit.act(control);
    }
    visit.wait_for(has_recovered);
    // The autoscaler must work again too.
    visit.act(Control::SetLoad(520));
    visit.wait_for(|view| {
        view.scaling
            .samples
            .last()
            .is_some_and(|it| (520..=it.capacity).contains(&it.load))
    });
    visit.wait_for(has_recovered);
}
