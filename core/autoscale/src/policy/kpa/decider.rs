//! The decider: computes a pod count from two averages of the load. One run of the decider is called a tick.
//!
//! Normally the average over the long *stable window* decides. If the average over the short *panic window* shows a
//! burst, the decider enters *panic mode*, in which it removes no pods.
//!
//! The order of the steps matters, and follows Knative:
//!
//! 1. Each average is converted to the number of pods that it needs.
//! 2. The rate limits are applied to both counts.
//! 3. Both counts are raised to the activation scale (the minimum under any load), even beyond the rate limits.
//! 4. The mode is chosen from the panic window's count in step 1. The limited count is not used, because a low rate
//!    limit would hide every burst.
//! 5. The scale-down delay is applied.

use libm::{ceil, floor};

use super::DelayWindow;
use crate::policy::double::{from_i64, to_i32, to_pods};
use crate::text::impl_display;
use crate::{Micros, clock};

/// The unvalidated parameters of a [`Decider`], as in Knative's `DeciderSpec`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct DeciderSpec {
    /// The target load per pod.
    pub(crate) target: f64,
    /// The maximum load that one pod can handle.
    pub(crate) total_per_pod: f64,
    /// The spare capacity to keep for bursts, in units of load, or -1 for unlimited. It affects only
    /// [`Tick::excess_burst`], not the pod count.
    pub(crate) target_burst_capacity: f64,
    /// The ratio of needed pods to ready pods at which panic mode starts.
    pub(crate) panic_threshold: f64,
    /// The largest factor by which the pod count may grow in one tick.
    pub(crate) max_scale_up_rate: f64,
    /// The largest factor by which the pod count may shrink in one tick.
    pub(crate) max_scale_down_rate: f64,
    /// How long the load must stay below the panic threshold before panic mode ends.
    pub(crate) stable_window: Micros,
    /// How long a lower pod count must have been sufficient before scaling down.
    ///
    /// The delay is read once, when the [`State`] is created. Later changes have no effect on that state.
    pub(crate) scale_down_delay: Micros,
    /// Whether requests can still reach the pods. If `false`, a scale-down is neither limited nor delayed.
    pub(crate) reachable: bool,
    /// The minimum pod count whenever there is any load.
    pub(crate) activation_scale: u32,
}

/// Knative's scaling calculation, which turns the stable and panic load averages into a pod count.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Decider {
    /// The validated parameters. All numbers are finite, and the target, rates and panic threshold are positive.
    spec: DeciderSpec,
}

/// The input of one tick: the number of ready pods, and the load averaged over the stable and panic windows.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Load {
    /// The number of ready pods.
    pub(crate) ready_pods: u32,
    /// The load of the whole fleet, averaged over the stable window.
    pub(crate) stable: f64,
    /// The load of the whole fleet, averaged over the panic window.
    pub(crate) panic: f64,
}

/// The state that a [`Decider`] keeps between ticks: its panic mode and its scale-down delay.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct State {
    /// The time when panic mode began or was last extended, or `None` in stable mode.
    panic_since: Option<Micros>,
    /// The highest pod count desired since panic mode began. The count does not fall below it until panic mode ends.
    max_panic_pods: u32,
    /// The recent desired counts, or `None` if there is no scale-down delay.
    delay: Option<DelayWindow>,
}

impl State {
    /// Creates the initial state of an autoscaler that starts at `now` with `ready_pods` ready pods.
    ///
    /// With more than one pod, the autoscaler starts in panic mode, which removes no pods. A restart loses the
    /// averages, and this keeps the fleet from shrinking before there are new averages.
    pub(crate) fn created(spec: &DeciderSpec, ready_pods: u32, now: Micros) -> Self {
        Self {
            panic_since: (ready_pods > 1).then_some(now),
            max_panic_pods: ready_pods,
            delay: DelayWindow::new(spec.scale_down_delay),
        }
    }

