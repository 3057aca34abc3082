//! Passes the events of a node to `tracing`.

use std::time::UNIX_EPOCH;

use quorate_base::monitoring::Event;
use tracing::{Level, field};

use crate::config::micros;

/// Emits an event with the fields that it has in JavaScript.
pub(crate) fn trace(event: &Event) {
    // A level must be a constant.
    macro_rules! at_level {
        ($level:expr) => {
            tracing::event!(
                $level,
                event = event.kind,
                source = event.source,
                severity = event.severity(),
                reason = event.reason,
                at_micros = micros(UNIX_EPOCH.elapsed().unwrap_or_default()).0,
                node = event.node,
                term = event.term,
                leader = event.leader.map(|it| it.0),
                peer = event.peer.map(|it| it.0),
                duration_micros = event.duration.map(|it| it.0),
                ago_micros = event.ago.map(|it| it.0),
                count = event.count,
                tombstones = event.tombstones,
                index = event.index,
                members = event.members.as_ref().map(field::debug),
                "{}",
                event.message
            )
        };
    }
    if event.is_warning {
        at_level!(Level::WARN);
    } else {
        at_level!(Level::INFO);
    }
}
