//! The settings that are worth comparing for each question.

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
        let unit = value
            .find(char::is_alphabetic)
            .map(|start| value.split_at(start));
        let is_digit = |next: char| next.is_ascii_digit();
        let spaced = match unit {
            // A value with several parts, such as `1m30s`, stays as it is.
            Some((number, unit)) if number.ends_with(is_digit) && !unit.contains(is_digit) => {
                format!("{number} {unit}")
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
}

const PRUNING: Knob = Knob::new(
    "Pruning",
    "/sets/prune/stability_threshold",
    &["never", "15s", "0s"],
);
const LOSS: Knob = Knob::new(
    "Message loss",
    "/network/loss_permille",
    &["0%", "5%", "15%"],
);
const NODES: Knob = Knob::new("Nodes", "/voters", &["3", "5", "7"]);

pub(super) const MERGES: &[Knob] = &[
    Knob::new(
        "Sync interval",
        "/sets/sync_interval",
        &["200ms", "500ms", "2s"],
    ),
    Knob::new("Peers in each round", "/sets/fanout", &["1", "2", "4"]),
    LOSS,
    NODES,
];

pub(super) const TOMBSTONES: &[Knob] = &[
    PRUNING,
    Knob::new(
        "Tombstone limit",
        "/sets/prune/max_tombstones",
        &["10", "20", "50"],
    ),
    Knob::new(
        "Time of the return",
        "/actions/1/at",
        &["20s", "45s", "90s"],
    ),
    Knob::new(
        "Replacements",
        "/workload/replacements_per_second_milli",
        &["1/s", "2/s", "4/s"],
    ),
];

pub(super) const ELECTIONS: &[Knob] = &[
    Knob::new(
        "Election timeout",
        "/raft/election_timeout",
        &["270ms", "400ms", "1s"],
    ),
    Knob::new(
        "Heartbeat interval",
        "/raft/heartbeat_interval",
        &["50ms", "100ms", "200ms"],
    ),
    Knob::new("Pre-vote", "/raft/pre_vote", &["true", "false"]),
    LOSS,
    NODES,
    Knob::new(
        "Maximum latency",
        "/network/latency_max",
        &["5ms", "50ms", "150ms"],
    ),
    Knob::new("Leader’s failure", "/actions/0/do", &["crash", "kill"]),
];

pub(super) const SCALING: &[Knob] = &[
    Knob::new(
        "Strategy",
        "/autoscale/strategy",
        &["quorate", "hpa", "threshold"],
    ),
    Knob::new("Boot time", "/service/startup", &["5s", "20s", "60s"]),
    Knob::new(
        "Fewest nodes",
        "/autoscale/guards/bounds/min_nodes",
        &["3", "4", "6"],
    ),
    Knob::new(
        "Metrics interval",
        "/service/report_interval",
        &["2s", "5s", "15s"],
    ),
];
