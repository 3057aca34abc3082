//! The drop zone, the description of the recording, and questions about files.

use leptos::ev;
use leptos::prelude::*;
use quorate_advisor::Model;
use quorate_advisor::report::duration_text;
use quorate_web::shared::drag::carries_file;
use quorate_web::shared::icon::{Icon, IconName};
use web_sys::FileList;

use super::controls::{icon_button, notes, policy_menu, text_button, with_code};
use super::state::{State, send};
use super::tuning::Phase;
use super::{assumptions, metrics};
use crate::protocol::{Field, Offer, OfferRow, Opening, Problem, Request};
use crate::samples::Sample;
use crate::settings::Settings;

/// One line on what is replayed, which unfolds to the details. It unfolds by itself if they need the user's attention.
pub fn card(state: State, starts_open: bool) -> AnyView {
    let needs_attention = Memo::new(move |_| {
        let (reading, scores) = (state.reading.read(), state.scores.read());
        is_asking(state)
            || reading.as_ref().is_some_and(|it| !it.notes.is_empty())
            || scores.as_ref().is_some_and(|it| !it.unscored.is_empty())
    });
    let lacks_files = move || {
        matches!(
            *state.opening.read(),
            Opening::LacksFiles(_) | Opening::Asks(_)
        )
    };
    let details = NodeRef::<leptos::html::Details>::new();
    Effect::new(move || {
        if let (Some(details), true) = (details.get(), needs_attention.get()) {
            details.set_open(true);
        }
    });
    view! {
        <div class="card files" class:asking=move || is_asking(state) || lacks_files()>
            <section aria-label="Recording">
                <details node_ref=details open=starts_open>
                    <summary>{move || summary(state)}</summary>
                    <div class="details">
                        <div>
                            {assumptions::sizes(state)}
                            {policy_menu(state, "Your autoscaler", |it| &it.own, Settings::set_own)}
                        </div>
                        {reading(state)}
                        {metrics::card(state)}
                    </div>
                </details>
            </section>
            {drop_zone(state)}
        </div>
    }
    .into_any()
}

/// Whether the headline asks for one of the fields in this card.
fn is_asking(state: State) -> bool {
    let error = state.error.read();
    state.phase.get() == Phase::Asking
        || error
            .as_ref()
            .is_some_and(|error| !matches!(error.field, Field::Policy(_)))
}

fn summary(state: State) -> AnyView {
    let settings = state.settings.read();
    let own = settings.entry(&settings.own);
    let manifests = own
        .iter()
        .flat_map(|entry| entry.file.iter().chain(&entry.workload));
    let manifests = manifests
        .map(|file| file.name.as_str())
        .collect::<Vec<_>>()
        .join(", ");
    let autoscaler = view! { <span><b>{settings.own.clone()}</b>" "{manifests}</span> };
    let Some(reading) = state.reading.get() else {
        return view! { <span>"No recording yet"</span>{autoscaler} }.into_any();
    };
    let kind = if settings.recording.is_sample() {
        "synthetic, "
    } else {
        ""
    };
    // A saved manifest can record the start-up time.
    let start_up = match (settings.inputs.start_up, &*state.scores.read()) {
        (None, Some(scores)) => scores.sizes.start_up_seconds,
        (given, _) => given.unwrap_or(Model::default().start_up).as_secs(),
    };
    let price = crate::text::decimal(settings.price, if settings.price < 0.1 { 3 } else { 2 });
    view! {
        <span><b>{reading.name}</b>" "{kind}{duration_text(reading.duration)}</span>
        {autoscaler}
        <span><span class="badge warn">"assumed"</span>" "{start_up}" s to start, $"{price}" an hour"</span>
    }
    .into_any()
}

