//! The load over the time of the simulation.

use core::fmt;
use std::sync::Arc;

use jiff::civil::DateTime;
use quorate_base::Micros;

use super::{Diurnal, FlashCrowd, LoadSpec, Trace, TraceSpec};

/// The largest rate that a synthetic load may have: a billion requests per second.
pub const MAX_REQUESTS_PER_SECOND: u64 = 1_000_000_000;

/// A request rate as a function of time, built from a [`LoadSpec`].
///
/// # Examples
///
/// ```
/// # mod quorate { pub use quorate_base::*; }
/// use quorate::Micros;
/// use quorate_traces::{LoadCurve, LoadSpec};
///
/// let curve = LoadCurve::build(&LoadSpec::Constant { requests_per_second: 50 }, None)?;
/// assert_eq!(curve.rate_at(Micros::from_secs(10)), 50_000);
/// # Ok::<(), quorate_traces::LoadError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LoadCurve {
    /// A constant rate, in thousandths of a request per second.
    Constant(u64),
    /// A synthetic load that follows a smooth day-and-night cycle.
    Diurnal(Diurnal),
    /// A synthetic load spike: a linear rise, a plateau and a linear fall.
    FlashCrowd(FlashCrowd),
    /// A recorded load.
    Trace(TraceLoad),
}

impl LoadCurve {
    /// Builds the request rate over time that `spec` describes, from a synthetic pattern or a recorded load. Pass
    /// `trace` only if `spec` names a recorded trace.
    ///
    /// # Errors
    ///
    /// Fails if a setting of `spec` is invalid, or if `trace` is missing, is not needed, or is not the trace that
    /// `spec` names.
    pub fn build(spec: &LoadSpec, trace: Option<Arc<Trace>>) -> Result<Self, LoadError> {
        match (spec, trace) {
            (LoadSpec::Trace(spec), Some(trace)) => TraceLoad::new(spec, trace).map(Self::Trace),
            (LoadSpec::Trace(spec), None) => Err(LoadError::TraceMissing(Box::new(spec.clone()))),
            (_, Some(trace)) => Err(LoadError::TraceUnused {
                name: trace.name().to_owned(),
            }),
            (synthetic, None) => Self::synthetic(synthetic),
        }
    }

    /// Returns the rate at `now`, in thousandths of a request per second.
    ///
    /// The result depends only on `now`, not on earlier calls. O(log rows) for a trace.
    pub fn rate_at(&self, now: Micros) -> u64 {
        match self {
            Self::Constant(rate) => *rate,
            Self::Diurnal(diurnal) => diurnal.rate_at(now),
            Self::FlashCrowd(crowd) => crowd.rate_at(now),
            Self::Trace(load) => load.trace.rate_at(load.position(now)),
        }
    }

    /// Returns whether this load plays a recorded trace that has reached its end by `now`. After its end, the load
    /// stays at the last row's rate. Synthetic loads never end.
    pub fn ended(&self, now: Micros) -> bool {
        matches!(self, Self::Trace(load) if load.position(now) >= load.trace.duration())
    }

    fn synthetic(spec: &LoadSpec) -> Result<Self, LoadError> {
        match *spec {
            LoadSpec::Constant {
                requests_per_second,
            } => rate("requests_per_second", requests_per_second).map(Self::Constant),
            LoadSpec::Diurnal {
                low,
                high,
                period_s,
            } => {
                let (low, high) = rates(("low", low), ("high", high))?;
                if period_s == 0 {
                    return Err(LoadError::NoPeriod);
                }
                Ok(Self::Diurnal(Diurnal {
                    low,
                    high,
                    period: Micros::from_secs(period_s),
                }))
            }
            LoadSpec::FlashCrowd {
                base,
                peak,
                at_s,
                rise_s,
                hold_s,
                fall_s,
            } => {
                let (base, peak) = rates(("base", base), ("peak", peak))?;
                Ok(Self::FlashCrowd(FlashCrowd {
                    base,
                    peak,
                    at: Micros::from_secs(at_s),
                    rise: Micros::from_secs(rise_s),
                    hold: Micros::from_secs(hold_s),
                    fall: Micros::from_secs(fall_s),
                }))
            }
            LoadSpec::Trace(ref spec) => Err(LoadError::TraceMissing(Box::new(spec.clone()))),
        }
    }
}

/// A load trace with a start position and a playback speed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TraceLoad {
    trace: Arc<Trace>,
    /// Where the simulation's time zero lies in the trace; within it.
    from: Micros,
    /// Trace seconds per simulated second, at least one.
    speed: u32,
}

