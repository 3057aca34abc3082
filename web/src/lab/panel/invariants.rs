//! What must always hold, and whether it did.

use leptos::prelude::*;
use quorate_base::Micros;
use quorate_sim::InvariantView;
use quorate_sim::observer::Invariant;

use super::broken::Broken;
use super::injected::InjectedBug;
use crate::format;
use crate::lab::state::LabState;
use crate::shared::icon::{Icon, IconName};

/// One row per invariant.
#[component]
pub(super) fn InvariantsPanel() -> impl IntoView {
    let state = expect_context::<LabState>();
    let names = state.view(|snapshot| {
        snapshot
            .invariants
            .iter()
            .map(|row| (row.name, row.statement, row.group))
            .collect::<Vec<_>>()
    });
    let groups = state.view(|snapshot| {
        let mut groups = Vec::new();
        for row in &snapshot.invariants {
            if !groups.contains(&row.group) {
                groups.push(row.group);
            }
        }
        groups
    });
    let caption = state.view(|snapshot| {
        let checks: u64 = snapshot.invariants.iter().map(|row| row.checks).sum();
        let checked = snapshot
            .invariants
            .iter()
            .filter(|row| row.checks > 0)
            .count();
        format!(
            "{checked} of {} checked so far · total checks: {}",
            snapshot.invariants.len(),
            format::thousands(checks)
        )
    });
    view! {
        <section class="sect">
            <header>
                <h2>"Invariants"</h2>
                <span class="sub">{caption}</span>
            </header>
            <InjectedBug />
            <Broken />
            <table class="table invariants">
                <thead>
                    <tr>
                        <th scope="col">"invariant"</th>
                        <th scope="col" class="r">"checks"</th>
                        <th scope="col" class="r">"last check"</th>
                        <th scope="col">"status"</th>
                    </tr>
                </thead>
                <For each=move || groups.get() key=|group| *group let:group>
                    <tbody>
                        <tr>
                            <th scope="rowgroup" colspan="4">
                                {group}
                            </th>
                        </tr>
                        <For each=move || of_group(&names.get(), group) key=|row| row.0 let:row>
                            <InvariantRow name=row.0 statement=row.1 />
                        </For>
                    </tbody>
                </For>
            </table>
        </section>
    }
}

/// The name and the statement of every invariant of a group.
fn of_group(
    rows: &[(&'static str, &'static str, &'static str)],
    group: &str,
) -> Vec<(&'static str, &'static str)> {
    let rows = rows.iter().filter(|row| row.2 == group);
    rows.map(|(name, statement, _)| (*name, *statement))
        .collect()
}

#[component]
fn InvariantRow(name: &'static str, statement: &'static str) -> impl IntoView {
    let state = expect_context::<LabState>();
    let row =
        state.view(move |snapshot| Row::find(&snapshot.invariants, name, state.run.read().end));
    let verdict = move || {
        let row = row.read();
        let (class, icon, words) = match (row.is_broken, row.is_checked) {
            (true, _) if state.notes.read().excuse.is_some() => {
                ("badge warn", Some(IconName::Warn), "expected loss")
            }
            (true, _) => ("badge bad", Some(IconName::Warn), "violated"),
            (false, true) => ("badge ok", Some(IconName::Check), "holds"),
            (false, false) => ("badge", None, "not checked yet"),
        };
        view! {
            <span class=class>
                {icon.map(|name| view! { <Icon name=name /> })}
                {words}
            </span>
        }
    };
    view! {
        <tr>
            <th scope="row">
                <b>{Invariant::title_of(name)}</b>
                <span>{statement}</span>
            </th>
            <td class="r mono">{move || row.read().checks.clone()}</td>
            <td class="r mono">{move || row.read().last_checked.clone()}</td>
            <td>{verdict}</td>
        </tr>
    }
}

/// One invariant, ready to print.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Row {
    /// Whether there was anything to check so far.
    is_checked: bool,
    checks: String,
    last_checked: String,
    is_broken: bool,
}

impl Row {
    fn find(invariants: &[InvariantView], name: &str, end: Micros) -> Self {
        let found = invariants.iter().find(|row| row.name == name);
        found.map_or_else(Self::default, |row| Self {
            is_checked: row.checks > 0,
            checks: format::thousands(row.checks),
            last_checked: match row.checks {
                0 => String::from("–"),
                _ => format::moment(row.last_checked, end),
            },
            is_broken: row.witness.is_some(),
        })
    }
}
