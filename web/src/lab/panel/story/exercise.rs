//! The card "Your turn" for a scenario with a goal: its task, the state of each condition, and what is allowed.

use leptos::prelude::*;
use quorate_sim::exercise::{Finding, Outcome};

use super::card::Story;
use crate::lab::panel::scaling::sliders;
use crate::lab::share;
use crate::lab::state::LabState;
use crate::protocol::RunSource;
use crate::protocol::exercise::{ExerciseView, Standing};
use crate::subject::Subject;

/// The kinds of action whose controls appear only for a selected node.
const NODE_ACTIONS: [&str; 5] = ["campaign", "transfer", "isolate", "pause", "prune"];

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
    let has_sliders = Memo::new(move |_| state.subject.get() == Subject::Scaling);
    view! {
        <section class="story exercise" aria-label="Your turn">
            <header>
                <h2>"Your turn"</h2>
                <span class="sub">{move || format!("starts at {} s", exercise.read().start)}</span>
            </header>
            <div class="narration" tabindex="0" role="group" aria-label="Goal">
                <p><b>{move || exercise.read().text.clone()}</b></p>
                {move || has_sliders.get().then(|| sliders::view(state))}
                {standing(state, exercise)}
                <p class="sub">{move || rules(&exercise.read())}</p>
            </div>
            <div class="actions">
                <button class="btn small" type="button" on:click=move |_| share::pause_and_copy_link(state)>
                    "Copy link"
                </button>
                <button class="text-button" type="button" on:click=move |_| state.open(RunSource::WithoutGoal)>
                    "Leave the exercise"
                </button>
            </div>
        </section>
    }
    .into_any()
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
    let item = |Finding { met, wanted, found }| {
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
        _ => String::new(),
    }
}

fn rules(exercise: &ExerciseView) -> String {
    if exercise.permits.is_empty() {
        return "This exercise allows no change.".into();
    }
    let offers = || exercise.offers.iter().map(String::as_str);
    let is_advanced = |name: &str| {
        name.starts_with('/') && !name.starts_with("/autoscale/") && name != "/service/startup"
    };
    let hints = [
        (
            offers().any(|name| NODE_ACTIONS.contains(&name)),
            " Select a node to see its actions.",
        ),
        (
            offers().any(is_advanced),
            " The settings are under “Advanced”.",
        ),
    ];
    let hints: String = hints
        .iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, hint)| *hint)
        .collect();
    format!("Allowed: {}.{hints}", exercise.permits.join(" · "))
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
