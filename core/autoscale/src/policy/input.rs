//! The input to one evaluation of a strategy.

use crate::Micros;
use crate::bugs::InjectedBugs;
use crate::evidence::Verdict;
use crate::{Bounds, Executed, Fleet, Observation};

/// The input to one evaluation of a strategy.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Input<'a> {
    /// The snapshot of the fleet.
    pub(crate) observation: &'a Observation,
    /// The node counts and resource usage, aggregated from `observation`.
    pub(crate) fleet: &'a Fleet,
    /// What the observation proves.
    pub(crate) verdict: Verdict,
    /// The minimum and maximum fleet size.
    pub(crate) bounds: Bounds,
    /// The size that the fleet is supposed to have now, like `spec.replicas` in Kubernetes. It can differ from the
    /// observed number of nodes.
    pub(crate) current: u32,
    /// The time of the evaluation.
    pub(crate) now: Micros,
    /// The time between two evaluations.
    pub(crate) interval: Micros,
    /// The last size change that was reported as executed.
    pub(crate) last_action: Option<Executed>,
    /// Whether something other than the autoscaler has scaled the fleet to zero since the last evaluation.
    pub(crate) was_stopped: bool,
    /// The bug that a mutation test has injected, if any.
    pub(crate) bugs: InjectedBugs,
}
