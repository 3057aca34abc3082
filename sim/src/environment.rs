//! The state that nodes and clients share: time, the event queue, the network and the observer.
//!
//! A node takes its steps with the environment alone, so it does not depend on the world.

use std::fmt;
use std::sync::Arc;

use quorate_base::{Micros, NodeId, Random};

use crate::change::Listener;
use crate::clients::is_client;
use crate::disk::SyncMode;
use crate::fault_model::{Assumption, Breach, FaultLog, Loss};
use crate::network::{Delivery, Flight, Network, Parcel};
use crate::notice::{Notice, NoticeKind, Recording};
use crate::observer::{Consensus, Ledger, Observer, Scaling, Sets, Setting};
use crate::queue::{Event, Queue};
use crate::scenario::{DiskSpec, Distances, Scenario};
use crate::sets::SetActivity;
use crate::situation::Situations;
use crate::tally::Tally;
use crate::votes::{ElectionWatcher, Obstacle, RaftEvent};

/// How often the service works and is measured.
pub(crate) const SERVE_INTERVAL: Micros = Micros::from_secs(1);

/// What all nodes and clients share.
#[derive(Clone, Debug)]
pub(crate) struct Environment {
    pub(crate) scenario: Arc<Scenario>,
    pub(crate) now: Micros,
    /// How many events have happened, the present one included.
    pub(crate) events: u64,
    pub(crate) queue: Queue,
    pub(crate) network: Network,
    /// The source of randomness for all disks.
    pub(crate) disk_random: Random,
    pub(crate) observer: Observer,
    /// The assumptions and invariants that have been broken so far.
    pub(crate) faults: FaultLog,
    pub(crate) situations: Situations,
    pub(crate) recording: Recording,
    pub(crate) notices: Vec<Notice>,
    pub(crate) watcher: Option<Box<dyn Listener>>,
    pub(crate) election_watcher: Option<Box<dyn ElectionWatcher>>,
    /// Whether the replicas are pruning all tombstones, because of the action `prune_all`.
    pub(crate) is_pruning_forced: bool,
    /// The send time of the sync message that a replica is currently processing.
    pub(crate) sync_sent_at: Micros,
    /// Present in a run that was created with recording on. It is also kept up to date while such a run is replayed.
    pub(crate) set_activity: Option<SetActivity>,
    /// Present in a run whose replicated set is measured.
    pub(crate) tally: Option<Box<Tally>>,
}

impl Environment {
    /// Creates the environment at time zero. Draws the seeds of the network and of the disks from `seeds`.
    pub(crate) fn new(scenario: &Arc<Scenario>, seeds: &mut Random, recording: Recording) -> Self {
        let (_, fleet) = scenario.fleet_bounds();
        Self {
            now: Micros::ZERO,
            events: 0,
            queue: Queue::default(),
            network: Network::new(scenario.network, fleet, seeds.next_u64())
                .with_distances(Distances::of(scenario)),
            disk_random: Random::new(seeds.next_u64()),
            observer: Observer::new(Setting::of(scenario)),
            faults: FaultLog::default(),
            situations: Situations::default(),
            recording,
            notices: Vec::new(),
            watcher: None,
            election_watcher: None,
            is_pruning_forced: false,
            sync_sent_at: Micros::ZERO,
            set_activity: (recording == Recording::On).then(SetActivity::default),
            tally: None,
            scenario: Arc::clone(scenario),
        }
    }

    /// Schedules an event to happen `span` from now.
    pub(crate) fn schedule_in(&mut self, span: Micros, event: Event) {
        self.queue.schedule(self.now + span, event);
    }

    /// Sends a message. It arrives as an event, unless it is lost on the way.
    pub(crate) fn send(&mut self, from: NodeId, to: NodeId, parcel: Parcel) {
        let (first, duplicate) = self.network.send(self.now, from, to, parcel);
        self.schedule_delivery(first);
        if let Some(duplicate) = duplicate {
            self.schedule_delivery(duplicate);
        }
    }

    /// Sends a message after `wait`, behind all that are in flight on its link.
    pub(crate) fn send_last(&mut self, wait: Micros, route: (NodeId, NodeId), parcel: Parcel) {
        let delivery = self.network.send_last((self.now, wait), route, parcel);
        self.schedule_delivery(delivery);
    }

    /// Schedules the arrival of a message in flight, and reports the message to the history and the election watcher.
    #[inline]
    fn schedule_delivery(&mut self, (arrives, slot): Delivery) {
        self.queue.schedule(arrives, Event::Deliver { slot });
        if self.is_recorded() {
            self.notice_sent(slot);
        }
        if self.election_watcher.is_some() {
            self.report_sent(slot);
        }
    }

