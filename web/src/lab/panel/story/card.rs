//! The card of the open chapter: its steps, the narration, and buttons that stay in place.

use leptos::prelude::*;

use super::{Completed, catalogue, goal, parts};
use crate::lab::play_button::PlayButton;
use crate::lab::state::LabState;
use crate::protocol::stories::{Goal, Listing, Phase, StoryView};
use crate::protocol::{Direction, Request};
use crate::shared::url::{self, Entry};
use crate::tab::Tab;

/// A chapter, and the reader's answer to its question.
#[derive(Clone, Debug, Default, PartialEq)]
struct Reading {
    story: StoryView,
    guess: Option<usize>,
}

impl Reading {
    fn is_asking(&self) -> bool {
        let story = &self.story;
        story.phase == Phase::Waiting && story.done == story.asked_after && !story.is_seeking
    }

    /// Whether the reader has nothing left to do at this step. The main button works either way.
    fn is_ready_to_go_on(&self) -> bool {
        let has_met_goal = self.story.goal.iter().all(|it| matches!(it, Goal::Met(_)));
        has_met_goal && (!self.is_asking() || self.guess.is_some())
    }

    /// Judges the guess once the run has shown the answer.
    fn verdict(&self) -> Option<String> {
        let StoryView {
            done,
            answers,
            right,
            ..
        } = &self.story;
        let guess = self.guess?;
        if *done != self.story.answered_after || self.story.is_seeking {
            None
        } else if guess == *right {
            Some(format!("You were right: “{}”.", answers[guess]))
        } else {
            Some(format!(
                "You guessed “{}”. The answer is “{}”.",
                answers[guess], answers[*right]
            ))
        }
    }
}

/// The card. Without a chapter, it only offers the subject's story.
#[component]
pub fn Story() -> impl IntoView {
    let state = expect_context::<LabState>();
    let completed = expect_context::<Completed>();
    let reading = Memo::new(move |_| {
        let story = state.story.get().unwrap_or_default();
        let guess = state
            .guess
            .get()
            .filter(|guess| *guess < story.answers.len());
        Reading { story, guess }
    });
    let phase = Memo::new(move |_| reading.read().story.phase);
    let listing = Memo::new(move |_| reading.read().story.listing);
    let text = Memo::new(move |_| reading.read().story.text);
    let is_asking = Memo::new(move |_| reading.read().is_asking());
    Effect::new(move |_| {
        if matches!(phase.get(), Phase::Ended | Phase::Turn) {
            completed.insert(listing.get().slug);
        }
    });
    parts::keep_in_view(state);
    let is_finished = Memo::new(move |_| ends_course(state, &reading.read().story));
    view! {
        <section
            class="story"
            class:aside=move || phase.get() == Phase::Aside
            class:absent=move || state.story.read().is_none()
            aria-label="Story"
        >
            <style>{move || parts::highlights(&reading.read().story)}</style>
            <header>{catalogue::menu(listing)}</header>
            <div class="progress">
                <ol>{steps(state, reading)}</ol>
                <span class="play" hidden=move || phase.get() == Phase::Ended><PlayButton /></span>
            </div>
            <div class="narration" aria-live="polite">
                {move || reading.read().verdict().map(|verdict| view! { <p class="verdict">{verdict}</p> })}
                {move || narration(text.get())}
                <p hidden=move || phase.get() != Phase::Ended || is_finished.get()>
                    <a href=move || state.subject.get().guide()>"Read the guide"</a>
                </p>
                {move || is_finished.get().then(farewell)}
                {move || (phase.get() == Phase::Turn).then(|| goal::view(state))}
            </div>
            {move || is_asking.get().then(|| answers(state, &reading.read().story))}
            {actions(state, reading)}
        </section>
    }
}

fn ends_course(state: LabState, story: &StoryView) -> bool {
    story.phase == Phase::Ended
        && !url::is_embedded()
        && state.chapter_beside(story, Direction::Forward).is_none()
}

fn farewell() -> impl IntoView {
    view! {
        <p>
            <b>"That was the last chapter. "</b>"See what breaks without these rules, or follow the tutorial to "
            <a href="manual/tutorials/shared-list.html">"build a shared list"</a>"."
        </p>
    }
}

