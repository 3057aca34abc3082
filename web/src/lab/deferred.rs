//! The page is made in steps, each in a task of its own.
//!
//! A browser compiles each function when it is first called, which is half the time that the page takes to be made.
//! Made all at once, the stage would wait for the panel and the timeline, and no click would be heard meanwhile.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;

use crate::lab::turns;

/// What is made, in its order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// The top of the page.
    Masthead = 1,
    /// The headline and its actions.
    Lead,
    /// The tools and the strip of the stage.
    Stage,
    /// The places of the nodes.
    Nodes,
    /// Their buttons.
    Buttons,
    /// The canvases of the stage.
    Drawing,
    /// The page is shown.
    Shown,
    /// The card, the disclosures, and what is hidden at first.
    Side,
    /// The controls of the run.
    Timeline,
    /// The whole run.
    Track,
}

/// How many steps were taken.
#[derive(Clone, Copy, Debug)]
struct Taken(RwSignal<u8>);

/// Takes all steps, from the next task on.
pub fn start() {
    let taken = Taken(RwSignal::new(0));
    provide_context(taken);
    taken.go_on();
}

impl Taken {
    fn go_on(self) {
        let taken = self.0.get_untracked();
        if taken < Step::Shown as u8 {
            // Nothing is shown yet, so no frame is waited for.
            Timeout::new(0, move || self.step()).forget();
        } else if taken < Step::Track as u8 {
            turns::take(move || {
                self.step();
                true
            });
        }
    }

    fn step(self) {
        let step = self.0.get_untracked() + 1;
        self.0.set(step);
        if step == Step::Shown as u8 {
            // The style sheet hides the page as long as this is there.
            if let Some(loading) = document().get_element_by_id("loading") {
                loading.remove();
            }
        }
        self.go_on();
    }
}

impl Step {
    /// Becomes true with this step.
    pub fn is_due(self) -> Memo<bool> {
        let Taken(taken) = expect_context();
        Memo::new(move |_| taken.get() >= self as u8)
    }

    /// Nothing until this step, and then the view. Once the page is made, the view has a turn of its own.
    pub fn makes(self, view: impl Into<ViewFn>) -> AnyView {
        self.show(view.into())
    }

    fn show(self, view: ViewFn) -> AnyView {
        let is_due = self.is_due();
        if is_due.get_untracked() {
            return turns::soon(view);
        }
        turns::when(is_due.into(), view)
    }
}
