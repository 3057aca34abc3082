//! The way from a fleet to its autoscaler: which metrics exist, and how late and how averaged they arrive.

use std::fmt;

use quorate_base::Micros;
use serde::de::value::MapAccessDeserializer;
use serde::de::{Error, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};

use crate::number::{Milli, Span};

/// The longest time in a [`Sensors`]. An autoscaler ignores samples long before that.
const MAX_TIME: Micros = Micros::from_secs(3_600);

/// The metrics that a policy gets in a replay, and their faults.
///
/// In JSON, this is the name of a preset, or an object whose fields change its `preset`, which is `metrics-server` by
/// default.
///
/// ```
/// use quorate_advisor::{Model, Sensors};
///
/// // Prometheus, for a service that also reports its queue.
/// let sensors = Sensors { backlog: true, ..Sensors::PROMETHEUS };
/// let model = Model { sensors, ..Model::default() };
/// assert!(model.sensors.to_string().contains("`backlog`"));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Sensors {
    /// The time between two samples. With zero, each decision gets a new one.
    #[serde(rename = "scrape_interval_micros")]
    pub scrape_interval: Micros,
    /// The time over which a sample of CPU usage or of a rate is averaged.
    #[serde(rename = "window_micros")]
    pub window: Micros,
    /// The time until a sample reaches the autoscaler.
    #[serde(rename = "delay_micros")]
    pub delay: Micros,
    /// The share of the nodes' samples that get lost, per mille.
    pub missing: u32,
    /// The CPU that a new node burns besides its work, per mille of its request.
    pub start_up_cpu: u32,
    /// The time after its readiness for which a node burns that CPU.
    #[serde(rename = "warm_up_micros")]
    pub warm_up: Micros,
    /// Whether the fleet reports `served`. A policy whose settings name that metric always gets it.
    pub served: bool,
    /// The same for `backlog`.
    pub backlog: bool,
}

impl Sensors {
    /// Every metric, exact and without any delay. No real system has these.
    pub const PERFECT: Self = Self {
        served: true,
        backlog: true,
        ..Self::timed(0, 0, 0)
    };
    /// The metrics-server of Kubernetes with its default resolution. This is the default.
    pub const METRICS_SERVER: Self = Self::timed(60, 15, 15);
    /// Prometheus with its default scrape interval, and a `rate` over four scrapes.
    pub const PROMETHEUS: Self = Self::timed(60, 240, 15);
    /// Amazon `CloudWatch` with periods of one minute.
    pub const CLOUDWATCH: Self = Self::timed(60, 60, 120);

    /// The presets and their names.
    pub const PRESETS: [(&'static str, Self); 4] = [
        ("metrics-server", Self::METRICS_SERVER),
        ("prometheus", Self::PROMETHEUS),
        ("cloudwatch", Self::CLOUDWATCH),
        ("perfect", Self::PERFECT),
    ];

    const fn timed(scrape_interval: u64, window: u64, delay: u64) -> Self {
        Self {
            scrape_interval: Micros::from_secs(scrape_interval),
            window: Micros::from_secs(window),
            delay: Micros::from_secs(delay),
            missing: 0,
            start_up_cpu: 0,
            warm_up: Micros::from_secs(60),
            served: false,
            backlog: false,
        }
    }

    /// Returns the preset called `name`.
    ///
    /// # Errors
    ///
    /// Fails if there is none. The message lists the names.
    pub fn named(name: &str) -> Result<Self, String> {
        let preset = Self::PRESETS.into_iter().find(|(own, _)| *own == name);
        preset.map(|(_, sensors)| sensors).ok_or_else(|| {
            let names = Self::PRESETS.map(|(name, _)| name).join(", ");
            format!("`{name}` is no preset of sensors; choose one of {names}")
        })
    }

    /// Returns the name of the preset that has the same scrape interval, window and delay, if there is one.
    pub fn pipeline(&self) -> Option<&'static str> {
        let times = |it: &Self| (it.scrape_interval, it.window, it.delay);
        let mut presets = Self::PRESETS.into_iter();
        let preset = presets.find(|(_, preset)| times(preset) == times(self));
        preset.map(|(name, _)| name)
    }

