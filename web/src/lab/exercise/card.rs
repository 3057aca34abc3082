//! The card "Your turn" for a scenario with a goal: its task, the state of each condition, and the controls.

use leptos::prelude::*;
use quorate_sim::exercise::{Finding, Outcome};

use super::controls;
use crate::lab::panel::Story;
use crate::lab::share;
use crate::lab::state::LabState;
use crate::protocol::RunSource;
use crate::protocol::exercise::{ExerciseView, Standing};

/// The card of the run's exercise, or else that of its story.
pub fn story_or_exercise() -> AnyView {
    let state = expect_context::<LabState>();
    let is_exercise = Memo::new(move |_| state.is_exercise());
    let choose = move || {
        if is_exercise.get() {
            untrack(|| card(state))
        } else {
            view! { <Story /> }.into_any()
        }
    };
    choose.into_any()
}

fn card(state: LabState) -> AnyView {
    let exercise = state.of_run(|run| run.exercise.clone().unwrap_or_default());
    view! {
        <section class="story exercise" aria-label="Your turn">
            <header>
                <h2>"Your turn"</h2>
                <span class="sub">{move || format!("starts at {} s", exercise.read().start)}</span>
            </header>
            <div class="narration" tabindex="0" role="group" aria-label="Goal">
                <p><b>{move || exercise.read().text.clone()}</b></p>
                {standing(state, exercise)}
            </div>
            {controls::view(state, exercise)}
            <div class="actions">
                <button class="btn small" type="button" on:click=move |_| share::pause_and_copy_link(state)>
                    "Copy link"
                </button>
                <button class="text-button" type="button" on:click=move |_| state.open(RunSource::WithoutGoal)>
                    "Leave the exercise"
                </button>
            </div>
        </section>
        {banner(state)}
    }
    .into_any()
}

/// Repeats the result where the page scrolls, so that it stays in view while the visitor works on the stage.
fn banner(state: LabState) -> AnyView {
    let summary = Memo::new(move |_| {
        let notes = state.notes.read();
        let Standing { grade, progress } = notes.standing.as_ref()?;
        let met = grade.conditions.iter().filter(|it| it.met).count();
        let text = match (grade.outcome, grade.conditions.len()) {
            (Outcome::Met, _) => "✓ Goal met".into(),
            (Outcome::Rejected, _) => "Rejected".into(),
            _ if progress.is_some() => "Simulating the whole run…".into(),
            (_, all) if all > 1 && met < all => format!("Not yet: {met} of {all} conditions met"),
            _ => "Not yet".into(),
        };
        Some((grade.outcome == Outcome::Met, text))
    });
    let is_met = move || summary.get().is_some_and(|(is_met, _)| is_met);
    let text = move || summary.get().map(|(_, text)| text);
    view! { <p class="exercise-result" class:met=is_met aria-hidden="true">{text}</p> }.into_any()
}

/// Draws the result and each condition. Only the result is announced, because the conditions change as the run plays.
fn standing(state: LabState, exercise: Memo<ExerciseView>) -> AnyView {
    let standing = Memo::new(move |_| state.notes.read().standing.clone());
    let outcome = Memo::new(move |_| Some(standing.read().as_ref()?.grade.outcome));
    let findings = Memo::new(move |_| standing.get().map_or_default(|it| it.grade.conditions));
    let (class, result) = (
        move || match outcome.get() {
            Some(Outcome::Met) => "goal met",
            Some(Outcome::Rejected) => "goal missed",
            _ => "goal",
        },
        move || match outcome.get() {
            Some(Outcome::Met) => "✓ Goal met. ",
            Some(Outcome::Rejected) => "Rejected. ",
            _ => "Not yet. ",
        },
    );
    let detail = move || Some(explanation(standing.read().as_ref()?, &exercise.read()));
    let item = move |Finding { met, wanted, found }| {
        let found = match &*found {
            "" => found,
            _ if found.starts_with("it does not last") => format!("but {found}"),
            _ if exercise.read().needs_whole_run => format!("in this run, {found}"),
            _ => format!("at present, {found}"),
        };
        view! {
            <li class:met=met>
                <span class="state">{if met { "✓ Met" } else { "Open" }}</span>
                " "
                <span>{sentence(&wanted)}" "<span class="sub">{sentence(&found)}</span></span>
            </li>
        }
    };
    view! {
        <div class=class>
            <p><b role="status">{result}</b>{detail}</p>
            <ul aria-label="Conditions">{move || findings.get().into_iter().map(item).collect_view()}</ul>
        </div>
    }
    .into_any()
}

fn explanation(Standing { grade, progress }: &Standing, exercise: &ExerciseView) -> String {
    match (progress, &grade.obstacle, grade.outcome) {
        (Some(permille), ..) => format!("Simulating the whole run: {}%.", permille / 10),
        (_, Some(obstacle), Outcome::Rejected) => {
            format!("{} Press “Start over”.", sentence(obstacle))
        }
        (_, Some(obstacle), _) => sentence(obstacle),
        (.., Outcome::Met) => "The link to this moment is your answer.".into(),
        _ if exercise.needs_whole_run => format!("The whole run counts, up to {} s.", grade.at),
        _ => "This moment counts: let it run, or go back.".into(),
    }
}

/// Makes a sentence of a phrase of the judge. The name of a node keeps its small letter.
fn sentence(phrase: &str) -> String {
    let mut text = phrase.replace('`', "");
    let is_node = text.as_bytes().get(1).is_some_and(u8::is_ascii_digit);
    if let Some(first) = text.get_mut(..1).filter(|_| !is_node) {
        first.make_ascii_uppercase();
    }
    if text.is_empty() { text } else { text + "." }
}
