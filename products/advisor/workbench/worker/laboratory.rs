//! A link that replays one moment on the laboratory's cluster, with the traffic at its recorded speed.

use std::error::Error;
use std::fmt::Write as _;
use std::time::Duration;

use quorate_advisor::comparison::{Contender, Timeline};
use quorate_advisor::{Model, unmeasured};
use quorate_autoscale::{Bounds, Policy};
use quorate_base::Micros;
use quorate_engine::shared::linked_load;
use quorate_engine::shared::speed::Speed;
use quorate_engine::shared::tab::Tab;
use quorate_sim::Scenario;
use quorate_traces::{LoadSpec, Trace, TraceSpec};
use quorate_web::shared::moment::Moment;

use super::recording::Recording;

/// The time for an election, and for booted nodes to join.
const SETTLING: Micros = Micros::from_secs(20);
/// The traffic starts this long before the moment, so that the nodes have reported it by then.
const LEAD_IN: Micros = Micros::from_secs(10);
/// The longest window and delay of a simulated node's metrics.
const MAX_METRICS_LAG: Micros = Micros::from_secs(600);
const LENGTH: Micros = Micros::from_secs(1_800);
const STEP: Micros = Micros::from_secs(5);
const MAX_NODES: u32 = 100;

/// A simulated node's capacity is an integer. Rounding a capacity below this would change the utilization.
const MIN_CAPACITY: f64 = 20.0;

/// The policy and the nodes to simulate.
pub struct Cluster<'a> {
    pub contender: &'a Contender,
    pub timeline: &'a Timeline,
    pub model: Model,
    /// In requests per second and node.
    pub capacity: f64,
}

impl Cluster<'_> {
    pub fn link(&self, recording: &Recording, tick: usize) -> Result<String, Box<dyn Error>> {
        let (trace, Contender { name, policy }) = (recording.trace(), self.contender);
        let ready = self.timeline.supply()[tick].ready();
        if ready > MAX_NODES {
            return Err(format!(
                "it simulates at most {MAX_NODES} nodes, and {name} has {ready} here"
            )
            .into());
        }
        if let Some(metric) = unmeasured(policy).first() {
            return Err(format!("its nodes do not report {metric}").into());
        }
        let at = trace.rows()[tick].offset;
        let from = at - LEAD_IN.min(at);
        let factor = 10_f64.powf((MIN_CAPACITY / self.capacity).log10().ceil().max(0.0));

        // A simulated cluster starts with its voters only. It grows to its minimum size before the traffic begins.
        let boot = policy.evaluation_interval() + self.model.start_up + SETTLING;
        let idle_steps = boot.0.div_ceil(STEP.0);
        let excerpt = excerpt(recording, from, idle_steps, factor)?;
        let max_nodes = self
            .model
            .bounds
            .clamp(policy.bounds().max_nodes())
            .clamp(ready, MAX_NODES);
        let guards = policy
            .guards()
            .with_bounds(Bounds::new(ready, max_nodes)?)?;
        let mut scenario = Scenario::quiet("From the workbench", ready.min(3));
        scenario.autoscale = Policy::with_interval(
            policy.strategy().clone(),
            guards,
            policy.evaluation_interval(),
        )?;
        scenario.until = excerpt.duration();
        scenario.load = LoadSpec::Trace(TraceSpec::of(&excerpt));
        scenario.service.capacity_per_node = (self.capacity * factor).round() as u32;
        scenario.service.startup = self.model.start_up;
        let (service, sensors) = (&mut scenario.service, self.model.sensors);
        service.metrics_window = sensors.window.min(MAX_METRICS_LAG);
        service.metrics_delay = sensors.delay.min(MAX_METRICS_LAG);
        if sensors.start_up_cpu > 0 {
            service.startup_cpu_permille = sensors.start_up_cpu.min(1_000);
            service.startup_cpu_time = sensors.warm_up;
        }
        scenario.check()?;

        let time = recording.time(tick);
        let mut caption = format!(
            "{name} at {time}. The fleet booted to {ready} without traffic, and keeps that minimum."
        );
        if factor > 1.0 {
            write!(caption, " Rates are ×{factor}.")?;
        }
        let moment = Moment {
            at: Some(Micros(idle_steps * STEP.0) + (at - from)),
            speed: Some(Speed::to_show(LENGTH, Micros::from_secs(180))),
            tab: Some(Tab::Scaling),
            caption,
            load: linked_load::write(&excerpt),
            ..Moment::default()
        };
        Ok(format!(
            "lab.html#{}{}",
            scenario.to_full_fragment(),
            moment.write()
        ))
    }
}

/// A part of the recording that fits in a link, after some idle steps and with its rates multiplied by `factor`.
fn excerpt(
    recording: &Recording,
    from: Micros,
    idle_steps: u64,
    factor: f64,
) -> Result<Trace, Box<dyn Error>> {
    let (trace, rows) = (recording.trace(), recording.trace().rows());
    let steps = (LENGTH.min(trace.duration() - from).0 / STEP.0 + 1).max(2);
    let mut csv = String::from("time,count\n");
    for step in (1..=idle_steps).rev() {
        let time = trace
            .date_time(from)
            .saturating_sub(Duration::from_micros(step * STEP.0));
        writeln!(csv, "{time},0")?;
    }
    for at in (0..steps).map(|step| from + Micros(step * STEP.0)) {
        let row = rows[rows.partition_point(|row| row.offset <= at) - 1];
        let count = recording.rate(row.count_milli) * factor * STEP.as_secs() as f64;
        writeln!(csv, "{},{count:.0}", trace.date_time(at))?;
    }
    Ok(quorate_recordings::parse(
        &format!("{} (excerpt)", trace.name()),
        &csv,
    )?)
}
