//! A row as plain data, which the command line prints as JSON and JavaScript returns.

use std::collections::BTreeMap;

use quorate_base::Micros;
use serde::Serialize;

use super::{Measure, Row, Run};

/// The statistics and the runs of a [`Row`], for serialization. `serde_json` writes an infinite value as `null`.
#[derive(Clone, Debug, Serialize)]
pub struct Report {
    measures: BTreeMap<&'static str, Distribution>,
    runs: Vec<RunReport>,
}

#[derive(Clone, Debug, Serialize)]
struct Distribution {
    typical: f64,
    #[serde(skip_serializing_if = "Option::is_none")]
    interval: Option<[f64; 2]>,
    median: f64,
    #[serde(skip_serializing_if = "Option::is_none")]
    p90: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    p95: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    p99: Option<f64>,
    worst: f64,
    worst_seed: u64,
}

#[derive(Clone, Debug, Serialize)]
struct RunReport {
    seed: u64,
    values: BTreeMap<&'static str, f64>,
    invariant: Option<&'static str>,
    watch_from: Micros,
    watch_until: Micros,
}

impl Row {
    /// Returns the row's statistics and runs as plain data, with the intervals of a comparison of `rows` rows.
    pub fn report(&self, rows: usize) -> Report {
        let measures = self.subject().measures().iter();
        let names = measures.clone().map(|measure| measure.name());
        let of_run = |run: &Run| RunReport {
            seed: run.seed(),
            values: names.clone().zip(run.values.iter().copied()).collect(),
            invariant: run
                .overview
                .finding
                .as_ref()
                .map(|finding| finding.invariant),
            watch_from: run.watch_from,
            watch_until: run.watch_until,
        };
        Report {
            runs: self.runs().iter().map(of_run).collect(),
            measures: measures
                .filter_map(|measure| Some((measure.name(), self.distribution(*measure, rows)?)))
                .collect(),
        }
    }

    fn distribution(&self, measure: Measure, rows: usize) -> Option<Distribution> {
        Some(Distribution {
            typical: self.typical(measure)?,
            interval: (self.interval(measure, rows)).map(|interval| [interval.low, interval.high]),
            median: self.median(measure)?,
            p90: self.percentile(measure, 90),
            p95: self.percentile(measure, 95),
            p99: self.percentile(measure, 99),
            worst: self.percentile(measure, 100)?,
            worst_seed: self.worst(measure)?.seed(),
        })
    }
}
