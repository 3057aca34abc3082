//! The application version that the group has committed. No node executes anything beyond its own version.
//!
//! The leader raises the version once all members announce it. The application uses new commands only after that
//! entry, so older code meets the entry, or a snapshot with its version, before anything that it could misread.

use quorate_base::{Micros, NodeId};
use quorate_raft::{self as raft, EntryKind, Raft, Role};

use super::Node;
use super::commands::Waiter;
use crate::bugs::Bug;
use crate::entry::{self, Contents, Entry};
use crate::error::{Outdated, Warning};
use crate::events::Output;
use crate::options::Options;
use crate::request::RequestId;
use crate::task::Applied;

#[derive(Clone, Debug, Default)]
pub(super) struct Version {
    /// The committed version, as of `index`.
    committed: u32,
    index: u64,
    /// The version at which the data last ran. It is used only until the node is ready.
    pub(super) previous: u32,
    /// The term and the index of this node's last proposal.
    proposed: (u64, u64),
    /// Whether the version was lowered while this process ran. It must not rise again before the rollback.
    pub(super) awaits_rollback: bool,
    /// Whether the node reports the lowest version among the profiles, because the log has none yet. That is so for a
    /// directory of Quorate 0.3.0, which committed no version, and can be for a `RaftNode` of up to 0.7.0 that founded
    /// its group alone.
    pub(super) is_derived: bool,
}

impl Version {
    /// Checks the committed log before the node changes its directory. The snapshot is checked when it is loaded.
    pub(super) fn recover(raft: &Raft, options: &Options) -> Result<Self, Outdated> {
        let mut version = Self::default();
        // The entries of a laboratory have another format.
        if options.laboratory.is_some() {
            return Ok(version);
        }
        let committed = raft.snapshot().position.index + 1..raft.commit_index() + 1;
        for (index, entry) in raft.log().range(committed) {
            if let Some(required) = required_version(entry) {
                check_version(required, options)?;
                (version.committed, version.index) = (required, index);
            }
        }
        Ok(version)
    }
}

/// Returns the version to which an entry raises the group.
pub(super) fn required_version(entry: &raft::Entry) -> Option<u32> {
    match (entry.kind(), Entry::decode(entry.payload())?.contents) {
        (EntryKind::Command, Contents::RaiseVersion(version)) => Some(version),
        _ => None,
    }
}

pub(super) fn check_version(required: u32, options: &Options) -> Result<(), Outdated> {
    let own = options.version;
    if own < required && !options.injects(Bug::AcceptsNewerVersions) {
        return Err(Outdated { own, required });
    }
    Ok(())
}

impl Node {
    /// Lowers the group's application version, so that its nodes can be rolled back. Every node takes a snapshot, so
    /// that the older code replays no newer command. The request `id` ends like a checkpoint.
    ///
    /// The version can rise again once all members have been restarted.
    pub fn lower_version(&mut self, id: RequestId, version: u32, deadline: Micros) {
        if !self.open_request(id, deadline) {
            return;
        }
        // This entry would make a new group look like a stored one, which does not wait for its founders.
        if self.is_founding() {
            return self.fail(id, self.explain_wait().into());
        }
        self.submit_contents(&entry::lower_version(version), Waiter::Checkpoint(id));
    }

    pub(super) fn group_version(&self, members: &[NodeId]) -> u32 {
        if !self.version.is_derived || self.version.committed > 0 {
            return self.version.committed;
        }
        let version = |id: &NodeId| self.group.profile(*id).map_or(0, |it| it.version);
        members.iter().map(version).min().unwrap_or(0)
    }

    /// Follows the version in the replicated state, and fails if a snapshot has brought a newer one.
    pub(super) fn adopt_version(&mut self, applied: &Applied) -> Result<(), Outdated> {
        check_version(applied.version, &self.options)?;
        let version = &mut self.version;
        if applied.index >= version.index {
            version.awaits_rollback |= applied.version < version.committed;
            (version.committed, version.index) = (applied.version, applied.index);
        }
        Ok(())
    }

    /// Only a committed version is refused. Newer code may have written the data without one.
    pub(super) fn warn_of_rollback(&mut self) {
        let (own, previous) = (self.options.version, self.version.previous);
        if own < previous {
            self.outputs
                .push_back(Output::Warning(Warning::Rollback { own, previous }));
        }
    }

    pub(super) fn advance_version(&mut self) {
        self.stop_deriving_version();
        let (term, applied) = (self.raft.term(), self.applier.applied);
        // Until an entry of this term is applied, the list of members and the version may be out of date.
        if self.options.version > self.version.committed
            && self.raft.role() == Role::Leader
            && self.raft.log().term_at(applied) == Some(term)
            && self.version.proposed <= (term, applied)
            && !self.is_rollback_awaited()
            && let Some(version) = self.announced_version()
            && version > self.version.committed
        {
            let payload = entry::encode(0, &entry::raise_version(version));
            if self.step(raft::Input::Propose { payload }).is_ok() {
                self.version.proposed = (term, self.raft.last_index());
            }
        }
    }

    fn stop_deriving_version(&mut self) {
        // A version above 0 stays derived until it is committed, so that the status does not fall in between.
        if self.version.is_derived
            && (self.version.committed > 0 || self.announced_version() == Some(0))
        {
            self.version.is_derived = false;
            self.group.has_changed = true;
        }
    }

    fn is_rollback_awaited(&self) -> bool {
        let members = self.peers.links.iter().filter(|link| link.is_trusted);
        let mut announcements = members.filter_map(|link| link.announced);
        self.version.awaits_rollback || announcements.any(|it| it.awaits_rollback)
    }

    /// Returns the lowest version among the members, if all are connected.
    ///
    /// A stored profile is not enough, because a member that is down may have been rolled back.
    fn announced_version(&self) -> Option<u32> {
        // The snapshot of a group without an ID has no place for a version.
        self.group.id?;
        let members = self.raft.membership().members();
        let versions = members.iter().map(|id| {
            if *id == self.identity.id || self.options.injects(Bug::RaisesVersionAlone) {
                return Some(self.options.version);
            }
            Some(self.peers.heard(*id)?.announced?.version)
        });
        versions.min().flatten()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_command_raises_the_version() {
        let payload = || entry::encode(0, &entry::raise_version(7));
        let required = |kind| required_version(&raft::Entry::new(0, 1, kind, payload()));
        assert_eq!(required(EntryKind::Command), Some(7));
        assert_eq!(required(EntryKind::Membership), None);
    }
}
