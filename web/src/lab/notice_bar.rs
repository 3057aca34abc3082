//! The notice under the masthead.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;

use crate::format;
use crate::lab::files;
use crate::lab::state::LabState;
use crate::notice::{Notice, NoticeKind, Offer};
use crate::protocol::Request;
use crate::shared::icon::{Icon, IconName};
use crate::tab::Tab;

/// How long an informational notice stays, in milliseconds. Other notices do not expire.
const INFO_MS: u32 = 6_000;

/// The notice under the masthead, while there is one.
#[component]
pub fn NoticeBar() -> impl IntoView {
    let state = expect_context::<LabState>();
    let expiry = StoredValue::new_local(None::<Timeout>);
    Effect::new(move |_| {
        let expires = state
            .notice
            .read()
            .as_ref()
            .is_some_and(|notice| notice.kind == NoticeKind::Info);
        // Replacing a timer cancels it.
        expiry.set_value(expires.then(|| Timeout::new(INFO_MS, move || state.notice.set(None))));
    });
    view! {
        <div role="alert">
            {move || state.notice.get().map(|notice| view! { <NoticeCard notice state /> })}
        </div>
    }
}

#[component]
fn NoticeCard(notice: Notice, state: LabState) -> impl IntoView {
    let (class, icon) = match notice.kind {
        NoticeKind::Info => ("callout info", IconName::Check),
        NoticeKind::Busy => ("callout info", IconName::File),
        NoticeKind::Wanted => ("callout accent", IconName::File),
        NoticeKind::Error => ("callout bad", IconName::Warn),
    };
    let buttons = notice.offers.into_iter().map(|offer| {
        let label = match &offer {
            Offer::ChooseFile => "Choose the file…".to_owned(),
            Offer::ShowInvariants => "Show details".to_owned(),
            Offer::Answer((_, label)) => label.clone(),
        };
        let accept = move |_| match &offer {
            Offer::ChooseFile => files::choose(),
            Offer::ShowInvariants => state.choose_tab(Tab::Invariants),
            Offer::Answer((number, _)) => state.ask(&Request::Answer(*number)),
        };
        view! {
            <button class="btn small" type="button" on:click=accept>
                {label}
            </button>
        }
    });
    let offers = buttons.collect_view();
    view! {
        <div class=class>
            <Icon name=icon />
            <p>
                <b>{notice.title}</b>
                " "
                {format::sentence(&notice.detail)}
            </p>
            {offers}
            <button
                class="btn ghost icon small"
                type="button"
                aria-label="Dismiss"
                on:click=move |_| state.notice.set(None)
            >
                <Icon name=IconName::Cross />
            </button>
        </div>
        {(!notice.table.is_empty()).then(|| table(notice.table))}
    }
}

/// Draws a notice's table. The first row is the header.
fn table(rows: Vec<Vec<String>>) -> AnyView {
    let mut rows = rows.into_iter();
    let headings = rows.next().unwrap_or_default();
    let head = headings
        .into_iter()
        .map(|text| view! { <th scope="col">{text}</th> });
    let row = |cells: Vec<String>| {
        let cells = cells.into_iter().map(|text| view! { <td>{text}</td> });
        view! { <tr>{cells.collect_view()}</tr> }
    };
    view! {
        <div class="details" tabindex="0" role="region" aria-label="Details">
            <table class="table">
                <thead>
                    <tr>{head.collect_view()}</tr>
                </thead>
                <tbody>{rows.map(row).collect_view()}</tbody>
            </table>
        </div>
    }
    .into_any()
}
