//! Replays an operator's own autoscaler on their recording, and advises on its settings.
//!
//! A [`Study`] settles what a recording leaves open: how much one replica can serve, how long a request takes, and how
//! each metric of a policy follows from the load. It sets aside the policies whose metrics are missing, and lists its
//! assumptions and warnings. A [`Tuning`] then searches the settings of every policy, and returns [`Findings`].
//!
//! ```
//! use quorate_manifests::{hpa::NodeSize};
//! use quorate_advisor::study::{Inputs, Manifest, NoColumns, Study, Subject, Tuning, own_period};
//!
//! let text = "{apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, metadata: {name: web},
//!     spec: {scaleTargetRef: {kind: Deployment, name: web}, minReplicas: 30, maxReplicas: 40}}";
//! let found = quorate_manifests::read(text, None, NodeSize::default())?;
//! let subject = Subject::imported("web", found, Manifest::new("web.yaml", text, None));
//! let trace = quorate_recordings::parse("day", include_str!("../../../../../sim/traces/data/flash_day.csv"))?;
//!
//! let ticks = own_period(&trace, &subject.policy);
//! let study = Study::new(&trace, ticks, &mut NoColumns, &[subject], &Inputs::default())?;
//! let findings = Tuning::new(&study, &trace, Some("web"))?.finish();
//! assert!(findings.advice.is_some());
//! println!("{}", findings.headline.join(" "));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod advice;
mod caveats;
mod cpu;
mod dials;
mod error;
mod evidence;
mod findings;
mod fit;
mod headline;
mod history;
mod inputs;
mod metrics;
mod player;
mod scope;
mod search;
mod selection;
mod sizing;
mod tuning;
mod verdict;
mod warnings;

pub use error::StudyError;
pub use findings::{
    Advice, Assumption, Basis, Change, Findings, Frontier, Offer, Outcome, Period, Point, Proposal,
    Topic, Unscored, Warning, WarningKind,
};
pub use fit::Fit;
pub use inputs::{Capacity, Columns, Inputs, Manifest, NoColumns, Subject};
pub use tuning::Tuning;

use quorate_autoscale::{Bounds, Policy};
use quorate_base::Micros;
use quorate_manifests::Pod;
use quorate_recordings::counts_replicas;
use quorate_traces::{Interpolation, LoadUnit, MAX_PARTS, Refinement, Trace};

use self::cpu::Levels;
use self::evidence::Evidence;
use self::metrics::Resolved;
use self::player::Player;
use self::sizing::Sizing;
use crate::comparison::{Contender, Recording};
use crate::feed::{Feed, Rows, Skew};
use crate::model::MAX_NODES;
use crate::{Model, Source};

/// The model of a service, and the policies that can be replayed on its recording.
///
/// It does not borrow the trace. Pass the same trace to every method.
#[derive(Clone, Debug)]
pub struct Study {
    refinement: Refinement,
    model: Model,
    /// The fleet without the user's bounds. It restricts no policy.
    free_model: Model,
    /// The bounds that the user gave, within which every proposal stays.
    given_bounds: Bounds,
    overload_budget: Micros,
    sizing: Sizing,
    levels: Levels,
    evidence: Evidence,
    is_invented: bool,
    /// Whether the user has said how much a replica can serve.
    is_ceiling_declared: bool,
    /// The replicas that the peak needs.
    needed: u32,
    /// The subjects that have all their metrics.
    scored: Vec<(Subject, Feed)>,
    findings: Findings,
}

