//! The definition of a chapter, and a run's place in it.

use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, Lab, Scenario, Target, TimedAction};

use super::script::{N1, N2, N3, N4, N5, add, partition, remove};
use super::turns::Turn;
use crate::protocol::stories::Phase;

/// An action gets the first free microsecond, so it can be this much later than its step.
const LEEWAY: Micros = Micros(500);

/// A short run that pauses between its steps, and asks for a prediction at one of those pauses.
///
/// Each step has a fixed time. The tests check the text against the run at those times, with many seeds.
#[derive(Debug)]
pub(in crate::run) struct Chapter {
    /// The name of its scenario. Links identify a chapter by it, so it must not change.
    pub(super) slug: &'static str,
    pub(in crate::run) title: &'static str,
    /// The run without the reader's actions.
    pub(in crate::run) script: fn() -> Scenario,
    /// A position on the scale of speeds.
    pub(super) speed_stop: usize,
    /// Whether the text holds whichever scaling policy is selected.
    pub(super) compares_policies: bool,
    pub(super) opening: Pause,
    pub(super) steps: &'static [Step],
    /// The number of steps before the pause whose headline is the question.
    pub(super) asked_after: usize,
    /// The number of steps after which the run shows the answer.
    pub(super) answered_after: usize,
    pub(super) answers: &'static [&'static str],
    pub(super) right: usize,
    /// The goal that follows the last step.
    pub(super) turn: Option<&'static Turn>,
}

/// The label of a button, what it does, and the pause that follows.
pub(super) type Step = (&'static str, Task, Pause);

/// A moment at which the run waits for the reader.
#[derive(Debug)]
pub(super) struct Pause {
    pub(super) at_ms: u64,
    pub(super) headline: &'static str,
    pub(super) text: &'static str,
    /// The parts of the page that the text talks about, which the page brings into view. It outlines the first,
    /// which is what the headline names.
    pub(super) focus: &'static str,
}

/// What a step does before time moves on.
#[derive(Clone, Copy, Debug)]
pub(super) enum Task {
    Watch,
    TakeN3Offline,
    /// Cuts these of five nodes off from the others.
    CutOff([NodeId; 2]),
    Heal,
    Crash(NodeId),
    Campaign(NodeId),
    Add(NodeId, &'static str),
    Remove(NodeId, &'static str),
    PruneAll,
    Write(NodeId),
    /// Adds this many requests per second.
    Spike(u32),
}

impl Task {
    pub(super) fn action(self) -> Option<Action> {
        Some(match self {
            Self::Watch => return None,
            Self::PruneAll => Action::PruneAll,
            Self::Write(node) => Action::Write { node },
            Self::Spike(requests_per_second) => Action::Spike {
                requests_per_second,
            },
            Self::TakeN3Offline => partition(&[N1, N2], &[N3]),
            Self::CutOff(minority) => {
                let mut majority = vec![N1, N2, N3, N4, N5];
                majority.retain(|it| !minority.contains(it));
                partition(&majority, &minority)
            }
            Self::Campaign(node) => Action::Campaign { node },
            Self::Heal => Action::Heal,
            Self::Crash(node) => Action::Crash { node },
            Self::Add(node, element) => add(node, element),
            Self::Remove(node, element) => remove(node, element),
        })
    }

    /// Adds the task to a run, as a reader would at a pause at this time.
    pub(super) fn schedule(self, pause: Micros, scenario: &mut Scenario) {
        // The events of the pause itself come first.
        let at = pause + Micros(1);
        if let Some(action) = self.action() {
            let place = scenario.actions.partition_point(|it| it.at <= at);
            scenario.actions.insert(place, TimedAction::new(at, action));
        }
    }
}

impl Chapter {
    /// The pause after `done` steps.
    pub(super) fn pause(&self, done: usize) -> &Pause {
        self.steps[..done]
            .last()
            .map_or(&self.opening, |(_, _, pause)| pause)
    }

    pub(super) fn time(&self, done: usize) -> Micros {
        Micros::from_millis(self.pause(done).at_ms)
    }

    /// The run with the actions of its first `done` steps.
    pub(super) fn run(&self, done: usize) -> Scenario {
        let mut run = Scenario {
            name: self.slug.into(),
            ..(self.script)()
        };
        for (step, (_, task, _)) in self.steps[..done].iter().enumerate() {
            task.schedule(self.time(step), &mut run);
        }
        run
    }

    /// The number of steps that the run has finished at `now`, and what it is doing then.
    pub(super) fn place(&self, lab: &Lab, now: Micros) -> (usize, Phase) {
        let Some(changes) = self.changes(lab) else {
            return (0, Phase::Aside);
        };
        let mut changes = changes
            .into_iter()
            .filter(|(at, _)| *at <= now + LEEWAY)
            .peekable();
        for (done, (_, task, _)) in self.steps.iter().enumerate() {
            let (start, end) = (self.time(done), self.time(done + 1));
            let is_on_time = |at: Micros| (start..=start + LEEWAY).contains(&at);
            let has_begun = match task.action().map(Action::<Target>::from) {
                Some(wanted) => changes
                    .next_if(|(at, it)| is_on_time(*at) && *it == wanted)
                    .is_some(),
                None => now > start + LEEWAY,
            };
            if changes.peek().is_some_and(|(at, _)| *at < end) {
                return (done, Phase::Aside);
            }
            if !has_begun {
                return (
                    done,
                    if is_on_time(now) {
                        Phase::Waiting
                    } else {
                        Phase::Aside
                    },
                );
            }
            if now < end {
                return (done, Phase::Playing);
            }
        }
        let done = self.steps.len();
        let has_moved_on = changes.next().is_some() || now > self.time(done) + LEEWAY;
        (
            done,
            if has_moved_on {
                Phase::Aside
            } else {
                Phase::Ended
            },
        )
    }

    /// What the visitor has added to the script, in order. `None` if the run differs from it in any other way
    /// than by its seed.
    fn changes(&self, lab: &Lab) -> Option<Vec<(Micros, Action<Target>)>> {
        let mut script = self.run(0);
        let mut run = lab.scenario().clone();
        let changes = run
            .actions
            .extract_if(.., |timed| !script.actions.contains(timed))
            .map(|timed| (timed.at, timed.action))
            .collect();
        script.seed = run.seed;
        if self.compares_policies {
            script.autoscale =
                crate::run::policies::default_of(run.autoscale.strategy().kind(), &script)?;
        }
        (run == script).then_some(changes)
    }
}
