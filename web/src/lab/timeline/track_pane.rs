//! The track on the page: a slider of simulated time.

use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::html::Div;
use leptos::prelude::*;
use quorate_base::Micros;
use quorate_sim::{Mark, MarkKind};

use super::pointer::{Ground, select_mark};
use super::scale::Scale;
use super::thin::Columns;
use super::track::{self, Marks, Outline};
use super::{View, emphasis, hover};
use crate::format;
use crate::lab::state::Selection;
use crate::shared::canvas::{Extent, Point, Sheet, use_extent, use_palette};
use crate::subject::Subject;

/// The track.
#[component]
pub(super) fn TrackPane(view: View) -> impl IntoView {
    let node = NodeRef::<Div>::new();
    let extent = use_extent(node, view.state.theme_epoch);
    let (still, moving) = draw_track(view, extent);
    let hand = Hand::new(view, Ground { node, extent });
    let spoken = Memo::new(move |_| spoken_time(view));
    let now_ms = Memo::new(move |_| view.state.reading.read().now.as_millis() / 10 * 10);
    let has_keys = RwSignal::new(false);
    let title = move || {
        if has_keys.get() {
            last_mark(view)
        } else {
            hand.words.get()
        }
    };
    view! {
        <div
            class="track"
            node_ref=node
            role="slider"
            tabindex="0"
            aria-label="Simulated time"
            aria-valuemin="0"
            aria-valuemax=move || view.until.get().as_millis().to_string()
            aria-valuenow=move || now_ms.get().to_string()
            aria-valuetext=spoken
            title=title
            data-tip
            on:focus=move |_| has_keys.set(true)
            on:blur=move |_| has_keys.set(false)
            on:pointerdown=move |event| hand.press(&event)
            on:pointermove=move |event| {
                has_keys.set(false);
                hand.follow(&event);
            }
            on:pointerup=move |_| hand.release()
            on:pointercancel=move |_| hand.release()
            on:keydown=move |event| press_key(view, &event)
        >
            <canvas class="layer" node_ref=still.node() aria-hidden="true"></canvas>
            <canvas class="layer" node_ref=moving.node() aria-hidden="true"></canvas>
        </div>
    }
}

/// Draws the bands and marks when they change, and the present with every frame.
fn draw_track(view: View, extent: ReadSignal<Extent>) -> (Sheet, Sheet) {
    let (still, moving) = (Sheet::new(), Sheet::new());
    let palette = use_palette(view.state.theme_epoch);
    // At the pace of text: a busy run has a commit in nearly every frame.
    let marks = Memo::new(move |_| {
        view.state.reading.track();
        view.state.with_history(Marks::of)
    });
    let outline = Memo::new(move |_| {
        view.state.frame.track();
        let (extent, end) = (extent.get(), view.present.get().end);
        let (marks, run, subject) = (marks.get(), view.state.run_epoch.get(), view.subject.get());
        let outline = || {
            view.state
                .with_history(|history| Outline::new(history, marks, extent, end, run, subject))
        };
        extent.is_visible().then(outline)
    });
    let columns = StoredValue::new_local(Columns::default());
    Effect::new(move |_| {
        let (palette, outline) = (palette.read(), outline.get());
        let (Some(palette), Some(outline)) = (&*palette, outline) else {
            return;
        };
        let until = view.until.get();
        still.draw(palette, outline.extent, palette.surface, &|pen| {
            columns.update_value(|columns| {
                view.state.with_history(|history| {
                    track::draw_still(pen, history, &outline, columns, until);
                });
            });
        });
    });
    let chosen = Memo::new(move |_| chosen_moment(view));
    Effect::new(move |_| {
        let (palette, extent, present) = (palette.read(), extent.get(), view.present.get());
        if let Some(palette) = palette.as_ref().filter(|_| extent.is_visible()) {
            let scale = track::scale(extent, Micros::ZERO, present.end);
            moving.draw(palette, extent, palette.surface, &|pen| {
                track::draw_moving(pen, &scale, chosen.get(), present.now);
            });
        }
    });
    (still, moving)
}

/// Whether a mark can be pointed at. Commits are too many to be drawn one by one.
fn has_shape(view: View) -> impl Fn(&Mark) -> bool {
    let kinds = emphasis::marks(view.subject.get_untracked());
    move |mark| mark.kind != MarkKind::Commit && kinds.contains(&mark.kind)
}

