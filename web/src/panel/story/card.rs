//! The card of the open chapter: the steps so far, the narration, and the next action.

use leptos::html::Section;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use super::{Completed, catalogue};
use crate::play_button::PlayButton;
use crate::protocol::stories::{Phase, StoryView};
use crate::protocol::{Request, RunSource};
use crate::state::LabState;
use crate::subject::Subject;
use crate::url::{self, Entry};

/// A chapter, and the reader's answer to its question.
#[derive(Clone, Debug, Default, PartialEq)]
struct Reading {
    story: StoryView,
    guess: Option<usize>,
}

impl Reading {
    fn is_asking(&self) -> bool {
        self.story.phase == Phase::Waiting
            && self.story.done == self.story.asked_after
            && self.guess.is_none()
    }

    /// Confirms the guess, and judges it once the run has shown the answer.
    fn verdict(&self) -> Option<String> {
        let StoryView {
            done,
            answers,
            right,
            ..
        } = &self.story;
        let guess = self.guess?;
        if *done == self.story.asked_after {
            Some(format!("You predicted “{}”. Now find out.", answers[guess]))
        } else if *done != self.story.answered_after {
            None
        } else if guess == *right {
            Some(format!("You were right: “{}”.", answers[guess]))
        } else {
            Some(format!(
                "Not quite. {} {}.",
                self.story.question, answers[*right]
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
    let card = NodeRef::<Section>::new();
    Effect::new(move |_| {
        if phase.get() == Phase::Ended {
            completed.insert(listing.get().slug);
        }
    });
    let is_in_use = StoredValue::new(false);
    Effect::new(move |_| {
        reading.track();
        if is_in_use.get_value() {
            request_animation_frame(move || _ = restore_focus(card));
        }
    });
    view! {
        <section
            class="story"
            class:aside=move || phase.get() == Phase::Aside
            class:absent=move || state.story.read().is_none()
            aria-label="Story"
            node_ref=card
            on:keydown=move |_| is_in_use.set_value(true)
        >
            <style>{move || highlights(&reading.read().story)}</style>
            <header>{move || catalogue::menu(listing.get())}</header>
            <ol>{move || steps(state, &reading.read())}</ol>
            <div class="narration" aria-live="polite">
                {move || reading.read().verdict().map(|verdict| view! { <p class="verdict">{verdict}</p> })}
                {move || narration(text.get())}
            </div>
            {move || if is_asking.get() { answers(state, &reading.read().story) } else { actions(state, reading) }}
        </section>
    }
}

/// A style sheet that outlines the parts that a pause talks about.
fn highlights(story: &StoryView) -> String {
    let is_paused = matches!(story.phase, Phase::Waiting | Phase::Ended);
    let rule = |part| ["[data-part~='", part, "']{outline:var(--highlight)}"].concat();
    let parts = story.focus.split(' ').filter(|_| is_paused);
    parts.map(rule).collect()
}

/// Moves the focus to the next action, if the button that had it is gone.
fn restore_focus(card: NodeRef<Section>) -> Option<()> {
    document()
        .active_element()
        .filter(|it| it.tag_name() == "BODY")?;
    let button = card
        .get_untracked()?
        .query_selector(".actions button")
        .ok()??;
    button.unchecked_into::<HtmlElement>().focus().ok()
}

fn steps(state: LabState, reading: &Reading) -> AnyView {
    let slug = reading.story.listing.slug;
    let current = reading.story.done;
    let row = |place: usize| {
        let label = reading.story.steps.get(place).copied().unwrap_or("Result");
        let guess = reading.guess.filter(|_| place > reading.story.asked_after);
        let go_back = move |_| {
            state.open(RunSource::Chapter((slug, place)));
            state.guess.set(guess);
        };
        let name = format!("Go back to step {}: {label}", place + 1);
        view! {
            <li aria-current=(place == current).then_some("step")>
                <button type="button" title=name.clone() aria-label=name on:click=go_back><span>{label}</span></button>
            </li>
        }
    };
    (0..=current).map(row).collect_view().into_any()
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
        view! { <button class="btn" type="button" on:click=choose>{text}</button> }
    };
    let buttons = story
        .answers
        .iter()
        .copied()
        .enumerate()
        .map(answer)
        .collect_view();
    view! {
        <div class="actions answers" role="group" aria-label=story.question><b>{story.question}</b>{buttons}</div>
    }
        .into_any()
}

/// The main button is never `disabled`, so that it keeps the focus from step to step.
fn actions(state: LabState, reading: Memo<Reading>) -> AnyView {
    let next = Memo::new(move |_| next_action(state, &reading.read().story));
    let phase = move || reading.read().story.phase;
    let press = move |_| match next.get_untracked().1 {
        Some(RunSource::Subject(subject)) => _ = window().location().set_hash(subject.slug()),
        Some(source) => state.open(source),
        None => state.ask(&Request::Continue),
    };
    view! {
        <div class="actions">
            <button
                class="btn"
                class:primary=move || phase() != Phase::Aside
                type="button"
                aria-disabled=move || (phase() == Phase::Playing && state.running.get()).to_string()
                on:click=press
            >
                {move || next.get().0}
            </button>
            <a
                href=move || state.subject.get().guide()
                hidden=move || matches!(phase(), Phase::Waiting | Phase::Playing)
            >
                "Read the guide"
            </a>
            <button
                class="text-button"
                type="button"
                hidden=move || phase() == Phase::Aside
                on:click=move |_| state.ask(&Request::Explore)
            >
                "Explore freely"
            </button>
            <span class="play" hidden=move || phase() == Phase::Ended><PlayButton /></span>
        </div>
    }
    .into_any()
}

/// The label of the main button, and the run that it opens unless it plays a step.
fn next_action(state: LabState, story: &StoryView) -> (String, Option<RunSource>) {
    let subject = state.subject.get();
    let run = state.run.read();
    let mut chapters = run.chapters.iter().filter(|it| it.subject == subject);
    let open = |slug, done| Some(RunSource::Chapter((slug, done)));
    let first = chapters.clone().next().map_or("", |it| it.slug);
    match story.phase {
        Phase::Waiting => (story.steps[story.done].into(), None),
        Phase::Playing if state.running.get() => ("Running…".into(), None),
        Phase::Playing => ("Continue".into(), None),
        Phase::Aside if story.steps.is_empty() => ("Start the story".into(), open(first, 0)),
        Phase::Aside => (
            "Back to the story".into(),
            open(story.listing.slug, story.done),
        ),
        Phase::Ended if url::is_embedded() => ("Start over".into(), open(story.listing.slug, 0)),
        Phase::Ended => {
            // The first chapters lead through the subjects, and the others through their own.
            let stays = story.listing.slug != first || subject == Subject::Scaling;
            let later = chapters
                .find(|it| **it == story.listing)
                .and_then(|_| chapters.next());
            if let Some(next) = later.filter(|_| stays) {
                return (format!("Next: {}", next.title), open(next.slug, 0));
            }
            let next = Subject::ALL[(subject as usize + 1) % Subject::ALL.len()];
            (
                format!("Next: {}", next.title()),
                Some(RunSource::Subject(next)),
            )
        }
    }
}
