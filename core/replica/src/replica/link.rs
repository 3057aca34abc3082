//! The state of the link to one peer: the events in flight, and the progress of a transfer.
//!
//! An acknowledgement that lacks an event does not show a loss, because the event may be in flight. A timeout does not
//! either, because latency has no bound. So the sender pings a round after the event. If the acknowledgement that
//! follows the pong still lacks the event, it is sent again.
//!
//! Nothing here is durable. A receiver validates every delta, so a wrong belief about a peer cannot corrupt it.

use alloc::sync::Arc;
use core::{fmt, mem};

use quorate_crdt::VersionVector;

/// The number of rounds after a transfer in which its sender relays other authors' events. Those authors stop pushing
/// while they wait for their own turn, so the peer could otherwise merge none of the sender's pushes.
const RELAY_ROUNDS: u64 = 256;

static NOTHING: VersionVector = VersionVector::new();

#[derive(Clone, Debug, Default)]
pub(super) struct Link {
    state: State,
    mode: Mode,
    /// The peer's latest acknowledgement. It can go back, if the peer was restored from a backup.
    acked: Option<VersionVector>,
    /// The version that the peer will have if no message is lost. It covers `acked`, and is not equal to it.
    in_flight: Option<Arc<VersionVector>>,
    watch: Option<Watch>,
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
    /// Each acknowledgement is answered with a batch. The gap is too small for an offer.
    Batching { backlog: u64 },
    /// A transfer of about `events` events waits until the peer chooses this sender.
    Offered { events: u64, backlog: u64 },
    /// The peer has accepted the transfer.
    Transferring { events: u64, backlog: u64 },
}

/// How the link exchanges signals.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Mode {
    /// The peer has sent no signal yet. It is pinged, and is not assumed to receive the pushes of other replicas.
    #[default]
    New,
    /// The peer has sent a signal.
    Signalling,
    /// The peer is a tag store. It fetches a transfer itself, and buffers pushes meanwhile, so the link never
    /// leaves [`State::Streaming`].
    Enveloped,
}

/// The result of [`Link::offer`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Offer {
    /// The offer must be sent to the peer.
    New,
    Waiting,
    Accepted,
}

/// What has happened on a link in the current round.
#[derive(Clone, Copy, Debug, Default)]
struct Round {
    sent_events: bool,
    requested_events: bool,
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
    pub(super) fn new(round: u64, mode: Mode) -> Self {
        Self {
            mode,
            heard_in: round,
            ..Self::default()
        }
    }

