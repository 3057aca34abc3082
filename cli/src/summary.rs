//! What a run came to, in words or as JSON.

use std::fmt;
use std::time::Duration;

use crate::grade::GradeFacts;
use crate::load::Load;
use crate::output::count;
use quorate::Micros;
use quorate_sim::measure::Measure;
use quorate_sim::observer::Invariant;
use quorate_sim::{Breach, InvariantView, Orders, Outage, OutageCause, Verdict, World};
use serde::{Serialize, Serializer};

/// The result of a run. Its field names are stable: they are the JSON format.
#[derive(Debug, Serialize)]
pub(crate) struct Summary {
    scenario: String,
    seed: u64,
    /// Simulated time, in seconds.
    simulated_s: f64,
    events: u64,
    digest: String,
    /// Time it took, in seconds. The one field that differs from run to run.
    wall_s: f64,
    voters: u32,
    highest_fleet: usize,
    fleet: usize,
    commit_index: u64,
    scaled_out: u64,
    drained: u64,
    stopped: u64,
    orders: OrderFacts,
    replicas: ReplicaFacts,
    outage: Option<OutageFacts>,
    skipped_actions: Vec<SkippedFacts>,
    trace: Option<TraceFacts>,
    verdict: VerdictFacts,
    invariants: Vec<InvariantFacts>,
    /// The values of the measured subject, if there is one.
    #[serde(skip_serializing_if = "Vec::is_empty", serialize_with = "by_name")]
    values: Vec<(Measure, f64)>,
    /// The grade, if the scenario has a goal.
    #[serde(skip_serializing_if = "Option::is_none")]
    goal: Option<GradeFacts>,
    /// The verdict as a sentence, for people.
    #[serde(skip)]
    reading: String,
    /// When the scenario would have ended, in seconds.
    #[serde(skip)]
    until_s: f64,
}

/// What became of the scaling orders.
#[derive(Debug, Serialize)]
struct OrderFacts {
    completed: u64,
    abandoned: u64,
    in_progress: usize,
    recently_abandoned: Vec<AbandonedFacts>,
}

#[derive(Debug, Serialize)]
struct AbandonedFacts {
    at_s: f64,
    order: String,
    reason: String,
}

/// An action of the scenario that was impossible at its time.
#[derive(Debug, Serialize)]
struct SkippedFacts {
    at_s: f64,
    text: String,
}

/// Whether the running nodes agree at the end of the run.
#[derive(Debug, Serialize)]
struct ReplicaFacts {
    /// The running nodes that take part in Raft.
    with_log: usize,
    distinct_logs: usize,
    distinct_sets: usize,
}

#[derive(Debug, Serialize)]
struct TraceFacts {
    name: String,
    rows: usize,
    gaps: u64,
    hash: String,
    read_as: String,
}

/// A cluster that did nothing up to the end.
#[derive(Debug, Serialize)]
struct OutageFacts {
    since_s: f64,
    lasted_s: f64,
    is_led: bool,
    /// How many clients wait for an answer.
    waiting: usize,
    /// The likely reason, for programs; null if there is none to be seen.
    cause: Option<&'static str>,
    /// All of it in words.
    text: String,
}

/// How the run is to be read.
#[derive(Debug, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
enum VerdictFacts {
    Clean,
    Violated {
        invariant: &'static str,
        witness: String,
    },
    ExpectedLoss {
        invariant: &'static str,
        witness: String,
        /// The assumption of the fault model that was broken, in words.
        assumption: String,
        node: u64,
        /// When it was broken, in seconds.
        at_s: f64,
        /// What keeps this from happening, or null.
        remedy: Option<&'static str>,
    },
}

#[derive(Debug, Serialize)]
struct InvariantFacts {
    name: &'static str,
    checks: u64,
    witness: Option<String>,
}

