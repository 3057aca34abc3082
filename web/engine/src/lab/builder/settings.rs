//! The table of the form's fields: label, unit, range, and the value that each one edits.

use quorate_base::Micros;
use quorate_sim::ReadSpec;
use quorate_sim::exercise::settings::{self as allowed, STARTUP};
use quorate_traces::LoadSpec;

use super::draft::Draft;
use super::unit::{COUNT, MS, PERCENT, RATE, SECONDS, Unit, WHOLE_RATE};
use crate::lab::protocol::LoadKind;

// The labels of the settings that depend on each other.
pub(super) const VOTERS: &str = "Voters";
pub(super) const MIN_NODES: &str = "Minimum nodes";
pub(super) const MAX_NODES: &str = "Maximum nodes";
pub(super) const RUN_LENGTH: &str = "Run length";
pub(super) const ELECTION_TIMEOUT: &str = "Election timeout";
pub(super) const HEARTBEAT: &str = "Heartbeat interval";
pub(super) const MIN_LATENCY: &str = "Minimum latency";
pub(super) const MAX_LATENCY: &str = "Maximum latency";
pub(super) const CLIENT_TIMEOUT: &str = "Client timeout";
pub(super) const LOAD_PATTERN: &str = "Load pattern";
pub(super) const BASE_LOAD: &str = "Base load";
pub(super) const PEAK_LOAD: &str = "Peak load";
pub(super) const POLICY: &str = "Policy";

const MILLI: u64 = 1_000;
const SECOND: u64 = 1_000_000;
const HOUR: u64 = 3_600 * SECOND;

/// One field. Its value is a number in the scenario's own unit, or the index of a choice.
pub(super) struct Setting {
    pub label: &'static str,
    pub unit: Unit,
    kind: Kind,
    /// The path of its value in the [`Draft`].
    place: &'static str,
    applies: fn(&Draft) -> bool,
    pub get: fn(&Draft) -> u64,
    pub set: fn(&mut Draft, u64),
}

