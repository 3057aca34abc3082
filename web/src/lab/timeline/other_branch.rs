//! The lane of the branch that an action in the past has replaced: its leaders, and a button that opens it.

use leptos::html::Button;
use leptos::prelude::*;
use quorate_base::Micros;

use super::{View, track};
use crate::protocol::{OtherFuture, Request};
use crate::shared::canvas::{Sheet, use_extent, use_palette};

/// The lane, while there is another branch.
#[component]
pub(super) fn OtherBranchLane(view: View) -> impl IntoView {
    let other = view.state.of_run(|run| run.other.clone());
    let is_there = Memo::new(move |_| other.read().is_some());
    move || is_there.get().then(|| untrack(|| lane(view, other)))
}

fn lane(view: View, other: Memo<Option<OtherFuture>>) -> impl IntoView {
    let (state, node, sheet) = (view.state, NodeRef::<Button>::new(), Sheet::new());
    let extent = use_extent(node, state.theme_epoch);
    let palette = use_palette(state.theme_epoch);
    let end = Memo::new(move |_| view.present.read().end);
    Effect::new(move |_| {
        let (palette, other, extent) = (palette.read(), other.read(), extent.get());
        if let (Some(palette), Some(other)) = (&*palette, &*other) {
            let scale = track::scale(extent, Micros::ZERO, end.get());
            sheet.draw(palette, extent, palette.surface, &|pen| {
                track::draw_other_branch(pen, other, &scale, view.subject.get());
            });
        }
    });
    view! {
        <button
            class="other-branch"
            node_ref=node
            type="button"
            aria-label="Other branch"
            title="Switch to the branch that your action replaced. The current branch is kept."
            on:click=move |_| state.ask(&Request::SwapFutures)
        >
            <canvas class="layer" node_ref=sheet.node() aria-hidden="true"></canvas>
        </button>
    }
}
