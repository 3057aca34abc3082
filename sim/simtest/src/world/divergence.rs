//! A member whose `apply` is faulty. A supervisor restarts it, and the operator may fix it, and replaces it in the end.
//!
//! The fault shows in the digests. They stay wrong for as long as the state includes a faulty execution.

use quorate_base::NodeId;
use quorate_host::Divergence;

use super::nemesis::Repair;
use super::process::ProcessId;
use super::{Checked, ELECTION_TIMEOUT, Event, World};

/// What has happened to the `apply` of a server.
#[derive(Clone, Copy, Default)]
pub(super) struct Defect {
    is_active: bool,
    has_been_active: bool,
    /// Whether a process has stopped because a majority outvoted it.
    has_stopped: bool,
}

impl World {
    pub(super) fn break_machine(&mut self, node: NodeId) {
        let members = &self.nemesis.members;
        if self.nemesis.is_idle() && members.len() >= 3 && members.contains(&node) {
            self.plant_defect(node);
            let at = self.now + ELECTION_TIMEOUT.times(12);
            self.at(at, Event::Repair(Repair::Diverged(node)));
        }
    }

    pub(super) fn plant_defect(&mut self, node: NodeId) {
        self.nemesis.has_faulty_member = true;
        let defect = &mut self.server_mut(node).defect;
        (defect.is_active, defect.has_been_active) = (true, true);
    }

    pub(super) fn replace_diverged(&mut self, node: NodeId) {
        self.nemesis.has_faulty_member = false;
        self.replace_lost(node);
    }

    /// Returns what a node adds to the digests of the next commands. It is zero on a correct node.
    pub(super) fn digest_error(&self, pid: ProcessId) -> u64 {
        let server = self.server(pid.node);
        let is_wrong = server.defect.is_active || self.has_wrong_state(pid.node);
        if is_wrong { pid.node.0 } else { 0 }
    }

    /// Checks that a reported difference involves a faulty node, and that only such a node is outvoted.
    pub(super) fn check_divergence(&mut self, pid: ProcessId, found: Divergence) -> Checked {
        let is_faulty = |node| self.server(node).defect.has_been_active;
        if !is_faulty(pid.node) && (found.is_outvoted || !is_faulty(found.peer)) {
            return Err(format!("{} has diverged from {}", pid.node, found.peer));
        }
        self.process(pid).expect("it has reported").is_outvoted |= found.is_outvoted;
        Ok(())
    }

    /// Checks a node that is about to answer a request.
    pub(super) fn check_not_outvoted(&mut self, pid: ProcessId) -> Checked {
        if self.process(pid).is_some_and(|it| it.is_outvoted) {
            return Err(format!("{} answers after it was outvoted", pid.node));
        }
        Ok(())
    }

    /// Checks a node that has become ready. After a divergence, it may be so only with a correct state and code.
    pub(super) fn check_return(&mut self, pid: ProcessId) -> Checked {
        if !std::mem::take(&mut self.server_mut(pid.node).defect.has_stopped) {
            return Ok(());
        }
        if self.digest_error(pid) != 0 {
            return Err(format!("{} runs again with a diverged state", pid.node));
        }
        self.coverage.repaired_divergences += 1;
        Ok(())
    }

    /// Records that a node has stopped or refuses to start. Sometimes the operator then fixes its code.
    pub(super) fn stopped_as_diverged(&mut self, node: NodeId) -> Checked {
        let is_fixed = self.random.chance(400);
        let defect = &mut self.server_mut(node).defect;
        if !defect.has_been_active {
            return Err(format!("{node} claims to have diverged"));
        }
        defect.is_active &= !is_fixed;
        let is_first = !std::mem::replace(&mut defect.has_stopped, true);
        self.coverage.divergences += usize::from(is_first);
        Ok(())
    }

    fn has_wrong_state(&self, node: NodeId) -> bool {
        let process = self.server(node).process.as_ref();
        process.is_some_and(|it| self.oracle.is_wrong(it.machine.instance))
    }
}