enum Kind {
    /// A number between two inclusive limits.
    Range(u64, u64),
    /// A number between two inclusive limits, or zero for "off".
    OffOr(u64, u64),
    /// A drop-down. The function returns the labels of its options.
    Choice(fn(&Draft) -> Vec<&'static str>),
}

use Kind::{OffOr, Range};

/// A field that edits the number at a path in the [`Draft`].
macro_rules! number {
    ($label:expr, $unit:expr, $kind:expr, $($path:ident).+) => {
        Setting {
            label: $label,
            unit: $unit,
            kind: $kind,
            place: concat!($("/", stringify!($path)),+),
            applies: |_| true,
            get: |draft| Number::widen(draft.$($path).+),
            set: |draft, value| draft.$($path).+ = Number::narrow(value),
        }
    };
}

/// A field that offers the first `count` of these named values, or all of them.
macro_rules! choice {
    ($label:expr, $options:expr, $($path:ident).+ $(, $count:expr)?) => {
        Setting {
            label: $label,
            unit: COUNT,
            kind: Kind::Choice(|_draft| {
                $options.iter().map(|(label, _)| *label)$(.take($count(_draft)))?.collect()
            }),
            place: concat!($("/", stringify!($path)),+),
            applies: |_| true,
            get: |draft| {
                let index = $options.iter().position(|(_, value)| *value == draft.$($path).+);
                index.map_or(u64::MAX, |index| index as u64)
            },
            set: |draft, index| draft.$($path).+ = $options[u32::narrow(index) as usize].1,
        }
    };
}

const READ_MODES: [(&str, ReadSpec); 2] =
    [("Quorum", ReadSpec::Quorum), ("Lease", ReadSpec::Lease)];
const ON_OR_OFF: [(&str, bool); 2] = [("On", true), ("Off", false)];
const KEEP_OR_REMOVE: [(&str, bool); 2] = [("Keep", true), ("Remove", false)];
const LOADS: [(&str, LoadKind); 4] = [
    ("Constant", LoadKind::Constant),
    ("Daily cycle", LoadKind::Diurnal),
    ("Traffic spike", LoadKind::FlashCrowd),
    ("Recorded trace", LoadKind::Trace),
];
/// The label and the strategy kind of each scaling policy.
pub(crate) const POLICIES: [(&str, &str); 7] = [
    ("Quorate", "quorate"),
    ("Threshold", "threshold"),
    ("Kubernetes HPA", "hpa"),
    ("Knative KPA", "kpa"),
    ("Nomad", "nomad"),
    ("Datadog WPA", "wpa"),
    ("EC2 step scaling", "step_scaling"),
];

/// The groups of the form, each with its heading.
#[rustfmt::skip]
static GROUPS: [(&str, &[Setting]); 7] = [
    ("Cluster", &[
        number!(VOTERS, COUNT, Range(3, 9), scenario.voters),
        number!(ELECTION_TIMEOUT, MS, Range(10 * MILLI, 600 * SECOND), scenario.raft.election_timeout),
        number!(HEARTBEAT, MS, Range(MILLI, 60 * SECOND), scenario.raft.heartbeat_interval),
        choice!("Pre-vote", ON_OR_OFF, scenario.raft.pre_vote),
        choice!("Read mode", READ_MODES, scenario.raft.reads),
        number!(RUN_LENGTH, SECONDS, Range(SECOND, 168 * HOUR), scenario.until),
        choice!("Scripted actions", KEEP_OR_REMOVE, keeps_actions).when(|draft| !draft.scenario.actions.is_empty()),
    ]),
    ("Network", &[
        number!(MIN_LATENCY, MS, Range(0, 10 * SECOND), scenario.network.latency_min),
        number!(MAX_LATENCY, MS, Range(0, 10 * SECOND), scenario.network.latency_max),
        number!("Message loss", PERCENT, Range(0, 1_000), scenario.network.loss_permille),
        number!("Duplicates", PERCENT, Range(0, 1_000), scenario.network.duplicate_permille),
    ]),
    ("Random faults (averages, 0 = off)", &[
        number!("Crash interval", SECONDS, OffOr(100 * MILLI, HOUR), scenario.faults.crash_interval),
        number!("Crash length", SECONDS, Range(0, HOUR), scenario.faults.crash_time),
        number!("Partition interval", SECONDS, OffOr(100 * MILLI, HOUR), scenario.faults.partition_interval),
        number!("Partition length", SECONDS, Range(0, HOUR), scenario.faults.partition_time),
        number!("Pause interval", SECONDS, OffOr(100 * MILLI, HOUR), scenario.faults.pause_interval),
        number!("Pause length", SECONDS, Range(0, HOUR), scenario.faults.pause_time),
    ]),
    ("Faults that can lose data (0 = off)", &[
        number!("Skipped fsyncs", PERCENT, Range(0, 1_000), scenario.disk.lying_permille),
        number!("Clock jump interval", SECONDS, OffOr(100 * MILLI, HOUR), scenario.faults.jump_interval),
    ]),
    ("Tombstone pruning", &[
        number!("Pruning interval", SECONDS, OffOr(100 * MILLI, 24 * HOUR), scenario.sets.prune.interval),
        number!("Age limit", SECONDS, Range(0, 168 * HOUR), scenario.sets.prune.stability_threshold),
        number!("Maximum tombstones", COUNT, Range(0, 1_000_000), scenario.sets.prune.max_tombstones),
    ]),
    ("Workload (a rate of 0 = off)", &[
        number!("Random set edits", RATE, OffOr(1, 1_000_000), scenario.workload.set_operations_per_second_milli),
        number!("Client requests", RATE, OffOr(1, 1_000_000), scenario.workload.client_operations_per_second_milli),
        number!(CLIENT_TIMEOUT, MS, Range(MILLI, HOUR), scenario.workload.request_timeout),
    ]),
    ("Load and scaling", &[
        choice!(LOAD_PATTERN, LOADS, load, available_loads),
        number!(BASE_LOAD, WHOLE_RATE, Range(0, 1_000_000), base_load).when(|draft| draft.load != LoadKind::Trace),
        number!(PEAK_LOAD, WHOLE_RATE, Range(0, 1_000_000), peak_load).when(Draft::has_peak),
        number!("Node capacity", WHOLE_RATE, Range(1, 1_000_000), scenario.service.capacity_per_node),
        choice!(POLICY, POLICIES, strategy),
        number!(MIN_NODES, COUNT, Range(3, 100), min_nodes),
        number!(MAX_NODES, COUNT, Range(3, 100), max_nodes),
        number!("Start-up time", SECONDS, Range(0, HOUR), scenario.service.startup),
        number!("Start-up CPU", PERCENT, Range(0, 1_000), scenario.service.startup_cpu_permille),
        number!("Start-up CPU lasts", SECONDS, Range(0, HOUR), scenario.service.startup_cpu_time)
            .when(|draft| draft.scenario.service.startup_cpu_permille > 0),
        number!("Metrics delay", SECONDS, Range(0, 600 * SECOND), scenario.service.metrics_delay),
        number!("Metrics window", SECONDS, Range(0, 600 * SECOND), scenario.service.metrics_window),
        number!("Load noise", PERCENT, Range(0, 1_000), scenario.service.load_noise_permille),
    ]),
];

/// Returns how many of [`LOADS`] to offer. The last, a recorded trace, is available only if the scenario has one.
fn available_loads(draft: &Draft) -> usize {
    let has_trace = matches!(draft.scenario.load, LoadSpec::Trace(_));
    if has_trace {
        LOADS.len()
    } else {
        LOADS.len() - 1
    }
}

/// Every setting with the heading of its group, in the order of the form.
pub(super) fn all() -> impl Iterator<Item = (&'static str, &'static Setting)> {
    GROUPS
        .iter()
        .flat_map(|&(group, settings)| settings.iter().map(move |setting| (group, setting)))
}

/// The setting with this label.
pub(super) fn find(label: &str) -> &'static Setting {
    let (_, setting) = all()
        .find(|(_, setting)| setting.label == label)
        .expect("labels come from the table");
    setting
}

