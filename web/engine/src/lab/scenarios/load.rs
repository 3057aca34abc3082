//! Applies the load patterns and the fleet settings that the user can choose on the page.
//!
//! A load demonstrates scaling only if it fits the fleet: a large site's traffic overloads five small nodes, and a
//! small site's never needs a sixth. So a generated load is scaled to the fleet. A trace has fixed rates, so the node
//! capacity is chosen such that its peak needs most of the fleet. The fitted values are stored in the scenario.

use quorate_autoscale::{Bounds, Policy};
use quorate_base::Micros;
use quorate_sim::{Scenario, ScenarioError};
use quorate_traces::{LoadSpec, Trace, TraceSpec};

use crate::lab::protocol::{Fleet, LoadKind};

/// The default speed-up of a trace. At this speed, a day is replayed in 24 minutes.
pub(crate) const TRACE_SPEED: u32 = 60;

/// Node capacity is fitted to the first day that is replayed, because the load of a long trace varies from week to
/// week.
const FITTING_WINDOW: Micros = Micros::from_secs(86_400);

/// The number of workers that a fixed-size fleet may add once it has a varying load.
const DEFAULT_WORKERS: u32 = 9;

/// Returns the scenario's load pattern.
pub(crate) const fn kind(scenario: &Scenario) -> LoadKind {
    match scenario.load {
        LoadSpec::Constant { .. } => LoadKind::Constant,
        LoadSpec::Diurnal { .. } => LoadKind::Diurnal,
        LoadSpec::FlashCrowd { .. } => LoadKind::FlashCrowd,
        LoadSpec::Trace(_) => LoadKind::Trace,
    }
}

/// Returns the scenario with a daily load cycle over [`rate_range`]. The run has four cycles, unless that would make
/// one shorter than a minute.
pub(crate) fn diurnal(scenario: &Scenario) -> Scenario {
    let scenario = with_room_to_scale(scenario);
    let (low, high) = rate_range(&scenario);
    let period_s = (scenario.until.as_secs() / 4).max(60);
    Scenario {
        load: LoadSpec::Diurnal {
            low,
            high,
            period_s,
        },
        ..scenario
    }
}

/// Returns the scenario with a flash crowd over [`rate_range`].
pub(crate) fn flash_crowd(scenario: &Scenario) -> Scenario {
    let scenario = with_room_to_scale(scenario);
    let (base, peak) = rate_range(&scenario);
    let crowd = LoadSpec::FlashCrowd {
        base,
        peak,
        at_s: 30,
        rise_s: 30,
        hold_s: 120,
        fall_s: 60,
    };
    Scenario {
        load: crowd,
        until: scenario.until.max(Micros::from_secs(600)),
        ..scenario
    }
}

/// Returns the scenario with `trace` as its load, replayed `speed` times faster than recorded. The replay goes from the
/// date `from`, or the first row, to the end. A date outside the trace is refused when the run is opened.
pub(crate) fn traced(
    scenario: &Scenario,
    trace: &Trace,
    from: Option<String>,
    speed: u32,
) -> Scenario {
    let mut scenario = with_room_to_scale(scenario);
    let start = start_offset(from.as_deref(), trace);
    let (_, max_nodes) = scenario.fleet_bounds();
    // The peak should need three quarters of the largest fleet.
    let capacity = (peak(trace, start) * 4).div_ceil(u64::from(max_nodes) * 3);
    scenario.service.capacity_per_node = u32::try_from(capacity.max(1)).unwrap_or(u32::MAX);
    let length = Micros(trace.duration().since(start).0 / u64::from(speed.max(1)));
    scenario.until = length.min(Scenario::LONGEST_RUN);
    scenario.load = LoadSpec::Trace(TraceSpec {
        from,
        speed,
        ..TraceSpec::of(trace)
    });
    scenario
}

/// Returns the node capacity and the size limits of the scenario's fleet.
pub(crate) fn fleet(scenario: &Scenario) -> Fleet {
    let (least, most) = scenario.fleet_bounds();
    Fleet {
        capacity: scenario.service.capacity_per_node,
        least,
        most,
    }
}

/// The same scenario with another fleet, or the reason why that fleet is not possible.
pub(crate) fn sized(scenario: &Scenario, fleet: Fleet) -> Result<Scenario, String> {
    let (Fleet { least, most, .. }, voters) = (fleet, scenario.voters);
    if fleet.capacity == 0 {
        return Err("A node must serve at least 1 request per second.".into());
    }
    if least < voters {
        return Err(format!(
            "The minimum must be at least {voters} nodes, because the {voters} voters are never removed."
        ));
    }
    if least > most {
        return Err(format!(
            "The minimum ({least}) must not be greater than the maximum ({most})."
        ));
    }
    let mut scenario = scenario.clone();
    scenario.service.capacity_per_node = fleet.capacity;
    let bounds = Bounds::new(least, most).ok();
    let policy = bounds.and_then(|bounds| with_bounds(&scenario.autoscale, bounds));
    scenario.autoscale = policy.ok_or("The scaling policy does not allow these limits.")?;
    match scenario.check() {
        Err(ScenarioError::Setting { path, what }) if path.ends_with("max_nodes") => {
            Err(format!("The maximum number of nodes {what}."))
        }
        Err(ScenarioError::Setting { what, .. }) => Err(format!(
            "The scenario needs a node that this fleet lacks ({what})."
        )),
        _ => Ok(scenario),
    }
}

/// Returns the trace that the scenario needs, if it has one.
pub(crate) const fn wanted_trace(scenario: &Scenario) -> Option<&TraceSpec> {
    match &scenario.load {
        LoadSpec::Trace(spec) => Some(spec),
        _ => None,
    }
}

