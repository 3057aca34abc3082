//! The timeline: the playback controls, and a track of the whole run that you drag to seek.
//!
//! Merges and Tombstones have no track, because their stage has its own History diagram.

#![expect(
    unreachable_pub,
    reason = "`#[component]` makes the properties of components public that are not"
)]

mod bands;
mod emphasis;
mod hover;
mod other_branch;
mod pointer;
mod scale;
mod thinning;
mod track;
mod track_pane;

use leptos::prelude::*;
use quorate_base::Micros;
use quorate_sim::History;

use crate::lab::deferred::Step;
use crate::lab::help;
use crate::lab::runbar::RunBar;
use crate::lab::state::LabState;
use crate::shared::canvas::{Glyph, GlyphKind};
use crate::subject::Subject;

/// The playback controls and, if the subject has one, the track with its legend.
#[component]
pub fn Timeline() -> impl IntoView {
    let view = View::new(expect_context::<LabState>());
    let has_track = Memo::new(move |_| !view.subject.get().shows_sets());
    let track = move || {
        view! {
            <div class="timeline-canvas">
                {Step::Track.makes(move || view! { <track_pane::TrackPane view /> })}
                <other_branch::OtherBranchLane view />
            </div>
            <div class="legend" role="note" aria-label="Timeline legend">{move || legend(view.subject.get())}</div>
        }
    };
    view! {
        <section class="timeline" data-subject=move || view.subject.get().slug() aria-label="Timeline">
            <div class="page">
                <RunBar />
                {move || has_track.get().then(track)}
                <button
                    class="btn ghost small advanced"
                    type="button"
                    title="Keyboard shortcuts (?)"
                    on:click=|_| help::open()
                >
                    "Shortcuts"
                </button>
            </div>
        </section>
    }
}

/// The glyph and name of each kind of mark that the subject shows.
fn legend(subject: Subject) -> impl IntoView {
    let marks = emphasis::marks(subject).iter().copied();
    let mut kinds: Vec<_> = marks.map(track::glyph).collect();
    if subject == Subject::Scaling {
        kinds.push(GlyphKind::NotCarriedOut);
    }
    // Violations are first in importance, but they are rare, so the legend lists them last.
    kinds.rotate_left(1);
    let entry = |kind: GlyphKind| view! { <span><Glyph kind term=0 />{kind.name()}</span> };
    kinds.into_iter().map(entry).collect_view()
}

/// The current time, and the end of the axis.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Present {
    now: Micros,
    end: Micros,
}

/// The signals that the parts of the timeline share.
#[derive(Clone, Copy, Debug)]
struct View {
    state: LabState,
    present: Memo<Present>,
    /// The end of the scenario.
    until: Memo<Micros>,
    subject: Memo<Subject>,
}

impl View {
    fn new(state: LabState) -> Self {
        let until = state.of_run(|run| run.end);
        let present = Memo::new(move |_| {
            let now = state.frame.read().now;
            let reached = state.with_history(History::end).max(now);
            let default_end = match state.subject.get() {
                Subject::Elections => scale::election_axis_end,
                _ => scale::axis_end,
            };
            // During a story, the axis ends just after the story does, even if its scenario goes on for longer.
            let story_end = state
                .story
                .read()
                .as_ref()
                .map(|story| story.end + Micros(story.end.0 / 16));
            let end = story_end
                .filter(|end| reached < *end)
                .unwrap_or_else(|| default_end(until.get(), reached));
            Present { now, end }
        });
        Self {
            state,
            present,
            until,
            subject: Memo::new(move |_| state.subject.get()),
        }
    }

    /// Seeks to a time, but not beyond the end of the scenario.
    fn seek(&self, to: Micros) {
        self.state.seek(to.min(self.until.get_untracked()));
    }
}