impl Study {
    /// Prepares the replay of `subjects` on `trace`. The first subject with a manifest determines the inputs that are
    /// derived.
    ///
    /// # Errors
    ///
    /// Fails if an input is out of range, a mapping names an unknown metric or column, or `refinement` does not fit
    /// the trace.
    pub fn new(
        trace: &Trace,
        refinement: Refinement,
        columns: &mut dyn Columns,
        subjects: &[Subject],
        inputs: &Inputs,
    ) -> Result<Self, StudyError> {
        let recording = Recording::new(trace, refinement)?;
        let mut subjects = subjects.to_vec();
        for subject in &mut subjects {
            subject.resize(cpu::overridden(subject.pod, inputs));
        }
        let is_cpu = trace.unit().is_some_and(|unit| unit != LoadUnit::Requests);
        let resolved = metrics::resolve(&subjects, &inputs.mappings, columns, is_cpu)?;
        let own = resolved.iter().find(|it| it.subject.manifest.is_some());
        let first = own.or(resolved.first());
        let pod = first.map_or_default(|it| it.subject.pod);
        let sizing = Sizing::of(&recording, columns, own, pod, inputs)?;
        let evidence = Evidence::of(trace, columns, pod, sizing.rate_milli)?;
        let levels = Levels::of(pod, first.and_then(Resolved::cpu_target), &evidence, inputs)?;
        let peak = evidence.busiest(recording.peak_milli());
        let free = model(peak, &sizing, levels, pod, &subjects, inputs)?;
        let model = bounded(free, inputs)?;
        let mut findings = Findings::default();
        let facts = &mut findings.assumptions;
        facts.push(sizing.capacity_assumption.clone());
        if resolved.iter().any(Resolved::needs_duration) {
            facts.push(sizing.duration_assumption.clone());
        }
        facts.extend(levels.assumption(pod, inputs));
        facts.extend(evidence.assumption());
        let mut scored = Vec::new();
        let rows = Rows::of(trace, refinement.gaps);
        let needed = needed(peak, &sizing, &model);
        let skew = evidence
            .usual_ratio
            .map(|_| (rows.clone(), evidence.ratios.clone()).into());
        let room = model.bounds.max_nodes().max(Bounds::default().max_nodes());
        let max_nodes = own.map_or(room, |own| own.subject.policy.bounds().max_nodes());
        for mut it in resolved {
            it.subject.limit_to(max_nodes);
            if inputs.max_nodes.is_some() {
                it.subject.policy = model.with_room(&it.subject.policy);
            }
            if it.subject.is_built_in {
                it.subject.policy = model.configured(&it.subject.policy);
            }
            let warnings = warnings::of_policy(&it, &model, levels, needed, columns.has_zone());
            findings.warnings.extend(warnings);
            findings.assumptions.extend(it.assumptions);
            if let Some(unscored) = it.unscored {
                findings.unscored.push(unscored);
                continue;
            }
            let mut sources = it.formulas.iter().map(|formula| &formula.mapping.source);
            let has_column = sources.any(|source| matches!(source, Source::Column(_)));
            let feed = Feed {
                rows: (has_column || it.subject.policy.reads_clock()).then(|| rows.clone()),
                formulas: it.formulas,
                first_fleet: [0, u32::MAX],
                skew: Skew(skew.clone()),
                ceiling: levels.ceiling,
                millicores: cpu::request_for_average_value(&it.subject),
                request_duration: sizing.request_duration,
            };
            scored.push((it.subject, feed));
        }
        let fleet = sizing::fleet_assumptions(&model, recording.interval(), pod, inputs);
        findings.assumptions.extend(fleet);
        findings.warnings.extend(warnings::of_model(&model, needed));
        let mut study = Self {
            refinement,
            model,
            free_model: free,
            given_bounds: Bounds::new(
                inputs.min_nodes.unwrap_or(0),
                inputs.max_nodes.unwrap_or(u32::MAX),
            )?,
            overload_budget: inputs.overload_budget.unwrap_or(Inputs::OVERLOAD_BUDGET),
            sizing,
            levels,
            evidence,
            is_invented: columns.is_invented(),
            is_ceiling_declared: cpu::is_declared(pod, inputs, is_cpu),
            needed,
            scored,
            findings,
        };
        study.check_replay(trace, &rows, columns, is_cpu)?;
        Ok(study)
    }

    /// Compares the replay of the user's own autoscaler with the recorded replicas, if there are any.
    fn check_replay(
        &mut self,
        trace: &Trace,
        rows: &Rows,
        columns: &mut dyn Columns,
        is_cpu: bool,
    ) -> Result<(), StudyError> {
        let own = self
            .scored
            .iter()
            .position(|(subject, _)| !subject.is_built_in);
        let column = columns.names().iter().find(|name| counts_replicas(name));
        if let (Some(own), Some(column)) = (own, column.cloned()) {
            let recorded = metrics::read(columns, &column)?;
            // A smaller start would show overload that never happened. With requests, replicas may have another size.
            if is_cpu && let Some(Some(first)) = recorded.first() {
                let first = u32::try_from(first / 1_000).unwrap_or(MAX_NODES);
                // Saturated replicas are stuck at their number, which a larger start would hide.
                let is_stuck = self.levels.is_cut_off;
                for (_, feed) in &mut self.scored {
                    feed.first_fleet = [first, if is_stuck { first } else { u32::MAX }];
                }
            }
            let (subject, _) = &self.scored[own];
            let fit = Fit::of(&self.free_player(trace)?, subject, rows, column, &recorded);
            self.findings
                .warnings
                .extend(fit.as_ref().and_then(Fit::warning));
            self.findings.fit = fit;
        }
        Ok(())
    }

