//! Reads the record of a decision, including one that versions up to 0.7.0 have logged.
//!
//! Those had no band. They give the fewest nodes as `need`, the most as `roomy`, and the time of the recent peak.

use serde::Deserialize;

use super::{Band, Forecast, QuorateRecord, QuorateRule, Sight};
use crate::Micros;
use crate::fixed::micro;

#[derive(Deserialize)]
pub(super) struct StoredRecord {
    at_micros: Micros,
    sight: Sight,
    served_milli: i64,
    queue_milli: Option<i64>,
    uncounted_jobs_milli: Option<i64>,
    ready: u32,
    current: u32,
    demand: i64,
    #[serde(default)]
    is_estimate: bool,
    forecast: Forecast,
    slo_utilization: u32,
    band: Option<Band>,
    #[serde(default)]
    need: u32,
    #[serde(default)]
    roomy: u32,
    #[serde(default)]
    backlog: i64,
    held: Option<Held>,
    nodes: u32,
    rule: QuorateRule,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Held {
    Nodes(u32),
    Peak { nodes: u32 },
}

impl From<StoredRecord> for QuorateRecord {
    fn from(stored: StoredRecord) -> Self {
        let earlier_band = Band {
            lower: stored.need,
            upper: stored.roomy.max(stored.need),
            cause: match stored.rule {
                rule @ (QuorateRule::Forecast | QuorateRule::Backlog) => rule,
                _ => QuorateRule::Demand,
            },
            rise: 0,
            backlog: stored.backlog,
            spike: 0,
        };
        Self {
            at: stored.at_micros,
            sight: stored.sight,
            served_milli: stored.served_milli,
            queue_milli: stored.queue_milli,
            uncounted_jobs_milli: stored.uncounted_jobs_milli,
            ready: stored.ready,
            current: stored.current,
            demand: stored.demand,
            // Versions up to 0.8.0 did not record it, and estimated only without a queue.
            is_estimate: stored.is_estimate
                || (stored.queue_milli.is_none()
                    && stored.demand > micro(stored.served_milli.max(0))),
            forecast: stored.forecast,
            slo_utilization: stored.slo_utilization,
            band: stored.band.unwrap_or(earlier_band),
            held: match stored.held {
                Some(Held::Nodes(nodes) | Held::Peak { nodes }) => nodes,
                None => 0,
            },
            nodes: stored.nodes,
            rule: stored.rule,
        }
    }
}