    /// Returns whether every node has a sample that shows exactly its work in the last tick.
    pub(crate) const fn is_exact(&self) -> bool {
        self.lag().0 == 0 && self.missing == 0 && self.start_up_cpu == 0
    }

    /// Returns the longest time for which a sample can show the past.
    pub(crate) const fn lag(&self) -> Micros {
        let sum = self.scrape_interval.0.saturating_add(self.window.0);
        Micros(sum.saturating_add(self.delay.0))
    }

    /// Returns the first setting that is out of range, with its range.
    pub(crate) fn first_error(&self) -> Option<&'static str> {
        let times = [self.scrape_interval, self.window, self.delay, self.warm_up];
        if times.iter().any(|time| *time > MAX_TIME) {
            Some(
                "the scrape interval, the window, the delay and the warm-up must each be at most an hour",
            )
        } else if self.missing > 1_000 {
            Some("the share of missing samples must be at most 100%")
        } else if self.start_up_cpu > 100_000 {
            Some("the start-up CPU must be at most 100 times the request")
        } else {
            None
        }
    }
}

impl Default for Sensors {
    fn default() -> Self {
        Self::METRICS_SERVER
    }
}

impl fmt::Display for Sensors {
    /// Writes whole sentences.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.lag() == Micros::ZERO {
            f.write_str("Metrics arrive at once, which no real system achieves.")?;
        } else {
            let [every, over, late] = [self.scrape_interval, self.window, self.delay].map(Span);
            write!(
                f,
                "Metrics are read every {every}, cover {over} and arrive {late} late"
            )?;
            match self.pipeline() {
                Some(name) => write!(f, ", as with {name}.")?,
                None => f.write_str(".")?,
            }
        }
        let percent = |per_mille: u32| Milli(u64::from(per_mille) * 100);
        if self.missing > 0 {
            write!(f, " {}% of the samples get lost.", percent(self.missing))?;
        }
        if self.start_up_cpu > 0 {
            let (cpu, time) = (percent(self.start_up_cpu), Span(self.warm_up));
            write!(f, " A new replica burns {cpu}% CPU for {time}.")?;
        }
        f.write_str(match (self.served, self.backlog) {
            (true, true) => " The fleet reports `served` and `backlog`.",
            (true, false) => " The fleet reports `served`.",
            (false, true) => " The fleet reports `backlog`.",
            (false, false) => " A policy gets only the metrics that it requires.",
        })
    }
}

/// The JSON object.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Changes {
    preset: Option<String>,
    scrape_interval_micros: Option<Micros>,
    window_micros: Option<Micros>,
    delay_micros: Option<Micros>,
    missing: Option<u32>,
    start_up_cpu: Option<u32>,
    warm_up_micros: Option<Micros>,
    served: Option<bool>,
    backlog: Option<bool>,
}

impl<'de> Deserialize<'de> for Sensors {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(SensorsVisitor)
    }
}

struct SensorsVisitor;

impl<'de> Visitor<'de> for SensorsVisitor {
    type Value = Sensors;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the name of a preset, or an object")
    }

    fn visit_str<E: Error>(self, name: &str) -> Result<Sensors, E> {
        Sensors::named(name).map_err(E::custom)
    }

    fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<Sensors, A::Error> {
        let changes = Changes::deserialize(MapAccessDeserializer::new(fields))?;
        let preset = match &changes.preset {
            Some(name) => self.visit_str(name)?,
            None => Sensors::default(),
        };
        Ok(Sensors {
            scrape_interval: (changes.scrape_interval_micros).unwrap_or(preset.scrape_interval),
            window: changes.window_micros.unwrap_or(preset.window),
            delay: changes.delay_micros.unwrap_or(preset.delay),
            missing: changes.missing.unwrap_or(preset.missing),
            start_up_cpu: changes.start_up_cpu.unwrap_or(preset.start_up_cpu),
            warm_up: changes.warm_up_micros.unwrap_or(preset.warm_up),
            served: changes.served.unwrap_or(preset.served),
            backlog: changes.backlog.unwrap_or(preset.backlog),
        })
    }
}
