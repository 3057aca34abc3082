//! The simulated network: the links between nodes, and the messages in flight.
//!
//! Each direction of a link can fail separately, as in real networks. When a message is sent, the network draws its
//! latency and whether it is lost, duplicated or reordered. Cuts are checked both at sending and at arrival, so a
//! partition also drops messages in flight. A lost message stays visible until it would have arrived.
//!
//! Every message draws the same two random numbers, whatever the loss rate is. So raising the loss rate drops more of
//! the same messages, instead of producing an unrelated run.

mod cuts;
mod parcel;
mod traffic;

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId, Random};

use crate::delay;
use crate::scenario::action::LinkChange;
use crate::scenario::{Distances, NetworkSpec};
use crate::snapshot::{LinkState, LinkView};
use cuts::Cuts;
use traffic::Traffic;

pub(crate) use parcel::Parcel;

/// The route and timing of a message in flight, without its content.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Flight {
    pub(crate) id: u64,
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) sent: Micros,
    pub(crate) arrives: Micros,
    pub(crate) lost: bool,
}

/// Storage for one message in flight.
#[derive(Clone, Debug)]
struct Slot {
    flight: Flight,
    /// `None` if the slot is free.
    parcel: Option<Parcel>,
}

/// When a message arrives, and the slot to deliver.
pub(crate) type Delivery = (Micros, u32);

/// All links, and the messages in flight on them.
#[derive(Clone, Debug)]
pub(crate) struct Network {
    /// The default settings of a link.
    spec: NetworkSpec,
    /// The settings of the links that differ from the default, by direction.
    changed: BTreeMap<(NodeId, NodeId), NetworkSpec>,
    distances: Distances,
    cuts: Cuts,
    traffic: Traffic,
    random: Random,
    /// Messages in flight; the free slots are listed in `free`.
    slots: Vec<Slot>,
    free: Vec<u32>,
    sent: u64,
}

/// A message's random draw: four 16-bit numbers that decide duplication, loss, extra delay and reordering.
#[derive(Clone, Copy, Debug)]
struct Fate(u64);

/// When a message arrives, and whether it is lost.
#[derive(Clone, Copy, Debug)]
struct Passage {
    arrives: Micros,
    lost: bool,
}

impl Network {
    /// Creates a network without faults for the nodes `1..=fleet` and their clients.
    pub(crate) fn new(spec: NetworkSpec, fleet: u32, seed: u64) -> Self {
        Self {
            spec,
            changed: BTreeMap::new(),
            distances: Distances::default(),
            cuts: Cuts::none(fleet),
            traffic: Traffic::default(),
            random: Random::new(seed),
            slots: Vec::new(),
            free: Vec::new(),
            sent: 0,
        }
    }

    /// Adds the delays between regions to the links.
    pub(crate) fn with_distances(self, distances: Distances) -> Self {
        Self { distances, ..self }
    }

    /// Returns the delay between the regions of two nodes.
    pub(crate) fn distance(&self, from: NodeId, to: NodeId) -> Micros {
        self.distances.between(from, to)
    }

    /// Sends a message. Returns its delivery, and a second one if the message is duplicated.
    #[inline]
    pub(crate) fn send(
        &mut self,
        now: Micros,
        from: NodeId,
        to: NodeId,
        parcel: Parcel,
    ) -> (Delivery, Option<Delivery>) {
        let route = (from, to);
        let fate = Fate(self.random.next_u64());
        let passage = self.launch(now, route, fate, &parcel);
        let duplicate = fate
            .is_duplicated(self.link(from, to))
            .then(|| parcel.clone());
        let first = self.store(now, route, passage, parcel);
        (
            first,
            duplicate.map(|parcel| self.send_duplicate(now, route, parcel)),
        )
    }

    /// Sends a message that leaves after `wait`, and follows every message that is in flight on its link.
    pub(crate) fn send_last(
        &mut self,
        (now, wait): (Micros, Micros),
        route: (NodeId, NodeId),
        parcel: Parcel,
    ) -> Delivery {
        let fate = Fate(self.random.next_u64());
        let mut passage = self.launch(now, route, fate, &parcel);
        let flights = self.slots.iter().filter_map(Slot::message);
        let earlier = flights.filter(|(flight, _)| (flight.from, flight.to) == route);
        let arrivals = earlier.map(|(flight, _)| flight.arrives + Micros(1));
        passage.arrives = arrivals.fold(passage.arrives + wait, Micros::max);
        self.store(now, route, passage, parcel)
    }

