//! Counterfactuals: the smallest change that would make the threshold rule propose a different size.
//!
//! Operators most often ask "Why is it not scaling?", and a wrong guess is worse than no answer. So each answer is
//! tested:
//!
//! 1. Choose a hypothetical [`Change`], such as "CPU rises to 80%".
//! 2. Apply the change to a copy of the [`Reading`], which is the input of the threshold rule.
//! 3. Evaluate the copy. The resulting size becomes the target of a [`Counterfactual`](crate::Counterfactual).
//!
//! The caller discards a change of the load if the target stays the same.

use super::{Proposal, Reading, Threshold, ThresholdRecord, ThresholdRule, Verdict};
use crate::{Bounds, Change, Level, Resource};

impl Threshold {
    /// Returns a hypothetical change to `reading`, and the evaluation after that change.
    ///
    /// `record` is the result of evaluating the unchanged `reading`.
    pub(crate) fn after_smallest_change(
        &self,
        reading: &Reading,
        record: &ThresholdRecord,
        bounds: Bounds,
    ) -> Option<(Change, ThresholdRecord)> {
        let change = smallest_change(reading.current, record, bounds)?;
        Some((change, self.after(change, *reading, &record.proposals)?))
    }

    /// Returns the evaluation after `change`, or `None` if `change` affects neither the load nor the cooldown.
    fn after(
        &self,
        change: Change,
        mut reading: Reading,
        proposals: &[Proposal],
    ) -> Option<ThresholdRecord> {
        match change {
            Change::CooldownOver { .. } => reading.since_last_action = None,
            // Every high resource falls to just below its upper threshold.
            Change::HighOnesFall => {
                for high in proposals
                    .iter()
                    .filter(|each| each.verdict == Verdict::High)
                {
                    set_level(&mut reading, high.resource, high.level.map(|_| high.up - 1));
                }
            }
            // One resource rises. Its level stays `Partial` unless every ready node already reported it.
            Change::Rises { resource, level } => {
                let raised = match reading.level(resource) {
                    Level::Complete(_) => Level::Complete(level),
                    Level::Partial(_) | Level::Unknown => Level::Partial(level),
                };
                set_level(&mut reading, resource, raised);
            }
            // Every ready node reports every resource at or below the lower threshold.
            Change::AllLow => {
                for each in proposals {
                    let low = each
                        .level
                        .value()
                        .map_or(each.down, |value| value.min(each.down));
                    set_level(&mut reading, each.resource, Level::Complete(low));
                }
            }
            _ => return None,
        }
        Some(self.evaluate(&reading))
    }
}

/// Chooses the change to test, based on the case that decided `record`. A scale-out is tested only if `current` is
/// below the maximum of `bounds`.
fn smallest_change(current: u32, record: &ThresholdRecord, bounds: Bounds) -> Option<Change> {
    let proposals = &record.proposals;
    let rise_that_scales_out = (current < bounds.max_nodes())
        .then(|| raise_to_upper_threshold(proposals))
        .flatten();
    match record.rule {
        ThresholdRule::Cooldown => Some(Change::CooldownOver {
            remaining: record.cooldown.remaining(),
        }),
        ThresholdRule::UpThreshold(_) => Some(Change::HighOnesFall),
        ThresholdRule::DownThresholds if current <= bounds.min_nodes() => rise_that_scales_out,
        ThresholdRule::DownThresholds => raise_above_lower_threshold(proposals),
        ThresholdRule::MissingData if current > bounds.min_nodes() => Some(Change::AllLow),
        ThresholdRule::MissingData => rise_that_scales_out,
        ThresholdRule::WithinRange => rise_that_scales_out.or(Some(Change::AllLow)),
    }
}

/// Sets the level of `resource` in `reading`. For the queue, `level` is in requests per node.
fn set_level(reading: &mut Reading, resource: Resource, level: Level) {
    match resource {
        Resource::Cpu => reading.cpu = level,
        Resource::Memory => reading.memory = level,
        Resource::Queue => {
            // `queue_total` is in thousandths of a request. With one node, the total equals the level per node.
            reading.queue_total = level.map(|requests| requests.saturating_mul(1_000));
            reading.queue_nodes = 1;
        }
    }
}

/// Returns a change that raises one resource to its upper threshold: the resource closest to that threshold.
fn raise_to_upper_threshold(proposals: &[Proposal]) -> Option<Change> {
    let closest = closest_to_threshold(proposals, |each| each.up)?;
    Some(Change::Rises {
        resource: closest.resource,
        level: closest.up,
    })
}

/// Returns a change that raises one resource just above its lower threshold: the resource closest to that threshold.
fn raise_above_lower_threshold(proposals: &[Proposal]) -> Option<Change> {
    let closest = closest_to_threshold(proposals, |each| each.down)?;
    Some(Change::Rises {
        resource: closest.resource,
        level: closest.down + 1,
    })
}

/// Returns the proposal of the resource with the highest ratio of level to `threshold`. A tie goes to the first.
fn closest_to_threshold(
    proposals: &[Proposal],
    threshold: impl Fn(&Proposal) -> i64,
) -> Option<&Proposal> {
    let ratio = |each: &Proposal| {
        let level = i128::from(each.level.value().unwrap_or(0));
        level.saturating_mul(1_000) / i128::from(threshold(each).max(1))
    };
    proposals.iter().rev().max_by_key(|each| ratio(each))
}