impl Summary {
    pub(crate) fn of(
        world: &World,
        load: Option<&Load>,
        highest_fleet: usize,
        wall: Duration,
    ) -> Self {
        let (scenario, scalings) = (world.scenario(), world.scalings());
        let agreement = world.agreement();
        let skipped = world
            .skipped_actions()
            .iter()
            .map(|(at, text)| SkippedFacts {
                at_s: seconds(*at),
                text: text.clone(),
            });
        Self {
            scenario: scenario.name.clone(),
            seed: scenario.seed,
            values: Vec::new(),
            goal: None,
            simulated_s: seconds(world.now()),
            events: world.events(),
            digest: format!("{:016x}", world.digest()),
            wall_s: wall.as_secs_f64(),
            voters: scenario.voters,
            highest_fleet,
            fleet: world.running(),
            commit_index: world.commit_index(),
            scaled_out: scalings.out,
            drained: scalings.draining,
            stopped: scalings.stopped,
            orders: OrderFacts::of(world.orders()),
            replicas: ReplicaFacts {
                with_log: agreement.with_log,
                distinct_logs: agreement.distinct_logs,
                distinct_sets: agreement.distinct_sets,
            },
            until_s: seconds(scenario.until),
            outage: world.outage().as_ref().map(OutageFacts::of),
            skipped_actions: skipped.collect(),
            trace: load.map(|load| TraceFacts {
                name: load.trace.name().into(),
                rows: load.trace.rows().len(),
                gaps: load.trace.gaps().count,
                hash: load.trace.hash().to_string(),
                read_as: load.read_as.clone(),
            }),
            reading: world.verdict().to_string(),
            verdict: VerdictFacts::of(world.verdict()),
            invariants: world
                .invariants()
                .into_iter()
                .map(InvariantFacts::of)
                .collect(),
        }
    }

    pub(crate) fn with_measures(self, values: impl Iterator<Item = (Measure, f64)>) -> Self {
        let values = values.collect();
        Self { values, ..self }
    }

    /// Adds the grade of the scenario's goal.
    pub(crate) fn with_goal(self, grade: GradeFacts) -> Self {
        let goal = Some(grade);
        Self { goal, ..self }
    }

    pub(crate) fn to_json(&self) -> String {
        serde_json::to_string(self).expect("plain data has a JSON form")
    }
}

fn by_name<S: Serializer>(values: &[(Measure, f64)], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map(
        values
            .iter()
            .map(|(measure, value)| (measure.name(), value)),
    )
}

impl OrderFacts {
    fn of(orders: &Orders) -> Self {
        let abandoned = orders.recently_abandoned().map(|abandoned| AbandonedFacts {
            at_s: seconds(abandoned.at),
            order: abandoned.order.clone(),
            reason: abandoned.reason.clone(),
        });
        Self {
            completed: orders.completed(),
            abandoned: orders.abandoned(),
            in_progress: orders.in_progress(),
            recently_abandoned: abandoned.collect(),
        }
    }
}

impl fmt::Display for OrderFacts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            completed,
            abandoned,
            in_progress,
            ..
        } = self;
        writeln!(
            f,
            "orders     {completed} completed, {abandoned} abandoned, {in_progress} in progress"
        )?;
        for AbandonedFacts {
            at_s,
            order,
            reason,
        } in &self.recently_abandoned
        {
            writeln!(
                f,
                "           at {at_s:.3} s the order to {order} was abandoned: {reason}"
            )?;
        }
        Ok(())
    }
}

impl OutageFacts {
    fn of(outage: &Outage) -> Self {
        Self {
            since_s: seconds(outage.since),
            lasted_s: seconds(outage.lasted),
            is_led: outage.is_led,
            waiting: outage.waiting,
            cause: outage.cause.as_ref().map(OutageCause::name),
            text: outage.to_string(),
        }
    }
}

impl VerdictFacts {
    fn of(verdict: Verdict) -> Self {
        match verdict {
            Verdict::Clean => Self::Clean,
            Verdict::Violated { invariant, witness } => Self::Violated {
                invariant: invariant.name(),
                witness,
            },
            Verdict::ExpectedLoss {
                breach:
                    Breach {
                        assumption,
                        node,
                        at,
                        ..
                    },
                invariant,
                witness,
            } => Self::ExpectedLoss {
                invariant: invariant.name(),
                witness,
                assumption: assumption.to_string(),
                node: node.0,
                at_s: seconds(at),
                remedy: assumption.remedy(),
            },
        }
    }
}

