//! Links, and the frames that go to and come from them.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use quorate_base::{Micros, NodeId};
use quorate_raft::roster::{Disk, DiskId, Exclusion, ReceiveError};
use quorate_raft::{self as raft, Body, EntryKind, Message, SnapshotOutcome, StepError};

use super::Node;
use super::clock::PeerClock;
use super::commands::CALL_BYTES;
use super::pieces::{Pieces, approximate_bytes};
use crate::announcement::{Announcement, Profile};
use crate::error::Warning;
use crate::events::{Identity, LinkId, Output};
use crate::frame::Frame;

/// A batch is processed only when all of it has arrived, so large messages travel alone.
const BATCH_BYTES: usize = 64 << 10;
/// The most messages that wait while the roster is saved. Raft repeats those that are dropped.
const MAX_DEFERRED: usize = 1024;
/// The least time between two equal warnings about a refused link.
const REFUSAL_INTERVAL: Micros = Micros::from_secs(60);

#[derive(Clone, Debug, Default)]
pub(super) struct Peers {
    /// Oldest first. Two nodes that dial each other at the same time have two links.
    pub(super) links: Vec<Link>,
    /// The links of excluded peers, until their first frame shows whether they belong to another group.
    pub(super) excluded: Vec<(LinkId, NodeId, Exclusion)>,
    deferred: VecDeque<(Sender, Message)>,
    /// The recent warnings about refused links, with their times.
    refusals: Vec<(Warning, Micros)>,
    /// The index of a committed entry that the leader lacks. The node stops in its next turn.
    pub(super) contradicted: Option<u64>,
    /// Whether every peer has a link with its own ID, and is admitted. Only a laboratory is like that.
    is_implicit: bool,
}

#[derive(Clone, Debug)]
pub(super) struct Link {
    pub(super) sender: Sender,
    /// The peer's hash of the initial voters.
    pub(super) founders: Option<u64>,
    is_congested: bool,
    /// The last announcement in each direction.
    pub(super) announced: Option<Announcement>,
    pub(super) told: Announcement,
    pub(super) clock: PeerClock,
    pub(super) is_trusted: bool,
    /// What the peer has sent, until it is trusted.
    pub(super) disks: Vec<(NodeId, Disk)>,
    pub(super) profiles: Vec<Profile>,
    pieces: Pieces,
}

impl Link {
    pub(super) fn new(link: LinkId, peer: Identity, told: Announcement) -> Self {
        Self {
            sender: Sender {
                link,
                id: peer.id,
                disk: peer.disk,
            },
            founders: peer.group,
            is_congested: false,
            announced: None,
            told,
            clock: PeerClock::default(),
            is_trusted: false,
            disks: Vec::new(),
            profiles: Vec::new(),
            pieces: Pieces::new(),
        }
    }

    pub(super) fn group(&self) -> Option<u64> {
        self.announced?.group
    }

    fn accepts(&self, message: &Message) -> bool {
        let is_backlogged = self.announced.is_some_and(|it| it.is_backlogged);
        match message.body {
            Body::Snapshot { .. } => !is_backlogged,
            Body::Append { .. } => !is_backlogged && !self.is_congested,
            _ => !self.is_congested,
        }
    }
}

/// The origin of a frame.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sender {
    pub(super) link: LinkId,
    pub(super) id: NodeId,
    pub(super) disk: DiskId,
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
        if let Some(link) = self.link_mut(id) {
            link.is_congested = is_congested;
        }
    }

    pub(super) fn link(&self, id: LinkId) -> Option<&Link> {
        self.links.iter().find(|link| link.sender.link == id)
    }

    pub(super) fn link_mut(&mut self, id: LinkId) -> Option<&mut Link> {
        self.links.iter_mut().find(|link| link.sender.link == id)
    }

    /// Returns the newest link on which a peer has announced itself. The announcement on a newer link may still be in
    /// flight.
    pub(super) fn heard(&self, peer: NodeId) -> Option<&Link> {
        self.links
            .iter()
            .rfind(|link| link.sender.id == peer && link.announced.is_some())
    }

    fn newest(&self, peer: NodeId) -> Option<&Link> {
        self.links.iter().rfind(|link| link.sender.id == peer)
    }

    pub(super) fn announced(&self, peer: NodeId) -> Option<Announcement> {
        self.newest(peer)?.announced
    }

    /// Returns whether a large message is on its way to or from a peer.
    pub(super) fn is_transferring(&self) -> bool {
        self.links.iter().any(|link| link.pieces.is_busy())
    }
}

