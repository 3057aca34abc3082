//! The remains of an earlier group: its nodes, its clients and its backup.

use quorate_base::NodeId;
use quorate_host::{Backup, File, Frame, Identity, Input, OpenError, Operation, Request, Stored};
use quorate_raft::roster::{Disk, DiskId};

use super::clients::Caller;
use super::machine::encode_item;
use super::midway::Action;
use super::mistakes::Release;
use super::{Checked, ELECTION_TIMEOUT, World};

const STRANGER: NodeId = NodeId(1_000);
/// What the old group appends after the backup: a day at 100,000 entries a second.
const LOST_ENTRIES: u64 = 86_400 * 100_000;

/// The backup from which a group is restored.
pub(super) struct Source {
    backup: Backup,
    snapshot: Option<Vec<u8>>,
    /// The last index to restore, if the operator names one.
    up_to: Option<u64>,
}

impl Source {
    pub(super) fn has_snapshot(&self) -> bool {
        self.snapshot.is_some()
    }

    /// Empties a directory, and copies the snapshot into it.
    pub(super) fn read(&self, disk: &mut crate::disk::Disk) -> Result<Stored, OpenError> {
        let Backup {
            snapshot_index,
            journal,
            ..
        } = &self.backup;
        *disk = crate::disk::Disk::default();
        if let Some(bytes) = self.snapshot.clone() {
            let file = File::Snapshot(*snapshot_index);
            for operation in [
                Operation::Write { file, bytes },
                Operation::Sync(file),
                Operation::SyncDirectory,
            ] {
                disk.perform(operation).expect("a new disk works");
            }
        }
        let index = self.snapshot.as_ref().map(|_| *snapshot_index);
        let is_backup = index.is_some() || *snapshot_index == 0;
        // Otherwise it stands for the directory of a member with a durable state, whose journal ends without a hash.
        let directory = journal.split_last_chunk::<8>().map(|(records, _)| records);
        Stored::read_source(directory, is_backup.then_some(journal), index, self.up_to)
    }
}

impl World {
    /// A node of an earlier group with the same founders connects. It remembers other disks under their IDs.
    pub(super) fn meet_stranger(&mut self, node: NodeId, victim: NodeId) {
        let Some(process) = self.server(node).process.as_ref().filter(|it| it.is_ready) else {
            return;
        };
        let (pid, is_member) = (process.pid, process.node.raft().last_index() > 0);
        let peer = Identity {
            id: STRANGER,
            disk: DiskId(0),
            ..process.node.identity()
        };
        let link = self.dead_end(pid);
        self.input(pid, Input::Connected { link, peer });
        let mut frames = vec![Frame::Roster(vec![(victim, Disk::Known(DiskId(0)))])];
        frames.extend(is_member.then(|| Frame::Excluded("a stranger says so".into())));
        #[cfg(feature = "mutants")]
        if self.setup.has_stragglers && !is_member {
            frames.push(self.leftover_vote_request(STRANGER, node));
        }
        for frame in frames {
            self.input(pid, Input::Frame { link, frame });
        }
        self.input(pid, Input::Disconnected(link));
    }

    /// A second process with a member's ID and an empty disk connects. The member must stay.
    pub(super) fn meet_twin(&mut self, node: NodeId, member: NodeId) {
        let Some(process) = self.server(node).process.as_ref().filter(|it| it.is_ready) else {
            return;
        };
        if !self.nemesis.members.contains(&node) || !self.is_known_to_all(member) {
            return;
        }
        let (pid, disk) = (process.pid, DiskId(0));
        let peer = Identity {
            id: member,
            disk,
            ..process.node.identity()
        };
        // A node that meets its own ID gives another warning.
        if member != node {
            let link = self.dead_end(pid);
            self.input(pid, Input::Connected { link, peer });
            let frame = Frame::Roster(vec![(member, Disk::Known(disk))]);
            self.input(pid, Input::Frame { link, frame });
            self.input(pid, Input::Disconnected(link));
        }
    }

    /// Clients of an earlier group continue their sessions, which were opened at the same indexes as this group's.
    pub(super) fn use_stale_sessions(&mut self, node: NodeId) {
        let process = self.server(node).process.as_ref();
        let last = process.map_or(0, |it| it.node.raft().last_index());
        for session in last.saturating_sub(8)..last {
            let sequence = 1 + self.random.below(2);
            self.call_stale(node, session, sequence);
        }
    }

    pub(super) fn call_stale(&mut self, node: NodeId, session: u64, sequence: u64) {
        let command = encode_item(self.framing, self.oracle.forbidden_command());
        self.request(
            node,
            Request::Call {
                session,
                sequence,
                command,
            },
            Caller::Fault,
        );
    }

    /// Starts a new group from a backup, and adds a voter. One old member keeps running.
    pub(super) fn restore_group(&mut self) -> Checked {
        let survivor = self.nemesis.members[self.random.index(self.nemesis.members.len())];
        let server = self.server(survivor);
        let source = &server
            .process
            .as_ref()
            .expect("the group has recovered")
            .node;
        let (backup, term) = (source.backup(), source.raft().term());
        let (commit_index, last_index) = (source.raft().commit_index(), source.raft().last_index());
        let file = File::Snapshot(backup.snapshot_index);
        let snapshot = server.disk.read(file).filter(|_| backup.has_snapshot);
        let snapshot = snapshot.map(<[u8]>::to_vec);
        for node in (1..=self.servers.len() as u64).map(NodeId) {
            self.server_mut(node).is_retired = true;
            self.kill(node, ELECTION_TIMEOUT);
        }
        self.oracle.forget_leaders_after(term);
        self.oracle.lost_index = last_index + LOST_ENTRIES;
        self.coverage.restores += 1;

        let founder = self.add_server();
        #[cfg(feature = "mutants")]
        self.invariants.add_group(founder);
        self.server_mut(founder).release = Release::New;
        if self.server(survivor).database.is_durable() && snapshot.is_none() {
            self.server_mut(founder).database = self.server(survivor).database.clone();
        }
        let up_to = self.random.chance(500).then_some(commit_index);
        self.server_mut(founder).source = Some(Source {
            backup,
            snapshot,
            up_to,
        });
        self.begin_action(Action::Restore);
        self.start(founder)?;
        self.server_mut(survivor).is_retired = false;
        self.start(survivor)?;
        self.server_mut(survivor).is_retired = true;
        self.grow_from(founder);
        self.restart_clients(founder);
        Ok(())
    }
}
