//! The group's random ID, and what its members know about each other: conditions, addresses and versions.
//!
//! A leader proposes the ID in the first entry of a new group. In a group from version 0.2.0, it waits until every
//! member has sent an announcement, because that entry also switches on formats which the old version cannot read.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::{Micros, NodeId};
use quorate_raft::{self as raft, EntryKind, Role};

use super::Node;
use crate::announcement::{Announcement, Profile};
use crate::entry::{encode_founding, founded_group};
use crate::events::Output;
use crate::frame::Frame;
use crate::options::Rule;

/// The longest time until a follower reports a new applied index.
const REPORT_INTERVAL: Micros = Micros::from_millis(50);

#[derive(Clone, Debug, Default)]
pub(super) struct Group {
    pub(super) id: Option<u64>,
    pub(super) profiles: Vec<Profile>,
    /// Whether `id` or `profiles` differs from the roster file.
    pub(super) has_changed: bool,
    /// Whether `id` or the hash of the founders does.
    pub(super) has_new_id: bool,
    /// The ID that this node would propose, and the last term in which it did.
    candidate: u64,
    proposed_in_term: u64,
    address: String,
    pub(super) report_due: Option<Micros>,
}

impl Group {
    pub(super) fn new(id: Option<u64>, profiles: Vec<Profile>, random: u64) -> Self {
        Self {
            id,
            profiles,
            candidate: random & !1,
            ..Self::default()
        }
    }

    pub(super) fn profile(&self, node: NodeId) -> Option<&Profile> {
        self.profiles.iter().find(|it| it.id == node)
    }

    fn learn(&mut self, profile: Profile) {
        // A node repeats a revision after a downgrade. All then keep the same copy, which the node can correct.
        let order = |it: &Profile| (it.revision, it.version, it.address.clone());
        if self.profile(profile.id).map(order) < Some(order(&profile)) {
            self.profiles.retain(|known| known.id != profile.id);
            self.profiles.push(profile);
            self.has_changed = true;
        }
    }
}

impl Node {
    /// Sets the address at which the other members dial this node.
    pub fn advertise(&mut self, address: String) {
        self.group.address = address;
        self.needs_turn = true;
    }

    /// Returns the addresses and versions that this node has learned from its group, and its own.
    pub fn profiles(&self) -> &[Profile] {
        &self.group.profiles
    }

    pub(super) fn learn_profiles(&mut self, profiles: Vec<Profile>) {
        for profile in profiles {
            if !self.roster.removed().contains(&profile.id) {
                self.group.learn(profile);
            }
        }
    }

    /// Forgets removed nodes, and overrides any outdated profile of this node.
    pub(super) fn update_profiles(&mut self) {
        let (id, version) = (self.identity.id, self.options.version);
        let group = &mut self.group;
        group
            .profiles
            .retain(|it| it.id == id || !self.roster.removed().contains(&it.id));
        let (revision, known) = match group.profile(id) {
            Some(own) => (own.revision, (own.version, own.address.as_str())),
            None => (0, (0, "")),
        };
        if known != (version, &group.address) {
            group.learn(Profile {
                id,
                address: group.address.clone(),
                version,
                revision: revision + 1,
            });
        }
    }

    pub(super) fn adopt_group(&mut self, id: Option<u64>) {
        if self.group.id.is_none() && id.is_some() {
            self.group.id = id;
            (self.group.has_changed, self.group.has_new_id) = (true, true);
            self.refuse_other_groups();
        }
    }

    pub(super) fn propose_group_id(&mut self) {
        if self.lacks_group_id() && self.can_found() {
            let payload = encode_founding(self.group.candidate);
            if self.step(raft::Input::Propose { payload }).is_ok() {
                self.group.proposed_in_term = self.raft.term();
            }
        }
    }

    /// Returns whether the leader keeps the old formats. Unless it does, commands wait for the ID of the group.
    pub(super) fn is_legacy(&self) -> bool {
        let leader = self
            .raft
            .leader()
            .and_then(|leader| self.peers.heard(leader));
        match leader {
            Some(link) => link.announced.is_none_or(|it| it.is_legacy),
            None => self.lacks_group_id() && !self.can_found(),
        }
    }

    pub(super) fn announcement(&self) -> Announcement {
        Announcement {
            group: self.group.id,
            applied: 0,
            is_legacy: self.lacks_group_id() && !self.can_found(),
            is_saving_snapshot: self.snapshots.is_saving(),
            is_backlogged: self.backlog.is_full || self.stalls.is_hung(),
            awaits_rollback: self.version.awaits_rollback,
            version: Some(self.options.version),
            clock: self.clock.system_time(self.now),
        }
    }

    /// Tells each peer what has changed. The applied index and the clock change all the time, so they wait for timers.
    pub(super) fn announce(&mut self) {
        let is_due = self
            .group
            .report_due
            .take_if(|at| *at <= self.now)
            .is_some();
        let is_clock_due = self.clock.take_announcement(self.now);
        let mut own = self.announcement();
        for link in &mut self.peers.links {
            own.applied = link.told.applied;
            if self.raft.leader() == Some(link.sender.id) && own.applied != self.applier.applied {
                if is_due {
                    own.applied = self.applier.applied;
                } else {
                    let interval = REPORT_INTERVAL.min(self.options.raft.heartbeat_interval);
                    self.group.report_due.get_or_insert(self.now + interval);
                }
            }
            link.told.clock = own.clock;
            if link.told != own || is_clock_due {
                link.told = own;
                self.outputs.push_back(Output::Send {
                    link: link.sender.link,
                    frame: Frame::Announcement(own),
                });
            }
        }
    }

    /// Returns whether this node leads a group without an ID, and has not proposed one.
    fn lacks_group_id(&self) -> bool {
        self.group.id.is_none()
            && self.raft.role() == Role::Leader
            && self.group.proposed_in_term != self.raft.term()
    }

    fn can_found(&self) -> bool {
        let log = self.raft.log();
        let first_command = log
            .range(log.first_index()..log.last_index() + 1)
            .find(|(_, entry)| entry.kind() == EntryKind::Command);
        let is_new = self.raft.snapshot().position.index == 0
            && first_command.is_none_or(|(_, entry)| founded_group(entry.payload()).is_some());
        // A new group does not wait for a founder that has not started yet.
        let is_upgraded = |member: &NodeId| match self.peers.heard(*member) {
            Some(link) => link.announced.is_some(),
            None => is_new || *member == self.identity.id,
        };
        // Until an entry of this term is applied, the list of members may be incomplete.
        let is_current = log.term_at(self.applier.applied) == Some(self.raft.term());
        self.options.keeps(Rule::RandomGroupId)
            && (is_new || is_current)
            && self.raft.membership().members().iter().all(is_upgraded)
    }
}
