//! Uses the stage of each subject as a visitor would, and checks what the page would show.

mod restoring;
mod truth;

use std::cell::Cell;
use std::collections::BTreeSet;

use quorate_base::{Micros, NodeId, Random};
use quorate_sim::Action;
use quorate_testing::scaled;

use crate::lab::Engine;
use crate::lab::protocol::logs::Verdict;
use crate::lab::protocol::stage::{Gesture, POLICIES};
use crate::lab::protocol::{Cadence, Link, LoadKind, Picture, Reply, Request, RunSource};
use crate::shared::subject::Subject;

const FRAME_MS: f64 = 20.0;

/// A stand-in for the page.
pub(super) struct Visit {
    pub(super) engine: Engine,
    wall_ms: f64,
}

impl Visit {
    pub(super) fn of(subject: Subject) -> Self {
        let mut visit = Self {
            engine: Engine::default(),
            wall_ms: 0.0,
        };
        visit.open(RunSource::Subject(subject));
        visit
    }

    /// Opens a preset, paused at this time.
    fn at(preset: &str, millis: u64) -> Self {
        let mut visit = Self::of(Subject::Merges);
        visit.ask(Request::Open(RunSource::Preset(preset.into())));
        visit.watch(Request::Visit(Micros::from_millis(millis)));
        visit
    }

    /// Sends a request, and follows the engine to another subject as the page does.
    pub(super) fn ask(&mut self, request: Request) -> Reply {
        let reply = self.engine.answer(request, &|| 0.0);
        if let Some(subject) = reply.subject {
            self.engine.answer(Request::SetSubject(subject), &|| 0.0);
        }
        reply
    }

    /// Sends a request and one turn to an engine that has time for only one chunk of events in each.
    pub(super) fn ask_slow_engine(&mut self, request: Request) {
        let wall = Cell::new(0.0);
        let clock = || wall.replace(wall.get() + 100.0);
        let (cadence, wall_ms) = (Cadence::Frame, self.wall_ms);
        for request in [request, Request::Turn { cadence, wall_ms }] {
            self.engine.answer(request, &clock);
        }
    }

    /// Finishes all seeks, and lets the other scaling policies catch up. No wall-clock time passes.
    pub(super) fn arrive(&mut self) {
        let (cadence, wall_ms) = (Cadence::Frame, self.wall_ms);
        while self
            .ask(Request::Turn { cadence, wall_ms })
            .seeking
            .is_some()
        {}
        self.ask(Request::Turn { cadence, wall_ms });
    }

    pub(super) fn frame(&mut self) -> Reply {
        self.wall_ms += FRAME_MS;
        let (cadence, wall_ms) = (Cadence::Frame, self.wall_ms);
        let reply = self.ask(Request::Turn { cadence, wall_ms });
        if let Some(picture) = &reply.picture {
            assert_fits(&picture.snapshot.status);
        }
        reply
    }

    /// Sends a request, and returns the frames until the run pauses.
    pub(super) fn watch(&mut self, request: Request) -> Vec<Picture> {
        let (mut reply, mut pictures) = (self.ask(request), Vec::new());
        while reply.running || reply.seeking.is_some() {
            reply = self.frame();
            pictures.extend(reply.picture.take());
            assert!(pictures.len() < 5_000, "the run does not pause");
        }
        pictures
    }

    pub(super) fn open(&mut self, source: RunSource) {
        self.watch(Request::Open(source));
    }

    pub(super) fn gesture(&mut self, gesture: Gesture) -> Vec<Picture> {
        self.watch(Request::Gesture(gesture))
    }

    /// Advances the run by `millis`, pauses it, and returns its frame.
    pub(super) fn skip(&mut self, millis: u64) -> Picture {
        self.watch(Request::Visit(self.now() + Micros::from_millis(millis)));
        self.engine.picture()
    }

    pub(super) fn now(&self) -> Micros {
        self.engine.driver.lab().now()
    }

    pub(super) fn headline(&mut self) -> String {
        self.engine.picture().snapshot.status.clone()
    }

    fn offline(&mut self) -> Vec<u64> {
        let notes = self.engine.picture().stage.replicas.into_iter();
        notes
            .filter(|it| it.is_offline)
            .map(|it| it.node.0)
            .collect()
    }

