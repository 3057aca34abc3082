//! Postpones the requests that arrive during a seek, so that their effect does not depend on the machine's speed.
//!
//! A seek takes several turns, during which the run is at a moment that the visitor did not choose. A replay with new
//! settings also replaces the run at its end, with anything that was done to it in the meantime.

use super::Engine;
use crate::protocol::{Direction, Request, RunSource};

impl Engine {
    /// Carries out a request, or postpones it until the seek has ended.
    pub(super) fn accept(&mut self, request: Request, clock: &dyn Fn() -> f64) {
        if !self.must_wait(&request) {
            return self.carry_out(request, clock);
        }
        // One drag of a slider passes many values, and only the last one needs a replay.
        if let (Request::Tune { .. }, Some(Request::Tune { .. })) =
            (&request, self.postponed.last())
        {
            self.postponed.pop();
        }
        self.postponed.push(request);
    }

    /// Carries out the postponed requests in order, as far as no seek is in their way.
    pub(super) fn resume_postponed(&mut self, clock: &dyn Fn() -> f64) {
        for request in std::mem::take(&mut self.postponed) {
            self.accept(request, clock);
        }
    }

    fn must_wait(&self, request: &Request) -> bool {
        let is_behind_others = !self.postponed.is_empty();
        match request {
            // These only choose what is shown, or replace the run together with its postponed requests.
            Request::Turn { .. }
            | Request::SetSpeed(_)
            | Request::SetSubject(_)
            | Request::SetFocus(_)
            | Request::PauseOn(_)
            | Request::HoldCards(_)
            | Request::Answer(_)
            | Request::Open(
                RunSource::Default
                | RunSource::Link(_)
                | RunSource::Preset(_)
                | RunSource::Subject(_)
                | RunSource::Resume(_)
                | RunSource::Nodes(_)
                | RunSource::Chapter(_)
                | RunSource::Bug(_),
            ) => false,
            // New settings apply at the end of a seek, but cancel the replay of earlier ones.
            Request::Tune { .. } => is_behind_others || self.driver.lab().seeking().is_some(),
            // These start from the moment that the seek is heading for.
            Request::Gesture(_)
            | Request::Step(Direction::Forward)
            | Request::ToTheEnd
            | Request::GoToMerge(_)
            | Request::ShowBallot(_)
            | Request::SwapBranches
            | Request::CompareBranches => is_behind_others || self.seeking().is_some(),
            // These may redirect a seek, which can be long. Only a replay would undo them.
            Request::Open(_)
            | Request::Continue
            | Request::ShowMe
            | Request::Explore
            | Request::Undo
            | Request::Redo
            | Request::Seek(_)
            | Request::Visit(_)
            | Request::Step(Direction::Back)
            | Request::ToggleRunning
            | Request::SetDecision(_)
            | Request::Build(_)
            | Request::Write(_)
            | Request::RemoveBug => is_behind_others || self.tuner.is_busy(),
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_base::Micros;

    use crate::protocol::scaling::{Setting, Tuning};
    use crate::protocol::stage::Gesture;
    use crate::protocol::{Direction, Request, RunSource};
    use crate::run::visits::Visit;
    use crate::subject::Subject;

    fn cooldown(seconds: u64) -> Request {
        Request::Tune {
            tuning: Tuning {
                setting: Some(Setting::Cooldown(Micros::from_secs(seconds))),
                startup: Micros::from_secs(20),
            },
            is_dragging: false,
        }
    }

    /// Sends the requests to an engine that is too slow to finish a seek between them, and then waits for it.
    fn hurried(requests: &[Request]) -> Visit {
        let mut visit = Visit::of(Subject::Scaling);
        for request in requests {
            visit.ask_slow_engine(request.clone());
        }
        visit.arrive();
        visit
    }

    #[test]
    fn a_slider_that_moves_during_a_seek_is_compared_with_the_run_before() {
        let mut requests = vec![Request::Open(RunSource::Chapter(("spike", 6)))];
        requests.extend((4..12).rev().map(|step| cooldown(5 * step)));
        let headline = hurried(&requests).headline();
        assert!(
            headline.starts_with("With a cooldown of 20 s, the overload is 45 s shorter."),
            "{headline}"
        );
    }

    #[test]
    fn a_request_during_a_seek_or_a_replay_has_the_effect_that_it_has_afterwards() {
        let earlier = Request::Visit(Micros::from_secs(50));
        let requests = [
            Request::Gesture(Gesture::SetLoad(40)),
            Request::Step(Direction::Forward),
            Request::Step(Direction::Back),
            Request::Visit(Micros::from_secs(45)),
            Request::Open(RunSource::Policy("hpa".into())),
            Request::Undo,
            cooldown(30),
        ];
        for first in [earlier, cooldown(20)] {
            for second in &requests {
                let opening = Request::Open(RunSource::Chapter(("spike", 3)));
                // Run and Pause keep the gesture from starting the clock.
                let pause = Request::ToggleRunning;
                let all = [
                    opening,
                    Request::Explore,
                    pause.clone(),
                    pause,
                    first.clone(),
                    second.clone(),
                ];
                let mut patient = Visit::of(Subject::Scaling);
                for request in &all {
                    patient.ask(request.clone());
                    patient.arrive();
                }
                let end = |mut visit: Visit| {
                    (
                        visit.now(),
                        visit.engine.driver.lab().digest(),
                        visit.headline(),
                    )
                };
                assert_eq!(end(hurried(&all)), end(patient), "{first:?}, {second:?}");
            }
        }
    }
}