    fn player<'a>(&self, trace: &'a Trace) -> Result<Player<'a>, StudyError> {
        Ok(Player {
            recording: self.recording(trace)?,
            model: self.model,
            levels: self.levels,
        })
    }

    /// A player that ignores the user's bounds. The real autoscaler knows only its own, today and after a change.
    fn free_player<'a>(&self, trace: &'a Trace) -> Result<Player<'a>, StudyError> {
        let mut player = self.player(trace)?;
        player.model = self.advice_model();
        Ok(player)
    }

    /// Returns the model from which the figures of the advice come. The bounds in [`Inputs`] do not restrict it.
    pub const fn advice_model(&self) -> Model {
        self.free_model
    }

    /// Returns the model of the fleet. Use it together with [`Study::recording`].
    pub const fn model(&self) -> Model {
        self.model
    }

    /// Returns the recording for [`compare`](crate::comparison::compare) and the other replays. It supplies each of
    /// the [contenders](Study::contenders) with its metrics.
    ///
    /// # Errors
    ///
    /// Fails only if `trace` is not the one that the study was made for.
    pub fn recording<'a>(&self, trace: &'a Trace) -> Result<Recording<'a>, StudyError> {
        let feeds = self.scored.iter();
        let feeds = feeds.map(|(subject, feed)| (subject.name.clone(), feed.clone()));
        let recording = Recording::new(trace, self.refinement)?;
        Ok(recording.with(self.sizing.full_milli, feeds.collect()))
    }

    /// Returns the policies that can be scored, in the order of the subjects.
    pub fn contenders(&self) -> Vec<Contender> {
        let contender = |(subject, _): &(Subject, Feed)| Contender {
            name: subject.name.clone(),
            policy: subject.policy.clone(),
        };
        self.scored.iter().map(contender).collect()
    }

    /// Returns the capacity in use. Pass it in [`Inputs::capacity`] to keep it for another manifest.
    pub const fn capacity(&self) -> Capacity {
        self.sizing.capacity
    }

    /// Returns the requests per second that fully use one replica, in thousandths.
    pub const fn rate_per_replica_milli(&self) -> u64 {
        self.sizing.rate_milli
    }

    /// Returns the request duration in use.
    pub const fn request_duration(&self) -> Micros {
        self.sizing.request_duration
    }

    /// Returns the assumptions, the warnings and the policies without a score. [`Tuning`] adds the rest.
    pub const fn findings(&self) -> &Findings {
        &self.findings
    }
}

/// Returns the ticks that are closest to the period at which `policy` really decides. Each row's load is spread evenly.
///
/// A tick must divide a row or consist of whole rows. A recording is cut into no more than four million ticks.
pub fn own_period(trace: &Trace, policy: &Policy) -> Refinement {
    const MAX_TICKS: u64 = 4_000_000;
    let step = trace.step().0;
    let rows = trace.rows().len() as u64;
    let period = policy.evaluation_interval().0;
    let tick = if step > period {
        let most = ((step + period / 2) / period)
            .min(MAX_PARTS)
            .min(MAX_TICKS / rows);
        step / (1..=most)
            .rfind(|&parts| step.is_multiple_of(parts))
            .unwrap_or(1)
    } else {
        step * (period / step).min(rows / 2)
    };
    Refinement {
        tick: Some(Micros(tick)),
        within: if tick < step {
            Interpolation::Hold
        } else {
            Interpolation::None
        },
        ..Refinement::default()
    }
}

/// The replicas that the peak needs within the service level, regardless of any bounds.
fn needed(peak_milli: u64, sizing: &Sizing, model: &Model) -> u32 {
    let unbounded = Model {
        bounds: Bounds::new(0, MAX_NODES).expect("the bounds are in order"),
        ..*model
    };
    let load = quorate_traces::arithmetic::product(peak_milli, model.peak_nodes);
    unbounded.demanded(load, sizing.full_milli)
}

/// The fleet, whose bounds restrict neither a policy nor the demand.
fn model(
    peak_milli: u64,
    sizing: &Sizing,
    levels: Levels,
    pod: Pod,
    subjects: &[Subject],
    inputs: &Inputs,
) -> Result<Model, StudyError> {
    let recorded = pod
        .start_up_seconds
        .map(|it| Micros::from_secs(it.min(86_400)));
    let default = Model::default();
    let model = Model {
        peak_nodes: sizing.peak_nodes,
        slo_utilization: levels.overload,
        start_up: inputs.start_up.or(recorded).unwrap_or(default.start_up),
        timing: inputs.timing,
        sensors: inputs.sensors.unwrap_or_default(),
        ..default
    };
    model.check()?;
    let bounds = || subjects.iter().map(|subject| subject.policy.bounds());
    let lowest = bounds().map(Bounds::min_nodes).fold(1, u32::min);
    let least_room = needed(peak_milli, sizing, &model).max(default.bounds.max_nodes());
    let highest = bounds().map(Bounds::max_nodes).fold(least_room, u32::max);
    Ok(Model {
        bounds: Bounds::new(lowest, highest.min(MAX_NODES))?,
        ..model
    })
}

/// The fleet with the bounds that the user gave.
fn bounded(model: Model, inputs: &Inputs) -> Result<Model, StudyError> {
    let min = inputs.min_nodes.unwrap_or(model.bounds.min_nodes());
    let max = inputs.max_nodes.unwrap_or(model.bounds.max_nodes());
    let model = Model {
        bounds: Bounds::new(min, max)?,
        ..model
    };
    model.check()?;
    Ok(model)
}