impl Setting {
    /// Makes the setting apply only to drafts that meet a condition.
    const fn when(self, applies: fn(&Draft) -> bool) -> Self {
        Self { applies, ..self }
    }

    /// The path by which an exercise allows the setting. It has none if the exercise's card has another control for it.
    pub(super) fn path(&self) -> Option<&'static str> {
        match self.place {
            "/min_nodes" => Some("/autoscale/guards/bounds/min_nodes"),
            "/max_nodes" => Some("/autoscale/guards/bounds/max_nodes"),
            "/load" | "/base_load" | "/peak_load" => Some("/load"),
            place => (place.strip_prefix("/scenario")).filter(|path| *path != STARTUP),
        }
    }

    /// Whether the setting has any effect, given the others.
    pub(super) fn applies(&self, draft: &Draft) -> bool {
        (self.applies)(draft)
    }

    pub(super) fn choices(&self, draft: &Draft) -> Vec<&'static str> {
        match self.kind {
            Kind::Choice(choices) => choices(draft),
            Range(..) | OffOr(..) => Vec::new(),
        }
    }

    /// The current value, as the field shows it.
    pub(super) fn text(&self, draft: &Draft) -> String {
        let value = (self.get)(draft);
        let choice = (0..)
            .zip(self.choices(draft))
            .find(|(index, _)| *index == value);
        choice.map_or_else(|| self.unit.number(value), |(_, label)| label.to_owned())
    }

    /// Reads what the user typed, or explains what the field accepts. An exercise's `range` replaces the field's own.
    pub(super) fn parse(
        &self,
        draft: &Draft,
        text: &str,
        range: Option<allowed::Range>,
    ) -> Result<u64, String> {
        let Self { label, unit, .. } = *self;
        let (min, max, off) = match self.kind {
            Range(min, max) => (min, max, ""),
            OffOr(min, max) => (min, max, "0 (off) or "),
            Kind::Choice(choices) => {
                let choice = (0..)
                    .zip(choices(draft))
                    .find(|(_, option)| *option == text);
                let error = || format!("{label} cannot be “{text}” in this scenario.");
                return choice.map(|(index, _)| index).ok_or_else(error);
            }
        };
        let (min, max) = range.map_or((min, max), |range| (range.least, range.most));
        let can_be_off = matches!(self.kind, OffOr(..));
        let is_valid = |value: &u64| (min..=max).contains(value) || (can_be_off && *value == 0);
        unit.parse(text).filter(is_valid).ok_or_else(|| {
            let (whole, precision) = match unit.decimals {
                0 => ("whole ", ""),
                1 => ("", ", with at most one decimal place"),
                _ => ("", ""),
            };
            let (min, max) = (unit.number(min), unit.quantity(max));
            format!("{label} must be {off}a {whole}number from {min} to {max}{precision}.")
        })
    }

    /// The smallest and the largest valid entry, or every choice.
    #[cfg(test)]
    pub(super) fn extremes(&self, draft: &Draft) -> Vec<String> {
        match self.kind {
            Range(min, max) | OffOr(min, max) => {
                [min, max].map(|limit| self.unit.number(limit)).into()
            }
            Kind::Choice(choices) => choices(draft).into_iter().map(String::from).collect(),
        }
    }
}

/// A type in which a scenario stores a number.
trait Number {
    fn widen(self) -> u64;
    fn narrow(value: u64) -> Self;
}

impl Number for u64 {
    fn widen(self) -> u64 {
        self
    }

    fn narrow(value: u64) -> Self {
        value
    }
}

impl Number for u32 {
    fn widen(self) -> u64 {
        self.into()
    }

    fn narrow(value: u64) -> Self {
        value.try_into().unwrap_or(Self::MAX)
    }
}

impl Number for Micros {
    fn widen(self) -> u64 {
        self.0
    }

    fn narrow(value: u64) -> Self {
        Self(value)
    }
}
