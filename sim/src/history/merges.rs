//! Merges in the history: a mark for each that concerns the set, and only an event row for the others.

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
        self.keep_limits();
    }

    /// Adds a row for a merge that has no mark, such as an update of the counter.
    pub(super) fn merged(&mut self, notice: &Notice, from: NodeId, updates: u64) {
        let is_its_mark = |mark: &Mark| mark.kind == MarkKind::Merge && mark.event == notice.event;
        if self.marks.last().is_some_and(is_its_mark) {
            return;
        }
        let noun = if updates == 1 { "update" } else { "updates" };
        let text = format!("merges {updates} {noun} from {from}; the set does not change");
        self.row(notice, MarkKind::Merge.name(), text);
    }
}
