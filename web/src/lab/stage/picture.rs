//! The ring of the subject Elections: its canvases, and the buttons over them.

use std::sync::Arc;

use leptos::ev::MouseEvent;
use leptos::html::Div;
use leptos::prelude::*;
use quorate_base::Micros;

use super::hit::Hits;
use super::message_hit::MessageHits;
use super::ring::Ring;
use super::scene::{Laid, Scene};
use super::trip::Motion;
use super::{arrows, ground, hover, motion, pick};
use crate::lab::deferred::Step;
use crate::lab::state::{LabState, Selection};
use crate::shared::canvas::{
    Extent, Palette, Point, ReducedMotion, Sheet, use_extent, use_palette,
};

/// The picture.
#[component]
pub(super) fn Picture() -> impl IntoView {
    let state = expect_context::<LabState>();
    let frame = NodeRef::<Div>::new();
    let extent = use_extent(frame, state.theme_epoch);
    let nodes = Memo::new(move |_| {
        let picture = state.frame.read();
        let all = || picture.nodes.iter();
        let voters = all().filter(|node| node.raft.is_some());
        (
            all().map(|node| node.id).collect::<Vec<_>>(),
            voters.map(|node| node.id).collect::<Vec<_>>(),
        )
    });
    // Finding the places takes longer than a frame has, and they change with the nodes only.
    let ring = Memo::new(move |_| {
        let (nodes, voters) = &*nodes.read();
        Arc::new(Ring::new(nodes, voters, extent.get()))
    });
    let laid = Memo::new(move |_| {
        let (extent, ring) = (extent.get(), ring.get());
        extent.is_visible().then(|| {
            let scene = Scene::new(&state.frame.read(), ring, extent, state.selection.get());
            Laid {
                scene: Arc::new(scene),
                extent,
            }
        })
    });
    let palette = use_palette(state.theme_epoch);
    let (still, moving) = draw_on_two_sheets(state, laid, palette);
    let place = |event: &MouseEvent, extent: Extent| {
        let (x, y) = (f64::from(event.offset_x()), f64::from(event.offset_y()));
        Point::new(x / extent.unit, y / extent.unit)
    };
    let words = RwSignal::new(String::new());
    let reduced = ReducedMotion::query();
    let look = move |event: MouseEvent| {
        let under = laid.with_untracked(|laid| {
            let Laid { scene, extent } = laid.as_ref()?;
            let picture = state.frame.read_untracked();
            let at = place(&event, *extent);
            Some(hover::words_at(scene, &picture, at, Motion::of(reduced)))
        });
        words.set(under.unwrap_or_default());
    };
    let choose = move |event: MouseEvent| {
        let picked = laid.with_untracked(|laid| {
            let Laid { scene, extent } = laid.as_ref()?;
            pick::link_at(scene, place(&event, *extent))
        });
        state
            .selection
            .set(picked.map_or(Selection::None, |(a, b)| Selection::Link(a, b)));
    };
    view! {
        // Users who cannot point at a link have its button.
        <div class="stage-canvas" node_ref=frame title=words on:click=choose on:mousemove=look>
            <canvas class="layer" node_ref=still.node() aria-hidden="true"></canvas>
            <canvas class="layer" node_ref=moving.node() aria-hidden="true"></canvas>
            {Step::Buttons.makes(move || view! { <Hits laid /> })}
            {Step::Timeline.makes(move || view! { <MessageHits laid /> })}
        </div>
    }
}

/// Draws the still part when it changes and the moving part with every frame.
fn draw_on_two_sheets(
    state: LabState,
    laid: Memo<Option<Laid>>,
    palette: Memo<Option<Palette>>,
) -> (Sheet, Sheet) {
    let (still, moving) = (Sheet::new(), Sheet::new());
    let is_due = Step::Drawing.is_due();
    let laid = Memo::new(move |_| laid.get().filter(|_| is_due.get()));
    let arrows = Memo::new(move |_| {
        let notes = state.notes.read();
        let is_told = !state.is_guided() || state.is_turn() || state.is_about("ballot");
        let answers = notes
            .ballot
            .as_ref()
            .filter(|_| is_told)
            .map(|it| it.arrows.clone());
        // While the run moves, the appends themselves are drawn.
        let appends = || (!state.running.get()).then(|| notes.stage.log.appends.clone());
        answers
            .filter(|it| !it.is_empty())
            .or_else(appends)
            .unwrap_or_default()
    });
    Effect::new(move |_| {
        let palette = palette.read();
        let (laid, arrows) = (laid.read(), arrows.read());
        if let (Some(palette), Some(Laid { scene, extent })) = (&*palette, &*laid) {
            still.draw(palette, *extent, palette.page, &|pen| {
                ground::draw(pen, scene, &|pen| arrows::draw(pen, scene, &arrows));
            });
        }
    });
    let reduced = ReducedMotion::query();
    Effect::new(move |before: Option<Micros>| {
        let snapshot = state.frame.read();
        let palette = palette.read();
        let laid = laid.read();
        let pace = before.map_or(Micros::ZERO, |before| snapshot.now.since(before));
        let captions = motion::captions(state.running.get(), pace);
        let way = Motion::of(reduced);
        if let (Some(palette), Some(Laid { scene, extent })) = (&*palette, &*laid) {
            moving.draw(palette, *extent, palette.page, &|pen| {
                motion::draw(pen, scene, &snapshot, way, captions);
            });
        }
        snapshot.now
    });
    (still, moving)
}
