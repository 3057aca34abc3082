//! The interface between the searches and each of `Replica` and `TagReplica`.

use std::cmp::Ordering;
use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Entry, Epoch, ReplicaId, Store, VersionVector};
use quorate_replica::{ReplicaConfig, SyncMessage};

use crate::driver::fingerprint;

pub(crate) const MEMBERS: [usize; 3] = [0, 1, 2];
pub(crate) const ELEMENTS: [&str; 2] = ["a", "b"];
/// The clock stands still. With an interval of zero, every tick starts a sync round all the same.
pub(crate) const NOW: Micros = Micros::from_secs(1);

pub(crate) fn node(at: usize) -> NodeId {
    NodeId(at as u64)
}

pub(crate) fn id(at: usize) -> ReplicaId {
    ReplicaId::first(node(at))
}

/// What a start of a member is given.
pub(crate) struct Start<'a> {
    pub(crate) at: usize,
    pub(crate) config: ReplicaConfig,
    pub(crate) file: &'a [u8],
    /// The members that it lists.
    pub(crate) list: [bool; 3],
    pub(crate) random: [u8; 8],
}

/// A running member. Its `Debug` text must have all that its future depends on.
pub(crate) trait Subject: Debug {
    fn copy(&self) -> Box<dyn Subject>;
    fn store(&self) -> &Store;
    fn elements(&self) -> Vec<String>;
    /// The length of the file without its torn end, if the host must cut that off.
    fn truncates_to(&self) -> Option<usize>;
    /// The events that, according to this member, a peer has stored.
    fn believed_of(&self, peer: usize) -> Option<VersionVector>;
    fn is_waiting(&self) -> bool;
    fn call(&mut self, call: Call<'_>) -> Output;
}

/// An input of a subject. One that the subject does not have changes nothing.
pub(crate) enum Call<'a> {
    Add(&'a str),
    Remove(&'a str),
    Tick,
    /// Prunes the tombstones that all members have.
    Prune,
    Persisted(u64),
    Receive(&'a Packet),
    /// The committed entries of the membership log, of which it takes the next.
    ReadLog(&'a [Rc<Packet>]),
    SetMembers([bool; 3]),
    /// Begins to wait until the others have what it holds.
    Wait,
    Seal,
}

#[derive(Default)]
pub(crate) struct Output {
    pub(crate) packets: Vec<Rc<Packet>>,
    pub(crate) writes: Vec<Write>,
}

#[derive(Clone, Debug)]
pub(crate) struct Write {
    pub(crate) io: u64,
    pub(crate) replaces: bool,
    pub(crate) bytes: Vec<u8>,
}

/// A message to a member, or a proposal to the membership log. Packets are compared by their fingerprints.
pub(crate) struct Packet {
    fingerprint: u64,
    pub(crate) from: usize,
    pub(crate) content: Content,
    pub(crate) bytes: Vec<u8>,
}

#[derive(Debug)]
pub(crate) enum Content {
    Message { to: usize, message: SyncMessage },
    Proposal(Entry),
}

impl Packet {
    pub(crate) fn message(from: usize, to: NodeId, bytes: Vec<u8>, header: usize) -> Rc<Self> {
        let to = usize::try_from(to.0).unwrap();
        let message = SyncMessage::decode(&bytes[header..]).unwrap();
        Rc::new(Self {
            fingerprint: fingerprint(&(from, to, &bytes)),
            from,
            content: Content::Message { to, message },
            bytes,
        })
    }

    pub(crate) fn proposal(from: usize, entry: Entry) -> Rc<Self> {
        let bytes = entry.encode();
        Rc::new(Self {
            fingerprint: fingerprint(&bytes),
            from,
            content: Content::Proposal(entry),
            bytes,
        })
    }
}

/// The index of the entry at a place of the log.
pub(crate) fn index(place: usize) -> Epoch {
    Epoch(place as u64 + 1)
}

impl fmt::Display for Packet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (to, message) = match &self.content {
            Content::Proposal(entry) => return write!(f, "to the log: {entry}"),
            Content::Message { to, message } => (to, message),
        };
        write!(f, "{} to {to}: ", self.from)?;
        match message {
            SyncMessage::Ack { durable, .. } => write!(f, "acknowledgement of {durable}"),
            SyncMessage::Digest(_) => write!(f, "digest"),
            SyncMessage::Signal { signal, .. } => write!(f, "{signal:?}"),
            SyncMessage::Delta(delta) => write!(f, "delta from {} to {}", delta.since, delta.upto),
            SyncMessage::Full(full) => write!(f, "full state of {}", full.context),
            SyncMessage::Partial(partial) => write!(f, "partial state of {}", partial.context()),
            SyncMessage::Readmit { .. } => write!(f, "readmission request"),
            SyncMessage::Admission { .. } => write!(f, "admission"),
        }
    }
}

impl Hash for Packet {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.fingerprint.hash(hasher);
    }
}

impl Ord for Packet {
    fn cmp(&self, other: &Self) -> Ordering {
        self.fingerprint.cmp(&other.fingerprint)
    }
}

impl PartialOrd for Packet {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Packet {
    fn eq(&self, other: &Self) -> bool {
        self.fingerprint == other.fingerprint
    }
}

impl Eq for Packet {}
