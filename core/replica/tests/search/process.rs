//! One member with its disk, and the rules that need no other member.

use std::cell::OnceCell;
use std::collections::VecDeque;
use std::rc::Rc;

use quorate_crdt::{Dot, VersionVector};
use quorate_replica::{Digest, ReplicaConfig, SyncMessage};
use quorate_testing::note_variant;

use crate::driver::fingerprint;
use crate::rules::{BULK, Contents, KEEPS_EVENTS, SENDS_STORED, WRITES_ALL};
use crate::subject::{Call, Content, ELEMENTS, MEMBERS, Packet, Start, Subject, Write};

/// What all members of a search have in common.
pub(crate) struct Setup {
    pub(crate) open: fn(Start<'_>) -> Box<dyn Subject>,
    pub(crate) config: ReplicaConfig,
    /// Whether a log decides who is a member, and the host prunes. Otherwise each member lists its peers, and prunes.
    pub(crate) has_log: bool,
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Input {
    Add(usize),
    Remove(usize),
    AddBulk,
    Tick,
    Prune,
    /// The oldest write in flight becomes durable.
    Write,
    Receive(Rc<Packet>),
    ReadLog(Rc<[Rc<Packet>]>),
    SetMembers([bool; 3]),
    Wait,
    Seal,
    /// A crash, which tears the write in flight, and a new start.
    Restart,
    /// A new start without the file.
    EmptyDisk,
}

pub(crate) struct Process {
    subject: Box<dyn Subject>,
    pub(crate) host: Host,
    /// A copy of what the rules ask of the subject.
    pub(crate) view: View,
    fingerprint: OnceCell<u64>,
}

#[derive(Clone)]
pub(crate) struct Host {
    at: usize,
    starts: u8,
    pub(crate) list: [bool; 3],
    file: Vec<u8>,
    /// The writes in flight, each with the version that the member had when it asked for it.
    writes: VecDeque<(Write, VersionVector)>,
    /// What a start would find in the file.
    pub(crate) disk: Contents,
    disk_digest: Option<Digest>,
    /// Every event that one of its disks has had.
    pub(crate) ever_stored: VersionVector,
}

#[derive(Clone)]
pub(crate) struct View {
    pub(crate) memory: Contents,
    pub(crate) last_own_event: Dot,
    pub(crate) tombstones: usize,
    pub(crate) believed: [Option<VersionVector>; 3],
    pub(crate) is_waiting: bool,
}

impl Process {
    pub(crate) fn new(at: usize, setup: &Setup) -> Self {
        let mut host = Host {
            at,
            starts: 0,
            list: [true; 3],
            file: Vec::new(),
            writes: VecDeque::new(),
            disk: Contents::default(),
            disk_digest: None,
            ever_stored: VersionVector::new(),
        };
        let subject = host.read_disk(setup);
        Self {
            view: View::of(&*subject),
            subject,
            host,
            fingerprint: OnceCell::new(),
        }
    }

    pub(crate) fn fingerprint(&self) -> u64 {
        *self.fingerprint.get_or_init(|| {
            let host = &self.host;
            let text = format!("{:?}", self.subject);
            let writes: Vec<_> = host.writes.iter().map(|(write, _)| &write.bytes).collect();
            fingerprint(&(text, host.starts, &host.file, writes, &host.ever_stored))
        })
    }

    pub(crate) fn is_writing(&self) -> bool {
        !self.host.writes.is_empty()
    }

    /// Returns the packets that the input makes it send.
    pub(crate) fn give(&mut self, input: &Input, setup: &Setup) -> Vec<Rc<Packet>> {
        let packets = match input {
            Input::Add(element) => self.call(Call::Add(ELEMENTS[*element])),
            Input::Remove(element) => self.call(Call::Remove(ELEMENTS[*element])),
            Input::AddBulk => (0..BULK)
                .flat_map(|number| self.call(Call::Add(&number.to_string())))
                .collect(),
            Input::Tick => self.call(Call::Tick),
            Input::Prune => self.call(Call::Prune),
            Input::Write => self.finish_write(setup),
            Input::Receive(packet) => {
                note_kind(packet);
                self.call(Call::Receive(packet))
            }
            Input::ReadLog(log) => self.call(Call::ReadLog(log)),
            Input::SetMembers(list) => {
                self.host.list = *list;
                self.call(Call::SetMembers(*list))
            }
            Input::Wait => self.call(Call::Wait),
            Input::Seal => self.call(Call::Seal),
            Input::Restart => self.restart(setup),
            Input::EmptyDisk => {
                self.host.file.clear();
                self.host.writes.clear();
                self.host.read_disk(setup);
                self.restart(setup)
            }
        };
        let view = View::of(&*self.subject);
        let kept = match input {
            Input::Restart | Input::EmptyDisk => &self.host.disk,
            _ => &self.view.memory,
        };
        if !kept.version.is_empty() {
            KEEPS_EVENTS.require(view.memory.version.covers(&kept.version));
        }
        (self.view, self.fingerprint) = (view, OnceCell::new());
        packets
    }

    fn call(&mut self, call: Call<'_>) -> Vec<Rc<Packet>> {
        let output = self.subject.call(call);
        for write in output.writes {
            let version = self.subject.store().context().clone();
            self.host.writes.push_back((write, version));
        }
        for packet in &output.packets {
            self.host.check_sent(packet);
        }
        output.packets
    }

    fn finish_write(&mut self, setup: &Setup) -> Vec<Rc<Packet>> {
        let host = &mut self.host;
        let (write, version) = host.writes.pop_front().unwrap();
        if write.replaces {
            host.file.clear();
        }
        host.file.extend(write.bytes);
        host.read_disk(setup);
        WRITES_ALL.require(host.disk.version.covers(&version));
        self.call(Call::Persisted(write.io))
    }

    fn restart(&mut self, setup: &Setup) -> Vec<Rc<Packet>> {
        let host = &mut self.host;
        // A write that lands unreported is like one that is reported, if the messages after it never arrive.
        if let Some((write, _)) = host.writes.front().filter(|(write, _)| !write.replaces) {
            host.file.extend(&write.bytes[..write.bytes.len() / 2]);
        }
        host.writes.clear();
        host.starts += 1;
        self.subject = host.open(setup);
        if let Some(length) = self.subject.truncates_to() {
            host.file.truncate(length);
        }
        Vec::new()
    }
}

impl Clone for Process {
    fn clone(&self) -> Self {
        Self {
            subject: self.subject.copy(),
            host: self.host.clone(),
            view: self.view.clone(),
            fingerprint: self.fingerprint.clone(),
        }
    }
}

impl Host {
    fn open(&self, setup: &Setup) -> Box<dyn Subject> {
        (setup.open)(Start {
            at: self.at,
            config: setup.config.clone(),
            file: &self.file,
            list: self.list,
            random: [self.starts; 8],
        })
    }

    /// Finds out what the disk has, by starting another member from it.
    fn read_disk(&mut self, setup: &Setup) -> Box<dyn Subject> {
        let subject = self.open(setup);
        self.disk = contents_of(&*subject);
        self.disk_digest = Some(Digest::of(subject.store()));
        self.ever_stored.join(&self.disk.version);
        subject
    }

    fn check_sent(&self, packet: &Packet) {
        let Content::Message { message, .. } = &packet.content else {
            return;
        };
        let version = match message {
            SyncMessage::Ack { durable, .. } => durable,
            SyncMessage::Delta(delta) => &delta.upto,
            SyncMessage::Full(full) | SyncMessage::Admission { full, .. } => &full.context,
            SyncMessage::Partial(partial) => partial.context(),
            SyncMessage::Readmit { seen, .. } => seen,
            SyncMessage::Digest(digest) => {
                return SENDS_STORED.require(self.disk_digest == Some(*digest));
            }
            SyncMessage::Signal { .. } => return,
        };
        SENDS_STORED.require(self.disk.version.covers(version));
    }
}

impl View {
    fn of(subject: &dyn Subject) -> Self {
        let store = subject.store();
        Self {
            memory: contents_of(subject),
            last_own_event: Dot::new(store.author(), store.authored()),
            tombstones: store.journal_len(),
            believed: MEMBERS.map(|peer| subject.believed_of(peer)),
            is_waiting: subject.is_waiting(),
        }
    }
}

fn contents_of(subject: &dyn Subject) -> Contents {
    let elements = subject.elements();
    let others = elements
        .iter()
        .filter(|it| !ELEMENTS.contains(&it.as_str()));
    Contents {
        version: subject.store().context().clone(),
        has_element: ELEMENTS.map(|name| elements.iter().any(|it| it == name)),
        bulk: others.count() as u64,
    }
}

fn note_kind(packet: &Packet) {
    if let Content::Message { message, .. } = &packet.content {
        note_variant(message);
        if let SyncMessage::Signal { signal, .. } = message {
            note_variant(signal);
        }
    }
}
