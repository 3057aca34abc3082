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
use crate::scenario::{DiskSpec, Scenario};
use crate::sets::SetActivity;
use crate::situation::Situations;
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
    /// Draws what disks do.
    pub(crate) disk_random: Random,
    pub(crate) observer: Observer,
    /// What broke so far: assumptions and invariants.
    pub(crate) faults: FaultLog,
    pub(crate) situations: Situations,
    pub(crate) recording: Recording,
    pub(crate) notices: Vec<Notice>,
    pub(crate) watcher: Option<Box<dyn Listener>>,
    pub(crate) election_watcher: Option<Box<dyn ElectionWatcher>>,
    /// Whether the replicas are pruning all tombstones, because of the action `prune_all`.
    pub(crate) is_pruning_forced: bool,
    /// When the sync message that a replica is taking was sent.
    pub(crate) sync_sent_at: Micros,
    /// Present in a run that was created with recording on. It is also kept up to date while such a run is replayed.
    pub(crate) set_activity: Option<SetActivity>,
}

impl Environment {
    /// Before the first event. Takes the seeds of the network and of the disks.
    pub(crate) fn new(scenario: &Arc<Scenario>, seeds: &mut Random, recording: Recording) -> Self {
        let (_, fleet) = scenario.fleet_bounds();
        Self {
            now: Micros::ZERO,
            events: 0,
            queue: Queue::default(),
            network: Network::new(scenario.network, fleet, seeds.next_u64()),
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
            scenario: Arc::clone(scenario),
        }
    }

    /// Lets something happen after a span of time.
    pub(crate) fn schedule_in(&mut self, span: Micros, event: Event) {
        self.queue.schedule(self.now + span, event);
    }

    /// Sends a message. It arrives as an event, unless it is lost on the way.
    pub(crate) fn send(&mut self, from: NodeId, to: NodeId, parcel: Parcel) {
        let (first, second) = self.network.send(self.now, from, to, parcel);
        self.expect(first);
        if let Some(second) = second {
            self.expect(second);
        }
    }

    /// A message in flight will arrive.
    #[inline]
    fn expect(&mut self, (arrives, slot): Delivery) {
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

    /// How long a sync of a disk takes, and whether it is one.
    pub(crate) fn draw_sync(&mut self, disk: &DiskSpec) -> (Micros, SyncMode) {
        let random = &mut self.disk_random;
        let latency = random.span(disk.sync_min, disk.sync_max);
        (latency, SyncMode::draw(random, disk.lying_permille))
    }

    /// Tells what happens, if it is recorded; that something broke, always.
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

    /// Whether it is worth while to put into words what happens.
    pub(crate) fn is_recorded(&self) -> bool {
        self.recording == Recording::On
    }

    /// What a node has answered to an input. Nothing if it has refused it, which is told.
    pub(crate) fn accepted<T, E: fmt::Display>(
        &mut self,
        node: NodeId,
        answer: Result<T, E>,
    ) -> Option<T> {
        if let Err(error) = &answer
            && self.is_recorded()
        {
            let text = error.to_string();
            self.notice(Some(node), NoticeKind::Refused { text });
        }
        answer.ok()
    }

    /// Something that the promises rest on has broken at a node.
    pub(crate) fn note_breach(&mut self, assumption: Assumption, node: NodeId, loss: Loss) {
        self.faults.broke(Breach {
            assumption,
            node,
            loss,
            at: self.now,
            event: self.events,
        });
    }

    /// What watches the log, and where it writes what it finds.
    pub(crate) fn consensus(&mut self) -> (&mut Consensus, &mut Ledger) {
        (&mut self.observer.consensus, &mut self.observer.ledger)
    }

    /// The same for the replicated sets.
    pub(crate) fn sets(&mut self) -> (&mut Sets, &mut Ledger) {
        (&mut self.observer.sets, &mut self.observer.ledger)
    }

    /// The same for the size of the fleet.
    pub(crate) fn scaling(&mut self) -> (&mut Scaling, &mut Ledger) {
        (&mut self.observer.scaling, &mut self.observer.ledger)
    }

    /// Passes on what the observer has found in this event.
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
