//! The state that the worker publishes after each commit, so that a request can read it without waiting for the store.

use quorate_base::NodeId;
use quorate_base::monitoring::Metric;
use quorate_replica::internal::replica::Measurements;
use quorate_tag_store::{TagStatus, WriteToken};

use super::TagNode;

/// The result of [`TagNode::health`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TagHealth {
    /// Whether the node has [caught up](TagStatus::is_caught_up) since its start.
    pub is_caught_up: bool,
    /// The number of members, including this node, that are connected and have reported what they have.
    pub contact: usize,
    /// The size of the log file.
    pub log_bytes: u64,
    /// The number of [alarms](quorate_replica::Alarm) while the node has run. Their texts go to `tracing`.
    pub alarms: u64,
}

#[derive(Default)]
pub(super) struct Published {
    pub(super) tokens: Vec<WriteToken>,
    pub(super) is_caught_up: bool,
    /// The peers that `is_caught_up` takes into account. A new connection is not among them at once.
    pub(super) reporting: Vec<NodeId>,
    pub(super) log_bytes: u64,
    pub(super) alarms: u64,
    pub(super) measurements: Measurements,
    cancelled_transfer: Option<(NodeId, &'static str)>,
}

impl TagNode {
    /// Returns tokens that together stand for every read and change that this node has returned so far.
    ///
    /// [Wait](Self::wait_for) for all of them on another node, and it shows nothing older.
    pub fn read_tokens(&self) -> Vec<WriteToken> {
        self.0.published.borrow().tokens.clone()
    }

    /// Adds the node's metrics to a registry, which needs no prefix. They disappear when the node stops.
    #[cfg(feature = "prometheus")]
    pub fn register_metrics(&self, registry: &mut prometheus_client::registry::Registry) {
        let published = self.0.published.clone();
        let read = move || {
            let is_running = published.has_changed().is_ok();
            let metrics = is_running.then(|| published.borrow().measurements.metrics());
            metrics.unwrap_or_default()
        };
        registry.register_collector(Box::new(crate::prometheus::Source(read)));
    }

    /// Returns the metrics that all nodes of tags share, for `quorate-tags`.
    #[doc(hidden)]
    pub fn metrics(&self) -> Vec<Metric> {
        self.0.published.borrow().measurements.metrics()
    }

    /// Returns the node's condition after its last commit, without waiting.
    pub fn health(&self) -> TagHealth {
        let connected = self.connected();
        let published = self.0.published.borrow();
        let peers = connected
            .iter()
            .filter(|peer| published.reporting.contains(peer));
        TagHealth {
            is_caught_up: published.is_caught_up,
            contact: 1 + peers.count(),
            log_bytes: published.log_bytes,
            alarms: published.alarms,
        }
    }
}

impl Published {
    pub(super) fn set_status(&mut self, status: &TagStatus) {
        if status.is_caught_up && !self.is_caught_up {
            tracing::info!("the node has caught up with the peers that answer, if there are any");
        }
        self.is_caught_up = status.is_caught_up;
        if status.cancelled_transfer != self.cancelled_transfer
            && let Some((node, reason)) = status.cancelled_transfer
        {
            tracing::info!("cancelled a transfer from node {}: {reason}", node.0);
        }
        self.cancelled_transfer = status.cancelled_transfer;
        let reporting = status.peers.iter().filter(|peer| peer.lag.is_some());
        self.reporting = reporting.map(|peer| peer.node).collect();
    }
}
