//! Defines what a chapter consists of, and works out how far a run has progressed through it.

use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, Lab, Scenario, Target, TimedAction};

use super::script::{N1, N2, N3, N4, N5, add, partition, remove};
use super::turns::Turn;
use crate::lab::protocol::stories::Phase;

/// How much later than its step an action may be. An action is scheduled at the first microsecond that is still free.
const LEEWAY: Micros = Micros(500);

/// A short run that pauses between its steps, and asks for a prediction at one of those pauses.
///
/// Each step has a fixed time. The tests check the text against the run at those times, with many seeds.
#[derive(Debug)]
pub(crate) struct Chapter {
    /// The name of its scenario. Links identify a chapter by it, so it must not change.
    pub(crate) slug: &'static str,
    pub(crate) title: &'static str,
    /// The run without the reader's actions.
    pub(crate) script: fn() -> Scenario,
    /// A position on the scale of speeds.
    pub(crate) speed_stop: usize,
    /// Whether the text holds whichever scaling policy is selected.
    pub(crate) compares_policies: bool,
    /// The pause before the first step.
    pub(crate) opening: Pause,
    pub(crate) steps: &'static [Step],
    /// The number of steps before the pause whose headline is the question.
    pub(crate) asked_after: usize,
    /// The number of steps after which the run shows the answer.
    pub(crate) answered_after: usize,
    /// The answers that the reader can choose from.
    pub(crate) answers: &'static [&'static str],
    /// The index of the correct answer.
    pub(crate) right: usize,
    /// The goal that follows the last step.
    pub(crate) turn: Option<&'static Turn>,
}

/// One step of a chapter, which the reader starts with a button.
#[derive(Debug)]
pub(crate) struct Step {
    /// The label of the button.
    pub(crate) label: &'static str,
    pub(crate) task: Task,
    /// The pause that ends the step.
    pause: Pause,
}

impl Step {
    pub(crate) const fn new(label: &'static str, task: Task, pause: Pause) -> Self {
        Self { label, task, pause }
    }
}

/// The reader's progress through a chapter.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Place {
    pub(crate) chapter: &'static Chapter,
    /// The number of finished steps.
    pub(crate) done: usize,
    pub(crate) phase: Phase,
}

/// A moment at which the run waits for the reader.
#[derive(Debug)]
pub(crate) struct Pause {
    pub(crate) at_ms: u64,
    pub(crate) headline: &'static str,
    pub(crate) text: &'static str,
    /// The names of the page's parts that the text talks about, separated by spaces. The page brings them into view,
    /// and outlines the first, which is the subject of the headline.
    pub(crate) focus: &'static str,
}

/// What a step does before time moves on.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Task {
    /// Does nothing, so the step only lets time pass.
    Watch,
    TakeN3Offline,
    /// Cuts these two nodes off from the rest of a five-node cluster.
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
    pub(crate) fn action(self) -> Option<Action> {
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
                majority.retain(|node| !minority.contains(node));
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
    pub(crate) fn schedule(self, pause: Micros, scenario: &mut Scenario) {
        // The events of the pause itself come first.
        let at = pause + Micros(1);
        if let Some(action) = self.action() {
            let index = scenario.actions.partition_point(|timed| timed.at <= at);
            scenario.actions.insert(index, TimedAction::new(at, action));
        }
    }
}

impl Chapter {
    /// The pause after this many steps.
    pub(crate) fn pause(&self, finished_steps: usize) -> &Pause {
        self.steps[..finished_steps]
            .last()
            .map_or(&self.opening, |step| &step.pause)
    }

    /// The time of the pause after this many steps.
    pub(crate) fn time(&self, finished_steps: usize) -> Micros {
        Micros::from_millis(self.pause(finished_steps).at_ms)
    }

    /// The run with the actions of the finished steps.
    pub(crate) fn run(&self, finished_steps: usize) -> Scenario {
        let mut run = Scenario {
            name: self.slug.into(),
            ..(self.script)()
        };
        for (index, step) in self.steps[..finished_steps].iter().enumerate() {
            step.task.schedule(self.time(index), &mut run);
        }
        run
    }

    /// Works out the reader's progress at the time `now`, by matching the visitor's actions against the steps.
    pub(crate) fn place(&'static self, lab: &Lab, now: Micros) -> Place {
        let place = |finished_steps, phase| Place {
            chapter: self,
            done: finished_steps,
            phase,
        };
        let Some(added) = self.added_actions(lab) else {
            return place(0, Phase::Aside);
        };
        let mut actions = added
            .into_iter()
            .filter(|(at, _)| *at <= now + LEEWAY)
            .peekable();
        for (finished_steps, step) in self.steps.iter().enumerate() {
            let (start, end) = (self.time(finished_steps), self.time(finished_steps + 1));
            let is_on_time = |at: Micros| (start..=start + LEEWAY).contains(&at);
            let has_begun = match step.task.action().map(Action::<Target>::from) {
                Some(expected) => actions
                    .next_if(|(at, action)| is_on_time(*at) && *action == expected)
                    .is_some(),
                None => now > start + LEEWAY,
            };
            let has_unexpected_action = actions.peek().is_some_and(|(at, _)| *at < end);
            let has_skipped_step = !has_begun && !is_on_time(now);
            if has_unexpected_action || has_skipped_step {
                return place(finished_steps, Phase::Aside);
            }
            if !has_begun {
                return place(finished_steps, Phase::Waiting);
            }
            if now < end {
                return place(finished_steps, Phase::Playing);
            }
        }
        let finished_steps = self.steps.len();
        let has_moved_on = actions.next().is_some() || now > self.time(finished_steps) + LEEWAY;
        if has_moved_on {
            place(finished_steps, Phase::Aside)
        } else {
            place(finished_steps, Phase::Ended)
        }
    }

    /// The actions that the visitor has added to the script, in order and with their times. `None` if the run also
    /// differs from the script in anything but its seed, or its policy in a chapter that compares policies.
    fn added_actions(&self, lab: &Lab) -> Option<Vec<(Micros, Action<Target>)>> {
        let mut script = self.run(0);
        let mut run = lab.scenario().clone();
        let added = run
            .actions
            .extract_if(.., |timed| !script.actions.contains(timed))
            .map(|timed| (timed.at, timed.action))
            .collect();
        script.seed = run.seed;
        if self.compares_policies {
            script.autoscale = crate::lab::scenarios::policies::default_of(
                run.autoscale.strategy().kind(),
                &script,
            )?;
        }
        (run == script).then_some(added)
    }
}
