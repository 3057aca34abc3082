//! The headline and the warnings.

use leptos::prelude::*;
use quorate_web::shared::icon::{Icon, IconName};

use super::assumptions;
use super::controls::{live, text_button, with_code};
use super::state::State;
use super::tuning::{self, Phase};
use crate::protocol::Warning;

pub fn card(state: State) -> impl IntoView {
    let headline = Memo::new(move |_| tuning::headline(state));
    let asks_for_load_test = Memo::new(move |_| {
        let inputs = &state.settings.read().inputs;
        let is_cpu = state.reading.read().as_ref().is_some_and(|it| it.is_cpu);
        let is_given = if is_cpu {
            inputs.cpu_limit_milli.is_some()
        } else {
            inputs.capacity.is_some()
        };
        !is_given && state.phase.get() == Phase::Done && state.tuned.read().asks_for_load_test
    });
    let sentences = move || {
        headline
            .get()
            .into_iter()
            .map(|it| view! { <p>{it}</p> })
            .collect_view()
    };
    view! {
        <section class="verdict" aria-label="Result" aria-busy=move || state.is_busy.get().to_string()>
            <div class="headline" role="status" class:u-bad=move || state.error.read().is_some()>{sentences}</div>
            {live(Box::new(move || asks_for_load_test.get().then(|| untrack(|| assumptions::load_test(state)))))}
            <div class="row">{progress(state)}</div>
        </section>
    }
}

pub fn caveats(state: State) -> impl IntoView {
    let has_tuned = Memo::new(move |_| state.phase.get() == Phase::Done);
    view! { <div class="warnings">{live(Box::new(move || warnings(state, has_tuned.get())))}</div> }
}

/// The progress of the current work, and the button that cancels or starts the tuning.
fn progress(state: State) -> AnyView {
    let bar = move || {
        let (activity, share) = match (state.progress.get(), state.phase.get()) {
            (Some(progress), _) => progress,
            (None, Phase::Running(share)) => ("Tuning".into(), share),
            _ => return None,
        };
        let label = format!("{activity}: {:.0}%", share * 100.0);
        let bar = view! { <label class="progress sub">{label}<progress value=share.to_string()></progress></label> };
        Some(bar.into_any())
    };
    let is_stopped = move || !state.phase.get().is_pending();
    let label = move || match state.phase.get() {
        Phase::Asking => "Advise with the assumed value",
        Phase::Stopped => "Tune",
        _ => "Cancel tuning",
    };
    let is_idle = move || {
        state.phase.get() == Phase::Done
            || state.error.read().is_some()
            || state.scores.read().is_none()
    };
    let toggle = move |_| {
        if is_stopped() {
            tuning::start(state);
        } else {
            tuning::stop(state);
        }
    };
    view! {
        <button class="btn small" type="button" hidden=is_idle on:click=toggle>{label}</button>
        {live(Box::new(bar))}
    }
    .into_any()
}

fn warnings(state: State, has_tuned: bool) -> Option<AnyView> {
    let (scores, tuned, own) = (
        state.scores.get()?,
        state.tuned.read(),
        state.settings.read().own.clone(),
    );
    let mut views = Vec::new();
    // The headline has the message on the user's own autoscaler.
    for (_, text) in scores.unscored.iter().filter(|(name, _)| *name != own) {
        views.push(warning(text, None));
    }
    for Warning { text, remedy } in scores.warnings {
        let button = remedy.map(|(label, inputs)| {
            text_button(&label, move || state.edit(|it| it.inputs = inputs.clone()))
        });
        views.push(warning(&text, button));
    }
    if has_tuned {
        views.extend(tuned.warnings.iter().map(|text| warning(text, None)));
    }
    (!views.is_empty()).then(|| views.into_any())
}

fn warning(text: &str, remedy: Option<AnyView>) -> AnyView {
    view! {
        <div class="callout warn" role="note">
            <Icon name=IconName::Warn /><p>{with_code(text)}</p>{remedy}
        </div>
    }
    .into_any()
}
