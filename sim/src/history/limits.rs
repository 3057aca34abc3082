//! Limits the memory of a history, which would otherwise grow for as long as random faults continue.
//!
//! When a list reaches twice its limit, its oldest items are dropped. A single band replaces the dropped faults, so
//! that their period does not look free of faults.

use quorate_base::NodeId;

use super::faults::Cause;
use super::{FaultBand, History, marks};

const KEPT_LEADERS: usize = 10_000;
const KEPT_FAULTS: usize = 2_000;
/// The limit applies to each node separately.
const KEPT_ROLES: usize = 2_000;

impl History {
    /// Drops the oldest marks, leaders and faults, if there are far too many.
    pub(super) fn enforce_limits(&mut self) {
        let dropped_marks = marks::thin(&mut self.marks);
        let dropped_leaders = thin(&mut self.leaders, KEPT_LEADERS, |leader| {
            leader.to.is_some()
        });
        let dropped_faults = thin_faults(&mut self.faults);
        if dropped_marks || dropped_leaders || dropped_faults {
            self.thinnings += 1;
        }
    }

    /// Drops the oldest role spans of `node`, if there are far too many.
    pub(super) fn enforce_role_limit(&mut self, node: NodeId) {
        let spans = self.roles.get_mut(&node);
        let has_dropped = spans.is_some_and(|spans| thin(spans, KEPT_ROLES, |_| true));
        if has_dropped {
            self.thinnings += 1;
        }
    }
}

/// Replaces the oldest finished faults with one summary band, if there are too many. Returns whether it did.
fn thin_faults(faults: &mut Vec<FaultBand>) -> bool {
    let from = faults.first().map_or_default(|fault| fault.from);
    let has_dropped = thin(faults, KEPT_FAULTS, |fault| fault.to.is_some());
    if has_dropped {
        let summary = FaultBand {
            label: "earlier faults (details discarded)".into(),
            nodes: Vec::new(),
            from,
            to: Some(faults[faults.len() - KEPT_FAULTS].from),
            cause: Cause::Summary,
        };
        faults.insert(0, summary);
    }
    has_dropped
}

/// If there are at least `2 * kept` items, keeps only the last `kept` and those that have not ended. Returns whether
/// any were dropped.
fn thin<T>(items: &mut Vec<T>, kept: usize, has_ended: fn(&T) -> bool) -> bool {
    let before = items.len();
    if before >= 2 * kept {
        let first_kept = before - kept;
        let mut index = 0;
        items.retain(|item| {
            let is_recent = index >= first_kept;
            index += 1;
            is_recent || !has_ended(item)
        });
    }
    items.len() < before
}

#[cfg(test)]
mod tests {
    use quorate_base::Micros;
    use quorate_raft::{Role, RoleChangeReason};

    use super::*;
    use crate::history::HistoryCursor;
    use crate::notice::{Notice, NoticeKind};
    use crate::{Action, Scenario};

    /// One node is paused for good, and another is elected, crashes and restarts again and again.
    #[test]
    fn a_history_of_endless_faults_has_limits_and_its_copy_follows() {
        let (node, paused) = (NodeId(1), NodeId(2));
        let mut history = History::new(&Scenario::quiet("", 3));
        let (mut cursor, mut copy) = (HistoryCursor::default(), History::default());
        let acted = |action| NoticeKind::Acted { action };
        let elected = |term| NoticeKind::Role {
            from: Role::Candidate,
            to: Role::Leader,
            term,
            reason: RoleChangeReason::ElectionWon,
        };
        let terms = (1..=25_000).flat_map(|term| {
            let (crash, restart) = (Action::Crash { node }, Action::Restart { node });
            [elected(term), acted(crash), acted(restart)]
        });
        let pause = acted(Action::Pause { node: paused });
        for (event, kind) in (1..).zip(std::iter::once(pause).chain(terms)) {
            let (at, node) = (Micros(event), Some(node));
            history.record(&Notice {
                at,
                event,
                node,
                kind,
            });
            if event % 1_000 == 1 {
                copy.take(history.update(&mut cursor));
            }
        }
        assert!((KEPT_LEADERS..2 * KEPT_LEADERS).contains(&history.leaders().len()));
        assert!((KEPT_FAULTS..2 * KEPT_FAULTS).contains(&history.faults().len()));
        assert!((KEPT_ROLES..2 * KEPT_ROLES).contains(&history.roles(node).len()));
        assert_eq!(history.leaders().last().unwrap().term, 25_000);
        let [summary, lasting, oldest, ..] = history.faults() else {
            panic!("too few faults");
        };
        assert_eq!((summary.from, summary.to), (Micros(1), Some(oldest.from)));
        assert_eq!(lasting.nodes, [paused]);

        assert_eq!(copy.leaders(), history.leaders());
        assert_eq!(copy.faults(), history.faults());
        assert_eq!(copy.marks(), history.marks());
        assert_eq!(copy.roles(node), history.roles(node));

        // Truncating inside the summary band ends it, instead of reopening it.
        history.truncate(Micros(100), 100);
        assert_eq!(history.faults()[0].to, Some(Micros(100)));
    }
}
