//! Tells the actions that a run was opened with from those that the visitor has added.
//!
//! A new branch keeps the later actions of the script, which are a part of the scenario, but not the visitor's.

use quorate_base::NodeId;
use quorate_sim::{Action, Scenario, TimedAction, presets};

use crate::lab::scenarios::chapters;

/// The scripted actions of a run, sorted by time.
#[derive(Clone, Debug)]
pub(crate) struct Script(Vec<TimedAction>);

impl Script {
    /// The script of the chapter or the preset whose name the scenario has, or else all of its actions.
    pub(crate) fn named_by(scenario: &Scenario) -> Self {
        let of_preset = || {
            let mut all = presets::all().into_iter().map(|preset| preset.scenario);
            all.find(|preset| preset.name == scenario.name)
        };
        let original = chapters::chapter_of(scenario).map(|chapter| (chapter.script)());
        Self::without(
            original.or_else(of_preset).as_ref().unwrap_or(scenario),
            &[],
        )
    }

    /// The actions of the scenario, except those at these positions.
    pub(crate) fn without(scenario: &Scenario, own: &[usize]) -> Self {
        let actions = scenario.actions.iter().enumerate();
        let scripted = actions.filter(|(index, _)| !own.contains(index));
        Self(scripted.map(|(_, timed)| timed.clone()).collect())
    }

    pub(crate) fn contains(&self, timed: &TimedAction) -> bool {
        let from = self.0.partition_point(|scripted| scripted.at < timed.at);
        let mut simultaneous = self.0[from..]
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