/// Accepts files that are chosen, or dropped anywhere on the page.
fn drop_zone(state: State) -> impl IntoView {
    let is_hovering = RwSignal::new(false);
    let open = move |files: Option<FileList>| {
        if let Some(files) = files {
            state.open((0..files.length()).filter_map(|index| files.get(index)));
        }
    };
    window_event_listener(ev::dragover, move |event| {
        if carries_file(&event) {
            event.prevent_default();
            is_hovering.set(true);
        }
    });
    window_event_listener(ev::dragleave, move |_| is_hovering.set(false));
    window_event_listener(ev::drop, move |event| {
        if carries_file(&event) {
            event.prevent_default();
            is_hovering.set(false);
            open(event.data_transfer().and_then(|it| it.files()));
        }
    });
    view! {
        <section class="drop row" class:hovering=move || is_hovering.get() aria-label="Files">
            <span class="sub">"Try"</span>
            {text_button("Flash sale", move || open_sample(state, Sample::FlashSale))}
            {text_button("Work week", move || open_sample(state, Sample::WorkWeek))}
            {text_button("An HPA", || send(&Request::OpenSampleManifest))}
            <label class="btn small" title="A recording of CPU usage or requests (CSV, JSON or log), and any manifests">
                <Icon name=IconName::Up />"Drop or choose your files"
                <input
                    class="sr"
                    type="file"
                    multiple
                    on:change:target=move |event| {
                        open(event.target().files());
                        event.target().set_value("");
                    }
                />
            </label>
        </section>
    }
}

fn open_sample(state: State, sample: Sample) {
    state.change_files(|settings| {
        settings.open_sample(sample);
        Vec::new()
    });
}

fn offer_button(state: State, Offer { label, source }: Offer) -> AnyView {
    text_button(&label, move || {
        state.change_files(|settings| {
            settings.reread(source.clone());
            Vec::new()
        });
    })
}

/// How the recording was read.
fn reading(state: State) -> impl IntoView {
    move || {
        let reading = state.reading.get()?;
        let facts = reading
            .facts
            .into_iter()
            .map(|(term, value)| view! { <dt>{term}</dt><dd>{with_code(&value)}</dd> });
        let rows = reading
            .offers
            .into_iter()
            .filter(|row| !row.offers.is_empty());
        let rows = rows.map(|OfferRow { caption, offers }| {
            let buttons = offers.into_iter().map(|offer| offer_button(state, offer));
            view! { <div class="row"><span class="sub">{caption}</span>{buttons.collect_view()}</div> }
        });
        let save = reading
            .is_generated
            .then(|| text_button("Save as CSV", || send(&Request::SaveRecording)));
        Some(view! {
            <div class="reading">
                <dl>{facts.collect_view()}</dl>
                {notes(&reading.notes)}
                {rows.collect_view()}
                {save.map(|button| view! { <div class="row">{button}</div> })}
            </div>
        })
    }
}

/// The notices of the last drop, which can be dismissed, and the questions that the recording needs answered.
pub fn problems(state: State) -> impl IntoView {
    let callouts = move || {
        let notices = state
            .problems
            .get()
            .into_iter()
            .enumerate()
            .map(|(index, problem)| {
                let dismiss = move || drop(state.problems.write().remove(index));
                callout(
                    state,
                    problem,
                    Some(icon_button(IconName::Cross, "Dismiss", dismiss)),
                )
            });
        let questions = match state.opening.get() {
            Opening::Asks(questions) => questions,
            _ => Vec::new(),
        };
        notices
            .chain(
                questions
                    .into_iter()
                    .map(|question| callout(state, question, None)),
            )
            .collect_view()
    };
    view! { <div class="problems">{callouts}</div> }
}

fn callout(state: State, problem: Problem, dismiss: Option<AnyView>) -> AnyView {
    let class = if problem.is_error {
        "callout bad"
    } else {
        "callout warn"
    };
    let offers = problem
        .offers
        .into_iter()
        .map(|offer| offer_button(state, offer));
    view! {
        <div class=class role="alert">
            <Icon name=IconName::Warn />
            <p><b>{problem.title}</b>" "{with_code(&problem.detail)}</p>
            {offers.collect_view()}
            {dismiss}
        </div>
    }
    .into_any()
}
