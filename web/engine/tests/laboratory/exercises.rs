//! Sets exercises as a teacher does, answers them from their links as a student does, and grades the answers' links.
//!
//! `web/e2e/tests/exercise-permits.spec.mjs` does the same with the page's controls and the command line.

use quorate_base::{Micros, NodeId};
use quorate_engine::lab::Engine;
use quorate_engine::lab::notice::Notice;
use quorate_engine::lab::protocol::builder::{Intent, Submission};
use quorate_engine::lab::protocol::exercise::{Draft, DraftCondition, PERMITS};
use quorate_engine::lab::protocol::link::{Bookmark, seconds};
use quorate_engine::lab::protocol::scaling::{Setting, Tuning};
use quorate_engine::lab::protocol::stage::Gesture;
use quorate_engine::lab::protocol::{Cadence, Link, Picture, Request, Run, RunSource};
use quorate_engine::shared::subject::Subject;
use quorate_sim::exercise::{Answer, Outcome};
use quorate_sim::{Action, Scenario};
use quorate_testing::is_full;

const N1: NodeId = NodeId(1);
const N2: NodeId = NodeId(2);

/// What a page knows from the engine's replies.
#[derive(Default)]
struct Page {
    engine: Engine,
    run: Run,
    bookmark: Bookmark,
    picture: Option<Picture>,
}

impl Page {
    fn open(source: RunSource) -> Self {
        let mut page = Self::default();
        page.take(Request::Open(source));
        page
    }

    fn of_link(link: &str) -> Self {
        Self::open(RunSource::Link(Link::parse(link)))
    }

    /// Sends a request, and finishes its work without letting time pass. Returns the notice of a refusal.
    fn send(&mut self, request: Request) -> Option<Notice> {
        let (cadence, wall_ms) = (Cadence::Frame, 0.0);
        let (mut request, mut refusal) = (request, None);
        loop {
            let is_turn = matches!(request, Request::Turn { .. });
            let reply = self.engine.answer(request, &|| 0.0);
            let has_new_run = reply.run.is_some();
            refusal = refusal.or(reply.notice.filter(Notice::is_refusal));
            self.run = reply.run.unwrap_or_else(|| self.run.clone());
            self.picture = reply.picture.or(self.picture.take());
            self.bookmark = reply.bookmark;
            if is_turn && !has_new_run && reply.seeking.is_none() {
                return refusal;
            }
            request = Request::Turn { cadence, wall_ms };
        }
    }

    #[track_caller]
    fn take(&mut self, request: Request) {
        assert_eq!(self.send(request), None);
    }

    fn picture(&self) -> &Picture {
        self.picture.as_ref().unwrap()
    }

    fn now(&self) -> Micros {
        self.picture().snapshot.now
    }

    fn wait(&mut self, whole_seconds: u64) {
        self.take(Request::Visit(
            self.now() + Micros::from_secs(whole_seconds),
        ));
    }

    fn link(&self) -> String {
        let Bookmark { at, view, .. } = &self.bookmark;
        format!("{}&t={}{view}", self.run.address, seconds(at.unwrap()))
    }

    fn scenario(&self) -> Scenario {
        Scenario::from_fragment(&self.run.address).unwrap()
    }