    #[cold]
    fn report_sent(&mut self, slot: u32) {
        if let Some(watcher) = &mut self.election_watcher
            && let Some((flight, Parcel::Raft(message))) = self.network.peek(slot)
        {
            let obstacle = if self.network.is_cut(flight.from, flight.to) {
                Some(Obstacle::Cut)
            } else {
                flight.lost.then_some(Obstacle::Lost)
            };
            watcher.observe(self.now, RaftEvent::Sent { message, obstacle });
        }
    }

    /// Reports an event to the watcher of elections, if there is one.
    #[inline]
    pub(crate) fn report(&mut self, event: RaftEvent<'_>) {
        if let Some(watcher) = &mut self.election_watcher {
            watcher.observe(self.now, event);
        }
    }

    /// Reports that a message has reached its destination and is not processed.
    pub(crate) fn report_blocked(&mut self, parcel: &Parcel, obstacle: Obstacle) {
        if let Parcel::Raft(message) = parcel {
            self.report(RaftEvent::Blocked { message, obstacle });
        }
    }

    /// Records a notice for the message in `slot`, unless a client sends or receives it.
    fn notice_sent(&mut self, slot: u32) {
        let between_nodes =
            |(flight, _): &(&Flight, &Parcel)| !is_client(flight.from) && !is_client(flight.to);
        if let Some((flight, parcel)) = self.network.peek(slot).filter(between_nodes) {
            let kind = NoticeKind::Sent {
                to: flight.to,
                arrives: flight.arrives,
                kind: parcel.kind(),
                term: parcel.term(),
                lost: flight.lost,
            };
            self.notice(Some(flight.from), kind);
        }
    }

    /// Draws how long a disk sync takes, and whether the disk really performs it.
    pub(crate) fn draw_sync(&mut self, disk: &DiskSpec) -> (Micros, SyncMode) {
        let random = &mut self.disk_random;
        let latency = random.span(disk.sync_min, disk.sync_max);
        (latency, SyncMode::draw(random, disk.lying_permille))
    }

    /// Records a notice if recording is on. Violations are always recorded.
    pub(crate) fn notice(&mut self, node: Option<NodeId>, kind: NoticeKind) {
        if self.is_recorded() || matches!(kind, NoticeKind::Violated { .. }) {
            self.notices.push(Notice {
                at: self.now,
                event: self.events,
                node,
                kind,
            });
        }
    }

    /// Returns whether notices are kept. If not, callers can skip formatting their text.
    pub(crate) fn is_recorded(&self) -> bool {
        self.recording == Recording::On
    }

    /// Unwraps a node's result for an input. If the node refused the input, records a notice and returns `None`.
    pub(crate) fn accepted<T, E: fmt::Display>(
        &mut self,
        node: NodeId,
        result: Result<T, E>,
    ) -> Option<T> {
        if let Err(error) = &result
            && self.is_recorded()
        {
            let text = error.to_string();
            self.notice(Some(node), NoticeKind::Refused { text });
        }
        result.ok()
    }

    /// Records that an assumption of the fault model was broken at `node`.
    pub(crate) fn record_breach(&mut self, assumption: Assumption, node: NodeId, loss: Loss) {
        self.faults.broke(Breach {
            assumption,
            node,
            loss,
            at: self.now,
            event: self.events,
        });
    }

    /// Returns the checker of Raft, and the ledger in which it records its findings.
    pub(crate) fn consensus(&mut self) -> (&mut Consensus, &mut Ledger) {
        (&mut self.observer.consensus, &mut self.observer.ledger)
    }

    /// Returns the checker of the replicated sets, and the ledger.
    pub(crate) fn sets(&mut self) -> (&mut Sets, &mut Ledger) {
        (&mut self.observer.sets, &mut self.observer.ledger)
    }

    /// Returns the checker of scaling, and the ledger.
    pub(crate) fn scaling(&mut self) -> (&mut Scaling, &mut Ledger) {
        (&mut self.observer.scaling, &mut self.observer.ledger)
    }

    /// Copies the violations that the observer found in this event to the fault log and the notices.
    #[inline]
    pub(crate) fn report_violations(&mut self) {
        if !self.observer.has_fresh() {
            return;
        }
        for violation in self.observer.take_fresh() {
            let witness = violation.to_string();
            self.faults
                .violated(violation.invariant, &witness, self.events);
            let invariant = violation.invariant.name();
            self.notice(None, NoticeKind::Violated { invariant, witness });
        }
    }
}
