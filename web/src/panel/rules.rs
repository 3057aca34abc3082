//! Rules that can be broken on purpose: what real systems did wrong, and what comes of it.

use leptos::prelude::*;
use web_sys::HtmlSelectElement;

use crate::icon::{Icon, IconName};
use crate::protocol::{Request, Rule};
use crate::state::LabState;

/// The menu of rules, or the one that the nodes of this run break.
#[component]
pub(super) fn Rules() -> impl IntoView {
    let state = expect_context::<LabState>();
    let broken = state.of_run(|run| {
        let name = run.broken.as_ref()?;
        let rule = run.rules.iter().find(|rule| rule.name == *name);
        Some(rule.map_or(("", None), |rule| (rule.bug, rule.precedent)))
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
        let group = move |label: &'static str, has_precedent: bool| {
            let rules = rules.get().into_iter();
            let members = rules.filter(|rule| rule.precedent.is_some() == has_precedent);
            view! { <optgroup label=label>{members.map(option).collect_view()}</optgroup> }
        };
        view! {
            <label class="field rules">
                <span>"Break a rule"</span>
                <select class="select" on:change:target=move |event| choose(event.target())>
                    <option value="">"Choose a bug…"</option>
                    {group("Bugs that real systems had", true)}
                    {group("Rules that are easily left out", false)}
                </select>
            </label>
        }
    };
    let notice = move |bug: &'static str, account: Option<&'static str>| {
        view! {
            <div class="callout warn">
                <Icon name=IconName::Warn />
                <p>
                    <b>"These nodes break a rule: "</b>
                    {bug}
                    ". "
                    {account}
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
        Some((bug, precedent)) => notice(bug, precedent.map(|(_, account)| account)).into_any(),
        None if rules.read().is_empty() => ().into_any(),
        None => menu().into_any(),
    }
}

fn option(rule: Rule) -> impl IntoView {
    let words = match rule.precedent {
        Some((system, _)) => format!("{system}: {}", rule.bug),
        None => rule.bug.to_owned(),
    };
    view! { <option value=rule.name>{words}</option> }
}
