//! The oracle: a ledger of what every replica wrote and removed, and the contents that follow from it.
//!
//! It looks at a replica after every call. What the replica did itself is checked against what its user asked for
//! ([`authors`]), and enters the ledger. Everything else follows from the ledger and the version vector alone
//! ([`merges`]), without the code that merges, encodes, prunes and stores. An acknowledged change must be in its store
//! ([`durability`]).

mod authors;
mod contents;
mod counters;
mod durability;
mod hidden;
mod ledger;
mod marks;
mod merges;
mod write;

use std::collections::{BTreeMap, BTreeSet};

use quorate::crdt::Replicated;
use quorate::crdt::doc::Doc;

pub(super) use authors::{Edit, Removes};
pub(super) use durability::Losses;
pub(super) use ledger::View;
pub(super) use write::{FIRST_VALUE, Token};

use super::marks::model::Model;
use contents::History;
use ledger::{ChangeId, Kind, Ledger};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Property {
    /// Equal versions show equal contents and order, also after a reload.
    Convergence,
    /// A replica holds exactly the writes in its version that no change in its version has removed.
    Merge,
    /// A replica shows what the conflict rules make of the writes that it holds.
    Conflicts,
    /// An edit writes and removes what its user asked for, and a merge writes nothing that shows.
    Intention,
    /// A change that was acknowledged is in the store, or at the peer, when the acknowledgement arrives and ever after.
    Durability,
    /// No character shows twice, and two characters never change places.
    TextOrder,
    /// A character shows the latest of the attributes that no other mark on it overwrites.
    Formatting,
    /// Undo and redo touch nothing but the user's own edits.
    OwnUndo,
    /// A copy that follows the change events equals the document.
    ChangeEvents,
    /// Once the faults stop, all replicas become equal and every confirmation arrives.
    Liveness,
    /// Only the edits of a read-only client are declined, and none of them is stored.
    Access,
    /// After an erasure, no deleted key, value or text is in a store or is sent to a new client.
    Erasure,
    /// No assertion fails.
    Invariants,
}

#[derive(Debug)]
pub(super) struct Violation {
    pub(super) property: Property,
    pub(super) details: String,
}

pub(super) type Verdict<T = ()> = Result<T, Violation>;

/// The call that a replica has just returned from.
#[derive(Clone, Copy)]
pub(super) enum Call<'a> {
    Edit(&'a Edit),
    UndoOrRedo,
    Reconcile,
    /// Any other call. It may merge, but makes no event.
    Other,
}

/// What the oracle last saw of one session.
pub(super) struct Witness {
    pub(super) session: usize,
    pub(super) view: View,
    revision: u64,
    /// The changes that the session made or received, each with the revision that first had it.
    learned: Vec<(u64, ChangeId)>,
}

#[derive(Default)]
pub(super) struct Oracle {
    ledger: Ledger,
    history: History,
    /// The texts that were checked, by the hash of their characters and marks.
    formatted: BTreeMap<u64, Model>,
    /// What the server's store held when it was last checked.
    at_server: View,
    sessions: usize,
    /// Whether this run gives one replica ID to several sessions.
    pub(super) reuses_ids: bool,
    /// The rare situations that the run has reached.
    pub(super) reached: BTreeSet<&'static str>,
}

impl Property {
    pub(super) fn require(self, holds: bool, details: impl FnOnce() -> String) -> Verdict {
        holds.ok_or_else(|| Violation {
            property: self,
            details: details(),
        })
    }
}

impl Oracle {
    /// Starts to follow a session with an empty document.
    pub(super) fn new_witness(&mut self) -> Witness {
        self.sessions += 1;
        Witness {
            session: self.sessions,
            view: View::default(),
            revision: 1,
            learned: Vec::new(),
        }
    }

    /// Records and checks what a call did to a session's document. Returns whether it did anything.
    pub(super) fn observe(
        &mut self,
        witness: &mut Witness,
        doc: &Doc,
        call: Call<'_>,
    ) -> Verdict<bool> {
        if doc.revision() == witness.revision {
            // Pruning makes no new revision.
            self.ledger.pruned.join(doc.store().horizon());
            if let Call::Edit(edit) = call {
                self.ledger
                    .check_edit(edit, &witness.view, &witness.view, None)?;
            }
            return Ok(false);
        }
        let kind = match call {
            Call::Edit(_) => Kind::Edit,
            Call::UndoOrRedo => Kind::Undo,
            Call::Reconcile => Kind::Reconciliation,
            Call::Other => Kind::Other,
        };
        self.ledger.reuses_ids = self.reuses_ids;
        let (ledger, before) = (&mut self.ledger, &witness.view);
        let own = ledger.add_change(witness.session, kind, &before.version, doc);
        Property::Merge.require(self.reuses_ids || !ledger.has_reuse, || {
            "two events have one dot".into()
        })?;
        let after = ledger.read(doc, own)?;
        ledger.note_skipped_tombstones(before, &after);
        match call {
            Call::Edit(edit) => {
                ledger.check_edit(edit, before, &after, own)?;
                if let Some(own) = own
                    && ledger.enter_marks(edit, doc, &after, own)?
                {
                    self.reached.insert("marks flattened");
                }
            }
            Call::UndoOrRedo => {
                ledger.check_undo(before, &after, own)?;
                ledger.check_uncovered(before, &after)?;
                if let Some(own) = own
                    && ledger.enter_corrections(doc, &after, own)
                {
                    self.reached.insert("formatting corrected by undo");
                }
            }
            Call::Reconcile => ledger.check_reconciliation(before, &after)?,
            Call::Other => {
                Property::Intention
                    .require(own.is_none(), || "a merge has made an event".into())?;
            }
        }
        ledger
            .check_held(&after)
            .map_err(|Violation { property, details }| Violation {
                property,
                details: format!("session {}, change {own:?}: {details}", witness.session),
            })?;
        for (id, change) in ledger.changes.iter().enumerate() {
            let is_new = after.has_change(id) && !before.has_change(id) && !change.is_contested;
            if is_new || own == Some(id) {
                witness.learned.push((doc.revision(), id));
            }
        }
        (witness.view, witness.revision) = (after, doc.revision());
        Ok(true)
    }

    /// Whether two different events have had one dot.
    pub(super) fn has_reuse(&self) -> bool {
        self.ledger.has_reuse
    }

    /// Checks that two documents hold the same writes.
    pub(super) fn check_equal(&self, name: usize, view: &View, expected: &View) -> Verdict {
        let only = |one: &View, other: &View| {
            let writes = one.writes().filter(|&id| !other.holds(id));
            writes
                .take(5)
                .map(|id| self.ledger.write(id))
                .collect::<Vec<_>>()
        };
        let (extra, lacking) = (only(view, expected), only(expected, view));
        Property::Liveness.require(extra.is_empty() && lacking.is_empty(), || {
            format!("in the end, {name} has {extra:?} and lacks {lacking:?}")
        })
    }

    /// The ledger as text.
    pub(super) fn story(&self) -> String {
        self.ledger.story()
    }
}
