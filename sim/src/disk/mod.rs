//! A simulated disk, which decides which writes survive a crash.
//!
//! A disk syncs requests one at a time, in order. A crash loses every request that is not yet synced. Two further
//! faults can be injected:
//!
//! - A crash during a write leaves a part of that write ([`Image::tear`]).
//! - A sync reports success but leaves the write in a cache. A crash loses the cache, unless a real sync has flushed
//!   all of it first.

mod replica;
mod voter;

use std::collections::VecDeque;

use quorate_base::{Micros, Random};

pub(crate) use replica::ReplicaDisk;
pub(crate) use voter::{RaftDisk, VoterImage, VoterSynced, VoterWrite};

/// The contents of a disk, and how write requests change them.
pub(crate) trait Image {
    /// A write request.
    type Write;
    /// The completion that the process receives for a request.
    type Synced;
    /// A description of the part of a request that survived a crash.
    type Torn;

    /// Returns the completion for `write`.
    fn report(write: &Self::Write) -> Self::Synced;

    /// Applies `write` completely.
    fn write(&mut self, write: Self::Write);

    /// Applies a random part of `write`, as a crash during the write would.
    fn tear(&mut self, write: Self::Write, random: &mut Random) -> Self::Torn;
}

/// A disk with its durable contents and its queue of requests.
#[derive(Clone, Debug)]
pub(crate) struct Disk<I: Image> {
    durable: I,
    /// Writes that were reported as synced but are not durable, oldest first.
    cached: VecDeque<I::Write>,
    pending: VecDeque<Pending<I::Write>>,
    busy_until: Micros,
    /// Whether the disk was replaced by an empty one since a process last started from it.
    is_blank: bool,
}

/// The effect of a crash on a disk's unfinished requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Remains<I: Image> {
    /// How many requests were lost although they had been reported as durable.
    pub(crate) lost: usize,
    /// The requests that completed but will never be reported, oldest first.
    pub(crate) done: Vec<I::Synced>,
    /// The surviving part of the next request, if the crash interrupted it.
    pub(crate) torn: Option<I::Torn>,
}

/// A request in flight.
#[derive(Clone, Copy, Debug)]
struct Pending<W> {
    write: W,
    mode: SyncMode,
}

/// What a sync does with a write that it reports as durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SyncMode {
    /// The write becomes durable.
    Durable,
    /// The write stays in a cache, which a crash loses.
    Cached,
}

/// What a crash does to the writes in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tearing {
    /// The writes are lost completely.
    Clean,
    /// A prefix of the writes survives.
    Torn,
}

impl<I: Image> Disk<I> {
    /// Creates a disk with these contents.
    pub(crate) fn new(durable: I) -> Self {
        Self {
            durable,
            cached: VecDeque::new(),
            pending: VecDeque::new(),
            busy_until: Micros::ZERO,
            is_blank: false,
        }
    }

    /// Queues a request. Returns the time at which it will be reported as durable.
    pub(crate) fn submit(
        &mut self,
        now: Micros,
        latency: Micros,
        write: I::Write,
        mode: SyncMode,
    ) -> Micros {
        self.pending.push_back(Pending { write, mode });
        self.busy_until = self.busy_until.max(now) + latency;
        self.busy_until
    }

    /// Completes the oldest request, and returns its completion. With [`SyncMode::Cached`] it is not durable yet.
    pub(crate) fn sync(&mut self) -> Option<I::Synced> {
        let Pending { write, mode } = self.pending.pop_front()?;
        let report = I::report(&write);
        match mode {
            SyncMode::Cached => self.cached.push_back(write),
            SyncMode::Durable => self.flush().write(write),
        }
        Some(report)
    }

    /// Drops the requests in flight when the process stops. The write cache survives, because it belongs to the
    /// machine.
    pub(crate) fn lose_pending(&mut self) {
        self.pending.clear();
        self.busy_until = Micros::ZERO;
    }

    /// Crashes the machine, and returns what remains of the requests in flight.
    pub(crate) fn crash(&mut self, tearing: Tearing, random: &mut Random) -> Remains<I> {
        let lost = self.cached.len();
        let (mut done, mut torn) = (Vec::new(), None);
        // Writes reach the disk in order, so no later write can survive if a cached one is lost.
        if tearing == Tearing::Torn && lost == 0 {
            let completed = random.index(self.pending.len() + 1);
            for Pending { write, .. } in self.pending.drain(..completed) {
                done.push(I::report(&write));
                self.durable.write(write);
            }
            if let Some(Pending { write, .. }) = self.pending.pop_front() {
                torn = Some(self.durable.tear(write, random));
            }
        }
        self.cached.clear();
        self.lose_pending();
        Remains { lost, done, torn }
    }

    /// Writes out the cache, and gives direct access to the contents.
    pub(crate) fn flush(&mut self) -> &mut I {
        for cached in self.cached.drain(..) {
            self.durable.write(cached);
        }
        &mut self.durable
    }

    /// Replaces the disk with an empty one.
    pub(crate) fn replace(&mut self, empty: I) {
        *self = Self {
            is_blank: true,
            ..Self::new(empty)
        };
    }

    /// Returns whether the disk was replaced since the last call.
    pub(crate) fn take_blank(&mut self) -> bool {
        std::mem::take(&mut self.is_blank)
    }

    /// Returns whether a write was reported as synced but is not durable.
    pub(crate) fn lies(&self) -> bool {
        !self.cached.is_empty()
    }

    /// Returns how long a new write would wait for the earlier ones.
    pub(crate) fn queue(&self, now: Micros) -> Micros {
        self.busy_until.since(now)
    }

    /// Returns the durable contents.
    pub(crate) fn durable(&self) -> &I {
        &self.durable
    }
}

impl SyncMode {
    /// Draws the mode of a sync, which is `Cached` in `lying_permille` of 1,000 cases.
    pub(crate) fn draw(random: &mut Random, lying_permille: u32) -> Self {
        // A disk without this fault must not consume a random number.
        if lying_permille > 0 && random.chance(lying_permille) {
            Self::Cached
        } else {
            Self::Durable
        }
    }
}
