//! The connection to one process: the reported versions, and the state of a transfer.
//!
//! A version vector grows with every restart, so a report has only the counters that changed lately, and their total.
//! The version of one process never falls. The receiver can therefore join all reports, and has the exact version
//! whenever its sum equals the highest total. Otherwise it has missed one, and asks for all counters.

use alloc::vec::Vec;
use core::mem;

use quorate_crdt::VersionVector;
use quorate_crdt::internal::store::Cutter;
use quorate_replica::{Replica, Signal, SyncMessage};

use super::ClusterConfig;
use super::envelope::{Packer, Part, Report, Want};
use super::stream::{Receiver, Sender};

#[derive(Debug)]
pub(super) struct Connection {
    session: u64,
    /// The join of the peer's reports. It has at least these events on its disk.
    version: VersionVector,
    /// The highest total among those reports.
    total: Option<u64>,
    /// Whether one of those reports said that the peer is ready.
    is_ready: bool,
    /// Whether the replica's link was started from this connection's version.
    is_linked: bool,
    /// Whether the peer has offered a transfer since the last commit.
    has_offered: bool,
    due: Due,
    /// The number of the last transfer that the peer has requested.
    requested: u64,
    serving: Serving,
    /// The transfer and the next fragment that were last requested from the peer.
    wanted: (u64, u64),
}

#[derive(Debug)]
struct Due {
    report: bool,
    all_counters: bool,
}

#[derive(Debug)]
enum Serving {
    Nothing,
    /// The snapshot is taken after the next commit, which pushes the local writes first.
    Requested,
    Snapshot(alloc::boxed::Box<Sender>),
}

/// This node after a commit.
pub(super) struct Own<'a> {
    pub(super) config: &'a ClusterConfig,
    pub(super) session: u64,
    pub(super) replica: &'a mut Replica,
    pub(super) settled: &'a VersionVector,
    pub(super) is_ready: bool,
    pub(super) transfers: &'a mut u64,
    /// The transfer from this peer.
    pub(super) fetching: Option<&'a Receiver>,
}

impl Connection {
    pub(super) fn new(session: u64) -> Self {
        Self {
            session,
            version: VersionVector::new(),
            total: None,
            is_ready: false,
            is_linked: false,
            has_offered: false,
            due: Due {
                report: true,
                all_counters: true,
            },
            requested: 0,
            serving: Serving::Nothing,
            wanted: (0, 0),
        }
    }

    pub(super) fn session(&self) -> u64 {
        self.session
    }

    pub(super) fn version(&self) -> Option<&VersionVector> {
        self.total.map(|_| &self.version)
    }

    pub(super) fn is_ready(&self) -> bool {
        self.is_ready
    }

    pub(super) fn is_linked(&self) -> bool {
        self.is_linked
    }

    pub(super) fn has_offered(&self) -> bool {
        self.has_offered
    }

    pub(super) fn has_work(&self) -> bool {
        matches!(&self.serving, Serving::Snapshot(sender) if sender.has_work())
    }

    pub(super) fn is_exact(&self) -> bool {
        self.total == Some(total(&self.version))
    }

    /// Frees the snapshot of a peer that has fallen silent. The link starts again with its next report.
    pub(super) fn suspend(&mut self) {
        self.serving = Serving::Nothing;
        self.is_linked = false;
        self.has_offered = false;
    }

    /// Returns the peer's version, if it is known exactly. The caller must then have started the link.
    pub(super) fn receive_report(&mut self, report: &Report) -> Option<VersionVector> {
        self.version.join(&report.counters);
        self.total = self.total.max(Some(report.total));
        self.is_ready |= report.is_ready;
        self.due.all_counters |= report.wants_all;
        // A delta can omit what the peer has acknowledged only if that is a version which the peer once had.
        let version = self.is_exact().then(|| self.version.clone())?;
        self.is_linked = true;
        Some(version)
    }

    pub(super) fn request_report(&mut self) {
        self.due.report = true;
    }

    pub(super) fn receive_offer(&mut self) {
        self.has_offered = true;
    }

    pub(super) fn receive_want(&mut self, want: Want) {
        if want.transfer > self.requested && self.is_exact() {
            self.requested = want.transfer;
            // Otherwise it continues a transfer that an earlier connection has begun.
            let is_first = want.next == 0 && want.held == 0;
            self.serving = if is_first {
                Serving::Requested
            } else {
                Serving::Nothing
            };
        } else if let Serving::Snapshot(sender) = &mut self.serving
            && want.transfer == self.requested
        {
            sender.receive(want);
        }
    }

