//! Events that earlier releases have stored.
//!
//! Releases 0.3.0 to 0.7.0 write *repairs*, so that the releases before them show the same contents: a *stand-in* for a
//! container that shows because of a [marker](crate::doc::history::undone), and a *correction*, a *supplement* or an
//! *adjustment* for a counter. This release writes none. It stores and forwards them like any event, and nothing that
//! it shows or undoes may depend on them, because they become outdated.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::text::distinct;
use quorate_crdt::{Live, Path, Tombstone};

use crate::doc::containers::counter::label::Label;
use crate::doc::containers::counter::sums::rows;
use crate::doc::paths::layout::{Held, register_path};
use crate::doc::paths::register::{LATEST, is_late, is_stand_in, value_at};
use crate::doc::{Doc, DocError, Shape};

/// The time of a tombstone that removes only a counter's repairs. It lies in 1975, too early for a wall clock and too
/// late for a clock that starts at zero.
const REPAIR_TIME: Micros = Micros(0xAAAA_AAAA_AAAB);
/// The same for adjustments.
const ADJUSTMENT_TIME: Micros = Micros(0xAAAA_AAAA_AAAA);

impl Doc {
    /// Repeats the writes whose times every peer would refuse, such as those of a clock in nanoseconds. O(n).
    pub(crate) fn restamp_late_writes(&mut self) -> Result<(), DocError> {
        let late = self.store.iter().filter(|&live| is_late(live));
        for register in distinct(late.map(|live| live.path.to_path()).collect()) {
            let value = value_at(&self.store, &register)
                .unwrap_or_default()
                .to_vec();
            self.untracked(|doc| doc.write(LATEST, &register, &value))?;
        }
        Ok(())
    }

    /// Restores the undone containers that a release up to 0.2.0 has replaced by counters. Call it after loading.
    ///
    /// If such a release has itself undone a container, it takes a marker in it for a counter's row, and brings the
    /// entry back as a counter, with the time zero. That would hide every edit in the real container.
    pub(crate) fn correct_revivals(&mut self) {
        let mut marked = Vec::new();
        for (entry, _) in self.undone.shown.under(&Path::root()) {
            marked.push(entry.clone());
        }
        for entry in &marked {
            // A replica that cannot write leaves the correction to the next one that loads the document.
            let _ = self.correct_revival(entry);
        }
    }

    fn correct_revival(&mut self, entry: &Path) -> Result<(), DocError> {
        let register = register_path(entry.as_ref());
        if self.held(entry) != Some(Held::Container(Shape::Counter))
            || self.store.live_under(&register).any(|live| {
                live.at != Micros::ZERO || !(live.payload.starts_with(&[0, 0]) || is_stand_in(live))
            })
        {
            return Ok(());
        }
        let mut meant = None;
        for row in rows(&self.store, &entry.child(Shape::Counter.segment())) {
            match Label::from_time(row.at) {
                Label::Undone(shape) | Label::Kept(shape) if shape != Shape::Counter => {
                    meant = Some(shape);
                }
                Label::Cutoff { .. } => {}
                _ => return Ok(()),
            }
        }
        meant.map_or(Ok(()), |shape| {
            self.untracked(|doc| {
                doc.write(Micros::ZERO, &register, &Held::Container(shape).to_value())
            })
        })
    }
}

/// Whether an event is a stand-in, a correction, a supplement or an adjustment.
pub(crate) fn is_repair(event: Live<'_>) -> bool {
    is_stand_in(event) || Label::of(event).is_some_and(Label::is_repair)
}

/// Whether a tombstone with this time removes only repairs.
pub(crate) fn is_repair_time(at: Micros) -> bool {
    matches!(at, REPAIR_TIME | ADJUSTMENT_TIME)
}

/// Whether the author of a tombstone can have meant this event. Under a reused ID, its dot may name another one.
pub(crate) fn can_remove(tombstone: &Tombstone, event: Live<'_>) -> bool {
    // Repairs share their rows with real sums, so the path alone would let a repair's tombstone remove one.
    event.path.is_under(tombstone.path.as_ref())
        && (!is_repair_time(tombstone.at) || is_repair(event))
}

/// Whether an event is a stand-in, a marker, or any event of a counter except an addition and an unnamed sum.
pub(in crate::doc) fn is_labelled(event: Live<'_>) -> bool {
    // Nearly every event has a real time.
    if (1..1 << 56).contains(&event.at.0) {
        return false;
    }
    is_stand_in(event) || Label::of(event).is_some_and(|label| !label.is_whole())
}