/// A button for each pause of the chapter, and one for the visitor's turn.
fn steps(state: LabState, reading: Memo<Reading>) -> AnyView {
    let current = Memo::new(move |_| reading.read().story.done);
    let all = move || {
        let story = &reading.read().story;
        let turn = story.has_turn.then_some(story.steps.len());
        let labels = ["Start"].iter().chain(&story.steps).enumerate();
        let step = |(done, label): (usize, &&'static str)| {
            (story.listing, done, *label, turn == Some(done))
        };
        labels.map(step).collect::<Vec<_>>()
    };
    let button = move |(chapter, done, label, is_turn): (Listing, usize, &'static str, bool)| {
        let (name, text) = if is_turn {
            (label.to_owned(), label.to_owned())
        } else {
            (
                format!("Step {}: {label}", done + 1),
                (done + 1).to_string(),
            )
        };
        view! {
            <li
                class:past=move || current.get().gt(&done)
                class:last=is_turn
                aria-current=move || (done == current.get()).then_some("step")
            >
                <button
                    type="button"
                    title=name.clone()
                    aria-label=name
                    on:click=move |_| state.open_chapter(chapter, done)
                >
                    {text}
                </button>
            </li>
        }
    };
    view! { <For each=all key=|(chapter, done, ..)| (chapter.slug, *done) children=button /> }
        .into_any()
}

fn narration(text: &'static str) -> AnyView {
    let part = |(place, part): (usize, &'static str)| {
        if place % 2 == 1 {
            view! { <b>{part}</b> }.into_any()
        } else {
            part.into_any()
        }
    };
    let paragraph = |line: &'static str| view! { <p>{line.split('*').enumerate().map(part).collect_view()}</p> };
    text.lines().map(paragraph).collect_view().into_any()
}

fn answers(state: LabState, story: &StoryView) -> AnyView {
    let answer = |(place, text): (usize, &'static str)| {
        let choose = move |_| {
            state.guess.set(Some(place));
            state.write_url(Entry::Same);
        };
        let is_chosen = move || (state.guess.get() == Some(place)).to_string();
        view! { <button class="btn" type="button" aria-pressed=is_chosen on:click=choose>{text}</button> }
    };
    let buttons = story
        .answers
        .iter()
        .copied()
        .enumerate()
        .map(answer)
        .collect_view();
    view! {
        <div class="answers" role="group" aria-label=story.question><b>{story.question}</b>{buttons}</div>
    }
        .into_any()
}

/// No button is ever `disabled`, so that each keeps the focus from step to step.
fn actions(state: LabState, reading: Memo<Reading>) -> AnyView {
    let is_aside = move || reading.read().story.phase == Phase::Aside;
    let is_playing = move || reading.read().story.phase == Phase::Playing && state.running.get();
    let is_at_start = move || {
        let story = &reading.read().story;
        (story.done, story.phase) == (0, Phase::Waiting)
            && state.chapter_beside(story, Direction::Back).is_none()
    };
    let label = move || {
        let story = &reading.read().story;
        match story.phase {
            Phase::Waiting => story.steps[story.done],
            Phase::Playing if is_playing() => "Running…",
            Phase::Playing => "Continue",
            Phase::Aside if story.steps.is_empty() => "Start the story",
            Phase::Aside => "Back to the story",
            Phase::Ended | Phase::Turn if url::is_embedded() => "Start over",
            Phase::Ended if story.has_turn => "Your turn",
            Phase::Ended if ends_course(state, story) => "Try the injected bugs",
            Phase::Ended | Phase::Turn => "Next chapter",
        }
    };
    view! {
        <div class="actions">
            <button
                class="btn"
                type="button"
                title="Previous step (←)"
                hidden=is_aside
                aria-disabled=move || is_at_start().to_string()
                on:click=move |_| state.turn_page(Direction::Back)
            >
                "Back"
            </button>
            <button
                class="btn next"
                class:primary=move || !is_aside() && reading.read().is_ready_to_go_on()
                type="button"
                aria-disabled=move || is_playing().to_string()
                on:click=move |_| untrack(|| go_on(state, &reading.get().story))
            >
                {label}
            </button>
            <a href=move || state.subject.get().guide() hidden=move || !is_aside()>"Read the guide"</a>
            <button class="text-button" type="button" hidden=is_aside on:click=move |_| state.ask(&Request::Explore)>
                "Explore freely"
            </button>
        </div>
    }
    .into_any()
}

/// What the main button does.
fn go_on(state: LabState, story: &StoryView) {
    match story.phase {
        Phase::Waiting | Phase::Playing => state.ask(&Request::Continue),
        Phase::Aside if story.steps.is_empty() => state.start_over(),
        Phase::Aside => state.open_chapter(story.listing, story.done),
        Phase::Ended | Phase::Turn if url::is_embedded() => state.start_over(),
        Phase::Ended if ends_course(state, story) => {
            state.ask(&Request::Explore);
            state.choose_tab(Tab::Bugs);
        }
        Phase::Ended | Phase::Turn => state.turn_page(Direction::Forward),
    }
}
