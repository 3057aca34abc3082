//! The simulated network: a broadcast channel with a fixed latency, which loses what an offline device would receive.

use std::collections::VecDeque;

use quorate_crdt::{Answer, Update};

use crate::protocol::{Device, LATENCY_MS, Message};

/// The first byte of a sync message that carries events. See products/documents/core/FORMAT.md.
const UPDATE: u8 = 3;

/// The messages that one device sent in one step.
pub(super) struct Packet {
    id: usize,
    due_ms: u64,
    pub(super) from: Device,
    /// The devices that have been online since it was sent.
    pub(super) to: [bool; 3],
    pub(super) messages: Vec<Vec<u8>>,
    pub(super) has_update: bool,
    pub(super) is_full_state: bool,
    caption: Caption,
}

/// Says what a packet carries.
#[derive(Default)]
pub(super) struct Caption {
    pub(super) deleted: String,
    pub(super) label: String,
}

#[derive(Default)]
pub(super) struct Network {
    is_offline: [bool; 3],
    /// In the order in which they are due.
    packets: VecDeque<Packet>,
    sent: usize,
}

impl Packet {
    pub(super) fn bytes(&self) -> usize {
        self.messages.iter().map(Vec::len).sum()
    }
}

impl Network {
    pub(super) fn is_online(&self, device: Device) -> bool {
        !self.is_offline[device]
    }

    pub(super) fn set_online(&mut self, device: Device, is_online: bool) {
        self.is_offline[device] = !is_online;
        for packet in &mut self.packets {
            packet.to[device] &= is_online;
        }
    }

    /// Sends messages to the other devices. Without a caption, they are the protocol's own.
    pub(super) fn send(
        &mut self,
        now_ms: u64,
        from: Device,
        messages: Vec<Vec<u8>>,
        caption: Option<Caption>,
    ) {
        if messages.is_empty() || !self.is_online(from) {
            return;
        }
        let updates = || messages.iter().filter_map(|it| it.strip_prefix(&[UPDATE]));
        let (has_update, is_full_state) =
            (updates().next().is_some(), updates().any(is_full_state));
        let label = match (is_full_state, has_update) {
            (true, _) => "full state",
            (false, true) => "missed edits",
            (false, false) => "version",
        };
        let caption = caption.unwrap_or_else(|| Caption {
            deleted: String::new(),
            label: label.to_owned(),
        });
        self.sent += 1;
        self.packets.push_back(Packet {
            id: self.sent,
            due_ms: now_ms + u64::from(LATENCY_MS),
            from,
            to: [0, 1, 2].map(|to| to != from && self.is_online(to)),
            messages,
            has_update,
            is_full_state,
            caption,
        });
    }

    pub(super) fn next_due_ms(&self) -> Option<u64> {
        self.packets.front().map(|packet| packet.due_ms)
    }

    pub(super) fn take_due(&mut self, now_ms: u64) -> Option<Packet> {
        self.next_due_ms().filter(|due_ms| *due_ms <= now_ms)?;
        self.packets.pop_front()
    }

    pub(super) fn in_flight(&self) -> Vec<Message> {
        let mut messages = Vec::new();
        for packet in &self.packets {
            // A message between Phone and Tablet passes Laptop, so it is drawn once.
            let is_passed = |to: Device| to == 1 && packet.to[2 - packet.from];
            for to in (0..3).filter(|to| packet.to[*to] && !is_passed(*to)) {
                messages.push(Message {
                    id: 3 * packet.id + to,
                    from: packet.from,
                    to,
                    deleted: packet.caption.deleted.clone(),
                    label: packet.caption.label.clone(),
                    bytes: packet.bytes(),
                });
            }
        }
        messages
    }
}

fn is_full_state(update: &[u8]) -> bool {
    let decoded = Answer::decode(update).map(|answer| answer.update);
    matches!(
        decoded.or_else(|_| Update::decode(update)),
        Ok(Update::Full(_))
    )
}
