//! The group's random ID, and what its members know about each other: conditions, addresses and versions.
//!
//! A leader whose group has no ID proposes one. That is the first command of a new group, and waits for all
//! [founders](super::founders). A group that Quorate 0.2.0 or earlier has stored gets its ID later in its log.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::{Micros, NodeId};
use quorate_raft::{self as raft, Role};

use super::Node;
use crate::announcement::{Announcement, Profile};
use crate::bugs::Bug;
use crate::entry::encode_founding;
use crate::events::Output;
use crate::frame::Frame;

/// The longest time until a follower reports a new applied index.
const REPORT_INTERVAL: Micros = Micros::from_millis(50);

#[derive(Clone, Debug, Default)]
pub(super) struct Group {
    pub(super) id: Option<u64>,
    pub(super) profiles: Vec<Profile>,
    /// Whether `id`, `profiles`, or the record of the first state or of a divergence differs from the roster file.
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
        if self.options.injects(Bug::OmitsGroupId) {
            return;
        }
        if self.group.id.is_none()
            && self.raft.role() == Role::Leader
            && self.group.proposed_in_term != self.raft.term()
            && self.missing_founders().is_empty()
        {
            let payload = encode_founding(self.group.candidate);
            if self.step(raft::Input::Propose { payload }).is_ok() {
                self.group.proposed_in_term = self.raft.term();
            }
        }
    }

    /// Returns whether commands have to wait. Before the ID, they would get no time, and session IDs that another group
    /// also uses.
    pub(super) fn awaits_group_id(&self) -> bool {
        self.group.id.is_none() && !self.options.injects(Bug::OmitsGroupId)
    }

    pub(super) fn announcement(&self) -> Announcement {
        Announcement {
            group: self.group.id,
            applied: 0,
            is_saving_snapshot: self.snapshots.is_saving(),
            is_backlogged: self.backlog.is_full || self.stalls.is_hung(),
            awaits_rollback: self.version.awaits_rollback,
            version: self.options.version,
            clock: self.clock.system_time(self.now),
            first_state: self.first_digest(),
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
}
