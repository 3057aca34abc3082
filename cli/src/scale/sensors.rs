//! The options that describe the metrics of a replayed fleet.

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, ValueEnum};
use quorate::Micros;
use quorate_advisor::{Sensors, thousandths};

use crate::input::Delay;

/// A preset, and the changes to it.
#[derive(Debug, Args)]
pub(crate) struct SensorArguments {
    /// The system through which the policies get their metrics [default: metrics-server]
    #[arg(long, value_name = "PRESET", value_parser = presets())]
    sensors: Option<Sensors>,
    /// The optional metrics that the fleet reports, separated by commas [default: none, or both with perfect sensors]
    #[arg(long, value_name = "METRICS", value_enum, value_delimiter = ',')]
    reports: Option<Vec<Optional>>,
    /// The time between two samples [default: from --sensors]
    #[arg(long, value_name = "TIME")]
    scrape_interval: Option<Delay>,
    /// The time over which a sample is averaged [default: from --sensors]
    #[arg(long, value_name = "TIME")]
    sample_window: Option<Delay>,
    /// The time until a sample reaches the autoscaler [default: from --sensors]
    #[arg(long, value_name = "TIME")]
    sample_delay: Option<Delay>,
    /// The share of the nodes' samples that get lost [default: 0]
    #[arg(long, value_name = "PERCENT", value_parser = per_mille)]
    missing_samples: Option<u32>,
    /// The CPU that a new node burns besides its work, in percent of its request [default: 0]
    #[arg(long, value_name = "PERCENT", value_parser = per_mille)]
    start_up_cpu: Option<u32>,
    /// The time after its readiness for which a node burns that CPU [default: 60s]
    #[arg(long, value_name = "TIME")]
    warm_up: Option<Delay>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Optional {
    None,
    Served,
    Backlog,
}

impl SensorArguments {
    /// The sensors, unless no option describes them.
    pub(crate) fn given(&self) -> Option<Sensors> {
        let preset = self.sensors.unwrap_or_default();
        let time = |given: Option<Delay>, usual: Micros| given.map_or(usual, |Delay(time)| time);
        let reports = |metric, usual| {
            let given = self.reports.as_ref();
            given.map_or(usual, |metrics| metrics.contains(&metric))
        };
        let sensors = Sensors {
            scrape_interval: time(self.scrape_interval, preset.scrape_interval),
            window: time(self.sample_window, preset.window),
            delay: time(self.sample_delay, preset.delay),
            missing: self.missing_samples.unwrap_or(preset.missing),
            start_up_cpu: self.start_up_cpu.unwrap_or(preset.start_up_cpu),
            warm_up: time(self.warm_up, preset.warm_up),
            served: reports(Optional::Served, preset.served),
            backlog: reports(Optional::Backlog, preset.backlog),
        };
        (self.sensors.is_some() || sensors != preset).then_some(sensors)
    }
}

fn presets() -> impl TypedValueParser<Value = Sensors> {
    PossibleValuesParser::new(Sensors::PRESETS.map(|(name, _)| name))
        .try_map(|name| Sensors::named(&name))
}

fn per_mille(text: &str) -> Result<u32, &'static str> {
    let share = thousandths(text.trim_end_matches('%')).filter(|it| it.is_multiple_of(100));
    share
        .and_then(|it| u32::try_from(it / 100).ok())
        .ok_or("expected a percentage with at most one decimal, such as 2.5")
}
