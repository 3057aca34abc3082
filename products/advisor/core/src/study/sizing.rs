//! Takes, derives or assumes the capacity of a replica and the duration of a request.

use quorate_base::Micros;
use quorate_manifests::Pod;
use quorate_recordings::counts_replicas;
use quorate_traces::arithmetic::{product, scaled, scaled_up};
use quorate_traces::{LoadUnit, Trace};

use super::dials;
use super::metrics::{self, Resolved};
use super::{Assumption, Basis, Capacity, Columns, Inputs, StudyError, Topic};
use crate::comparison::Recording;
use crate::feed::DEFAULT_REQUEST_DURATION;
use crate::model::MAX_NODES;
use crate::number::{Milli, Span};
use crate::{Model, Source, Timing, decimal};

/// The utilization, in percent, that a fleet is assumed to have when it is at its target.
const USUAL_PERCENT: u64 = 70;

/// The fewest rows from which a capacity is derived.
const MIN_ROWS: usize = 5;

/// The size of a replica and of a request.
#[derive(Clone, Debug)]
pub(super) struct Sizing {
    pub(super) capacity: Capacity,
    /// The requests per second that fully use a replica, in thousandths.
    pub(super) rate_milli: u64,
    pub(super) peak_nodes: u32,
    /// The load of one tick that fully uses `peak_nodes`.
    pub(super) full_milli: u64,
    pub(super) request_duration: Micros,
    /// Whether either was guessed from the policy's target. Advice on that target would then be circular.
    pub(super) follows_target: bool,
    pub(super) capacity_assumption: Assumption,
    pub(super) duration_assumption: Assumption,
}

/// A capacity, where it comes from, and the end of the sentence that says so.
type Estimate = (Capacity, Basis, String);

impl Sizing {
    pub(super) fn of(
        recording: &Recording<'_>,
        columns: &mut dyn Columns,
        own: Option<&Resolved>,
        pod: Pod,
        inputs: &Inputs,
    ) -> Result<Self, StudyError> {
        if inputs.request_duration == Some(Micros::ZERO) {
            return Err(StudyError::NoDuration);
        }
        if pod.cpu_request_milli == Some(0) {
            return Err(StudyError::Cpu("the CPU request must be above zero"));
        }
        let mut duration = inputs.request_duration.unwrap_or(DEFAULT_REQUEST_DURATION);
        let target = own.and_then(LoadTarget::of);
        let mut follows_target = false;
        let (capacity, basis, reason) = if let Some(capacity) = inputs.capacity {
            let recorded = from_columns(recording.trace(), columns, own, true)
                .ok()
                .flatten();
            (capacity, Basis::Given, doubt(capacity, recorded))
        } else if let Some(estimate) = from_request(recording.trace(), pod)? {
            estimate
        } else if let Some(estimate) =
            from_columns(recording.trace(), columns, own, target.is_some())?
        {
            estimate
        } else if let Some(target) = &target {
            follows_target = true;
            target.estimate(duration)
        } else {
            from_maximum(own)
        };
        let (peak_nodes, full_milli) = fit(capacity, recording)?;
        let rate_milli = match capacity {
            Capacity::RateMilli(rate) => rate,
            Capacity::PeakNodes(nodes) => scaled(
                full_milli,
                1_000_000,
                product(recording.interval().0, nodes.max(1)),
            ),
        };
        let mut duration_reason = "";
        if let Some(target) = target.filter(|it| it.source == Source::Concurrency)
            && inputs.request_duration.is_none()
            && !follows_target
        {
            // Little's law, for a fully used replica.
            let millis = scaled(target.at_full_use(), 1_000, rate_milli.max(1));
            (duration, follows_target) = (Micros::from_millis(rounded(millis, 3).max(1)), true);
            duration_reason = ", so that the concurrency target uses 70% of a replica";
        }
        let rate = Milli(rounded(rate_milli, 4));
        let capacity_text = match recording.trace().unit() {
            None | Some(LoadUnit::Requests) => {
                format!("One replica serves up to {rate} requests per second{reason}.")
            }
            Some(LoadUnit::Percent | LoadUnit::Fraction) => {
                "The load is the CPU utilization times the replicas.".to_owned()
            }
            Some(unit) => format!(
                "The load is CPU usage. One replica is 100% used at {rate} {}.",
                unit.label()
            ),
        };
        let duration_text = format!(
            "A request takes {} s{duration_reason}.",
            decimal(duration.as_millis())
        );
        Ok(Self {
            capacity,
            rate_milli,
            peak_nodes,
            full_milli,
            request_duration: duration,
            follows_target,
            capacity_assumption: Assumption::new(Topic::Capacity, basis, capacity_text),
            duration_assumption: Assumption::new(
                Topic::RequestDuration,
                given_or_assumed(inputs.request_duration.is_some()),
                duration_text,
            ),
        })
    }
}

