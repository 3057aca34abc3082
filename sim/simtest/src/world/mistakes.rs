//! An operator's mistakes: late rollbacks, a wrong clock, and reads from a node that has only just started.

use quorate_base::{Micros, NodeId};

use super::clients::Caller;
use super::drawn::op;
use super::{Checked, ELECTION_TIMEOUT, Event, World};

/// The time of day at the start of a run, and how far a correct clock may be ahead of the true time.
const EPOCH: Micros = Micros::from_secs(1_800_000_000);
const CLOCK_SPREAD: Micros = Micros::from_secs(30);
const YEAR: Micros = Micros::from_secs(365 * 86_400);
/// Only this node ever has a wrong clock, so the wrong clocks are a minority.
const WRONG_CLOCK: NodeId = NodeId(1);

/// The release of the application that a server runs.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Release {
    #[default]
    Old,
    New,
    /// The old release, deployed without regard to the group's version.
    RolledBack,
}

impl Release {
    pub(super) fn version(self) -> u32 {
        if self == Self::New { 2 } else { 1 }
    }
}

impl World {
    /// Restarts one node, or sometimes all, with another release.
    pub(super) fn deploy(&mut self, target: NodeId, release: Release) {
        let is_everywhere = self.random.chance(400);
        for node in self.active_nodes() {
            let server = self.server_mut(node);
            if (is_everywhere || node == target) && server.release.version() != release.version() {
                server.release = release;
                self.kill(node, ELECTION_TIMEOUT);
            }
        }
    }

    /// Upgrades a node that has refused newer data. Only the node on which the mistake was made may have done so.
    pub(super) fn undo_rollback(&mut self, node: NodeId) -> Checked {
        let server = self.server_mut(node);
        if server.release != Release::RolledBack && !server.is_doomed {
            return Err(format!("the upgrade of other nodes has stopped {node}"));
        }
        server.release = Release::New;
        self.coverage.refused_rollbacks += 1;
        self.after(ELECTION_TIMEOUT, Event::Start(node));
        Ok(())
    }

    /// Checks a node that acts on the state after `executed` commands.
    pub(super) fn check_release(&self, node: NodeId, executed: usize) -> Checked {
        if self.server(node).release != Release::New && self.oracle.needs_upgrade(executed) {
            return Err(format!(
                "the old release on {node} has used data of the new one"
            ));
        }
        Ok(())
    }

    pub(super) fn correct_clock(&mut self) -> Micros {
        EPOCH + self.now + self.delay(CLOCK_SPREAD)
    }

    /// Sets a clock wrong by a year, until its node restarts.
    pub(super) fn break_clock(&mut self) {
        let (now, is_slow) = (self.now, self.random.chance(300));
        self.nemesis.has_slow_clock |= is_slow;
        if let Some(process) = &mut self.server_mut(WRONG_CLOCK).process {
            process.node.set_clock(
                now,
                if is_slow {
                    EPOCH.since(YEAR)
                } else {
                    EPOCH + YEAR
                },
            );
            self.coverage.wrong_clocks += 1;
        }
    }

    pub(super) fn check_time(&self, time: Micros) -> Checked {
        // If only two of three nodes are connected, they cannot know that the slower clock is the wrong one.
        let is_early = time < EPOCH && !self.nemesis.has_slow_clock;
        if is_early || time > EPOCH + self.now + CLOCK_SPREAD {
            return Err(format!(
                "no correct clock has shown the group's time, {time} s"
            ));
        }
        Ok(())
    }

    /// Sends a local read to a node whose journal has this commit index.
    pub(super) fn read_at_start(&mut self, node: NodeId, commit_index: u64) {
        let observed = self
            .oracle
            .executed_at(commit_index)
            .max(self.server(node).observed);
        self.read_locally(node, observed);
    }

    pub(super) fn read_locally(&mut self, node: NodeId, observed: usize) {
        self.call(
            node,
            Caller::LocalRead { observed },
            |process, id, deadline| {
                op!(process.node, read_local(id, deadline));
            },
        );
    }
}
