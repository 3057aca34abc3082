//! Links that behave like TCP connections: ordered and without gaps, but they stall and break.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use quorate_host::{File, Frame, Identity, Input, LinkId};
use quorate_raft::Message;

use super::midway::Action;
use super::nemesis::Repair;
use super::process::ProcessId;
use super::{Checked, ELECTION_TIMEOUT, Event, World};
use crate::disk::READ_FAILED;

#[derive(Default)]
pub(super) struct Network {
    links: BTreeMap<LinkId, Link>,
    /// Until when packets from one node to another are held up, and no new link between them is made.
    blocked: BTreeMap<(NodeId, NodeId), Micros>,
}

struct Link {
    ends: [ProcessId; 2],
    /// The arrival time of the last packet to each end.
    last_arrival: [Micros; 2],
    state: State,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Open,
    /// Packets in flight still arrive.
    Closed,
    /// Packets in flight are lost.
    Reset,
}

pub(super) enum Packet {
    Frame(u8, Vec<u8>),
    Snapshot(Message, Option<Vec<u8>>),
    Close,
    /// A reply that later packets have overtaken.
    #[cfg(feature = "mutants")]
    Late(Frame),
}

impl Network {
    fn blocked_until(&self, from: NodeId, to: NodeId) -> Micros {
        self.blocked.get(&(from, to)).copied().unwrap_or_default()
    }

    fn open_links(&self, is_wanted: impl Fn([ProcessId; 2]) -> bool) -> Vec<LinkId> {
        let links = self.links.iter();
        let open = links.filter(|(_, link)| link.state == State::Open && is_wanted(link.ends));
        open.map(|(id, _)| *id).collect()
    }
}

impl World {
    /// Connects the running nodes that have no link. Sometimes both dial, and get two.
    pub(super) fn dial(&mut self) {
        let running = self.servers.iter().filter_map(|it| it.process.as_ref());
        let ready = running.filter(|it| it.is_ready && it.paused_until <= self.now);
        let ready: Vec<_> = ready.map(|it| (it.pid, it.node.identity())).collect();
        for (at, a) in ready.iter().enumerate() {
            for b in &ready[..at] {
                let (network, from, to) = (&self.network, a.0.node, b.0.node);
                let blocked = network.blocked_until(from, to);
                if blocked.max(network.blocked_until(to, from)) <= self.now
                    && network.open_links(|ends| ends == [a.0, b.0]).is_empty()
                {
                    for _ in 0..=u8::from(self.random.chance(200)) {
                        self.connect(*a, *b);
                    }
                }
            }
        }
        self.after(Micros(ELECTION_TIMEOUT.0 / 2), Event::Dial);
    }

    pub(super) fn send_frame(&mut self, from: ProcessId, link: LinkId, frame: &Frame) -> Checked {
        self.oracle.sent(from, frame)?;
        let mut contents = Vec::new();
        frame.encode_into(&mut contents);
        self.transmit(from, link, Packet::Frame(frame.kind(), contents));
        Ok(())
    }

    pub(super) fn send_snapshot(
        &mut self,
        from: ProcessId,
        link: LinkId,
        index: u64,
        message: Message,
    ) {
        let file = self.server(from.node).disk.read(File::Snapshot(index));
        let contents = file.filter(|_| index > 0).map(<[u8]>::to_vec);
        let fails = std::mem::take(&mut self.server_mut(from.node).fails_next_read);
        if index > 0 && (contents.is_none() || fails) {
            let reason = if fails {
                READ_FAILED
            } else {
                "the file does not exist"
            }
            .into();
            let input = Input::SnapshotUnreadable {
                link,
                index,
                reason,
            };
            return self.input(from, input);
        }
        self.begin_action(Action::Snapshot);
        self.transmit(from, link, Packet::Snapshot(message, contents));
    }

    pub(super) fn deliver(&mut self, to: ProcessId, link: LinkId, packet: Packet) -> Checked {
        match packet {
            Packet::Close => self.input(to, Input::Disconnected(link)),
            _ if self.network.links[&link].state == State::Reset => {}
            #[cfg(feature = "mutants")]
            Packet::Late(frame) => {
                if self.network.links[&link].state == State::Open {
                    self.input(to, Input::Frame { link, frame });
                }
            }
            Packet::Frame(kind, contents) => {
                let frame = Frame::decode(kind, &contents).ok().flatten();
                let frame = frame.ok_or_else(|| format!("frame type {kind} cannot be decoded"))?;
                #[cfg(feature = "mutants")]
                if self.holds_back(to, link, &frame) {
                    return Ok(());
                }
                self.input(to, Input::Frame { link, frame });
            }
            Packet::Snapshot(message, contents) => {
                let file = File::Incoming(self.next_number());
                let input = Input::SnapshotReceived {
                    link,
                    message,
                    file: contents.as_ref().map(|_| file),
                };
                match contents {
                    Some(bytes) => {
                        if self.write_file(to, file, bytes, input).is_err() {
                            self.close_link(link);
                        }
                    }
                    None => self.input(to, input),
                }
            }
        }
        Ok(())
    }

