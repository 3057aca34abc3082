//! Pruning many tombstones. None of the other libraries can do that.

use quorate::Micros;
use quorate::crdt::{PruneOptions, Replicated};

use crate::elements::{Operation, elements};
use crate::figure::{Figures, Sheet, Unit};
use crate::sample::{Samples, timed_on_processor};
use crate::subject::{Name, Quorate, Subject};

use super::Plan;

/// Elements that are added and removed at a time.
const BATCH: usize = 1_000;

/// Prunes so many removals.
pub fn run(plan: &Plan, removals: usize, figures: &mut Figures) {
    if !plan.subjects.contains(&Name::Quorate) {
        return;
    }
    let mut sheet = Sheet {
        figures,
        workload: "prune",
        case: format!("{removals} removals"),
        subject: Quorate::NAME,
    };
    sheet.put("time", Unit::Nanoseconds, &measure(plan, removals));
}

fn measure(plan: &Plan, removals: usize) -> Samples {
    let full = emptied(removals);
    let now = Micros::from_secs(24 * 60 * 60);
    let mut took = Samples::default();
    plan.effort.repeat(|| {
        let mut replica = full.copy();
        let report = timed_on_processor(&mut took, || {
            replica.set.prune(now, &PruneOptions::default())
        });
        assert_eq!(report.tags_removed, removals, "every removal is old enough");
    });
    took
}

/// A set to which so many elements were added and from which each was removed.
fn emptied(removals: usize) -> Quorate {
    let mut replica = Quorate::new(1);
    for start in (0..removals).step_by(BATCH) {
        let batch = elements(start..removals.min(start + BATCH));
        replica.operate(&batch.iter().map(Operation::Add).collect::<Vec<_>>());
        replica.operate(&batch.iter().map(Operation::Remove).collect::<Vec<_>>());
    }
    replica
}
