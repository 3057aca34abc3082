//! Decides from the calls of users alone whether an addition to a counter counts.
//!
//! It checks what the section on counters in `docs/guides/conflicts.md` promises, and no more. Change both together.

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

/// The calls that one replica has seen.
#[derive(Clone, Copy)]
pub(super) struct View<'a> {
    pub(super) ledger: &'a [Call],
    pub(super) seen: Calls,
}

impl View<'_> {
    /// Whether the total can be any number: a list item was deleted, and two restores ran concurrently.
    pub(super) fn has_no_promise(self) -> bool {
        let kind = |id: usize| self.ledger[id].kind;
        let restores = || {
            self.calls()
                .filter(|&id| matches!(kind(id), Kind::Restore(_)))
        };
        self.calls().any(|id| kind(id) == Kind::DeleteItem)
            && restores().any(|one| restores().any(|other| self.are_concurrent(one, other)))
    }

    /// Whether an addition counts, or `None` if it may count either once or not at all.
    pub(super) fn counts(self, addition: usize) -> Option<bool> {
        if !has(self.seen, addition) {
            return Some(false);
        }
        if self.lacks_cutoff(addition) {
            return None;
        }
        let calls: Vec<usize> = self
            .calls()
            .filter(|&id| self.touches(id, addition))
            .collect();
        let Some(&last) = calls.last() else {
            return Some(true);
        };
        if self.is_removed(addition, &calls) {
            return Some(false);
        }
        // Otherwise the last call decides, if it has seen all the others.
        if !calls.iter().all(|&id| id == last || self.follows(last, id)) {
            return None;
        }
        match self.ledger[last].kind {
            Kind::Revert(step) => self.counts_after_revert(addition, &calls, step),
            Kind::Restore(saved) if self.ledger[saved].after.is_some() => {
                Some(shows(self.ledger[saved].after, addition))
            }
            // Deleting a missing key does nothing, but deleting the card around it does.
            Kind::Delete | Kind::Restore(_) if self.ledger[last].before.is_none() => None,
            _ => Some(false),
        }
    }

    /// Whether the addition's author has added during the deletion of the list item, and a restore or a second
    /// deletion is involved. Without cutoffs, only the undo of that deletion can tell old additions from new ones.
    fn lacks_cutoff(self, addition: usize) -> bool {
        let user = |id: usize| self.ledger[id].user;
        let deletes_item = |&id: &usize| {
            self.kind(id) == Kind::DeleteItem
                || self.is_restore(id) && self.ledger[id].after.is_none()
        };
        let is_by_author = |id: usize| self.kind(id) == Kind::Add && user(id) == user(addition);
        let deletions = || self.calls().filter(deletes_item);
        deletions().any(|deletion| {
            self.calls()
                .any(|id| is_by_author(id) && self.are_concurrent(id, deletion))
                && (self.calls().any(|id| self.is_restore(id))
                    || deletions().any(|other| user(other) != user(deletion)))
        })
    }

    /// Whether a call can remove the addition or bring it back.
    fn touches(self, id: usize, addition: usize) -> bool {
        let origin = self.origin(id);
        self.follows(id, addition)
            && match self.kind(id) {
                Kind::Merge => false,
                Kind::Add => origin == addition || self.creates(id),
                Kind::Clear => {
                    self.follows(origin, addition) && self.ledger[origin].before.is_some()
                }
                _ => true,
            }
    }

    /// Whether one of the `calls` has removed the addition, and has seen every undo, redo and restore among them.
    fn is_removed(self, addition: usize, calls: &[usize]) -> bool {
        let removes = |id: usize| {
            let keeps = matches!(self.kind(id), Kind::Restore(saved) if shows(self.ledger[saved].after, addition));
            id == self.origin(id) && shows(self.ledger[id].before, addition) && !keeps
        };
        let may_revive = |id: usize| id != self.origin(id) || self.is_restore(id);
        let stands = |removal: usize| {
            calls
                .iter()
                .all(|&id| id == removal || !may_revive(id) || self.follows(removal, id))
        };
        calls.iter().any(|&id| removes(id) && stands(id))
    }

    /// The last of the `calls` is an undo or a redo of `step`. It is exact if other users have only added since then.
    fn counts_after_revert(self, addition: usize, calls: &[usize], step: usize) -> Option<bool> {
        let last = *calls.last()?;
        let interferes = |id: usize| {
            let is_foreign = self.ledger[id].user != self.ledger[last].user;
            let only_adds = matches!(self.kind(id), Kind::Add | Kind::Merge);
            if calls.contains(&id) {
                is_foreign || self.creates(id)
            } else {
                is_foreign && !only_adds
            }
        };
        if self
            .calls()
            .any(|id| !self.follows(step, id) && interferes(id))
        {
            return None;
        }
        let reverted = self
            .calls()
            .rfind(|&id| id < last && self.origin(id) == step)?;
        if reverted == addition {
            return Some(false);
        }
        let before = self.ledger[reverted]
            .before
            .filter(|_| calls.contains(&reverted))?;
        Some(has(before, addition))
    }

    /// Creating a counter deletes the additions that were hidden there.
    fn creates(self, id: usize) -> bool {
        self.ledger[id].kind == Kind::Add && self.ledger[id].before.is_none()
    }

    fn is_restore(self, id: usize) -> bool {
        matches!(self.kind(id), Kind::Restore(_))
    }

    /// An undo or a redo has the kind of its step.
    fn kind(self, id: usize) -> Kind {
        self.ledger[self.origin(id)].kind
    }

    /// The call that an undo or a redo goes back to, or else the call itself.
    fn origin(self, id: usize) -> usize {
        match self.ledger[id].kind {
            Kind::Revert(call) => call,
            _ => id,
        }
    }

    fn follows(self, later: usize, earlier: usize) -> bool {
        has(self.ledger[later].seen, earlier)
    }

    fn are_concurrent(self, one: usize, other: usize) -> bool {
        one != other && !self.follows(one, other) && !self.follows(other, one)
    }

    fn calls(self) -> impl DoubleEndedIterator<Item = usize> {
        (0..self.ledger.len()).filter(move |&id| has(self.seen, id))
    }
}

fn has(calls: Calls, id: usize) -> bool {
    calls >> id & 1 == 1
}

fn shows(additions: Option<Calls>, addition: usize) -> bool {
    additions.is_some_and(|additions| has(additions, addition))
}
