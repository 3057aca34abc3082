//! Plays every lesson through the engine, as the page does, and checks its text against the run.

mod facts;

use quorate::Micros;
use quorate_sim::Action;

use super::lesson::Lesson;
use super::script::N2;
use super::{all, chapter};
use crate::protocol::lessons::Outlook;
use crate::protocol::{Cadence, Link, Reply, Request, RunSource};
use crate::run::Engine;
use crate::subject::Subject;

use facts::{Fact, Facts};

/// A stand-in for the page.
struct Reader {
    engine: Engine,
    wall_ms: f64,
}

impl Reader {
    fn through(source: RunSource) -> Self {
        let mut reader = Self {
            engine: Engine::default(),
            wall_ms: 0.0,
        };
        reader.ask(Request::Open(source));
        reader
    }

    fn of(subject: Subject, lesson: &Lesson) -> Self {
        let mut reader = Self::through(RunSource::Lesson(lesson.slug.into()));
        reader.ask(Request::SetSubject(subject));
        reader
    }

    /// Sends a request, and waits until the run stands still.
    fn ask(&mut self, request: Request) {
        let moves = |reply: Reply| reply.running || reply.seeking.is_some();
        let mut reply = self.engine.answer(request, &|| 0.0);
        while moves(reply) {
            self.wall_ms += 70.0;
            let (cadence, wall_ms) = (Cadence::Frame, self.wall_ms);
            reply = self
                .engine
                .answer(Request::Turn { cadence, wall_ms }, &|| 0.0);
        }
    }

    fn now(&self) -> Micros {
        self.engine.driver.lab().now()
    }

    fn outlook(&self) -> Outlook {
        let open = self.engine.run.course.open.as_ref();
        open.expect("a lesson is open").outlook.clone()
    }

    /// Performs the task, if there is one, and returns the key moment.
    fn do_task(&mut self) -> Micros {
        if let Outlook::Task { action, .. } = self.outlook() {
            self.ask(Request::Act(action));
        }
        match self.outlook() {
            Outlook::KeyMoment(at) => at,
            other => panic!("{}: {other:?}", self.engine.run.name),
        }
    }

    fn facts(&mut self, lesson: &Lesson) -> Facts {
        let picture = self.engine.picture();
        facts::of(lesson.slug, &picture, self.engine.driver.lab())
    }
}

fn false_ones(facts: &[Fact]) -> Vec<&'static str> {
    let wrong = facts.iter().filter(|(_, holds)| !holds);
    wrong.map(|(phrase, _)| *phrase).collect()
}

/// Checks that `text` has every phrase of `facts`, and no number or node name outside them.
fn assert_covered(text: &str, facts: &[Fact]) {
    assert!(!facts.is_empty(), "nothing is checked in {text:?}");
    let mut rest = text.to_owned();
    for (phrase, _) in facts {
        assert!(rest.contains(phrase), "{phrase:?} is not in {rest:?}");
        rest = rest.replacen(phrase, "…", 1);
    }
    let has_number = rest.contains(|letter: char| letter.is_ascii_digit());
    assert!(!has_number, "a number is unchecked in {rest:?}");
}

fn assert_teaches(subject: Subject, lesson: &Lesson, delay: Micros) {
    let slug = lesson.slug;
    let mut reader = Reader::of(subject, lesson);
    assert_eq!(reader.now(), lesson.opens, "{slug} opens paused");
    let Facts { given, shown } = reader.facts(lesson);
    assert_eq!(false_ones(&given), [""; 0], "{slug}: the question");
    assert_covered(lesson.question, &given);
    let verdict = format!("{}. {}", lesson.answers[lesson.right], lesson.reason);
    assert_covered(&verdict, &shown);

    reader.ask(Request::Seek(lesson.opens + delay));
    let key_moment = reader.do_task();
    let patience = lesson.speed().simulated(Micros::from_secs(10));
    assert!(key_moment <= reader.now() + patience, "{slug} is too slow");
    while reader.now() + lesson.step() < key_moment {
        let shown = reader.facts(lesson).shown;
        assert_ne!(false_ones(&shown), [""; 0], "{slug} stops too late");
        reader.ask(Request::Seek(reader.now() + lesson.step()));
    }
    reader.ask(Request::Run);
    assert_eq!(reader.now(), key_moment, "{slug} stops by itself");
    let shown = reader.facts(lesson).shown;
    assert_eq!(false_ones(&shown), [""; 0], "{slug}: the verdict");
    assert!(!reader.engine.driver.lab().world().is_violated());
}

/// A reader may let the run move on before performing the task.
fn assert_chapter_teaches(subject: Subject) {
    for lesson in chapter(subject) {
        assert_teaches(subject, lesson, Micros::ZERO);
        for millis in lesson.task.iter().flat_map(|_| [330, 1_270, 4_810]) {
            assert_teaches(subject, lesson, Micros::from_millis(millis));
        }
    }
}

#[test]
fn the_lessons_on_merges_show_what_they_claim() {
    assert_chapter_teaches(Subject::Merges);
}

#[test]
fn the_lessons_on_tombstones_show_what_they_claim() {
    assert_chapter_teaches(Subject::Tombstones);
}

#[test]
fn the_lessons_on_elections_show_what_they_claim() {
    assert_chapter_teaches(Subject::Elections);
}

#[test]
fn the_lessons_on_scaling_show_what_they_claim() {
    assert_chapter_teaches(Subject::Scaling);
}

#[test]
fn a_link_restores_the_lesson_and_its_key_moment() {
    for (subject, lesson) in all() {
        let mut reader = Reader::of(subject, lesson);
        reader.do_task();
        let reloaded = Reader::through(RunSource::Link(Link {
            scenario: reader.engine.run.address.clone(),
            at: Some(reader.now()),
            speed: None,
            rule: None,
            load: None,
            interventions: None,
        }));
        assert_eq!(reloaded.engine.run.course, reader.engine.run.course);
    }
}

#[test]
fn another_action_takes_a_lesson_off_course_until_it_is_undone() {
    let crash = || Request::Act(Action::Crash { node: N2 });
    for (subject, lesson) in all() {
        let mut reader = Reader::of(subject, lesson);
        let before = reader.outlook();
        reader.ask(crash());
        assert_eq!(reader.outlook(), Outlook::OffCourse, "{}", lesson.slug);
        reader.ask(Request::Undo);
        assert_eq!(reader.outlook(), before, "{}", lesson.slug);

        // After the key moment, the reader is free to experiment.
        reader.ask(Request::Seek(lesson.opens));
        let key_moment = reader.do_task();
        reader.ask(Request::Run);
        reader.ask(crash());
        assert_eq!(reader.outlook(), Outlook::KeyMoment(key_moment));

        reader.ask(Request::Open(RunSource::Seed(7)));
        assert_eq!(reader.outlook(), Outlook::OffCourse, "{}", lesson.slug);
    }
}

#[test]
fn a_task_that_comes_too_late_takes_a_lesson_off_course() {
    let mut reader = Reader::through(RunSource::Lesson("order-survives".into()));
    reader.ask(Request::Seek(Micros::from_secs(70)));
    let Outlook::Task { action, .. } = reader.outlook() else {
        panic!("the task is still open");
    };
    reader.ask(Request::Act(action));
    assert_eq!(reader.outlook(), Outlook::OffCourse);
}

#[test]
fn another_scenario_with_the_same_name_is_not_a_lesson() {
    for (_, lesson) in all() {
        assert!(lesson.is_played_by(&lesson.scenario()));
        assert!(!lesson.is_played_by(&quorate_sim::Scenario::quiet(lesson.title, 3)));
    }
}
