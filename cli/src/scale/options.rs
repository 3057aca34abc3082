//! The options of `quorate scale` and `quorate advise`.

use std::path::PathBuf;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, ValueEnum};
use quorate::autoscale::Policy;
use quorate_advisor::study::{Capacity, Inputs, own_period};
use quorate_advisor::sweep::{Refusals, Search, Setting, Split, SweepOptions};
use quorate_advisor::{MetricMapping, Model, Timing, thousandths};
use quorate_manifests::Quantity;
use quorate_traces::{GapRule, Interpolation, LoadUnit, Refinement, Trace};

use super::sensors::SensorArguments;
use crate::input::{Delay, Span};
use crate::load::LoadArguments;
use crate::prometheus::options::PrometheusArguments;

/// The recording, the policies and the service, which both commands take.
#[derive(Debug, Args)]
pub(crate) struct StudyArguments {
    /// A strategy name, a policy file (JSON) or a manifest. Can be repeated
    #[arg(long, value_name = "NAME|FILE")]
    pub(crate) policy: Vec<String>,
    /// The requests per second that fully use one replica [default: derived or assumed]
    #[arg(long, value_name = "RPS", value_parser = rate, conflicts_with = "peak_nodes")]
    capacity: Option<u64>,
    /// The CPU request of a pod, such as 250m [default: from the workload in the manifest]
    #[arg(long, value_name = "CPU", value_parser = millicores)]
    cpu_request: Option<u64>,
    /// The most CPU that a pod can use, as a load test shows [default: the limit in the manifest, or else the request]
    #[arg(long, value_name = "CPU", value_parser = millicores)]
    cpu_limit: Option<u64>,
    /// The unit of the load [default: from its name]
    #[arg(long, value_parser = units())]
    pub(crate) unit: Option<LoadUnit>,
    /// Set the capacity so that the busiest tick uses N nodes at 100%. If you run 24 at a CPU target
    /// of 60%, that is 14.
    #[arg(long, value_name = "N")]
    peak_nodes: Option<u32>,
    /// The time that a request takes, for concurrency and queue lengths [default: assumed]
    #[arg(long, value_name = "TIME")]
    request_duration: Option<Span>,
    /// Compute a policy's metric from rps, rpm, concurrency, queue, cpu, column:NAME or a number.
    /// Append *FACTOR to multiply, and /replica to divide by the ready replicas. Can be repeated.
    #[arg(long, value_name = "METRIC=SOURCE")]
    metric: Vec<MetricMapping>,
    /// The time from ordering a node until it serves requests [default: as recorded, or 120s]
    #[arg(long, value_name = "TIME")]
    start_up: Option<Delay>,
    /// The utilization above which replicas count as overloaded, in percent of their CPU request [default: 80]
    #[arg(long, value_name = "PERCENT", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    slo: Option<u32>,
    /// The minimum fleet size, or in advice the lowest minimum of a proposal
    /// [default: 1, or 0 if a policy allows it]
    #[arg(long, value_name = "N")]
    min_nodes: Option<u32>,
    /// The maximum fleet size, or in advice the highest maximum of a proposal
    /// [default: 100, or what the peak or a policy needs]
    #[arg(long, value_name = "N")]
    max_nodes: Option<u32>,
    /// In advice, the overload that a saving may add to each day, in minutes or as a time such as 30s [default: 1]
    #[arg(long, value_name = "TIME", value_parser = budget)]
    overload_budget: Option<Delay>,
    /// When a decision takes effect.
    #[arg(long, value_enum, default_value_t = When::Exact)]
    timing: When,
    /// The time between decisions (one tick) [default: your autoscaler's period, or the trace's time step]
    #[arg(long, value_name = "TIME")]
    interval: Option<Span>,
    /// How to distribute a row's requests when ticks are shorter than the time step
    /// [default: hold at your autoscaler's period, or else none]
    #[arg(long, value_enum)]
    interpolate: Option<Spread>,
    /// The random seed for `--interpolate poisson` and `--sweep-points`.
    #[arg(long, default_value_t = 42)]
    seed: u64,
    /// How to treat missing rows.
    #[arg(long, value_enum, default_value_t = Gaps::Skip)]
    gaps: Gaps,
    #[command(flatten)]
    sensors: SensorArguments,
    #[command(flatten)]
    pub(crate) reading: LoadArguments,
    /// Print the result as one JSON object.
    #[arg(long)]
    pub(crate) json: bool,
    /// Write a self-contained HTML report to this file.
    #[arg(long, value_name = "FILE")]
    pub(crate) html: Option<PathBuf>,
}

