//! The timeline: the whole run beside the transport, and on request one stretch of it as a space-time diagram.
//!
//! Both are views of the same history with two axes of time. The brush on the upper one is the
//! range of the lower one; dragging the present seeks, and the wheel zooms both from the whole
//! run to a single message. What they emphasize depends on the subject.

#![expect(
    unreachable_pub,
    reason = "`#[component]` makes the properties of components public that are not"
)]
#![allow(
    clippy::large_types_passed_by_value,
    reason = "a view is a bundle of handles, and copied when the page is built"
)]

mod bands;
mod bar;
mod diagram;
mod diagram_pane;
mod emphasis;
mod gesture;
mod hover;
mod lanes;
mod marks;
mod other_branch;
mod pointer;
mod scale;
mod strands;
mod thin;
mod track;
mod track_pane;
mod trend;
mod wheel;
mod window;

use leptos::prelude::*;
use quorate::Micros;
use quorate_sim::History;

use self::window::{Edge, Present, Window};
use crate::canvas::ReducedMotion;
use crate::deferred::Step;
use crate::runbar::RunBar;
use crate::state::LabState;
use crate::subject::Subject;
use crate::{help, turns, url};

/// The timeline.
#[component]
pub fn Timeline() -> impl IntoView {
    let view = View::new(expect_context::<LabState>());
    // An embed has no button for it.
    let is_expanded = RwSignal::new(url::is_embedded());
    let diagram = move || view! { <diagram_pane::DiagramPane view /> };
    view! {
        <section class="timeline" class:expanded=is_expanded aria-label="Timeline">
            <div class="page">
                <RunBar />
                <div class="timeline-canvas">
                    {Step::Track.makes(move || view! { <track_pane::TrackPane view /> })}
                    <other_branch::OtherBranchLane view />
                    {turns::when(is_expanded.into(), diagram.into())}
                </div>
                <div class="extras" class:advanced=move || !is_expanded.get()>
                    <button
                        class="btn ghost small"
                        type="button"
                        title="Show every message in a space-time diagram"
                        aria-expanded=move || is_expanded.get().to_string()
                        on:click=move |_| is_expanded.update(|it| *it = !*it)
                    >
                        "Diagram"
                    </button>
                    <button class="btn ghost small" type="button" title="Keyboard shortcuts (?)" on:click=|_| help::open()>
                        "Shortcuts"
                    </button>
                </div>
                {turns::when(is_expanded.into(), (move || view! { <bar::Bar view /> }).into())}
            </div>
        </section>
    }
}

/// Which part of the run is in view, and what moves it.
#[derive(Clone, Copy, Debug)]
struct View {
    state: LabState,
    window: RwSignal<Window>,
    present: Memo<Present>,
    /// The end of the scenario.
    until: Memo<Micros>,
    /// The page's subject, once the code that draws it has been loaded.
    subject: Memo<Subject>,
    /// Whether the diagram is visible. Without it the window has no brush.
    has_diagram: RwSignal<bool>,
    reduced: ReducedMotion,
}

impl View {
    fn new(state: LabState) -> Self {
        let until = state.of_run(|run| run.end);
        let present = Memo::new(move |_| {
            let now = state.frame.read().now;
            let reached = state.with_history(History::end);
            let horizon = match state.subject.get() {
                Subject::Elections => scale::horizon_of_terms,
                _ => scale::horizon,
            };
            // A story fills the axis, however long its scenario could go on.
            let story_end = state
                .story
                .read()
                .as_ref()
                .map(|it| it.end + Micros(it.end.0 / 16));
            let reached = reached.max(now);
            Present {
                now,
                end: story_end
                    .filter(|end| reached < *end)
                    .unwrap_or_else(|| horizon(until.get(), reached)),
            }
        });
        let subject = Memo::new(move |_| state.subject.get());
        let initial = move || Window::initial(until.get_untracked(), subject.get_untracked());
        let window = RwSignal::new(initial());
        Effect::watch(
            move || (state.run_epoch.get(), subject.get()),
            move |_, _, _| window.set(initial()),
            false,
        );
        Self {
            state,
            window,
            present,
            until,
            subject,
            has_diagram: RwSignal::new(false),
            reduced: ReducedMotion::query(),
        }
    }

    /// The first and the last moment of the window.
    fn range(&self) -> (Micros, Micros) {
        let (window, present) = (self.window.get(), self.present.get());
        if self.reduced.is_wanted() {
            window.stepwise(present)
        } else {
            window.range(present)
        }
    }

    fn change(&self, change: impl FnOnce(Window, Present) -> Window) {
        let present = self.present.get_untracked();
        self.window
            .update(|window| *window = change(*window, present));
    }

    /// Shows `factor` times as much, around the moment `at`.
    fn zoom(&self, factor: f64, at: Micros) {
        self.change(|window, present| window.zoomed(factor, at, present));
    }

    /// Shows twice or half as much around the present, or around the middle if that is elsewhere.
    fn zoom_at_present(&self, factor: f64) {
        let present = self.present.get_untracked();
        let (from, to) = self.window.get_untracked().range(present);
        let middle = Micros(u64::midpoint(from.0, to.0));
        let is_inside = (from..=to).contains(&present.now);
        self.zoom(factor, if is_inside { present.now } else { middle });
    }

    /// Moves the window by a span of time in microseconds, to later moments if it is positive.
    fn pan(&self, by: f64) {
        self.change(|window, present| window.panned(by, present));
    }

    fn move_edge(&self, edge: Edge, to: Micros) {
        self.change(|window, present| window.with_edge(edge, to, present));
    }

    fn show_whole(&self) {
        self.window.set(Window::Whole);
    }

    /// Goes to a moment, at most the end of the scenario.
    fn seek(&self, to: Micros) {
        self.state.seek(to.min(self.until.get_untracked()));
    }
}
