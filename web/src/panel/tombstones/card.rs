//! The card of the tombstone that the headline is about: its stage, and what each node knows of it.

use leptos::prelude::*;

use super::lives::Row;
use crate::format;
use crate::icon::{Icon, IconName};
use crate::protocol::tombstones::{Featured, NodeRow};
use crate::state::LabState;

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
