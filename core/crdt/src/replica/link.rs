//! The state of the link to one peer: its release, the events in flight, and the progress of a transfer.
//!
//! An acknowledgement that lacks an event does not show a loss, because the event may be in flight. A timeout does not
//! either, because latency has no bound. So the sender pings a round after the event. If the acknowledgement that
//! follows the pong still lacks the event, it is sent again.
//!
//! Nothing here is durable. A receiver validates every delta, so a wrong belief about a peer cannot corrupt it.

use alloc::sync::Arc;
use core::{fmt, mem};

use crate::VersionVector;

/// A peer runs version 0.3.0 or older if it acknowledges in this many rounds without answering a signal.
const UNANSWERED_BY_OLD: u32 = 8;
/// The same for a peer that has sent signals before, and may have been downgraded.
const UNANSWERED_BY_DOWNGRADED: u32 = 256;
/// The bounds of the retransmission timeout for such a peer, in rounds.
const TIMEOUT_MIN: u64 = 2;
const TIMEOUT_MAX: u64 = 64;
/// The number of rounds after a transfer in which its sender relays other authors' events. Those authors stop pushing
/// while they wait for their own turn, so the peer could otherwise merge none of the sender's pushes.
const RELAY_ROUNDS: u64 = 256;

static NOTHING: VersionVector = VersionVector::new();

#[derive(Clone, Debug, Default)]
pub(super) struct Link {
    state: State,
    release: Release,
    /// The peer's latest acknowledgement. It can go back, if the peer was restored from a backup.
    acked: Option<VersionVector>,
    /// The version that the peer will have if no message is lost. It covers `acked`, and is not equal to it.
    in_flight: Option<Arc<VersionVector>>,
    watch: Option<Watch>,
    /// The retransmission timeout for an old peer, in rounds.
    timeout: u64,
    /// While a signal is unanswered: the number of rounds in which the peer has acknowledged since.
    unanswered: Option<u32>,
    /// The number of events received from the peer since we last acknowledged.
    unacknowledged: u64,
    /// The last round in which a message from the peer arrived, or in which the link was created.
    heard_in: u64,
    /// Before this round, pushes include the events of other authors, which the peer may not be getting from them.
    relays_until: u64,
    this_round: Round,
}

/// How events reach the peer. A `backlog` is the number of events that the last batch left unsent.
///
/// ```text
/// Streaming ── sent_batch ──▶ Batching
///     └────────── offer ─────────┴──▶ Offered ── accept ──▶ Transferring        finish: any ──▶ Streaming
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum State {
    /// New events are pushed as they are written. In every other state, pushes stop.
    #[default]
    Streaming,
    /// Each acknowledgement is answered with a batch. The gap is too small for an offer, or the peer too old.
    Batching { backlog: u64 },
    /// A transfer of about `events` events waits until the peer chooses this sender.
    Offered { events: u64, backlog: u64 },
    /// The peer has accepted the transfer.
    Transferring { events: u64, backlog: u64 },
}

/// What the peer understands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Release {
    /// It has neither sent a signal nor ignored one for long.
    #[default]
    Unknown,
    /// It ignores signals, as versions up to 0.3.0 do.
    Old { has_signalled: bool },
    /// It understands signals and partial states.
    Current,
    /// It has negotiated envelopes. It fetches a transfer itself, and buffers pushes meanwhile, so the link never
    /// leaves [`State::Streaming`].
    Enveloped,
}

/// The result of [`Link::offer`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Offer {
    /// The offer must be sent to the peer.
    New,
    Waiting,
    /// The peer has accepted, or cannot be asked.
    Accepted,
}

/// What has happened on a link in the current round.
#[derive(Clone, Copy, Debug, Default)]
struct Round {
    sent_events: bool,
    requested_events: bool,
    received_ack: bool,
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
    pub(super) fn new(round: u64, release: Release) -> Self {
        Self {
            release,
            heard_in: round,
            ..Self::default()
        }
    }

