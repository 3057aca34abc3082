//! The drop zone, the description of the recording, and questions about files.

use leptos::ev;
use leptos::prelude::*;
use quorate_web::files::carries_file;
use quorate_web::icon::{Icon, IconName};
use web_sys::FileList;

use super::controls::{icon_button, notes, text_button, with_code};
use super::state::{State, send};
use crate::protocol::{Offer, Problem, Request};
use crate::samples::Sample;

/// Accepts files that are chosen, or dropped anywhere on the page.
pub fn drop_zone(state: State) -> impl IntoView {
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
        <section class="card drop" class:hovering=move || is_hovering.get() aria-label="Files">
            <label>
                <Icon name=IconName::Up />
                <b>"Drop or "<u>"choose"</u>" your files"</b>
                <span class="sub">"A recording of CPU usage or requests (CSV, JSON or log), and any manifests. They stay on your machine."</span>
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
            <div class="row" role="group" aria-label="Samples">
                <span class="sub">"Try"</span>
                {text_button("Flash sale", || send(&Request::OpenSample(Sample::FlashSale)))}
                {text_button("Work week", || send(&Request::OpenSample(Sample::WorkWeek)))}
                {text_button("An HPA", || send(&Request::OpenSampleManifest))}
            </div>
        </section>
    }
}

/// How the recording was read.
pub fn reading(state: State) -> impl IntoView {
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
            <section class="card reading" aria-label="Recording">
                <header>
                    <h2>"Recording"</h2>
                    {reading.sample.map(|_| view! { <span class="badge accent end">"synthetic sample"</span> })}
                </header>
                <dl>{facts.collect_view()}</dl>
                {notes(&reading.notes)}
                {offers.collect_view()}
            </section>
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
