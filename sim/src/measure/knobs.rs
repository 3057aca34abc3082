//! The settings that are worth comparing for each question, and the words for their values.

use quorate_autoscale::Strategy;

use super::Change;
use super::cluster::Fault;
use super::typed::{self, Refusal};
use super::units::Quantity;
use crate::scenario::ScenarioError;

/// The longest value that a user can type, in characters.
const MAX_VALUE_LENGTH: usize = 24;

/// The strategies whose label is not their name with a capital.
const STRATEGY_LABELS: [(&str, &str); 7] = [
    ("custom", "your rule"),
    ("hpa", "HPA"),
    ("kpa", "Knative"),
    ("wpa", "WPA"),
    ("keda", "KEDA"),
    ("step_scaling", "Step scaling"),
    ("application_scaling", "Application scaling"),
];

/// A setting of a scenario, with values that are worth comparing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Knob {
    /// The setting's title.
    pub title: &'static str,
    /// The [path](super::Change::path) of the setting.
    pub path: &'static str,
    /// The [values](super::Change::value) to compare first.
    pub values: &'static [&'static str],
}

impl Knob {
    const fn new(title: &'static str, path: &'static str, values: &'static [&'static str]) -> Self {
        Self {
            title,
            path,
            values,
        }
    }

    /// Returns the label of a value's row: `400 ms`, `15%` or `Only when stable`.
    pub fn label(&self, value: &str) -> String {
        let value = value.trim();
        match *self {
            LEADER_REGION => return value.into(),
            STRATEGY => return strategy_label(value),
            FAULT => {
                let fault = Fault::ALL.iter().find(|(_, name, _)| *name == value);
                return fault.map_or(value, |(.., label)| label).into();
            }
            _ => {}
        }
        let unit = value
            .find(char::is_alphabetic)
            .map(|start| value.split_at(start));
        let is_digit = |next: char| next.is_ascii_digit();
        let spaced = match unit {
            // A value with several parts, such as `1m30s`, stays as it is.
            Some((number, unit)) if number.ends_with(is_digit) && !unit.contains(is_digit) => {
                format!("{number} {}", if unit == "m" { "min" } else { unit })
            }
            _ => value.into(),
        };
        match spaced.as_str() {
            "true" => "On".into(),
            "false" => "Off".into(),
            "crash" => "Silent crash".into(),
            "kill" => "Killed process".into(),
            _ if self.path != PRUNING.path => spaced,
            "never" => "Only when stable".into(),
            "0" | "0 s" | "0 ms" => "At once".into(),
            age => format!("After {age}"),
        }
    }

    /// Turns what a user has typed, which may be an edited label such as `After 20 s`, into a value. A number may
    /// have a decimal comma, or separators of thousands.
    ///
    /// # Errors
    ///
    /// Returns a sentence that says what to type instead.
    pub fn read(&self, typed: &str) -> Result<String, String> {
        let typed = typed.trim();
        let words = match *self {
            STRATEGY => Strategy::ALL_KINDS.to_vec(),
            FAULT => Fault::ALL.map(|(_, name, _)| name).into(),
            _ => self.values.to_vec(),
        };
        if let Some(word) = (words.iter()).find(|word| self.label(word).eq_ignore_ascii_case(typed))
        {
            return Ok((*word).into());
        }
        if *self == LEADER_REGION {
            // The cluster knows its regions, and refuses any other name.
            return Ok(typed.into());
        }
        let title = self.title;
        let value = match self.plain(typed.to_ascii_lowercase().trim_start_matches("after ")) {
            Ok(value) => value,
            Err(Refusal::Ambiguous(question)) => return Err(format!("{title}: {question}.")),
            Err(Refusal::Invalid) => return Err(format!("{title}: type {}.", self.expected())),
        };
        let is_allowed = |next: char| next.is_ascii_alphanumeric() || ".%/_-".contains(next);
        if !(1..=MAX_VALUE_LENGTH).contains(&value.len()) || !value.chars().all(is_allowed) {
            return Err(format!("{title}: type {}.", self.expected()));
        }
        // The scenario would take a bare number as microseconds or thousandths.
        let is_number = |text: &str| text.parse::<f64>().is_ok();
        let example = self.values[1];
        let has_unit =
            example.starts_with(|first: char| first.is_ascii_digit()) && !is_number(example);
        if has_unit && is_number(&value) {
            let example = self.label(example);
            return Err(format!(
                "{title}: add a unit to {value}, as in “{example}”."
            ));
        }
        Ok(value)
    }

    /// Says why a value was refused, without the paths and the types of a scenario file.
    pub fn refusal(&self, value: &str, error: &ScenarioError) -> String {
        let (title, label) = (self.title, self.label(value));
        let ScenarioError::Setting { path, what } = error else {
            return format!("{title}: “{label}” does not work: {error}.");
        };
        let field = path.trim_start_matches('/').replace('/', ".");
        let is_own = self.path[1..].replace('/', ".").starts_with(&field);
        let is_misread = ["expected", "unknown", "is not a", "invalid"]
            .iter()
            .any(|it| what.contains(it));
        let reason = match field.as_str() {
            "" if what.starts_with(title) => return format!("{what}."),
            "" => what.clone(),
            _ if is_misread => format!("type {}", self.expected()),
            "raft.heartbeat_interval" => {
                "the heartbeat interval must be at least 1 ms, and below the election timeout"
                    .into()
            }
            "raft.election_timeout" => {
                "it must be above the heartbeat interval, and at most an hour".into()
            }
            "network.loss_permille"
            | "service.startup_cpu_permille"
            | "service.load_noise_permille" => "it must be at most 100%".into(),
            "service.startup_cpu_time" => "it must be at most an hour".into(),
            "network.latency_max" => "it must be from the minimum latency to an hour".into(),
            "sets.sync_interval" | "service.report_interval" => "it must be at least 1 ms".into(),
            "sets.fence_after" => "healthy nodes would report too seldom to stay members".into(),
            "workload.replacements_per_second_milli" => "it must be at most 10,000/s".into(),
            "actions[1]" => "the node must return after it goes down".into(),
            "autoscale.guards.bounds" => {
                "it must be from the number of voters to the largest fleet".into()
            }
            _ if is_own && what.starts_with("must") => format!("it {what}"),
            _ => error.to_string(),
        };
        format!("{title}: “{label}” does not work: {reason}.")
    }

    /// Rewrites a typed number with a decimal point, and without separators. Also removes the spaces of any text.
    fn plain(&self, text: &str) -> Result<String, Refusal> {
        if text.starts_with(char::is_alphabetic) {
            return Ok(text.replace(' ', ""));
        }
        let has_unit = Quantity::of(self.path).is_some();
        typed::read(text, |text| {
            (has_unit || !text.contains('.')).then(|| text.replace(' ', ""))
        })
    }

    fn expected(&self) -> String {
        match *self {
            LEADER_REGION => "the name of a region".into(),
            STRATEGY => {
                let labels = Strategy::KINDS.map(strategy_label);
                format!("one of {}", labels.join(", "))
            }
            // The first value may be a special case without a unit, such as `never`.
            _ => format!("one value, such as “{}”", self.label(self.values[1])),
        }
    }
}

