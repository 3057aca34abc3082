//! Plays every chapter through the engine, as the page does, and checks its text against the run.

mod facts;
mod turns;

use std::fmt::Write as _;

use quorate::Micros;
use quorate_sim::writes::letter;
use quorate_sim::{Action, FlightKind, Mutant, Safety};

use super::chapter::Chapter;
use super::script::{MILK, N1, N2, N3, add, remove};
use super::{all, chapters};
use crate::protocol::stage::Gesture;
use crate::protocol::stories::Phase;
use crate::protocol::{Cadence, Picture, Request, RunSource};
use crate::run::driver::Mode;
use crate::run::visits::{Visit, assert_fits};
use crate::subject::Subject;

fn open(chapter: &Chapter, done: usize) -> Visit {
    let mut visit = Visit::of(Subject::Merges);
    visit.open(RunSource::Chapter((chapter.slug, done)));
    // The other scaling policies catch up.
    visit.frame();
    visit
}

fn place(visit: &mut Visit) -> (usize, Phase) {
    let story = visit.engine.picture().story.unwrap();
    (story.done, story.phase)
}

/// What the stage shows, in the notation of `pauses.txt`.
fn stage(subject: Subject, picture: &Picture) -> String {
    let snapshot = &picture.snapshot;
    let mut parts: Vec<Vec<String>> = Vec::new();
    for (replica, note) in snapshot.sets.replicas.iter().zip(&picture.stage.replicas) {
        let elements = replica.elements.iter().map(|it| ("", &it.name, it.dots[0]));
        let tombstones = note.tombstones.iter().map(|(it, _)| ("~", &it.0, it.1));
        let word = |(sign, name, add)| format!("{sign}{name}@{add}");
        parts.push(elements.chain(tombstones).map(word).collect());
    }
    if let Some(report) = &picture.tombstones {
        let [mut words, tombstones] = [&picture.classic, &report.classic_tombstones]
            .map(|all| all.iter().find(|it| it.0 == N1).unwrap().1.clone());
        words.extend(tombstones.iter().take(3).map(|it| format!("~{it}")));
        parts.push(words);
    }
    if picture.story.as_ref().unwrap().is_about("merge") {
        let tables = picture
            .merge
            .iter()
            .flat_map(|it| [&it.ours].into_iter().chain(&it.classic));
        let rows = tables.flat_map(|it| &it.rows);
        parts.extend(rows.map(|row| row.iter().map(|it| format!("{:?}", it.knowledge)).collect()));
    }
    for row in snapshot
        .log
        .rows
        .iter()
        .filter(|_| subject == Subject::Elections)
    {
        let mut words = vec![row.role.map_or("Down".into(), |role| format!("{role:?}"))];
        for cell in &row.cells {
            let write = picture
                .stage
                .log
                .written
                .iter()
                .position(|it| *it == (cell.index, cell.term));
            let name = write.map_or(cell.term.to_string(), |it| letter(it as u64 + 1).into());
            words.push(
                name + if cell.safety == Safety::Committed {
                    ""
                } else {
                    "?"
                },
            );
        }
        parts.push(words);
    }
    for it in &picture.stage.fleet.scores {
        let (_, ready) = it.ready.last().unwrap();
        parts.push(vec![format!(
            "{} {ready} {}s {}",
            it.policy, it.overloaded_seconds, it.node_seconds
        )]);
    }
    let waits = picture.stage.fleet.waits.iter().skip(1);
    parts.extend(waits.map(|(at, wait)| vec![format!("{}{wait}", at.as_secs())]));
    let parts = parts.iter().map(|words| words.join(" "));
    parts.chain(card(picture)).collect::<Vec<_>>().join(" | ")
}

/// The ballot, the decision or the costs, if the pause is about them.
fn card(picture: &Picture) -> Option<String> {
    let story = picture.story.as_ref()?;
    if story.is_about("ballot") {
        let answers: Vec<_> = picture
            .ballot
            .as_ref()?
            .rows
            .iter()
            .map(|it| it.answer)
            .collect();
        let votes = picture
            .snapshot
            .flights
            .iter()
            .filter(|it| it.kind == FlightKind::Vote);
        Some(format!("{answers:?}, {} in flight", votes.count()))
    } else if story.is_about("decision") {
        let it = &picture.decision.as_ref()?.columns;
        let refusal = it
            .limits
            .iter()
            .find(|it| it.1)
            .map_or("allowed", |it| &it.0);
        Some(format!(
            "{}, wants {}, {refusal}, {}",
            it.gauge.as_ref()?.value,
            it.wanted,
            it.order
        ))
    } else {
        let it = picture.tombstones.as_ref()?.samples.last()?;
        story
            .is_about("cost")
            .then(|| format!("{} of {}", it.ours.tombstones, it.never_pruned.tombstones))
    }
}

