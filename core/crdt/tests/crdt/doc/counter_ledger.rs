//! Decides from the calls of users alone whether an addition to a counter counts.

/// A set of calls, with a bit for each.
pub(super) type Calls = u64;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Kind {
    Add,
    Clear,
    /// Deletes or replaces a key.
    Delete,
    DeleteItem,
    /// Restores the version after this call.
    Restore(usize),
    /// An undo or a redo of this call.
    Revert(usize),
    Merge,
}

pub(super) struct Call {
    pub(super) kind: Kind,
    pub(super) user: usize,
    pub(super) seen: Calls,
    /// The additions that its user saw count, or `None` if the counter was missing.
    pub(super) before: Option<Calls>,
    pub(super) after: Option<Calls>,
}

/// One addition, on a replica that has seen some calls.
struct Case<'a> {
    ledger: &'a [Call],
    seen: Calls,
    addition: usize,
}

/// Whether an addition counts for a replica with these calls, or `None` where the conflict rules allow both.
pub(super) fn counts(ledger: &[Call], seen: Calls, addition: usize) -> Option<bool> {
    if seen >> addition & 1 == 0 {
        return Some(false);
    }
    let case = Case {
        ledger,
        seen,
        addition,
    };
    let calls: Vec<usize> = case
        .calls()
        .filter(|&id| case.is_concerned_by(id))
        .collect();
    if case.lacks_cutoff() {
        None
    } else if case.is_removed(&calls) {
        Some(false)
    } else {
        case.is_kept(&calls).then_some(true)
    }
}