impl Node {
    /// Processes a close that this node has not asked for. Only such a close can mean that the peer has died.
    pub(super) fn lose_link(&mut self, link: LinkId) {
        let sender = self.peers.sender(link);
        self.dismiss(link, None);
        self.remember_agreed_time();
        self.forget_link(link);
        // A peer that has another link is alive. If it is not, that link closes too.
        if let Some(Sender { id: peer, .. }) = sender.filter(|it| !self.peers.is_connected(it.id)) {
            let leader = self.raft.leader();
            self.tell(raft::Input::Disconnected { peer });
            if self.raft.leader() != leader {
                self.commands.await_leader();
            }
            if leader == Some(peer) {
                self.monitor
                    .note_cause(raft::RoleChangeReason::LeaderDisconnected);
            }
        }
    }

    fn forget_link(&mut self, link: LinkId) {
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
        for at in 0..self.peers.links.len() {
            self.send_roster(self.peers.links[at].sender.link);
        }
        for (sender, message) in core::mem::take(&mut self.peers.deferred) {
            self.receive_message(sender, message);
        }
    }

    pub(super) fn send_messages(&mut self, hold_appends: bool) {
        let mut batches = BTreeMap::<LinkId, Vec<Message>>::new();
        let (mut failures, mut offers) = (Vec::new(), Vec::new());
        let piece_bytes = self.options.piece_bytes;
        for message in self.outbox.take(hold_appends) {
            let (peer, outcome) = (message.to, SnapshotOutcome::Failed);
            // An early election need not wait for a voter that has been down for long. The leader is left out, because
            // this node may have closed that link itself.
            if !self.peers.is_connected(peer) && self.raft.leader() != Some(peer) {
                failures.push(raft::Input::Disconnected { peer });
            }
            let link = self
                .peers
                .links
                .iter_mut()
                .rfind(|link| link.sender.id == peer);
            match (
                link.filter(|link| link.accepts(&message)),
                snapshot_index(&message),
            ) {
                (None, Some(_)) => failures.push(raft::Input::SnapshotSent { to: peer, outcome }),
                (None, None) => failures.push(raft::Input::Unreachable { peer }),
                (Some(link), Some(index)) => offers.push((link.sender.link, index, message)),
                (Some(link), None) => {
                    let whole = link.pieces.offer(message, piece_bytes);
                    batches.entry(link.sender.link).or_default().extend(whole);
                }
            }
        }
        for (link, index, message) in offers {
            self.send_snapshot(link, index, message);
        }
        for (link, messages) in batches {
            self.send_batch(link, messages);
        }
        for link in &mut self.peers.links {
            while let Some(frame) = link.pieces.next(self.now, piece_bytes) {
                self.outputs.push_back(Output::Send {
                    link: link.sender.link,
                    frame,
                });
            }
        }
        for failure in failures {
            self.tell(failure);
        }
    }

