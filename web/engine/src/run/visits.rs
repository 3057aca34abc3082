//! Uses the stage of each subject as a visitor would, and checks what the page would show.

use quorate::{Micros, NodeId};
use quorate_sim::Action;

use super::Engine;
use crate::protocol::stage::Gesture;
use crate::protocol::{Cadence, Link, LoadKind, Picture, Reply, Request, RunSource};
use crate::subject::Subject;

const FRAME_MS: f64 = 20.0;

struct Visit {
    engine: Engine,
    wall_ms: f64,
}

impl Visit {
    fn of(subject: Subject) -> Self {
        let mut visit = Self {
            engine: Engine::default(),
            wall_ms: 0.0,
        };
        visit.open(RunSource::Subject(subject));
        visit
    }

    /// Sends a request, and follows the engine to another subject as the page does.
    fn ask(&mut self, request: Request) -> Reply {
        let reply = self.engine.answer(request, &|| 0.0);
        if let Some(subject) = reply.subject {
            self.engine.answer(Request::SetSubject(subject), &|| 0.0);
        }
        reply
    }

    fn frame(&mut self) -> Reply {
        self.wall_ms += FRAME_MS;
        let (cadence, wall_ms) = (Cadence::Frame, self.wall_ms);
        self.ask(Request::Turn { cadence, wall_ms })
    }

    /// Sends a request, and returns the pictures until the run stands still.
    fn watch(&mut self, request: Request) -> Vec<Picture> {
        let (mut reply, mut pictures) = (self.ask(request), Vec::new());
        while reply.running || reply.seeking.is_some() {
            reply = self.frame();
            pictures.extend(reply.picture.take());
            assert!(pictures.len() < 2_000, "the run does not pause");
        }
        pictures
    }

    fn open(&mut self, source: RunSource) {
        self.watch(Request::Open(source));
    }

    fn gesture(&mut self, gesture: Gesture) -> Vec<Picture> {
        self.watch(Request::Gesture(gesture))
    }

    /// Pauses this much later.
    fn skip(&mut self, millis: u64) -> Picture {
        self.watch(Request::Visit(self.now() + Micros::from_millis(millis)));
        self.engine.picture()
    }

    fn now(&self) -> Micros {
        self.engine.driver.lab().now()
    }

    fn headline(&mut self) -> String {
        self.engine.picture().snapshot.status.clone()
    }

    fn offline(&mut self) -> Vec<u64> {
        let notes = self.engine.picture().stage.replicas.into_iter();
        notes
            .filter(|it| it.is_offline)
            .map(|it| it.node.0)
            .collect()
    }

    fn link(&self) -> Link {
        Link {
            scenario: self.engine.run.address.clone(),
            at: Some(self.now()),
            speed: None,
            rule: None,
            load: None,
            interventions: self.engine.run.interventions.clone(),
        }
    }
}

fn add(node: u64, element: &str) -> Gesture {
    let (node, element) = (NodeId(node), element.into());
    Gesture::Act(Action::Add { node, element })
}

fn online(node: u64, is_online: bool) -> Gesture {
    let node = NodeId(node);
    Gesture::SetOnline { node, is_online }
}

fn remove(node: u64, element: &str) -> Gesture {
    let (node, element) = (NodeId(node), element.into());
    Gesture::Act(Action::Remove { node, element })
}

#[test]
fn an_edit_travels_slowly_and_the_run_pauses_when_the_replicas_agree() {
    let mut visit = Visit::of(Subject::Merges);
    visit.gesture(add(1, "jam"));
    let pictures = visit.gesture(add(2, "rice"));
    let carries_rice = |it: &&Picture| it.snapshot.flights.iter().any(|it| it.label == "+rice");
    let frames: Vec<_> = pictures.iter().filter(carries_rice).collect();
    assert!(frames.len() >= 15, "{} frames", frames.len());
    assert!(frames.iter().all(|it| it.stage.is_slowed));
    assert_eq!(
        visit.headline(),
        "All 3 replicas agree.\n“rice” is in the set, because n2 added it."
    );
}

#[test]
fn a_conflict_made_with_the_switches_names_its_winner_on_each_card() {
    let mut visit = Visit::of(Subject::Merges);
    for gesture in [
        add(1, "jam"),
        online(1, false),
        remove(2, "jam"),
        add(1, "jam"),
    ] {
        visit.gesture(gesture);
    }
    let differ = visit
        .engine
        .picture()
        .stage
        .replicas
        .into_iter()
        .map(|it| it.differs);
    assert!(differ.eq([true, false, false]));
    visit.gesture(online(1, true));
    assert!(
        visit
            .headline()
            .ends_with("“jam” stays: n1's add wins over n2's concurrent removal.")
    );
    for note in visit.engine.picture().stage.replicas {
        assert!(
            ["jam survives.", "jam stays."].contains(&&*note.outcomes[0].0),
            "{note:?}"
        );
    }
}