impl TraceLoad {
    fn new(spec: &TraceSpec, trace: Arc<Trace>) -> Result<Self, LoadError> {
        if trace.hash() != spec.hash || trace.rows().len() as u64 != spec.rows {
            let (wanted, given) = (Box::new(spec.clone()), Box::new(TraceSpec::of(&trace)));
            return Err(LoadError::OtherTrace { wanted, given });
        }
        if spec.speed == 0 {
            return Err(LoadError::NoSpeed);
        }
        let from = match &spec.from {
            None => Micros::ZERO,
            Some(text) => from_offset(text, &trace)?,
        };
        Ok(Self {
            trace,
            from,
            speed: spec.speed,
        })
    }

    /// Returns the recorded load (request counts over time) that is being played back.
    pub fn trace(&self) -> &Trace {
        &self.trace
    }

    /// Returns the offset into the trace at the simulated time `now`.
    pub fn position(&self, now: Micros) -> Micros {
        self.from + Micros(now.0.saturating_mul(u64::from(self.speed)))
    }

    /// Returns the trace's date and time at `now`, or those of its last row once it has ended.
    pub fn date_time(&self, now: Micros) -> DateTime {
        self.trace
            .date_time(self.position(now).min(self.trace.last().offset))
    }
}

/// Where `text` lies in the trace.
fn from_offset(text: &str, trace: &Trace) -> Result<Micros, LoadError> {
    let from = crate::time::date_time(text).ok_or_else(|| LoadError::FromUnreadable {
        from: text.to_owned(),
    })?;
    trace.offset(from).ok_or_else(|| LoadError::FromOutside {
        from,
        first: trace.start(),
        last: trace.date_time(trace.last().offset),
    })
}

fn rate(field: &'static str, requests_per_second: u64) -> Result<u64, LoadError> {
    if requests_per_second > MAX_REQUESTS_PER_SECOND {
        return Err(LoadError::RateTooHigh {
            field,
            requests_per_second,
        });
    }
    Ok(requests_per_second * 1_000)
}

fn rates(
    (low_field, low): (&'static str, u64),
    (high_field, high): (&'static str, u64),
) -> Result<(u64, u64), LoadError> {
    if low > high {
        return Err(LoadError::Crossed {
            low_field,
            low,
            high_field,
            high,
        });
    }
    Ok((rate(low_field, low)?, rate(high_field, high)?))
}

/// The reason why a load curve cannot be built.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LoadError {
    /// A rate is beyond [`MAX_REQUESTS_PER_SECOND`].
    #[error(
        "load.{field}: {requests_per_second} requests per second exceeds the limit of \
         {MAX_REQUESTS_PER_SECOND}"
    )]
    RateTooHigh {
        /// The name of the field in the load specification.
        field: &'static str,
        /// The rate that the field specifies.
        requests_per_second: u64,
    },
    /// The low rate is greater than the high rate.
    #[error("load.{low_field} ({low}) is larger than load.{high_field} ({high})")]
    Crossed {
        /// The field of the lower rate.
        low_field: &'static str,
        /// The value of the low rate.
        low: u64,
        /// The field of the higher rate.
        high_field: &'static str,
        /// The value of the high rate.
        high: u64,
    },
    /// The period of a diurnal load is zero.
    #[error("load.period_s must not be 0")]
    NoPeriod,
    /// The playback speed of a trace is zero.
    #[error("load.speed must be at least 1")]
    NoSpeed,
    /// The load needs a trace, and none was given.
    #[error("the scenario needs the load trace {0}")]
    TraceMissing(Box<TraceSpec>),
    /// The given trace is not the one that the specification names.
    #[error("the scenario needs the load trace {wanted}, but got {given}")]
    OtherTrace {
        /// The trace that the specification names.
        wanted: Box<TraceSpec>,
        /// The specification of the trace that was given.
        given: Box<TraceSpec>,
    },
    /// A trace was given, but the load is synthetic.
    #[error("the file {name} was given, but the scenario uses synthetic load")]
    TraceUnused {
        /// The name of the file.
        name: String,
    },
    /// `from` is not a date.
    #[error("load_from: `{from}` is not a date like 1998-07-07 or 1998-07-07 18:30:00")]
    FromUnreadable {
        /// The value of `from`.
        from: String,
    },
    /// `from` is not within the trace.
    #[error("load_from: {from} is outside the trace ({first} to {last})")]
    FromOutside {
        /// The requested start of the load.
        from: DateTime,
        /// The time of the trace's first row.
        first: DateTime,
        /// The time of the trace's last row.
        last: DateTime,
    },
}

impl fmt::Display for TraceSpec {
    /// `worldcup98.csv (125300 rows, hash 0123456789abcdef)`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ({} rows, hash {})", self.name, self.rows, self.hash)
    }
}
