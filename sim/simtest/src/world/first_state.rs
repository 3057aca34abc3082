//! The initial state that the program gives each process. The group's own is 0, and no other may ever be used.
//!
//! The program is as careless as the manual allows: it brings a new initial state whenever that should not matter.

use quorate_base::NodeId;
use quorate_host::{File, Operation, Stored};

use super::{Checked, World};

impl World {
    /// Returns the initial state for a node that starts from `stored`.
    pub(super) fn initial_state(&mut self, node: NodeId, stored: &Stored) -> u64 {
        let server = self.server(node);
        if server.database.is_durable() {
            return 0;
        }
        if let Some(state) = self.stray_state(node) {
            return state;
        }
        let matters = match &server.source {
            // A durable state has no first state to back up.
            Some(source) if server.disk.read(File::Journal).is_none() => !source.has_snapshot(),
            _ if stored.is_unused() => {
                !self.voters_of(node).is_empty() || self.oracle.executed() == 0
            }
            _ => return server.adopted_state.unwrap_or_else(|| self.next_number()),
        };
        if matters { 0 } else { self.next_number() }
    }

    /// Sometimes leaves a directory as a release that stores no first state would: without the record of it.
    pub(super) fn run_older_release(&mut self, node: NodeId) {
        let roster = self.server(node).disk.read(File::Roster);
        let roster = String::from_utf8_lossy(roster.unwrap_or_default()).into_owned();
        let Some((before, rest)) = roster.split_once(r#""firstState":"#) else {
            return;
        };
        if !self.setup.faults.power_failures || !self.random.chance(100) {
            return;
        }
        let (_, after) = rest.split_once(',').expect("further fields follow");
        let (file, bytes) = (File::Temporary(0), [before, after].concat().into_bytes());
        let (from, to) = (file, File::Roster);
        let operations = [
            Operation::Write { file, bytes },
            Operation::Sync(file),
            Operation::Rename { from, to },
            Operation::SyncDirectory,
        ];
        let server = self.server_mut(node);
        server.adopted_state = Some(0);
        // If the disk fails, the record stays, which is right too.
        let _ = operations
            .into_iter()
            .try_for_each(|it| server.disk.perform(it));
    }

    /// Checks a node that executes a command or answers a read.
    pub(super) fn check_first_state(&self, node: NodeId) -> Checked {
        let process = self.server(node).process.as_ref();
        if process.is_some_and(|it| it.machine.first_state != 0) && !self.is_stray(node) {
            return Err(format!("{node} uses another first state than its group"));
        }
        Ok(())
    }
}
