//! The merges and prunes of the last moments.
//!
//! A delta is in flight for a few milliseconds, so the stage keeps showing it after it arrives. It reads these events
//! from the history's marks instead of remembering frames, so a rewind or a link shows the same picture.

use std::collections::BTreeMap;

use quorate::{Micros, NodeId};
use quorate_sim::{History, MarkKind, Snapshot};

/// Even in slow motion, an event stays for this much simulated time.
const SHORTEST: Micros = Micros::from_millis(600);
/// Limits the work in a busy run.
const MOST_MARKS: usize = 1_000;

/// The latest merge and the latest prune of each node.
#[derive(Debug, Default)]
pub(super) struct Recent {
    pub(super) merges: BTreeMap<NodeId, Delivery>,
    /// The bytes that each prune freed.
    pub(super) prunes: BTreeMap<NodeId, u64>,
}

/// A delta that was merged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Delivery {
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    /// What it carried: `+milk −bread`.
    pub(super) label: String,
    /// How a conflict was decided: `the concurrent add of milk wins`.
    pub(super) conflict: Option<String>,
}

impl Recent {
    /// What happened during the `span` before `snapshot`.
    pub(super) fn new(history: &History, snapshot: &Snapshot, span: Micros) -> Self {
        let marks = history.marks();
        let past = &marks[..marks.partition_point(|mark| mark.event <= snapshot.events)];
        let start = past.partition_point(|mark| snapshot.now.since(mark.at) > span.max(SHORTEST));
        let mut recent = Self::default();
        for mark in past[start..].iter().rev().take(MOST_MARKS) {
            let Some(node) = mark.node else { continue };
            match mark.kind {
                MarkKind::Merge if !recent.merges.contains_key(&node) => {
                    let delivery = Delivery::parse(node, &mark.text);
                    recent.merges.extend(delivery.map(|it| (node, it)));
                }
                MarkKind::Prune => {
                    let bytes = mark.text.rsplit(' ').find_map(|word| word.parse().ok());
                    recent.prunes.entry(node).or_insert(bytes.unwrap_or(0));
                }
                _ => {}
            }
        }
        recent
    }
}

impl Delivery {
    /// Reads the text of a merge mark: `merges +milk from n3` or `merges the full state of n3 (+milk)`, followed by
    /// `; ` and the outcome if there was a conflict.
    pub(super) fn parse(to: NodeId, text: &str) -> Option<Self> {
        let text = text.strip_prefix("merges ")?;
        let (text, conflict) = match text.rsplit_once("; ") {
            Some((text, conflict)) if conflict.ends_with(" wins") => (text, Some(conflict)),
            _ => (text, None),
        };
        let (label, from) = match text.strip_prefix("the full state of n") {
            Some(rest) => ("full state", rest.split(' ').next()?),
            None => text.rsplit_once(" from n")?,
        };
        Some(Self {
            from: NodeId(from.parse().ok()?),
            to,
            label: label.to_owned(),
            conflict: conflict.map(str::to_owned),
        })
    }

    /// Whether its label names `element` as added.
    pub(super) fn adds(&self, element: &str) -> bool {
        // An element may contain spaces, so its name ends only where the next part of the label begins.
        let is_end = |rest: &str| {
            rest.is_empty()
                || [" +", " −", " and "]
                    .iter()
                    .any(|next| rest.starts_with(next))
        };
        let added = self
            .label
            .match_indices('+')
            .map(|(at, _)| &self.label[at + 1..]);
        added
            .filter_map(|rest| rest.strip_prefix(element))
            .any(is_end)
    }
}
