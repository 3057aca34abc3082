//! The list of tombstones, each with its stage, and the button that prunes.

use leptos::prelude::*;
use quorate_sim::{Action, ProcessState, Snapshot};

use super::of_report;
use crate::format;
use crate::protocol::tombstones::{Backlog, Life, Pruned, Reason, Report};
use crate::state::LabState;
use crate::tombstone::{self, Stage, Status};

/// The stages of a tombstone's life.
const STEPS: [&str; 4] = ["created", "spreading", "confirmed", "pruned"];

/// The list, with the pruning rule below it.
#[component]
pub(super) fn Lives() -> impl IntoView {
    let state = expect_context::<LabState>();
    let rows = of_report(state, |report, snapshot| {
        let row = |life| Row::new(life, snapshot);
        report.lives.iter().map(row).collect::<Vec<_>>()
    });
    let summary = of_report(state, summary);
    let rule = state.view(|snapshot| tombstone::rule(&snapshot.sets));
    let prune = move |_| {
        for node in &state.frame.get_untracked().nodes {
            if node.process == ProcessState::Running {
                state.act(Action::Prune { node: node.id });
            }
        }
    };
    view! {
        <section class="sect lives">
            <header>
                <h2>"Tombstones"</h2>
                <p>{summary}</p>
                <span class="end">
                    <button class="btn small" type="button" on:click=prune>
                        "Prune now"
                    </button>
                </span>
            </header>
            <ul tabindex="0" aria-label="Recent tombstones">
                {move || rows.get().into_iter().map(Row::view).collect_view()}
            </ul>
            <p class="sub">
                "Each removal or overwrite leaves a record, called a tombstone. " {rule}
                " Pruning before every node has confirmed it loses no data, but a node that missed the removal then \
                 needs a copy of the whole set."
            </p>
        </section>
    }
}

/// One tombstone in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Row {
    pub(super) element: String,
    pub(super) origin: String,
    /// The class of each of the [`STEPS`].
    steps: [&'static str; 4],
    pub(super) text: String,
}

impl Row {
    pub(super) fn new(life: &Life, snapshot: &Snapshot) -> Self {
        let status = Status::of(snapshot, std::slice::from_ref(life), life.dot);
        let steps = match (life.pruned.map(|pruned| pruned.reason), status.stage) {
            (Some(Reason::Stable), _) => ["done", "done", "done", "now ok"],
            (Some(_), _) => ["done", "done", "skipped", "now ok"],
            (None, Stage::Created) => ["now", "", "", ""],
            (None, Stage::Spreading) => ["done", "now", "", ""],
            (None, Stage::Safe) => ["done", "done", "now ok", ""],
        };
        let freed = life.pruned.map(freed).unwrap_or_default();
        let age = format::age(snapshot.now.since(life.created));
        Self {
            element: life.element.clone(),
            origin: format!("removed by {}, {age} ago", life.dot.replica.node),
            steps,
            text: format!("{status}{freed}"),
        }
    }

    /// The four stages, with the current one highlighted.
    pub(super) fn stages(&self) -> AnyView {
        let step = |(name, class)| view! { <span class=class>{name}</span> };
        let steps = STEPS.into_iter().zip(self.steps).map(step).collect_view();
        view! { <span class="steps" aria-hidden="true">{steps}</span> }.into_any()
    }

    fn view(self) -> AnyView {
        let stages = self.stages();
        view! {
            <li>
                <span class="what">
                    <s>{self.element}</s>
                    " "
                    <small>{self.origin}</small>
                </span>
                {stages}
                <span>{self.text}</span>
            </li>
        }
        .into_any()
    }
}

/// What pruning has freed, as the end of a status.
fn freed(pruned: Pruned) -> String {
    let bytes = format::thousands(pruned.bytes as u64);
    let nodes = format::count(pruned.nodes, "node", "nodes");
    if pruned.tombstones > pruned.nodes {
        format!("; its batch freed {bytes} bytes on {nodes}")
    } else {
        format!("; {bytes} bytes freed on {nodes}")
    }
}

/// How many tombstones there are, and what pruning would do now.
fn summary(report: &Report, snapshot: &Snapshot) -> String {
    let Some(Backlog {
        node,
        held,
        prunable,
    }) = report.fullest
    else {
        return match report.removals {
            0 => "None yet. Select a node and remove an element to create one.".into(),
            _ => "All have been pruned.".into(),
        };
    };
    let held = format::count(held, "tombstone", "tombstones");
    if prunable > 0 {
        let prunable = format::thousands(prunable as u64);
        return format!("{node} holds {held}, of which {prunable} can be pruned now.");
    }
    let missing = match snapshot.sets.held_back_by {
        Some((replica, _)) => format!("{replica} has not confirmed the latest changes"),
        None => "confirmations are in flight".into(),
    };
    format!("{node} holds {held}. None can be pruned yet: {missing}.")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bytes_of_a_batch_are_not_credited_to_one_tombstone() {
        let text = |tombstones| {
            freed(Pruned {
                reason: Reason::Age,
                nodes: 2,
                tombstones,
                bytes: 1_214,
            })
        };
        assert_eq!(text(2), "; 1,214 bytes freed on 2 nodes");
        assert_eq!(text(9), "; its batch freed 1,214 bytes on 2 nodes");
    }
}
