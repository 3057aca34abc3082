//! Which peers a node believes.
//!
//! The secret does not show that a peer belongs to this group: it may be left over from an earlier group, or have a
//! wrong address. So a node records a peer's disk, and accepts its roster, only once the peer is known to be a member
//! and has itself accepted this node.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate_raft::roster::{Disk, Exclusion};
use quorate_raft::{Message, Standing};

use super::Node;
use super::peers::{Link, Sender};
use crate::bugs::Bug;
use crate::entry::is_restored;
use crate::error::{Stop, Warning};
use crate::events::{Identity, LinkId, Output};
use crate::frame::Frame;

impl Node {
    pub(super) fn connect(&mut self, id: LinkId, peer: Identity) {
        let link = Link::new(id, peer, self.announcement());
        // This comes before the roster, or two groups that use the same node IDs would exclude each other's nodes.
        if self.is_other_group(&link) {
            return self.refuse(id, Warning::OtherGroup(peer.id));
        }
        if peer.id == self.identity.id {
            return self.refuse(id, Warning::Protocol(peer.id));
        }
        // For the same reason, the peer learns the random ID of this group before it can be told that it is excluded.
        self.send(id, Frame::Announcement(link.told));
        // The copy records the disk of a new peer, which this node must not do yet.
        if let Err(reason) = self.roster.clone().admit(&self.raft, peer.id, peer.disk) {
            if peer.group.is_some() || self.group.id.is_none() {
                return self.exclude(id, reason);
            }
            // A node of another group also has an unknown disk, so the warning waits for its announcement.
            self.send(id, Frame::Excluded(reason.to_string()));
            return self.peers.excluded.push((id, peer.id, reason));
        }
        self.peers.links.push(link);
        if self.may_talk() {
            self.send_roster(id);
        }
        if self.raft.leader().is_none_or(|leader| leader == peer.id) {
            self.resend();
        }
    }

    /// Refuses the link of an excluded peer that has sent its first frame, or has closed the link without one.
    pub(super) fn dismiss(&mut self, link: LinkId, frame: Option<&Frame>) {
        let Some(at) = self.peers.excluded.iter().position(|(id, ..)| *id == link) else {
            return;
        };
        let (_, peer, reason) = self.peers.excluded.swap_remove(at);
        let warning = match frame {
            Some(Frame::Announcement(it)) if it.group.is_some() && it.group != self.group.id => {
                Warning::OtherGroup(peer)
            }
            _ => Warning::Excluded(reason),
        };
        self.warn_of_refusal(warning);
        self.outputs.extend(frame.map(|_| Output::Disconnect(link)));
    }

    /// Returns whether a peer takes part in this group. Learns what a member or the leader has sent so far.
    ///
    /// `message` is the Raft message that has just arrived from it.
    pub(super) fn trust(&mut self, sender: Sender, message: Option<&Message>) -> bool {
        let Some(link) = self.peers.link(sender.link) else {
            return false;
        };
        let (founders, group) = (link.founders, link.group());
        // A node that has no group ID yet may not know the current members either, so it answers any node's messages.
        let is_addressed = self.group.id.is_none() && message.is_some();
        if !(link.is_trusted || is_addressed || self.is_member(link)) || !self.admit(sender) {
            return false;
        }
        let is_from_leader = message.is_some_and(|it| it.body.is_from_leader());
        if self.group.id.is_none() && is_from_leader {
            if self.is_joining() && self.identity.group.is_none() && founders.is_some() {
                self.identity.group = founders;
                (self.group.has_changed, self.group.has_new_id) = (true, true);
                self.refuse_other_groups();
            }
            self.adopt_group(group);
        }
        let is_member = (self.peers.link(sender.link)).is_some_and(|link| self.is_member(link));
        let Some(link) = self.peers.link_mut(sender.link) else {
            return false;
        };
        link.is_trusted = true;
        // A node that is left over from an earlier group asks for votes too. Its roster has other disks under the same
        // node IDs, so a healthy member would count as having lost its disk. The roster waits on the link instead.
        if !(is_from_leader || is_member) {
            return true;
        }
        for (node, disk) in link.disks.drain(..) {
            self.roster.learn(node, disk);
        }
        let profiles = core::mem::take(&mut link.profiles);
        self.learn_profiles(profiles);
        true
    }

    /// Learns the rosters that wait on the links of members, including those that have just become members.
    pub(super) fn learn_rosters(&mut self) {
        let waiting = self
            .peers
            .links
            .iter()
            .filter(|link| !link.disks.is_empty() || !link.profiles.is_empty());
        for sender in waiting.map(|link| link.sender).collect::<Vec<_>>() {
            self.trust(sender, None);
        }
    }

    /// Stops this node, unless the peer that excludes it is a stranger.
    pub(super) fn receive_exclusion(&mut self, sender: Sender, reason: String) {
        let Some(link) = self.peers.link(sender.link) else {
            return;
        };
        let is_known = self
            .roster
            .disks()
            .contains(&(sender.id, Disk::Known(sender.disk)));
        // Once the group has an ID, the node ID of a member is no proof: an earlier group had the same node IDs.
        let is_proven = self.group.id.is_none() || self.group.id == link.group() || is_known;
        if self.is_joining() || link.is_trusted || (is_proven && self.is_member(link)) {
            if self
                .roster
                .clone()
                .admit(&self.raft, sender.id, sender.disk)
                .is_ok()
            {
                self.stop(Stop::Excluded(reason));
            }
        } else {
            self.refuse(sender.link, Warning::Stranger(sender.id));
        }
    }

    pub(super) fn refuse_other_groups(&mut self) {
        while let Some(link) = self
            .peers
            .links
            .iter()
            .find(|link| self.is_other_group(link))
        {
            self.refuse(link.sender.link, Warning::OtherGroup(link.sender.id));
        }
    }

    /// Returns whether the roster admits a peer, and records its disk. If not, tells it why, and closes the link.
    pub(super) fn admit(&mut self, sender: Sender) -> bool {
        if self.options.laboratory.is_some() {
            return true;
        }
        let admitted = self.roster.admit(&self.raft, sender.id, sender.disk);
        admitted
            .map_err(|reason| self.exclude(sender.link, reason))
            .is_ok()
    }

    fn exclude(&mut self, link: LinkId, reason: Exclusion) {
        self.send(link, Frame::Excluded(reason.to_string()));
        self.refuse(link, Warning::Excluded(reason));
    }

    fn is_member(&self, link: &Link) -> bool {
        let is_listed = self.raft.membership().standing(link.sender.id) != Standing::Outsider;
        match self.group.id {
            _ if self.options.injects(Bug::TrustsStrangers) => true,
            // Only members learn the ID. This node may not have heard yet that the peer was added.
            Some(id) if link.group() == Some(id) => true,
            // Every member announces itself first. A peer that does not is left over from a group of an old release.
            Some(_) => is_listed && link.announced.is_some(),
            None => is_listed,
        }
    }

    fn is_other_group(&self, link: &Link) -> bool {
        let has_other_founders = self
            .identity
            .group
            .zip(link.founders)
            .is_some_and(|(own, other)| own != other);
        has_other_founders
            || match (self.group.id, link.group()) {
                (Some(own), Some(other)) => own != other,
                // Every member of a restored group has had its ID since before its first entry.
                (None, Some(other)) => is_restored(other) && !self.is_joining(),
                (_, None) => false,
            }
    }

    /// Returns whether this node still waits for a leader to add it.
    pub(super) fn is_joining(&self) -> bool {
        self.group.id.is_none()
            && self.raft.last_index() == 0
            && self.raft.membership().incoming().is_empty()
    }
}