    /// Returns this state in panic mode, entered at `since` and with a peak of `max_pods` desired pods.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn in_panic(self, since: Micros, max_pods: u32) -> Self {
        Self {
            panic_since: Some(since),
            max_panic_pods: max_pods,
            ..self
        }
    }

    /// Returns the current mode: stable or panic.
    pub(crate) const fn mode(&self) -> Mode {
        match self.panic_since {
            Some(_) => Mode::Panic,
            None => Mode::Stable,
        }
    }

    /// Returns the highest pod count desired since panic mode began.
    #[cfg(test)]
    pub(crate) const fn max_panic_pods(&self) -> u32 {
        self.max_panic_pods
    }

    /// Enters or extends panic mode if `over_threshold` is true. Leaves panic mode once the load has been below the
    /// threshold for strictly longer than `stable_window`.
    fn update_panic_mode(&mut self, over_threshold: bool, stable_window: Micros, now: Micros) {
        if over_threshold {
            self.panic_since = Some(now);
        } else if self.panic_since.is_some_and(|at| at + stable_window < now) {
            self.panic_since = None;
            self.max_panic_pods = 0;
        }
    }

    /// Moves every stored time back by `step`.
    pub(super) fn set_back(&mut self, step: Micros) {
        clock::set_back(&mut self.panic_since, step);
        if let Some(delay) = &mut self.delay {
            delay.set_back(step);
        }
    }
}

/// The mode of the Knative autoscaler: stable or panic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Mode {
    /// The stable-window average determines the pod count.
    #[default]
    Stable,
    /// The larger of the stable and panic averages determines the pod count, and no pod is removed.
    Panic,
}

/// The desired pod count from one tick, with the intermediate values in the order in which they are computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Tick {
    /// The number of ready pods.
    pub ready_pods: u32,
    /// The pod count needed for the stable-window load, before any limit.
    pub stable_needed: u32,
    /// The pod count needed for the panic-window load, before any limit.
    pub panic_needed: u32,
    /// The highest pod count that the scale-up rate allows.
    pub max_scale_up: u32,
    /// The lowest pod count that the scale-down rate allows.
    pub max_scale_down: u32,
    /// The pod count for the stable window after applying the rate limits and the activation scale.
    pub stable: u32,
    /// The pod count for the panic window after applying the rate limits and the activation scale.
    pub panic: u32,
    /// Whether `panic_needed` is at least the panic threshold times the number of ready pods.
    pub over_panic_threshold: bool,
    /// The mode that this tick was decided in.
    pub mode: Mode,
    /// The desired pod count before the scale-down delay is applied.
    pub undelayed: u32,
    /// The final desired pod count.
    pub desired: u32,
    /// The capacity of the ready pods, minus the panic-window load and the target burst capacity. A negative value
    /// means that requests should be buffered.
    ///
    /// Two settings give a fixed value: a target burst capacity of zero gives 0, and an unlimited one gives -1.
    pub excess_burst: i32,
}

impl Decider {
    /// Validates `spec` and creates a decider.
    ///
    /// # Errors
    ///
    /// Fails in these cases:
    ///
    /// - A number is not finite.
    /// - The target, the panic threshold or a rate is not positive.
    /// - A capacity is negative, except for a burst capacity of -1.
    pub(crate) fn new(spec: DeciderSpec) -> Result<Self, SpecError> {
        let positive = [
            (SpecField::Target, spec.target),
            (SpecField::PanicThreshold, spec.panic_threshold),
            (SpecField::MaxScaleUpRate, spec.max_scale_up_rate),
            (SpecField::MaxScaleDownRate, spec.max_scale_down_rate),
        ];
        if let Some(&(field, _)) = positive
            .iter()
            .find(|(_, value)| !(value.is_finite() && *value > 0.0))
        {
            return Err(SpecError::NotPositive(field));
        }
        if !(spec.total_per_pod.is_finite() && spec.total_per_pod >= 0.0) {
            return Err(SpecError::Negative(SpecField::TotalPerPod));
        }
        let burst = spec.target_burst_capacity;
        if !(burst.is_finite() && (burst >= 0.0 || is_unlimited(burst))) {
            return Err(SpecError::Negative(SpecField::TargetBurstCapacity));
        }
        Ok(Self { spec })
    }

    /// Returns the decider's parameters.
    pub(crate) const fn spec(&self) -> &DeciderSpec {
        &self.spec
    }

    /// Returns this decider with [`DeciderSpec::reachable`] set to `reachable`.
    pub(super) const fn with_reachable(mut self, reachable: bool) -> Self {
        self.spec.reachable = reachable;
        self
    }