/// If the kernel changes what a pause shows, read that pause's text again before you update the file.
#[test]
fn every_pause_shows_the_state_that_its_text_was_written_for() {
    let mut transcript = String::new();
    for (subject, chapter) in all() {
        let mut visit = open(chapter, 0);
        for done in 0..=chapter.steps.len() {
            if done > 0 {
                let frames = visit.watch(Request::Continue).len();
                assert!(
                    frames < 750,
                    "{} {done} takes {frames} frames",
                    chapter.slug
                );
            }
            assert_eq!(visit.headline(), chapter.pause(done).headline);
            assert_fits(&visit.headline());
            let shown = stage(subject, &visit.engine.picture());
            let rewound = stage(subject, &open(chapter, done).engine.picture());
            assert_eq!(rewound, shown, "{} {done}", chapter.slug);
            writeln!(
                transcript,
                "{}",
                format!("{} {done}: {shown}", chapter.slug).trim_end()
            )
            .unwrap();
        }
        assert!(!visit.engine.driver.lab().world().is_violated());
    }
    let expected = include_str!("pauses.txt")
        .lines()
        .filter(|line| !line.starts_with('#'));
    assert!(transcript.lines().eq(expected), "\n{transcript}");
}

/// Links of earlier releases have a title for their name, and open at the question.
#[test]
fn the_further_chapters_show_what_they_claim_also_from_an_old_link() {
    let further = Subject::ALL.iter().flat_map(|it| &chapters(*it)[1..]);
    // The scores of the race are in `pauses.txt`.
    let further = further.filter(|it| !it.compares_policies);
    for chapter in further {
        let mut visit = open(chapter, 0);
        let mut scenario = chapter.run(chapter.asked_after);
        let released = super::released::NAMES
            .iter()
            .find(|it| it.1 == chapter.slug);
        scenario.name = released.map_or(chapter.slug, |it| it.0).into();
        assert!(visit.engine.open(scenario, Mutant::NONE));
        visit.watch(Request::Visit(chapter.time(chapter.asked_after)));
        assert_eq!(place(&mut visit), (chapter.asked_after, Phase::Waiting));
        let facts = |visit: &mut Visit| facts::of(chapter.slug, visit.engine.driver.lab());
        let before = facts(&mut visit);
        assert!(
            before.shown.iter().any(|(_, holds)| !holds),
            "{} shows its answer",
            chapter.slug
        );
        visit.ask(Request::SetSpeed(crate::speed::Speed::FASTEST));
        // The answer of a longer chapter takes several steps.
        let last = if chapter.answered_after > chapter.asked_after + 1 {
            chapter.steps.len()
        } else {
            chapter.answered_after
        };
        for _ in chapter.asked_after..last {
            visit.watch(Request::Continue);
        }
        let pauses = (0..=chapter.steps.len()).map(|done| chapter.pause(done));
        let text = pauses
            .flat_map(|it| [it.headline, it.text])
            .collect::<String>()
            + chapter.answers[chapter.right];
        for (phrase, holds) in before.given.into_iter().chain(facts(&mut visit).shown) {
            assert!(holds && text.contains(phrase), "{phrase}");
        }
    }
}

#[test]
fn every_story_pauses_at_the_same_events_if_each_turn_has_time_for_one() {
    let wall = std::cell::Cell::new(0.0);
    let clock = || wall.replace(wall.get() + 100.0);
    for (_, chapter) in all() {
        let (mut slow, mut fast) = (open(chapter, 0), open(chapter, 0));
        slow.engine.driver.chunk = 1;
        for done in 1..=chapter.steps.len() {
            fast.watch(Request::Continue);
            slow.ask(Request::Continue);
            while slow.engine.driver.mode() == Mode::Running {
                slow.engine.turn(Cadence::Frame, clock(), &clock);
                assert!(slow.now() <= chapter.time(done), "{}", chapter.slug);
            }
            let end = |it: &mut Visit| (it.headline(), it.engine.driver.lab().digest());
            assert_eq!(end(&mut slow), end(&mut fast));
        }
    }
}

#[test]
fn play_alone_tells_a_whole_story_and_leaves_time_to_read() {
    for subject in Subject::ALL {
        let chapter = &chapters(subject)[0];
        let mut visit = Visit::of(subject);
        let mut frames = vec![0; chapter.steps.len()];
        visit.ask(Request::ToggleRunning);
        while visit.frame().running {
            let (_, done, phase) = visit.engine.place().unwrap();
            frames[done] += u32::from(phase == Phase::Waiting);
        }
        assert_eq!(place(&mut visit), (chapter.steps.len(), Phase::Ended));
        assert!(frames[1..].iter().all(|it| *it > 50), "{frames:?}");
    }
}