    #[cold]
    fn send_duplicate(&mut self, now: Micros, route: (NodeId, NodeId), parcel: Parcel) -> Delivery {
        let fate = Fate(self.random.next_u64());
        let passage = self.launch(now, route, fate, &parcel);
        self.store(now, route, passage, parcel)
    }

    /// Removes a message from its slot for delivery.
    #[inline]
    pub(crate) fn take(&mut self, slot: u32) -> Option<(Flight, Parcel)> {
        let entry = &mut self.slots[slot as usize];
        let parcel = entry.parcel.take()?;
        self.free.push(slot);
        Some((entry.flight, parcel))
    }

    /// Returns the message in a slot.
    pub(crate) fn peek(&self, slot: u32) -> Option<(&Flight, &Parcel)> {
        self.slots[slot as usize].message()
    }

    /// Returns whether the link from `from` to `to` is cut.
    pub(crate) fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.cuts.contains(from, to)
    }

    /// Cuts one direction.
    pub(crate) fn cut(&mut self, from: NodeId, to: NodeId) {
        self.cuts.insert(from, to);
    }

    /// Cuts the direction from each of `from` to each of `to`.
    pub(crate) fn cut_between(&mut self, from: &[NodeId], to: &[NodeId]) {
        self.cuts.insert_between(from, to);
    }

    /// Ends the cuts and the changed settings that were aimed at a stopped worker. Returns whether there were any.
    pub(crate) fn end_faults_of(&mut self, worker: NodeId) -> bool {
        let count = |network: &Self| network.cuts.iter().count() + network.changed.len();
        let before = count(self);
        self.cuts.end_those_aimed_at(worker);
        self.changed
            .retain(|&(from, to), _| from != worker && to != worker);
        count(self) < before
    }

    /// Cuts the links between nodes that share no group, and restores the other links between nodes. Links keep their
    /// settings, and the links of clients are not affected.
    pub(crate) fn partition(&mut self, groups: &[Vec<NodeId>]) {
        self.cuts.partition(groups);
    }

    /// Restores both directions of a link to the scenario's settings.
    pub(crate) fn mend(&mut self, a: NodeId, b: NodeId) {
        for (from, to) in [(a, b), (b, a)] {
            self.cuts.remove(from, to);
            self.changed.remove(&(from, to));
        }
    }

    /// Changes the settings of one direction. Settings that `change` omits keep their values.
    pub(crate) fn change(&mut self, from: NodeId, to: NodeId, change: &LinkChange) {
        let changed = change.applied_to(self.link(from, to));
        if changed == self.spec {
            self.changed.remove(&(from, to));
        } else {
            self.changed.insert((from, to), changed);
        }
    }

    /// Restores every link to the scenario's settings.
    pub(crate) fn heal(&mut self) {
        self.cuts.clear();
        self.changed.clear();
    }

    /// Estimates the size of a clone, in bytes.
    pub(crate) fn footprint(&self) -> usize {
        self.slots.len() * std::mem::size_of::<Slot>()
    }

    /// Returns the messages in flight, in the order in which they were sent.
    pub(crate) fn flights(&self) -> Vec<(&Flight, &Parcel)> {
        let mut flights: Vec<_> = self.slots.iter().filter_map(Slot::message).collect();
        flights.sort_unstable_by_key(|(flight, _)| flight.id);
        flights
    }

    /// Returns the send time of the oldest message in flight. O(messages in flight).
    pub(crate) fn oldest(&self) -> Option<Micros> {
        let flights = self.slots.iter().filter_map(Slot::message);
        flights.map(|(flight, _)| flight.sent).min()
    }

    /// Returns the links that are cut or have changed settings, sorted by their ends.
    pub(crate) fn broken_links(&self) -> Vec<LinkView> {
        let mut ends: Vec<(NodeId, NodeId)> = (self.cuts.iter())
            .chain(self.changed.keys().copied())
            .map(|(a, b)| (a.min(b), a.max(b)))
            .collect();
        ends.sort_unstable();
        ends.dedup();
        let views = ends.into_iter().map(|(a, b)| LinkView {
            a,
            b,
            state: self.state_of(a, b),
        });
        views.collect()
    }

    fn state_of(&self, a: NodeId, b: NodeId) -> LinkState {
        let loss = self
            .link(a, b)
            .loss_permille
            .max(self.link(b, a).loss_permille);
        match (self.is_cut(a, b), self.is_cut(b, a)) {
            (true, true) => LinkState::Cut,
            (true, false) => LinkState::CutForth,
            (false, true) => LinkState::CutBack,
            (false, false) if loss > self.spec.loss_permille => LinkState::Lossy(loss),
            (false, false) => LinkState::Changed,
        }
    }

    /// Returns the settings of one direction.
    pub(crate) fn link(&self, from: NodeId, to: NodeId) -> &NetworkSpec {
        link(&self.spec, &self.changed, (from, to))
    }

    /// Returns how long a new message would wait for the earlier ones on its link.
    pub(crate) fn queue(&self, now: Micros, from: NodeId, to: NodeId) -> Micros {
        self.traffic.queue(now, (from, to))
    }

    /// Computes when a message arrives, and whether it is lost.
    #[inline]
    fn launch(
        &mut self,
        now: Micros,
        route: (NodeId, NodeId),
        fate: Fate,
        parcel: &Parcel,
    ) -> Passage {
        let (from, to) = route;
        let link = link(&self.spec, &self.changed, route);
        let departure = match link.bytes_per_second {
            0 => Some(now),
            rate => self.traffic.transmit(now, route, parcel.bytes(), rate),
        };
        let mut latency = self.random.span(link.latency_min, link.latency_max);
        if fate.is_late(link) {
            latency = latency + delay::exponential(&mut self.random, link.tail_mean);
        }
        let mut arrives = departure.unwrap_or(now) + latency + self.distances.between(from, to);
        if !fate.overtakes(link) {
            arrives = self.traffic.keep_order(route, arrives);
        }
        Passage {
            arrives,
            lost: departure.is_none() || fate.is_lost(link) || self.cuts.contains(from, to),
        }
    }

    /// Stores a message in a free slot until it arrives.
    #[inline]
    fn store(
        &mut self,
        now: Micros,
        route: (NodeId, NodeId),
        passage: Passage,
        parcel: Parcel,
    ) -> Delivery {
        let Passage { arrives, lost } = passage;
        let (from, to) = route;
        self.sent += 1;
        let flight = Flight {
            id: self.sent,
            from,
            to,
            sent: now,
            arrives,
            lost,
        };
        let parcel = Some(parcel);
        if let Some(slot) = self.free.pop() {
            let entry = &mut self.slots[slot as usize];
            entry.flight = flight;
            entry.parcel = parcel;
            return (arrives, slot);
        }
        self.slots.push(Slot { flight, parcel });
        let slot = u32::try_from(self.slots.len() - 1)
            .expect("fewer than 2^32 messages are in flight at once");
        (arrives, slot)
    }
}

