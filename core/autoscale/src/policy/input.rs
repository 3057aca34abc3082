//! What a strategy may look at.

use crate::Micros;
use crate::rules::Rules;
use crate::{Bounds, Executed, Fleet, Observation};

/// What a strategy may look at.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Input<'a> {
    /// The fleet as it was seen.
    pub(crate) observation: &'a Observation,
    /// The same, counted and averaged.
    pub(crate) fleet: &'a Fleet,
    /// The smallest and the largest fleet.
    pub(crate) bounds: Bounds,
    /// How many nodes there are meant to be: those that were ordered, not those that are there.
    pub(crate) current: u32,
    /// The time of the evaluation.
    pub(crate) now: Micros,
    /// The time between two evaluations.
    pub(crate) interval: Micros,
    /// The last decision that was carried out.
    pub(crate) last_action: Option<Executed>,
    /// Someone else has scaled the fleet to zero since the last evaluation.
    pub(crate) was_stopped: bool,
    /// The rules that are kept: all of them, outside of tests.
    pub(crate) rules: Rules,
}
