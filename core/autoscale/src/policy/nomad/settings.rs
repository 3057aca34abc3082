//! The settings of the [`Nomad`] strategy, and their validation.

use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use super::{Check, Cooldowns, OnError, StrategyError, TargetValue};
use crate::Micros;
use crate::checked::checked;
use crate::policy::signal::Signal;

/// The unvalidated settings of the Nomad Autoscaler strategy.
///
/// In JSON, every field is optional and times are in microseconds. The minimum and maximum fleet size are not set here,
/// but in the `guards` that accompany the strategy.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(!from, default, deny_unknown_fields))]
#[cfg_attr(feature = "schema", schemars(transform = add_sample_interval))]
#[cfg_attr(feature = "serde", serde(from = "WrittenSettings"))]
pub struct NomadSettings {
    /// The checks, each with a metric and a strategy that proposes a node count. There must be 1 to 64.
    #[cfg_attr(feature = "schema", schemars(length(min = 1, max = Nomad::MAX_CHECKS)))]
    pub checks: Vec<NomadCheck>,
    /// The cooldown after every action except a scale-up.
    #[cfg_attr(feature = "serde", serde(rename = "cooldown_micros"))]
    pub cooldown: Micros,
    /// The cooldown after a scale-up. If omitted, `cooldown_micros` applies.
    #[cfg_attr(feature = "serde", serde(rename = "cooldown_on_scale_up_micros"))]
    #[cfg_attr(feature = "schema", schemars(with = "Option<Micros>"))]
    pub cooldown_on_scale_up: Micros,
    /// How to handle a check that has no data and no `on_error` of its own. The default aborts the evaluation, as Nomad
    /// does since version 0.4.8.
    pub on_check_error: OnError,
}

impl Default for NomadSettings {
    /// Returns a CPU target of 70%, five-minute cooldowns, and no scaling while a check has no data.
    fn default() -> Self {
        let Cooldowns {
            cooldown,
            cooldown_on_scale_up,
        } = Cooldowns::default();
        Self {
            checks: vec![NomadCheck::new(
                Signal::Cpu,
                Check::TargetValue(TargetValue::new(0.7)),
            )],
            cooldown,
            cooldown_on_scale_up,
            on_check_error: OnError::Fail,
        }
    }
}

/// The serialized form of [`Nomad`] and [`NomadSettings`], in which every field is optional.
#[cfg(feature = "serde")]
#[derive(serde::Serialize, serde::Deserialize)]
#[serde(default, deny_unknown_fields)]
struct WrittenSettings {
    checks: Vec<NomadCheck>,
    #[serde(rename = "cooldown_micros")]
    cooldown: Micros,
    #[serde(rename = "cooldown_on_scale_up_micros")]
    cooldown_on_scale_up: Option<Micros>,
    on_check_error: OnError,
    #[serde(
        rename = "sample_interval_micros",
        skip_serializing_if = "Option::is_none"
    )]
    sample_interval: Option<Micros>,
}

#[cfg(feature = "serde")]
impl Default for WrittenSettings {
    fn default() -> Self {
        let defaults = Self::from(Nomad::default());
        Self {
            cooldown_on_scale_up: None,
            ..defaults
        }
    }
}

#[cfg(feature = "serde")]
impl From<Nomad> for WrittenSettings {
    fn from(nomad: Nomad) -> Self {
        Self {
            sample_interval: nomad.sample_interval,
            checks: nomad.settings.checks,
            cooldown: nomad.settings.cooldown,
            cooldown_on_scale_up: Some(nomad.settings.cooldown_on_scale_up),
            on_check_error: nomad.settings.on_check_error,
        }
    }
}

#[cfg(feature = "serde")]
impl TryFrom<WrittenSettings> for Nomad {
    type Error = NomadError;

    fn try_from(written: WrittenSettings) -> Result<Self, NomadError> {
        let interval = written.sample_interval.unwrap_or(Micros::ZERO);
        Ok(Self::new(written.into())?.with_sample_interval(interval))
    }
}

/// Adds `sample_interval_micros` to the schema. The derived schema lacks that JSON field, because its value is stored
/// in [`Nomad`] and not in [`NomadSettings`].
#[cfg(feature = "schema")]
fn add_sample_interval(schema: &mut schemars::Schema) {
    let field = schemars::json_schema!({
        "type": ["integer", "null"],
        "format": "micros",
        "minimum": 0,
        "description": "The time between the samples that a `threshold` check counts in its query window. If omitted, \
            each evaluation is one sample.",
    });
    if let Some(properties) = schema
        .get_mut("properties")
        .and_then(|properties| properties.as_object_mut())
    {
        properties.insert("sample_interval_micros".into(), field.into());
    }
}

#[cfg(feature = "serde")]
impl From<WrittenSettings> for NomadSettings {
    fn from(written: WrittenSettings) -> Self {
        let WrittenSettings {
            checks,
            cooldown,
            cooldown_on_scale_up,
            on_check_error,
            ..
        } = written;
        Self {
            checks,
            cooldown,
            cooldown_on_scale_up: cooldown_on_scale_up.unwrap_or(cooldown),
            on_check_error,
        }
    }
}