/// The capacity for a recording of CPU usage, which is the CPU request.
fn from_request(trace: &Trace, pod: Pod) -> Result<Option<Estimate>, StudyError> {
    let request = pod.cpu_request_milli.ok_or(StudyError::NoCpuRequest);
    let rate_milli = match trace.unit() {
        None if request.is_ok() => return Err(StudyError::NoUnit),
        Some(LoadUnit::Cores | LoadUnit::CoresPerReplica) => request?,
        Some(LoadUnit::Millicores | LoadUnit::MillicoresPerReplica) => {
            request?.saturating_mul(1_000)
        }
        Some(LoadUnit::Percent) => 100_000,
        Some(LoadUnit::Fraction) => 1_000,
        _ => return Ok(None),
    };
    Ok(Some((
        Capacity::RateMilli(rate_milli),
        Basis::Derived,
        String::new(),
    )))
}

/// The end of the sentence on a given capacity, which names the recording's own if they differ more than twofold.
fn doubt(given: Capacity, recorded: Option<Estimate>) -> String {
    match (given, recorded) {
        (Capacity::RateMilli(given), Some((Capacity::RateMilli(recorded), _, reason)))
            if given / 2 > recorded || recorded / 2 > given =>
        {
            format!(". It would be {}{reason}", Milli(recorded))
        }
        _ => String::new(),
    }
}

/// The assumptions on start-up, the service level and the time between decisions.
pub(super) fn fleet_assumptions(
    model: &Model,
    interval: Micros,
    pod: Pod,
    inputs: &Inputs,
) -> [Assumption; 4] {
    let start_up = format!("A replica takes {} to start.", Span(model.start_up));
    let percent = Milli(u64::from(model.slo_utilization) * 100);
    let level = format!("The fleet is overloaded above {percent}% utilization.");
    let caveat = if interval > Micros::from_secs(60) && model.timing != Timing::Prompt {
        " Real autoscalers react sooner, so the overload is overstated."
    } else {
        ""
    };
    let decisions = format!("Each policy decides once every {}.{caveat}", Span(interval));
    [
        Assumption::new(
            Topic::StartUp,
            match (inputs.start_up, pod.start_up_seconds) {
                (None, Some(_)) => Basis::Derived,
                (given, _) => given_or_assumed(given.is_some()),
            },
            start_up,
        ),
        Assumption::new(
            Topic::ServiceLevel,
            given_or_assumed(inputs.slo_utilization.is_some()),
            level,
        ),
        Assumption::new(Topic::Interval, Basis::Derived, decisions),
        Assumption::new(
            Topic::Sensors,
            given_or_assumed(inputs.sensors.is_some()),
            model.sensors.to_string(),
        ),
    ]
}

const fn given_or_assumed(is_given: bool) -> Basis {
    if is_given {
        Basis::Given
    } else {
        Basis::Assumed
    }
}

/// A policy's target for each replica, as a request rate or a concurrency in thousandths.
struct LoadTarget {
    source: Source,
    value_milli: u64,
}

impl LoadTarget {
    fn of(own: &Resolved) -> Option<Self> {
        dials::targets(&own.subject.policy)
            .into_iter()
            .find_map(|target| {
                let mapping = own.mapping(&target.metric)?;
                let is_load = matches!(mapping.source, Source::Rate | Source::Concurrency);
                // Either the policy or the metric divides by the replicas.
                let is_per_replica = target.is_average || mapping.is_per_replica;
                (is_load && is_per_replica && mapping.factor_milli > 0).then(|| Self {
                    source: mapping.source.clone(),
                    value_milli: scaled(target.value_milli, 1_000, mapping.factor_milli),
                })
            })
    }

    fn at_full_use(&self) -> u64 {
        scaled(self.value_milli, 100, USUAL_PERCENT)
    }

    fn estimate(&self, request_duration: Micros) -> Estimate {
        let rate = match self.source {
            Source::Concurrency => scaled(self.at_full_use(), 1_000_000, request_duration.0),
            _ => self.at_full_use(),
        };
        let reason = format!(", so that the manifest's target uses {USUAL_PERCENT}% of it");
        (rate_capacity(rate), Basis::Assumed, reason)
    }
}