impl Change {
    /// Names the value with its setting, to follow the word "with": `a timeout of 400 ms`, or `3 nodes`.
    pub fn phrase(&self) -> String {
        let lists = [MERGES, TOMBSTONES, ELECTIONS, SCALING, DESCRIBED];
        let knob = lists
            .into_iter()
            .flatten()
            .find(|knob| knob.path == self.path);
        // An action's index means something else in each scenario.
        let Some(knob) = knob.filter(|knob| !knob.path.ends_with("/at")) else {
            return match self.path.rsplit('/').next().unwrap_or_default() {
                "at" => format!("a time of {}", ABSENCE.label(&self.value)),
                name => format!("{name}={}", self.value),
            };
        };
        let label = knob.label(&self.value);
        let plural = if label == "1" { "" } else { "s" };
        match (*knob, self.value.as_str()) {
            (NODES, _) => format!("{label} node{plural}"),
            (LOSS, _) => format!("{label} of messages lost"),
            (TIMEOUT, _) => format!("a timeout of {label}"),
            (PRE_VOTE, "true") => "pre-vote".into(),
            (PRE_VOTE, _) => "no pre-vote".into(),
            (FANOUT, _) => format!("{label} peer{plural} in each round"),
            (PRUNING, _) => format!("pruning {}", label.to_lowercase()),
            (REPLACEMENTS, _) => format!("replacements at {label}"),
            (ELEMENT_BYTES, "0") => "short elements".into(),
            (ELEMENT_BYTES, _) => format!("elements of {label} bytes"),
            (STRATEGY, _) => format!("the {label} strategy"),
            (FEWEST_NODES, _) => format!("at least {label} node{plural}"),
            (LEADER_REGION, _) => format!("the leader in {label}"),
            (FAILURE | FAULT, "crash") => "a silent crash".into(),
            (FAILURE | FAULT, "kill") => "a killed process".into(),
            (FAILURE | FAULT, "pause") => "a pause".into(),
            (FAULT, what) => format!("a silent {what}"),
            (FAILURE, what) => format!("the action {what}"),
            (PAUSE, _) => format!("a pause of {label}"),
            (ABSENCE, _) => format!("an absence of {label}"),
            _ => format!(
                "a {} of {label}",
                knob.title.to_lowercase().replace("cpu", "CPU")
            ),
        }
    }

    /// Names the values of a row.
    pub(super) fn phrase_all(changes: &[Self]) -> String {
        let phrases: Vec<String> = changes.iter().map(Self::phrase).collect();
        match phrases.as_slice() {
            [one] => one.clone(),
            several => format!("({})", several.join(", ")),
        }
    }
}