    pub(super) fn link(&self) -> Link {
        Link {
            scenario: self.engine.run.address.clone(),
            bookmark: self.engine.bookmark(),
            bug: self.engine.run.broken.clone(),
            ..Link::default()
        }
    }
}

/// The headline has one size, at which lines of these lengths fit beside the story in a laptop's window.
#[track_caller]
pub(super) fn assert_fits(headline: &str) {
    let mut lines = headline.lines().zip([62, 70]);
    assert!(
        lines.all(|(line, most)| line.chars().count() <= most),
        "too long: {headline}"
    );
}

pub(super) const fn act(action: Action) -> Request {
    Request::Gesture(Gesture::Act(action))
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
    let groups = visit.engine.picture().stage.groups;
    assert_eq!(groups[1], "2 hold eggs, milk and the tombstone of jam");
    assert_eq!(groups[0], "1 holds eggs, jam, milk");
    visit.gesture(online(1, true));
    assert!(
        visit
            .headline()
            .ends_with("“jam” stays: n1's add wins over n2's concurrent removal.")
    );
}

#[test]
fn at_every_size_a_tombstone_spreads_and_waits_for_the_last_node() {
    for nodes in [3, 5, 9, 25, 50] {
        for subject in Subject::ALL {
            let reply = Visit::of(subject).ask(Request::Open(RunSource::Nodes(nodes)));
            assert_eq!(reply.run.unwrap().fleet.most, nodes);
        }
        let mut visit = Visit::of(Subject::Tombstones);
        visit.ask(Request::Open(RunSource::Nodes(nodes)));
        let picture = visit.skip(12_000);
        assert_eq!(picture.snapshot.log.rows.len(), nodes.min(9) as usize);
        let informed = format!("{} hold eggs and the tombstone of milk", nodes - 1);
        assert_eq!(picture.stage.groups, [&informed, "1 holds eggs, milk"]);
        assert!(!visit.engine.run.is_edited);
        visit.gesture(online(nodes.into(), true));
        assert_eq!(
            visit.skip(25_000).stage.groups,
            [format!("{nodes} hold eggs")]
        );
        assert!(visit.engine.run.is_edited);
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
        visit.gesture(online(3, false));
        visit.gesture(remove(1, "milk"));
        visit.ask(Request::Explore);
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
    let mut visit = Visit::at("refused-vote", 2_315);
    let write = |visit: &mut Visit, millis| {
        visit.ask(Request::Gesture(Gesture::Write(None)));
        visit.skip(millis).snapshot.status.clone()
    };
    visit.skip(1_000);
    assert!(write(&mut visit, 100).starts_with("Your write A is committed."));
    let groups = crate::lab::partition::around(&visit.engine.picture().snapshot, NodeId(2));
    visit.ask(act(Action::Partition { groups }));
    assert!(
        write(&mut visit, 50).starts_with("Your write B cannot commit.\nIt is on 1 of 5 nodes")
    );
    assert!(
        visit
            .skip(1_500)
            .snapshot
            .status
            .starts_with("Your write B is lost.")
    );

    // Three nodes remain, and a partition leaves none of them a majority.
    visit.ask(act(Action::Crash { node: NodeId(2) }));
    visit.ask(act(Action::Isolate { node: NodeId(3) }));
    visit.skip(2_000);
    let notice = visit.ask(Request::Gesture(Gesture::Write(None))).notice;
    assert!(notice.as_ref().unwrap().is_refusal());
    assert_eq!(
        notice.unwrap().title,
        "The write failed: there is no leader."
    );
}

#[test]
fn the_write_of_a_crashed_leader_waits_for_an_entry_of_the_next() {
    let mut visit = Visit::at("refused-vote", 3_315);
    visit.ask(Request::Gesture(Gesture::Write(None)));
    assert!((0..100).any(|_| visit.skip(1).snapshot.status.contains("awaits")));
    visit.ask(act(Action::Crash { node: NodeId(2) }));
    let picture = visit.skip(50);
    assert!(picture.snapshot.status.contains("must first commit"));
    let meter = &picture.stage.log.meters[0];
    assert!(
        meter.count >= 3 && meter.verdict == Verdict::NotCommitted,
        "{meter:?}"
    );
    assert_eq!(
        visit.skip(2_000).stage.log.meters[0].verdict,
        Verdict::Committed
    );
}

#[test]
fn the_answers_of_a_ballot_leave_the_stage_when_a_write_begins() {
    let mut visit = Visit::at("refused-vote", 2_315);
    assert!(!visit.engine.picture().ballot.unwrap().arrows.is_empty());
    visit.ask(Request::Gesture(Gesture::Write(None)));
    assert!(visit.engine.picture().ballot.unwrap().arrows.is_empty());
}

#[test]
fn each_headline_of_an_election_stays_for_a_second() {
    let mut visit = Visit::of(Subject::Elections);
    visit.ask(act(Action::Crash { node: NodeId(1) }));
    let pictures: Vec<_> = (0..600).filter_map(|_| visit.frame().picture).collect();
    for phrase in ["crashes", "pre-vote", "asks for votes", "wins term"] {
        let frames = pictures
            .iter()
            .filter(|it| it.snapshot.status.contains(phrase))
            .count();
        assert!(frames >= 50, "{phrase}: {frames} frames");
    }
}

/// Under seeded loads, the fleet acts exactly when a countdown ends, and each resize names the number that caused it.
#[test]
fn the_countdowns_and_the_reasons_of_scaling_come_true() {
    let (mut kept_promises, mut causes) = (0, BTreeSet::new());
    for seed in 0..scaled(4) {
        let mut random = Random::new(seed);
        let mut visit = Visit::of(Subject::Scaling);
        let mut before = visit.skip(0);
        for second in 0..400 {
            if second % 70 == 0 {
                visit.ask(Request::Gesture(Gesture::SetLoad(
                    [[900, 1_500], [0, 100]][second / 140 % 2][random.index(2)],
                )));
            }
            let after = visit.skip(1_000);
            let headline = &after.snapshot.status;
            let order = |it: &Picture| {
                it.decisions
                    .iter()
                    .rfind(|it| it.current != it.target)
                    .copied()
            };
            let has_decided = order(&after) != order(&before);
            if let Some((_, left)) = before.snapshot.status.split_once("after the cooldown: in ") {
                // The autoscaler sees the nodes' reports, which lag behind a change of load.
                let is_steady = second % 70 > 10;
                assert!(
                    !is_steady || has_decided == (left == "1\u{a0}s."),
                    "seed {seed}: {left} {headline}"
                );
                kept_promises += u32::from(has_decided);
            }
            if has_decided && headline.starts_with("Threshold's fleet grows") {
                let (_, cause) = headline.split_once('\n').unwrap();
                let (quantity, numbers) = cause.split_once(" was ").unwrap();
                let level: u32 = numbers
                    .trim_start_matches("exactly ")
                    .split([' ', '.', '%'])
                    .next()
                    .unwrap()
                    .replace(',', "")
                    .parse()
                    .expect(headline);
                assert!(
                    level >= if quantity == "CPU" { 80 } else { 85 },
                    "seed {seed}: {headline}"
                );
                causes.insert(quantity.to_owned());
            }
            before = after;
        }
    }
    assert!(
        kept_promises > 0 && causes.len() > 1,
        "{kept_promises} {causes:?}"
    );
}

#[test]
fn the_headline_of_scaling_reports_a_takeover() {
    let mut visit = Visit::of(Subject::Scaling);
    visit.ask(act(Action::Crash { node: NodeId(1) }));
    let snapshot = visit.skip(3_000).snapshot;
    let takeover = format!("n1 crashes.\n{} now leads", snapshot.leader.unwrap());
    assert!(
        snapshot.status.starts_with(&takeover),
        "{}",
        snapshot.status
    );
}

#[test]
fn each_score_is_that_of_the_fleet_that_selecting_its_policy_shows() {
    let scores = |visit: &mut Visit| {
        visit.frame();
        let mut scores = visit.engine.picture().stage.fleet.scores;
        // Only the selected policy has a chart of its queues.
        scores[0].waiting.clear();
        scores.sort_by_key(|it| it.policy);
        scores
    };
    for seed in 0..scaled(3) {
        let mut random = Random::new(seed);
        let mut visit = Visit::of(Subject::Scaling);
        for _ in 0..7 {
            let request = match random.below(5) {
                0 => Request::Gesture(Gesture::Spike),
                1 => act(Action::Crash {
                    node: NodeId(1 + random.below(2)),
                }),
                2 => Request::Undo,
                3 => Request::Visit(Micros(visit.now().0 / 2)),
                _ => Request::Gesture(Gesture::SetLoad(1_100)),
            };
            visit.ask(request);
            visit.frame();
            visit.skip(random.below(28_000));
        }
        let compared = scores(&mut visit);
        let mut linked = Visit::of(Subject::Scaling);
        linked.open(RunSource::Link(visit.link()));
        assert_eq!(scores(&mut linked), compared, "seed {seed}");
        for (kind, ..) in POLICIES {
            visit.open(RunSource::Policy(kind.into()));
            assert_eq!(scores(&mut visit), compared, "seed {seed}");
            let points = visit.engine.picture().snapshot.scaling.points.clone();
            let nodes: u32 = points
                .iter()
                .map(|it| it.ready + it.starting + it.draining)
                .sum();
            let overloaded = points
                .iter()
                .filter(|it| it.rate_milli > u64::from(it.ready) * 100_000)
                .count();
            let score = compared.iter().find(|it| it.policy == kind).unwrap();
            assert_eq!(
                (score.node_seconds, score.overloaded_seconds),
                (nodes.into(), overloaded as u64)
            );
        }
    }
}

#[test]
fn a_link_has_every_gesture_also_in_its_old_form_and_a_damaged_one_is_refused() {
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

    assert!(
        other
            .ask(Request::Open(RunSource::Link(visit.link())))
            .notice
            .is_none()
    );

    // Up to 0.7.0, these four followed the scenario. A write at a node beyond the fleet did nothing.
    let whole = visit.engine.driver.lab().scenario().clone();
    let mut old = quorate_sim::Scenario {
        version: 5,
        ..whole.clone()
    };
    let gestures = old.actions.extract_if(.., |it| it.at > Micros::ZERO);
    let parts = gestures.map(|timed| {
        let part = match timed.action {
            Action::SetLoad {
                requests_per_second,
            } => format!("load.{requests_per_second}"),
            Action::Spike {
                requests_per_second,
            } => format!("spike.{requests_per_second}"),
            Action::Write { node } => format!("write.{}", node.id().unwrap().0),
            Action::PruneAll => "prune.0".into(),
            other => panic!("{other}"),
        };
        format!("{}.{part},", timed.at.0)
    });
    let old_actions = Some(parts.collect::<String>() + "5.write.99");
    let mut link = Link {
        scenario: old.to_full_fragment(),
        old_actions,
        ..visit.link()
    };
    let reply = other.ask(Request::Open(RunSource::Link(link.clone())));
    assert_eq!(*other.engine.driver.lab().scenario(), whole);
    assert!(reply.notice.unwrap().detail.contains("the run may differ"));

    link.old_actions.as_mut().unwrap().push_str(",7.lo");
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

    for detour in [
        RunSource::Subject(Subject::Tombstones),
        RunSource::Subject(Subject::Merges),
        RunSource::Chapter(("tombstone-life", 0)),
    ] {
        visit.open(detour);
        visit.open(RunSource::Subject(Subject::Merges));
        assert_eq!(state(&visit), edited);
    }
    visit.open(RunSource::Chapter(("merges", 0)));
    assert_eq!(state(&visit).1, None);
}

#[test]
fn another_load_pattern_runs_under_its_own_name() {
    let mut visit = Visit::of(Subject::Scaling);
    visit.ask(Request::Gesture(Gesture::SetLoad(40)));
    visit.skip(1_000);
    let reply = visit.ask(Request::Open(RunSource::Load(LoadKind::Diurnal)));
    let run = reply.run.unwrap();
    assert_eq!((reply.running, &*run.name), (true, "Daily cycle"));
    let actions = &visit.engine.driver.lab().scenario().actions;
    assert!(actions.iter().all(|it| !it.action.changes_load()));
}

#[test]
fn a_gesture_during_the_opening_seek_is_done_when_it_ends() {
    let mut visit = Visit::of(Subject::Merges);
    visit.ask(Request::Open(RunSource::Subject(Subject::Tombstones)));
    visit.gesture(online(2, false));
    assert_eq!(visit.offline(), [2]);
}

#[test]
fn the_headline_does_not_give_an_old_sample_as_the_result_of_a_new_load() {
    let mut visit = Visit::of(Subject::Scaling);
    visit.ask(Request::Gesture(Gesture::SetLoad(350)));
    assert!(
        visit
            .skip(100)
            .snapshot
            .status
            .contains("CPU was just at 60%")
    );
    assert!(visit.skip(1_000).snapshot.status.contains("CPU is at 70%"));
}
