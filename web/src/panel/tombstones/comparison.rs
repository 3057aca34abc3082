//! The elements of each node in the classic OR-Set and in ours, side by side.

use leptos::prelude::*;
use quorate::NodeId;
use quorate_sim::Snapshot;

use super::{experiment_button, of_report};
use crate::format;
use crate::protocol::tombstones::{Experiment, Report};
use crate::state::{LabState, Notes};

/// The most nodes that are listed.
const MOST_ROWS: usize = 5;
/// The most elements that a cell names.
const MOST_NAMES: usize = 6;

/// The table, and what it shows in one sentence.
#[component]
pub(super) fn Comparison() -> impl IntoView {
    let state = expect_context::<LabState>();
    let rows = of_report(state, rows);
    let verdict = of_report(state, |report, snapshot, _| verdict(report, snapshot));
    view! {
        <section class="sect two-sets">
            <header>
                <h2>"Can a removed element come back?"</h2>
                {experiment_button(state, "Run a long partition", Experiment::LongPartition)}
            </header>
            <table class="table tight" aria-label="Elements in both sets">
                <thead>
                    <tr>
                        <th scope="col">"Node"</th>
                        <th scope="col">"Classic OR-Set"</th>
                        <th scope="col">"Quorate"</th>
                    </tr>
                </thead>
                <tbody>{move || rows.get().into_iter().map(Row::view).collect_view()}</tbody>
            </table>
            <p class="sub">{verdict}</p>
        </section>
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Row {
    node: NodeId,
    /// The elements that came back in the classic set.
    resurrected: Option<String>,
    /// Its other elements.
    classic: String,
    ours: String,
}

impl Row {
    fn view(self) -> AnyView {
        let mark = |names| view! { <b class="badge bad">{format!("{names} came back")}</b> };
        view! {
            <tr>
                <th scope="row">{self.node.to_string()}</th>
                <td>{self.classic} " " {self.resurrected.map(mark)}</td>
                <td>{self.ours}</td>
            </tr>
        }
        .into_any()
    }
}

/// The rows of the first nodes. In a large cluster, nodes whose classic sets differ take precedence.
fn rows(report: &Report, snapshot: &Snapshot, notes: &Notes) -> Vec<Row> {
    let mut shown: Vec<&(NodeId, Vec<String>)> = Vec::new();
    for must_differ in [true, false] {
        for entry in &notes.classic {
            let repeats = |it: &&(NodeId, _)| it.0 == entry.0 || must_differ && it.1 == entry.1;
            if shown.len() < MOST_ROWS && !shown.iter().any(repeats) {
                shown.push(entry);
            }
        }
    }
    let row = |replica: &quorate_sim::ReplicaView| {
        let (node, classic) = shown.iter().find(|(node, _)| *node == replica.node)?;
        let back = report.resurrected.iter().find(|(it, _)| it == node);
        let back = back.map_or(&[][..], |(_, names)| names);
        let others = list(classic.iter().filter(|it| back.binary_search(it).is_err()));
        let empty = || String::from("empty");
        Some(Row {
            node: *node,
            resurrected: list(back.iter()),
            classic: others
                .or_else(|| back.is_empty().then(empty))
                .unwrap_or_default(),
            ours: list(replica.elements.iter().map(|it| &it.name)).unwrap_or_else(empty),
        })
    };
    snapshot.sets.replicas.iter().filter_map(row).collect()
}

/// The first names in alphabetical order, and the number of the others. `None` if there are none.
fn list<'a>(names: impl Iterator<Item = &'a String>) -> Option<String> {
    let mut names: Vec<&str> = names.map(String::as_str).collect();
    names.sort_unstable();
    let (first, more) = names.split_at(names.len().min(MOST_NAMES));
    match more.len() {
        _ if first.is_empty() => None,
        0 => Some(first.join(", ")),
        more => Some(format!("{} and {more} more", first.join(", "))),
    }
}

fn verdict(report: &Report, snapshot: &Snapshot) -> String {
    if report.samples.last().is_some_and(|it| it.classic.is_none()) {
        return "The classic set has grown too large, so it is no longer simulated.".into();
    }
    let age = format::setting(report.settings.age_limit);
    let text = if report.resurrected.is_empty() {
        format!(
            "Both sets get the same writes and faults. The classic set prunes by age alone, after {age}."
        )
    } else {
        format!(
            "The classic set pruned the tombstone after {age}, so a returning node's old add looked new. \
             In Quorate, each node's version vector records the adds it has seen, so the element stays removed."
        )
    };
    match snapshot.sets.replicas.len() {
        nodes if nodes > MOST_ROWS => format!("{MOST_ROWS} of {nodes} nodes are shown. {text}"),
        _ => text,
    }
}
