//! The Invariants panel: lists every invariant, how often it was checked, and whether it was violated.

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
    let definitions = state.view(|snapshot| {
        snapshot
            .invariants
            .iter()
            .map(|row| Definition {
                name: row.name,
                statement: row.statement,
                group: row.group,
            })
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
                        <For each=move || of_group(&definitions.get(), group) key=|row| row.name let:row>
                            <InvariantRow name=row.name statement=row.statement />
                        </For>
                    </tbody>
                </For>
            </table>
        </section>
    }
}

/// The parts of an invariant that do not change during a run.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Definition {
    name: &'static str,
    statement: &'static str,
    group: &'static str,
}

fn of_group(definitions: &[Definition], group: &str) -> Vec<Definition> {
    definitions
        .iter()
        .filter(|definition| definition.group == group)
        .copied()
        .collect()
}

#[component]
fn InvariantRow(name: &'static str, statement: &'static str) -> impl IntoView {
    let state = expect_context::<LabState>();
    let row =
        state.view(move |snapshot| Row::find(&snapshot.invariants, name, state.run.read().end));
    let verdict = move || {
        let row = row.read();
        let (class, icon, label) = match (row.is_violated, row.is_checked) {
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
                {label}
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

/// The status of one invariant, formatted for display.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Row {
    /// Whether the invariant has been checked at least once.
    is_checked: bool,
    checks: String,
    last_checked: String,
    is_violated: bool,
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
            is_violated: row.witness.is_some(),
        })
    }
}