    /// Forgets all versions, which mean nothing in another epoch.
    pub(super) fn reset(&mut self) {
        let release = match self.release {
            Release::Old { has_signalled } if has_signalled => Release::Current,
            Release::Old { .. } => Release::Unknown,
            release => release,
        };
        *self = Self::new(self.heard_in, release);
    }

    pub(super) fn acked(&self) -> Option<&VersionVector> {
        self.acked.as_ref()
    }

    /// The version that the peer has, or will have if no message is lost.
    pub(super) fn expected(&self) -> &VersionVector {
        self.in_flight
            .as_deref()
            .or(self.acked())
            .unwrap_or(&NOTHING)
    }

    pub(super) fn has_events_in_flight(&self) -> bool {
        self.in_flight.is_some()
    }

    pub(super) fn is_streaming(&self) -> bool {
        self.state == State::Streaming
    }

    pub(super) fn is_relaying(&self, round: u64) -> bool {
        round < self.relays_until
    }

    /// Returns whether the peer is known to understand signals and partial states.
    pub(super) fn is_current(&self) -> bool {
        matches!(self.release, Release::Current | Release::Enveloped)
    }

    /// Returns whether the peer is known not to understand them.
    pub(super) fn is_outdated(&self) -> bool {
        matches!(self.release, Release::Old { .. })
    }

    pub(super) fn is_enveloped(&self) -> bool {
        self.release == Release::Enveloped
    }

    /// The size of the transfer that is offered or in progress.
    pub(super) fn transfer(&self) -> Option<u64> {
        match self.state {
            State::Offered { events, .. } | State::Transferring { events, .. } => Some(events),
            State::Streaming | State::Batching { .. } => None,
        }
    }

    pub(super) fn backlog(&self) -> u64 {
        match self.state {
            State::Streaming => 0,
            State::Batching { backlog }
            | State::Offered { backlog, .. }
            | State::Transferring { backlog, .. } => backlog,
        }
    }

    /// The number of rounds since the peer's last message.
    pub(super) fn silence(&self, round: u64) -> u64 {
        round - self.heard_in
    }

    /// Returns whether to answer an acknowledgement with events. That is answered in turn, so without the limit of one
    /// a round, a busy link would never fall silent.
    pub(super) fn may_respond(&self) -> bool {
        !self.has_events_in_flight() && (!self.is_streaming() || !self.this_round.sent_events)
    }

    /// Returns whether to request events, which has the same limit.
    pub(super) fn try_request(&mut self) -> bool {
        !mem::replace(&mut self.this_round.requested_events, true)
    }

    /// Records that the peer will reach `version` if no message is lost.
    pub(super) fn expect(&mut self, version: &VersionVector) {
        if !self.expected().covers(version) {
            let acked = || Arc::new(self.acked.clone().unwrap_or_default());
            Arc::make_mut(self.in_flight.get_or_insert_with(acked)).join(version);
        }
    }

    /// Records a message that takes the peer to `version`.
    pub(super) fn sent(&mut self, version: &VersionVector) {
        self.expect(version);
        self.this_round.sent_events = true;
    }

    /// Records that a batch has left some events unsent.
    pub(super) fn sent_batch(&mut self, unsent: u64) {
        match &mut self.state {
            State::Offered { backlog, .. } | State::Transferring { backlog, .. } => {
                *backlog = unsent;
            }
            state => *state = State::Batching { backlog: unsent },
        }
    }

    /// Offers a transfer, or updates its size.
    pub(super) fn offer(&mut self, events: u64) -> Offer {
        let backlog = self.backlog();
        let (state, offer) = match self.state {
            state if self.is_outdated() => (state, Offer::Accepted),
            State::Streaming | State::Batching { .. } => {
                (State::Offered { events, backlog }, Offer::New)
            }
            State::Offered { .. } => (State::Offered { events, backlog }, Offer::Waiting),
            State::Transferring { .. } => {
                (State::Transferring { events, backlog }, Offer::Accepted)
            }
        };
        self.state = state;
        offer
    }

