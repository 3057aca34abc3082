//! A host that follows the documentation of `raft::roster` and `Raft::seal`, or has one flaw.

use std::ops::Range;

use quorate_base::{Micros, NodeId, Random};
use quorate_raft::roster::{Disk, DiskId, Exclusion, Roster};
use quorate_raft::{Config, Input, Membership, Message, Raft, Record, Restored};

use super::oracle::{Oracle, Violation};

/// A duty that the host skips, as a negative control.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Flaw {
    NoRoster,
    /// Does not check the disk of the node that it takes for the leader.
    TrustsLeader,
    NoGossip,
    ForgetsRoster,
    NoSeal,
}

#[derive(Clone)]
pub(super) enum Frame {
    Message(Message),
    Disks(Vec<(NodeId, Disk)>),
}

/// What survives a crash.
pub(super) struct Storage {
    pub(super) id: DiskId,
    journal: Vec<u8>,
    last_write: Range<usize>,
    disks: Vec<(NodeId, Disk)>,
    removed: Vec<NodeId>,
}

pub(super) struct Node {
    pub(super) raft: Raft,
    pub(super) storage: Storage,
    /// Frames for one peer, or for all.
    pub(super) outbox: Vec<(Option<NodeId>, Frame)>,
    roster: Roster,
    unsynced: Vec<u8>,
    io: u64,
    flaw: Option<Flaw>,
}

impl Storage {
    pub(super) fn new(group: Membership, random: &mut Random) -> Self {
        Self {
            id: DiskId(random.next_u64()),
            journal: Record::Snapshot(Restored::fresh(group).snapshot).encode(),
            last_write: 0..1,
            disks: Vec::new(),
            removed: Vec::new(),
        }
    }

    /// Flips a bit in the last write that was synced.
    pub(super) fn damage(&mut self, random: &mut Random) {
        let at = self.last_write.start + random.index(self.last_write.len());
        self.journal[at] ^= 1 << random.below(8);
    }
}

impl Node {
    /// Returns `None` if the journal is rejected.
    pub(super) fn start(
        config: Config,
        mut storage: Storage,
        now: Micros,
        flaw: Option<Flaw>,
    ) -> Option<Self> {
        let (restored, intact) = Restored::replay(&storage.journal).ok()?;
        storage.journal.truncate(intact);
        let raft = Raft::new(config, restored, now).unwrap();
        let mut roster = Roster::new(&raft, storage.id);
        if flaw != Some(Flaw::ForgetsRoster) {
            for (node, disk) in &storage.disks {
                roster.learn(*node, *disk);
            }
        }
        for node in &storage.removed {
            roster.mark_removed(*node);
        }
        Some(Self {
            raft,
            storage,
            outbox: Vec::new(),
            roster,
            unsynced: Vec::new(),
            io: 0,
            flaw,
        })
    }

    /// Stops the node in the middle of its current write.
    pub(super) fn crash(mut self, random: &mut Random) -> Storage {
        let written = random.index(self.unsynced.len() + 1);
        self.storage.journal.extend(&self.unsynced[..written]);
        self.storage
    }

    /// Handles a new connection, and returns the disk that its messages will be checked against.
    pub(super) fn accept(
        &mut self,
        peer: NodeId,
        disk: DiskId,
    ) -> Result<Option<DiskId>, Exclusion> {
        let is_trusted = self.flaw == Some(Flaw::TrustsLeader) && self.raft.leader() == Some(peer);
        if is_trusted || self.flaw == Some(Flaw::NoRoster) {
            return Ok(None);
        }
        self.roster.admit(&self.raft, peer, disk)?;
        self.save_roster();
        self.outbox
            .push((Some(peer), Frame::Disks(self.storage.disks.clone())));
        Ok(Some(disk))
    }

    pub(super) fn receive(
        &mut self,
        now: Micros,
        disk: Option<DiskId>,
        frame: Frame,
        oracle: &mut Oracle,
    ) -> Result<(), Violation> {
        match (frame, disk) {
            (Frame::Message(message), None) => self.step(now, Input::Receive(message), oracle)?,
            (Frame::Message(message), Some(disk)) => {
                if self
                    .roster
                    .receive(&mut self.raft, now, disk, message)
                    .is_ok()
                {
                    self.carry_out(now, oracle)?;
                }
            }
            (Frame::Disks(disks), Some(_)) if self.flaw != Some(Flaw::NoGossip) => {
                for (node, disk) in disks {
                    self.roster.learn(node, disk);
                }
            }
            (Frame::Disks(_), _) => {}
        }
        self.save_roster();
        Ok(())
    }

    pub(super) fn step(
        &mut self,
        now: Micros,
        input: Input,
        oracle: &mut Oracle,
    ) -> Result<(), Violation> {
        match self.raft.step(now, input) {
            Ok(_) => self.carry_out(now, oracle),
            Err(_) => Ok(()),
        }
    }

    pub(super) fn sync(&mut self, now: Micros, oracle: &mut Oracle) -> Result<(), Violation> {
        if self.unsynced.is_empty() {
            return Ok(());
        }
        let journal = &mut self.storage.journal;
        self.storage.last_write = journal.len()..journal.len() + self.unsynced.len();
        journal.append(&mut self.unsynced);
        if self.flaw != Some(Flaw::NoSeal) {
            self.raft.seal().encode_into(journal);
        }
        self.step(now, Input::Persisted { io: self.io }, oracle)
    }

    fn carry_out(&mut self, now: Micros, oracle: &mut Oracle) -> Result<(), Violation> {
        oracle.check(&self.raft)?;
        self.roster.observe(&self.raft);
        self.save_roster();
        let mut effects = std::mem::take(self.raft.effects_mut());
        for message in effects.send {
            self.outbox
                .push((Some(message.to), Frame::Message(message)));
        }
        if let Some(write) = effects.persist {
            write
                .records()
                .for_each(|record| record.encode_into(&mut self.unsynced));
            self.io = write.io;
        }
        match effects.committed.next_back() {
            Some(index) => self.step(now, Input::Applied { index }, oracle),
            None => Ok(()),
        }
    }

    fn save_roster(&mut self) {
        if !self.roster.is_saved() {
            self.storage.disks = self.roster.disks().to_vec();
            self.storage.removed = self.roster.removed().to_vec();
            self.roster.saved();
            self.outbox
                .push((None, Frame::Disks(self.storage.disks.clone())));
        }
    }
}
