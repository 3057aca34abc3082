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
use crate::protocol::{Offer, Problem, Request};
use crate::samples::Sample;
use crate::settings::Settings;

/// One line on what is replayed, which unfolds to the details. It unfolds by itself if they need the user's attention.
pub fn card(state: State, starts_open: bool) -> AnyView {
    let needs_attention = Memo::new(move |_| {
        let (reading, scores) = (state.reading.read(), state.scores.read());
        state.phase.get() == Phase::Asking
            || reading.as_ref().is_some_and(|it| !it.notes.is_empty())
            || scores.as_ref().is_some_and(|it| !it.unscored.is_empty())
    });
    let details = NodeRef::<leptos::html::Details>::new();
    Effect::new(move || {
        if let (Some(details), true) = (details.get(), needs_attention.get()) {
            details.set_open(true);
        }
    });
    view! {
        <div class="card files" class:asking=move || state.phase.get() == Phase::Asking>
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

fn summary(state: State) -> AnyView {
    let (settings, Some(reading)) = (state.settings.read(), state.reading.get()) else {
        return "No recording yet".into_any();
    };
    let kind = reading.sample.map_or("", |_| "synthetic, ");
    // A saved manifest can record the start-up time.
    let start_up = match (settings.inputs.start_up, &*state.scores.read()) {
        (None, Some(scores)) => scores.sizes.start_up_seconds,
        (given, _) => given.unwrap_or(Model::default().start_up).as_secs(),
    };
    let price = crate::text::decimal(settings.price, if settings.price < 0.1 { 3 } else { 2 });
    view! {
        <span><b>{reading.name}</b>" "{kind}{duration_text(reading.duration)}</span>
        <b>{settings.own.clone()}</b>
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
            {text_button("Flash sale", || send(&Request::OpenSample(Sample::FlashSale)))}
            {text_button("Work week", || send(&Request::OpenSample(Sample::WorkWeek)))}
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

/// How the recording was read.
fn reading(state: State) -> impl IntoView {
    move || {
        let reading = state.reading.get()?;
        let facts = reading
            .facts
            .into_iter()
            .map(|(term, value)| view! { <dt>{term}</dt><dd>{with_code(&value)}</dd> });
        let offers = reading
            .offers
            .into_iter()
            .filter(|(_, offers)| !offers.is_empty());
        let offers = offers.map(|(caption, offers)| {
            let buttons = offers
                .into_iter()
                .map(|Offer { id, label }| text_button(&label, move || send(&Request::Accept(id))));
            view! { <div class="row"><span class="sub">{caption}</span>{buttons.collect_view()}</div> }
        });
        Some(view! {
            <div class="reading"><dl>{facts.collect_view()}</dl>{notes(&reading.notes)}{offers.collect_view()}</div>
        })
    }
}

pub fn problems(state: State) -> impl IntoView {
    let callout = move |(index, problem): (usize, Problem)| {
        let dismiss = move || drop(state.problems.write().remove(index));
        let class = if problem.offers.is_empty() {
            "callout bad"
        } else {
            "callout warn"
        };
        let offers = problem.offers.into_iter().map(|Offer { id, label }| {
            text_button(&label, move || {
                send(&Request::Accept(id));
                dismiss();
            })
        });
        view! {
            <div class=class role="alert">
                <Icon name=IconName::Warn />
                <p><b>{problem.title}</b>" "{with_code(&problem.detail)}</p>
                {offers.collect_view()}
                {icon_button(IconName::Cross, "Dismiss", dismiss)}
            </div>
        }
    };
    let callouts = move || {
        state
            .problems
            .get()
            .into_iter()
            .enumerate()
            .map(callout)
            .collect_view()
    };
    view! { <div class="problems">{callouts}</div> }
}
