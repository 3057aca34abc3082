//! The card of the open chapter: its steps, its narration, its question and its navigation buttons.

use leptos::prelude::*;

use super::{Completed, catalogue, goal, parts};
use crate::lab::play_button::PlayButton;
use crate::lab::state::LabState;
use crate::protocol::stories::{Goal, Listing, Phase, StoryView};
use crate::protocol::{Direction, Request};
use crate::shared::address::Entry;
use crate::shared::url;
use crate::tab::Tab;

/// A chapter, and the reader's answer to its question.
#[derive(Clone, Debug, Default, PartialEq)]
struct ReaderState {
    story: StoryView,
    guess: Option<usize>,
}

impl ReaderState {
    /// Whether the story is paused at its question.
    fn is_asking(&self) -> bool {
        let story = &self.story;
        story.phase == Phase::Waiting && story.done == story.asked_after && !story.is_seeking
    }

    /// Whether the reader has nothing left to do at this step. The main button works either way.
    fn is_ready_to_advance(&self) -> bool {
        let has_met_goal = self
            .story
            .goal
            .iter()
            .all(|goal| matches!(goal, Goal::Met(_)));
        has_met_goal && (!self.is_asking() || self.guess.is_some())
    }

    /// Whether the reader has met the chapter's goal, or has reached the end of a chapter without one.
    fn has_completed_chapter(&self) -> bool {
        let story = &self.story;
        matches!(story.goal, Some(Goal::Met(_))) || (story.phase == Phase::Ended && !story.has_turn)
    }

