//! The families of scenarios that mutants are run on. Each family has one scenario per seed.
//!
//! Fully random scenarios expose most bugs only after thousands of runs, if at all. A bug in membership changes, for
//! example, needs a fleet that grows while leaders fail. Each family therefore sets up what one class of bugs needs,
//! and little else. All their faults are within the fault model, so the unmodified program passes every scenario.

mod crowds;
mod elections;
mod groups;
mod replicas;
mod storage;

use quorate_base::{Micros, Random};

use crate::fuzz::{Model, long_swarm, swarm};
use crate::scenario::Scenario;
use crate::scenario::action::{Action, TimedAction};

pub(super) use crowds::CROWDS;
pub(super) use elections::{BEHIND, DEAF_LEADER, DUELS, HANDOVER, LEASES};
pub(super) use groups::{GROWTH, NEWCOMERS, RELAYS};
pub(super) use replicas::{CLOSINGS, FENCES, RETURNS, STRAGGLERS};
pub(super) use storage::{OVERTAKEN, SLOW_DISKS};

/// A family of simulation scenarios, one per random seed, designed to expose certain injected bugs.
#[derive(Clone, Copy, Debug)]
pub struct Generator {
    /// The name of the generator.
    pub name: &'static str,
    /// A description of the generator's scenarios.
    pub about: &'static str,
    pub(super) draw: fn(u64) -> Scenario,
    pub(super) intervention: Intervention,
}

/// An intervention in a run that a scenario's actions cannot express.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Intervention {
    /// The scenario runs unchanged.
    None,
    /// After every action, the leader probes its followers' logs again, starting from its oldest entry.
    ProbeFromOldestEntry,
}

impl Generator {
    /// Generates the scenario for the random seed `seed` from this family of bug-exposing scenarios.
    pub fn scenario(&self, seed: u64) -> Scenario {
        let mut scenario = (self.draw)(seed);
        scenario.name = format!("{} {seed}", self.name);
        scenario.seed = seed;
        scenario
    }
}

/// The fuzzer's short random scenarios.
pub(super) const SWARM: Generator = Generator {
    name: "swarm",
    about: "a random cluster under random faults",
    draw: swarm,
    intervention: Intervention::None,
};

/// The fuzzer's long scenarios, in which workers leave and return.
pub(super) const WAVES: Generator = Generator {
    name: "waves",
    about: "the load rises and falls several times, under random faults",
    draw: |seed| long_swarm(Model::Inside, seed),
    intervention: Intervention::None,
};

/// One second, in microseconds.
const SECOND: u64 = 1_000_000;

/// Returns the random generator for the details of a scenario.
fn random(seed: u64) -> Random {
    Random::new(seed ^ 0x9a11_e47b_u64)
}

/// Schedules an action at a time in microseconds.
fn at(micros: u64, action: Action) -> TimedAction {
    TimedAction::new(Micros(micros), action)
}

/// Returns a base scenario whose clients write often and time out quickly.
fn busy(voters: u32, random: &mut Random) -> Scenario {
    let mut scenario = Scenario::quiet("", voters);
    scenario.workload.clients = 4;
    scenario.workload.client_operations_per_second_milli = 15_000;
    scenario.workload.reads_permille = 200;
    scenario.workload.request_timeout = Micros::from_millis(500);
    scenario.raft.max_entries_per_append = [1, 2, 64][random.index(3)];
    scenario
}