    pub(super) fn receive_end(&mut self, fetched: u64) {
        if fetched >= self.requested {
            self.requested = fetched;
            self.serving = Serving::Nothing;
        }
    }

    /// Adds everything but the heartbeat. `serials` are those of the last heartbeats to the peer and from it.
    pub(super) fn flush(
        &mut self,
        own: &mut Own<'_>,
        outbox: Vec<SyncMessage>,
        beats: bool,
        (sent, heard): (u64, u64),
        packer: &mut Packer,
    ) {
        self.has_offered = false;
        // Before that, the replica's messages rest on what an earlier process has acknowledged.
        let mut control = if self.is_linked {
            self.pack(own.config, outbox, packer)
        } else {
            Vec::new()
        };
        let want = own.fetching.map(|stream| stream.want(heard));
        let want = want.filter(|want| {
            mem::replace(&mut self.wanted, (want.transfer, want.next)) != self.wanted || beats
        });
        // A report completes a pong, and says where a transfer must start. So they share one envelope.
        if mem::take(&mut self.due.report) || beats || want.is_some() {
            control.extend(Part::Report(self.report(own, beats)).encode());
        }
        if let Some(want) = want {
            control.extend(Part::Want(want).encode());
        }
        if beats {
            let fetched = own
                .fetching
                .map_or(*own.transfers, |stream| stream.transfer() - 1);
            let served = self.requested - u64::from(!matches!(self.serving, Serving::Nothing));
            control.extend(Part::Ended { fetched, served }.encode());
        }
        packer.add(&control);
        self.serve(own, sent, packer);
    }

    /// Packs the replica's deltas, and returns the last of each other kind of message as parts.
    fn pack(
        &mut self,
        config: &ClusterConfig,
        outbox: Vec<SyncMessage>,
        packer: &mut Packer,
    ) -> Vec<u8> {
        let [mut digest, mut probe, mut reply, mut offer] = [const { None }; 4];
        for message in outbox {
            match message {
                SyncMessage::Delta(delta) => match Part::Delta(delta).encode() {
                    part if packer.overhead() + part.len() <= config.max_message_bytes => {
                        packer.add(&part);
                    }
                    // A small write can remove any number of events.
                    _ => offer = Some(Part::Offer),
                },
                SyncMessage::Digest(hashes) => digest = Some(Part::Digest(hashes)),
                SyncMessage::Signal { signal, .. } => match signal {
                    Signal::Ping { round } => probe = Some(Part::Ping { round }),
                    Signal::Pong { round } => reply = Some(Part::Pong { round }),
                    Signal::Offer { .. } => offer = Some(Part::Offer),
                    // The receiver fetches a transfer itself.
                    Signal::Accept | Signal::Done => debug_assert!(false, "no part for {signal:?}"),
                },
                // Its version may not be durable. That of a report is.
                SyncMessage::Ack { .. } => self.due.report = true,
                // A state travels as a snapshot, and a tag store has no membership table.
                SyncMessage::Full(_)
                | SyncMessage::Partial(_)
                | SyncMessage::Readmit { .. }
                | SyncMessage::Admission { .. } => debug_assert!(false, "no part for {message:?}"),
            }
        }
        // The peer judges an offer by this node's version.
        self.due.report |= offer.is_some();
        [digest, probe, reply, offer]
            .iter()
            .flatten()
            .flat_map(Part::encode)
            .collect()
    }

    fn report(&mut self, own: &Own<'_>, beats: bool) -> Report {
        let version = own.replica.durable();
        // Once a round is enough, however many requests are on their way.
        let counters = if beats && mem::take(&mut self.due.all_counters) {
            version.clone()
        } else {
            version
                .beyond(own.settled)
                .map(|(author, _)| (author, version.get(author)))
                .collect()
        };
        Report {
            total: total(version),
            counters,
            is_ready: own.is_ready,
            wants_all: !self.is_exact(),
        }
    }

    fn serve(&mut self, own: &mut Own<'_>, serial: u64, packer: &mut Packer) {
        if matches!(self.serving, Serving::Requested) {
            *own.transfers += 1;
            let cutter = Cutter::since(own.replica.snapshot(), &self.version);
            self.serving =
                Serving::Snapshot(Sender::new(self.requested, *own.transfers, cutter).into());
        }
        if let Serving::Snapshot(sender) = &mut self.serving {
            sender.send(own.config, serial, |fragment| {
                packer.close();
                packer.add(&Part::Fragment(fragment).encode());
            });
        }
    }
}

fn total(version: &VersionVector) -> u64 {
    version
        .iter()
        .map(|(_, counter)| counter)
        .fold(0, u64::saturating_add)
}
