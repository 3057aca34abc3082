//! Authenticated TCP connections between nodes, for any protocol.
//!
//! [`connect`] dials and accepts, [`handshake`] authenticates, and [`wire`] signs each packet.

pub(crate) mod connect;
mod handshake;
pub(crate) mod wire;

use std::time::Duration;

use quorate_base::NodeId;
use quorate_host::Identity;
use tokio::task::{AbortHandle, JoinSet};
use tracing::Instrument;

pub(crate) use self::connect::Connection;
use crate::config::Secret;

/// A connection that is silent for this many intervals is dead.
pub(crate) const SILENT_INTERVALS: u32 = 8;

/// What both ends of a connection must agree on.
#[derive(Debug)]
pub(crate) struct Settings {
    /// The first bytes of a connection.
    pub(crate) protocol: [u8; 8],
    pub(crate) secrets: Vec<Secret>,
    #[cfg(feature = "tls")]
    pub(crate) tls: Option<std::sync::Arc<crate::tls::Tls>>,
    /// The unit of all timeouts and pauses.
    pub(crate) interval: Duration,
}

/// The node for which connections are made.
pub(crate) trait Endpoint: Send + Sync + 'static {
    fn settings(&self) -> &Settings;

    fn identity(&self) -> Identity;

    /// Waits until a peer should be dialed.
    fn needs(&self, _peer: NodeId) -> impl Future<Output = ()> + Send {
        async {}
    }

    /// Takes over a connection, without waiting for its end.
    fn adopt(&self, connection: Box<Connection>) -> impl Future<Output = ()> + Send;
}

/// Spawns a task in the node's span, and forgets the tasks that have ended.
pub(crate) fn spawn(
    tasks: &mut JoinSet<()>,
    task: impl Future<Output = ()> + Send + 'static,
) -> AbortHandle {
    while tasks.try_join_next().is_some() {}
    tasks.spawn(task.in_current_span())
}