    /// Says whether the guess was right. Returns `None` except at the step that reveals the answer.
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

/// The story's card. If no chapter is open, it only offers to start the subject's story.
#[component]
pub fn Story() -> impl IntoView {
    let state = expect_context::<LabState>();
    let completed = expect_context::<Completed>();
    let reader = Memo::new(move |_| {
        let story = state.story.get().unwrap_or_default();
        let guess = state
            .guess
            .get()
            .filter(|guess| *guess < story.answers.len());
        ReaderState { story, guess }
    });
    let phase = Memo::new(move |_| reader.read().story.phase);
    let listing = Memo::new(move |_| reader.read().story.listing);
    let text = Memo::new(move |_| reader.read().story.text);
    let is_asking = Memo::new(move |_| reader.read().is_asking());
    Effect::new(move |_| {
        if reader.read().has_completed_chapter() {
            completed.insert(listing.get().slug);
        }
    });
    parts::keep_in_view(state);
    let is_finished = Memo::new(move |_| ends_course(state, &reader.read().story));
    view! {
        <section
            class="story"
            class:aside=move || phase.get() == Phase::Aside
            class:absent=move || state.story.read().is_none()
            aria-label="Story"
        >
            <style>{move || parts::highlights(&reader.read().story)}</style>
            <header>{catalogue::menu(listing)}</header>
            <div class="progress">
                <ol>{steps(state, reader)}</ol>
                <span class="play" hidden=move || phase.get() == Phase::Ended><PlayButton /></span>
            </div>
            <div class="narration" aria-live="polite">
                {move || reader.read().verdict().map(|verdict| view! { <p class="verdict">{verdict}</p> })}
                {move || narration(text.get())}
                <p hidden=move || phase.get() != Phase::Ended || is_finished.get()>
                    <a href=move || state.subject.get().guide()>"Read the guide"</a>
                </p>
                {move || is_finished.get().then(closing_note)}
                {move || (phase.get() == Phase::Turn).then(|| goal::view(state))}
            </div>
            {move || is_asking.get().then(|| answers(state, &reader.read().story))}
            {actions(state, reader)}
        </section>
    }
}

/// Whether the last chapter of the course has ended.
fn ends_course(state: LabState, story: &StoryView) -> bool {
    story.phase == Phase::Ended
        && !url::is_embedded()
        && state.adjacent_chapter(story, Direction::Forward).is_none()
}

fn closing_note() -> impl IntoView {
    view! {
        <p>
            <b>"That was the last chapter. "</b>"See what breaks without these rules, or follow the tutorial to "
            <a href="manual/tutorials/shared-list.html">"build a shared list"</a>"."
        </p>
    }
}

/// One button in the list of a chapter's steps.
#[derive(Clone, Copy)]
struct StepButton {
    chapter: Listing,
    /// The number of steps that are finished at the pause that the button opens.
    done: usize,
    label: &'static str,
    /// Whether this is the visitor's turn, which shows its label instead of a number.
    is_turn: bool,
}

/// Draws a button for each pause of the chapter, and one for the visitor's turn.
fn steps(state: LabState, reader: Memo<ReaderState>) -> AnyView {
    let current = Memo::new(move |_| reader.read().story.done);
    let all_steps = move || {
        let story = &reader.read().story;
        let turn_index = story.has_turn.then_some(story.steps.len());
        let labels = ["Start"].iter().chain(&story.steps).copied();
        let step = |(done, label)| StepButton {
            chapter: story.listing,
            done,
            label,
            is_turn: turn_index == Some(done),
        };
        labels.enumerate().map(step).collect::<Vec<_>>()
    };
    let button = move |step: StepButton| {
        let StepButton {
            chapter,
            done,
            label,
            is_turn,
        } = step;
        let number = done + 1;
        let (name, text) = if is_turn {
            (label.to_owned(), label.to_owned())
        } else {
            (format!("Step {number}: {label}"), number.to_string())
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
    view! { <For each=all_steps key=|step| (step.chapter.slug, step.done) children=button /> }
        .into_any()
}

/// Draws each line of `text` as a paragraph. Text between asterisks is bold.
fn narration(text: &'static str) -> AnyView {
    let part = |(index, part): (usize, &'static str)| {
        if index % 2 == 1 {
            view! { <b>{part}</b> }.into_any()
        } else {
            part.into_any()
        }
    };
    let paragraph = |line: &'static str| view! { <p>{line.split('*').enumerate().map(part).collect_view()}</p> };
    text.lines().map(paragraph).collect_view().into_any()
}

/// Draws the chapter's question, with a button for each answer.
fn answers(state: LabState, story: &StoryView) -> AnyView {
    let answer = |(index, text): (usize, &'static str)| {
        let choose = move |_| {
            state.guess.set(Some(index));
            state.write_url(Entry::Same);
        };
        let is_chosen = move || (state.guess.get() == Some(index)).to_string();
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

/// Draws the navigation buttons. They use `aria-disabled` instead of `disabled`, so that they keep the focus from step
/// to step.
fn actions(state: LabState, reader: Memo<ReaderState>) -> AnyView {
    let is_aside = move || reader.read().story.phase == Phase::Aside;
    let is_playing = move || reader.read().story.phase == Phase::Playing && state.running.get();
    let is_at_start = move || {
        let story = &reader.read().story;
        (story.done, story.phase) == (0, Phase::Waiting)
            && state.adjacent_chapter(story, Direction::Back).is_none()
    };
    let label = move || {
        let story = &reader.read().story;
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
                class:primary=move || !is_aside() && reader.read().is_ready_to_advance()
                type="button"
                aria-disabled=move || is_playing().to_string()
                on:click=move |_| untrack(|| advance(state, &reader.get().story))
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

/// Handles a click on the main button.
fn advance(state: LabState, story: &StoryView) {
    match story.phase {
        Phase::Waiting | Phase::Playing => state.ask(&Request::Continue),
        Phase::Aside if story.steps.is_empty() => state.start_story(),
        Phase::Aside => state.open_chapter(story.listing, story.done),
        Phase::Ended | Phase::Turn if url::is_embedded() => state.start_over(),
        Phase::Ended if ends_course(state, story) => {
            state.ask(&Request::Explore);
            state.choose_tab(Tab::Bugs);
        }
        Phase::Ended | Phase::Turn => state.turn_page(Direction::Forward),
    }
}
