//! Sets an exercise in each subject as a teacher would, solves it from its link, and grades the answer's link.

use quorate_base::{Micros, NodeId};
use quorate_sim::exercise::{Answer, Grade, Outcome};
use quorate_sim::{Action, Scenario};

use crate::lab::notice::Notice;
use crate::lab::protocol::builder::{Intent, Submission};
use crate::lab::protocol::exercise::{Draft, DraftCondition, KINDS, PERMITS};
use crate::lab::protocol::link::seconds;
use crate::lab::protocol::scaling::{Setting, Tuning};
use crate::lab::protocol::stage::{Gesture, POLICIES};
use crate::lab::protocol::{Link, Origin, Request, RunSource};
use crate::lab::scenarios::policies::tuning_of;
use crate::lab::visits::{Visit, act};
use crate::shared::subject::Subject;

fn draft(kind: &'static str, value: &str, labels: &[&str]) -> Draft {
    let position = |label: &&str| PERMITS.iter().position(|(it, _)| it == label).unwrap();
    Draft {
        text: "Solve it.".into(),
        conditions: vec![DraftCondition {
            kind,
            value: value.into(),
            nodes: String::new(),
        }],
        permits: labels.iter().map(position).collect(),
        until: "400".into(),
        keeps_later_actions: false,
    }
}

fn link_of(visit: &Visit) -> String {
    let Link {
        scenario, bookmark, ..
    } = visit.link();
    format!(
        "{scenario}&t={}{}",
        seconds(bookmark.at.unwrap()),
        bookmark.view
    )
}

fn opening(link: &str) -> Visit {
    let mut visit = Visit::of(Subject::Merges);
    visit.open(RunSource::Link(Link::parse(link)));
    visit
}

