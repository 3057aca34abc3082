//! What a replica must show, from the events it has seen.

use std::collections::BTreeSet;

use quorate_base::NodeId;
use quorate_crdt::{Dot, Event, Path, ReplicaId, Store, VersionVector};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::facts::stamp_of;
use super::{Finding, Invariant, Ledger, RECENT, Seen, Sets};

impl Sets {
    /// A mutation removes exactly what was live under its path where it was made: what it did not
    /// remove was concurrent, and wins. An event with a payload may remove nothing, as a counter's do.
    pub(super) fn check_removes(&self, ledger: &mut Ledger, node: NodeId, event: &Event) {
        if event.payload.is_some() && event.removes.is_empty() {
            return;
        }
        let seen = self.seen.get(&node);
        let expected =
            seen.map_or_else(BTreeSet::new, |seen| seen.expected.live_under(&event.path));
        let broken = (!expected.iter().eq(event.removes.iter())).then(|| {
            let words = format!(
                "{node}'s event {} at {} supersedes {}, but the live events there were {}",
                event.dot,
                event.path,
                list(event.removes.iter()),
                list(expected.iter())
            );
            Finding::of(node, words)
        });
        ledger.check(Invariant::AddWins, broken);
    }

    /// A write to a register is stamped above all that its writer has seen there, dead or live:
    /// otherwise one of those could show again in its place.
    pub(super) fn check_stamp(&self, ledger: &mut Ledger, node: NodeId, event: &Event) {
        let Some(stamp) = stamp_of(event) else {
            return;
        };
        let seen = self.seen.get(&node);
        let newest = seen.and_then(|seen| seen.expected.newest(&event.path));
        let above = newest.filter(|(newest, _)| *newest >= stamp);
        let broken = above.map(|(newest, dot)| {
            let words = format!(
                "{node} stamped write {} with {} s, although it had seen {dot}, stamped {} s",
                event.dot, stamp.time, newest.time
            );
            Finding::of(node, words)
        });
        ledger.check(Invariant::LastWriterWins, broken);
    }

    /// Events that are new to a replica: it must have seen what they remove. Adds to `paths` where
    /// they may have changed anything; the vector up to which they were new.
    pub(super) fn check_new_events(
        &self,
        ledger: &mut Ledger,
        node: NodeId,
        before: &Seen,
        context: &VersionVector,
        paths: &mut BTreeSet<Path>,
    ) -> Vec<Dot> {
        let mut removing = Vec::new();
        for (dot, fact) in self.facts.between(&before.context, context) {
            if fact.has_payload {
                paths.insert(fact.path.clone());
            }
            if fact.removes.is_empty() {
                continue;
            }
            removing.push(dot);
            let unseen = fact
                .removes
                .iter()
                .find(|removed| !context.contains(**removed));
            let broken = unseen.map(|removed| {
                let words = format!("{node} has seen {dot} but not {removed}, which it supersedes");
                Finding::of(node, words)
            });
            ledger.check(Invariant::CausalRemovals, broken);
            let places = fact
                .removes
                .iter()
                .filter_map(|removed| self.facts.path(*removed));
            paths.extend(places.cloned());
        }
        removing
    }

    /// What is live at a path must be what the events seen make of it. `before.expected` is already that of `context`.
    pub(super) fn check_path(
        &self,
        ledger: &mut Ledger,
        node: NodeId,
        store: &Store,
        path: &Path,
        (before, context): (&Seen, &VersionVector),
    ) {
        let shown: BTreeSet<Dot> = store.live_at(path).map(|live| live.dot).collect();
        let made = self.facts.payloads_at(path);
        let is_lost =
            |dot: &Dot| !shown.contains(dot) && self.facts.remover(*dot, context).is_none();
        let lost = before.expected.live_at(path).find(is_lost);
        let broken = lost.map(|dot| {
            let words = format!("{node} has seen {dot}, which adds {path}, but does not show it");
            Finding::of(node, words)
        });
        ledger.check(Invariant::NoLostAdd, broken);
        let dead = shown.iter().find_map(|dot| {
            let remover = self.facts.remover(*dot, context)?;
            Some((*dot, remover))
        });
        // Who had seen the removal before has shown the add as gone.
        let (back, kept) = match dead {
            Some((_, remover)) if before.context.contains(remover) => (dead, None),
            _ => (None, dead),
        };
        let broken = kept.map(|(dot, remover)| {
            let words = format!(
                "{node} still shows {path} (added by {dot}) after seeing its removal {remover}"
            );
            Finding::of(node, words)
        });
        ledger.check(Invariant::NoLostRemoval, broken);
        // A live event is never swept out, so this one was dead everywhere.
        let is_known = |dot: &Dot| made.is_some_and(|made| made.contains(dot));
        let unknown = shown.iter().copied().find(|dot| !is_known(dot));
        let broken = match (back, unknown) {
            (Some((dot, remover)), _) => Some(format!(
                "{node} shows {path} (added by {dot}) again after {remover} removed it"
            )),
            (None, Some(dot)) => Some(format!(
                "{node} shows {path} from {dot}, an event that was removed everywhere or never created"
            )),
            (None, None) => None,
        };
        ledger.check(
            Invariant::NoResurrection,
            broken.map(|words| Finding::of(node, words)),
        );
    }

    /// Two replicas that have seen the same events show the same.
    pub(super) fn check_convergence(
        &mut self,
        ledger: &mut Ledger,
        node: NodeId,
        store: &Store,
        context: &VersionVector,
    ) {
        let key = hash(context);
        let (state, first) = *self.states.entry(key).or_insert_with(|| {
            self.recent.push_back(key);
            (store.live_hash(), node)
        });
        if self.recent.len() > RECENT
            && let Some(oldest) = self.recent.pop_front()
        {
            self.states.remove(&oldest);
        }
        let broken = (state != store.live_hash()).then(|| {
            let words =
                format!("{first} and {node} have both seen {context} and show different sets");
            Finding::about([node, first], words)
        });
        ledger.check(Invariant::Convergence, broken);
    }
}

fn list<'a>(dots: impl Iterator<Item = &'a Dot>) -> String {
    let names: Vec<String> = dots.map(ToString::to_string).collect();
    if names.is_empty() {
        return "nothing".into();
    }
    names.join(", ")
}

fn hash(context: &VersionVector) -> u64 {
    context
        .iter()
        .fold(0, |hash, (ReplicaId { node, incarnation }, counter)| {
            let mut bytes = [0; 24];
            bytes[..8].copy_from_slice(&node.0.to_le_bytes());
            bytes[8..16].copy_from_slice(&incarnation.to_le_bytes());
            bytes[16..].copy_from_slice(&counter.to_le_bytes());
            xxh3_64_with_seed(&bytes, hash)
        })
}
