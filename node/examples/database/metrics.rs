//! A node's metrics in the text format of Prometheus.

use std::fmt;

use quorate_node::Node;

pub(crate) struct Metrics<'a, M>(pub(crate) &'a Node<M>);

impl<M> fmt::Display for Metrics<'_, M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let latency = self.0.sync_latency();
        let name = "quorate_sync_seconds";
        writeln!(f, "# TYPE {name} histogram")?;
        for (bound, count) in latency.buckets {
            writeln!(
                f,
                r#"{name}_bucket{{le="{}"}} {count}"#,
                bound.as_secs_f64()
            )?;
        }
        writeln!(f, r#"{name}_bucket{{le="+Inf"}} {}"#, latency.count)?;
        writeln!(f, "{name}_sum {}", latency.sum.as_secs_f64())?;
        writeln!(f, "{name}_count {}", latency.count)?;

        let status = self.0.status();
        let name = "quorate_log_bytes";
        writeln!(f, "# TYPE {name} gauge")?;
        writeln!(f, "{name} {}", status.log_bytes)?;

        let name = "quorate_failed_snapshots_total";
        writeln!(f, "# TYPE {name} counter")?;
        writeln!(f, "{name} {}", status.failed_snapshots)?;

        let name = "quorate_follower_lag_entries";
        writeln!(f, "# TYPE {name} gauge")?;
        for it in status.followers {
            writeln!(f, r#"{name}{{follower="{}"}} {}"#, it.id.0, it.lag)?;
        }
        Ok(())
    }
}
