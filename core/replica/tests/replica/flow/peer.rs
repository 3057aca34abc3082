//! What a replica may believe about one peer, given the messages between them.

use quorate_crdt::VersionVector;

/// A transfer that was offered to the peer.
#[derive(Clone, Copy, Debug)]
pub(super) struct Transfer {
    pub(super) events: u64,
    pub(super) is_accepted: bool,
}

/// A version that was in flight when a round began.
#[derive(Clone, Debug)]
pub(super) struct Probe {
    pub(super) version: VersionVector,
    pub(super) round: u64,
    /// Whether the ping of a later round was answered.
    pub(super) is_answered: bool,
}

/// The numbers that end in `_in` or `_until` are rounds.
#[derive(Clone, Debug, Default)]
pub(super) struct Peer {
    pub(super) acked: Option<VersionVector>,
    /// What it has if no message is lost.
    pub(super) expected: VersionVector,
    pub(super) probe: Option<Probe>,
    pub(super) transfer: Option<Transfer>,
    /// The events that the last batch left unsent.
    pub(super) backlog: u64,
    /// The events that it has sent since the last acknowledgement.
    pub(super) unacknowledged: u64,
    pub(super) has_signalled: bool,
    /// Whether it fetches transfers itself, as a tag store does.
    pub(super) fetches: bool,
    pub(super) heard_in: u64,
    pub(super) served_in: Option<u64>,
    pub(super) asked_in: Option<u64>,
    pub(super) relays_until: u64,
}

impl Peer {
    pub(super) fn new(round: u64) -> Self {
        Self {
            heard_in: round,
            ..Self::default()
        }
    }

    pub(super) fn has_events_in_flight(&self) -> bool {
        self.expected != self.acked.clone().unwrap_or_default()
    }

    pub(super) fn gets_pushes(&self) -> bool {
        self.transfer.is_none() && self.backlog == 0
    }

    pub(super) fn serve(&mut self, round: u64, version: &VersionVector) {
        self.expected.join(version);
        self.served_in = Some(round);
    }

    /// Returns whether the acknowledgement shows a loss. Only one that follows a pong can.
    pub(super) fn acknowledge(&mut self, durable: &VersionVector) -> bool {
        self.probe.take_if(|it| durable.covers(&it.version));
        let is_lost = self.probe.take_if(|it| it.is_answered).is_some();
        if is_lost {
            self.expected = VersionVector::new();
            self.served_in = None;
        }
        self.expected.join(durable);
        self.acked = Some(durable.clone());
        is_lost
    }

    /// Begins a round, and returns whether a ping could tell anything.
    pub(super) fn begin_round(&mut self, round: u64) -> bool {
        let is_late = self.probe.is_some();
        if !is_late && self.has_events_in_flight() {
            self.probe = Some(Probe {
                version: self.expected.clone(),
                round,
                is_answered: false,
            });
        }
        is_late || self.transfer.is_some() || !self.has_signalled
    }

    /// Versions mean nothing in another epoch.
    pub(super) fn forget_versions(&mut self) {
        *self = Self {
            has_signalled: self.has_signalled,
            fetches: self.fetches,
            ..Self::new(self.heard_in)
        };
    }
}
