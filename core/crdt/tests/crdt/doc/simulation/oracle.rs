//! The oracle: a record of the edits and acknowledgements, and the outcomes that they allow.
//!
//! The oracle knows nothing of events, tombstones or the protocol. Every value that a user writes is a unique token.
//! It sees documents only as JSON, and uses versions only to tell which edits a user had received.

use std::collections::{BTreeMap, BTreeSet};

use quorate::Micros;
use quorate::crdt::{Dot, ReplicaId, VersionVector};
use serde_json::Value;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Property {
    /// Equal versions show equal contents and order, also after a reload.
    Convergence,
    /// An edit that was reported as saved is lost only to a documented conflict rule, and a deletion stays.
    Durability,
    /// No character shows twice, and two characters never change places.
    TextOrder,
    /// Undo and redo remove nothing but the user's own edits.
    OwnUndo,
    /// A copy that follows the change events equals the document.
    ChangeEvents,
    /// Once the faults stop, all replicas become equal and every confirmation arrives.
    Liveness,
    /// Only the edits of a read-only client are declined, and none of them is stored.
    Access,
}

#[derive(Debug)]
pub(super) struct Violation {
    pub(super) property: Property,
    pub(super) details: String,
}

pub(super) type Verdict<T = ()> = Result<T, Violation>;