#[test]
fn a_story_follows_the_stage_even_if_the_reader_hurries() {
    let mut visit = Visit::of(Subject::Merges);
    let switch = |is_online| Gesture::SetOnline {
        node: N3,
        is_online,
    };
    for gesture in [
        switch(false),
        Gesture::Act(add(N3, MILK)),
        Gesture::Act(remove(N1, MILK)),
    ] {
        visit.ask(Request::Gesture(gesture));
    }
    visit.gesture(switch(true));
    assert_eq!(place(&mut visit), (4, Phase::Waiting));

    let mut visit = Visit::of(Subject::Scaling);
    visit.open(RunSource::Chapter(("race", 0)));
    visit.gesture(Gesture::Spike);
    visit.open(RunSource::Policy("hpa".into()));
    assert_eq!(place(&mut visit), (1, Phase::Waiting));
}

#[test]
fn a_story_steps_aside_for_anything_else_and_returns_after_an_undo_or_from_a_link() {
    for (_, chapter) in all() {
        for (done, (_, task, _)) in chapter.steps.iter().enumerate() {
            let mut visit = open(chapter, done);
            let link = visit.link();
            let crash = Action::Crash { node: N2 };
            assert_ne!(task.action(), Some(crash.clone()));
            visit.ask(crate::run::visits::act(crash));
            visit.frame();
            assert_eq!(place(&mut visit), (done, Phase::Aside), "{}", chapter.slug);
            visit.watch(Request::Undo);
            assert_eq!(
                place(&mut visit),
                (done, Phase::Waiting),
                "{}",
                chapter.slug
            );
            visit.open(RunSource::Seed(7));
            visit.watch(Request::Visit(chapter.time(0) + Micros(1)));
            assert_eq!(place(&mut visit), (0, Phase::Aside), "{}", chapter.slug);
            visit.open(RunSource::Link(link));
            assert_eq!(
                place(&mut visit),
                (done, Phase::Waiting),
                "{}",
                chapter.slug
            );
        }
    }
}

#[test]
fn after_a_rewind_the_story_stops_at_each_pause_again() {
    let chapter = &chapters(Subject::Merges)[0];
    let mut visit = open(chapter, 4);
    visit.watch(Request::Visit(chapter.time(1) + Micros(1)));
    for done in 2..=4 {
        visit.watch(Request::Continue);
        assert_eq!(place(&mut visit), (done, Phase::Waiting));
    }
}

#[test]
fn continuing_after_a_rewind_keeps_the_readers_own_edits_as_the_other_branch() {
    let chapter = &chapters(Subject::Merges)[0];
    for has_edited in [false, true] {
        let mut visit = open(chapter, 4);
        if has_edited {
            visit.gesture(Gesture::Act(add(N2, "tea")));
        }
        visit.watch(Request::Visit(chapter.time(1) + Micros(1)));
        visit.watch(Request::Continue);
        assert_eq!(place(&mut visit), (2, Phase::Waiting));
        assert_eq!(visit.engine.other.is_some(), has_edited);
    }
}

#[test]
fn a_step_has_no_text_until_the_stage_has_reached_it() {
    let wall = std::cell::Cell::new(0.0);
    let clock = || wall.replace(wall.get() + 100.0);
    let mut visit = Visit::of(Subject::Scaling);
    let request = Request::Open(RunSource::Chapter(("spike", 3)));
    let picture = visit.engine.answer(request, &clock).picture.unwrap();
    assert_eq!(picture.snapshot.nodes.len(), 5);
    assert_eq!(picture.story.unwrap().text, "");
    assert!(picture.snapshot.status.starts_with("One moment"));
    visit.frame();
    assert!(visit.headline().starts_with("Eight nodes"));
}

#[test]
fn the_link_of_a_removed_chapter_replays_without_a_story() {
    for name in ["no-majority", "Too few voters"] {
        let mut visit = Visit::of(Subject::Elections);
        let mut scenario = super::script::cluster(5, vec![(1_500, Action::Crash { node: N2 })]);
        scenario.name = name.into();
        assert!(visit.engine.open(scenario, Mutant::NONE));
        let picture = visit.skip(2_000);
        assert_eq!(
            (picture.story, picture.snapshot.log.rows[1].role),
            (None, None)
        );
    }
}

#[test]
fn the_cooldown_misses_its_check_by_as_much_as_the_story_says() {
    let chapter = &chapters(Subject::Scaling)[0];
    let mut visit = open(chapter, 4);
    let reply = visit.ask(Request::SetDecision(Some(Micros::from_secs(105))));
    let change = reply
        .picture
        .unwrap()
        .decision
        .unwrap()
        .what_would_change_it;
    assert!(
        change.starts_with("This check came 18 ms too early"),
        "{change}"
    );
    assert!(chapter.pause(4).text.contains("ended 18 ms after a check"));
}