    /// The form for an exercise that ends this many seconds from now.
    fn draft(&self, (kind, value): (&'static str, &str), permit: &str, length: u64) -> Draft {
        let (value, nodes) = (value.into(), String::new());
        let position = PERMITS.iter().position(|(label, _)| *label == permit);
        Draft {
            text: "Solve it.".into(),
            conditions: vec![DraftCondition { kind, value, nodes }],
            permits: vec![position.unwrap()],
            until: seconds(self.now() + Micros::from_secs(length)),
            keeps_later_actions: false,
        }
    }

    /// The outcome on the card. The grader must give this moment's link the same grade.
    #[track_caller]
    fn outcome(&self, exercise: &str) -> Outcome {
        let exercise = Answer::parse(exercise).unwrap().exercise().unwrap();
        let answer = Answer::parse(&self.link()).unwrap();
        let grading = exercise.grading(answer.scenario, answer.moment, None);
        let shown = &self.picture().standing.as_ref().unwrap().grade;
        assert_eq!(grading.unwrap().finish(), *shown);
        assert_ne!(shown.outcome, Outcome::Rejected, "{shown:?}");
        shown.outcome
    }
}

const fn act(action: Action) -> Request {
    Request::Gesture(Gesture::Act(action))
}

fn enter(label: &'static str, text: &str) -> Request {
    let (entries, intent) = (vec![(label, text.into())], Intent::Run);
    Request::Build(Submission { entries, intent })
}

const fn tune(tuning: Tuning) -> Request {
    Request::Tune {
        tuning,
        is_dragging: false,
    }
}

/// A goal that nothing in these tests meets.
const UNREACHED: (&str, &str) = ("lost", "Z");

/// How to use a permit, and a goal that this meets unless it is [`UNREACHED`].
fn use_of(permit: &str, tuning: Tuning) -> (Request, (&'static str, &'static str)) {
    let (failover, node) = (("failover_s", "5 s"), N1);
    let (tea, jam) = (String::from("tea"), String::from("jam"));
    let setting = tuning.setting.map(|setting| match setting {
        Setting::Cooldown(_) => Setting::Cooldown(Micros::ZERO),
        Setting::Target(_) => Setting::Target(20),
    });
    let (startup, is_online) = (Micros::from_secs(5), false);
    match permit {
        "Add" => (act(Action::Add { node, element: tea }), ("holds", "tea")),
        "Remove" => (act(Action::Remove { node, element: jam }), ("lacks", "jam")),
        "Prune one node" => (act(Action::Prune { node }), UNREACHED),
        "Prune anyway" => (Request::Gesture(Gesture::PruneAll), UNREACHED),
        "Write a value" => (act(Action::Write { node }), ("committed", "A")),
        // The pre-vote protects a working leader.
        "Campaign" => (act(Action::Campaign { node: N2 }), UNREACHED),
        "Transfer leadership" => (act(Action::Transfer { node: N2 }), ("leader", "n2")),
        "Crash" => (act(Action::Crash { node }), failover),
        "Kill" => (act(Action::Kill { node }), failover),
        "Restart" => (act(Action::Restart { node: N2 }), ("holds", "jam")),
        "Pause and resume" => (act(Action::Pause { node }), failover),
        "Partition, go offline and heal" => (
            Request::Gesture(Gesture::SetOnline { node, is_online }),
            failover,
        ),
        "Isolate" => (act(Action::Isolate { node }), failover),
        "Cut and restore a link" => (act(Action::Cut { a: N1, b: N2 }), UNREACHED),
        "Change the load" => (Request::Gesture(Gesture::Spike), UNREACHED),
        "Move the policy's slider" => (tune(Tuning { setting, ..tuning }), UNREACHED),
        "Change the time to boot" => (tune(Tuning { startup, ..tuning }), UNREACHED),
        "Choose the policy" => (Request::Open(RunSource::Policy("nomad".into())), UNREACHED),
        "Change the pruning settings" => (enter("Age limit", "1"), UNREACHED),
        "Change Raft's timeouts" => (enter("Election timeout", "200"), UNREACHED),
        _ => panic!("add a use of the permit “{permit}”"),
    }
}

#[test]
fn each_permit_can_be_used_and_the_card_agrees_with_the_grader() {
    for (position, (permit, _)) in PERMITS.into_iter().enumerate() {
        let subjects = Subject::ALL.into_iter().cycle().skip(position);
        for subject in subjects.take(if is_full() { 4 } else { 1 }) {
            let mut teacher = Page::open(RunSource::Subject(subject));
            let element = "jam".into();
            teacher.take(act(Action::Add { node: N1, element }));
            teacher.wait(1);
            if permit == "Restart" {
                teacher.take(act(Action::Crash { node: N2 }));
                teacher.wait(1);
            }
            let (request, goal) = use_of(permit, teacher.picture().stage.fleet.tuning);
            teacher.take(Request::SetExercise(teacher.draft(goal, permit, 6)));

            let link = teacher.link();
            let mut student = Page::of_link(&link);
            assert_eq!(student.outcome(&link), Outcome::NotMet);
            assert_eq!(student.send(request), None, "{permit}, {subject:?}");
            assert!(student.run.is_edited && student.now() >= teacher.now());
            student.wait(3);
            let is_met = student.outcome(&link) == Outcome::Met;
            assert_eq!(is_met, goal != UNREACHED, "{permit}, {subject:?}");
        }
    }
}

#[test]
fn a_shorter_timeout_speeds_up_a_failover_and_keeps_the_start() {
    let mut teacher = Page::open(RunSource::Subject(Subject::Elections));
    teacher.take(Request::Explore);
    teacher.take(act(Action::Crash { node: N1 }));
    let draft = teacher.draft(("failover_s", "300 ms"), "Change Raft's timeouts", 5);
    teacher.take(Request::SetExercise(draft));
    let link = teacher.link();
    let mut student = Page::of_link(&link);
    student.take(enter("Election timeout", "200"));
    assert_eq!(student.now(), teacher.now());
    assert_eq!(student.outcome(&link), Outcome::Met);

    // The chapter's timers get their lengths back with the first timeout, also after a reload.
    let mut student = Page::of_link(&student.link());
    student.take(enter("Election timeout", "350"));
    assert_eq!(student.scenario(), teacher.scenario());
}

#[test]
fn an_exercise_keeps_the_later_steps_of_its_chapter_or_is_refused_as_solved() {
    let mut teacher = Page::open(RunSource::Subject(Subject::Scaling));
    let mut draft = teacher.draft(("overload_s", "20 s"), "Change the time to boot", 30);
    let refusal = teacher.send(Request::SetExercise(draft.clone())).unwrap();
    assert!(refusal.detail.contains("nothing to do"), "{refusal:?}");
    assert_eq!(teacher.run.exercise, None);

    draft.keeps_later_actions = true;
    teacher.take(Request::SetExercise(draft));
    let actions = teacher.scenario().actions;
    let spikes = actions.iter().filter(|it| it.action.kind() == "spike");
    assert_eq!(spikes.count(), 1);
    assert_eq!(teacher.outcome(&teacher.link()), Outcome::NotMet);
}
