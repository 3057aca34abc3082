//! The card of the featured tombstone: how close it is to being pruned, and which nodes have seen it.

use leptos::prelude::*;
use quorate_sim::Snapshot;

use crate::format;
use crate::lab::state::LabState;
use crate::protocol::tombstones::{Featured, Life, NodeRow, Pruned, Reason};
use crate::shared::icon::{Icon, IconName};
use crate::tombstone::{Stage, Status};

/// The stages that a tombstone passes through.
const STAGES: [&str; 4] = ["created", "spreading", "confirmed", "pruned"];

const EXPLAINER: &str = "A removal leaves a record, called a tombstone. It tells the other replicas of the removal, \
                         and is pruned once they all have it.";

/// Shows the tombstone that the headline describes, or explains tombstones if there is none.
#[component]
pub fn TombstoneCard() -> impl IntoView {
    let state = expect_context::<LabState>();
    let shown = state.view(move |snapshot| {
        let featured = state.notes.read_untracked().featured.clone()?;
        Some((Summary::new(&featured.life, snapshot), featured))
    });
    let content = move || match shown.get() {
        Some((summary, featured)) => details(summary, featured),
        None => view! { <header><h2>"No tombstones"</h2></header><p>{EXPLAINER}</p> }.into_any(),
    };
    view! { <section class="sect tombstone" aria-label="Tombstone">{content}</section> }
}

fn details(summary: Summary, featured: Featured) -> AnyView {
    let stages = summary.stages();
    let (question, answer) = featured.why;
    let omitted =
        (featured.omitted > 0).then(|| format::count(featured.omitted, "more node", "more nodes"));
    view! {
        <header>
            <h2>"Tombstone of "<s>{summary.element}</s></h2>
            <span class="sub">{summary.origin}</span>
        </header>
        <p class="progress">{stages}{summary.text}</p>
        <ul class="witnesses">{featured.nodes.into_iter().map(node_row).collect_view()}</ul>
        <p class="sub">{omitted}</p>
        <p class="callout accent"><span><b>{question}</b>" "{answer}</span></p>
    }
    .into_any()
}

/// Draws whether one node has seen the tombstone, and the reason.
fn node_row(row: NodeRow) -> AnyView {
    let (class, icon) = if row.has_seen {
        ("u-ok", IconName::Check)
    } else {
        ("u-warn", IconName::Clock)
    };
    view! {
        <li>
            <b>{row.node.to_string()}</b>
            <b class=class><Icon name=icon />{row.answer}</b>
            {row.reason}
        </li>
    }
    .into_any()
}

/// One tombstone, formatted for display.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Summary {
    element: String,
    origin: String,
    /// The CSS class of each of the [`STAGES`].
    stage_classes: [&'static str; 4],
    text: String,
}

impl Summary {
    fn new(life: &Life, snapshot: &Snapshot) -> Self {
        let status = Status::of(snapshot, std::slice::from_ref(life), life.dot);
        let stage_classes = match (life.pruned.map(|pruned| pruned.reason), status.stage) {
            (Some(Reason::Stable), _) => ["done", "done", "done", "now ok"],
            // Pruned without the confirmation of every node.
            (Some(_), _) => ["done", "done", "skipped", "now ok"],
            (None, Stage::Created) => ["now", "", "", ""],
            (None, Stage::Spreading) => ["done", "now", "", ""],
            (None, Stage::Safe) => ["done", "done", "now ok", ""],
        };
        let freed = life.pruned.map_or_default(freed);
        let age = format::age(snapshot.now.since(life.created));
        Self {
            element: life.element.clone(),
            origin: format!("removed by {}, {age} ago", life.dot.replica.node),
            stage_classes,
            text: format!("{status}{freed}"),
        }
    }

    /// The four stages, with the current one highlighted.
    fn stages(&self) -> AnyView {
        let step = |(name, class)| view! { <span class=class>{name}</span> };
        let steps = STAGES
            .into_iter()
            .zip(self.stage_classes)
            .map(step)
            .collect_view();
        view! { <span class="steps" aria-hidden="true">{steps}</span> }.into_any()
    }
}

/// Describes the space that pruning freed, as a suffix of the status text.
fn freed(pruned: Pruned) -> String {
    let bytes = format::thousands(pruned.bytes as u64);
    let nodes = format::count(pruned.nodes, "node", "nodes");
    // More than one tombstone per node was pruned, so the bytes are those of the whole batch.
    if pruned.tombstones > pruned.nodes {
        format!("; its batch freed {bytes} bytes on {nodes}")
    } else {
        format!("; {bytes} bytes freed on {nodes}")
    }
}
