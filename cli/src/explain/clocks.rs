//! Compares the nodes' clocks at the elections that they saw together, and corrects those that are far off.

use std::collections::BTreeMap;

use super::elections;
use super::event::{Event, SECOND, Time};
use super::group::Group;
use super::words::duration;

/// A smaller difference may be the delay of a message.
const NOISE: Time = SECOND;

/// For each node, how far the clocks of other nodes are ahead of its own.
type Differences = BTreeMap<u64, BTreeMap<u64, Time>>;

/// Moves each node's events to the median clock of the group, and returns a note for each node that it moved.
pub(super) fn correct(group: &mut Group) -> Vec<String> {
    let offsets = offsets(&differences(group));
    for event in group.histories.values_mut().flatten() {
        if let Some((offset, _)) = offsets.get(&event.member.node) {
            event.at = event.at.saturating_sub(*offset).clamp(0, Time::MAX / 8);
        }
    }
    let notes = offsets.iter().map(|(node, (offset, reference))| {
        let side = if *offset > 0 { "ahead of" } else { "behind" };
        format!(
            "The clocks disagree: at the same elections, n{node}'s was about {} {side} n{reference}'s. The times \
             above are by n{reference}'s clock, and in the order of the terms.",
            duration(offset.saturating_abs())
        )
    });
    notes.collect()
}

fn differences(group: &Group) -> Differences {
    let mut samples = BTreeMap::<_, Vec<Time>>::new();
    for reports in elections::reports(group).values() {
        // A node that was cut off learns of a leader late, so the one with the shortest wait is the best witness.
        let waited = reports.iter().filter(|report| report.duration.is_some());
        let Some(witness) = waited.min_by_key(|report| report.duration) else {
            continue;
        };
        for other in reports.iter().filter(|it| are_simultaneous(witness, it)) {
            let (one, two) = (witness.member.node, other.member.node);
            let ahead = other.at - witness.at;
            samples.entry((one, two)).or_default().push(ahead);
            samples.entry((two, one)).or_default().push(-ahead);
        }
    }
    let mut differences = Differences::new();
    for ((one, other), mut ahead) in samples {
        ahead.sort_unstable();
        // If the difference changed, one correction would falsify a part of the log.
        if ahead[ahead.len() - 1] - ahead[0] <= NOISE {
            let median = ahead[ahead.len() / 2];
            differences.entry(one).or_default().insert(other, median);
        }
    }
    differences
}

/// Two nodes that lost the same leader, and then waited equally long, learned of the new one at the same time.
fn are_simultaneous(one: &Event, other: &Event) -> bool {
    let waits = one.duration.zip(other.duration);
    one.member != other.member
        && one.peer.is_some()
        && one.peer == other.peer
        && waits.is_some_and(|(one, other)| (one - other).abs() <= NOISE / 2)
}

/// Returns the nodes that are far off, each with its offset and the node that it is measured against.
fn offsets(differences: &Differences) -> BTreeMap<u64, (Time, u64)> {
    let mut unvisited = differences.clone();
    let mut offsets = BTreeMap::new();
    while let Some((first, neighbors)) = unvisited.pop_first() {
        let mut connected: Vec<(Time, u64)> = vec![(0, first)];
        let mut pending = vec![(0, neighbors)];
        while let Some((base, neighbors)) = pending.pop() {
            for (node, ahead) in neighbors {
                if let Some(next) = unvisited.remove(&node) {
                    let offset = ahead.saturating_add(base);
                    connected.push((offset, node));
                    pending.push((offset, next));
                }
            }
        }
        connected.sort_unstable();
        let (median, reference) = connected[(connected.len() - 1) / 2];
        for (offset, node) in connected {
            let offset = offset.saturating_sub(median);
            if offset.saturating_abs() > NOISE {
                offsets.insert(node, (offset, reference));
            }
        }
    }
    offsets
}
