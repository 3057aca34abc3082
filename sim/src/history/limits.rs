//! A run with random faults elects leaders and changes roles for as long as it goes on. When a list has twice what it
//! keeps, its oldest items go. One band takes the place of the faults, so that their time does not look quiet.

use quorate_base::NodeId;

use super::faults::Cause;
use super::{FaultBand, History, marks};

const LEADERS: usize = 10_000;
const FAULTS: usize = 2_000;
/// Of each node.
const ROLES: usize = 2_000;

impl History {
    /// Drops the oldest marks, leaders and faults, if there are far too many.
    pub(super) fn keep_limits(&mut self) {
        let has_dropped = marks::thin(&mut self.marks)
            | thin(&mut self.leaders, LEADERS, |leader| leader.to.is_some())
            | thin_faults(&mut self.faults);
        self.thinnings += u64::from(has_dropped);
    }

    /// The same for the roles of a node.
    pub(super) fn keep_limit_of_roles(&mut self, node: NodeId) {
        let spans = self.roles.get_mut(&node);
        let has_dropped = spans.is_some_and(|spans| thin(spans, ROLES, |_| true));
        self.thinnings += u64::from(has_dropped);
    }
}

fn thin_faults(faults: &mut Vec<FaultBand>) -> bool {
    let from = faults.first().map(|fault| fault.from).unwrap_or_default();
    let has_dropped = thin(faults, FAULTS, |fault| fault.to.is_some());
    if has_dropped {
        let many = FaultBand {
            label: "earlier faults (details discarded)".into(),
            nodes: Vec::new(),
            from,
            to: Some(faults[faults.len() - FAULTS].from),
            cause: Cause::Many,
        };
        faults.insert(0, many);
    }
    has_dropped
}

/// Keeps the last so many items and those that have not ended, if there are twice as many; whether any went.
fn thin<T>(items: &mut Vec<T>, kept: usize, has_ended: fn(&T) -> bool) -> bool {
    let before = items.len();
    if before >= 2 * kept {
        let mut places = 0..before;
        items.retain(|item| places.next() >= Some(before - kept) || !has_ended(item));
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
        assert!((LEADERS..2 * LEADERS).contains(&history.leaders().len()));
        assert!((FAULTS..2 * FAULTS).contains(&history.faults().len()));
        assert!((ROLES..2 * ROLES).contains(&history.roles(node).len()));
        assert_eq!(history.leaders().last().unwrap().term, 25_000);
        let [many, lasting, oldest, ..] = history.faults() else {
            panic!("too few faults");
        };
        assert_eq!((many.from, many.to), (Micros(1), Some(oldest.from)));
        assert_eq!(lasting.nodes, [paused]);

        assert_eq!(copy.leaders(), history.leaders());
        assert_eq!(copy.faults(), history.faults());
        assert_eq!(copy.marks(), history.marks());
        assert_eq!(copy.roles(node), history.roles(node));

        // After an action in that time, the faults that are not kept do not go on for ever.
        history.truncate(Micros(100), 100);
        assert_eq!(history.faults()[0].to, Some(Micros(100)));
    }
}