impl InvariantFacts {
    fn of(row: InvariantView) -> Self {
        Self {
            name: row.name,
            checks: row.checks,
            witness: row.witness,
        }
    }
}

#[allow(clippy::cast_precision_loss)]
pub(crate) fn seconds(time: Micros) -> f64 {
    time.0 as f64 / 1e6
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "scenario   {}, seed {}", self.scenario, self.seed)?;
        if let Some(outage) = &self.outage {
            writeln!(f, "warning    {}", outage.text)?;
        }
        for SkippedFacts { at_s, text } in &self.skipped_actions {
            writeln!(f, "warning    at {at_s:.3} s an action was skipped: {text}")?;
        }
        for (measure, value) in &self.values {
            let title = measure.title().to_lowercase();
            writeln!(f, "measured   {title}: {}", measure.format(*value))?;
        }
        if let Some(trace) = &self.trace {
            let TraceFacts {
                name,
                rows,
                gaps,
                hash,
                read_as,
            } = trace;
            let gaps = count(gaps, "gap");
            writeln!(f, "load       {name}: {rows} rows, {gaps}, hash {hash}")?;
            writeln!(f, "           {read_as}")?;
        }
        #[allow(
            clippy::cast_precision_loss,
            clippy::cast_sign_loss,
            clippy::cast_possible_truncation
        )]
        let rate = (self.events as f64 / self.wall_s.max(1e-9)) as u64;
        let (simulated, wall) = (self.simulated_s, self.wall_s);
        writeln!(f, "time       {simulated:.3} s simulated in {wall:.2} s")?;
        writeln!(f, "events     {}, {rate} per second", self.events)?;
        writeln!(f, "log        {} entries committed", self.commit_index)?;
        writeln!(
            f,
            "fleet      {}; {} at the peak, {} at the end; {} started, {} drained, {} stopped",
            count(self.voters, "voter"),
            count(self.highest_fleet, "node"),
            self.fleet,
            self.scaled_out,
            self.drained,
            self.stopped
        )?;
        write!(f, "{}", self.orders)?;
        let compared = |distinct: usize| match distinct {
            0 | 1 => "identical".to_owned(),
            _ => format!("{distinct} different"),
        };
        writeln!(
            f,
            "replicas   {} logs on {} Raft members, {} sets on {} running nodes",
            compared(self.replicas.distinct_logs),
            self.replicas.with_log,
            compared(self.replicas.distinct_sets),
            self.fleet
        )?;
        if self.replicas.distinct_logs.max(self.replicas.distinct_sets) > 1 {
            writeln!(f, "           writes in flight count as differences")?;
        }
        writeln!(f, "digest     {}", self.digest)?;
        self.write_verdict(f)
    }
}

impl Summary {
    /// The verdict, and the state of each invariant.
    fn write_verdict(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "verdict    {}", self.reading)?;
        if let VerdictFacts::ExpectedLoss {
            remedy: Some(remedy),
            ..
        } = self.verdict
        {
            writeln!(f, "remedy     {remedy}")?;
        }
        let is_clean = matches!(self.verdict, VerdictFacts::Clean);
        if !is_clean && self.simulated_s < self.until_s {
            let (stopped, until) = (self.simulated_s, self.until_s);
            writeln!(
                f,
                "stopped    at {stopped:.3} s of {until:.3} s: the rest was not checked"
            )?;
        }
        for InvariantFacts {
            name,
            checks,
            witness,
        } in &self.invariants
        {
            let (name, checked) = (Invariant::title_of(name), count(checks, "check"));
            match witness {
                None if *checks == 0 => writeln!(f, "  untested {name}")?,
                None if is_clean => writeln!(f, "  holds    {name} ({checked})")?,
                None => writeln!(f, "  so far   {name} ({checked})")?,
                Some(witness) => writeln!(f, "  BROKEN   {name}: {witness}")?,
            }
        }
        Ok(())
    }
}
