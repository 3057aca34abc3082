//! The space-time diagram on the page: drag to pan, click to go to a moment.

use leptos::ev::{PointerEvent, WheelEvent};
use leptos::html::Div;
use leptos::prelude::*;
use quorate::Micros;
use quorate_sim::Mark;

use super::diagram::{self, Diagram};
use super::lanes::Lanes;
use super::pointer::{Ground, select_mark};
use super::scale::Scale;
use super::strands::{Loom, Strands};
use super::{View, hover, track, wheel};
use crate::canvas::{Extent, Point, Sheet, column, real, use_extent, use_palette};
use crate::format::moment;

/// The space-time diagram.
#[component]
pub(super) fn DiagramPane(view: View) -> impl IntoView {
    let node = NodeRef::<Div>::new();
    let extent = use_extent(node, view.state.theme_epoch);
    Effect::new(move |_| view.has_diagram.set(extent.get().is_visible()));
    on_cleanup(move || _ = view.has_diagram.try_set(false));
    let lanes = Memo::new(move |_| {
        let picture = view.state.frame.read();
        let (from, to) = view.range();
        let (extent, selection) = (extent.get(), view.state.selection.get());
        let (window, room) = (track::scale(extent, from, to), diagram::room(extent));
        let subject = view.subject.get();
        view.state.with_history(|history| {
            Lanes::new(history, &picture, &window, room, selection, subject)
        })
    });
    let (names, moving) = draw_diagram(view, extent, lanes);
    let ground = Ground { node, extent };
    let hand = Hand {
        view,
        ground,
        lanes,
        held: StoredValue::new(None),
        words: RwSignal::new(String::new()),
    };
    let label = Memo::new(move |_| spoken_diagram(view));
    view! {
        <div
            class="diagram"
            node_ref=node
            role="img"
            aria-label=label
            title=hand.words
            on:pointerdown=move |event| hand.press(&event)
            on:pointermove=move |event| hand.follow(&event)
            on:pointerup=move |event| hand.release(&event)
            on:pointercancel=move |_| hand.let_go()
            on:wheel=move |event| hand.turn_wheel(&event)
        >
            <canvas class="layer" node_ref=moving.node() aria-hidden="true"></canvas>
            <canvas class="layer" node_ref=names.node() aria-hidden="true"></canvas>
        </div>
    }
}

/// Draws the names of the lanes when they change, the rest with every frame.
fn draw_diagram(view: View, extent: ReadSignal<Extent>, lanes: Memo<Lanes>) -> (Sheet, Sheet) {
    let (names, moving) = (Sheet::new(), Sheet::new());
    let palette = use_palette(view.state.theme_epoch);
    Effect::new(move |_| {
        let (palette, extent, lanes) = (palette.read(), extent.get(), lanes.read());
        if let Some(palette) = palette.as_ref().filter(|_| extent.is_visible()) {
            names.draw(palette, extent, palette.surface, &|pen| {
                diagram::draw_names(pen, &lanes, extent);
            });
        }
    });
    let strands = StoredValue::new_local(Strands::default());
    Effect::new(move |_| {
        let (palette, extent, lanes) = (palette.read(), extent.get(), lanes.read());
        view.state.frame.track();
        let (present, (from, to)) = (view.present.get(), view.range());
        let Some(palette) = palette.as_ref().filter(|_| extent.is_visible()) else {
            return;
        };
        let until = view.until.get();
        let scale = track::scale(extent, from, to);
        let above = track::scale(extent, Micros::ZERO, present.end);
        let brush = (above.x(from), above.x(to).min(above.right + 4.0));
        let (top, pitch) = diagram::rows(extent, lanes.len());
        let words = moment(present.now, until);
        let loom = Loom {
            scale: &scale,
            lanes: &lanes,
            top,
            pitch,
            now: present.now,
            subject: view.subject.get(),
        };
        let (clock, selection) = (words.as_str(), view.state.selection.get());
        moving.draw(palette, extent, palette.surface, &|pen| {
            view.state.with_history(|history| {
                let diagram = Diagram {
                    history,
                    loom,
                    until,
                    clock,
                    extent,
                    selection,
                };
                strands.update_value(|strands| diagram.draw(pen, strands, brush));
            });
        });
    });
    (names, moving)
}

/// A pointer that moved less than this has clicked.
const CLICK: f64 = 4.0;

/// A pointer on the diagram: it pans, or clicks.
#[derive(Clone, Copy, Debug)]
struct Hand {
    view: View,
    ground: Ground,
    lanes: Memo<Lanes>,
    /// Where the pointer went down, and where it was last; the same until it has moved enough.
    held: StoredValue<Option<(f64, f64)>>,
    /// What lies under it.
    words: RwSignal<String>,
}

impl Hand {
    fn scale(&self) -> Scale {
        let (from, to) = untrack(|| self.view.range());
        track::scale(self.ground.extent.get_untracked(), from, to)
    }

    fn press(&self, event: &PointerEvent) {
        if let Some(at) = self.ground.press(event) {
            self.held.set_value(Some((at.x, at.x)));
        }
    }

    #[expect(
        clippy::float_cmp,
        reason = "both are the same number until the pointer has moved"
    )]
    fn follow(&self, event: &PointerEvent) {
        let Some(at) = self.ground.point(event) else {
            return;
        };
        let Some((first, last)) = self.held.get_value() else {
            self.look(at);
            return;
        };
        if first == last && (at.x - first).abs() < CLICK {
            return;
        }
        self.view
            .pan(real(self.scale().span_of(at.x - last).0).copysign(last - at.x));
        self.held.set_value(Some((first, at.x)));
    }

    #[expect(
        clippy::float_cmp,
        reason = "both are the same number until the pointer has moved"
    )]
    fn release(&self, event: &PointerEvent) {
        let held = self.held.get_value();
        self.let_go();
        let Some((first, last)) = held else { return };
        let Some(at) = self.ground.point(event).filter(|_| first == last) else {
            return;
        };
        let lanes = self.lanes.read_untracked();
        let (top, pitch) = diagram::rows(self.ground.extent.get_untracked(), lanes.len());
        let lane = column((at.y - top) / pitch);
        let is_here = |mark: &Mark| lanes.shows(self.view.subject.get_untracked(), mark, lane);
        if !select_mark(self.view, &self.scale(), at.x, is_here) {
            self.view.seek(self.scale().time(at.x));
        }
    }

    fn look(&self, at: Point) {
        let lanes = self.lanes.read_untracked();
        let rows = diagram::rows(self.ground.extent.get_untracked(), lanes.len());
        let words = hover::words_on_lanes(self.view, &self.scale(), &lanes, rows, at);
        if *self.words.read_untracked() != words {
            self.words.set(words);
        }
    }

    fn let_go(&self) {
        self.held.set_value(None);
    }

    fn turn_wheel(&self, event: &WheelEvent) {
        if let Some(at) = self.ground.point(event) {
            wheel::turn(self.view, event, &self.scale(), at.x);
        }
    }
}

/// What the diagram shows, in one sentence.
fn spoken_diagram(view: View) -> String {
    let (nodes, until) = (view.state.reading.read().nodes.len(), view.until.get());
    let (from, to) = untrack(|| view.range());
    let (from, to) = (moment(from, until), moment(to, until));
    format!("Space-time diagram of {nodes} nodes, from {from} to {to}")
}
