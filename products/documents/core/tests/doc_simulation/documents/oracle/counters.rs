//! Counters. An addition is a write like an element of a set, so the ledger says which ones a replica must hold.

use std::collections::BTreeMap;

use quorate::crdt::Path;

use super::authors::Edit;
use super::ledger::{Ledger, View, WriteId};
use super::write::Content;
use super::{Property, Verdict};

impl View {
    /// What the document shows for a counter.
    pub(super) fn count(&self, counter: &Path) -> i128 {
        self.counts.get(counter).copied().unwrap_or(0)
    }
}

impl Ledger {
    /// The additions that an edit has written are new, show at its target, and add up to the amount of the call.
    pub(super) fn check_additions(&self, edit: &Edit, after: &View, added: &[WriteId]) -> Verdict {
        let mut total = 0;
        for &id in added {
            let write = self.write(id);
            let Content::Addition(amount) = write.content else {
                continue;
            };
            let is_right = self.copies[self.records[id].original] == [id]
                && write.counter().as_ref() == Some(&edit.target)
                && self.is_visible(after, id);
            Property::Intention.require(is_right, || format!("{edit:?} wrote {write:?}"))?;
            total += i128::from(amount);
        }
        Property::Intention.require(total == edit.amount, || format!("{edit:?} adds {total}"))
    }

    /// Each counter shows the sum of its visible additions. The copies of an addition count once.
    pub(super) fn check_counters(&self, view: &View) -> Verdict {
        for (counter, writes) in &self.counters {
            let mut amounts = BTreeMap::new();
            for &id in writes.iter().filter(|&&id| self.is_visible(view, id)) {
                if let Content::Addition(amount) = self.write(id).content {
                    amounts.insert(self.records[id].original, i128::from(amount));
                }
            }
            let (shown, expected) = (view.count(counter), amounts.values().sum::<i128>());
            Property::Conflicts.require(shown == expected, || {
                format!(
                    "{counter} shows {shown} instead of {expected} at {}",
                    view.version
                )
            })?;
        }
        Ok(())
    }
}
