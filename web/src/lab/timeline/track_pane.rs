//! The component that shows the track and makes it a slider for simulated time, for both pointer and keyboard.

use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::html::Div;
use leptos::prelude::*;
use quorate_base::Micros;
use quorate_sim::{Mark, MarkKind};

use super::pointer::{Surface, select_mark};
use super::scale::Scale;
use super::thinning::Columns;
use super::track::{self, MarksVersion, RedrawKey};
use super::{View, emphasis, hover};
use crate::format;
use crate::lab::state::Selection;
use crate::shared::canvas::{Extent, Point, Sheet, use_extent, use_palette};
use crate::subject::Subject;

/// The track's two canvases, inside an element with the `slider` role.
#[component]
pub(super) fn TrackPane(view: View) -> impl IntoView {
    let node = NodeRef::<Div>::new();
    let extent = use_extent(node, view.state.theme_epoch);
    let (static_sheet, animated_sheet) = draw_track(view, extent);
    let scrubber = Scrubber::new(view, Surface { node, extent });
    let spoken = Memo::new(move |_| spoken_time(view));
    let now_ms = Memo::new(move |_| view.state.reading.read().now.as_millis() / 10 * 10);
    // Keyboard users cannot hover, so their tooltip describes the last mark before the playhead.
    let uses_keyboard = RwSignal::new(false);
    let title = move || {
        if uses_keyboard.get() {
            keyboard_tooltip(view)
        } else {
            scrubber.tooltip.get()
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
            on:focus=move |_| uses_keyboard.set(true)
            on:blur=move |_| uses_keyboard.set(false)
            on:pointerdown=move |event| scrubber.press(&event)
            on:pointermove=move |event| {
                uses_keyboard.set(false);
                scrubber.pointer_moved(&event);
            }
            on:pointerup=move |_| scrubber.release()
            on:pointercancel=move |_| scrubber.release()
            on:keydown=move |event| press_key(view, &event)
        >
            <canvas class="layer" node_ref=static_sheet.node() aria-hidden="true"></canvas>
            <canvas class="layer" node_ref=animated_sheet.node() aria-hidden="true"></canvas>
        </div>
    }
}

/// Creates the two canvases. The static one is redrawn when its contents change, and the animated one in every frame.
fn draw_track(view: View, extent: ReadSignal<Extent>) -> (Sheet, Sheet) {
    let (static_sheet, animated_sheet) = (Sheet::new(), Sheet::new());
    let palette = use_palette(view.state.theme_epoch);
    // Check for new marks only as often as text is updated, because a busy run has a commit in nearly every frame.
    let marks = Memo::new(move |_| {
        view.state.reading.track();
        view.state.with_history(MarksVersion::of)
    });
    let redraw_key = Memo::new(move |_| {
        view.state.frame.track();
        let (extent, end) = (extent.get(), view.present.get().end);
        let (marks, run, subject) = (marks.get(), view.state.run_epoch.get(), view.subject.get());
        extent.is_visible().then(|| {
            view.state
                .with_history(|history| RedrawKey::new(history, marks, extent, end, run, subject))
        })
    });
    let columns = StoredValue::new_local(Columns::default());
    Effect::new(move |_| {
        let (palette, redraw_key) = (palette.read(), redraw_key.get());
        let (Some(palette), Some(redraw_key)) = (&*palette, redraw_key) else {
            return;
        };
        let until = view.until.get();
        static_sheet.draw(palette, redraw_key.extent, palette.surface, &|pen| {
            columns.update_value(|columns| {
                view.state.with_history(|history| {
                    track::draw_static(pen, history, &redraw_key, columns, until);
                });
            });
        });
    });
    let selected = Memo::new(move |_| selected_time(view));
    Effect::new(move |_| {
        let (palette, extent, present) = (palette.read(), extent.get(), view.present.get());
        if let Some(palette) = palette.as_ref()
            && extent.is_visible()
        {
            let scale = track::scale(extent, Micros::ZERO, present.end);
            animated_sheet.draw(palette, extent, palette.surface, &|pen| {
                track::draw_moving(pen, &scale, selected.get(), present.now);
            });
        }
    });
    (static_sheet, animated_sheet)
}

/// Returns a test for the marks that the pointer can hit. Commits are excluded, because not all of them are drawn.
fn is_selectable(view: View) -> impl Fn(&Mark) -> bool {
    let kinds = emphasis::marks(view.subject.get_untracked());
    move |mark| mark.kind != MarkKind::Commit && kinds.contains(&mark.kind)
}

/// The tooltip for keyboard users: the last mark up to the current time, and the keys that move between marks.
fn keyboard_tooltip(view: View) -> String {
    const KEYS: &str = "Press < or > to go to the previous or next mark.";
    let (now, end) = (view.state.reading.read().now, view.until.get());
    let subject = view.subject.get();
    view.state.with_history(|history| {
        let marks = history.marks();
        let mut past = marks[..marks.partition_point(|mark| mark.at <= now)].iter();
        past.rfind(|mark| subject.stops_at(mark.kind)).map_or_else(
            || KEYS.to_owned(),
            |mark| format!("{} {KEYS}", hover::describe_mark(history, mark, end)),
        )
    })
}

/// The time of the selected mark.
fn selected_time(view: View) -> Option<Micros> {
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

/// Handles the pointer on the track: it drags the playhead, selects marks and shows their tooltips.
#[derive(Clone, Copy, Debug)]
struct Scrubber {
    view: View,
    surface: Surface,
    is_dragging: StoredValue<bool>,
    /// Whether the run was playing when the drag started.
    was_running: StoredValue<bool>,
    /// The description of the mark under the pointer.
    tooltip: RwSignal<String>,
}

impl Scrubber {
    fn new(view: View, surface: Surface) -> Self {
        Self {
            view,
            surface,
            is_dragging: StoredValue::new(false),
            was_running: StoredValue::new(false),
            tooltip: RwSignal::new(String::new()),
        }
    }

    fn scale(&self) -> Scale {
        let end = self.view.present.get_untracked().end;
        track::scale(self.surface.extent.get_untracked(), Micros::ZERO, end)
    }

    /// Selects the mark under the pointer, or else starts a drag. The run pauses during the drag.
    fn press(&self, event: &PointerEvent) {
        let Some(at) = self.surface.press(event) else {
            return;
        };
        if track::is_on_marks(at.y)
            && select_mark(self.view, &self.scale(), at.x, is_selectable(self.view))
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

    /// Handles a pointer move: it continues the drag, or else updates the tooltip.
    fn pointer_moved(&self, event: &PointerEvent) {
        let Some(at) = self.surface.point(event) else {
            return;
        };
        if self.is_dragging.get_value() {
            self.drag(at.x);
            return;
        }
        self.update_tooltip(at);
    }

    fn update_tooltip(&self, at: Point) {
        let end = self.view.until.get_untracked();
        let tooltip = if track::is_on_marks(at.y) {
            let scale = self.scale();
            let description = self.view.state.with_history(|history| {
                let mark = hover::mark_at(history, &scale, at.x, is_selectable(self.view))?;
                Some(hover::describe_mark(history, mark, end))
            });
            description.unwrap_or_default()
        } else {
            String::new()
        };
        if *self.tooltip.read_untracked() != tooltip {
            self.tooltip.set(tooltip);
        }
    }

    fn drag(&self, x: f64) {
        self.view.seek(self.scale().time(x));
    }

    /// Ends the drag, and resumes the run if it was playing before.
    fn release(&self) {
        self.is_dragging.set_value(false);
        if self.was_running.get_value() {
            self.was_running.set_value(false);
            self.view.state.toggle_running();
        }
    }
}

/// Seeks with the arrow and page keys. All other keys are left to the page's shortcuts.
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

/// Describes the current time and the state of the cluster for screen readers.
fn spoken_time(view: View) -> String {
    let snapshot = view.state.reading.read();
    let until = view.until.get();
    let moment = |at| format::moment(at, until);
    let status = match (view.subject.get(), snapshot.leader) {
        (Subject::Elections, None) => "no leader".to_owned(),
        (Subject::Elections, Some(leader)) => {
            let node = snapshot.nodes.iter().find(|node| node.id == leader);
            let term = node
                .and_then(|node| node.raft.as_ref())
                .map_or(0, |raft| raft.term);
            format!("{leader} leads term {term}")
        }
        _ => format::count(snapshot.nodes.len(), "node", "nodes"),
    };
    format!("{} of {}, {status}", moment(snapshot.now), moment(until))
}
