//! Selects the merge that the merge inspector shows.

mod table;

use quorate_sim::Lab;
use quorate_sim::sets::Merge;
use quorate_sim::watch::Cluster;

use super::tombstones::Tracker;
use crate::lab::protocol::merges::MergeView;

/// The table of the merge that is shown, and also the classic OR-Set's table if `is_compared`.
pub(crate) fn details(lab: &Lab, is_compared: bool) -> Option<MergeView> {
    let merge = shown(lab)?;
    let tracker = Cluster(lab.world()).watcher::<Tracker>();
    let classic = match tracker {
        Some(tracker) if is_compared => tracker.classic.last_join(merge.node, merge.from),
        _ => None,
    };
    Some(table::view(merge, classic.as_ref(), lab.end()))
}

/// The merge of this very instant, as after a breakpoint or a step.
pub(crate) fn current(lab: &Lab) -> Option<&Merge> {
    let latest = lab.world().set_activity()?.merge.as_deref();
    latest.filter(|merge| merge.at == lab.now())
}

/// The merge of this instant, or else the most informative one of the latest burst.
pub(crate) fn shown(lab: &Lab) -> Option<&Merge> {
    current(lab).or(lab.world().set_activity()?.featured_merge.as_deref())
}

#[cfg(test)]
mod tests;