/// The options of `quorate advise`.
#[derive(Debug, Args)]
pub(crate) struct AdviseArguments {
    /// The recording of CPU usage or requests: a CSV file, a monitoring export or an access log.
    #[arg(
        required_unless_present = "prometheus",
        conflicts_with = "PrometheusArguments"
    )]
    pub(crate) trace: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) study: StudyArguments,
    /// Write the manifest with the cheapest advised settings to this file.
    #[arg(long, value_name = "FILE")]
    pub(crate) write_cheapest: Option<PathBuf>,
    /// Write the manifest with the safest advised settings to this file.
    #[arg(long, value_name = "FILE")]
    pub(crate) write_safest: Option<PathBuf>,
    /// Write the manifest with the advised trade-off or higher maximum to this file.
    #[arg(long, value_name = "FILE")]
    pub(crate) write_trade_off: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) source: PrometheusArguments,
}

/// The options of `quorate scale`.
#[derive(Debug, Args)]
pub(crate) struct ScaleArguments {
    /// The load trace: a CSV file, a monitoring export or an access log.
    pub(crate) trace: PathBuf,
    #[command(flatten)]
    pub(crate) study: StudyArguments,
    /// Try several values for a setting of the first policy, as a list (/strategy/cover=500,1000) or
    /// a range with a step (/strategy/cover=500..2000/250). Can be repeated.
    #[arg(long, value_name = "PATH=VALUES")]
    pub(crate) sweep: Vec<Setting>,
    /// Try N random combinations of the sweep values instead of all.
    #[arg(long, value_name = "N", requires = "sweep")]
    sweep_points: Option<u64>,
    /// Select the best combinations on the first PERCENT of the trace and test them on the rest.
    #[arg(long, value_name = "PERCENT", requires = "sweep",
          value_parser = clap::value_parser!(u32).range(1..=99))]
    sweep_train: Option<u32>,
    /// Write the charts to this SVG file.
    #[arg(long, value_name = "FILE")]
    pub(crate) svg: Option<PathBuf>,
    /// Write the sweep results to this CSV file.
    #[arg(long, value_name = "FILE", requires = "sweep")]
    pub(crate) csv: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum When {
    /// At the end of the tick that it is based on. A node serves as soon as it is ready.
    Exact,
    /// At the end of that tick. A node serves from the first tick after it is ready.
    Strict,
    /// At the start of that tick, before its load has happened.
    Prompt,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Spread {
    /// Refuse an --interval that is shorter than the time step.
    None,
    /// Evenly.
    Hold,
    /// Along a line through the neighboring rows.
    Linear,
    /// At random.
    Poisson,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Gaps {
    /// Continue with the next row.
    Skip,
    /// Repeat the previous row.
    Hold,
    /// Interpolate between the rows around the gap.
    Linear,
}

fn rate(text: &str) -> Result<u64, &'static str> {
    thousandths(text)
        .filter(|&rate| rate > 0)
        .ok_or("expected requests per second above zero, with at most three decimals")
}

fn budget(text: &str) -> Result<Delay, String> {
    text.parse().or_else(|_| format!("{text}m").parse())
}

fn millicores(text: &str) -> Result<u64, &'static str> {
    match text.parse::<Quantity>() {
        Ok(Quantity { milli: milli @ 1.. }) => Ok(milli.unsigned_abs()),
        _ => Err("expected cores above zero, such as 2, 0.5 or 250m"),
    }
}

fn units() -> impl TypedValueParser<Value = LoadUnit> {
    PossibleValuesParser::new(LoadUnit::ALL.iter().map(|unit| unit.name()))
        .try_map(|name| LoadUnit::named(&name).ok_or("unknown unit"))
}

