//! Midway faults, which strike between two outputs of a node, in the middle of a transfer or of an operator's action.
//!
//! Such an action takes milliseconds, so a fault at a random time would rarely meet it.

use quorate_base::NodeId;

use super::drawn::note_variant;
use super::{ELECTION_TIMEOUT, FAULTS_END, World};

/// Most actions end within this many outputs of all nodes together.
const MOST_OUTPUTS: u64 = 40;

/// Something that takes several steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    Change,
    Checkpoint,
    Drain,
    Lower,
    Restore,
    Snapshot,
    Transfer,
}

/// A fault that is planned for a later step of an action.
#[derive(Clone, Copy)]
pub(super) struct MidwayFault {
    action: Action,
    /// The number of outputs that pass first.
    outputs: u64,
}

impl World {
    /// Sometimes plans a fault for a later step of an action that starts now.
    pub(super) fn begin_action(&mut self, action: Action) {
        // A restore comes after the period of faults.
        let is_allowed = self.now < FAULTS_END || action == Action::Restore;
        if is_allowed && self.random.chance(self.nemesis.midway_fault_permille) {
            let most = 1 + self.random.below(MOST_OUTPUTS);
            let outputs = self.random.below(most);
            self.nemesis.midway_fault = Some(MidwayFault { action, outputs });
        }
    }

    /// Counts an output of a node, and strikes that node if it is time.
    pub(super) fn count_output(&mut self, node: NodeId) {
        let Some(MidwayFault { action, outputs }) = &mut self.nemesis.midway_fault else {
            return;
        };
        if *outputs > 0 {
            *outputs -= 1;
            return;
        }
        note_variant(action);
        self.nemesis.midway_fault = None;
        let (allowed, downtime) = (self.setup.faults, ELECTION_TIMEOUT.times(3));
        let until = self.now + self.delay(downtime);
        match self.random.below(4) {
            0 if allowed.crashes => self.kill(node, downtime),
            1 if allowed.power_failures => self.lose_power(node, downtime),
            choice @ (2 | 3) if allowed.partitions => {
                for other in self.active_nodes() {
                    let (from, to) = if choice == 2 {
                        (node, other)
                    } else {
                        (other, node)
                    };
                    self.stall(from, to, until);
                }
            }
            _ => {}
        }
    }
}
