//! Connections to the server, the channel between the tabs of a device, and a lossy link between two devices.

use std::collections::VecDeque;

use quorate::Random;
use quorate::crdt::sync::LinkId;

/// The first bytes of a sync request, of a full state to reconcile with, and of the pieces of a long message.
pub(super) const HELLO: u8 = 1;
pub(super) const ALL: u8 = 5;
pub(super) const CHUNK: u8 = 7;
pub(super) const LAST_CHUNK: u8 = 8;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Medium {
    /// Reliable and ordered, until it breaks.
    Socket,
    /// Between the tabs of this device.
    Tabs(usize),
    Lossy,
}

/// What one member sends, all others receive.
pub(super) struct Channel {
    pub(super) medium: Medium,
    pub(super) members: Vec<Member>,
    pub(super) is_stalled: bool,
}

pub(super) struct Member {
    pub(super) process: usize,
    pub(super) link: LinkId,
    pub(super) inbox: VecDeque<Vec<u8>>,
    /// Whether nothing reaches it, while its own messages still arrive.
    pub(super) is_deaf: bool,
    /// The revision that the process waits to have confirmed.
    pub(super) awaited: Option<u64>,
    /// The first session that was on the other side. A confirmation may be from it, even after it has ended.
    pub(super) witness: Option<usize>,
}

impl Channel {
    pub(super) fn new(medium: Medium) -> Self {
        Self {
            medium,
            members: Vec::new(),
            is_stalled: false,
        }
    }

    /// Whether the transport takes another message from a member.
    pub(super) fn has_room(&self, sender: usize) -> bool {
        let mut others = self
            .members
            .iter()
            .filter(|member| member.process != sender);
        self.medium != Medium::Socket || others.all(|member| member.inbox.len() < 4)
    }

    pub(super) fn send(&mut self, sender: usize, message: &[u8]) {
        for member in self
            .members
            .iter_mut()
            .filter(|member| member.process != sender)
        {
            if !(member.is_deaf && self.medium == Medium::Lossy) {
                member.inbox.push_back(message.to_vec());
            }
        }
    }

    /// Loses, repeats or reorders a message, if the medium can.
    pub(super) fn disturb(&mut self, random: &mut Random) {
        if self.medium != Medium::Lossy || self.members.is_empty() {
            return;
        }
        let member = random.index(self.members.len());
        let inbox = &mut self.members[member].inbox;
        let Some(message) = inbox.remove(random.index(inbox.len().max(1))) else {
            return;
        };
        for _ in 0..[0, 0, 1, 2][random.index(4)] {
            inbox.insert(random.index(inbox.len() + 1), message.clone());
        }
    }
}
