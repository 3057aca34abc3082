//! A question about a cluster, and the scenario that answers it for each value of a setting.

use quorate_base::Micros;

use super::assumptions::{self, Origin};
use super::knobs::{self, Knob};
use super::{Change, Cluster, Subject, built_in, export, posing, timing};
use crate::scenario::{Scenario, ScenarioError};

/// Above this many events on all replicas together, a run takes so long that fewer seeds are the default.
const MANY_EVENTS: u64 = 10_000;
const FEW_SEEDS: u64 = 20;

/// Where the cluster of a [`Question`] comes from.
#[derive(Clone, Debug, PartialEq)]
pub enum Source {
    /// The subject's own example.
    BuiltIn,
    /// A short description, which serves all four subjects.
    Cluster(Cluster),
    /// A complete scenario.
    Scenario(Box<Scenario>),
}

/// A subject's question about a cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Question {
    /// What is measured.
    pub subject: Subject,
    /// The cluster.
    pub source: Source,
}

/// A scenario that is ready to be [run](super::run) with many seeds.
#[derive(Clone, Debug, PartialEq)]
pub struct Prepared {
    /// The scenario.
    pub scenario: Scenario,
    /// A sentence for each fact that the answer depends on, and that the user did not set.
    pub assumptions: Vec<String>,
}

impl From<Scenario> for Source {
    fn from(scenario: Scenario) -> Self {
        Self::Scenario(Box::new(scenario))
    }
}

impl Question {
    /// Returns a subject's question about its own example.
    pub fn built_in(subject: Subject) -> Self {
        let source = Source::BuiltIn;
        Self { subject, source }
    }

    /// Adds what the question needs, applies the changes in order, and fits the times of the run to the result.
    ///
    /// # Errors
    ///
    /// Fails if a change is invalid, or if the resulting run could not answer the question.
    pub fn prepare(&self, changes: &[Change]) -> Result<Prepared, ScenarioError> {
        self.prepare_as(changes, false)
    }

    /// Like [`prepare`](Self::prepare), for [`run_with`](super::run_with): a scaling rule replaces the strategy.
    ///
    /// # Errors
    ///
    /// Fails as `prepare` does, and if a change selects a strategy.
    pub fn prepare_for_rule(&self, changes: &[Change]) -> Result<Prepared, ScenarioError> {
        if changes
            .iter()
            .any(|change| change.path.starts_with(knobs::STRATEGY.path))
        {
            return Err(refused_strategy(
                "a rule replaces the strategy, so set only one of them",
            ));
        }
        self.prepare_as(changes, true)
    }

    fn prepare_as(&self, changes: &[Change], has_rule: bool) -> Result<Prepared, ScenarioError> {
        let subject = self.subject;
        let is_set = |path: &str| changes.iter().any(|change| change.sets(path));
        let mut remaining = changes.to_vec();
        let (base, origin) = match &self.source {
            Source::BuiltIn => (built_in::scenario(subject), Origin::BuiltIn),
            Source::Cluster(cluster) => {
                let cluster = cluster.take_changes(subject, &mut remaining)?;
                (cluster.scenario(subject), Origin::Cluster(cluster))
            }
            Source::Scenario(own) => {
                // A measured run has other faults and settings, so it is no answer to the scenario's goal.
                let mut base = (**own).clone();
                base.goal = None;
                (subject.pose(base), Origin::Scenario(own))
            }
        };
        if !matches!(origin, Origin::Scenario(_)) && !is_set(knobs::HEARTBEAT.path) {
            remaining.extend(following_heartbeat(changes));
        }
        let mut scenario = Change::apply_all(&remaining, &base)?;
        if has_rule {
            scenario = scenario.for_rule();
        } else if subject == Subject::Scaling && scenario.autoscale.needs_rule() {
            return Err(refused_strategy(
                "recorded answers fit only one run; pass the rule itself to `Simulation.measure`, or choose a strategy",
            ));
        }
        let delayed_to = timing::fit(subject, &mut scenario, &is_set);
        posing::check(subject, &scenario)?;
        let facts = assumptions::Facts {
            subject,
            scenario: &scenario,
            origin,
            is_set: &is_set,
            delayed_to,
        };
        Ok(Prepared {
            assumptions: facts.sentences(),
            scenario,
        })
    }

    /// Returns the settings that are worth comparing, beginning with the most useful.
    pub fn knobs(&self) -> Vec<Knob> {
        let mut all = self.subject.knobs().to_vec();
        if self.source != Source::BuiltIn {
            // The index of an action means something else in another scenario.
            all.retain(|knob| !knob.path.starts_with("/actions/"));
        }
        if let Source::Cluster(cluster) = &self.source {
            all.extend(cluster.knobs(self.subject));
        }
        all
    }

    /// Returns the values of a setting to compare first.
    pub fn first_values(&self, knob: &Knob) -> Vec<String> {
        let fitting = match &self.source {
            Source::Cluster(cluster) => cluster.first_values(knob),
            Source::BuiltIn | Source::Scenario(_) => None,
        };
        fitting.unwrap_or_else(|| knob.values.iter().map(|&value| value.into()).collect())
    }

    /// Returns the default number of seeds for each value. It is lower for a described set that is slow to simulate.
    pub fn seeds(&self) -> u64 {
        match &self.source {
            Source::Cluster(cluster) if cluster.events(self.subject) > MANY_EVENTS => FEW_SEEDS,
            _ => self.subject.seeds(),
        }
    }

    /// Returns the shell command that runs the seeds from 1 to `seeds` for each of the `compared` values of one
    /// setting.
    ///
    /// `file` names the file of a [`Source::Scenario`]. The `fixed` changes apply to all rows.
    pub fn command(
        &self,
        file: Option<&str>,
        fixed: &[Change],
        compared: &[Change],
        seeds: u64,
    ) -> String {
        let file =
            matches!(self.source, Source::Scenario(_)).then(|| file.unwrap_or("cluster.json"));
        let command = export::command(self.subject, file, fixed, compared, seeds);
        match &self.source {
            Source::Cluster(cluster) => format!(
                "{command} --cluster {}",
                export::quoted(&cluster.to_string())
            ),
            _ => command,
        }
    }
}

fn refused_strategy(what: &str) -> ScenarioError {
    ScenarioError::Setting {
        path: "autoscale.strategy".into(),
        what: what.into(),
    }
}

/// Returns the change of the heartbeat interval that the shipped nodes make with a changed election timeout.
fn following_heartbeat(changes: &[Change]) -> Option<Change> {
    let timeout = (changes.iter()).rfind(|change| change.path == knobs::TIMEOUT.path)?;
    let interval = built_in::heartbeat_interval(Micros(timeout.number()?));
    Some(Change::new(knobs::HEARTBEAT.path, &interval.0.to_string()))
}
