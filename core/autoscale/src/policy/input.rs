//! What a strategy may look at.

use crate::Micros;
use crate::autoscale::rules::Rules;
use crate::autoscale::{Bounds, Executed, Fleet, Observation};

/// What a strategy may look at.
#[derive(Clone, Copy, Debug)]
pub(in crate::autoscale) struct Input<'a> {
    /// The fleet as it was seen.
    pub(in crate::autoscale) observation: &'a Observation,
    /// The same, counted and averaged.
    pub(in crate::autoscale) fleet: &'a Fleet,
    /// The smallest and the largest fleet.
    pub(in crate::autoscale) bounds: Bounds,
    /// How many nodes there are meant to be: those that were ordered, not those that are there.
    pub(in crate::autoscale) current: u32,
    /// The time of the evaluation.
    pub(in crate::autoscale) now: Micros,
    /// The time between two evaluations.
    pub(in crate::autoscale) interval: Micros,
    /// The last decision that was carried out.
    pub(in crate::autoscale) last_action: Option<Executed>,
    /// Someone else has scaled the fleet to zero since the last evaluation.
    pub(in crate::autoscale) was_stopped: bool,
    /// The rules that are kept: all of them, outside of tests.
    pub(in crate::autoscale) rules: Rules,
}