    pub(super) fn accept(&mut self) {
        if let State::Offered { events, backlog } = self.state {
            self.state = State::Transferring { events, backlog };
        }
    }

    /// Records that the peer has been sent everything up to `version`. Returns whether that ends a transfer.
    pub(super) fn finish(&mut self, round: u64, version: &VersionVector) -> bool {
        let ends_transfer = self.transfer().is_some();
        if ends_transfer {
            self.relays_until = round + RELAY_ROUNDS;
        }
        self.state = State::Streaming;
        self.expect(version);
        ends_transfer
    }

    pub(super) fn hear(&mut self, round: u64) {
        self.heard_in = round;
    }

    /// Counts received events, and returns whether enough have come to acknowledge them.
    pub(super) fn receive_events(&mut self, events: u64, enough: u64) -> bool {
        self.unacknowledged = self.unacknowledged.saturating_add(events);
        let is_due = self.unacknowledged >= enough;
        if is_due {
            self.unacknowledged = 0;
        }
        is_due
    }

    /// Records the peer's durable version. If that shows a loss, nothing counts as in flight any more.
    pub(super) fn acknowledge(&mut self, round: u64, durable: &VersionVector) {
        if let Some(watch) = self.watch.take_if(|watch| durable.covers(&watch.version)) {
            // It falls slowly, because this may acknowledge an earlier copy of what was resent.
            self.timeout = (2 * (round - watch.round)).max(self.timeout.saturating_sub(1));
        }
        let is_lost = self.watch.take_if(|watch| watch.is_due).is_some();
        if is_lost {
            self.timeout = 2 * self.timeout();
            self.this_round.sent_events = false;
        }
        if is_lost || durable.covers(self.expected()) {
            self.in_flight = None;
        } else {
            // A version that has gone back may only have been overtaken, so the difference counts as in flight.
            self.in_flight = self
                .in_flight
                .take()
                .or_else(|| self.acked.take().map(Arc::new));
            self.expect(durable);
        }
        self.acked.get_or_insert_default().clone_from(durable);
    }

    /// The same for an explicit acknowledgement, with which older versions reply to a signal.
    pub(super) fn receive_ack(&mut self, round: u64, durable: &VersionVector) {
        self.this_round.received_ack = true;
        self.acknowledge(round, durable);
    }

    pub(super) fn receive_signal(&mut self) {
        self.unanswered = None;
        if !self.is_current() {
            self.release = Release::Current;
        }
    }

    pub(super) fn receive_pong(&mut self, pinged_in: u64) {
        if let Some(watch) = &mut self.watch {
            // An earlier ping may have left before the events, or have overtaken them.
            watch.is_due |= pinged_in > watch.round;
        }
    }

    /// Starts a round in which this replica has nothing to send.
    pub(super) fn begin_idle_round(&mut self) {
        self.this_round = Round::default();
    }