/// The capacity that explains the recorded replicas, if there are any.
fn from_columns(
    trace: &Trace,
    columns: &mut dyn Columns,
    own: Option<&Resolved>,
    has_load_target: bool,
) -> Result<Option<Estimate>, StudyError> {
    let named = |is_meant: fn(&str) -> bool| {
        let mut names = columns.names().iter();
        names.find(|name| is_meant(&name.to_lowercase())).cloned()
    };
    let (Some(replicas_name), cpu_name) = (named(counts_replicas), named(is_cpu)) else {
        return Ok(None);
    };
    let replicas = metrics::read(columns, &replicas_name)?;
    // The median of the rate of one replica divided by its utilization, given in thousandths of a percent.
    let estimate = |utilization: &dyn Fn(usize, u64) -> Option<u64>, basis, reason| {
        let rows = trace.rows().iter().zip(&replicas).enumerate();
        let rates = rows.filter_map(|(index, (row, &replicas))| {
            let replicas = replicas.filter(|&count| count > 0 && row.count_milli > 0)?;
            let rate = scaled(row.count_milli, 1_000_000_000, trace.step().0) / replicas;
            Some(scaled(rate, 100_000, utilization(index, replicas)?))
        });
        let mut rates: Vec<u64> = rates.collect();
        rates.sort_unstable();
        (rates.len() >= MIN_ROWS).then(|| (rate_capacity(rates[rates.len() / 2]), basis, reason))
    };
    if let Some(cpu_name) = cpu_name {
        let cpu = metrics::read(columns, &cpu_name)?;
        let is_fraction = cpu.iter().flatten().all(|&value| value <= 1_500);
        let percent = |value: u64| if is_fraction { value * 100 } else { value };
        // An idle replica uses CPU for other things than requests, and a saturated one drops requests.
        let is_telling = |value: &u64| (10_000..98_000).contains(value);
        let at = |row: usize, _| cpu.get(row).copied()?.map(percent).filter(is_telling);
        let reason = format!(", going by the columns {replicas_name} and {cpu_name}");
        if let Some(estimate) = estimate(&at, Basis::Derived, reason) {
            return Ok(Some(estimate));
        }
    }
    if let Some(own) = own
        && let Some(value_milli) = own.cpu_target()
    {
        let policy = &own.subject.policy;
        // At its minimum or its maximum, a fleet is not at its target.
        let [min, max] = [policy.bounds().min_nodes(), policy.bounds().max_nodes()]
            .map(|it| u64::from(it) * 1_000);
        let at = |_, replicas| (min < replicas && replicas < max).then_some(value_milli.max(1));
        let reason = format!(
            ", going by the column {replicas_name} and the CPU target of {}%",
            decimal(value_milli)
        );
        return Ok(estimate(&at, Basis::Derived, reason));
    }
    let reason =
        format!(", so that the replicas in the column {replicas_name} are {USUAL_PERCENT}% used");
    Ok(
        estimate(&|_, _| Some(USUAL_PERCENT * 1_000), Basis::Assumed, reason)
            .filter(|_| !has_load_target),
    )
}

fn is_cpu(name: &str) -> bool {
    let is_amount = ["core", "second", "request", "limit"]
        .iter()
        .any(|word| name.contains(word));
    name.contains("cpu") && !is_amount
}

/// Advice never changes the bounds under this assumption, so a changed manifest gets the same capacity.
fn from_maximum(own: Option<&Resolved>) -> Estimate {
    let (nodes, half) = match own {
        Some(own) => {
            let max = own.subject.policy.bounds().max_nodes();
            (
                max.div_ceil(2).clamp(1, MAX_NODES / 2),
                ", half of the manifest's maximum",
            )
        }
        None => (Model::default().peak_nodes, ""),
    };
    let reason = format!(", so that the peak fully uses {nodes} of them{half}");
    (Capacity::PeakNodes(nodes), Basis::Assumed, reason)
}

fn rate_capacity(rate_milli: u64) -> Capacity {
    Capacity::RateMilli(rounded(rate_milli, 3).max(1))
}

/// The model's `peak_nodes`, and the load of a tick that fully uses them.
fn fit(capacity: Capacity, recording: &Recording<'_>) -> Result<(u32, u64), StudyError> {
    let (peak, interval) = (recording.peak_milli().max(1), recording.interval().0);
    let rate = match capacity {
        Capacity::PeakNodes(nodes) => return Ok((nodes, peak)),
        Capacity::RateMilli(rate) => rate,
    };
    let per_tick = scaled(rate, interval, 1_000_000);
    let nodes = (per_tick > 0).then(|| scaled_up(peak, 1, per_tick));
    match nodes.and_then(|nodes| u32::try_from(nodes).ok()) {
        Some(nodes) if nodes <= MAX_NODES => Ok((nodes, product(per_tick, nodes))),
        _ => Err(StudyError::Capacity {
            capacity: decimal(rate),
            peak: decimal(scaled(peak, 1_000_000, interval)),
        }),
    }
}

/// Rounds to a number of significant digits.
pub(super) fn rounded(value: u64, digits: u32) -> u64 {
    let unit = 10_u64.pow((value.max(1).ilog10() + 1).saturating_sub(digits));
    value.saturating_add(unit / 2) / unit * unit
}
