//! Checks that all replicas have the same membership table in each epoch, and agree on the events of closed replicas.

use std::sync::Arc;

use quorate_base::NodeId;
use quorate_crdt::{ReplicaId, Table};

use super::{Finding, Invariant, Ledger, Seen, Sets};

/// How many of the latest tables are kept for comparison.
const MAX_TABLES: usize = 64;

impl Sets {
    /// Checks a replica's membership table if it has changed. An unmanaged table lists no members, so it is not
    /// checked.
    pub(super) fn check_epoch(
        &mut self,
        ledger: &mut Ledger,
        node: NodeId,
        own: ReplicaId,
        table: &Arc<Table>,
        before: &Seen,
    ) {
        let previous = before.table.as_ref();
        if !table.is_managed() || previous.is_some_and(|previous| Arc::ptr_eq(previous, table)) {
            return;
        }
        let first = self
            .tables
            .entry(table.epoch())
            .or_insert_with(|| Arc::clone(table));
        let differs = **first != **table;
        if self.tables.len() > MAX_TABLES {
            self.tables.pop_first();
        }
        let problem = if differs {
            Some(format!(
                "a membership table that differs from other nodes' for epoch {}",
                table.epoch()
            ))
        } else {
            let closed = table.closed();
            let was_open =
                |replica| previous.is_none_or(|previous| previous.closed_at(replica).is_none());
            closed
                .filter(|(replica, _)| was_open(*replica))
                .find_map(|(replica, at)| disagreement(before, own, replica, at))
        };
        let broken = problem.map(|problem| {
            Finding::of(
                node,
                format!("{node} entered epoch {} with {problem}", table.epoch()),
            )
        });
        ledger.check(Invariant::EpochAgreement, broken);
    }
}

/// Describes the problem if replica `own` holds the wrong number of events from `replica`, which was closed at `at`
/// events. An active replica must hold exactly that many, and a returning one at most that many.
fn disagreement(before: &Seen, own: ReplicaId, replica: ReplicaId, at: u64) -> Option<String> {
    let held = before.context.get(replica);
    let lists_as_active = |table: &Arc<Table>| table.is_active(own);
    let was_active = !before.is_retired && before.table.as_ref().is_some_and(lists_as_active);
    let disagrees = if was_active { held != at } else { held > at };
    disagrees.then(|| format!("{held} events from {replica}, which was closed at {at} events"))
}