    /// Forgets all versions, which mean nothing in another epoch.
    pub(super) fn reset(&mut self) {
        *self = Self::new(self.heard_in, self.mode);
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

    pub(super) fn has_signalled(&self) -> bool {
        self.mode != Mode::New
    }

    pub(super) fn is_enveloped(&self) -> bool {
        self.mode == Mode::Enveloped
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
    pub(super) fn acknowledge(&mut self, durable: &VersionVector) {
        self.watch.take_if(|watch| durable.covers(&watch.version));
        let is_lost = self.watch.take_if(|watch| watch.is_due).is_some();
        if is_lost {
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

    pub(super) fn receive_signal(&mut self) {
        if !self.has_signalled() {
            self.mode = Mode::Signalling;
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
        self.this_round = Round::default();
        let is_late = self.watch.is_some();
        if !is_late {
            self.watch = self.in_flight.clone().map(|version| Watch {
                version,
                round,
                is_due: false,
            });
        }
        // A peer that is down costs no more pings than greetings.
        let is_reachable = is_drawn || self.silence(round) <= 1;
        is_reachable && (is_late || self.transfer().is_some() || !self.has_signalled())
    }
}

impl fmt::Display for Link {
    /// `Signalling Streaming, 3 in flight`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let in_flight = self
            .expected()
            .excess_over(self.acked().unwrap_or(&NOTHING));
        write!(f, "{:?} {:?}, {in_flight} in flight", self.mode, self.state)
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString;

    use quorate_crdt::ReplicaId;

    use super::*;

    /// Each line has steps, and the link's state after them.
    fn run(mode: Mode, script: &str) {
        let (mut link, mut round) = (Link::new(0, mode), 0);
        for line in script.lines() {
            let (steps, state) = line.split_once("=> ").unwrap();
            for step in steps.split(',').map(str::trim) {
                let (verb, number) = step.split_once(' ').unwrap_or((step, "0"));
                let number = number.parse().unwrap();
                let version = [(ReplicaId::default(), number)].into_iter().collect();
                match verb {
                    "send" => link.sent(&version),
                    "ack" => link.acknowledge(&version),
                    "pong" => link.receive_pong(number),
                    "signal" => link.receive_signal(),
                    "batch" => link.sent_batch(number),
                    "offer" => _ = link.offer(number),
                    "accept" => link.accept(),
                    "finish" => _ = link.finish(round, &version),
                    "epoch" => link.reset(),
                    "hear" => link.hear(round),
                    // These check an answer of the link, which is 1 for yes.
                    "responds" => assert_eq!(u64::from(link.may_respond()), number, "{line}"),
                    "requests" => assert_eq!(u64::from(link.try_request()), number, "{line}"),
                    "relays" => assert_eq!(u64::from(link.is_relaying(round)), number, "{line}"),
                    "acks" => assert_eq!(u64::from(link.receive_events(2, 4)), number, "{line}"),
                    "pings" | "pings_drawn" => {
                        round += 1;
                        let pings = link.begin_round(round, verb == "pings_drawn");
                        assert_eq!(u64::from(pings), number, "{line}");
                    }
                    "idle" => link.begin_idle_round(),
                    // The peer repeats its acknowledgement in each.
                    "rounds" => (0..number).for_each(|_| {
                        round += 1;
                        link.begin_round(round, true);
                        link.acknowledge(&link.acked().cloned().unwrap_or_default());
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
            send 5, ack 2, rounds 20  => Signalling Streaming, 3 in flight
            pong 1, ack 2             => Signalling Streaming, 3 in flight
            pong 2, ack 2             => Signalling Streaming, 0 in flight
            send 5, ack 5, ack 1      => Signalling Streaming, 4 in flight";
        run(Mode::Signalling, script);
    }

    #[test]
    fn a_round_has_one_response_and_one_request_unless_events_are_lost_or_come_in_batches() {
        let script = "\
            requests 1, requests 0, idle, requests 1, rounds 1, requests 1 => Signalling Streaming, 0 in flight
            responds 1, send 5, ack 5, responds 0, rounds 1, responds 1    => Signalling Streaming, 0 in flight
            send 6, rounds 2, responds 0, send 7, pong 4, ack 5, responds 1 => Signalling Streaming, 0 in flight
            send 7, batch 9, responds 0, ack 7, responds 1   => Signalling Batching { backlog: 9 }, 0 in flight
            finish 7, relays 0, acks 0, acks 1, acks 0, acks 1             => Signalling Streaming, 0 in flight
            offer 900, finish 7, rounds 255, relays 1, rounds 1, relays 0  => Signalling Streaming, 0 in flight";
        run(Mode::Signalling, script);
    }

    #[test]
    fn a_peer_is_pinged_while_something_is_open_and_it_answers_or_is_drawn() {
        let script = "\
            pings 1, pings 0, pings_drawn 1, signal, pings_drawn 0 => Signalling Streaming, 0 in flight
            send 1, hear, pings 0, hear, pings 1, pings 0          => Signalling Streaming, 1 in flight
            ack 1, pings_drawn 0, offer 9, pings_drawn 1, finish 1 => Signalling Streaming, 0 in flight";
        run(Mode::New, script);
    }

    #[test]
    fn a_transfer_waits_for_its_acceptance() {
        let script = "\
            accept                    => Signalling Streaming, 0 in flight
            send 7, batch 90          => Signalling Batching { backlog: 90 }, 7 in flight
            ack 7, offer 900          => Signalling Offered { events: 900, backlog: 90 }, 0 in flight
            offer 950, accept         => Signalling Transferring { events: 950, backlog: 90 }, 0 in flight
            send 507, batch 450       => Signalling Transferring { events: 950, backlog: 450 }, 500 in flight
            ack 507, finish 957       => Signalling Streaming, 450 in flight";
        run(Mode::Signalling, script);
    }

    #[test]
    fn a_link_keeps_its_mode_in_a_new_epoch_and_while_its_pings_are_lost() {
        let script = "\
            rounds 300, offer 900     => New Offered { events: 900, backlog: 0 }, 0 in flight
            signal, epoch             => Signalling Streaming, 0 in flight
            send 1, rounds 300        => Signalling Streaming, 1 in flight";
        run(Mode::New, script);
        run(
            Mode::Enveloped,
            "signal, epoch => Enveloped Streaming, 0 in flight",
        );
    }
}
