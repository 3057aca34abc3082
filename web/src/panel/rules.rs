//! Rules that can be broken on purpose: what real systems did wrong, and what comes of it.

use leptos::prelude::*;
use web_sys::HtmlSelectElement;

use crate::icon::{Icon, IconName};
use crate::protocol::Request;
use crate::state::LabState;

/// The menu of rules, or the one that the nodes of this run break.
#[component]
pub(super) fn Rules() -> impl IntoView {
    let state = expect_context::<LabState>();
    let broken = state.of_run(|run| {
        let name = run.broken.as_ref()?;
        let rule = run.rules.iter().find(|(rule, _)| rule == name);
        Some(rule.map_or("", |(_, bug)| *bug))
    });
    let rules = state.of_run(|run| run.rules.clone());
    let choose = move |menu: HtmlSelectElement| {
        let name = menu.value();
        // So that the same rule can be chosen again, if nothing comes of it.
        menu.set_value("");
        if !name.is_empty() {
            state.ask(&Request::Break(name));
        }
    };
    let menu = move || {
        let option = |(name, bug)| view! { <option value=name>{bug}</option> };
        view! {
            <label class="field rules">
                <span>"Break a rule"</span>
                <select class="select" on:change:target=move |event| choose(event.target())>
                    <option value="">"What real systems did wrong…"</option>
                    {rules.get().into_iter().map(option).collect_view()}
                </select>
            </label>
        }
    };
    let notice = move |bug: &'static str| {
        view! {
            <div class="callout warn">
                <Icon name=IconName::Warn />
                <p>
                    <b>"These nodes break a rule: "</b>
                    {bug}
                    "."
                </p>
                <button
                    class="btn small"
                    type="button"
                    on:click=move |_| state.ask(&Request::Break(String::new()))
                >
                    "Run it without the bug"
                </button>
            </div>
        }
    };
    move || match broken.get() {
        Some(bug) => notice(bug).into_any(),
        None if rules.read().is_empty() => ().into_any(),
        None => menu().into_any(),
    }
}
