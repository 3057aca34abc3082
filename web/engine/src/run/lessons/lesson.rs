//! The definition of a lesson, and the search for its key moment.

use quorate::{Micros, NodeId};
use quorate_sim::{Action, Focus, History, Lab, Progress, Scenario, Snapshot, TimedAction};

use super::script::{MILK, remove};
use crate::protocol::lessons::Outlook;
use crate::speed::Speed;

/// The key moment is located to within this much viewing time.
const PRECISION: Micros = Micros::from_millis(100);

/// A question, and the run that answers it. [`OpenLesson`](crate::protocol::lessons::OpenLesson) describes the texts.
///
/// Every number and node name in `question`, the right answer and `reason` needs a check in `tests/facts.rs`.
#[derive(Debug)]
pub(super) struct Lesson {
    pub(super) slug: &'static str,
    pub(super) title: &'static str,
    pub(super) question: &'static str,
    pub(super) answers: [&'static str; 3],
    pub(super) right: usize,
    pub(super) watch: &'static str,
    pub(super) hint: &'static str,
    pub(super) reason: &'static str,
    /// The run without the reader's task.
    pub(super) script: fn() -> Scenario,
    /// The time at which the question is asked.
    pub(super) opens: Micros,
    /// A position on the scale of speeds.
    pub(super) speed_stop: usize,
    pub(super) task: Option<Task>,
    /// Whether the run shows the answer. The history ends at the snapshot.
    pub(super) shows_answer: fn(&Snapshot, &History) -> bool,
}

/// What the reader does after guessing.
#[derive(Clone, Copy, Debug)]
pub(super) enum Task {
    Heal,
    Crash(NodeId),
    RemoveMilk(NodeId),
}

impl Task {
    fn action(self) -> Action {
        match self {
            Self::Heal => Action::Heal,
            Self::Crash(node) => Action::Crash { node },
            Self::RemoveMilk(node) => remove(node, MILK),
        }
    }

    fn label(self) -> String {
        match self {
            Self::Heal => "Heal the network".into(),
            Self::Crash(node) => format!("Crash {node}"),
            Self::RemoveMilk(node) => format!("Remove milk at {node}"),
        }
    }
}

impl Lesson {
    pub(super) fn scenario(&self) -> Scenario {
        Scenario {
            name: self.title.into(),
            ..(self.script)()
        }
    }

    /// Whether `run` is this lesson's scenario, apart from its seed and its actions. The name alone is not enough.
    pub(super) fn is_played_by(&self, run: &Scenario) -> bool {
        run.name == self.title
            && *run
                == Scenario {
                    seed: run.seed,
                    actions: run.actions.clone(),
                    ..self.scenario()
                }
    }

    pub(super) fn speed(&self) -> Speed {
        Speed::at(self.speed_stop)
    }

    /// Where `run` is heading. It is this lesson's scenario with the reader's changes.
    ///
    /// The text was written for the script and the task. Any other change before the key moment could falsify it,
    /// so it takes the run off course.
    pub(super) fn outlook(&self, run: &Scenario) -> Outlook {
        let mut intended = self.scenario();
        let mut script = run.clone();
        let is_by_hand = |timed: &mut TimedAction| !intended.actions.contains(timed);
        let by_hand: Vec<_> = script.actions.extract_if(.., is_by_hand).collect();
        if script != intended {
            return Outlook::OffCourse;
        }
        let mut by_hand = by_hand.into_iter();
        if let Some(task) = self.task {
            let (label, action) = (task.label(), task.action());
            let Some(done) = by_hand.next() else {
                return Outlook::Task { label, action };
            };
            if done.action != action || done.at < self.opens {
                return Outlook::OffCourse;
            }
            // A script ends before its task begins.
            intended.actions.push(done);
        }
        let until = by_hand.next().map_or(run.until, |timed| timed.at);
        let key_moment = self.key_moment(intended, until);
        key_moment.map_or(Outlook::OffCourse, Outlook::KeyMoment)
    }

    /// Simulates a copy of the run until it shows the answer. Lessons are short and their clusters small.
    fn key_moment(&self, run: Scenario, until: Micros) -> Option<Micros> {
        let mut lab = Lab::within(run, None, 0).ok()?;
        let mut at = self.opens;
        while at <= until && lab.advance(at, u64::MAX) == Progress::Reached {
            if (self.shows_answer)(&lab.snapshot(&Focus::default()), lab.history()) {
                return Some(at);
            }
            at = at + self.step();
        }
        None
    }

    /// The simulated time between two looks for the answer.
    pub(super) fn step(&self) -> Micros {
        self.speed().simulated(PRECISION)
    }
}