/// One rule of a Nomad Autoscaler policy: a metric, and the strategy that turns its samples into a node count. Samples
/// are in whole units, not thousandths: 70% CPU is 0.7.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct NomadCheck {
    /// The name of the check's group, or empty for no group. Within a group, a check that proposes no change does not
    /// block a scale-down that another check proposes.
    #[cfg_attr(feature = "serde", serde(default))]
    pub group: String,
    /// The metric that the check measures.
    pub signal: Signal,
    /// How long samples are kept for the check.
    #[cfg_attr(
        feature = "serde",
        serde(default = "default_window", rename = "query_window_micros")
    )]
    pub query_window: Micros,
    /// The strategy that turns the samples into a proposed count.
    pub strategy: Check,
    /// How to handle a lack of samples. If omitted, `on_check_error` applies.
    #[cfg_attr(feature = "serde", serde(default))]
    pub on_error: Option<OnError>,
}

impl NomadCheck {
    /// Creates a check that applies `strategy` to the last minute of `signal` and belongs to no group.
    pub const fn new(signal: Signal, strategy: Check) -> Self {
        Self {
            group: String::new(),
            signal,
            query_window: default_window(),
            strategy,
            on_error: None,
        }
    }
}

const fn default_window() -> Micros {
    Micros::from_secs(60)
}

/// The Nomad Autoscaler strategy, with validated settings.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "WrittenSettings", into = "WrittenSettings")
)]
#[cfg_attr(
    feature = "schema",
    schemars(try_from = "NomadSettings", into = "NomadSettings")
)]
pub struct Nomad {
    /// Validated: there is at least one check, and every check's strategy is valid.
    settings: NomadSettings,
    /// The time between the samples that `threshold` checks count, which is never zero. With `None`, each evaluation is
    /// one sample.
    sample_interval: Option<Micros>,
}

impl Nomad {
    /// The maximum number of checks in a policy.
    pub const MAX_CHECKS: usize = 64;

    /// Validates `settings` and creates a scaling strategy that reproduces the Nomad Autoscaler.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
    /// use quorate::autoscale::Signal;
    /// use quorate::autoscale::nomad::{Check, Nomad, NomadCheck, NomadSettings, TargetValue};
    ///
    /// let check = NomadCheck::new(Signal::Cpu, Check::TargetValue(TargetValue::new(0.5)));
    /// let nomad = Nomad::new(NomadSettings { checks: vec![check], ..NomadSettings::default() })?;
    /// assert_eq!(nomad.settings().checks.len(), 1);
    /// # Ok::<(), quorate::autoscale::nomad::NomadError>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if there are no checks or more than [`Self::MAX_CHECKS`], or if a check's strategy is invalid.
    pub fn new(settings: NomadSettings) -> Result<Self, NomadError> {
        let count = settings.checks.len();
        if count == 0 || count > Self::MAX_CHECKS {
            return Err(NomadError::Checks(count));
        }
        for (check, NomadCheck { strategy, .. }) in settings.checks.iter().enumerate() {
            strategy
                .validate()
                .map_err(|error| NomadError::Strategy { check, error })?;
        }
        Ok(Self {
            settings,
            sample_interval: None,
        })
    }

    /// Makes `threshold` checks count one sample per `interval` of their query window. In JSON, this setting is
    /// `sample_interval_micros`.
    ///
    /// Use it to reproduce Nomad with a metric source that stores time series. For example, Prometheus returns one
    /// sample per second.
    ///
    /// Each observed value is then repeated for all samples since the previous observation. By default, and with an
    /// interval of zero, each evaluation is one sample.
    #[must_use]
    pub fn with_sample_interval(mut self, interval: Micros) -> Self {
        self.sample_interval = (interval > Micros::ZERO).then_some(interval);
        self
    }

    /// Returns the time between the samples that `threshold` checks count, or `None` if each evaluation is one sample.
    pub const fn sample_interval(&self) -> Option<Micros> {
        self.sample_interval
    }

    /// Returns whether every check depends on node metrics, so that the strategy cannot scale up from zero.
    pub fn needs_a_node(&self) -> bool {
        self.settings.checks.iter().all(|check| {
            check.signal.needs_a_node() && !matches!(check.strategy, Check::FixedValue(_))
        })
    }

    /// Returns the two cooldowns: one after a scale-up, and one after any other action.
    pub(crate) const fn cooldowns(&self) -> Cooldowns {
        Cooldowns {
            cooldown: self.settings.cooldown,
            cooldown_on_scale_up: self.settings.cooldown_on_scale_up,
        }
    }
}

impl Default for Nomad {
    fn default() -> Self {
        Self::new(NomadSettings::default()).expect("the default settings are valid")
    }
}

checked!(NomadSettings => Nomad, NomadError);

/// Invalid settings for a [`Nomad`] strategy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NomadError {
    /// The list of checks is empty or has more than [`Nomad::MAX_CHECKS`] entries.
    #[error("checks has {0} entries; it needs 1 to {most}", most = Nomad::MAX_CHECKS)]
    Checks(usize),
    /// A check's strategy is invalid.
    #[error("checks[{check}].strategy: {error}")]
    Strategy {
        /// The zero-based index of the check.
        check: usize,
        /// The reason why the strategy is invalid.
        error: StrategyError,
    },
}
