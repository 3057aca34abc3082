//! Records merges in the history. A merge that affects the set gets a mark, and any other gets only an event row.

use quorate_base::NodeId;

use super::{EventRow, History, Mark, MarkKind};
use crate::notice::Notice;
use crate::sets::Merge;

impl History {
    /// Marks a merge, unless its event was recorded before. Call it before recording the notices of that event.
    pub(crate) fn record_merge(&mut self, merge: &Merge) {
        if merge.event <= self.last_event {
            return;
        }
        let summary = merge.summary();
        let text = match merge.conflict() {
            Some(element) => format!("merges {summary}; the concurrent add of {element} wins"),
            None => format!("merges {summary}"),
        };
        let (at, event, node) = (merge.at, merge.event, Some(merge.node));
        let kind = MarkKind::Merge;
        self.add_row(EventRow {
            at,
            event,
            kind: kind.name(),
            node,
            text: text.clone(),
        });
        self.marks.push(Mark {
            at,
            event,
            kind,
            node,
            text,
        });
        self.enforce_limits();
    }

    /// Adds a row for a merge that has no mark, such as an update of the counter.
    pub(super) fn merged(&mut self, notice: &Notice, from: NodeId, updates: u64) {
        let marks_this_merge =
            |mark: &Mark| mark.kind == MarkKind::Merge && mark.event == notice.event;
        if self.marks.last().is_some_and(marks_this_merge) {
            return;
        }
        let noun = if updates == 1 { "update" } else { "updates" };
        let text = format!("merges {updates} {noun} from {from}; the set does not change");
        self.row(notice, MarkKind::Merge.name(), text);
    }
}
