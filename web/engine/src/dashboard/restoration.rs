//! Replays a saved run in slices, so that the page can show the progress and the visitor can leave it.

use quorate_base::Micros;

use super::run::{OPENING, Run, TOUR_END};
use super::saved::{self, Saved};

/// The most simulated time and the most steps that one slice replays.
const SLICE_TIME: Micros = Micros::from_secs(90);
const SLICE_STEPS: usize = 100;

#[derive(Debug)]
pub(super) struct Restoration {
    saved: Saved,
    /// The number of steps that have been replayed.
    done: usize,
}

impl Restoration {
    /// Returns `None` if no visit can have led to `saved`, because one of its times is outside the run.
    pub(super) fn new(saved: Saved, opening: &Run) -> Option<Self> {
        let left_tour_at = saved.steps.first().map_or(saved.at, |step| step.at);
        let is_possible =
            (OPENING..TOUR_END).contains(&left_tour_at) && saved.at <= opening.time_limit();
        is_possible.then_some(Self { saved, done: 0 })
    }

    /// Replays one slice, and returns whether the restoration is over.
    pub(super) fn proceed(&mut self, run: &mut Run) -> bool {
        let until = self.saved.at.min(run.now() + SLICE_TIME);
        for _ in 0..SLICE_STEPS {
            let next = self.saved.steps.get(self.done);
            let Some(step) = next.filter(|step| step.at <= until) else {
                run.advance(until.since(run.now()));
                // The tour stops short if no step has taken it over, which another release's link can cause.
                return run.now() >= self.saved.at || run.is_tour_over() || run.has_ended();
            };
            run.advance(step.at.since(run.now()));
            run.act(step.control);
            self.done += 1;
        }
        false
    }

    /// The text of the value that is being restored.
    pub(super) fn value(&self) -> String {
        saved::write(&self.saved.steps, self.saved.at)
    }

    /// The share of the time that has been replayed.
    pub(super) fn percent(&self, run: &Run) -> u64 {
        run.now().0 * 100 / self.saved.at.0
    }
}
