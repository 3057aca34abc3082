//! What a replica remembers beside the sets: contexts, horizons, journals, and what it forgets.

use quorate_base::NodeId;
use quorate_crdt::{Dot, PruneCertificate, Store, VersionVector};

use super::{Finding, Invariant, Ledger, Seen, Sets};

/// The most that a live dot takes, in bytes.
const PER_LIVE: usize = 32;
/// The most that a replica takes in context and horizon.
const PER_REPLICA: usize = 48;
/// The most that a record takes beside its path and the dots it removes.
const PER_TOMBSTONE: usize = 80;
/// The most that a removed dot takes in a record.
const PER_REMOVED_DOT: usize = 24;

impl Sets {
    /// Contexts hold only what was made and never fall; horizons lie within them and never fall.
    pub(super) fn check_vectors(
        &self,
        ledger: &mut Ledger,
        node: NodeId,
        store: &Store,
        before: &Seen,
        (context, horizon): (&VersionVector, &VersionVector),
    ) {
        let invented = context.iter().find(|(replica, seen)| {
            let made = self.made.get(replica).copied().unwrap_or(0);
            *seen > made
        });
        let fallen = fallen(store, &before.context, context);
        let broken = match (invented, fallen) {
            (Some((replica, seen)), _) => {
                let made = self.made.get(&replica).copied().unwrap_or(0);
                Some(format!(
                    "{node} has seen {seen} events from {replica}, which created only {made}"
                ))
            }
            (None, Some((dot, now))) => Some(format!(
                "{node} had seen {dot}, but its counter fell back to {now}"
            )),
            (None, None) => None,
        };
        ledger.check(
            Invariant::NoGaps,
            broken.map(|words| Finding::of(node, words)),
        );
        let sunk = self::fallen(store, &before.horizon, horizon);
        let broken = (!context.covers(horizon) || sunk.is_some()).then(|| {
            let words = format!(
                "{node}'s pruning horizon {horizon} is not between its previous horizon {} and its version \
                 {context}",
                before.horizon
            );
            Finding::of(node, words)
        });
        ledger.check(Invariant::ValidHorizon, broken);
    }

    /// How many records the journal must have, after a horizon has risen and removing events are new.
    pub(super) fn tombstones_after(
        &self,
        before: &Seen,
        horizon: &VersionVector,
        new: &[Dot],
    ) -> usize {
        let risen = horizon.meet(&before.context);
        let forgotten = self.facts.removing_between(&before.horizon, &risen);
        let added = new.iter().filter(|dot| !horizon.contains(**dot)).count();
        (before.tombstones + added).saturating_sub(forgotten)
    }

    /// Checks the invariant that a simulated CRDT replica's metadata stays bounded after it has pruned tombstones. The
    /// bound depends on the live elements, the number of replicas, and the tombstones that some replica may still lack.
    /// O(those tombstones).
    pub(crate) fn pruned(
        &self,
        ledger: &mut Ledger,
        node: NodeId,
        store: &Store,
        certificate: &PruneCertificate,
    ) {
        self.check_certificate(ledger, node, store, certificate);
        let frontier = store.table().expand(&certificate.frontier);
        let context = store.table().expand(store.context());
        let open = store.context().len().max(store.horizon().len());
        let lacking: usize = self
            .facts
            .between(&frontier, &context)
            .filter(|(_, fact)| !fact.removes.is_empty())
            .map(|(_, fact)| {
                let removes = fact.removes.len() * PER_REMOVED_DOT;
                PER_TOMBSTONE + fact.path.as_bytes().len() + removes
            })
            .sum();
        let bound = PER_LIVE * store.live_len() + PER_REPLICA * open + lacking;
        let metadata = store.size().metadata();
        let broken = (metadata > bound).then(|| {
            let words = format!(
                "{node} holds {metadata} bytes of metadata after pruning, but the limit is {bound} for {} \
                 elements, {open} replicas and {lacking} bytes of unreplicated tombstones",
                store.live_len()
            );
            Finding::of(node, words)
        });
        ledger.check(Invariant::BoundedMetadata, broken);
    }