#[test]
fn each_switch_shows_what_the_visitor_chose() {
    let mut visit = Visit::of(Subject::Merges);
    for (node, is_online, offline) in [
        (1, false, &[1][..]),
        (2, false, &[1, 2]),
        (1, true, &[2]),
        (2, true, &[]),
    ] {
        visit.gesture(online(node, is_online));
        assert_eq!(visit.offline(), offline);
    }
}

#[test]
fn a_deleted_element_returns_in_the_classic_set_only_after_pruning_anyway() {
    for is_pruned in [false, true] {
        let mut visit = Visit::of(Subject::Tombstones);
        if is_pruned {
            visit.gesture(Gesture::PruneAll);
        }
        visit.gesture(online(3, true));
        let picture = visit.engine.picture();
        let has_milk = |(_, names): &(NodeId, Vec<String>)| names.contains(&"milk".into());
        assert!(picture.classic.iter().all(|it| has_milk(it) == is_pruned));
        let mut ours = picture
            .snapshot
            .sets
            .replicas
            .iter()
            .flat_map(|it| &it.elements);
        assert!(ours.all(|it| it.name == "eggs"));
        assert_eq!(
            picture.snapshot.status.starts_with("“milk” is back"),
            is_pruned
        );
        if is_pruned {
            let answers = picture
                .featured
                .unwrap()
                .nodes
                .into_iter()
                .map(|it| it.answer);
            assert!(answers.eq(["Pruned", "Pruned", "Caught up"]));
        }
    }
}

#[test]
fn a_write_commits_with_a_majority_and_is_lost_without_one() {
    let mut visit = Visit::of(Subject::Elections);
    let note = visit.engine.picture().stage.log.text;
    assert!(
        note.starts_with("Entry 5 on n1 and n4 will be lost."),
        "{note}"
    );
    let write = |visit: &mut Visit, millis| {
        visit.ask(Request::Gesture(Gesture::Write(None)));
        visit.skip(millis).snapshot.status.clone()
    };
    visit.skip(1_000);
    assert!(write(&mut visit, 100).starts_with("Your write x = 1 is committed."));
    let groups = crate::partition::around(&visit.engine.picture().snapshot, NodeId(2));
    visit.ask(Request::Act(Action::Partition { groups }));
    assert!(
        write(&mut visit, 50).starts_with("Your write x = 2 cannot commit.\nIt is on 1 of 5 nodes")
    );
    assert!(
        visit
            .skip(1_500)
            .snapshot
            .status
            .starts_with("Your write x = 2 is lost.")
    );

    // Three nodes remain, and a partition leaves none of them a majority.
    visit.ask(Request::Act(Action::Crash { node: NodeId(2) }));
    visit.ask(Request::Act(Action::Isolate { node: NodeId(3) }));
    assert_eq!(
        visit.skip(2_000).suggestion.unwrap().label,
        "Heal the network"
    );
    let notice = visit.ask(Request::Gesture(Gesture::Write(None))).notice;
    assert_eq!(
        notice.unwrap().title,
        "The write failed: there is no leader."
    );
}

#[test]
fn the_cooldown_of_the_headline_is_the_one_that_the_policy_applies() {
    let mut visit = Visit::of(Subject::Scaling);
    let mut waits = 0;
    for rate in [1_300, 100] {
        visit.ask(Request::Gesture(Gesture::SetLoad(rate)));
        for _ in 0..200 {
            let before = visit.skip(0);
            let after = visit.skip(1_000);
            let Some(end) = before.stage.fleet.cooldown_until else {
                continue;
            };
            let latest = after.decisions.last().unwrap().at;
            assert!(
                latest <= before.snapshot.now || latest >= end,
                "{latest} in a cooldown until {end}"
            );
            if after.snapshot.status.contains("cooldown") {
                let left = end.since(after.snapshot.now).0.div_ceil(1_000_000);
                assert!(
                    after
                        .snapshot
                        .status
                        .ends_with(&format!("has {left}\u{a0}s left."))
                );
                waits += 1;
            }
        }
    }
    assert!(waits > 30, "{waits}");
}

#[test]
fn the_headline_of_scaling_reports_a_takeover() {
    let mut visit = Visit::of(Subject::Scaling);
    visit.ask(Request::Act(Action::Crash { node: NodeId(1) }));
    let snapshot = visit.skip(3_000).snapshot;
    let takeover = format!("n1 crashes.\n{} now leads", snapshot.leader.unwrap());
    assert!(
        snapshot.status.starts_with(&takeover),
        "{}",
        snapshot.status
    );
}

