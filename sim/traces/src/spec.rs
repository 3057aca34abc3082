//! Which load a scenario asks for, as it stands in JSON.
//!
//! Short on purpose: the whole scenario, this included, must fit into a URL.

use quorate_json::tagged::{self, Tagged};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use super::{Trace, TraceHash};

/// The request rate that a simulated service receives over time: constant, a daily cycle, a spike or a recording. In
/// JSON, the field `kind` selects the variant, and unknown fields are an error.
///
/// Rates are in whole requests per second, and times are in whole seconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Load", tag = "kind"))]
#[serde(remote = "Self", rename_all = "snake_case", deny_unknown_fields)]
pub enum LoadSpec {
    /// A constant rate.
    Constant {
        /// The rate, in requests per second.
        requests_per_second: u64,
    },
    /// A smooth cycle from `low` to `high` and back, once per period. It starts at `low`.
    Diurnal {
        /// The lowest rate, at the start and the end of each period.
        low: u64,
        /// The highest rate, in the middle of each period.
        high: u64,
        /// The length of one cycle, in seconds.
        period_s: u64,
    },
    /// A linear rise from `base` to `peak`, a plateau, and a linear fall.
    FlashCrowd {
        /// The rate before the rise and after the fall.
        base: u64,
        /// The rate of the plateau.
        peak: u64,
        /// The time at which the rise begins, in seconds.
        at_s: u64,
        /// The duration of the rise, in seconds. With zero, the rate rises at once.
        rise_s: u64,
        /// The duration of the plateau, in seconds.
        hold_s: u64,
        /// The duration of the fall, in seconds. With zero, the rate falls at once.
        fall_s: u64,
    },
    /// A recorded load.
    Trace(TraceSpec),
}

/// A reference to a recorded load file, with its playback settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct TraceSpec {
    /// The file's display name. A file with another name is still accepted.
    pub name: String,
    /// The number of rows in the file.
    pub rows: u64,
    /// The hash of the file's content.
    pub hash: TraceHash,
    /// The trace time at which playback starts, such as `1998-07-07` or `1998-07-07 18:30:00`. The default is the first
    /// row.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// How many seconds of the trace pass in one second of the simulation. This shortens the time between rate changes,
    /// and does not change the rates.
    #[serde(default = "real_time")]
    pub speed: u32,
}

impl Tagged for LoadSpec {
    const TAG: &'static str = "kind";

    fn deserialize_variant<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::deserialize(deserializer)
    }

    fn serialize_variant<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Self::serialize(self, serializer)
    }
}

impl Serialize for LoadSpec {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        tagged::serialize(None, self, serializer)
    }
}

impl<'de> Deserialize<'de> for LoadSpec {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        tagged::read(Value::deserialize(deserializer)?).map_err(D::Error::custom)
    }
}

impl TraceSpec {
    /// Creates a specification that plays `trace` from its first row, in real time.
    pub fn of(trace: &Trace) -> Self {
        Self {
            name: trace.name().to_owned(),
            rows: trace.rows().len() as u64,
            hash: trace.hash(),
            from: None,
            speed: real_time(),
        }
    }
}

const fn real_time() -> u32 {
    1
}
