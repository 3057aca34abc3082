//! Runs one scenario with many seeds, and summarizes violations, time without a leader and time to converge.
//!
//! [`measure`] runs one seed. A [`Summary`] collects measurements in any order, so you can spread the seeds over
//! threads. To run many different scenarios instead, use [`fuzz`](crate::fuzz).
//!
//! ```
//! # mod quorate { pub use quorate_base::*; }
//! use quorate::Micros;
//! use quorate_sim::seeds::{Summary, measure};
//! use quorate_sim::{Mutant, Scenario};
//!
//! let mut summary = Summary::default();
//! for seed in 1..=5 {
//!     let until = Micros::from_secs(10);
//!     let scenario = Scenario { seed, until, ..Scenario::quiet("Three nodes", 3) };
//!     summary.add(measure(scenario, None, Mutant::NONE)?);
//! }
//! assert!(summary.violations().is_empty());
//! assert!(summary.time_without_leader().is_some_and(|time| time.worst < Micros::from_secs(2)));
//! # Ok::<(), quorate_sim::ScenarioError>(())
//! ```

use std::sync::Arc;

use quorate_base::Micros;
use quorate_traces::Trace;

use crate::fault_model::Verdict;
use crate::mutant::Mutant;
use crate::notice::Recording;
use crate::scenario::{Scenario, ScenarioError};
use crate::wire_struct;
use crate::world::World;

/// The result of simulating a scenario with one random seed, such as any invariant violation and the time spent without
/// a leader.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Measurement {
    /// The seed.
    pub seed: u64,
    /// The violation or expected loss that ended the run early, if any.
    pub finding: Option<Finding>,
    /// The total time in which no running, unpaused node had the leader role. It includes the first election.
    pub time_without_leader: Micros,
    /// The longest period without a leader.
    pub longest_without_leader: Period,
    /// The longest period in which the running replicas held different sets. Its length is the time to converge.
    pub longest_divergence: Period,
}

/// An invariant violation that ended a simulated run, with its time, its description and any fault outside the fault
/// model that explains it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Finding {
    /// The invariant's [name](crate::observer::Invariant::name).
    pub invariant: &'static str,
    /// A description of how the invariant was violated.
    pub witness: String,
    /// For an expected loss, the fault outside the fault model that explains it. `None` for a violation.
    pub cause: Option<String>,
    /// The simulated time of the violation.
    pub at: Micros,
}

/// The start and end, in simulated time, of a period measured in a run, such as the longest one without a leader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Period {
    /// The start of the period.
    pub from: Micros,
    /// The end of the period, or the end of the run.
    pub to: Micros,
    /// The time of the period's last event. Run the seed up to this time to see the cluster at its worst.
    pub last_event: Micros,
    /// Whether the run ended before the period did.
    pub is_unfinished: bool,
}

wire_struct!(Measurement {
    seed,
    finding,
    time_without_leader,
    longest_without_leader,
    longest_divergence
});
wire_struct!(Finding {
    invariant,
    witness,
    cause,
    at
});
wire_struct!(Period {
    from,
    to,
    last_event,
    is_unfinished
});

impl Period {
    /// Returns the length of the period.
    pub fn length(self) -> Micros {
        self.to.since(self.from)
    }
}

/// Simulates the scenario with its seed, to its end or the first broken invariant, and measures the time without a
/// leader and the time to converge.
///
/// # Errors
///
/// Fails if the scenario is invalid, or if `trace` does not match the scenario's load.
pub fn measure(
    scenario: Scenario,
    trace: Option<&Arc<Trace>>,
    mutant: Mutant,
) -> Result<Measurement, ScenarioError> {
    let mut world = World::with_mutant(scenario, trace, Recording::Off, mutant)?;
    world.keep_operations(0);
    Ok(run_to_the_end(&mut world, &mut World::step))
}

/// Runs a new world as [`measure`] does, through `step`, which processes one event or returns `false` at the end.
pub(crate) fn run_to_the_end(
    world: &mut World,
    step: &mut dyn FnMut(&mut World) -> bool,
) -> Measurement {
    let (mut leaderless, mut divergent) = (Stopwatch::default(), Stopwatch::default());
    loop {
        leaderless.observe(world.now(), !has_leader(world));
        divergent.observe(world.now(), sets_differ(world));
        if world.is_violated() || !step(world) {
            break;
        }
    }
    let Scenario { seed, until, .. } = *world.scenario();
    let finding = finding(world);
    let end = finding.as_ref().map_or(until, |finding| finding.at);
    leaderless.stop(end, true);
    divergent.stop(end, true);
    Measurement {
        seed,
        finding,
        time_without_leader: leaderless.total,
        longest_without_leader: leaderless.longest,
        longest_divergence: divergent.longest,
    }
}

fn has_leader(world: &World) -> bool {
    let mut nodes = world.nodes.iter();
    nodes.any(|node| node.leads() && node.can_step())
}

fn sets_differ(world: &World) -> bool {
    let replicas = world.nodes.iter().filter_map(|node| node.replica.as_ref());
    let mut hashes = replicas.map(|replica| replica.store().live_hash());
    let first = hashes.next();
    hashes.any(|hash| Some(hash) != first)
}

