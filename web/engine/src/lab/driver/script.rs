//! Tells the actions that a run was opened with from those that the visitor has added.
//!
//! A new branch keeps the later actions of the script, which are a part of the scenario, but not the visitor's.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_sim::exercise::Exercise;
use quorate_sim::{Action, Scenario, TimedAction, presets};

use crate::lab::scenarios::chapters;

/// What a run was opened with. Every variation of the run keeps it.
#[derive(Clone, Debug)]
pub(crate) struct Script {
    /// The scripted actions, sorted by time.
    actions: Vec<TimedAction>,
    start: Option<Start>,
}

/// A start that an author has chosen for the visitor.
#[derive(Clone, Debug)]
enum Start {
    Exercise(Arc<Exercise>),
    /// The actions and the moment of a link with a caption.
    Shared(Vec<TimedAction>, Option<Micros>),
}

impl Script {
    /// The script of the chapter or the preset whose name the scenario has, or else all of its actions.
    pub(crate) fn named_by(scenario: &Scenario) -> Self {
        let of_preset = || {
            let mut all = presets::all().into_iter().map(|preset| preset.scenario);
            all.find(|preset| preset.name == scenario.name)
        };
        let original = chapters::chapter_of(scenario).map(|chapter| (chapter.script)());
        let original = original
            .or_else(of_preset)
            .filter(|_| scenario.goal.is_none());
        Self::without(original.as_ref().unwrap_or(scenario), &[])
    }

    /// The actions of the scenario, except those at these positions. With a goal, they are the exercise.
    pub(crate) fn without(scenario: &Scenario, own: &[usize]) -> Self {
        let actions = scenario.actions.iter().enumerate();
        let scripted = actions.filter(|(index, _)| !own.contains(index));
        let actions: Vec<_> = scripted.map(|(_, timed)| timed.clone()).collect();
        let exercise = Exercise::new(Scenario {
            actions: actions.clone(),
            ..scenario.clone()
        });
        let exercise = exercise.ok();
        // An exercise has drawn the delay of its actions, as its run does.
        let actions = (exercise.as_ref()).map_or(actions, |it| it.scenario().actions.clone());
        let start = exercise.map(Arc::new).map(Start::Exercise);
        Self { actions, start }
    }

    pub(crate) fn exercise(&self) -> Option<&Exercise> {
        match &self.start {
            Some(Start::Exercise(exercise)) => Some(exercise),
            _ => None,
        }
    }

    pub(crate) fn without_exercise(&self) -> Self {
        let (actions, start) = (self.actions.clone(), None);
        Self { actions, start }
    }

    /// Makes this moment of a shared run the start, unless the run is an exercise.
    pub(crate) fn start_at(&mut self, scenario: &Scenario, at: Option<Micros>) {
        let shared = || Start::Shared(scenario.actions.clone(), at);
        self.start.get_or_insert_with(shared);
    }

    /// The run to start over with, and the moment at which it waits. Only an exercise takes the settings back.
    pub(crate) fn start(&self, current: &Scenario) -> (Scenario, Option<Micros>) {
        let mut scenario = current.clone();
        match &self.start {
            Some(Start::Exercise(exercise)) => {
                (exercise.scenario().clone(), Some(exercise.start()))
            }
            Some(Start::Shared(actions, at)) => {
                // The visitor may have built a cluster that lacks some of their nodes.
                let is_valid = |timed: &&TimedAction| current.check_action(&timed.action).is_ok();
                scenario.actions = actions.iter().filter(is_valid).cloned().collect();
                (scenario, *at)
            }
            None => {
                scenario.actions.retain(|timed| self.contains(timed));
                (scenario, None)
            }
        }
    }

    pub(crate) fn contains(&self, timed: &TimedAction) -> bool {
        // A visitor cannot add a rule's answer, whatever preset the scenario is named after.
        if timed.action.is_answer() {
            return true;
        }
        // Nor can they add a timer. Those of an exercise change with its election timeout.
        if self.exercise().is_some() && timed.action.sets_timer() {
            return true;
        }
        let from = self
            .actions
            .partition_point(|scripted| scripted.at < timed.at);
        let mut simultaneous = self.actions[from..]
            .iter()
            .take_while(|scripted| scripted.at == timed.at);
        simultaneous.any(|scripted| scripted == timed)
    }

    /// The positions of the scenario's actions that the visitor has added.
    pub(crate) fn own_actions(&self, scenario: &Scenario) -> Vec<usize> {
        let positions = 0..scenario.actions.len();
        positions
            .filter(|index| !self.contains(&scenario.actions[*index]))
            .collect()
    }

    /// The nodes that the visitor has crashed or killed, the latest first.
    pub(crate) fn victims(&self, scenario: &Scenario) -> Vec<NodeId> {
        let actions = scenario.actions.iter().rev();
        let own = actions.filter(|timed| !self.contains(timed));
        own.filter_map(|timed| match timed.action {
            Action::Crash { node } | Action::Kill { node } => node.id(),
            _ => None,
        })
        .collect()
    }
}
