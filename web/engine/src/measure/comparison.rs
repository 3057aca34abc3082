//! The one value that determines what the page shows.

use quorate_sim::measure::{Change, Cluster, Field, Knob, Question, Source, Subject};
use quorate_sim::{Action, Scenario, TimedAction};

/// The most values that a comparison can have.
pub(super) const MAX_VALUES: usize = 5;
/// The longest value, in characters.
const MAX_VALUE_LENGTH: usize = 24;

pub(super) const VOTERS: &str = "/voters";
pub(super) const LOSS: &str = "/network/loss_permille";
pub(super) const ELEMENT_BYTES: &str = "/workload/element_bytes";
/// The kind of the leader's failure in the built-in scenario of Elections.
pub(super) const FAILURE: &str = "/actions/0/do";

/// The changes that make the metrics of the question on scaling perfect, and its load smooth.
pub(super) const PERFECT_METRICS: [(&str, &str); 4] = [
    ("/service/metrics_delay", "0s"),
    ("/service/metrics_window", "0s"),
    ("/service/startup_cpu_permille", "0%"),
    ("/service/load_noise_permille", "0%"),
];

/// The choices of the drop-downs. A link can have no others.
pub(super) const NODE_COUNTS: [u32; 3] = [3, 5, 7];
pub(super) const LOSS_PERCENTS: [u32; 5] = [0, 1, 5, 15, 30];
pub(super) const RUN_COUNTS: [u64; 6] = [20, 100, 200, 500, 1_000, 5_000];

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Comparison {
    /// What is measured, and on which cluster.
    pub question: Question,
    pub knob: Knob,
    /// Each is one that the comparison [can have](Self::can_have).
    pub values: Vec<String>,
    /// The other settings that the visitor has given one value for all rows. Each is a [plain value](is_plain).
    pub held: Vec<(Knob, String)>,
    pub layout: Layout,
    /// With `None`, the scenario keeps its own loss.
    pub loss_percent: Option<u32>,
    /// With `None`, the leader fails as the scenario says.
    pub failure: Option<Failure>,
    /// It has an effect only if the comparison [offers that choice](Self::offers_metrics).
    pub metrics: Metrics,
    /// The seeds of each row are 1 to this number.
    pub runs: u64,
    pub selection: Option<Selection>,
    pub is_table: bool,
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

/// The quality of the metrics in the question on scaling.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Metrics {
    /// Late and averaged, with start-up CPU and a noisy load.
    Real,
    Perfect,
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
    /// The comparison with which a question opens.
    pub(super) fn first(question: Question) -> Self {
        let knob = question.knobs()[0];
        Self {
            knob,
            values: question.first_values(&knob),
            held: Vec::new(),
            layout: Layout::default(),
            loss_percent: None,
            failure: None,
            metrics: Metrics::Real,
            runs: question.seeds(),
            selection: None,
            is_table: false,
            question,
        }
    }

    pub(super) const fn subject(&self) -> Subject {
        self.question.subject
    }

    /// The visitor's description of their cluster, if that is what is measured.
    pub(super) const fn cluster(&self) -> Option<&Cluster> {
        match &self.question.source {
            Source::Cluster(cluster) => Some(cluster),
            Source::BuiltIn | Source::Scenario(_) => None,
        }
    }

    /// Whether the visitor can choose the quality of the metrics. A scenario brings its own.
    pub(super) fn offers_metrics(&self) -> bool {
        self.subject() == Subject::Scaling && !matches!(self.question.source, Source::Scenario(_))
    }

    /// Compares another setting, with its first values.
    pub(super) fn use_knob(&mut self, knob: Knob) {
        self.values = self.question.first_values(&knob);
        self.knob = knob;
        self.held.retain(|(held, _)| *held != knob);
    }

    /// The settings that the visitor can still give a value for all rows. Only their own cluster offers that.
    pub(super) fn holdable(&self) -> Vec<Knob> {
        if self.question.source == Source::BuiltIn {
            return Vec::new();
        }
        // The cluster itself, or a menu, has these.
        let has_own_control = |path: &str| {
            let is_described =
                path.starts_with("/cluster/") || path == ELEMENT_BYTES && self.cluster().is_some();
            is_described || [VOTERS, LOSS].contains(&path)
        };
        let is_taken =
            |knob: &Knob| *knob == self.knob || self.held.iter().any(|(held, _)| held == knob);
        let mut knobs = self.question.knobs();
        knobs.retain(|knob| !has_own_control(knob.path) && !is_taken(knob));
        knobs
    }

    /// Measures another cluster. The values and the number of runs follow it, unless the visitor has changed them.
    pub(super) fn use_source(&mut self, source: Source, layout: Layout) {
        let has_first_values = self.values == self.question.first_values(&self.knob);
        let has_first_runs = self.runs == self.question.seeds();
        // A scenario brings its own network, faults and settings. A description has no loss, so a chosen one stays.
        match (&self.question.source, &source) {
            (Source::Cluster(_), Source::Cluster(_)) => {}
            (_, Source::BuiltIn) => self.held.clear(),
            (_, Source::Cluster(_)) => {
                self.failure = None;
                self.held.clear();
            }
            (_, Source::Scenario(_)) => {
                (self.loss_percent, self.failure) = (None, None);
                self.held.clear();
            }
        }
        self.question.source = source;
        self.layout = layout;
        if has_first_runs {
            self.runs = self.question.seeds();
        }
        let knobs = self.question.knobs();
        if !knobs.contains(&self.knob) {
            self.use_knob(knobs[0]);
        } else if has_first_values {
            self.use_knob(self.knob);
        }
    }

    /// The scenario with the question's fault, before any change. A described cluster has settings instead.
    pub(super) fn base(&self) -> Option<Scenario> {
        match &self.question.source {
            Source::BuiltIn => Some(self.subject().scenario()),
            Source::Cluster(_) => None,
            Source::Scenario(own) => Some(self.subject().pose(Scenario::clone(own))),
        }
    }

    /// The actions that take the leader down before any change, by index. Only the question on elections counts them.
    pub(super) fn base_failures(&self) -> Vec<(usize, Failure)> {
        if self.subject() != Subject::Elections {
            return Vec::new();
        }
        let failure = |(index, timed): (usize, &TimedAction)| {
            let failure = match timed.action {
                Action::Kill { .. } => Failure::Kill,
                _ => Failure::Crash,
            };
            timed.takes_down_leader().then_some((index, failure))
        };
        let actions = self.base().map_or_default(|base| base.actions);
        actions.iter().enumerate().filter_map(failure).collect()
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
        let held = self
            .held
            .iter()
            .map(|(knob, value)| Change::new(knob.path, value));
        let is_perfect = self.offers_metrics() && self.metrics == Metrics::Perfect;
        let is_held = |path: &str| self.held.iter().any(|(knob, _)| knob.path == path);
        let metrics = (PERFECT_METRICS.into_iter())
            .filter(|(path, _)| is_perfect && !is_held(path))
            .map(|(path, value)| Change::new(path, value));
        let changes = changes.into_iter().flatten().chain(failures).chain(metrics);
        changes
            .chain(held)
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

    /// Whether a link or a file may give a row this value: a [plain](is_plain) one, or the name of a described region.
    pub(super) fn can_have(&self, value: &str) -> bool {
        let names_region = |cluster: &Cluster| cluster.clone().set(Field::Leader, value).is_ok();
        is_plain(value) || self.cluster().is_some_and(names_region)
    }

    /// The label of a row.
    pub(super) fn label(&self, row: usize) -> String {
        self.knob.label(&self.values[row])
    }
}

/// Accepts a source, unless it needs a file that the runners do not have.
pub(super) fn runnable(source: Source) -> Result<Source, String> {
    if let Source::Scenario(scenario) = &source
        && matches!(scenario.load, quorate_traces::LoadSpec::Trace(_))
    {
        return Err("its load is a recording. Compare policies on it in the Workbench".into());
    }
    Ok(source)
}

/// Whether a value is a short number or word, without the characters that separate the parts of a link.
pub(super) fn is_plain(value: &str) -> bool {
    let is_allowed = |next: char| next.is_ascii_alphanumeric() || ".%/_-".contains(next);
    (1..=MAX_VALUE_LENGTH).contains(&value.len()) && value.chars().all(is_allowed)
}
