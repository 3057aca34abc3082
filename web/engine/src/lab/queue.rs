//! Postpones the requests that arrive during a seek, so that their effect does not depend on the machine's speed.
//!
//! A seek takes several turns, during which the run is at a moment that the visitor did not choose. A replay with new
//! settings also replaces the run at its end, with anything that was done to it in the meantime.

use crate::lab::protocol::{Direction, Request, RunSource};

/// The requests that wait for the end of a seek, oldest first.
#[derive(Debug, Default)]
pub(super) struct Queue(Vec<Request>);

/// The seeks that have not ended yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct Seeks {
    /// The shown run is heading for another moment.
    pub(super) of_run: bool,
    /// The run is replayed with other settings.
    pub(super) of_replay: bool,
    /// The other branch of a link is being simulated.
    pub(super) of_branch: bool,
}

impl Queue {
    /// Returns the request if it can be carried out now. Otherwise it waits in the queue.
    pub(super) fn admit(&mut self, request: Request, seeks: Seeks) -> Option<Request> {
        if !self.must_wait(&request, seeks) {
            return Some(request);
        }
        // One drag of a slider passes many values, and only the last one needs a replay.
        if let (Request::Tune { .. }, Some(Request::Tune { .. })) = (&request, self.0.last()) {
            self.0.pop();
        }
        self.0.push(request);
        None
    }

    /// Empties the queue, and returns its requests in order.
    pub(super) fn take(&mut self) -> Vec<Request> {
        std::mem::take(&mut self.0)
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    /// Has this ballot shown once the current seek has ended.
    pub(super) fn postpone_ballot(&mut self, number: u64) {
        self.0.push(Request::ShowBallot(number));
    }

    /// The number of the first ballot that waits to be shown.
    pub(super) fn ballot(&self) -> Option<u64> {
        self.0.iter().find_map(|request| match request {
            Request::ShowBallot(number) => Some(*number),
            _ => None,
        })
    }

    fn must_wait(&self, request: &Request, seeks: Seeks) -> bool {
        let is_behind_others = !self.0.is_empty();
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
            Request::Tune { .. } => is_behind_others || seeks.of_run,
            // These start from the moment that the seek is heading for.
            Request::Gesture(_)
            | Request::Step(Direction::Forward)
            | Request::ToTheEnd
            | Request::GoToMerge(_)
            | Request::ShowBallot(_)
            | Request::SetExercise(_)
            | Request::SwapBranches
            | Request::CompareBranches => {
                is_behind_others || seeks.of_run || seeks.of_replay || seeks.of_branch
            }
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
            | Request::RemoveBug => is_behind_others || seeks.of_replay,
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_base::Micros;

    use crate::lab::protocol::scaling::{Setting, Tuning};
    use crate::lab::protocol::stage::Gesture;
    use crate::lab::protocol::{Direction, Request, RunSource};
    use crate::lab::visits::Visit;
    use crate::shared::subject::Subject;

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
