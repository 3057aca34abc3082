//! Builds the page in steps, each in a task of its own.
//!
//! A browser compiles each WebAssembly function at its first call, which takes half of the time to build the page. If
//! the page were built in one task, the stage would wait for the panel and the timeline, and clicks would go unanswered
//! meanwhile.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;

use crate::lab::turns;

/// The steps of building the page, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// The top of the page.
    Masthead = 1,
    /// The headline and its actions.
    Lead,
    /// The tools and the strip of the stage.
    Stage,
    /// The layout of the nodes.
    Nodes,
    /// The buttons of the nodes.
    Buttons,
    /// The canvases of the stage.
    Drawing,
    /// The loading screen is removed, which makes the page visible.
    Shown,
    /// The card, the disclosures, and what is hidden at first.
    Side,
    /// The controls of the run.
    Timeline,
    /// The timeline's track, which shows the whole run.
    Track,
}

/// The number of completed steps, provided as a context.
#[derive(Clone, Copy, Debug)]
struct Progress(RwSignal<u8>);

/// Starts building the page. The first step runs in the next task.
pub fn start() {
    let progress = Progress(RwSignal::new(0));
    provide_context(progress);
    progress.schedule_next_step();
}

impl Progress {
    fn schedule_next_step(self) {
        let completed = self.0.get_untracked();
        if completed < Step::Shown as u8 {
            // The page is still hidden, so there is no need to wait for an animation frame.
            Timeout::new(0, move || self.run_step()).forget();
        } else if completed < Step::Track as u8 {
            turns::take(move || {
                self.run_step();
                // A step always does work, so the next one waits for another frame.
                true
            });
        }
    }

    fn run_step(self) {
        let step = self.0.get_untracked() + 1;
        self.0.set(step);
        if step == Step::Shown as u8 {
            // The style sheet hides the page while this element exists.
            if let Some(loading) = document().get_element_by_id("loading") {
                loading.remove();
            }
        }
        self.schedule_next_step();
    }
}

impl Step {
    /// Returns a memo that becomes true when this step is reached.
    pub fn is_due(self) -> Memo<bool> {
        let Progress(completed) = expect_context();
        Memo::new(move |_| completed.get() >= self as u8)
    }

    /// Renders nothing until this step is reached, and then `view`. If the step has already passed, the view is queued
    /// with [`turns::soon`].
    pub fn makes(self, view: impl Into<ViewFn>) -> AnyView {
        self.show(view.into())
    }

    /// The body of [`Self::makes`]. It is not generic, so the binary has one copy of it.
    fn show(self, view: ViewFn) -> AnyView {
        let is_due = self.is_due();
        if is_due.get_untracked() {
            return turns::soon(view);
        }
        turns::when(is_due.into(), view)
    }
}