/// Sets the exercise at a pause of a chapter, and returns its link.
fn set(chapter: (&'static str, usize), draft: Draft) -> String {
    let mut teacher = Visit::of(Subject::Merges);
    teacher.open(RunSource::Chapter(chapter));
    let notice = submit(&mut teacher, draft);
    assert!(!notice.is_refusal(), "{notice:?}");
    teacher.arrive();
    link_of(&teacher)
}

/// Submits the form, and waits for the engine's answer.
fn submit(teacher: &mut Visit, draft: Draft) -> Notice {
    let mut reply = teacher.ask(Request::SetExercise(draft));
    loop {
        if let Some(notice) = reply.notice {
            return notice;
        }
        assert!(reply.seeking.is_some());
        reply = teacher.frame();
    }
}

fn scenario(visit: &Visit) -> Scenario {
    visit.engine.driver.lab().scenario().clone()
}

/// The grade on the card. It must be the one that the teacher gets for the link.
#[track_caller]
fn grade(exercise: &str, student: &mut Visit) -> Grade {
    student.arrive();
    let shown = student.engine.picture().standing.unwrap().grade;
    let exercise = Answer::parse(exercise).unwrap().exercise().unwrap();
    let answer = Answer::parse(&link_of(student)).unwrap();
    let grading = exercise.grading(answer.scenario, answer.moment, None);
    assert_eq!(grading.unwrap().finish(), shown);
    shown
}

fn cooldown(seconds: u64) -> Request {
    let tuning = Tuning {
        setting: Some(Setting::Cooldown(Micros::from_secs(seconds))),
        startup: Micros::from_secs(20),
    };
    Request::Tune {
        tuning,
        is_dragging: false,
    }
}

#[test]
fn an_exercise_of_each_subject_is_solved_from_its_link_and_starts_over_after_a_reload() {
    let (n1, n3, element) = (NodeId(1), NodeId(3), "milk".to_owned());
    let online = Request::Gesture(Gesture::SetOnline {
        node: n3,
        is_online: true,
    });
    let mut pruning = draft(
        "tombstones_at_most",
        "0",
        &["Prune anyway", "Partition, go offline and heal"],
    );
    // After a minute, the tombstone is pruned by its age.
    pruning.until = "50".into();
    for (chapter, draft, solution) in [
        (
            ("merges", 0),
            draft("lacks", "milk", &["Remove"]),
            vec![act(Action::Remove { node: n1, element })],
        ),
        (
            ("tombstones", 2),
            pruning,
            vec![online, Request::Gesture(Gesture::PruneAll)],
        ),
        (
            ("elections", 1),
            draft("leader", "n3", &["Transfer leadership"]),
            vec![act(Action::Transfer { node: n3 })],
        ),
        (
            ("spike", 5),
            draft("overload_s", "69 s", &["Move the policy's slider"]),
            vec![cooldown(25)],
        ),
    ] {
        let link = set(chapter, draft);
        let mut student = opening(&link);
        assert_eq!(
            grade(&link, &mut student).outcome,
            Outcome::NotMet,
            "{chapter:?}"
        );
        assert!(student.engine.picture().story.is_none());
        for request in solution {
            student.ask(request);
            student.arrive();
            student.skip(1_500);
        }
        let solved = grade(&link, &mut student);
        assert_eq!(solved.outcome, Outcome::Met, "{chapter:?}: {solved:?}");

        let mut reloaded = opening(&link_of(&student));
        assert_eq!(grade(&link, &mut reloaded), solved);
        reloaded.open(RunSource::Start);
        assert_eq!(link_of(&reloaded), link);
    }
}

#[test]
fn an_exercise_refuses_every_other_change_until_it_is_left() {
    let link = set(
        ("spike", 3),
        draft(
            "fleet_at_least",
            "20",
            &["Restart", "Change Raft's timeouts"],
        ),
    );
    let mut student = opening(&link);
    let build = |label, text: &str| {
        let (entries, intent) = (vec![(label, text.to_owned())], Intent::Run);
        Request::Build(Submission { entries, intent })
    };
    let (before, crash) = (scenario(&student), act(Action::Crash { node: NodeId(1) }));
    for request in [
        crash.clone(),
        cooldown(5),
        build("Message loss", "2"),
        Request::Gesture(Gesture::Spike),
        Request::Open(RunSource::Seed(9)),
        Request::Open(RunSource::Policy("hpa".into())),
    ] {
        let notice = student.ask(request.clone()).notice;
        student.watch(Request::Visit(student.now()));
        assert!(
            notice.as_ref().is_some_and(Notice::is_refusal),
            "{request:?}"
        );
        assert_eq!(scenario(&student), before);
    }
    student.ask(build("Election timeout", "900"));
    assert_eq!(
        scenario(&student).raft.election_timeout,
        Micros::from_millis(900)
    );
    student.ask(Request::Open(RunSource::WithoutGoal));
    student.arrive();
    assert_eq!(student.ask(crash).run.unwrap().exercise, None);
}

#[test]
fn every_policy_and_its_slider_can_be_allowed() {
    for (kind, ..) in POLICIES {
        let link = set(
            ("spike", 1),
            draft("fleet_at_least", "20", &["Choose the policy"]),
        );
        let mut visit = opening(&link);
        visit.open(RunSource::Policy(kind.into()));
        assert_eq!(scenario(&visit).autoscale.strategy().kind(), kind);

        visit.watch(Request::SetExercise(draft(
            "fleet_at_least",
            "20",
            &["Move the policy's slider"],
        )));
        let mut tuning = tuning_of(&scenario(&visit));
        tuning.setting = match tuning.setting {
            Some(Setting::Cooldown(_)) => Some(Setting::Cooldown(Micros::ZERO)),
            _ => Some(Setting::Target(45)),
        };
        visit.watch(Request::Tune {
            tuning,
            is_dragging: false,
        });
        assert_eq!(tuning_of(&scenario(&visit)), tuning, "{kind}");
    }
}

#[test]
fn the_form_takes_each_example_and_permit_and_explains_a_mistake() {
    for (kind, (label, _)) in KINDS.into_iter().zip(PERMITS) {
        // A second condition that never holds keeps waiting from solving the exercise.
        let mut example = draft(kind.key, kind.example, &[label]);
        example
            .conditions
            .extend(draft("lost", "Z", &[]).conditions);
        example.until = "5".into();
        set(("elections", 1), example);
    }
    let mut teacher = Visit::of(Subject::Elections);
    for (draft, expected) in [
        (
            draft("leader", "n9", &["Crash"]),
            "Condition 1: there is no n9: nodes are n1 to n5.",
        ),
        (
            draft("failover_s", "500", &["Crash"]),
            "Condition 1: add a unit, as in “500 s” or “500 ms”.",
        ),
        (
            draft("failover_s", "soon", &["Crash"]),
            "Condition 1: enter a value such as “1.5 s”.",
        ),
        (
            draft("leader", "n2", &[]),
            "Choose at least one thing that a student may do.",
        ),
    ] {
        let reply = teacher.ask(Request::SetExercise(draft));
        assert_eq!(
            (reply.notice.unwrap().detail.as_str(), reply.run),
            (expected, None)
        );
    }
}

#[test]
fn no_headline_compares_a_part_of_a_run_that_is_judged_as_a_whole() {
    let limit = draft("overload_s", "69 s", &["Move the policy's slider"]);
    let mut student = opening(&set(("spike", 1), limit));
    student.ask(Request::SetSubject(Subject::Scaling));
    student.arrive();
    student.ask(cooldown(15));
    student.arrive();
    assert!(student.engine.picture().stage.fleet.before.is_some());
    assert!(!student.headline().starts_with("With a cooldown"));
}

#[test]
fn a_link_with_an_injected_bug_or_a_forged_action_is_rejected() {
    let link = set(("elections", 1), draft("leader", "n2", &["Crash"]));
    let (exercise, _) = link.split_once('&').unwrap();
    let mut forged = Scenario::from_fragment(exercise).unwrap();
    forged.actions.clear();
    let mut links = vec![format!("{}&t=2&exercise={exercise}", forged.to_fragment())];
    links.extend(cfg!(feature = "mutants").then(|| format!("{link}&rule=vote_is_durable")));
    for answer in links {
        let mut student = opening(&answer);
        assert_eq!(
            student.engine.picture().standing.unwrap().grade.outcome,
            Outcome::Rejected
        );
        student.open(RunSource::Start);
        assert_eq!(grade(&link, &mut student).outcome, Outcome::NotMet);
    }
}

#[test]
fn starting_over_keeps_own_settings_and_the_moment_of_a_captioned_link() {
    let mut visit = Visit::of(Subject::Elections);
    for source in [
        RunSource::Chapter(("spike", 2)),
        RunSource::Nodes(9),
        RunSource::Default,
    ] {
        assert_eq!(
            visit.ask(Request::Open(source)).run.unwrap().origin,
            Origin::Stock
        );
    }
    assert_eq!(
        visit
            .ask(Request::Open(RunSource::Seed(7)))
            .run
            .unwrap()
            .origin,
        Origin::Own
    );
    let (built, crash) = (scenario(&visit), |node| {
        act(Action::Crash { node: NodeId(node) })
    });
    visit.skip(2_000);
    visit.ask(crash(1));
    visit.skip(1_000);
    let (shared, link) = (scenario(&visit), link_of(&visit));
    visit.ask(Request::Open(RunSource::Start));
    assert_eq!(scenario(&visit), built);

    let mut reader = opening(&format!("{link}&say=Look"));
    reader.ask(crash(2));
    reader.open(RunSource::Start);
    assert_eq!((scenario(&reader), link_of(&reader)), (shared, link));
}
