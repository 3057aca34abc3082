//! The state of the link to one peer: events in flight, and loss detection.
//!
//! An acknowledgement that lacks an event does not show a loss, because the event may be in flight. A timeout does not
//! either, because latency has no bound. So the sender pings a round after the event. If the acknowledgement that
//! follows the pong still lacks the event, it is sent again.
//!
//! Nothing here is durable. A receiver validates every delta, so a wrong belief about a peer cannot corrupt it.

use alloc::sync::Arc;

use crate::VersionVector;

/// A peer runs version 0.3.0 or older if it acknowledges in this many rounds without answering a signal.
const UNANSWERED_BY_OLD: u32 = 8;
/// The same for a peer that has sent signals before, and may have been downgraded.
const UNANSWERED_BY_DOWNGRADED: u32 = 256;
/// The bounds of the retransmission timeout for such a peer, in rounds.
const TIMEOUT_MIN: u64 = 2;
const TIMEOUT_MAX: u64 = 64;

#[derive(Clone, Debug, Default)]
pub(super) struct Link {
    /// The peer's latest acknowledgement. It can go back, if the peer was restored from a backup.
    acked: Option<Arc<VersionVector>>,
    /// The version that the peer will have if no message is lost. It covers `acked`.
    expected: Arc<VersionVector>,
    watch: Option<Watch>,
    /// The retransmission timeout for a peer without signals, in rounds.
    timeout: u64,
    has_signalled: bool,
    /// While a signal is unanswered: the number of rounds in which the peer has acknowledged since.
    unanswered: Option<u32>,
    pub(super) transfer: Option<Transfer>,
    /// The number of events that the last batch left unsent.
    pub(super) backlog: u64,
    /// The number of events received from the peer since we last acknowledged.
    pub(super) unacknowledged: u64,
    /// The last round in which a message from the peer arrived, or in which the link was created.
    pub(super) heard_in: u64,
    /// Before this round, pushes include the events of other authors, which the peer may not be getting from them.
    pub(super) relays_until: u64,
    pub(super) this_round: Round,
}

/// What has happened on a link in the current round.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Round {
    pub(super) sent_events: bool,
    pub(super) requested_events: bool,
    received_ack: bool,
}

/// A bulk transfer to the peer.
#[derive(Clone, Copy, Debug)]
pub(super) struct Transfer {
    pub(super) events: u64,
    pub(super) is_accepted: bool,
}

/// A version that was in flight at the start of a round.
#[derive(Clone, Debug)]
struct Watch {
    version: Arc<VersionVector>,
    round: u64,
    /// Whether the next acknowledgement must cover it.
    is_due: bool,
}

impl Link {
    pub(super) fn new(round: u64) -> Self {
        Self {
            heard_in: round,
            ..Self::default()
        }
    }

    /// Forgets all versions, which mean nothing in another epoch.
    pub(super) fn reset(&mut self) {
        *self = Self {
            has_signalled: self.has_signalled,
            ..Self::new(self.heard_in)
        };
    }

    pub(super) fn acked(&self) -> Option<&VersionVector> {
        self.acked.as_deref()
    }

    pub(super) fn expected(&self) -> &VersionVector {
        &self.expected
    }

    /// Records that the peer will reach `version` if no message is lost.
    pub(super) fn expect(&mut self, version: &VersionVector) {
        if !self.expected.covers(version) {
            Arc::make_mut(&mut self.expected).join(version);
        }
    }

    pub(super) fn has_events_in_flight(&self) -> bool {
        match &self.acked {
            Some(acked) => !Arc::ptr_eq(acked, &self.expected),
            None => !self.expected.is_empty(),
        }
    }

    pub(super) fn is_catching_up(&self) -> bool {
        self.backlog > 0 || self.transfer.is_some()
    }

    /// Records the peer's durable version. If that shows a loss, nothing counts as in flight any more.
    pub(super) fn acknowledge(&mut self, round: u64, durable: &VersionVector) {
        let acked = match self.acked.take() {
            Some(same) if *same == *durable => same,
            _ => Arc::new(durable.clone()),
        };
        if let Some(watch) = self.watch.take_if(|watch| durable.covers(&watch.version)) {
            // It falls slowly, because this may acknowledge an earlier copy of what was resent.
            self.timeout = (2 * (round - watch.round)).max(self.timeout.saturating_sub(1));
        }
        let is_lost = self.watch.take_if(|watch| watch.is_due).is_some();
        if is_lost {
            self.timeout = 2 * self.timeout();
            self.this_round.sent_events = false;
        }
        if is_lost || durable.covers(&self.expected) {
            self.expected = Arc::clone(&acked);
        } else {
            self.expect(durable);
        }
        self.acked = Some(acked);
    }

    /// The same for an explicit acknowledgement, with which older versions reply to a signal.
    pub(super) fn receive_ack(&mut self, round: u64, durable: &VersionVector) {
        self.this_round.received_ack = true;
        self.acknowledge(round, durable);
    }

    pub(super) fn receive_signal(&mut self) {
        self.has_signalled = true;
        self.unanswered = None;
    }

    pub(super) fn receive_pong(&mut self, pinged_in: u64) {
        if let Some(watch) = &mut self.watch {
            // An earlier ping may have left before the events, or have overtaken them.
            watch.is_due |= pinged_in > watch.round;
        }
    }

    /// Returns whether the peer is known to understand signals and partial states.
    pub(super) fn is_current(&self) -> bool {
        self.has_signalled && self.unanswered < Some(UNANSWERED_BY_DOWNGRADED)
    }

    /// Returns whether the peer is known not to understand them.
    pub(super) fn is_outdated(&self) -> bool {
        !self.is_current() && self.unanswered >= Some(UNANSWERED_BY_OLD)
    }

    /// Starts a round, and returns whether to ping the peer. `is_drawn` says that this round greets it anyway.
    pub(super) fn begin_round(&mut self, round: u64, is_drawn: bool) -> bool {
        let last = core::mem::take(&mut self.this_round);
        if let Some(unanswered) = &mut self.unanswered {
            *unanswered = unanswered.saturating_add(last.received_ack.into());
        }
        let is_late = self.watch.is_some();
        if !is_late && self.has_events_in_flight() {
            let version = Arc::clone(&self.expected);
            self.watch = Some(Watch {
                version,
                round,
                is_due: false,
            });
        }
        if self.is_outdated() {
            let timeout = self.timeout();
            if let Some(watch) = &mut self.watch {
                watch.is_due |= round - watch.round >= timeout;
            }
            // All of its signals may merely have been lost.
            return is_drawn && round.is_multiple_of(UNANSWERED_BY_OLD.into());
        }
        // A peer that is down costs no more pings than greetings.
        let is_reachable = is_drawn || self.heard_in + 1 >= round;
        let pings = is_reachable && (is_late || self.transfer.is_some() || !self.has_signalled);
        if pings {
            self.unanswered.get_or_insert(0);
        }
        pings
    }

    fn timeout(&self) -> u64 {
        self.timeout.clamp(TIMEOUT_MIN, TIMEOUT_MAX)
    }
}
