//! The timeline's lane for the other branch: the part of the run that an action in the past replaced.
//!
//! The lane shows that branch's leaders, and a click on it switches to the branch.

use leptos::html::Button;
use leptos::prelude::*;
use quorate_base::Micros;

use super::{View, track};
use crate::protocol::{OtherBranch, Request};
use crate::shared::canvas::{Sheet, use_extent, use_palette};

/// Shows the lane while another branch exists.
#[component]
pub(super) fn OtherBranchLane(view: View) -> impl IntoView {
    let other = view.state.of_run(|run| run.other.clone());
    let exists = Memo::new(move |_| other.read().is_some());
    move || exists.get().then(|| untrack(|| lane(view, other)))
}

/// The lane itself: a button that contains a canvas on the same axis as the track.
fn lane(view: View, other: Memo<Option<OtherBranch>>) -> impl IntoView {
    let state = view.state;
    let node = NodeRef::<Button>::new();
    let sheet = Sheet::new();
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
            on:click=move |_| state.ask(&Request::SwapBranches)
        >
            <canvas class="layer" node_ref=sheet.node() aria-hidden="true"></canvas>
        </button>
    }
}