    pub(super) fn close_link(&mut self, id: LinkId) {
        let ends = self.network.links[&id].ends;
        for end in ends {
            self.transmit(end, id, Packet::Close);
        }
        let link = self.network.links.get_mut(&id).expect("links are kept");
        if link.state == State::Open {
            link.state = State::Closed;
        }
    }

    pub(super) fn close_links(&mut self, pid: ProcessId) {
        for link in self.network.open_links(|ends| ends.contains(&pid)) {
            if self.random.chance(500) {
                self.close_link(link);
            } else {
                self.reset_link(link, ELECTION_TIMEOUT);
            }
        }
    }

    /// Closes links between running nodes, as a proxy can. Both ends notice at once, and may dial again.
    pub(super) fn break_links(&mut self, is_hit: impl Fn([NodeId; 2]) -> bool) {
        let loses_packets = self.random.chance(500);
        for link in self
            .network
            .open_links(|ends| is_hit(ends.map(|it| it.node)))
        {
            self.coverage.broken_links += 1;
            if loses_packets {
                self.reset_link(link, self.network_delay);
            } else {
                self.close_link(link);
            }
        }
    }

    /// Breaks the links between two nodes again and again.
    pub(super) fn flap(&mut self, a: NodeId, b: NodeId, until: Micros) {
        self.break_links(|ends| ends.contains(&a) && ends.contains(&b));
        if self.now < until {
            self.after(ELECTION_TIMEOUT, Event::Repair(Repair::Flap(a, b, until)));
        }
    }

    /// A machine without power closes nothing. Its peers give up their links only after a long silence.
    pub(super) fn silence_links(&mut self, node: NodeId) {
        for link in self
            .network
            .open_links(|ends| ends.iter().any(|it| it.node == node))
        {
            self.reset_link(link, ELECTION_TIMEOUT.times(20));
        }
    }

    /// Holds up the packets in one direction.
    pub(super) fn stall(&mut self, from: NodeId, to: NodeId, until: Micros) {
        let blocked = self.network.blocked.entry((from, to)).or_default();
        *blocked = until.max(*blocked);
    }

    /// Fills the send queues from one node to another, so that the first drops its messages.
    pub(super) fn congest(&mut self, from: NodeId, to: NodeId, until: Micros) {
        let joins =
            |ends: [ProcessId; 2]| [[from, to], [to, from]].contains(&ends.map(|end| end.node));
        for link in self.network.open_links(joins) {
            let ends = self.network.links[&link].ends;
            let (pid, is_congested) = (ends[usize::from(ends[1].node == from)], true);
            self.input(pid, Input::Congested { link, is_congested });
            self.at(until, Event::Repair(Repair::Decongest(pid, link)));
        }
    }

    /// Breaks the links between two nodes, and keeps them apart.
    pub(super) fn cut(&mut self, a: NodeId, b: NodeId, until: Micros) {
        self.stall(a, b, until);
        let joins = |ends: [ProcessId; 2]| [[a, b], [b, a]].contains(&ends.map(|end| end.node));
        for link in self.network.open_links(joins) {
            self.reset_link(link, ELECTION_TIMEOUT);
        }
    }

    /// Each end notices a reset in its own time, perhaps after the next link is up.
    fn reset_link(&mut self, id: LinkId, longest_delay: Micros) {
        let link = self.network.links.get_mut(&id).expect("links are kept");
        link.state = State::Reset;
        for end in link.ends {
            self.after(longest_delay, Event::Packet(end, id, Packet::Close));
        }
    }

    /// Returns a link on which everything that the process sends is lost.
    pub(super) fn dead_end(&mut self, pid: ProcessId) -> LinkId {
        let id = LinkId(self.next_number());
        let link = Link {
            ends: [pid; 2],
            last_arrival: [self.now; 2],
            state: State::Closed,
        };
        self.network.links.insert(id, link);
        id
    }

    fn connect(&mut self, a: (ProcessId, Identity), b: (ProcessId, Identity)) {
        let link = LinkId(self.next_number());
        let open = Link {
            ends: [a.0, b.0],
            last_arrival: [self.now; 2],
            state: State::Open,
        };
        self.network.links.insert(link, open);
        self.input(a.0, Input::Connected { link, peer: b.1 });
        self.input(b.0, Input::Connected { link, peer: a.1 });
    }

    fn transmit(&mut self, from: ProcessId, id: LinkId, packet: Packet) {
        let delay = self.delay(self.network_delay);
        let ends = self.network.links[&id].ends;
        let side = usize::from(ends[0] == from);
        let start = self.network.blocked_until(from.node, ends[side].node);
        let link = self.network.links.get_mut(&id).expect("links are kept");
        if link.state == State::Open {
            let at = link.last_arrival[side].max(self.now.max(start) + delay);
            link.last_arrival[side] = at;
            self.at(at, Event::Packet(ends[side], id, packet));
        }
    }
}