fn finding(world: &World) -> Option<Finding> {
    let (invariant, witness, cause) = match world.verdict() {
        Verdict::Clean => return None,
        Verdict::Violated { invariant, witness } => (invariant, witness, None),
        Verdict::ExpectedLoss {
            breach,
            invariant,
            witness,
        } => (invariant, witness, Some(breach.to_string())),
    };
    Some(Finding {
        invariant: invariant.name(),
        witness,
        cause,
        at: world.now(),
    })
}

/// Times the periods in which a condition holds.
#[derive(Default)]
struct Stopwatch {
    /// The start of the current period, if the condition holds.
    started: Option<Micros>,
    /// The time of the latest event.
    now: Micros,
    /// The time of the latest event before `now`.
    before: Micros,
    total: Micros,
    longest: Period,
}

impl Stopwatch {
    /// Records whether the condition holds after an event at `now`.
    fn observe(&mut self, now: Micros, holds: bool) {
        if now > self.now {
            (self.before, self.now) = (self.now, now);
        }
        if holds {
            self.started.get_or_insert(now);
        } else {
            self.stop(now, false);
        }
    }

    /// Ends the current period, if there is one.
    fn stop(&mut self, to: Micros, is_unfinished: bool) {
        let Some(from) = self.started.take() else {
            return;
        };
        let period = Period {
            from,
            to,
            last_event: if is_unfinished { self.now } else { self.before },
            is_unfinished,
        };
        self.total = self.total + period.length();
        if period.length() > self.longest.length() {
            self.longest = period;
        }
    }
}

/// The combined results of simulating one scenario with many random seeds: the invariant violations and timing
/// statistics. The order in which you add them makes no difference.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// Sorted by seed.
    measurements: Vec<Measurement>,
}

/// The runs that violated one invariant when a scenario was simulated with many random seeds: their number, and the
/// earliest violation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Failures {
    /// The number of seeds in which the invariant was violated.
    pub count: usize,
    /// The seed with the earliest violation.
    pub seed: u64,
    /// The violation in the seed with the earliest one.
    pub finding: Finding,
}

/// The median and the maximum of a measured duration, such as the time without a leader, over runs with different
/// random seeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Statistic {
    /// The median. For an even number of seeds, it is the lower of the two middle values.
    pub median: Micros,
    /// The maximum.
    pub worst: Micros,
    /// The lowest seed that reached the maximum.
    pub seed: u64,
    /// The longest period in that seed's run.
    pub period: Period,
}

impl Summary {
    /// Adds the result of simulating the scenario with one more random seed to this summary.
    pub fn add(&mut self, measurement: Measurement) {
        let all = &mut self.measurements;
        let index = all.partition_point(|other| other.seed < measurement.seed);
        all.insert(index, measurement);
    }

    /// Returns the result of each simulated run added so far, sorted by random seed.
    pub fn measurements(&self) -> &[Measurement] {
        &self.measurements
    }

    /// Returns the invariants that broke within the fault model, which indicates a bug.
    pub fn violations(&self) -> Vec<Failures> {
        self.failures(false)
    }

    /// Returns the invariants that broke after a fault outside the fault model.
    pub fn expected_losses(&self) -> Vec<Failures> {
        self.failures(true)
    }

    /// Returns the median and maximum of the runs' total time without a leader, or `None` if the summary is empty.
    pub fn time_without_leader(&self) -> Option<Statistic> {
        self.statistic(
            |run| run.time_without_leader,
            |run| run.longest_without_leader,
        )
    }

    /// Returns the median and maximum of the runs' longest time to converge, or `None` if the summary is empty.
    pub fn time_to_converge(&self) -> Option<Statistic> {
        self.statistic(
            |run| run.longest_divergence.length(),
            |run| run.longest_divergence,
        )
    }

    /// Groups either the expected losses or the violations by invariant.
    fn failures(&self, are_expected: bool) -> Vec<Failures> {
        let mut groups: Vec<Failures> = Vec::new();
        for Measurement { seed, finding, .. } in &self.measurements {
            let Some(finding) = finding else { continue };
            let is_expected = finding.cause.is_some();
            if is_expected != are_expected {
                continue;
            }
            let is_same = |group: &&mut Failures| group.finding.invariant == finding.invariant;
            match groups.iter_mut().find(is_same) {
                Some(group) => {
                    group.count += 1;
                    if finding.at < group.finding.at {
                        (group.seed, group.finding) = (*seed, finding.clone());
                    }
                }
                None => groups.push(Failures {
                    count: 1,
                    seed: *seed,
                    finding: finding.clone(),
                }),
            }
        }
        groups
    }

    fn statistic(
        &self,
        time_of: fn(&Measurement) -> Micros,
        period_of: fn(&Measurement) -> Period,
    ) -> Option<Statistic> {
        let mut times: Vec<Micros> = self.measurements.iter().map(time_of).collect();
        times.sort_unstable();
        // `max_by_key` returns the last maximum, so iterate in reverse to get the lowest seed.
        let worst_run = self
            .measurements
            .iter()
            .rev()
            .max_by_key(|run| time_of(run))?;
        Some(Statistic {
            median: times[(times.len() - 1) / 2],
            worst: time_of(worst_run),
            seed: worst_run.seed,
            period: period_of(worst_run),
        })
    }
}
