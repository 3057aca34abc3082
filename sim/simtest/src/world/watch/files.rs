//! The directory of a node. Once no job is left, it holds nothing needless, and a restart finds all of the node in it.

use std::collections::{BTreeMap, BTreeSet};

use quorate_base::{Micros, NodeId};
use quorate_host::{
    File, Input, JobId, Node, OpenError, Operation, Output, Report, Status, Stored, Task, Warning,
};
use quorate_raft::{Body, Raft};

use super::super::database::Database;
use super::{Checked, Watch, require};
use crate::disk::Disk;

/// A restart takes much longer than a turn, so it is tried only this often.
const RESTART_INTERVAL: Micros = Micros::from_millis(400);
/// The step in which a stall is reported.
const STALL: Micros = Micros::from_millis(500);

#[derive(Default)]
pub(super) struct Files {
    /// Each open job, with its start, and whether it writes the journal or the roster of a running node.
    jobs: BTreeMap<JobId, (Micros, bool)>,
    /// The file of the snapshot that the state machine is writing, and when that was requested.
    pub(super) saving: Option<(File, Micros)>,
    /// The files that the driver has handed over, and the snapshots in them. Those may never be installed.
    received: Vec<(File, File)>,
    /// The indexes of its own snapshots, from the request until the log starts there. One that a received snapshot
    /// overtakes never gets there, and its file stays until the next one.
    unfinished: Vec<u64>,
    /// Every member that this process has had.
    members: BTreeSet<NodeId>,
    next_restart: Micros,
}

impl Files {
    pub(super) fn input(&mut self, input: &Input) {
        match input {
            Input::Stored(job) | Input::StorageFailed { job, .. } => drop(self.jobs.remove(job)),
            Input::Report(Report::SnapshotWritten { .. }) => self.saving = None,
            Input::SnapshotReceived {
                message,
                file: Some(file),
                ..
            } => {
                if let Body::Snapshot { snapshot, .. } = &message.body {
                    self.received
                        .push((*file, File::Snapshot(snapshot.position.index)));
                }
            }
            _ => {}
        }
    }

    pub(super) fn output(&mut self, now: Micros, is_ready: bool, output: &Output) -> Checked {
        match *output {
            Output::Store(ref job) => {
                let is_vital = job.operations.iter().any(|it| {
                    matches!(
                        it,
                        Operation::Sync(File::Journal)
                            | Operation::Rename {
                                to: File::Journal | File::Roster,
                                ..
                            }
                    )
                });
                self.jobs.insert(job.id, (now, is_vital && is_ready));
            }
            Output::Task(Task::Snapshot { file, index }) => {
                require!(self.saving.is_none(), "takes two snapshots at once");
                self.saving = Some((file, now));
                self.unfinished.push(index);
            }
            Output::Warning(Warning::SnapshotFailed(_)) => self.saving = None,
            _ => {}
        }
        Ok(())
    }

    pub(super) fn is_idle(&self) -> bool {
        self.jobs.is_empty()
    }

    /// A durable state can stall too.
    pub(super) fn check_stall(&self, now: Micros, status: &Status, is_durable: bool) -> Checked {
        let vital = self.jobs.values().filter(|(_, is_vital)| *is_vital);
        let waited = vital
            .map(|(start, _)| now.since(*start))
            .max()
            .unwrap_or_default();
        let stall = status.disk_stall;
        require!(
            (is_durable || stall <= waited) && (waited < STALL || stall >= STALL),
            "has waited {waited} s for its disk, and reports {stall} s"
        );
        Ok(())
    }
}

impl Watch {
    pub(super) fn check_files(
        &mut self,
        now: Micros,
        node: &Node,
        disk: &Disk,
        database: &Database,
    ) -> Checked {
        let (files, raft) = (&mut self.files, node.raft());
        let members = raft.membership().members();
        files.members.extend(&members);
        let current = raft.snapshot().position.index;
        files.unfinished.retain(|index| *index != current);
        if !files.is_idle() || now < files.next_restart || raft.stable_index() < raft.last_index() {
            return Ok(());
        }
        files.next_restart = now + RESTART_INTERVAL;
        let mut snapshots = Vec::new();
        for file in disk.files() {
            let is_needed = match file {
                File::Journal | File::Roster => true,
                File::Snapshot(index) => {
                    snapshots.push(index);
                    // The previous one stays until a received snapshot is loaded.
                    index == current
                        || self.applied < current
                        || files.received.iter().any(|(_, it)| *it == file)
                        || files.unfinished.contains(&index)
                }
                File::Temporary(_) => files.saving.is_some_and(|(it, _)| it == file),
                File::Incoming(_) => files.received.iter().all(|(it, _)| *it != file),
            };
            require!(is_needed, "has left {file} behind");
        }
        let (size, reported) = (
            disk.read(File::Journal).map(<[u8]>::len),
            node.status().log_bytes,
        );
        require!(
            size == usize::try_from(reported).ok(),
            "reports {reported} bytes for a journal of {size:?}"
        );

        let roster = roster_of(disk);
        for former in files.members.iter().filter(|it| !members.contains(it)) {
            require!(
                roster.contains(&format!("\"{}\":null", former.0)),
                "forgets that {former} was removed"
            );
        }
        let journal = disk.read_durable(File::Journal);
        let restarted =
            Stored::read(journal, Some(roster.as_bytes()), snapshots).and_then(|mut stored| {
                database.attach(&mut stored);
                Node::open(self.options.clone(), stored, now)
            });
        match restarted {
            Ok(restarted) => check_restart(node, restarted, &roster),
            // The running node stops for the same reason when its state machine gets there.
            Err(OpenError::Outdated(_)) => Ok(()),
            Err(error) => Err(format!("could not restart: {error}")),
        }
    }
}

/// Returns the text of `node.json`, as a power failure would leave it.
pub(super) fn roster_of(disk: &Disk) -> String {
    String::from_utf8_lossy(disk.read_durable(File::Roster).unwrap_or_default()).into()
}

fn check_restart(running: &Node, mut restarted: Node, roster: &str) -> Checked {
    let log = |it: &Raft| {
        let end = it.log().position(it.last_index());
        (it.term(), it.vote(), end, it.snapshot().clone())
    };
    let (before, after) = (log(running.raft()), log(restarted.raft()));
    require!(
        before == after,
        "would restart with {after:?}, and not {before:?}"
    );
    let identity = |it: &Node| (it.identity(), it.status().group, it.profiles().to_vec());
    let (before, after) = (identity(running), identity(&restarted));
    require!(
        before == after,
        "would restart with {after:?}, and not {before:?}"
    );

    let Some(Output::Store(job)) = restarted.poll(Micros::ZERO) else {
        return Err("would restart without writing its files".into());
    };
    let written = job.operations.iter().rev().find_map(|it| match it {
        Operation::Write { bytes, .. } => str::from_utf8(bytes).ok(),
        _ => None,
    });
    // The order of the removed nodes may change.
    let fields = |text: &str| BTreeSet::from_iter(text.split([',', '{', '}']).map(String::from));
    require!(
        written.map(fields) == Some(fields(roster)),
        "would replace the roster {roster} with {written:?} in a restart"
    );
    Ok(())
}
