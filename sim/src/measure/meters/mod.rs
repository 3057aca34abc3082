//! One meter for each subject. A meter looks at the world after every event, and changes nothing that a run depends on.

mod elections;
mod merges;
mod scaling;
mod tombstones;

use quorate_base::{Micros, NodeId};

use super::Subject;
use super::measures::{real, seconds};
use crate::tally::Tally;
use crate::world::World;

/// Takes the measurements of one subject.
pub(super) trait Meter {
    /// Looks at the world at the start of the run, and after every event.
    fn observe(&mut self, world: &mut World);

    /// Returns whether the cluster has recovered from all that is measured, so that the run can end.
    fn is_answered(&self, world: &World) -> bool;

    /// Returns the measurements at the end of the run.
    fn read(&mut self, world: &mut World) -> Reading;

    /// Makes an edit count as spreading while any replica lacks it, even one that it cannot reach.
    fn wait_for_all_replicas(&mut self) {}

    /// Returns whether an overload has ended only because the load fell.
    fn never_caught_up(&self) -> bool {
        false
    }
}

/// The measurements of a run.
pub(super) struct Reading {
    /// The values, in the order of the subject's measures.
    pub(super) values: Vec<f64>,
    /// The period that is worth watching.
    pub(super) period: Option<Period>,
}

/// The time from a fault or an edit until the cluster has recovered from it.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Period {
    pub(super) from: Micros,
    /// `None` if the run ended first.
    pub(super) to: Option<Micros>,
}

impl Period {
    pub(super) fn between(from: Micros, to: Micros) -> Self {
        Self { from, to: Some(to) }
    }

    fn unfinished(from: Micros) -> Self {
        Self { from, to: None }
    }

    fn seconds(self) -> f64 {
        self.to
            .map_or(f64::INFINITY, |to| seconds(to.since(self.from)))
    }

    /// Replaces `longest` if this period is longer.
    fn keep_if_longer(self, longest: &mut Option<Self>) {
        if longest.is_none_or(|longest| self.seconds() > longest.seconds()) {
            *longest = Some(self);
        }
    }
}

/// Creates the meter of a subject for a world that has not started.
pub(super) fn attach(subject: Subject, world: &mut World) -> Box<dyn Meter> {
    match subject {
        Subject::Merges => {
            tally(world).sent_bytes = Some(0);
            Box::new(merges::Merges::new(world))
        }
        Subject::Tombstones => {
            tally(world).is_changed = true;
            Box::<tombstones::Absences>::default()
        }
        Subject::Elections => Box::new(elections::Elections::new(world.scenario())),
        Subject::Scaling => Box::new(scaling::Scaling::new(world.scenario())),
    }
}

/// Returns the world's tally, and starts one if there is none.
fn tally(world: &mut World) -> &mut Tally {
    world.env.tally.get_or_insert_default()
}

/// Returns whether a fault or a repair has happened since `seen` was last updated, and updates it.
fn is_disturbed(world: &World, seen: &mut u64) -> bool {
    std::mem::replace(seen, world.disturbances) != world.disturbances
}

/// Returns whether two nodes can exchange messages in both directions.
fn are_linked(world: &World, a: NodeId, b: NodeId) -> bool {
    let network = &world.env.network;
    a == b || !network.is_cut(a, b) && !network.is_cut(b, a)
}
