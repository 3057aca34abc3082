//! The options of `quorate scale`, and what they mean.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use quorate::Micros;
use quorate::autoscale::{Bounds, Strategy};
use quorate_replay::load::{GapRule, Interpolation, Refinement};
use quorate_replay::sweep::{Refusals, Search, Setting, Split, SweepOptions};
use quorate_replay::{Model, Timing};

use crate::failure::Failure;
use crate::input::{Delay, Span};
use crate::load::LoadArguments;

/// Which load, against which policies, on which fleet.
#[derive(Debug, Args)]
pub(crate) struct ScaleArguments {
    /// The load trace: a CSV file, a monitoring export or an access log.
    pub(crate) trace: PathBuf,
    /// A strategy name, a policy file (JSON) or a Kubernetes manifest. Can be repeated
    /// [default: every strategy]
    #[arg(long, value_name = "NAME|FILE")]
    policy: Vec<String>,
    /// The time from ordering a node until it serves requests.
    #[arg(long, value_name = "TIME", default_value = "120s")]
    start_up: Delay,
    /// Scale the trace so that its busiest tick fully uses N nodes.
    #[arg(long, value_name = "N", default_value_t = 40)]
    peak_nodes: u32,
    /// The highest node utilization that meets the service level objective (SLO).
    #[arg(long, value_name = "PERCENT", default_value_t = 80,
          value_parser = clap::value_parser!(u32).range(1..=100))]
    slo: u32,
    /// The minimum fleet size.
    #[arg(long, value_name = "N", default_value_t = 1)]
    min_nodes: u32,
    /// The maximum fleet size.
    #[arg(long, value_name = "N", default_value_t = 100)]
    max_nodes: u32,
    /// When a decision takes effect.
    #[arg(long, value_enum, default_value_t = When::Prompt)]
    timing: When,
    /// The time between decisions (one tick) [default: the trace's time step]
    #[arg(long, value_name = "TIME")]
    interval: Option<Span>,
    /// How to distribute a row's requests when ticks are shorter than the time step.
    #[arg(long, value_enum, default_value_t = Spread::None)]
    interpolate: Spread,
    /// The random seed for `--interpolate poisson` and `--sweep-points`.
    #[arg(long, default_value_t = 42)]
    seed: u64,
    /// How to treat missing rows.
    #[arg(long, value_enum, default_value_t = Gaps::Skip)]
    gaps: Gaps,
    #[command(flatten)]
    pub(crate) reading: LoadArguments,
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
    /// Print the result as one JSON object.
    #[arg(long)]
    pub(crate) json: bool,
    /// Write a self-contained HTML report to this file.
    #[arg(long, value_name = "FILE")]
    pub(crate) html: Option<PathBuf>,
    /// Write the charts to this SVG file.
    #[arg(long, value_name = "FILE")]
    pub(crate) svg: Option<PathBuf>,
    /// Write the sweep results to this CSV file.
    #[arg(long, value_name = "FILE", requires = "sweep")]
    pub(crate) csv: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum When {
    /// At the start of the tick that it is based on.
    Prompt,
    /// At the end of that tick.
    Strict,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Spread {
    /// Refuse ticks that are shorter than the time step.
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

impl ScaleArguments {
    /// The policies by name or file; all strategies, if none was named.
    pub(crate) fn policies(&self) -> impl Iterator<Item = &str> {
        let all: &[&str] = if self.policy.is_empty() {
            &Strategy::KINDS
        } else {
            &[]
        };
        let named = self.policy.iter().map(String::as_str);
        named.chain(all.iter().copied())
    }

    /// How the trace is cut into ticks.
    pub(crate) fn refinement(&self) -> Refinement {
        Refinement {
            tick: self.interval.map(|Span(tick)| tick),
            within: match self.interpolate {
                Spread::None => Interpolation::None,
                Spread::Hold => Interpolation::Hold,
                Spread::Linear => Interpolation::Linear,
                Spread::Poisson => Interpolation::Poisson { seed: self.seed },
            },
            gaps: match self.gaps {
                Gaps::Skip => GapRule::Skip,
                Gaps::Hold => GapRule::Hold,
                Gaps::Linear => GapRule::Linear,
            },
        }
    }

    /// The fleet that is assumed.
    pub(crate) fn model(&self) -> Result<Model, Failure> {
        let bounds = Bounds::new(self.min_nodes, self.max_nodes)
            .map_err(|error| Failure::Options(error.to_string()))?;
        let Delay(start_up) = self.start_up;
        Ok(Model {
            peak_nodes: self.peak_nodes,
            slo_utilization: self.slo * 10,
            start_up,
            bounds,
            timing: match self.timing {
                When::Prompt => Timing::Prompt,
                When::Strict => Timing::Strict,
            },
            flip_window: Micros::from_secs(900),
        })
    }

    /// How the first policy is searched. A combination of values that is no policy is left out.
    pub(crate) fn search(&self) -> Result<SweepOptions, Failure> {
        let search = match self.sweep_points {
            Some(points) => Search::Random {
                points,
                seed: self.seed,
            },
            None => Search::Grid,
        };
        Ok(SweepOptions {
            model: self.model()?,
            search,
            refusals: Refusals::Skip,
            split: self.sweep_train.map(|percent| Split {
                training_permille: percent * 10,
            }),
            ..SweepOptions::default()
        })
    }
}
