//! Checkpoints: copies of the world from which a run can be replayed to any later moment.
//!
//! A checkpoint shares unchanged data with its neighbors, but a long run would still exhaust memory. When the
//! checkpoints exceed their budget, every other one is dropped and the spacing is doubled. The replay from a checkpoint
//! to any moment therefore stays a fixed fraction of the whole run.

use std::sync::Arc;

use crate::scenario::action::TimedAction;
use crate::world::World;

/// The checkpoints of one run.
#[derive(Clone, Debug)]
pub(super) struct Checkpoints {
    /// The world at time zero.
    first: Arc<World>,
    /// The other checkpoints, sorted by event.
    later: Vec<Checkpoint>,
    /// The number of events between two checkpoints.
    spacing: u64,
    /// The limit on the total size of `later`, in bytes.
    budget: usize,
}

#[derive(Clone, Debug)]
struct Checkpoint {
    world: Arc<World>,
    /// The estimated size of `world`.
    bytes: usize,
}

/// More checkpoints than this would not make seeking noticeably faster.
const MAX_CHECKPOINTS: usize = 64;
const FIRST_SPACING: u64 = 5_000;

impl Checkpoints {
    /// Starts with `world` as the only checkpoint.
    pub(super) fn new(world: World, budget: usize) -> Self {
        Self {
            first: Arc::new(world),
            later: Vec::new(),
            spacing: FIRST_SPACING,
            budget,
        }
    }

    /// Takes a checkpoint of `world`, if enough events have passed since the last one.
    pub(super) fn record_step(&mut self, world: &World) {
        if world.events() < self.newest().events() + self.spacing {
            return;
        }
        self.later.push(Checkpoint {
            world: Arc::new(world.clone()),
            bytes: world.footprint(),
        });
        while self.later.len() > MAX_CHECKPOINTS
            || (self.bytes() > self.budget && self.later.len() > 1)
        {
            self.thin();
        }
    }

    /// Restores the latest checkpoint for which `is_before` holds, or the first if there is none. The world gets the
    /// current `actions`, because the checkpoint lacks those that were added after it was taken.
    pub(super) fn latest(
        &self,
        is_before: impl Fn(&World) -> bool,
        actions: &[TimedAction],
    ) -> World {
        let later = self.later.iter().rev().map(|checkpoint| &checkpoint.world);
        let latest = later.chain([&self.first]).find(|world| is_before(world));
        let mut world = World::clone(latest.unwrap_or(&self.first));
        world.adopt_actions(actions);
        world
    }

    /// Returns the event count of the latest checkpoint for which `is_before` holds, or zero if there is none.
    pub(super) fn latest_events(&self, is_before: impl Fn(&World) -> bool) -> u64 {
        let latest = self
            .later
            .iter()
            .rfind(|checkpoint| is_before(&checkpoint.world));
        latest.map_or(0, |checkpoint| checkpoint.world.events())
    }

    /// Drops the checkpoints that were taken after the first `events` events.
    pub(super) fn truncate(&mut self, events: u64) {
        self.later
            .retain(|checkpoint| checkpoint.world.events() <= events);
    }

    /// Returns the estimated size of all checkpoints but the first, in bytes.
    pub(super) fn bytes(&self) -> usize {
        self.later.iter().map(|checkpoint| checkpoint.bytes).sum()
    }

    /// Applies `change` to every checkpoint.
    pub(super) fn change(&mut self, change: impl Fn(&mut World)) {
        let later = self
            .later
            .iter_mut()
            .map(|checkpoint| &mut checkpoint.world);
        later
            .chain([&mut self.first])
            .for_each(|world| change(Arc::make_mut(world)));
    }

    /// Returns the number of checkpoints, including the first.
    pub(super) fn len(&self) -> usize {
        1 + self.later.len()
    }

    fn newest(&self) -> &World {
        self.later
            .last()
            .map_or(&self.first, |checkpoint| &checkpoint.world)
    }

    /// Drops every other checkpoint, and doubles the spacing.
    fn thin(&mut self) {
        let mut position = 0;
        self.later.retain(|_| {
            position += 1;
            position % 2 == 0
        });
        self.spacing *= 2;
    }
}
