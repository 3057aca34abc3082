//! The four subjects, with their questions and measures.

use quorate_base::Micros;

use super::{Change, Knob, Measure, Question, built_in, knobs, posing, timing};
use crate::scenario::{Scenario, ScenarioError};
use crate::wire_enum;

/// A part of the kernel, with the design question that the simulator answers about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// How soon do all replicas agree?
    Merges,
    /// What does an absent node cost?
    Tombstones,
    /// How long does a failover take?
    Elections,
    /// How long does a spike overload?
    Scaling,
}

wire_enum!(Subject { 0 Merges, 1 Tombstones, 2 Elections, 3 Scaling });

impl Subject {
    /// All subjects.
    pub const ALL: [Self; 4] = [
        Self::Merges,
        Self::Tombstones,
        Self::Elections,
        Self::Scaling,
    ];

    /// Returns the subject's name in links and on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Merges => "merges",
            Self::Tombstones => "tombstones",
            Self::Elections => "elections",
            Self::Scaling => "scaling",
        }
    }

    /// Returns the subject with this [name](Self::name).
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|subject| subject.name() == name)
    }

    /// Returns the subject whose built-in scenario has this [slug](Self::slug).
    pub fn of_slug(slug: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|subject| subject.slug() == slug)
    }

    /// Returns the subject that the setting at this path affects most.
    pub fn of_setting(path: &str) -> Self {
        let sections = [
            ("/sets/prune", Self::Tombstones),
            ("/sets/fence_after", Self::Tombstones),
            ("/workload/replacements", Self::Tombstones),
            ("/workload/elements", Self::Tombstones),
            ("/workload/set_", Self::Merges),
            ("/sets", Self::Merges),
            ("/autoscale", Self::Scaling),
            ("/service", Self::Scaling),
            ("/load", Self::Scaling),
        ];
        let found = sections.iter().find(|(start, _)| path.starts_with(start));
        found.map_or(Self::Elections, |(_, subject)| *subject)
    }

    /// Returns the subject's title.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Merges => "Merges",
            Self::Tombstones => "Tombstones",
            Self::Elections => "Elections",
            Self::Scaling => "Scaling",
        }
    }

    /// Returns the subject's question.
    pub const fn question(self) -> &'static str {
        match self {
            Self::Merges => "How soon do all replicas agree?",
            Self::Tombstones => "What does an absent node cost?",
            Self::Elections => "How long does a failover take?",
            Self::Scaling => "How long does a spike overload?",
        }
    }

    /// Returns the name of the subject's built-in scenario.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Merges => "agreement",
            Self::Tombstones => "absent-node",
            Self::Elections => "failover",
            Self::Scaling => "spike",
        }
    }

    /// Returns the title of the built-in scenario.
    pub(crate) const fn scenario_title(self) -> &'static str {
        match self {
            Self::Merges => "Edits on a lossy network",
            Self::Tombstones => "An absent node",
            Self::Elections => "Failover in three regions",
            Self::Scaling => "A spike of load",
        }
    }

    /// Describes the built-in scenario.
    pub(crate) const fn about(self) -> &'static str {
        match self {
            Self::Merges => "Five replicas edit a set on a lossy network. How soon do they agree?",
            Self::Tombstones => {
                "A node is down while a set's elements change. What does that cost?"
            }
            Self::Elections => {
                "The leader of five nodes in three regions crashes. How long is the failover?"
            }
            Self::Scaling => {
                "The load triples for two minutes. How long is the service overloaded?"
            }
        }
    }

    /// Returns the subject's measures. The first answers its question.
    pub const fn measures(self) -> &'static [Measure] {
        match self {
            Self::Merges => &[Measure::Agreement, Measure::SyncTraffic],
            Self::Tombstones => &[Measure::Tombstones, Measure::Memory, Measure::ReturnBytes],
            Self::Elections => &[
                Measure::Failover,
                Measure::NeedlessElections,
                Measure::CommitLatency,
            ],
            Self::Scaling => &[Measure::Overload, Measure::NodeMinutes],
        }
    }

    /// Returns the measure that tends to rise when you tune the first one down.
    pub const fn price(self) -> Measure {
        match self {
            Self::Merges => Measure::SyncTraffic,
            Self::Tombstones => Measure::ReturnBytes,
            Self::Elections => Measure::NeedlessElections,
            Self::Scaling => Measure::NodeMinutes,
        }
    }

    /// Returns the settings of the built-in scenario that are worth comparing, beginning with the most useful.
    pub const fn knobs(self) -> &'static [Knob] {
        match self {
            Self::Merges => knobs::MERGES,
            Self::Tombstones => knobs::TOMBSTONES,
            Self::Elections => knobs::ELECTIONS,
            Self::Scaling => knobs::SCALING,
        }
    }

    /// Returns the default number of seeds for each value of a setting.
    pub const fn seeds(self) -> u64 {
        200
    }

    /// Returns the subject's built-in scenario, before its times are fitted to its settings.
    pub fn scenario(self) -> Scenario {
        built_in::scenario(self)
    }

    /// Returns the built-in scenario as it is measured.
    pub(crate) fn example(self) -> Scenario {
        let prepared = Question::built_in(self).prepare(&[]);
        prepared.expect("the built-in questions are valid").scenario
    }

    /// Returns how long a run may go on after the scenario's end. A cluster that needs longer never recovers.
    pub fn patience(self, scenario: &Scenario) -> Micros {
        timing::patience(self, scenario)
    }

    /// Adds what the question needs to a scenario that lacks it: edits that stop before the end, a node's absence, the
    /// leader's crash, or a spike. It follows the scenario's own actions, and the run ends soon after it.
    pub fn pose(self, own: Scenario) -> Scenario {
        posing::pose(self, own)
    }

    /// [Prepares](Question::prepare) the question for a scenario of your own.
    ///
    /// # Errors
    ///
    /// Fails if a change is invalid, or if the resulting run could not answer the question.
    pub fn prepare(self, base: &Scenario, changes: &[Change]) -> Result<Scenario, ScenarioError> {
        let (subject, source) = (self, base.clone().into());
        Ok(Question { subject, source }.prepare(changes)?.scenario)
    }
}
