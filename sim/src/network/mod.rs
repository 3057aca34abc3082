//! The links between nodes.
//!
//! A link has two directions, and everything can be wrong with one of them alone: that is what
//! networks do, and what protocols that were only tried on whole and cut links do not survive. A
//! message has its fate drawn when it leaves: how long it takes, whether it is lost, whether it
//! arrives twice, whether it overtakes. A cut is looked at when it leaves and when it would
//! arrive, so a partition also catches what is in flight. Lost messages stay in the picture until
//! they would have arrived.
//!
//! Every message draws the same two random words for its fate, whatever the settings are. So a
//! run with a little more loss is the same run with a few more messages lost, and not another one.

mod cuts;
mod parcel;
mod traffic;

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId, Random};

use crate::delay;
use crate::scenario::NetworkSpec;
use crate::scenario::action::LinkChange;
use crate::snapshot::{LinkState, LinkView};
use cuts::Cuts;
use traffic::Traffic;

pub(crate) use parcel::Parcel;

/// A message in flight, but for what it says.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Flight {
    pub(crate) id: u64,
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) sent: Micros,
    pub(crate) arrives: Micros,
    pub(crate) lost: bool,
}

/// A place for a message in flight.
#[derive(Clone, Debug)]
struct Slot {
    flight: Flight,
    /// `None` if the slot is free.
    parcel: Option<Parcel>,
}

/// When a message arrives, and the slot to deliver.
pub(crate) type Delivery = (Micros, u32);

/// All links, and what is on them.
#[derive(Clone, Debug)]
pub(crate) struct Network {
    /// What a link is like that was not changed.
    spec: NetworkSpec,
    /// The links that are not like that, by direction.
    changed: BTreeMap<(NodeId, NodeId), NetworkSpec>,
    cuts: Cuts,
    traffic: Traffic,
    random: Random,
    /// Messages in flight; the free slots are listed in `free`.
    slots: Vec<Slot>,
    free: Vec<u32>,
    sent: u64,
}

/// What a message has drawn: four numbers of sixteen bits.
#[derive(Clone, Copy, Debug)]
struct Fate(u64);

/// What its fate makes of a message.
#[derive(Clone, Copy, Debug)]
struct Passage {
    arrives: Micros,
    lost: bool,
}

impl Network {
    /// Whole links between the nodes from 1 to `fleet`, and to all others.
    pub(crate) fn new(spec: NetworkSpec, fleet: u32, seed: u64) -> Self {
        Self {
            spec,
            changed: BTreeMap::new(),
            cuts: Cuts::none(fleet),
            traffic: Traffic::default(),
            random: Random::new(seed),
            slots: Vec::new(),
            free: Vec::new(),
            sent: 0,
        }
    }

    /// Sends a message. It is delivered once, or a second time if it is duplicated.
    #[inline]
    pub(crate) fn send(
        &mut self,
        now: Micros,
        from: NodeId,
        to: NodeId,
        parcel: Parcel,
    ) -> (Delivery, Option<Delivery>) {
        let way = (from, to);
        let fate = Fate(self.random.next_u64());
        let first = self.launch(now, way, fate, &parcel);
        let again = fate.is_doubled(self.link(from, to)).then(|| parcel.clone());
        let first = self.store(now, way, first, parcel);
        (first, again.map(|parcel| self.send_again(now, way, parcel)))
    }

    #[cold]
    fn send_again(&mut self, now: Micros, way: (NodeId, NodeId), parcel: Parcel) -> Delivery {
        let fate = Fate(self.random.next_u64());
        let passage = self.launch(now, way, fate, &parcel);
        self.store(now, way, passage, parcel)
    }

    /// Takes a message off the net when its time has come.
    #[inline]
    pub(crate) fn take(&mut self, slot: u32) -> Option<(Flight, Parcel)> {
        let place = &mut self.slots[slot as usize];
        let parcel = place.parcel.take()?;
        self.free.push(slot);
        Some((place.flight, parcel))
    }

    /// The message in a slot.
    pub(crate) fn peek(&self, slot: u32) -> Option<(&Flight, &Parcel)> {
        self.slots[slot as usize].message()
    }