/// Returns the offset of the date `from` in the trace, or zero if the date is missing or invalid.
fn start_offset(from: Option<&str>, trace: &Trace) -> Micros {
    let date = from.and_then(|from| from.trim().parse().ok());
    date.and_then(|date| trace.offset(date))
        .unwrap_or(Micros::ZERO)
}

/// The busiest step of the trace's first day from `start`, in requests per second.
fn peak(trace: &Trace, start: Micros) -> u64 {
    let day = start..start + FITTING_WINDOW;
    let rows = trace.rows().iter().filter(|row| day.contains(&row.offset));
    let busiest = rows.map(|row| row.count_milli).max().unwrap_or(0);
    busiest.saturating_mul(1_000) / trace.step().0.max(1)
}

/// Returns a low and a high rate: half the capacity of the smallest fleet, and three quarters of that of the largest.
fn rate_range(scenario: &Scenario) -> (u64, u64) {
    let (min_nodes, max_nodes) = scenario.fleet_bounds();
    let capacity = u64::from(scenario.service.capacity_per_node);
    (
        capacity * u64::from(min_nodes) / 2,
        capacity * u64::from(max_nodes) * 3 / 4,
    )
}

/// Returns the scenario with a fleet that can grow. Only a fixed-size fleet is changed.
fn with_room_to_scale(scenario: &Scenario) -> Scenario {
    let mut scenario = scenario.clone();
    let (min_nodes, max_nodes) = scenario.fleet_bounds();
    if max_nodes > min_nodes {
        return scenario;
    }
    let scalable = Bounds::new(min_nodes, min_nodes + DEFAULT_WORKERS)
        .ok()
        .and_then(|bounds| with_bounds(&scenario.autoscale, bounds));
    if let Some(scalable) = scalable {
        scenario.autoscale = scalable;
    }
    scenario
}

/// Returns the policy with other size limits, or `None` if they conflict with its other guards.
fn with_bounds(policy: &Policy, bounds: Bounds) -> Option<Policy> {
    let guards = policy.guards().with_bounds(bounds).ok()?;
    let interval = policy.evaluation_interval();
    Policy::with_interval(policy.strategy().clone(), guards, interval).ok()
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;
    use std::sync::Arc;

    use quorate_sim::{Lab, presets};

    use super::*;

    /// Five voters in a fleet that cannot grow.
    fn quiet() -> Scenario {
        presets::find("leader-cut-off")
            .expect("a preset of this name")
            .scenario
    }

    /// Ten minutes from 60 to 600 requests a minute.
    fn trace() -> Arc<Trace> {
        let mut csv = String::from("period,count\n");
        for minute in 0..10 {
            let count = 60 * (minute + 1);
            writeln!(csv, "2020-01-01 00:{minute:02}:00,{count}").expect("strings take all");
        }
        Arc::new(quorate_recordings::parse("ten.csv", &csv).expect("a valid trace"))
    }

    #[test]
    fn chosen_loads_open_and_can_scale() {
        let quiet = quiet();
        for (change, wanted) in [
            (diurnal as fn(&Scenario) -> Scenario, LoadKind::Diurnal),
            (flash_crowd, LoadKind::FlashCrowd),
        ] {
            let changed = change(&quiet);
            assert_eq!(kind(&changed), wanted);
            let (min_nodes, max_nodes) = changed.fleet_bounds();
            assert!(max_nodes > min_nodes && min_nodes == quiet.fleet_bounds().0);
            let (low, high) = rate_range(&changed);
            assert!(low < high);
            assert!(Lab::new(changed, None).is_ok());
        }
    }

    #[test]
    fn a_trace_is_played_to_its_end_on_nodes_that_fit_it() {
        let trace = trace();
        let run = traced(&quiet(), &trace, None, 60);
        assert_eq!(run.until, Micros::from_secs(10));
        let (_, max_nodes) = run.fleet_bounds();
        let fleet = u64::from(run.service.capacity_per_node) * u64::from(max_nodes);
        // Ten requests per second at the peak.
        assert!((10..=2 * 14).contains(&fleet), "{fleet}");
        assert_eq!(
            wanted_trace(&run).map(|spec| (spec.rows, spec.speed)),
            Some((10, 60))
        );
        assert!(Lab::new(run, Some(&trace)).is_ok());
    }

    #[test]
    fn nodes_can_be_of_another_size_and_number() {
        let other = Fleet {
            capacity: 250,
            least: 5,
            most: 30,
        };
        let run = sized(&quiet(), other).unwrap();
        assert_eq!(fleet(&run), other);
        assert!(Lab::new(run, None).is_ok());
        for (least, most, start) in [
            (9, 6, "The minimum (9) must not be greater"),
            (2, 6, "The minimum must be at least 5 nodes"),
            (5, 101, "The maximum number of nodes must be at most 100."),
        ] {
            let reason = sized(
                &quiet(),
                Fleet {
                    least,
                    most,
                    ..other
                },
            )
            .unwrap_err();
            assert!(reason.starts_with(start), "{reason}");
        }
    }

    #[test]
    fn a_trace_may_begin_later() {
        let trace = trace();
        let from = Some(String::from("2020-01-01 00:05:00"));
        let run = traced(&quiet(), &trace, from, 1);
        assert_eq!(run.until, Micros::from_secs(300));
        let outside = traced(&run, &trace, Some(String::from("2021-01-01")), 1);
        assert!(Lab::new(outside, Some(&trace)).is_err());
    }
}