impl Case<'_> {
    /// Whether a removal stands that has seen every call which could bring the addition back.
    fn is_removed(&self, calls: &[usize]) -> bool {
        calls.iter().any(|&id| {
            let origin = self.origin(id);
            let removes = if origin == self.addition {
                self.is_undo(id)
            } else {
                id == origin && self.may_remove(id) && self.shows(self.ledger[id].before)
            };
            removes
                && calls
                    .iter()
                    .all(|&other| !self.may_override(other, id) || self.follows(id, other))
        })
    }

    /// Whether no one has removed the addition, or every removal was taken back.
    fn is_kept(&self, calls: &[usize]) -> bool {
        let mut removals = calls.to_vec();
        removals.retain(|&id| self.may_remove(id));
        let is_restored = calls.iter().any(|&id| {
            matches!(self.ledger[id].kind, Kind::Restore(_))
                && !self.may_remove(id)
                && calls
                    .iter()
                    .all(|&other| other == id || self.follows(id, other))
        });
        is_restored || removals.iter().all(|&id| self.is_taken_back(id, calls))
    }

    /// Whether the next call that concerns the addition reverts a removal, and no other call races with the two.
    fn is_taken_back(&self, removal: usize, calls: &[usize]) -> bool {
        let origin = self.origin(removal);
        let is_revert = |&&id: &&usize| id > removal && self.origin(id) == origin;
        let Some(&revert) = calls.iter().find(is_revert) else {
            return false;
        };
        let is_apart = |other: usize| {
            self.origin(other) == origin
                || self.follows(removal, other)
                || self.follows(other, revert)
        };
        let [removed, reverted] = [removal, revert].map(|id| &self.ledger[id]);
        match self.ledger[origin].kind {
            Kind::Add if origin != self.addition => false,
            // These write nothing but rows, so they do not need the counter to show.
            Kind::Add | Kind::Clear => {
                let is_harmless =
                    |id: usize| self.ledger[self.origin(id)].kind == Kind::Add && !self.deletes(id);
                calls.iter().all(|&id| {
                    is_apart(id) || is_harmless(id) || origin == self.addition && self.clears(id)
                })
            }
            _ => {
                // An undo writes nothing into a container that someone else has deleted since.
                let is_new = |id: usize| {
                    self.follows(revert, id) && !self.follows(removal, id) && id != removal
                };
                let is_blocked = self.calls().any(|id| is_new(id) && self.deletes(id));
                self.shows(removed.before)
                    && (!is_blocked || self.shows(reverted.after))
                    && calls.iter().all(|&id| is_apart(id))
            }
        }
    }

    /// A deleted list item leaves no cutoffs. If anything but the undo of that deletion brings the item back, the
    /// deleted additions cannot be told from those that their author made at the same time.
    fn lacks_cutoff(&self) -> bool {
        let kind = |id: usize| self.ledger[self.origin(id)].kind;
        let revives = |id: usize| match kind(id) {
            Kind::DeleteItem => self.is_undo(id),
            kind => matches!(kind, Kind::Restore(_)) && self.ledger[id].before.is_none(),
        };
        let deletes = |id: usize| match kind(id) {
            Kind::DeleteItem => !self.is_undo(id),
            kind => {
                matches!(kind, Kind::Restore(_))
                    && self.is_undo(id)
                    && self.ledger[id].after.is_none()
            }
        };
        let is_authors = |id: usize| {
            kind(id) == Kind::Add && self.ledger[id].user == self.ledger[self.addition].user
        };
        self.calls()
            .filter(|&id| deletes(id) && !self.follows(self.addition, id))
            .any(|deletion| {
                let unseen = || self.calls().filter(|&id| !self.follows(deletion, id));
                unseen().any(|id| revives(id) && self.origin(id) != self.origin(deletion))
                    && unseen().any(|id| is_authors(id) && !self.follows(id, deletion))
                    && self
                        .calls()
                        .any(|id| is_authors(id) && self.follows(deletion, id))
            })
    }

    fn is_concerned_by(&self, id: usize) -> bool {
        let origin = self.origin(id);
        self.follows(id, self.addition)
            && (origin == self.addition
                || self.deletes(id)
                || self.clears(id) && self.follows(origin, self.addition))
    }

    fn may_remove(&self, id: usize) -> bool {
        let origin = self.origin(id);
        match self.ledger[origin].kind {
            Kind::Add if origin == self.addition => self.is_undo(id),
            Kind::Restore(saved) if id == origin => !self.shows(self.ledger[saved].after),
            Kind::Restore(_) if self.is_undo(id) => !self.shows(self.ledger[origin].before),
            Kind::Restore(_) => true,
            _ => !self.is_undo(id),
        }
    }

    /// Whether a call can bring the addition back despite a removal. A restore is a write, and so is an undo.
    fn may_override(&self, id: usize, removal: usize) -> bool {
        let origin = self.origin(id);
        match self.ledger[origin].kind {
            _ if id == removal => false,
            _ if origin == self.origin(removal) => true,
            Kind::Restore(_) if id == origin => !self.may_remove(id),
            Kind::Add => {
                id != origin
                    && !self.is_undo(id)
                    && self
                        .calls()
                        .any(|it| self.follows(it, self.addition) && self.deletes(it))
            }
            Kind::Clear => false,
            _ => id != origin,
        }
    }

    fn deletes(&self, id: usize) -> bool {
        match self.ledger[self.origin(id)].kind {
            // Creating a counter deletes the additions that were hidden there.
            Kind::Add => self.origin(id) == id && self.ledger[id].before.is_none(),
            kind => matches!(kind, Kind::Delete | Kind::DeleteItem | Kind::Restore(_)),
        }
    }

    fn clears(&self, id: usize) -> bool {
        self.ledger[self.origin(id)].kind == Kind::Clear
    }

    /// The call that an undo or a redo goes back to, or else the call itself.
    fn origin(&self, id: usize) -> usize {
        match self.ledger[id].kind {
            Kind::Revert(call) => call,
            _ => id,
        }
    }

    fn is_undo(&self, id: usize) -> bool {
        let revert = Kind::Revert(self.origin(id));
        self.ledger[..=id]
            .iter()
            .filter(|call| call.kind == revert)
            .count()
            % 2
            == 1
    }

    fn follows(&self, later: usize, earlier: usize) -> bool {
        self.ledger[later].seen >> earlier & 1 == 1
    }

    fn shows(&self, additions: Option<Calls>) -> bool {
        additions.is_some_and(|it| it >> self.addition & 1 == 1)
    }

    fn calls(&self) -> impl Iterator<Item = usize> {
        (0..self.ledger.len()).filter(|id| self.seen >> id & 1 == 1)
    }
}
