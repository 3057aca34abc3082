//! The pieces of a snapshot as a reliable stream of fragments.
//!
//! The window moves when the receiver merges, so neither side buffers more than it. A fragment is lost if a much later
//! heartbeat has arrived without it. No timeout is involved, so a slow link carries each fragment once.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use quorate_base::codec::{Reader, put_bytes};
use quorate_crdt::internal::store::Cutter;

use super::ClusterConfig;
use super::envelope::{Fragment, Want};

/// The most fragments in flight.
const WINDOW: usize = u128::BITS as usize;

#[derive(Debug)]
pub(super) struct Sender {
    transfer: u64,
    snapshot: u64,
    cutter: Option<Cutter>,
    /// The index of the first fragment in the queue.
    first: u64,
    queue: VecDeque<(Vec<u8>, Delivery)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Delivery {
    Due,
    /// It has left after the heartbeat with this serial.
    Sent(u64),
    Arrived,
}

#[derive(Debug)]
pub(super) struct Receiver {
    transfer: u64,
    snapshot: Option<u64>,
    next: u64,
    /// The fragments in the window that have arrived.
    held: BTreeMap<u64, Vec<u8>>,
    /// The bytes before `next` that are not yet returned.
    unread: Vec<u8>,
}

impl Sender {
    pub(super) fn new(transfer: u64, snapshot: u64, cutter: Cutter) -> Self {
        Self {
            transfer,
            snapshot,
            cutter: Some(cutter),
            first: 0,
            queue: VecDeque::new(),
        }
    }

    pub(super) fn has_work(&self) -> bool {
        self.cutter.is_some() && self.queue.len() < WINDOW
    }

    pub(super) fn receive(&mut self, want: Want) {
        while self.first < want.next && self.queue.pop_front().is_some() {
            self.first += 1;
        }
        // The bits of an overtaken request stand for other fragments.
        if want.next != self.first {
            return;
        }
        for (bit, (_, delivery)) in self.queue.iter_mut().take(WINDOW).enumerate() {
            match *delivery {
                _ if want.held >> bit & 1 == 1 => *delivery = Delivery::Arrived,
                // The very next heartbeat may have overtaken it.
                Delivery::Sent(serial) if want.heard > serial + 1 => *delivery = Delivery::Due,
                _ => {}
            }
        }
    }

    /// Cuts more pieces if the window has room, and passes on the fragments that are due.
    pub(super) fn send(
        &mut self,
        config: &ClusterConfig,
        serial: u64,
        mut send: impl FnMut(Fragment<'_>),
    ) {
        let mut budget = if self.has_work() { config.budget(0) } else { 0 };
        let mut bytes = Vec::new();
        while let Some(piece) = self
            .cutter
            .as_mut()
            .and_then(|cutter| cutter.next(&mut budget))
        {
            put_bytes(&mut bytes, &piece.encode());
        }
        self.cutter.take_if(|cutter| cutter.is_done());
        let fragments = bytes.chunks(config.usual_message_bytes() / 4);
        self.queue
            .extend(fragments.map(|fragment| (fragment.to_vec(), Delivery::Due)));
        for (index, (bytes, delivery)) in (self.first..).zip(&mut self.queue).take(WINDOW) {
            if *delivery == Delivery::Due {
                *delivery = Delivery::Sent(serial);
                send(Fragment {
                    transfer: self.transfer,
                    snapshot: self.snapshot,
                    index,
                    bytes,
                });
            }
        }
    }
}

impl Receiver {
    pub(super) fn new(transfer: u64) -> Self {
        Self {
            transfer,
            snapshot: None,
            next: 0,
            held: BTreeMap::new(),
            unread: Vec::new(),
        }
    }

    pub(super) fn transfer(&self) -> u64 {
        self.transfer
    }

    /// Returns whether the transfer can go on.
    pub(super) fn receive(&mut self, fragment: Fragment<'_>) -> bool {
        if fragment.transfer != self.transfer {
            return true;
        }
        if fragment.index.wrapping_sub(self.next) < WINDOW as u64 {
            self.held.insert(fragment.index, fragment.bytes.to_vec());
        }
        // A sender that has forgotten the transfer can start it again. Pieces of two snapshots would lose events.
        *self.snapshot.get_or_insert(fragment.snapshot) == fragment.snapshot
    }

    pub(super) fn next_piece(&mut self) -> Option<Vec<u8>> {
        loop {
            let mut reader = Reader::new(&self.unread);
            if let Ok(piece) = reader.bytes().map(<[u8]>::to_vec) {
                self.unread.drain(..reader.offset());
                return Some(piece);
            }
            self.unread.extend(self.held.remove(&self.next)?);
            self.next += 1;
        }
    }

    pub(super) fn want(&self, heard: u64) -> Want {
        let held = self
            .held
            .keys()
            .fold(0, |bits, index| bits | 1 << (index - self.next));
        Want {
            transfer: self.transfer,
            next: self.next,
            held,
            heard,
        }
    }
}