impl StudyArguments {
    /// How the trace is cut into ticks. By default, they have the period of the user's `own` autoscaler.
    pub(crate) fn refinement(&self, trace: &Trace, own: Option<&Policy>) -> Refinement {
        // The other timings exist to reproduce results that were computed on whole rows.
        let default = own
            .filter(|_| self.interval.is_none() && matches!(self.timing, When::Exact))
            .filter(|_| !matches!(self.interpolate, Some(Spread::None)))
            .map_or_else(Refinement::default, |policy| own_period(trace, policy));
        Refinement {
            tick: self.interval.map(|Span(tick)| tick).or(default.tick),
            within: match self.interpolate {
                None | Some(Spread::None) => default.within,
                Some(Spread::Hold) => Interpolation::Hold,
                Some(Spread::Linear) => Interpolation::Linear,
                Some(Spread::Poisson) => Interpolation::Poisson { seed: self.seed },
            },
            gaps: match self.gaps {
                Gaps::Skip => GapRule::Skip,
                Gaps::Hold => GapRule::Hold,
                Gaps::Linear => GapRule::Linear,
            },
        }
    }

    /// The options among `arguments` that repeat a study on a saved recording, with only the given `mappings`.
    ///
    /// They come from this type alone, so that no header or address is repeated.
    pub(crate) fn repeated(
        mut arguments: impl Iterator<Item = String>,
        mappings: &[MetricMapping],
    ) -> Vec<String> {
        let command = Self::augment_args(clap::Command::new("advise"));
        let mut words = Vec::new();
        while let Some(argument) = arguments.next() {
            let (name, value) = argument
                .split_once('=')
                .map_or((&*argument, None), |(name, value)| (name, Some(value)));
            let is_ours = command.get_arguments().any(|it| {
                it.get_action().takes_values()
                    && it
                        .get_long()
                        .is_some_and(|long| name.strip_prefix("--") == Some(long))
            });
            if !is_ours || name == "--policy" {
                continue;
            }
            let value = value
                .map(str::to_owned)
                .or_else(|| arguments.next())
                .unwrap_or_default();
            // A study of one autoscaler refuses a mapping for a metric that it does not read.
            if name != "--metric" || value.parse().is_ok_and(|it| mappings.contains(&it)) {
                words.extend([name.to_owned(), value]);
            }
        }
        words
    }

    /// What the user knows about the service.
    pub(crate) fn inputs(&self) -> Inputs {
        let mut inputs = Inputs::default();
        let peak_nodes = self.peak_nodes.map(Capacity::PeakNodes);
        inputs.capacity = self.capacity.map(Capacity::RateMilli).or(peak_nodes);
        inputs.request_duration = self.request_duration.map(|Span(time)| time);
        inputs.cpu_request_milli = self.cpu_request;
        inputs.cpu_limit_milli = self.cpu_limit;
        inputs.mappings.clone_from(&self.metric);
        inputs.slo_utilization = self.slo.map(|percent| percent * 10);
        inputs.start_up = self.start_up.map(|Delay(time)| time);
        (inputs.min_nodes, inputs.max_nodes) = (self.min_nodes, self.max_nodes);
        inputs.overload_budget = self.overload_budget.map(|Delay(time)| time);
        inputs.sensors = self.sensors.given();
        inputs.timing = match self.timing {
            When::Exact => Timing::Exact,
            When::Strict => Timing::Strict,
            When::Prompt => Timing::Prompt,
        };
        inputs
    }
}

impl ScaleArguments {
    /// How the first policy is searched. A combination of values that is no policy is left out.
    pub(crate) fn search(&self, model: Model) -> SweepOptions {
        let search = match self.sweep_points {
            Some(points) => Search::Random {
                points,
                seed: self.study.seed,
            },
            None => Search::Grid,
        };
        SweepOptions {
            model,
            search,
            refusals: Refusals::Skip,
            split: self.sweep_train.map(|percent| Split {
                training_permille: percent * 10,
            }),
            ..SweepOptions::default()
        }
    }
}
