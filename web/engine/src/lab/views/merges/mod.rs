//! Selects the merge that the merge inspector shows, and moves the run from one merge to the next.

mod table;

use quorate_sim::sets::Merge;
use quorate_sim::watch::Cluster;
use quorate_sim::{Lab, MarkKind};

use super::Engine;
use super::breakpoints::MergeBreakpoint;
use super::driver::Mode;
use super::tombstones::Tracker;
use crate::protocol::Direction;
use crate::protocol::merges::MergeView;

impl Engine {
    /// Pauses at the next or the previous merge. Going forward simulates as far as it takes.
    pub(super) fn go_to_merge(&mut self, direction: Direction) {
        if direction == Direction::Forward {
            self.driver.breakpoints.merge = Some(MergeBreakpoint::Any);
            self.driver.set_mode(Mode::FlatOut);
            return;
        }
        let lab = self.driver.lab();
        let marks = lab.history().marks();
        let earlier = &marks[..marks.partition_point(|mark| mark.at < lab.now())];
        let previous = earlier.iter().rfind(|mark| mark.kind == MarkKind::Merge);
        if let Some(at) = previous.map(|mark| mark.at) {
            self.driver.seek(at);
        }
        self.driver.set_mode(Mode::Paused);
    }
}

/// The table of the merge that is shown, and also the classic OR-Set's table if `is_compared`.
pub(super) fn details(lab: &Lab, is_compared: bool) -> Option<MergeView> {
    let merge = shown(lab)?;
    let tracker = Cluster(lab.world()).watcher::<Tracker>();
    let classic = match tracker {
        Some(tracker) if is_compared => tracker.classic.last_join(merge.node, merge.from),
        _ => None,
    };
    Some(table::view(merge, classic.as_ref(), lab.end()))
}

/// The merge of this very instant, as after a breakpoint or a step.
pub(super) fn current(lab: &Lab) -> Option<&Merge> {
    let latest = lab.world().set_activity()?.merge.as_deref();
    latest.filter(|merge| merge.at == lab.now())
}

/// The merge of this instant, or else the most informative one of the latest burst.
pub(super) fn shown(lab: &Lab) -> Option<&Merge> {
    current(lab).or(lab.world().set_activity()?.featured_merge.as_deref())
}

#[cfg(test)]
mod tests;
