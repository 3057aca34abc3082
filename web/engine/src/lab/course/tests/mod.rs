//! Plays every chapter through the engine, as the page does, and checks its text against the run, with many seeds.

mod facts;
mod turns;

use std::fmt::Write as _;

use quorate_base::Micros;
use quorate_sim::writes::letter;
use quorate_sim::{Action, FlightKind, Mutant, Safety, Scenario};
use quorate_testing::sweep;

use crate::lab::driver::Mode;
use crate::lab::protocol::stage::Gesture;
use crate::lab::protocol::stories::Phase;
use crate::lab::protocol::{Cadence, Picture, Request, RunSource};
use crate::lab::scenarios::chapters::chapter::{Chapter, Place, Step};
use crate::lab::scenarios::chapters::script::{MILK, N1, N2, N3, add, remove};
use crate::lab::scenarios::chapters::{all, chapters};
use crate::lab::visits::{Visit, assert_fits};
use crate::shared::subject::Subject;

fn open(chapter: &Chapter, done: usize) -> Visit {
    let mut visit = Visit::of(Subject::Merges);
    visit.open(RunSource::Chapter((chapter.slug, done)));
    // The other scaling policies catch up.
    visit.frame();
    visit
}

/// Opens a chapter with the seed that comes `offset` after its own.
fn open_reseeded(chapter: &Chapter, done: usize, offset: u64) -> Visit {
    let mut visit = open(chapter, done);
    let now = visit.now();
    visit.open(RunSource::Seed((chapter.script)().seed + offset));
    visit.watch(Request::Visit(now));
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
    } else if story.is_about("race.kpa") {
        let scores = || picture.stage.fleet.scores.iter();
        let least = scores().min_by_key(|it| it.node_seconds)?.policy;
        let most = scores().max_by_key(|it| it.node_seconds)?.policy;
        Some(format!("{least} costs least, {most} most"))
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
    let expected = include_str!("pauses.txt").lines();
    let expected: Vec<_> = expected.filter(|line| !line.starts_with('#')).collect();
    sweep(40, |offset| {
        let transcript = transcript(offset);
        assert_eq!(transcript.lines().count(), expected.len(), "\n{transcript}");
        for (line, pattern) in transcript.lines().zip(&expected) {
            assert!(matches(line, pattern), "{pattern}\n\n{transcript}");
        }
    });
}

/// Whether a line is this pattern, in which a star stands for any text.
fn matches(line: &str, pattern: &str) -> bool {
    let Some((start, rest)) = pattern.split_once('*') else {
        return line == pattern;
    };
    line.strip_prefix(start).is_some_and(|line| {
        let mut tails = (0..=line.len()).filter_map(|skipped| line.get(skipped..));
        tails.any(|tail| matches(tail, rest))
    })
}

/// What the stage shows at each pause of the course.
fn transcript(offset: u64) -> String {
    let mut transcript = String::new();
    for (subject, chapter) in all() {
        let mut visit = open_reseeded(chapter, 0, offset);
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
            let mut rewound = open_reseeded(chapter, done, offset);
            let rewound = stage(subject, &rewound.engine.picture());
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
    transcript
}

#[test]
fn the_further_chapters_show_what_they_claim() {
    let further = Subject::ALL.iter().flat_map(|it| &chapters(*it)[1..]);
    // The scores of the race are in `pauses.txt`.
    for chapter in further.filter(|it| !it.compares_policies) {
        sweep(60, |offset| check_facts(chapter, offset));
    }
}

fn check_facts(chapter: &Chapter, offset: u64) {
    let mut visit = open_reseeded(chapter, chapter.asked_after, offset);
    assert_eq!(place(&mut visit), (chapter.asked_after, Phase::Waiting));
    let facts = |visit: &mut Visit| facts::of(chapter.slug, visit.engine.driver.lab());
    let before = facts(&mut visit);
    assert!(
        before.shown.iter().any(|(_, holds)| !holds),
        "{} shows its answer",
        chapter.slug
    );
    visit.ask(Request::SetSpeed(crate::shared::speed::Speed::FASTEST));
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
        assert!(holds && text.contains(phrase), "{}: {phrase}", chapter.slug);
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
            let Place { done, phase, .. } = visit.engine.course().place().unwrap();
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
        for (done, Step { task, .. }) in chapter.steps.iter().enumerate() {
            let mut visit = open(chapter, done);
            let link = visit.link();
            let crash = Action::Crash { node: N2 };
            assert_ne!(task.action(), Some(crash.clone()));
            visit.ask(crate::lab::visits::act(crash));
            visit.frame();
            assert_eq!(place(&mut visit), (done, Phase::Aside), "{}", chapter.slug);
            visit.watch(Request::Undo);
            assert_eq!(
                place(&mut visit),
                (done, Phase::Waiting),
                "{}",
                chapter.slug
            );
            let mut fleet = visit.engine.run.fleet;
            fleet.capacity += 1;
            visit.open(RunSource::Fleet(fleet));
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
fn a_released_link_with_another_script_keeps_its_run_and_offers_its_chapter() {
    let mut visit = Visit::of(Subject::Elections);
    let mut scenario = Scenario::quiet("A split vote", 4);
    scenario.seed = 257;
    assert!(visit.engine.open(scenario.clone(), Mutant::NONE));
    let story = visit.skip(505).story.unwrap();
    assert_eq!(
        (story.listing.slug, story.phase),
        ("split-vote", Phase::Aside)
    );
    assert_eq!(*visit.engine.driver.lab().scenario(), scenario);
}

#[test]
fn the_link_of_a_removed_chapter_replays_without_a_story() {
    for name in ["no-majority", "Too few voters"] {
        let mut visit = Visit::of(Subject::Elections);
        let mut scenario = crate::lab::scenarios::chapters::script::cluster(
            5,
            vec![(1_500, Action::Crash { node: N2 })],
        );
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
    sweep(20, |offset| {
        let mut visit = open_reseeded(chapter, 4, offset);
        let reply = visit.ask(Request::SetDecision(Some(Micros::from_secs(105))));
        let decision = reply.picture.unwrap().decision.unwrap();
        let change = decision.what_would_change_it;
        assert!(
            change.starts_with("This check came 21 ms too early"),
            "{change}"
        );
    });
    assert!(chapter.pause(4).text.contains("ended 21 ms after a check"));
}
