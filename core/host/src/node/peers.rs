//! Links: which peers are admitted, and the frames that go to and come from them.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::ToString;
use alloc::vec::Vec;

use quorate_base::NodeId;
use quorate_raft::roster::{DiskId, ReceiveError};
use quorate_raft::{self as raft, Body, Message, SnapshotOutcome, StepError};

use super::Node;
use crate::error::{Stop, Warning};
use crate::events::{Identity, LinkId, Output};
use crate::frame::Frame;

/// A batch is processed only when all of it has arrived, so large messages travel alone.
const BATCH_BYTES: usize = 64 << 10;
/// The most messages that wait while the roster is saved. Raft repeats those that are dropped.
const MAX_DEFERRED: usize = 1024;

#[derive(Clone, Debug, Default)]
pub(super) struct Peers {
    /// Oldest first. Two nodes that dial each other at the same time have two links.
    links: Vec<Link>,
    deferred: VecDeque<(Sender, Message)>,
    /// Whether every peer has a link with its own ID, and is admitted. Only a laboratory is like that.
    is_implicit: bool,
}

#[derive(Clone, Copy, Debug)]
struct Link {
    sender: Sender,
    batches: bool,
    is_congested: bool,
}

/// The origin of a frame.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sender {
    pub(super) link: LinkId,
    pub(super) id: NodeId,
    disk: DiskId,
}

impl Peers {
    pub(super) fn new(is_implicit: bool) -> Self {
        Self {
            is_implicit,
            ..Self::default()
        }
    }

    pub(super) fn sender(&self, link: LinkId) -> Option<Sender> {
        if self.is_implicit {
            let (id, disk) = (NodeId(link.0), DiskId(0));
            return Some(Sender { link, id, disk });
        }
        let mut senders = self.links.iter().map(|link| link.sender);
        senders.find(|sender| sender.link == link)
    }

    pub(super) fn is_connected(&self, peer: NodeId) -> bool {
        self.newest(peer).is_some()
    }

    pub(super) fn connected(&self) -> Vec<NodeId> {
        let mut peers: Vec<_> = self.links.iter().map(|link| link.sender.id).collect();
        peers.sort_unstable();
        peers.dedup();
        peers
    }

    pub(super) fn uncongested(&self) -> impl Iterator<Item = LinkId> {
        let links = self.links.iter().filter(|link| !link.is_congested);
        links.map(|link| link.sender.link)
    }

    pub(super) fn congest(&mut self, id: LinkId, is_congested: bool) {
        if let Some(link) = self.links.iter_mut().find(|link| link.sender.link == id) {
            link.is_congested = is_congested;
        }
    }

    fn newest(&self, peer: NodeId) -> Option<Link> {
        if self.is_implicit {
            return self.sender(LinkId(peer.0)).map(|sender| Link {
                sender,
                batches: false,
                is_congested: false,
            });
        }
        self.links
            .iter()
            .rfind(|link| link.sender.id == peer)
            .copied()
    }
}

impl Node {
    pub(super) fn connect(&mut self, link: LinkId, peer: Identity) {
        // This comes before the roster, or two groups that use the same node IDs would exclude each other's nodes.
        if let (Some(own), Some(other)) = (self.identity.group, peer.group)
            && own != other
        {
            return self.refuse(link, Warning::OtherGroup(peer.id));
        }
        if peer.id == self.identity.id {
            return self.refuse(link, Warning::Protocol(peer.id));
        }
        let (id, disk) = (peer.id, peer.disk);
        let sender = Sender { link, id, disk };
        if !self.admit(sender) {
            return;
        }
        if self.raft.last_index() == 0 {
            self.identity.group = self.identity.group.or(peer.group);
        }
        self.peers.links.push(Link {
            sender,
            batches: peer.batches,
            is_congested: false,
        });
        if self.roster.is_saved() {
            self.send_roster(link);
        }
        self.send_all_digests(link);
        if self.raft.leader().is_none_or(|leader| leader == id) {
            self.resend();
        }
    }

    pub(super) fn forget_link(&mut self, link: LinkId) {
        let Some(sender) = self.peers.sender(link) else {
            return;
        };
        if self.peers.is_implicit {
            return;
        }
        self.peers.links.retain(|other| other.sender.link != link);
        self.snapshot_failed(sender.id);
        self.tell(raft::Input::Unreachable { peer: sender.id });
    }

    pub(super) fn snapshot_failed(&mut self, to: NodeId) {
        let outcome = SnapshotOutcome::Failed;
        self.tell(raft::Input::SnapshotSent { to, outcome });
    }

    /// Continues after the roster was saved: sends it ahead of all later messages, and processes those that waited.
    pub(super) fn resume_links(&mut self) {
        for link in self.peers.links.clone() {
            self.send_roster(link.sender.link);
        }
        for (sender, message) in core::mem::take(&mut self.peers.deferred) {
            self.receive_message(sender, message);
        }
    }

    pub(super) fn send_messages(&mut self, hold_appends: bool) {
        let mut batches = BTreeMap::<LinkId, Vec<Message>>::new();
        let mut failures = Vec::new();
        for message in self.outbox.take(hold_appends) {
            let (peer, outcome) = (message.to, SnapshotOutcome::Failed);
            match (self.peers.newest(peer), snapshot_index(&message)) {
                (None, Some(_)) => failures.push(raft::Input::SnapshotSent { to: peer, outcome }),
                (Some(link), Some(index)) => self.outputs.push_back(Output::SendSnapshot {
                    link: link.sender.link,
                    index,
                    message,
                }),
                (Some(link), None) if !link.is_congested && link.batches => {
                    batches.entry(link.sender.link).or_default().push(message);
                }
                (Some(link), None) if !link.is_congested => self.outputs.push_back(Output::Send {
                    link: link.sender.link,
                    frame: Frame::Message(message),
                }),
                (_, None) => failures.push(raft::Input::Unreachable { peer }),
            }
        }
        for (link, messages) in batches {
            self.send_batch(link, messages);
        }
        for failure in failures {
            self.tell(failure);
        }
    }