    /// Computes the desired pod count for `load` at `now`, and updates `state`. O(1) amortized.
    ///
    /// # Errors
    ///
    /// Fails if a load average is infinite or NaN. `state` is then unchanged.
    pub(crate) fn tick(
        &self,
        state: &mut State,
        load: &Load,
        now: Micros,
    ) -> Result<Tick, NotFinite> {
        if !(load.stable.is_finite() && load.panic.is_finite()) {
            return Err(NotFinite);
        }
        let spec = &self.spec;
        // The rate limits are multiples of the ready count. Count at least one pod, because otherwise the scale-up
        // limit of an empty fleet would be zero.
        let ready = from_i64(i64::from(load.ready_pods.max(1)));
        let max_scale_up = ceil(spec.max_scale_up_rate * ready);
        let max_scale_down = if spec.reachable {
            floor(ready / spec.max_scale_down_rate)
        } else {
            0.0
        };
        let stable_needed = ceil(load.stable / spec.target);
        let panic_needed = ceil(load.panic / spec.target);
        let limited = |needed: f64| to_pods(needed.max(max_scale_down).min(max_scale_up));
        let stable = self.apply_activation_scale(stable_needed, limited(stable_needed));
        let panic = self.apply_activation_scale(panic_needed, limited(panic_needed));

        let over_panic_threshold = panic_needed / ready >= spec.panic_threshold;
        state.update_panic_mode(over_panic_threshold, spec.stable_window, now);
        let mode = state.mode();
        let undelayed = match mode {
            Mode::Stable => stable,
            Mode::Panic => {
                state.max_panic_pods = state.max_panic_pods.max(stable.max(panic));
                state.max_panic_pods
            }
        };
        let desired = match &mut state.delay {
            Some(delay) if spec.reachable => delay.record(now, undelayed),
            _ => undelayed,
        };
        Ok(Tick {
            ready_pods: load.ready_pods,
            stable_needed: to_pods(stable_needed),
            panic_needed: to_pods(panic_needed),
            max_scale_up: to_pods(max_scale_up),
            max_scale_down: to_pods(max_scale_down),
            stable,
            panic,
            over_panic_threshold,
            mode,
            undelayed,
            desired,
            excess_burst: self.excess_burst(load),
        })
    }

    /// Raises the rate-limited count `limited` to the activation scale if any pods are `needed`. The result may exceed
    /// the rate limits.
    fn apply_activation_scale(&self, needed: f64, limited: u32) -> u32 {
        if self.spec.activation_scale > 1 && needed > 0.0 {
            limited.max(self.spec.activation_scale)
        } else {
            limited
        }
    }

    fn excess_burst(&self, load: &Load) -> i32 {
        let burst = self.spec.target_burst_capacity;
        if burst > 0.0 {
            let capacity = from_i64(i64::from(load.ready_pods)) * self.spec.total_per_pod;
            to_i32(floor(capacity - burst - load.panic))
        } else if is_unlimited(burst) {
            -1
        } else {
            0
        }
    }
}

/// Returns whether `burst` is exactly -1, which means unlimited and is the only valid negative burst capacity.
fn is_unlimited(burst: f64) -> bool {
    to_i32(burst) == -1 && floor(burst) >= burst
}

/// The name of a setting of the decider that failed validation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SpecField {
    /// The `target` field.
    Target,
    /// The `total_per_pod` field.
    TotalPerPod,
    /// The `target_burst_capacity` field.
    TargetBurstCapacity,
    /// The `panic_threshold` field.
    PanicThreshold,
    /// The `max_scale_up_rate` field.
    MaxScaleUpRate,
    /// The `max_scale_down_rate` field.
    MaxScaleDownRate,
}

impl_display!(SpecField {
    Target => "target",
    TotalPerPod => "total_per_pod",
    TargetBurstCapacity => "target_burst_capacity",
    PanicThreshold => "panic_threshold",
    MaxScaleUpRate => "max_scale_up_rate",
    MaxScaleDownRate => "max_scale_down_rate",
});

/// An invalid setting of the decider.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SpecError {
    /// The field is not a finite number above zero.
    #[error("{0} must be a number above 0")]
    NotPositive(SpecField),
    /// The field is negative or not finite. The burst capacity may be -1, which means unlimited.
    #[error("{0} must be a number and not negative")]
    Negative(SpecField),
}

/// The error for a load value that is infinite or NaN.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the load is not a finite number")]
pub(crate) struct NotFinite;
