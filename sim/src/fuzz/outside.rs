//! The faults outside the fault model that the fuzzer can inject.
//!
//! These test the fault model itself: every violation that they cause must be attributed to the right assumption. They
//! are added to the faults inside the model, and every run must end clean or in an expected loss.
//!
//! To add a fault, add a variant, an entry in [`OutsideFault::ALL`] and an arm in [`OutsideFault::inject`].

use quorate_base::{Micros, NodeId};

use super::fault::Draw;
use crate::scenario::action::{Action, DiskChange};

/// A kind of fault outside the fault model.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum OutsideFault {
    /// Disks report syncs that they skipped, and their machines crash.
    LyingDisks,
    /// A node crashes and restarts with empty disks.
    EmptyRestart,
    /// More than half of the voters lose their disks, one after the other.
    LostQuorum,
    /// A clock jumps forward or back.
    Jump,
    /// A clock drifts beyond the configured bound for a while.
    WildDrift,
}

/// The longest jump of a clock.
const MAX_JUMP_MILLIS: u32 = 3_000;
/// The largest drift, in parts per million.
const MAX_DRIFT_PPM: u32 = 300_000;

impl OutsideFault {
    /// Every kind of fault outside the fault model.
    pub(crate) const ALL: [Self; 5] = [
        Self::LyingDisks,
        Self::EmptyRestart,
        Self::LostQuorum,
        Self::Jump,
        Self::WildDrift,
    ];

    /// Draws one occurrence of this fault that begins at `at`, and adds its actions to `draw`.
    fn inject(self, draw: &mut Draw<'_>, at: Micros) {
        match self {
            Self::LyingDisks => {
                let permille = draw.number(100, 1_000);
                let down = draw.later(at, 10_000);
                let mut lying_nodes = draw.some_voters();
                if lying_nodes.is_empty() {
                    lying_nodes.push(draw.voter());
                }
                for node in lying_nodes {
                    let change = DiskChange {
                        lying_permille: Some(permille),
                        ..DiskChange::of(node)
                    };
                    draw.push(at, Action::Disk(change));
                    let up = draw.later(down, 2_000);
                    draw.push(down, Action::Crash { node });
                    draw.push(up, Action::Restart { node });
                    draw.push(up, Action::MendDisk { node });
                }
            }
            Self::EmptyRestart => {
                let node = draw.node();
                let up = draw.later(at, 5_000);
                draw.push(at, Action::Crash { node });
                draw.push(up, Action::RestartEmpty { node });
            }
            Self::LostQuorum => {
                let voters = draw.voters;
                let first = draw.random.below(voters);
                for index in 0..=voters / 2 {
                    let node = NodeId(1 + (first + index) % voters);
                    let (lost, up) = (draw.later(at, 500), draw.later(at, 5_000));
                    draw.push(lost, Action::LoseDisk { node });
                    draw.push(lost.max(up), Action::Restart { node });
                }
            }
            Self::Jump => {
                let node = draw.voter();
                let millis = i64::from(draw.number(1, MAX_JUMP_MILLIS));
                let forwards = draw.random.chance(500);
                let by = if forwards { millis } else { -millis } * 1_000;
                draw.push(at, Action::Jump { node, by });
            }
            Self::WildDrift => {
                let (node, end) = (draw.voter(), draw.later(at, 10_000));
                let drawn = draw.number(draw.drift_bound + 1, MAX_DRIFT_PPM);
                let magnitude = i32::try_from(drawn).expect("less than a million");
                let ppm = if draw.random.chance(500) {
                    magnitude
                } else {
                    -magnitude
                };
                draw.push(at, Action::Drift { node, ppm });
                draw.push(end, Action::Drift { node, ppm: 0 });
            }
        }
    }
}

/// Selects at least one kind of fault, and injects each selected kind once or twice after `from`.
pub(super) fn inject_some(draw: &mut Draw<'_>, from: Micros) {
    let kinds = OutsideFault::ALL;
    let always_included = draw.random.index(kinds.len());
    for (index, fault) in kinds.into_iter().enumerate() {
        let is_selected = index == always_included || draw.random.chance(200);
        if !is_selected {
            continue;
        }
        for _ in 0..draw.number(1, 2) {
            let at = draw.random.span(from, draw.until);
            fault.inject(draw, at);
        }
    }
}