/// The last mark up to the present, for the keyboard.
fn last_mark(view: View) -> String {
    const KEYS: &str = "Press < or > to go to the previous or next mark.";
    let (now, end) = (view.state.reading.read().now, view.until.get());
    let subject = view.subject.get();
    view.state.with_history(|history| {
        let marks = history.marks();
        let mut past = marks[..marks.partition_point(|mark| mark.at <= now)].iter();
        past.rfind(|mark| subject.stops_at(mark.kind)).map_or_else(
            || KEYS.to_owned(),
            |mark| format!("{} {KEYS}", hover::mark_words(history, mark, end)),
        )
    })
}

/// The moment of the selected mark.
fn chosen_moment(view: View) -> Option<Micros> {
    let Selection::Event(event) = view.state.selection.get() else {
        return None;
    };
    view.state.with_history(|history| {
        let marks = history.marks();
        let after = marks.partition_point(|mark| mark.event < event);
        marks
            .get(after)
            .filter(|mark| mark.event == event)
            .map(|mark| mark.at)
    })
}

/// A pointer on the track, which drags the present.
#[derive(Clone, Copy, Debug)]
struct Hand {
    view: View,
    ground: Ground,
    is_dragging: StoredValue<bool>,
    /// Whether the run moved when the present was taken hold of.
    was_running: StoredValue<bool>,
    /// The mark under it.
    words: RwSignal<String>,
}

impl Hand {
    fn new(view: View, ground: Ground) -> Self {
        Self {
            view,
            ground,
            is_dragging: StoredValue::new(false),
            was_running: StoredValue::new(false),
            words: RwSignal::new(String::new()),
        }
    }

    fn scale(&self) -> Scale {
        let end = self.view.present.get_untracked().end;
        track::scale(self.ground.extent.get_untracked(), Micros::ZERO, end)
    }

    /// Takes hold. While the present is held, the run stands still.
    fn press(&self, event: &PointerEvent) {
        let Some(at) = self.ground.press(event) else {
            return;
        };
        if track::is_on_marks(at.y)
            && select_mark(self.view, &self.scale(), at.x, has_shape(self.view))
        {
            return;
        }
        self.is_dragging.set_value(true);
        let running = self.view.state.running.get_untracked();
        self.was_running.set_value(running);
        if running {
            self.view.state.toggle_running();
        }
        self.drag(at.x);
    }

    fn follow(&self, event: &PointerEvent) {
        let Some(at) = self.ground.point(event) else {
            return;
        };
        if self.is_dragging.get_value() {
            self.drag(at.x);
            return;
        }
        self.look(at);
    }

    fn look(&self, at: Point) {
        let end = self.view.until.get_untracked();
        let mark = track::is_on_marks(at.y).then(|| {
            let scale = self.scale();
            self.view.state.with_history(|history| {
                let mark = hover::mark_at(history, &scale, at.x, has_shape(self.view))?;
                Some(hover::mark_words(history, mark, end))
            })
        });
        let words = mark.flatten().unwrap_or_default();
        if *self.words.read_untracked() != words {
            self.words.set(words);
        }
    }

    fn drag(&self, x: f64) {
        self.view.seek(self.scale().time(x));
    }

    fn release(&self) {
        self.is_dragging.set_value(false);
        if self.was_running.get_value() {
            self.was_running.set_value(false);
            self.view.state.toggle_running();
        }
    }
}

/// The keys of the slider. Those it does not take go on to the page.
fn press_key(view: View, event: &KeyboardEvent) {
    let present = view.present.get_untracked();
    let page = Micros(present.end.0 / 10);
    let step = if event.shift_key() {
        page
    } else {
        Micros(page.0 / 20)
    };
    let now = present.now;
    match event.key().as_str() {
        "ArrowLeft" | "ArrowDown" => view.seek(now - step),
        "ArrowRight" | "ArrowUp" => view.seek(now + step),
        "PageDown" => view.seek(now - page),
        "PageUp" => view.seek(now + page),
        _ => return,
    }
    event.prevent_default();
}

/// The present and the state of the cluster, for a screen reader.
fn spoken_time(view: View) -> String {
    let picture = view.state.reading.read();
    let until = view.until.get();
    let moment = |at| format::moment(at, until);
    let status = match (view.subject.get(), picture.leader) {
        (Subject::Elections, None) => "no leader".to_owned(),
        (Subject::Elections, Some(leader)) => {
            let node = picture.nodes.iter().find(|node| node.id == leader);
            let term = node
                .and_then(|node| node.raft.as_ref())
                .map_or(0, |raft| raft.term);
            format!("{leader} leads term {term}")
        }
        _ => format::count(picture.nodes.len(), "node", "nodes"),
    };
    format!("{} of {}, {status}", moment(picture.now), moment(until))
}