fn strategy_label(kind: &str) -> String {
    if let Some((_, label)) = STRATEGY_LABELS.iter().find(|(name, _)| *name == kind) {
        return (*label).into();
    }
    let mut letters = kind.chars();
    let first = letters.next().map(|first| first.to_ascii_uppercase());
    first.into_iter().chain(letters).collect()
}

pub(super) const NODES: Knob = Knob::new("Nodes", "/voters", &["3", "5", "7"]);
const LOSS: Knob = Knob::new(
    "Message loss",
    "/network/loss_permille",
    &["0%", "5%", "15%"],
);
const FANOUT: Knob = Knob::new("Peers in each round", "/sets/fanout", &["1", "2", "4"]);
pub(super) const PRUNING: Knob = Knob::new(
    "Pruning",
    "/sets/prune/stability_threshold",
    &["never", "15s", "0s"],
);
pub(super) const TOMBSTONE_LIMIT: Knob = Knob::new(
    "Tombstone limit",
    "/sets/prune/max_tombstones",
    &["10", "20", "50"],
);
const REPLACEMENTS: Knob = Knob::new(
    "Replacements",
    "/workload/replacements_per_second_milli",
    &["1/s", "2/s", "4/s"],
);
const ELEMENT_BYTES: Knob = Knob::new(
    "Bytes in an element",
    "/workload/element_bytes",
    &["10", "36", "200"],
);
pub(super) const TIMEOUT: Knob = Knob::new(
    "Election timeout",
    "/raft/election_timeout",
    &["270ms", "400ms", "1s"],
);
pub(super) const HEARTBEAT: Knob = Knob::new(
    "Heartbeat interval",
    "/raft/heartbeat_interval",
    &["50ms", "100ms", "200ms"],
);
const PRE_VOTE: Knob = Knob::new("Pre-vote", "/raft/pre_vote", &["true", "false"]);
const FAILURE: Knob = Knob::new("Leader’s failure", "/actions/0/do", &["crash", "kill"]);
pub(super) const STRATEGY: Knob = Knob::new(
    "Strategy",
    "/autoscale/strategy",
    &["quorate", "hpa", "threshold"],
);
pub(super) const FEWEST_NODES: Knob = Knob::new(
    "Fewest nodes",
    "/autoscale/guards/bounds/min_nodes",
    &["3", "4", "6"],
);
pub(super) const LEADER_REGION: Knob = Knob::new(
    "Leader’s region",
    "/cluster/leader",
    &["east", "west", "europe"],
);
pub(super) const FAULT: Knob = Knob::new(
    "Fault",
    "/cluster/fault",
    &["leader", "region", "kill", "pause"],
);
pub(super) const PAUSE: Knob = Knob::new(
    "Length of the pause",
    "/cluster/pause",
    &["200ms", "600ms", "2s"],
);
pub(super) const ABSENCE: Knob = Knob::new(
    "Length of the absence",
    "/cluster/absence",
    &["20s", "40s", "90s"],
);

/// The settings that only a described cluster has.
const DESCRIBED: &[Knob] = &[LEADER_REGION, FAULT, PAUSE, ABSENCE];

pub(super) const MERGES: &[Knob] = &[
    Knob::new(
        "Sync interval",
        "/sets/sync_interval",
        &["200ms", "500ms", "2s"],
    ),
    FANOUT,
    LOSS,
    NODES,
    ELEMENT_BYTES,
];

pub(super) const TOMBSTONES: &[Knob] = &[
    PRUNING,
    TOMBSTONE_LIMIT,
    Knob::new(
        "Time of the return",
        "/actions/1/at",
        &["20s", "45s", "90s"],
    ),
    REPLACEMENTS,
    ELEMENT_BYTES,
];

pub(super) const ELECTIONS: &[Knob] = &[
    TIMEOUT,
    HEARTBEAT,
    PRE_VOTE,
    LOSS,
    NODES,
    Knob::new(
        "Maximum latency",
        "/network/latency_max",
        &["5ms", "50ms", "150ms"],
    ),
    FAILURE,
];

pub(super) const SCALING: &[Knob] = &[
    STRATEGY,
    Knob::new("Boot time", "/service/startup", &["5s", "20s", "60s"]),
    FEWEST_NODES,
    Knob::new(
        "Metrics interval",
        "/service/report_interval",
        &["2s", "5s", "15s"],
    ),
    Knob::new(
        "Metrics delay",
        "/service/metrics_delay",
        &["0s", "15s", "60s"],
    ),
    Knob::new(
        "Metrics window",
        "/service/metrics_window",
        &["0s", "15s", "2m"],
    ),
    Knob::new(
        "Start-up CPU",
        "/service/startup_cpu_permille",
        &["0%", "30%", "100%"],
    ),
    Knob::new(
        "Start-up CPU time",
        "/service/startup_cpu_time",
        &["10s", "30s", "3m"],
    ),
    Knob::new(
        "Load noise",
        "/service/load_noise_permille",
        &["0%", "10%", "30%"],
    ),
];
