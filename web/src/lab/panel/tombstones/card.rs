//! The card of the tombstone that the headline is about: its stage, and what each node knows of it.

use leptos::prelude::*;
use quorate_sim::Snapshot;

use crate::format;
use crate::lab::state::LabState;
use crate::protocol::tombstones::{Featured, Life, NodeRow, Pruned, Reason};
use crate::shared::icon::{Icon, IconName};
use crate::tombstone::{Stage, Status};

/// The stages of a tombstone's life.
const STEPS: [&str; 4] = ["created", "spreading", "confirmed", "pruned"];

const EMPTY: &str = "A removal leaves a record, called a tombstone. It tells the other replicas of the removal, \
                     and is pruned once they all have it.";

/// The card.
#[component]
pub fn TombstoneCard() -> impl IntoView {
    let state = expect_context::<LabState>();
    let shown = state.view(move |snapshot| {
        let featured = state.notes.read_untracked().featured.clone()?;
        Some((Row::new(&featured.life, snapshot), featured))
    });
    let content = move || match shown.get() {
        Some((row, featured)) => life(row, featured),
        None => view! { <header><h2>"No tombstones"</h2></header><p>{EMPTY}</p> }.into_any(),
    };
    view! { <section class="sect tombstone" aria-label="Tombstone">{content}</section> }
}

fn life(row: Row, featured: Featured) -> AnyView {
    let (stages, (question, answer)) = (row.stages(), featured.why);
    let omitted =
        (featured.omitted > 0).then(|| format::count(featured.omitted, "more node", "more nodes"));
    view! {
        <header>
            <h2>"Tombstone of "<s>{row.element}</s></h2>
            <span class="sub">{row.origin}</span>
        </header>
        <p class="progress">{stages}{row.text}</p>
        <ul class="witnesses">{featured.nodes.into_iter().map(node).collect_view()}</ul>
        <p class="sub">{omitted}</p>
        <p class="callout accent"><span><b>{question}</b>" "{answer}</span></p>
    }
    .into_any()
}

fn node(row: NodeRow) -> AnyView {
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

/// One tombstone in words.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Row {
    element: String,
    origin: String,
    /// The class of each of the [`STEPS`].
    steps: [&'static str; 4],
    text: String,
}

impl Row {
    fn new(life: &Life, snapshot: &Snapshot) -> Self {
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
    fn stages(&self) -> AnyView {
        let step = |(name, class)| view! { <span class=class>{name}</span> };
        let steps = STEPS.into_iter().zip(self.steps).map(step).collect_view();
        view! { <span class="steps" aria-hidden="true">{steps}</span> }.into_any()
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