    /// Starts a round, and returns whether to ping the peer. `is_drawn` says that this round greets it anyway.
    pub(super) fn begin_round(&mut self, round: u64, is_drawn: bool) -> bool {
        if mem::take(&mut self.this_round).received_ack {
            self.count_unanswered();
        }
        let is_late = self.watch.is_some();
        if !is_late {
            self.watch = self.in_flight.clone().map(|version| Watch {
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
        let is_reachable = is_drawn || self.silence(round) <= 1;
        let pings = is_reachable && (is_late || self.transfer().is_some() || !self.is_current());
        if pings {
            self.unanswered.get_or_insert(0);
        }
        pings
    }

    /// Infers the release of a peer that cannot state it.
    fn count_unanswered(&mut self) {
        let limit = match self.release {
            Release::Unknown => UNANSWERED_BY_OLD,
            Release::Current => UNANSWERED_BY_DOWNGRADED,
            Release::Old { .. } | Release::Enveloped => return,
        };
        self.unanswered = self.unanswered.map(|rounds| rounds + 1);
        if self.unanswered >= Some(limit) {
            self.release = Release::Old {
                has_signalled: self.is_current(),
            };
        }
    }

    fn timeout(&self) -> u64 {
        self.timeout.clamp(TIMEOUT_MIN, TIMEOUT_MAX)
    }
}

impl fmt::Display for Link {
    /// `Current Streaming, 3 in flight`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let in_flight = self
            .expected()
            .excess_over(self.acked().unwrap_or(&NOTHING));
        write!(
            f,
            "{:?} {:?}, {in_flight} in flight",
            self.release, self.state
        )
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString;

    use super::*;
    use crate::ReplicaId;

    /// Each line has steps, and the link's state after them.
    fn run(release: Release, script: &str) {
        let (mut link, mut round) = (Link::new(0, release), 0);
        for line in script.lines() {
            let (steps, state) = line.split_once("=> ").unwrap();
            for step in steps.split(',').map(str::trim) {
                let (verb, number) = step.split_once(' ').unwrap_or((step, "0"));
                let number = number.parse().unwrap();
                let version = [(ReplicaId::default(), number)].into_iter().collect();
                match verb {
                    "send" => link.sent(&version),
                    "ack" => link.receive_ack(round, &version),
                    "pong" => link.receive_pong(number),
                    "signal" => link.receive_signal(),
                    "batch" => link.sent_batch(number),
                    "offer" => _ = link.offer(number),
                    "accept" => link.accept(),
                    "finish" => _ = link.finish(round, &version),
                    "epoch" => link.reset(),
                    // The peer repeats its acknowledgement in each.
                    "rounds" => (0..number).for_each(|_| {
                        round += 1;
                        link.begin_round(round, true);
                        link.receive_ack(round, &link.acked().cloned().unwrap_or_default());
                    }),
                    _ => panic!("unknown step {step}"),
                }
            }
            assert_eq!(link.to_string(), state, "after {}", steps.trim());
        }
    }

    #[test]
    fn only_a_pong_from_a_later_round_shows_a_loss() {
        let script = "\
            send 5, ack 2, rounds 20  => Current Streaming, 3 in flight
            pong 1, ack 2             => Current Streaming, 3 in flight
            pong 2, ack 2             => Current Streaming, 0 in flight
            send 5, ack 5, ack 1      => Current Streaming, 4 in flight";
        run(Release::Current, script);
    }

    #[test]
    fn a_transfer_waits_for_its_acceptance() {
        let script = "\
            accept                    => Current Streaming, 0 in flight
            send 7, batch 90          => Current Batching { backlog: 90 }, 7 in flight
            ack 7, offer 900          => Current Offered { events: 900, backlog: 90 }, 0 in flight
            offer 950, accept         => Current Transferring { events: 950, backlog: 90 }, 0 in flight
            send 507, batch 450       => Current Transferring { events: 950, backlog: 450 }, 500 in flight
            ack 507, finish 957       => Current Streaming, 450 in flight";
        run(Release::Current, script);
    }

    #[test]
    fn a_release_is_inferred_unless_it_was_negotiated() {
        let script = "\
            rounds 8                  => Unknown Streaming, 0 in flight
            rounds 1, offer 900       => Old { has_signalled: false } Streaming, 0 in flight
            epoch                     => Unknown Streaming, 0 in flight
            signal, send 1, rounds 99 => Current Streaming, 1 in flight
            rounds 200                => Old { has_signalled: true } Streaming, 0 in flight
            epoch                     => Current Streaming, 0 in flight";
        run(Release::Unknown, script);
        run(
            Release::Enveloped,
            "signal, send 1, rounds 999 => Enveloped Streaming, 1 in flight",
        );
    }
}
