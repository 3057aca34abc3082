//! Follows each sequence as a visitor would, and checks that its promises come true.

use quorate_sim::{Focus, MarkKind};

use super::steps::{CONTESTED, REMOVED_FIRST, REMOVED_SECOND};
use super::*;
use crate::protocol::{Cadence, Request};

/// Scenarios with and without a background workload, a script, and room to scale.
const PRESETS: [&str; 3] = ["five-nodes", "diurnal", "three-carts"];

struct Visitor {
    engine: Engine,
    wall_ms: f64,
}

impl Visitor {
    /// Opens a preset after its script has ended.
    fn new(preset: &str, subject: Subject) -> Self {
        let engine = Engine::default();
        let mut visitor = Self {
            engine,
            wall_ms: 0.0,
        };
        visitor.ask(Request::Open(RunSource::Preset(preset.into())));
        visitor.ask(Request::SetSubject(subject));
        visitor.ask(Request::SetSpeed(Speed::INITIAL));
        // The Merges preset would pause at its first conflict.
        visitor.engine.driver.breakpoints.merge = None;
        let script = visitor.engine.driver.lab().scenario().actions.iter();
        let end = script.map(|action| action.at).max().unwrap_or(Micros::ZERO);
        visitor.ask(Request::Seek(end + Micros::from_secs(3)));
        visitor.wait(1);
        visitor
    }

    fn ask(&mut self, request: Request) {
        self.engine.answer(request, &|| 0.0);
    }

    /// Lets so many seconds of wall time pass.
    fn wait(&mut self, seconds: u32) {
        for _ in 0..seconds {
            self.wall_ms += 1_000.0;
            let (cadence, wall_ms) = (Cadence::Background, self.wall_ms);
            self.ask(Request::Turn { cadence, wall_ms });
        }
    }

    fn snapshot(&self) -> Snapshot {
        self.engine.driver.lab().snapshot(&Focus::default())
    }

    fn label(&self) -> String {
        let suggestion = self.engine.suggestion(&self.snapshot());
        suggestion.map(|it| it.label).unwrap_or_default()
    }

    /// Clicks the suggestion, which must start with `expected`, and watches for so many seconds.
    #[track_caller]
    fn click(&mut self, expected: &str, seconds: u32) -> Snapshot {
        let label = self.label();
        let run = &self.engine.run.name;
        assert!(
            label.starts_with(expected),
            "{run}: {label:?} instead of {expected:?}"
        );
        self.ask(Request::Follow(label));
        self.wait(seconds);
        self.snapshot()
    }

    fn marked_since(&self, from: Micros, kind: MarkKind) -> bool {
        let mut marks = self.engine.driver.lab().history().marks().iter();
        marks.any(|mark| mark.at >= from && mark.kind == kind)
    }
}

/// The number of replicas that contain an element.
fn copies(snapshot: &Snapshot, name: &str) -> usize {
    let elements = snapshot.sets.replicas.iter().flat_map(|it| &it.elements);
    elements.filter(|element| element.name == name).count()
}

/// For each copy of an element's tombstone, whether it is safe to prune.
fn tombstones(snapshot: &Snapshot, name: &str) -> Vec<bool> {
    let all = snapshot.sets.replicas.iter().flat_map(|it| &it.tombstones);
    all.filter(|it| it.name == name)
        .map(|it| it.stable)
        .collect()
}

#[test]
fn a_crash_and_a_partition_each_cause_an_election() {
    let mut visitor = Visitor::new("five-nodes", Subject::Elections);
    let first = visitor.snapshot().leader;
    let second = visitor.click("Crash the leader", 8).leader;
    assert!(second.is_some() && second != first);
    let from = visitor.click("Restart", 3).now;
    visitor.click("Partition", 8);
    assert!(visitor.marked_since(from, MarkKind::Election));
    visitor.click("Heal", 8);
    visitor.click("Next: Merges", 0);
    assert_eq!(visitor.engine.run.slug, Subject::Merges.preset());
}

#[test]
fn the_concurrent_add_survives_the_merge() {
    for preset in PRESETS {
        let mut visitor = Visitor::new(preset, Subject::Merges);
        let nodes = visitor.click("Partition", 1).nodes.len();
        assert_eq!(copies(&visitor.click("Add", 2), CONTESTED), nodes);
        assert!((1..nodes).contains(&copies(&visitor.click("Remove", 2), CONTESTED)));
        assert_eq!(copies(&visitor.click("Heal", 4), CONTESTED), nodes);
        assert_eq!(visitor.label(), "Next: Tombstones");
    }
}

#[test]
fn a_tombstone_waits_for_the_isolated_node_and_is_then_pruned() {
    for preset in ["five-nodes", "diurnal"] {
        let mut visitor = Visitor::new(preset, Subject::Tombstones);
        let nodes = visitor.snapshot().nodes.len();
        assert_eq!(copies(&visitor.click("Add", 2), REMOVED_SECOND), nodes);
        assert_eq!(
            tombstones(&visitor.click("Remove", 2), REMOVED_FIRST).len(),
            nodes
        );
        assert_eq!(
            tombstones(&visitor.click("Isolate", 2), REMOVED_SECOND),
            vec![false; nodes - 1]
        );
        assert_eq!(
            tombstones(&visitor.click("Heal", 4), REMOVED_SECOND),
            vec![true; nodes]
        );
        assert!(tombstones(&visitor.click("Prune", 1), REMOVED_SECOND).is_empty());
        assert_eq!(visitor.label(), "Next: Scaling");
    }
}

#[test]
fn a_spike_adds_nodes_and_its_end_removes_them() {
    for preset in PRESETS {
        let mut visitor = Visitor::new(preset, Subject::Scaling);
        visitor.click("Send a traffic spike", 5);
        assert!(
            visitor.marked_since(Micros::ZERO, MarkKind::ScaleOut),
            "{preset}"
        );
        visitor.click("Crash the leader", 1);
        visitor.click("Restart", 1);
        let from = visitor.click("Skip", 1).now;
        visitor.wait(8);
        assert!(visitor.marked_since(from, MarkKind::ScaleIn), "{preset}");
    }
}

#[test]
fn a_run_that_pauses_at_a_decision_can_be_resumed() {
    let mut visitor = Visitor::new("five-nodes", Subject::Scaling);
    visitor.ask(Request::PauseOn(vec![MarkKind::ScaleOut]));
    visitor.click("Send a traffic spike", 5);
    visitor.click("Resume the run", 1);
    assert!(visitor.label().starts_with("Crash the leader"));
}

#[test]
fn a_run_that_pauses_at_a_conflict_is_resumed_until_the_replicas_converge() {
    let mut visitor = Visitor::new("five-nodes", Subject::Merges);
    visitor.ask(Request::Open(RunSource::Preset(
        Subject::Merges.preset().into(),
    )));
    visitor.wait(20);
    let snapshot = visitor.click("Resume the run", 2);
    assert!(Agreement::of(&snapshot).is_converged());
    assert_eq!(visitor.label(), "Partition the network");
}

#[test]
fn an_undo_brings_the_suggestion_back_and_a_stale_click_does_nothing() {
    let mut visitor = Visitor::new("five-nodes", Subject::Elections);
    let crash = visitor.label();
    visitor.click("Crash", 8);
    visitor.ask(Request::Follow(crash.clone()));
    assert_eq!(visitor.engine.driver.lab().scenario().actions.len(), 1);
    visitor.ask(Request::Undo);
    visitor.wait(1);
    assert_eq!(visitor.label(), crash);
}
