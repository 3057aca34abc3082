//! The memory that each replica uses, by purpose.

use leptos::prelude::*;
use quorate_sim::{BytesView, SetsView};

use crate::format;
use crate::seen::Seen;
use crate::state::LabState;
use crate::turns;

/// The bars that are made in one turn.
const BARS_AT_ONCE: usize = 10;

/// One bar per replica, all on one scale.
#[component]
pub(super) fn BytesTable() -> impl IntoView {
    let state = expect_context::<LabState>();
    let seen = Seen::new();
    let bars = seen.view(state, |snapshot| Bar::all(&snapshot.sets));
    let count = turns::growing(Memo::new(move |_| bars.read().len()), BARS_AT_ONCE);
    view! {
        <section
            class="sect apart"
            on:contentvisibilityautostatechange=move |event: web_sys::Event| seen.follow(&event)
        >
            <header>
                <h2>"Memory"</h2>
                <span class="sub">"of each replica"</span>
            </header>
            <div class="bytes">
                <For each=move || 0..count.get() key=|at| *at let:at>
                    <BarAt bars at />
                </For>
            </div>
            <div class="legend">
                <span><i class="live"></i>"elements"</span>
                <span><i class="ctx"></i>"version vectors"</span>
                <span><i class="tomb"></i>"tombstones"</span>
            </div>
        </section>
    }
}

/// One replica's bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Bar {
    node: String,
    bytes: BytesView,
    /// The largest total of all replicas: the length of the scale. Never zero.
    scale: usize,
}

impl Bar {
    fn all(sets: &SetsView) -> Vec<Self> {
        let totals = sets.replicas.iter().map(|replica| total(replica.bytes));
        let scale = totals.max().unwrap_or(0).max(1);
        let bar = |replica: &quorate_sim::ReplicaView| Self {
            node: replica.node.to_string(),
            bytes: replica.bytes,
            scale,
        };
        sets.replicas.iter().map(bar).collect()
    }

    /// A share of the scale, as a CSS width.
    fn width(&self, bytes: usize) -> String {
        let permille = bytes * 1_000 / self.scale;
        format!("{}.{}%", permille / 10, permille % 10)
    }

    fn words(&self) -> String {
        let BytesView {
            live,
            context,
            journal,
        } = self.bytes;
        format!(
            "{}: {live} bytes of elements, {context} of version vectors, {journal} of tombstones",
            self.node
        )
    }
}

/// The bar at a place of the table. Its elements stay, and get other widths.
#[component]
fn BarAt(bars: Memo<Vec<Bar>>, at: usize) -> impl IntoView {
    let bar = Memo::new(move |_| bars.read().get(at).cloned());
    move || {
        let bar = bar.get()?;
        let (words, bytes) = (bar.words(), bar.bytes);
        Some(view! {
            <div class="brow">
                <span>{bar.node.clone()}</span>
                <div class="bar" role="img" aria-label=words.clone() title=words>
                    <i class="live" style:width=bar.width(bytes.live)></i>
                    <i class="ctx" style:width=bar.width(bytes.context)></i>
                    <i class="tomb" style:width=bar.width(bytes.journal)></i>
                </div>
                <span class="total mono">{format::bytes(total(bytes))}</span>
            </div>
        })
    }
}

const fn total(bytes: BytesView) -> usize {
    bytes.live + bytes.context + bytes.journal
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_largest_replica_fills_its_bar() {
        let bytes = BytesView {
            live: 96,
            context: 18,
            journal: 41,
        };
        let bar = Bar {
            node: "n1".into(),
            bytes,
            scale: total(bytes),
        };
        assert_eq!(bar.width(total(bytes)), "100.0%");
        assert_eq!(bar.width(96), "61.9%");
        assert!(Bar::all(&SetsView::default()).is_empty());
    }
}