#[test]
fn another_policy_gets_the_same_load_and_both_are_scored() {
    let mut visit = Visit::of(Subject::Scaling);
    visit.ask(Request::Gesture(Gesture::SetLoad(1_100)));
    let first = visit.skip(60_000).snapshot;
    for kind in ["hpa", "kpa", "quorate", "threshold"] {
        visit.open(RunSource::Policy(kind.into()));
        let now = visit.engine.picture().snapshot;
        let loads = [&first, &now].map(|it| {
            it.scaling
                .points
                .iter()
                .map(|it| (it.at, it.rate_milli))
                .collect::<Vec<_>>()
        });
        assert_eq!(loads[0], loads[1]);
        assert!(
            now.scaling.ready + now.scaling.starting > 5,
            "{kind} did not scale"
        );
    }
    let picture = visit.engine.picture();
    assert_eq!(picture.snapshot.digest, first.digest);
    let scores = picture.stage.fleet.scores;
    assert!(
        scores
            .iter()
            .map(|it| it.policy)
            .eq(["hpa", "kpa", "quorate", "threshold"])
    );
    let points = || first.scaling.points.iter();
    let nodes: u32 = points()
        .map(|it| it.ready + it.starting + it.draining)
        .sum();
    let overloaded = points()
        .filter(|it| it.rate_milli > u64::from(it.ready) * 100_000)
        .count();
    assert_eq!(
        (scores[3].node_seconds, scores[3].overloaded_seconds),
        (nodes.into(), overloaded as u64)
    );
}

#[test]
fn a_link_has_the_interventions_and_a_damaged_one_is_refused() {
    let mut visit = Visit::of(Subject::Scaling);
    for gesture in [
        Gesture::SetLoad(40),
        Gesture::Spike,
        Gesture::Write(None),
        Gesture::PruneAll,
    ] {
        visit.ask(Request::Gesture(gesture));
        visit.skip(9_000);
    }
    let mut other = Visit::of(Subject::Elections);
    other.open(RunSource::Link(visit.link()));
    assert_eq!(
        other.engine.driver.lab().digest(),
        visit.engine.driver.lab().digest()
    );

    let mut link = visit.link();
    link.interventions.as_mut().unwrap().push_str(",7.lo");
    let reply = other.ask(Request::Open(RunSource::Link(link)));
    assert!(reply.run.is_none() && reply.notice.is_some());
}

#[test]
fn each_subject_keeps_its_run_and_its_undo_until_it_is_started_over() {
    let mut visit = Visit::of(Subject::Merges);
    visit.gesture(add(1, "rice"));
    let state = |visit: &Visit| {
        (
            visit.engine.driver.lab().digest(),
            visit.engine.run.undo.clone(),
        )
    };
    let edited = state(&visit);
    let lesson = RunSource::Lesson("resurrection".into());
    for detour in [
        RunSource::Subject(Subject::Tombstones),
        RunSource::Subject(Subject::Merges),
        lesson,
    ] {
        visit.open(detour);
        visit.open(RunSource::Subject(Subject::Merges));
        assert_eq!(state(&visit), edited);
    }
    visit.open(RunSource::Introduction(Subject::Merges));
    assert_eq!(state(&visit).1, None);
}

#[test]
fn another_load_pattern_runs_under_its_own_name() {
    let mut visit = Visit::of(Subject::Scaling);
    visit.ask(Request::Gesture(Gesture::SetLoad(40)));
    visit.skip(1_000);
    let reply = visit.ask(Request::Open(RunSource::Load(LoadKind::Diurnal)));
    let run = reply.run.unwrap();
    assert_eq!(
        (reply.running, &*run.name, run.interventions),
        (true, "Daily cycle", None)
    );
}

#[test]
fn a_gesture_during_the_opening_seek_is_done_when_it_ends() {
    let mut visit = Visit::of(Subject::Merges);
    visit.ask(Request::Open(RunSource::Subject(Subject::Tombstones)));
    visit.gesture(Gesture::PruneAll);
    assert!(
        visit
            .headline()
            .starts_with("The tombstone of “milk” was pruned early.")
    );
}

#[test]
fn policies_are_compared_wherever_the_run_was_paused() {
    let mut visit = Visit::of(Subject::Scaling);
    for millis in (2_000..2_400).step_by(7) {
        visit.watch(Request::Visit(Micros::from_millis(millis)));
        for kind in ["hpa", "kpa", "threshold"] {
            visit.open(RunSource::Policy(kind.into()));
        }
        assert_eq!(
            visit.engine.picture().stage.fleet.scores.len(),
            3,
            "at {millis} ms"
        );
    }
}