impl Slot {
    /// Returns the message, or `None` if the slot is free.
    fn message(&self) -> Option<(&Flight, &Parcel)> {
        Some((&self.flight, self.parcel.as_ref()?))
    }
}

/// Returns the settings of one direction: its own if they were changed, and otherwise the default `spec`.
fn link<'a>(
    spec: &'a NetworkSpec,
    changed: &'a BTreeMap<(NodeId, NodeId), NetworkSpec>,
    route: (NodeId, NodeId),
) -> &'a NetworkSpec {
    if changed.is_empty() {
        return spec;
    }
    changed.get(&route).unwrap_or(spec)
}

impl Fate {
    fn is_duplicated(self, link: &NetworkSpec) -> bool {
        self.happens(0, link.duplicate_permille)
    }

    fn is_lost(self, link: &NetworkSpec) -> bool {
        self.happens(16, link.loss_permille)
    }

    fn is_late(self, link: &NetworkSpec) -> bool {
        self.happens(32, link.tail_permille)
    }

    fn overtakes(self, link: &NetworkSpec) -> bool {
        self.happens(48, link.overtake_permille)
    }

    /// Returns whether the 16-bit number at bit `shift` lies in the lowest `permille` thousandths of its range. That is
    /// never true for 0, and always true for 1,000.
    fn happens(self, shift: u32, permille: u32) -> bool {
        permille > 0 && ((self.0 >> shift & 0xffff) * 1_000) >> 16 < u64::from(permille)
    }
}

#[cfg(test)]
mod tests;