impl Property {
    pub(super) fn require(self, holds: bool, details: impl FnOnce() -> String) -> Verdict {
        holds.then_some(()).ok_or_else(|| Violation {
            property: self,
            details: details(),
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    /// Puts a token, or an empty container, at the address.
    Write(Option<u64>),
    Delete,
    /// Deletes everything inside the address.
    Clear,
}

pub(super) struct Edit {
    pub(super) action: Action,
    /// Names, keys and item IDs.
    pub(super) address: Vec<String>,
    pub(super) session: usize,
    pub(super) time: Micros,
    /// Its last event, and what its replica had received before.
    pub(super) dot: Dot,
    pub(super) seen: VersionVector,
    /// The revision of its document afterwards.
    pub(super) revision: u64,
    /// The stores that have reported it as saved.
    pub(super) saved_in: BTreeSet<usize>,
}

#[derive(Default)]
pub(super) struct Oracle {
    pub(super) edits: Vec<Edit>,
    /// Tokens that their own authors have undone.
    undone: BTreeSet<u64>,
    /// Sessions that have used undo or redo.
    undoers: BTreeSet<usize>,
    /// For each undo or redo: the number of edits before it, its session, and the tokens that went and came.
    undos: Vec<(usize, usize, BTreeSet<u64>, BTreeSet<u64>)>,
    /// What was shown at each version.
    shown: BTreeMap<String, String>,
    /// The pairs of characters that were ever adjacent.
    neighbours: BTreeSet<(char, char)>,
    /// The documented limits that apply to this run.
    pub(super) reuses_ids: bool,
    pub(super) prunes: bool,
    /// The IDs that were given to a second session.
    pub(super) reused: BTreeSet<ReplicaId>,
}

/// Tokens below this are bits of the counter `total`.
pub(super) const FIRST_VALUE: u64 = 60;

/// A token as a character of a text. Every other one is a surrogate pair.
pub(super) fn character(token: u64) -> char {
    let code = 0x5000 + token % 2 * 0x2_0000 + token;
    char::from_u32(code.try_into().expect("few tokens")).expect("few tokens")
}

/// The tokens that a document shows.
pub(super) fn tokens(document: &Value) -> BTreeSet<u64> {
    fn collect(value: &Value, found: &mut BTreeSet<u64>) {
        match value {
            Value::String(text) if !text.is_ascii() => {
                found.extend(
                    text.chars()
                        .map(|character| u64::from(character) % 0x2_0000 - 0x5000),
                );
            }
            Value::String(text) => found.extend(
                text.trim_end()
                    .strip_prefix('#')
                    .and_then(|n| n.parse::<u64>().ok()),
            ),
            Value::Array(items) => items.iter().for_each(|item| collect(item, found)),
            Value::Object(map) => map.values().for_each(|item| collect(item, found)),
            _ => {}
        }
    }
    let total = document["total"].as_u64().unwrap_or(0);
    let mut found = (0..FIRST_VALUE)
        .filter(|bit| total >> bit & 1 == 1)
        .collect();
    collect(document, &mut found);
    found
}

impl std::fmt::Debug for Edit {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self {
            action,
            address,
            session,
            dot,
            ..
        } = self;
        write!(
            f,
            "{action:?} at {} by session {session} ({dot})",
            address.join("/")
        )
    }
}

impl Edit {
    fn token(&self) -> Option<u64> {
        match self.action {
            Action::Write(token) => token,
            _ => None,
        }
    }

    fn saw(&self, other: &Self) -> bool {
        self.seen.contains(other.dot)
    }

    /// How many levels below this edit's target the other one lies.
    fn reaches(&self, other: &Self) -> Option<usize> {
        let below = other.address.strip_prefix(&self.address[..])?.len();
        below.checked_sub(usize::from(self.action == Action::Clear))
    }
}

impl Oracle {
    pub(super) fn story(&self) -> String {
        let line = |edit: &Edit| format!("{edit:?}, time {}, after {}", edit.time, edit.seen);
        let mut edits: Vec<String> = self.edits.iter().map(line).collect();
        for (index, session, went, came) in self.undos.iter().rev() {
            edits.insert(
                *index,
                format!("undo or redo by session {session}: {went:?} went, {came:?} came"),
            );
        }
        let Self {
            reuses_ids,
            prunes,
            undoers,
            ..
        } = self;
        format!(
            "{}\nIDs reused: {reuses_ids}, pruning: {prunes}, undo in sessions {undoers:?}",
            edits.join("\n")
        )
    }

    pub(super) fn report_saved(&mut self, session: usize, revision: u64, store: usize) {
        for edit in &mut self.edits {
            if edit.session == session && edit.revision <= revision {
                edit.saved_in.insert(store);
            }
        }
    }

    /// The user has erased a store.
    pub(super) fn forget_store(&mut self, store: usize) {
        for edit in &mut self.edits {
            edit.saved_in.remove(&store);
        }
    }

    pub(super) fn check_view(&mut self, version: &VersionVector, json: &str) -> Verdict {
        for text in json.split('"').filter(|text| !text.is_ascii()) {
            self.check_order(text)?;
        }
        let earlier = self
            .shown
            .entry(version.to_string())
            .or_insert_with(|| json.into());
        // Under a reused ID, equal versions differ until the replicas meet.
        Property::Convergence.require(earlier == json || self.reuses_ids, || {
            format!("{earlier} and {json}")
        })
    }

    fn check_order(&mut self, text: &str) -> Verdict {
        self.neighbours
            .extend(text.chars().zip(text.chars().skip(1)));
        let indices: BTreeMap<char, usize> = text.chars().zip(0..).collect();
        let is_kept = |(left, right): &(char, char)| {
            indices
                .get(right)
                .is_none_or(|right| indices.get(left) < Some(right))
        };
        let holds = indices.len() == text.chars().count() && self.neighbours.iter().all(is_kept);
        Property::TextOrder.require(holds, || text.into())
    }

    pub(super) fn check_undo(&mut self, session: usize, before: &Value, after: &Value) -> Verdict {
        self.undoers.insert(session);
        let (before, after) = (tokens(before), tokens(after));
        self.undos.push((
            self.edits.len(),
            session,
            &before - &after,
            &after - &before,
        ));
        for &token in before.difference(&after) {
            let Some(write) = self.write_of(token).filter(|_| !self.reuses_ids) else {
                self.undone.insert(token);
                continue;
            };
            // Redo repeats the user's own deletion or overwrite.
            let mut own = self.edits.iter().filter(|edit| edit.session == session);
            let is_own = write.session == session
                || own.any(|edit| edit.reaches(write).is_some() && self.displaces(edit, write));
            // A restored value competes with concurrent writes by its original time.
            let mut came = after
                .difference(&before)
                .filter_map(|&token| self.write_of(token));
            let is_own =
                is_own || came.any(|came| came.address == write.address && came.time >= write.time);
            Property::OwnUndo.require(is_own, || format!("session {session} undid {write:?}"))?;
            self.undone.insert(token);
        }
        Ok(())
    }

    /// Checks a document that should have everything that was saved in a store, or in any.
    pub(super) fn check_saved(&self, document: &Value, store: Option<usize>) -> Verdict {
        let shown = tokens(document);
        let is_saved = |edit: &Edit| {
            store.map_or(!edit.saved_in.is_empty(), |store| {
                edit.saved_in.contains(&store)
            })
        };
        for write in &self.edits {
            // After a reconciliation a counter may count twice, which garbles its bits.
            let Some(token) = write
                .token()
                .filter(|token| *token >= FIRST_VALUE || !self.reuses_ids)
            else {
                continue;
            };
            if shown.contains(&token) {
                let removes = |edit: &&Edit| {
                    edit.saw(write) && edit.reaches(write).is_some() && is_saved(edit)
                };
                let removal = self.edits.iter().find(removes);
                let may_return = || self.reuses_ids || self.may_be_restored(write);
                Property::Durability.require(removal.is_none() || may_return(), || {
                    format!("{write:?} is back after {removal:?}")
                })?;
            } else if is_saved(write) && !self.undone.contains(&token) {
                let is_excused = self.is_hidden_by_reuse(write, &shown, store)
                    || self.edits.iter().any(|other| self.displaces(other, write));
                Property::Durability.require(is_excused, || {
                    format!("{write:?} is missing in {store:?}: {document}")
                })?;
            }
        }
        Ok(())
    }

    /// The conflict rules of the manual.
    fn displaces(&self, other: &Edit, write: &Edit) -> bool {
        if std::ptr::eq(other, write) {
            return false;
        }
        let has_undone = self.undoers.contains(&other.session);
        let Some(below) = other.reaches(write) else {
            // Undo removed a container that this edit created. Once that tombstone is pruned, it counts as deleted.
            let shares_container =
                other.address.len() > 2 && write.address.starts_with(&other.address[..2]);
            return self.prunes && has_undone && shares_container;
        };
        // Reconciliation renames events, so versions no longer tell who saw what.
        if other.saw(write) || self.reuses_ids {
            return true;
        }
        let is_concurrent = !write.saw(other);
        match (other.action, below) {
            (Action::Write(_), 0) => {
                other.time >= write.time && (is_concurrent || self.may_be_restored(other))
            }
            (_, 0) => false,
            (Action::Write(None), _) => self.prunes && has_undone,
            // Redo may put the value in place of the container again.
            (Action::Write(Some(_)), _) => {
                is_concurrent || has_undone || self.is_in_discarded(other, write)
            }
            _ => is_concurrent || self.prunes && has_undone || self.is_in_discarded(other, write),
        }
    }

    /// Whether a write went into a container that a deletion had discarded, and that had reappeared.
    fn is_in_discarded(&self, deletion: &Edit, write: &Edit) -> bool {
        let container = &write.address[..write.address.len() - 1];
        let container = container.get(..=deletion.address.len());
        self.edits.iter().any(|edit| {
            let is_concurrent = !edit.saw(deletion) && !deletion.saw(edit);
            is_concurrent
                && write.saw(edit)
                && container.is_some_and(|container| edit.address.starts_with(container))
        })
    }

    /// Two events with one name are noticed only by a connection, and only as long as neither has been removed.
    fn is_hidden_by_reuse(
        &self,
        write: &Edit,
        shown: &BTreeSet<u64>,
        store: Option<usize>,
    ) -> bool {
        let mut rivals = self.edits.iter().filter(|rival| rival.dot == write.dot);
        let is_value = |token: u64| token >= FIRST_VALUE && shown.contains(&token);
        let is_database = store.is_some_and(|store| store > 0) || !write.saved_in.contains(&0);
        // A deleted rival may be shown again after an undo or a reconciliation.
        let was_deleted = |rival: &Edit| {
            self.edits
                .iter()
                .any(|edit| edit.action == Action::Delete && edit.address == rival.address)
        };
        self.reused.contains(&write.dot.replica)
            && (is_database
                || rivals.clone().any(was_deleted)
                || !rivals.any(|rival| rival.token().is_some_and(is_value)))
    }

    fn may_be_restored(&self, write: &Edit) -> bool {
        let mut edits = self.edits.iter();
        edits.any(|edit| self.undoers.contains(&edit.session) && edit.reaches(write).is_some())
    }

    fn write_of(&self, token: u64) -> Option<&Edit> {
        self.edits.iter().find(|edit| edit.token() == Some(token))
    }
}