    pub(super) fn receive_frame(&mut self, link: LinkId, frame: Frame) {
        let Some(sender) = self.peers.sender(link) else {
            return;
        };
        match frame {
            Frame::Message(message) => self.receive_plain(sender, message),
            Frame::Batch(messages) => {
                for message in messages {
                    self.receive_plain(sender, message);
                }
            }
            _ if !self.admit(sender) => {}
            Frame::Excluded(reason) => self.stop(Stop::Excluded(reason)),
            Frame::Roster(disks) => {
                for (node, disk) in disks {
                    self.roster.learn(node, disk);
                }
            }
            Frame::Digests(kind, digests) => {
                for digest in digests {
                    self.compare(kind, sender.id, digest);
                }
            }
        }
    }

    /// Steps Raft with a message. If it announces a snapshot, the file must be durable.
    pub(super) fn receive_message(&mut self, sender: Sender, message: Message) {
        let is_snapshot = snapshot_index(&message).is_some();
        if message.from != sender.id {
            return self.refuse(sender.link, Warning::Protocol(sender.id));
        }
        if !self.roster.is_saved() {
            if is_snapshot || self.peers.deferred.len() < MAX_DEFERRED {
                self.peers.deferred.push_back((sender, message));
            }
            return;
        }
        let (raft, disk) = (&mut self.raft, sender.disk);
        let result = if self.peers.is_implicit {
            let stepped = raft.step(self.now, raft::Input::Receive(message));
            stepped.map(drop).map_err(ReceiveError::Step)
        } else {
            self.roster.receive(raft, self.now, disk, message).map(drop)
        };
        let Err(error) = result else {
            return self.collect();
        };
        if self.peers.sender(sender.link).is_none() || !self.admit(sender) {
            return;
        }
        if let ReceiveError::Step(error) = error
            && !is_temporary(&error)
        {
            let warning = Warning::Rejected {
                peer: sender.id,
                error,
            };
            self.outputs.push_back(Output::Warning(warning));
        }
        // The leader would wait for an answer.
        if is_snapshot {
            self.disconnect(sender.link);
        }
    }

    /// Returns whether the roster admits a peer. If not, tells the peer why, and closes the link.
    pub(super) fn admit(&mut self, sender: Sender) -> bool {
        if self.peers.is_implicit {
            return true;
        }
        let Err(reason) = self.roster.admit(&self.raft, sender.id, sender.disk) else {
            return true;
        };
        self.send(sender.link, Frame::Excluded(reason.to_string()));
        self.refuse(sender.link, Warning::Excluded(reason));
        false
    }

    pub(super) fn refuse(&mut self, link: LinkId, warning: Warning) {
        self.outputs.push_back(Output::Warning(warning));
        self.disconnect(link);
    }

    pub(super) fn send(&mut self, link: LinkId, frame: Frame) {
        self.outputs.push_back(Output::Send { link, frame });
    }

    fn disconnect(&mut self, link: LinkId) {
        self.outputs.push_back(Output::Disconnect(link));
        self.forget_link(link);
    }

    /// Processes a message that came without a snapshot file.
    fn receive_plain(&mut self, sender: Sender, message: Message) {
        if snapshot_index(&message).is_some() {
            self.refuse(sender.link, Warning::Protocol(sender.id));
        } else {
            self.receive_message(sender, message);
        }
    }

    fn send_batch(&mut self, link: LinkId, messages: Vec<Message>) {
        let bytes: usize = messages.iter().map(approximate_bytes).sum();
        if messages.len() > 1 && bytes <= BATCH_BYTES {
            return self.send(link, Frame::Batch(messages));
        }
        for message in messages {
            self.send(link, Frame::Message(message));
        }
    }

    fn send_roster(&mut self, link: LinkId) {
        // An excluded node may be running on the wrong directory, and must stay able to return with the right one.
        if self.roster.check_self(&self.raft).is_ok() {
            self.send(link, Frame::Roster(self.roster.disks().to_vec()));
        }
    }
}

/// Returns the index of the snapshot that a message announces, if it announces one.
pub(super) fn snapshot_index(message: &Message) -> Option<u64> {
    match &message.body {
        Body::Snapshot { snapshot, .. } => Some(snapshot.position.index),
        _ => None,
    }
}

fn approximate_bytes(message: &Message) -> usize {
    const OVERHEAD: usize = 32;
    OVERHEAD
        + match &message.body {
            Body::Append { entries, .. } => {
                let sizes = entries.iter().map(|entry| OVERHEAD + entry.payload().len());
                sizes.sum()
            }
            Body::Propose { payload, .. } => payload.len(),
            _ => 0,
        }
}

/// Returns whether a healthy peer can cause this rejection, for example by forwarding a request during an election.
fn is_temporary(error: &StepError) -> bool {
    matches!(
        error,
        StepError::NoLeader
            | StepError::NotLeader { .. }
            | StepError::Removed
            | StepError::TooMuchUncommitted { .. }
            | StepError::MembershipPending { .. }
            | StepError::NotTransferable { .. }
            | StepError::NotElectable
            | StepError::LeaseHeld { .. }
    )
}