    pub(super) fn receive_frame(&mut self, id: LinkId, frame: Frame) {
        let Some(link) = self.peers.link_mut(id) else {
            return self.dismiss(id, Some(&frame));
        };
        let sender = link.sender;
        if link.is_trusted {
            self.monitor.hear(sender.id, &self.raft);
        }
        match frame {
            Frame::Message(message) => self.receive_plain(sender, message),
            Frame::Batch(messages) => {
                for message in messages {
                    self.receive_plain(sender, message);
                }
            }
            Frame::Piece { is_last, bytes } => {
                link.pieces.received.extend(bytes);
                let is_too_large =
                    link.pieces.received.len() / 2 > self.options.max_command_bytes.max(CALL_BYTES);
                let whole = is_last.then(|| core::mem::take(&mut link.pieces.received));
                self.send(id, Frame::PieceReceived);
                match whole.as_deref().map(Message::decode) {
                    Some(Ok(message)) => self.receive_plain(sender, message),
                    None if !is_too_large => {}
                    _ => self.refuse(id, Warning::Protocol(sender.id)),
                }
            }
            Frame::PieceReceived => link
                .pieces
                .acknowledge(self.now, self.options.raft.heartbeat_interval),
            Frame::Announcement(announcement) => self.receive_announcement(id, announcement),
            Frame::Excluded(reason) => self.receive_exclusion(sender, reason),
            Frame::Roster(disks) => {
                link.disks = disks;
                self.trust(sender, None);
            }
            Frame::Profiles(profiles) => link.profiles = profiles,
            Frame::Digests(kind, digests) => {
                if self.trust(sender, None) && self.is_comparable(id) {
                    for digest in digests {
                        self.compare(kind, sender.id, digest);
                    }
                }
            }
        }
    }

    fn receive_announcement(&mut self, id: LinkId, announcement: Announcement) {
        let was_comparable = self.is_comparable(id);
        if let Some(link) = self.peers.link_mut(id) {
            link.announced = Some(announcement);
        }
        self.refuse_other_groups();
        self.refuse_other_first_state(id);
        if let Some(clock) = announcement.clock {
            self.receive_clock(id, clock);
        }
        if !was_comparable {
            self.send_all_digests(id);
        }
    }

    /// Steps Raft with a trusted peer's message. If it announces a snapshot, the file must be durable.
    pub(super) fn receive_message(&mut self, sender: Sender, mut message: Message) {
        let is_snapshot = snapshot_index(&message).is_some();
        if message.from != sender.id {
            return self.refuse(sender.link, Warning::Protocol(sender.id));
        }
        if !self.may_talk() {
            if is_snapshot || self.peers.deferred.len() < MAX_DEFERRED {
                self.peers.deferred.push_back((sender, message));
            }
            return;
        }
        if let Body::Propose {
            kind: EntryKind::Command,
            payload,
        } = &mut message.body
        {
            self.stamp(payload);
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
        // This node could never follow again, and its directory may have the only copy of acknowledged writes.
        if let ReceiveError::Step(
            StepError::OverwritesCommitted { index, .. } | StepError::PrefixHashMismatch { index },
        ) = error
            && index <= self.raft.commit_index()
            && !self.peers.is_implicit
        {
            self.peers.contradicted = Some(index);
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

    pub(super) fn refuse(&mut self, link: LinkId, warning: Warning) {
        self.warn_of_refusal(warning);
        self.disconnect(link);
    }

    /// Reports a refused link, unless the same warning is recent. The peer keeps dialing, many times a second.
    pub(super) fn warn_of_refusal(&mut self, warning: Warning) {
        let recent = &mut self.peers.refusals;
        recent.retain(|(_, at)| self.now.since(*at) < REFUSAL_INTERVAL);
        if recent.iter().all(|(other, _)| *other != warning) {
            recent.push((warning.clone(), self.now));
            self.outputs.push_back(Output::Warning(warning));
        }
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
        } else if self.trust(sender, Some(&message))
            && !(matches!(message.body, Body::Propose { .. }) && self.sheds_proposal())
        {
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

    pub(super) fn send_roster(&mut self, link: LinkId) {
        // An excluded node may be running on the wrong directory, and must stay able to return with the right one.
        if self.roster.check_self(&self.raft).is_ok() {
            self.send(link, Frame::Roster(self.roster.disks().to_vec()));
            if !self.group.profiles.is_empty() {
                self.send(link, Frame::Profiles(self.group.profiles.clone()));
            }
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