    /// Whether nothing gets from one end to the other.
    pub(crate) fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.cuts.contains(from, to)
    }

    /// Cuts one direction.
    pub(crate) fn cut(&mut self, from: NodeId, to: NodeId) {
        self.cuts.insert(from, to);
    }

    /// Cuts between the nodes that share no group, and mends what is cut between others. Links
    /// keep their settings, and clients reach all nodes.
    pub(crate) fn partition(&mut self, groups: &[Vec<NodeId>]) {
        self.cuts.partition(groups);
    }

    /// Makes both directions whole again, with the settings of the scenario.
    pub(crate) fn mend(&mut self, a: NodeId, b: NodeId) {
        for (from, to) in [(a, b), (b, a)] {
            self.cuts.remove(from, to);
            self.changed.remove(&(from, to));
        }
    }

    /// Changes one direction; what the change does not name stays as it is.
    pub(crate) fn change(&mut self, from: NodeId, to: NodeId, change: &LinkChange) {
        let changed = change.applied_to(self.link(from, to));
        if changed == self.spec {
            self.changed.remove(&(from, to));
        } else {
            self.changed.insert((from, to), changed);
        }
    }

    /// Makes every link whole again, with the settings of the scenario.
    pub(crate) fn heal(&mut self) {
        self.cuts.clear();
        self.changed.clear();
    }

    /// About how many bytes a copy takes.
    pub(crate) fn footprint(&self) -> usize {
        self.slots.len() * std::mem::size_of::<Slot>()
    }

    /// Messages in flight, in the order they were sent.
    pub(crate) fn flights(&self) -> Vec<(&Flight, &Parcel)> {
        let mut flights: Vec<_> = self.slots.iter().filter_map(Slot::message).collect();
        flights.sort_unstable_by_key(|(flight, _)| flight.id);
        flights
    }

    /// When the oldest message in flight was sent. O(messages in flight).
    pub(crate) fn oldest(&self) -> Option<Micros> {
        let flights = self.slots.iter().filter_map(Slot::message);
        flights.map(|(flight, _)| flight.sent).min()
    }

    /// Links that are not whole, by their ends.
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

    /// The settings of one direction.
    pub(crate) fn link(&self, from: NodeId, to: NodeId) -> &NetworkSpec {
        link(&self.spec, &self.changed, (from, to))
    }

    /// How long a message would wait for those before it.
    pub(crate) fn queue(&self, now: Micros, from: NodeId, to: NodeId) -> Micros {
        self.traffic.queue(now, (from, to))
    }

    /// When a message arrives, or would.
    #[inline]
    fn launch(
        &mut self,
        now: Micros,
        way: (NodeId, NodeId),
        fate: Fate,
        parcel: &Parcel,
    ) -> Passage {
        let link = link(&self.spec, &self.changed, way);
        let left = match link.bytes_per_second {
            0 => Some(now),
            rate => self.traffic.transmit(now, way, parcel.bytes(), rate),
        };
        let mut latency = self.random.span(link.latency_min, link.latency_max);
        if fate.is_late(link) {
            latency = latency + delay::exponential(&mut self.random, link.tail_mean);
        }
        let mut arrives = left.unwrap_or(now) + latency;
        if !fate.overtakes(link) {
            arrives = self.traffic.line_up(way, arrives);
        }
        Passage {
            arrives,
            lost: left.is_none() || fate.is_lost(link) || self.cuts.contains(way.0, way.1),
        }
    }

    /// Puts a message into a slot, to be taken when it arrives.
    #[inline]
    fn store(
        &mut self,
        now: Micros,
        way: (NodeId, NodeId),
        passage: Passage,
        parcel: Parcel,
    ) -> Delivery {
        let Passage { arrives, lost } = passage;
        self.sent += 1;
        let flight = Flight {
            id: self.sent,
            from: way.0,
            to: way.1,
            sent: now,
            arrives,
            lost,
        };
        let parcel = Some(parcel);
        if let Some(slot) = self.free.pop() {
            let place = &mut self.slots[slot as usize];
            place.flight = flight;
            place.parcel = parcel;
            return (arrives, slot);
        }
        self.slots.push(Slot { flight, parcel });
        let slot = u32::try_from(self.slots.len() - 1);
        (
            arrives,
            slot.expect("fewer than 2^32 messages are in flight at once"),
        )
    }
}

impl Slot {
    /// The message, if there is one.
    fn message(&self) -> Option<(&Flight, &Parcel)> {
        Some((&self.flight, self.parcel.as_ref()?))
    }
}

/// The settings of one direction, of those that were changed or of all others.
fn link<'a>(
    spec: &'a NetworkSpec,
    changed: &'a BTreeMap<(NodeId, NodeId), NetworkSpec>,
    way: (NodeId, NodeId),
) -> &'a NetworkSpec {
    if changed.is_empty() {
        return spec;
    }
    changed.get(&way).unwrap_or(spec)
}

impl Fate {
    fn is_doubled(self, link: &NetworkSpec) -> bool {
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

    /// Whether one of the numbers lies in the lower `permille` thousandths of its range: never
    /// for zero, always for a thousand.
    fn happens(self, shift: u32, permille: u32) -> bool {
        permille > 0 && ((self.0 >> shift & 0xffff) * 1_000) >> 16 < u64::from(permille)
    }
}

#[cfg(test)]
mod tests;
