//! The one value that determines what the page shows.

use quorate_sim::measure::{Change, Knob, Subject, highest_percentile};
use quorate_sim::{Action, Scenario, TimedAction};

/// The most values that a comparison can have.
pub(super) const MAX_VALUES: usize = 5;
/// The longest value, in characters.
const MAX_VALUE_LENGTH: usize = 24;

pub(super) const VOTERS: &str = "/voters";
pub(super) const LOSS: &str = "/network/loss_permille";
/// The kind of the leader's failure in the built-in scenario of Elections.
pub(super) const FAILURE: &str = "/actions/0/do";

/// The choices of the drop-downs. A link can have no others.
pub(super) const NODE_COUNTS: [u32; 3] = [3, 5, 7];
pub(super) const LOSS_PERCENTS: [u32; 5] = [0, 1, 5, 15, 30];
pub(super) const RUN_COUNTS: [u64; 5] = [20, 100, 200, 500, 1_000];

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Comparison {
    pub subject: Subject,
    pub knob: Knob,
    /// Each is a [plain value](is_plain).
    pub values: Vec<String>,
    /// The visitor's scenario, which replaces the subject's.
    pub own: Option<OwnCluster>,
    pub layout: Layout,
    /// With `None`, the scenario keeps its own loss.
    pub loss_percent: Option<u32>,
    /// With `None`, the leader fails as the scenario says.
    pub failure: Option<Failure>,
    /// The seeds of each row are 1 to this number.
    pub runs: u64,
    pub selection: Option<Selection>,
    pub is_table: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct OwnCluster {
    pub scenario: Scenario,
    /// The scenario for a link. Every view has that link, and compressing a scenario is slow.
    pub fragment: String,
}

/// The changes to the scenario's nodes and regions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Layout {
    pub nodes: Option<u32>,
    pub is_one_region: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Selection {
    pub row: usize,
    pub seed: u64,
}

/// The way in which the leader fails in the question on elections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Failure {
    Crash,
    Kill,
}

impl Failure {
    pub(super) const ALL: [Self; 2] = [Self::Crash, Self::Kill];

    /// The name of its action, which is also its value in a link.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Crash => "crash",
            Self::Kill => "kill",
        }
    }
}

impl Comparison {
    /// The comparison with which a subject opens.
    pub(super) fn first(subject: Subject) -> Self {
        let knob = subject.knobs()[0];
        Self {
            subject,
            knob,
            values: first_values(&knob),
            own: None,
            layout: Layout::default(),
            loss_percent: None,
            failure: None,
            runs: subject.seeds(),
            selection: None,
            is_table: false,
        }
    }

    /// The scenario before any change.
    pub(super) fn base(&self) -> Scenario {
        let own = self.own.as_ref();
        own.map_or_else(|| self.subject.scenario(), |own| own.scenario.clone())
    }

    /// The actions that take the leader down before any change, by index. Only the question on elections counts them.
    pub(super) fn base_failures(&self) -> Vec<(usize, Failure)> {
        if self.subject != Subject::Elections {
            return Vec::new();
        }
        let failure = |(index, timed): (usize, &TimedAction)| {
            let failure = match timed.action {
                Action::Kill { .. } => Failure::Kill,
                _ => Failure::Crash,
            };
            timed.takes_down_leader().then_some((index, failure))
        };
        let actions = self.subject.pose(self.base()).actions;
        actions.iter().enumerate().filter_map(failure).collect()
    }

    /// The settings that can be compared. An action's index means something else in the visitor's scenario.
    pub(super) fn knobs(&self) -> Vec<Knob> {
        let applies = |knob: &Knob| self.own.is_none() || !knob.path.starts_with("/actions/");
        self.subject
            .knobs()
            .iter()
            .copied()
            .filter(applies)
            .collect()
    }

    /// The changes that all rows share.
    pub(super) fn fixed(&self) -> Vec<Change> {
        let Layout {
            nodes,
            is_one_region,
        } = self.layout;
        let changes = [
            nodes.map(|nodes| Change::new(VOTERS, &nodes.to_string())),
            is_one_region.then(|| Change::new("/regions", "[]")),
            self.loss_percent
                .map(|percent| Change::new(LOSS, &format!("{percent}%"))),
        ];
        let failures = self.failure.into_iter().flat_map(|failure| {
            let change =
                move |(index, _)| Change::new(&format!("/actions/{index}/do"), failure.name());
            self.base_failures().into_iter().map(change)
        });
        let changes = changes.into_iter().flatten().chain(failures);
        changes
            .filter(|change| change.path != self.knob.path)
            .collect()
    }

    /// The change of each row.
    pub(super) fn compared(&self) -> Vec<Change> {
        self.values
            .iter()
            .map(|value| Change::new(self.knob.path, value))
            .collect()
    }

    /// The highest percentile that the number of runs supports.
    pub(super) fn percentile(&self) -> u32 {
        highest_percentile(usize::try_from(self.runs).unwrap_or(usize::MAX))
    }

    /// The label of a row.
    pub(super) fn label(&self, row: usize) -> String {
        self.knob.label(&self.values[row])
    }
}

impl OwnCluster {
    /// Accepts a scenario, unless it needs a file that the runners do not have.
    pub(super) fn new(scenario: Scenario) -> Result<Self, String> {
        if matches!(scenario.load, quorate_traces::LoadSpec::Trace(_)) {
            return Err("its load is a trace, which only `quorate run` can measure".into());
        }
        let fragment = scenario.to_fragment();
        Ok(Self { scenario, fragment })
    }
}

pub(super) fn first_values(knob: &Knob) -> Vec<String> {
    knob.values
        .iter()
        .map(|value| (*value).to_owned())
        .collect()
}

/// Whether a value is a short number or word, without the characters that separate the parts of a link.
pub(super) fn is_plain(value: &str) -> bool {
    let is_allowed = |next: char| next.is_ascii_alphanumeric() || ".%/_-".contains(next);
    (1..=MAX_VALUE_LENGTH).contains(&value.len()) && value.chars().all(is_allowed)
}
