//! The text above and below the cluster: the sentence with the tour's buttons, and the event log.

use leptos::prelude::*;
use quorate_engine::dashboard::protocol::{Progress, Sentence};
use quorate_sim::EventRow;

use super::parts::{fruit, redrawn, text};
use super::session::Session;
use crate::shared::icon::{Icon, IconName};

/// Draws the sentence that describes the latest event, and the buttons that control the tour.
pub(super) fn sentence(session: Session) -> AnyView {
    let is_taken_over = Memo::new(move |_| session.with(|view| view.is_taken_over));
    let progress = move || session.with(|view| view.progress);
    let hint = text(move || {
        let hint = match (is_taken_over.get(), session.is_touch.get()) {
            _ if progress() != Progress::Live => "",
            (false, _) => "This is a tour. Press a button to take over.",
            (true, false) => "Click an element or a name.",
            (true, true) => "Tap an element or a name.",
        };
        hint.into()
    });
    let icon = Signal::derive(move || {
        if session.is_playing() {
            IconName::Pause
        } else {
            IconName::Play
        }
    });
    let label = text(move || {
        if session.is_playing() {
            "Pause"
        } else {
            "Play"
        }
        .into()
    });
    let pause = NodeRef::<leptos::html::Button>::new();
    let replay = move |_| {
        // The replay button is about to be hidden, so move the focus to the pause button. If that fails, the page gets
        // the focus.
        let _ = pause.get_untracked().map(|button| button.focus());
        session.replay();
    };
    let toggle = move |_| {
        if progress() != Progress::Ended {
            session.toggle_playing();
        }
    };
    view! {
        <p class="say" aria-atomic="true" aria-live=move || session.is_engaged().then_some("polite")>
            {redrawn(session, |view| view.sentence.clone(), lines)}
        </p>
        <div class="tour">
            <span>{hint}</span>
            <button class="btn small" type="button" hidden=move || !is_taken_over.get() on:click=replay>
                "Replay the tour"
            </button>
            <button
                class="btn small pause"
                type="button"
                aria-disabled=move || (progress() == Progress::Ended).then_some("true")
                node_ref=pause
                on:click=toggle
            >
                <Icon name=icon />
                {label}
            </button>
        </div>
    }
    .into_any()
}

/// Draws the headline in bold, with the icon of the element that it names, and then the detail.
fn lines(sentence: &Sentence) -> AnyView {
    let rest = sentence
        .rest
        .clone()
        .map(|(element, end)| view! { <i>{fruit(element)}{element.name()}</i>{end} });
    view! { <b>{sentence.start.clone()}{rest}</b>" "<span>{sentence.detail.clone()}</span> }
        .into_any()
}

/// Draws the rows of the event log.
pub(super) fn log(session: Session) -> AnyView {
    let row = |row: &EventRow| {
        view! {
            <li>
                {format!("#{:<6}", row.event)}
                <time>{format!("{:>7} s  ", row.at.to_string())}</time>
                <span>{row.text.clone()}</span>
            </li>
        }
    };
    redrawn(
        session,
        |view| view.log.clone(),
        move |rows| rows.iter().map(row).collect_view().into_any(),
    )
}
