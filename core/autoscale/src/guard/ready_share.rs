//! The ready-share guard, which allows a scale-in only if enough of the fleet is ready.
//!
//! A fleet of ten nodes with four starting and two unhealthy has the capacity of four. An autoscaler that counted all
//! ten could remove nodes that the fleet needs, just because they are idle at the moment. The guard does not know which
//! nodes the platform will remove, so it assumes the worst case: that every removed node is a ready one.

use alloc::vec::Vec;

use super::proposal::{GuardInput, Proposal};
use super::{GuardNumbers, GuardReason, GuardVerdict};
use crate::NodeId;
use crate::{Bug, NodeState, Observation};

/// The maximum number of non-ready nodes that a verdict lists.
const MAX_LISTED_NODES: usize = 8;

/// A guard that allows a scale-in only if a minimum share of the fleet is ready before and after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(try_from = "UncheckedShare"))]
pub struct ReadyShare {
    /// The share of the fleet that must be ready, from 1 to 1,000 per mille.
    permille: u32,
}

impl ReadyShare {
    /// Creates a guard that requires `permille` thousandths of the fleet to be ready before and after a scale-in.
    ///
    /// # Errors
    ///
    /// Fails if `permille` is not from 1 to 1,000.
    pub const fn new(permille: u32) -> Result<Self, ReadyShareError> {
        if permille == 0 || permille > 1_000 {
            return Err(ReadyShareError { permille });
        }
        Ok(Self { permille })
    }

    /// Returns the share of the fleet that must be ready, per mille.
    pub const fn permille(self) -> u32 {
        self.permille
    }

    /// Limits a scale-in so that enough of the remaining nodes are ready.
    pub(super) fn judge(self, input: &GuardInput<'_>, proposal: Proposal) -> GuardVerdict {
        let (ready, size) = (input.fleet.ready, proposal.current);
        let removable = if proposal.bugs.injects(Bug::AssumesUnreadyNodesAreRemoved) {
            size.saturating_sub(ready)
        } else {
            self.removable(ready, size)
        };
        // Keep at least `size - removable` nodes. A scale-out passes unchanged.
        let after = proposal.target.max(
            proposal
                .without_removal()
                .min(size.saturating_sub(removable)),
        );
        let changes_target = after != proposal.target;
        GuardVerdict {
            reason: if changes_target {
                GuardReason::ReadyShare
            } else {
                GuardReason::Passed
            },
            before: proposal.target,
            after,
            frees_at: None,
            numbers: GuardNumbers::ReadyShare {
                ready,
                size,
                permille: self.permille,
                removable,
                not_ready: not_ready(input.observation),
            },
        }
    }

    /// Returns how many ready nodes can be removed: the largest `k` with `(ready - k) * 1000 >= permille * (size - k)`.
    /// Returns 0 if too few nodes are ready already.
    fn removable(self, ready: u32, size: u32) -> u32 {
        let permille = u64::from(self.permille);
        // Solved for `k`, the inequality is `k <= spare / (1000 - permille)`.
        let spare = (u64::from(ready) * 1_000).checked_sub(permille * u64::from(size));
        match (spare, 1_000 - permille) {
            (None, _) => 0,
            // The required share is 100% and every node is ready. The share stays at 100% however many are removed.
            (Some(_), 0) => ready,
            (Some(spare), rest) => u32::try_from(spare / rest).unwrap_or(u32::MAX).min(ready),
        }
    }
}

/// Returns the IDs of the first [`MAX_LISTED_NODES`] nodes that are starting or unready.
fn not_ready(observation: &Observation) -> Vec<NodeId> {
    observation
        .nodes()
        .iter()
        .filter(|sample| matches!(sample.state, NodeState::Starting | NodeState::Unready))
        .flat_map(|sample| {
            (0..u64::from(sample.count)).map(|index| NodeId(sample.node.0.saturating_add(index)))
        })
        .take(MAX_LISTED_NODES)
        .collect()
}

/// A guard that allows a scale-in only if a minimum share of the fleet is ready before and after it.
#[cfg(feature = "serde")]
#[derive(serde::Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct UncheckedShare {
    /// The share of the fleet that must be ready, per mille.
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 1_000)))]
    permille: u32,
}

#[cfg(feature = "serde")]
impl TryFrom<UncheckedShare> for ReadyShare {
    type Error = ReadyShareError;
    fn try_from(unchecked: UncheckedShare) -> Result<Self, ReadyShareError> {
        Self::new(unchecked.permille)
    }
}

/// A minimum ready share that is not from 1 to 1,000 per mille.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("ready_share.permille must be from 1 to 1000, not {}", .permille)]
pub struct ReadyShareError {
    /// The rejected share, per mille.
    pub permille: u32,
}
