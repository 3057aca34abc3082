//! Passes the metrics of a node to `prometheus-client`.

use std::fmt;

use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, NoLabelSet};
use prometheus_client::metrics::MetricType;
use quorate_base::monitoring::{Metric, Samples};

/// Reads a node's metrics at each scrape. The function returns none once the node has stopped.
pub(crate) struct Source<F>(pub(crate) F);

impl<F> fmt::Debug for Source<F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Source")
    }
}

impl<F: Fn() -> Vec<Metric> + Send + Sync + 'static> Collector for Source<F> {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        self.0().iter().try_for_each(|it| encode(it, &mut encoder))
    }
}

fn encode(metric: &Metric, encoder: &mut DescriptorEncoder<'_>) -> fmt::Result {
    #[expect(clippy::cast_precision_loss, reason = "Prometheus stores floats")]
    let scaled = |value: u64| value as f64 / f64::from(metric.divisor());
    let kind = match metric.samples {
        Samples::Counter(_) => MetricType::Counter,
        Samples::Gauge(_) | Samples::Peers(_) => MetricType::Gauge,
        Samples::Histogram(_) => MetricType::Histogram,
    };
    // The library adds this suffix to a counter.
    let name = metric.name.trim_end_matches("_total");
    let mut encoder = encoder.encode_descriptor(name, metric.help, None, kind)?;
    match &metric.samples {
        Samples::Counter(value) => encoder.encode_counter::<NoLabelSet, _, u64>(value, None),
        Samples::Gauge(value) => encoder.encode_gauge(&scaled(*value)),
        Samples::Peers(values) => values.iter().try_for_each(|(peer, value)| {
            let labels = [("peer", peer.0)];
            let mut encoder = encoder.encode_family(&labels)?;
            encoder.encode_gauge(&scaled(*value))
        }),
        Samples::Histogram(histogram) => {
            let (sum, count) = (scaled(histogram.sum().0), histogram.count());
            let bounded = histogram.buckets().map(|(bound, it)| (scaled(bound.0), it));
            // The library takes the count of each bucket alone.
            let mut below = 0;
            let buckets: Vec<_> = (bounded.chain([(f64::INFINITY, count)]))
                .map(|(bound, total)| (bound, total - std::mem::replace(&mut below, total)))
                .collect();
            encoder.encode_histogram::<NoLabelSet>(sum, count, &buckets, None)
        }
    }
}
