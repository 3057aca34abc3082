//! The component that shows the cluster as a ring for the subject Elections: two canvases, and the buttons over them.

use std::sync::Arc;

use leptos::ev::MouseEvent;
use leptos::html::Div;
use leptos::prelude::*;
use quorate_base::{Micros, NodeId};

use super::hit::NodeAndLinkButtons;
use super::message_hit::MessageButtons;
use super::ring::Ring;
use super::scene::{Scene, SizedScene};
use super::trip::Motion;
use super::{arrows, hover, motion, pick, static_layer};
use crate::lab::deferred::Step;
use crate::lab::state::{LabState, Selection};
use crate::protocol::logs::Arrow;
use crate::shared::canvas::{
    Extent, Palette, Point, ReducedMotion, Sheet, use_extent, use_palette,
};

/// The nodes that the layout of the ring depends on.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Members {
    nodes: Vec<NodeId>,
    /// The nodes that run Raft.
    voters: Vec<NodeId>,
}

/// The ring. Hovering over a message or a link shows a tooltip, and a click selects a link.
#[component]
pub(super) fn RingView() -> impl IntoView {
    let state = expect_context::<LabState>();
    let container = NodeRef::<Div>::new();
    let extent = use_extent(container, state.theme_epoch);
    let members = Memo::new(move |_| {
        let snapshot = state.frame.read();
        let voters = snapshot.nodes.iter().filter(|node| node.raft.is_some());
        Members {
            nodes: snapshot.nodes.iter().map(|node| node.id).collect(),
            voters: voters.map(|node| node.id).collect(),
        }
    });
    // Computing the layout takes longer than a frame, so it is repeated only when the nodes or the size change.
    let ring = Memo::new(move |_| {
        let Members { nodes, voters } = &*members.read();
        Arc::new(Ring::new(nodes, voters, extent.get()))
    });
    let reduced_motion = ReducedMotion::query();
    let sized_scene = Memo::new(move |_| {
        let (extent, ring) = (extent.get(), ring.get());
        extent.is_visible().then(|| {
            let snapshot = state.frame.read();
            let mut scene = Scene::new(&snapshot, ring, extent, state.selection.get());
            if !state.running.get() {
                scene.avoid_messages(&snapshot, Motion::of(reduced_motion), extent);
            }
            SizedScene {
                scene: Arc::new(scene),
                extent,
            }
        })
    });
    let palette = use_palette(state.theme_epoch);
    let (static_sheet, animated_sheet) = create_layers(state, sized_scene, palette);
    let pointer_position = |event: &MouseEvent, extent: Extent| {
        let (x, y) = (f64::from(event.offset_x()), f64::from(event.offset_y()));
        Point::new(x / extent.unit, y / extent.unit)
    };
    let tooltip = RwSignal::new(String::new());
    let update_tooltip = move |event: MouseEvent| {
        let text = sized_scene.with_untracked(|sized_scene| {
            let SizedScene { scene, extent } = sized_scene.as_ref()?;
            let snapshot = state.frame.read_untracked();
            let at = pointer_position(&event, *extent);
            Some(hover::tooltip_at(
                scene,
                &snapshot,
                at,
                Motion::of(reduced_motion),
            ))
        });
        tooltip.set(text.unwrap_or_default());
    };
    let select_link = move |event: MouseEvent| {
        let picked = sized_scene.with_untracked(|sized_scene| {
            let SizedScene { scene, extent } = sized_scene.as_ref()?;
            let (snapshot, at) = (
                state.frame.read_untracked(),
                pointer_position(&event, *extent),
            );
            // A moving message would select a link at random.
            let message = pick::message_at(scene, &snapshot, at, Motion::of(reduced_motion))
                .filter(|_| !state.running.get_untracked());
            match message {
                Some(flight) => Some((flight.from.min(flight.to), flight.from.max(flight.to))),
                None => pick::link_at(scene, at),
            }
        });
        state
            .selection
            .set(picked.map_or(Selection::None, |(a, b)| Selection::Link(a, b)));
    };
    view! {
        // Keyboard users select a link with its button instead.
        <div class="stage-canvas" node_ref=container title=tooltip on:click=select_link on:mousemove=update_tooltip>
            <canvas class="layer" node_ref=static_sheet.node() aria-hidden="true"></canvas>
            <canvas class="layer" node_ref=animated_sheet.node() aria-hidden="true"></canvas>
            {Step::Buttons.makes(move || view! { <NodeAndLinkButtons sized_scene /> })}
            {Step::Timeline.makes(move || view! { <MessageButtons sized_scene /> })}
        </div>
    }
}

/// The arrows to draw: the replies of the ballot if it has any, and otherwise the latest appends.
fn shown_arrows(state: LabState) -> Vec<Arrow> {
    let notes = state.notes.read();
    let shows_ballot = !state.is_guided() || state.is_turn() || state.is_about("ballot");
    if shows_ballot
        && let Some(ballot) = &notes.ballot
        && !ballot.arrows.is_empty()
    {
        return ballot.arrows.clone();
    }
    // While the run plays, the appends are drawn as moving messages instead.
    if state.running.get() {
        return Vec::new();
    }
    notes.stage.log.appends.clone()
}

/// Creates the two canvases. The static one is redrawn when the scene changes, and the animated one in every frame.
fn create_layers(
    state: LabState,
    sized_scene: Memo<Option<SizedScene>>,
    palette: Memo<Option<Palette>>,
) -> (Sheet, Sheet) {
    let (static_sheet, animated_sheet) = (Sheet::new(), Sheet::new());
    let is_due = Step::Drawing.is_due();
    // Nothing is drawn until the page has been built up to the step for the canvases.
    let sized_scene = Memo::new(move |_| sized_scene.get().filter(|_| is_due.get()));
    let arrows = Memo::new(move |_| shown_arrows(state));
    Effect::new(move |_| {
        let palette = palette.read();
        let (sized_scene, arrows) = (sized_scene.read(), arrows.read());
        if let (Some(palette), Some(SizedScene { scene, extent })) = (&*palette, &*sized_scene) {
            static_sheet.draw(palette, *extent, palette.page, &|pen| {
                static_layer::draw(pen, scene, &|pen| arrows::draw(pen, scene, &arrows));
            });
        }
    });
    let reduced_motion = ReducedMotion::query();
    Effect::new(move |previous_time: Option<Micros>| {
        let snapshot = state.frame.read();
        let palette = palette.read();
        let (sized_scene, arrows) = (sized_scene.read(), arrows.read());
        let pace = previous_time.map_or(Micros::ZERO, |previous_time| {
            snapshot.now.since(previous_time)
        });
        let captions = motion::captions(state.running.get(), pace);
        let motion = Motion::of(reduced_motion);
        if let (Some(palette), Some(SizedScene { scene, extent })) = (&*palette, &*sized_scene) {
            animated_sheet.draw(palette, *extent, palette.page, &|pen| {
                motion::draw(pen, scene, &snapshot, &arrows, motion, captions);
            });
        }
        snapshot.now
    });
    (static_sheet, animated_sheet)
}