    /// A certificate names what it rests on: rows that their owners durably hold, their meet, and
    /// ranges within it.
    fn check_certificate(
        &self,
        ledger: &mut Ledger,
        node: NodeId,
        store: &Store,
        certificate: &PruneCertificate,
    ) {
        let lies = certificate.rows.iter().find(|(owner, row)| {
            let durable = self.seen.get(&owner.node).map(|seen| &seen.disk);
            !durable.is_some_and(|durable| durable.covers(row)) && !row.is_empty()
        });
        let mut rows = certificate.rows.iter().map(|(_, row)| row);
        let first = rows.next().cloned().unwrap_or_default();
        let meet = rows.fold(first, |meet, row| meet.meet(row));
        let beyond = certificate
            .pruned
            .iter()
            .find(|(replica, range)| *range.end() > certificate.frontier.get(*replica));
        let uncertified = store
            .table()
            .active()
            .find(|replica| !certificate.rows.iter().any(|(owner, _)| owner == replica));
        let words = if let Some((owner, row)) = lies {
            Some(format!("{owner} does not have version {row} on disk"))
        } else if meet != certificate.frontier {
            Some(format!(
                "the frontier {} differs from the replicas' common version {meet}",
                certificate.frontier
            ))
        } else if let Some((replica, range)) = beyond {
            Some(format!(
                "it pruned {replica} up to {}, beyond the frontier",
                range.end()
            ))
        } else {
            uncertified.map(|replica| format!("it omits the active replica {replica}"))
        };
        let broken = words.map(|words| {
            Finding::of(
                node,
                format!("{node}'s pruning certificate is invalid: {words}"),
            )
        });
        ledger.check(Invariant::PruneCertificates, broken);
    }

    /// Checks that no events are lost when `node` is switched off: every participant in `others` must hold its events
    /// durably.
    pub(crate) fn switched_off(
        &self,
        ledger: &mut Ledger,
        node: NodeId,
        others: impl IntoIterator<Item = NodeId>,
    ) {
        let Some(left) = self.seen.get(&node) else {
            return;
        };
        let lacking = |other: NodeId| {
            let durable = &self.seen.get(&other)?.disk;
            let mut own = left
                .context
                .iter()
                .filter(|(replica, _)| replica.node == node);
            own.find_map(|(replica, made)| {
                let held = durable.get(replica);
                (held < made).then_some((other, replica, made, held))
            })
        };
        let broken = others
            .into_iter()
            .filter(|other| *other != node)
            .find_map(lacking);
        let broken = broken.map(|(other, replica, made, held)| {
            let words = format!(
                "{node} was stopped, but {other} has only {held} of the {made} events from {replica} on disk"
            );
            Finding::about([node, other], words)
        });
        ledger.check(Invariant::SafeDrain, broken);
    }
}

/// The first entry of `before` that `after` no longer has, unless the table has given it up; and
/// what `after` has.
fn fallen(store: &Store, before: &VersionVector, after: &VersionVector) -> Option<(Dot, u64)> {
    if after.covers(before) {
        return None;
    }
    let is_given_up = |replica| {
        store
            .table()
            .expired()
            .any(|(expired, _)| expired == replica)
    };
    before
        .iter()
        .filter(|(replica, _)| !is_given_up(*replica))
        .find(|(replica, seen)| after.get(*replica) < *seen)
        .map(|(replica, seen)| (Dot::new(replica, seen), after.get(replica)))
}

/// The journal must have every removing event above the horizon. O(1): as many as there are.
pub(super) fn check_tombstones(
    ledger: &mut Ledger,
    node: NodeId,
    store: &Store,
    tombstones: usize,
) {
    let broken = (store.journal_len() != tombstones).then(|| {
        let kept = store.journal_len();
        let words = if kept < tombstones {
            format!(
                "{node} discarded tombstones that others may need: it has {kept} of {tombstones}"
            )
        } else {
            format!("{node} has more tombstones than unpruned removals: {kept} for {tombstones}")
        };
        Finding::of(node, words)
    });
    ledger.check(Invariant::CompleteJournals, broken);
}
