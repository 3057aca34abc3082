//! Each policy's decision at the selected moment.

use leptos::html::Section;
use leptos::prelude::*;
use quorate_web::shared::icon::{Icon, IconName};

use super::controls::{icon_button, policy_name};
use super::state::{State, send};
use crate::protocol::{Explanation, Request};
use crate::text;

pub fn card(state: State) -> impl IntoView {
    let selected = state.setting(|it| it.selected.clone());
    Effect::new(move || {
        state.scores.track();
        match state.tick.get() {
            Some(tick) => send(&Request::Explain {
                tick,
                policy: selected.get(),
            }),
            None => state.moment.set(None),
        }
    });
    let (element, is_open) = (
        NodeRef::<Section>::new(),
        Memo::new(move |_| state.moment.read().is_some()),
    );
    Effect::new(move || {
        if let (true, Some(element)) = (is_open.get(), element.get()) {
            request_animation_frame(move || reveal(&element));
        }
    });
    let step = move |by| {
        let last = state
            .reading
            .read_untracked()
            .as_ref()
            .map_or(0, |it| it.rows - 1);
        state
            .tick
            .update(|tick| *tick = tick.map(|it| it.saturating_add_signed(by).min(last)));
    };
    let title = move || {
        let moment = state.moment.get()?;
        let demand = format!(
            "{} {}, replicas needed: {}",
            text::rate(moment.rate),
            state.unit(),
            moment.needed
        );
        Some(view! { <h2>"Decisions at "{moment.time}</h2><span class="sub">{demand}</span> })
    };
    let link = move || {
        Some(match state.moment.get()?.laboratory {
            Ok(link) => view! {
                <a class="btn small primary" href=link target="_blank" title="Opens the laboratory's simulated cluster">
                    <Icon name=IconName::Play />"Run this on the cluster"
                </a>
            }
            .into_any(),
            Err(reason) => view! { <span class="sub">"The laboratory cannot run this: "{reason}"."</span> }.into_any(),
        })
    };
    let items = move || {
        let moment = state.moment.get()?;
        Some(
            moment
                .decisions
                .into_iter()
                .map(|it| item(state, it, moment.needed))
                .collect_view(),
        )
    };
    view! {
        <section class="card decisions" aria-label="Decisions" node_ref=element hidden=move || !is_open.get()>
            <header>
                {title}
                <div class="end">
                    {link}
                    <div class="group">
                        {icon_button(IconName::Back, "Previous decision", move || step(-1))}
                        {icon_button(IconName::Forward, "Next decision", move || step(1))}
                    </div>
                    {icon_button(IconName::Cross, "Close", move || state.tick.set(None))}
                </div>
            </header>
            <ul>{items}</ul>
        </section>
    }
}

fn item(
    state: State,
    Explanation {
        name,
        ready,
        reason,
        would_change,
    }: Explanation,
    needed: u32,
) -> impl IntoView {
    let (class, status) = match needed.saturating_sub(ready) {
        0 => ("badge ok", format!("{ready} ready")),
        missing => ("badge bad", format!("{ready} ready, {missing} short")),
    };
    view! {
        <li>
            {policy_name(state, &name)}
            <span class=class>{status}</span>
            <div><p>{reason}</p><p class="sub"><b>"What would change it: "</b>{would_change}</p></div>
        </li>
    }
}

/// Scrolls just far enough to show the first decisions, so that the chart stays in view.
fn reveal(card: &web_sys::Element) {
    const VISIBLE_PIXELS: f64 = 200.0;
    let height = document()
        .document_element()
        .map_or(0, |root| root.client_height());
    let hidden = card.get_bounding_client_rect().top() + VISIBLE_PIXELS - f64::from(height);
    window().scroll_by_with_x_and_y(0.0, hidden.max(0.0));
}
