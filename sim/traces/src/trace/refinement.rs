//! Options for resampling a trace.
//!
//! A minute's count says nothing about its seconds. Playing it at a finer tick invents something, and
//! how bursty the invention is decides which autoscaler wins; so it is asked for by name and, where
//! chance comes in, seeded. Whatever the way, the ticks of a row add up to the row.
//!
//! A gap is not played by default: the ticks on both sides follow each other. Filling it adds
//! load that was not measured.

use quorate_base::Micros;

/// Options for resampling a recorded load into the fixed time steps (ticks) of a replay, such as the tick length and
/// the interpolation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Refinement {
    /// The length of a tick, or `None` for the trace's step. A longer tick must be a multiple of the step; its rows are
    /// summed, and a remainder at the end is dropped. A shorter tick must divide the step.
    pub tick: Option<Micros>,
    /// How a row's count is spread over shorter ticks.
    pub within: Interpolation,
    /// The method for filling gaps in the trace.
    pub gaps: GapRule,
}

/// How the request count of one row of a recorded load is spread over the shorter time steps of a replay. Their sum is
/// always the count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Interpolation {
    /// No interpolation: ticks shorter than the step are an error.
    #[default]
    None,
    /// The count is spread evenly.
    Hold,
    /// The count follows a line through the midpoints of the previous, current and next rows, scaled to the row's
    /// count.
    Linear,
    /// Each request falls on a random tick, as if requests arrived independently. A row of more than 2^20 requests is
    /// distributed as 2^20 equal batches.
    Poisson {
        /// The random seed.
        seed: u64,
    },
}

/// The method for filling gaps where a trace has no rows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum GapRule {
    /// The gap is skipped, so the ticks before and after it are adjacent.
    #[default]
    Skip,
    /// The previous row is repeated for each missing row.
    Hold,
    /// The gap is interpolated linearly between the rows before and after it.
    Linear,
}

/// The reason why a recorded load cannot be resampled into time steps of the requested length.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RefinementError {
    /// The tick is neither a multiple nor a divisor of the trace's step.
    #[error("the tick ({tick} s) must be a divisor or a multiple of the trace's step ({step} s)")]
    NoWholeNumber {
        /// The requested tick length.
        tick: Micros,
        /// The step of the trace.
        step: Micros,
    },
    /// The tick is shorter than the step, and no interpolation was chosen.
    #[error(
        "the tick ({tick} s) is shorter than the trace's step ({step} s); choose an \
         interpolation: hold, linear or poisson"
    )]
    NoInterpolation {
        /// The requested tick length.
        tick: Micros,
        /// The step of the trace.
        step: Micros,
    },
    /// More than [`MAX_PARTS`] ticks in a step.
    #[error("{0} ticks per step, the limit is {MAX_PARTS}")]
    TooFine(u64),
    /// More than [`MAX_TICKS`] ticks.
    #[error("the trace has {0} ticks, the limit is {MAX_TICKS}")]
    TooManyTicks(u64),
    /// Fewer than two ticks.
    #[error("the trace has {0} ticks of this length, at least two are needed")]
    TooFewTicks(u64),
}

/// The maximum number of replay time steps into which one row of a recorded load can be divided.
pub const MAX_PARTS: u64 = 10_000;
/// The maximum number of time steps in a recorded load that is resampled for replay: more than four years of seconds.
pub const MAX_TICKS: u64 = 1 << 27;
