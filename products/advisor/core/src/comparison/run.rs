//! The comparison itself, as many ticks at a time as the caller has time for.

use std::collections::BTreeSet;

use quorate_base::Micros;
use quorate_traces::Ticks;

use super::super::tally::Tally;
use super::super::{Model, PolicyScaler, Replay, Scaler, Tick};
use super::contender::{Contender, scaler};
use super::data::{Comparison, OracleRow, PolicyRun, ScoreRow, TraceFacts};
use super::error::{ComparisonError, MAX_KEPT, MAX_NAME, MAX_POINTS, MAX_POLICIES};
use super::explain::words;
use super::moments::{Moment, MomentsBuilder};
use super::recording::Recording;
use super::series::{DemandBuilder, Had, SeriesBuilder, Width};

/// How many ticks pass between two reports of progress.
const SLICE: u64 = 8_192;

/// Options for comparing autoscaling policies on a recorded load: the simulated fleet's parameters, and the amount of
/// detail to keep.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ComparisonOptions {
    /// The model of the simulated fleet.
    pub model: Model,
    /// The maximum number of buckets in a time series, from 1 to 4,096.
    pub points: usize,
    /// The maximum number of notable moments of each kind, at most 1,024.
    pub kept: usize,
}

impl Default for ComparisonOptions {
    /// The default model, 720 buckets, 24 moments of each kind.
    fn default() -> Self {
        Self {
            model: Model::default(),
            points: 720,
            kept: 24,
        }
    }
}

/// The number of time steps replayed so far, and in total, in a comparison of autoscaling policies or a parameter
/// sweep.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The number of ticks replayed so far.
    pub done: u64,
    /// The total number of ticks to replay.
    pub total: u64,
}

/// Replays a recorded load against each autoscaling policy in `contenders`, and returns their scores and time series.
/// `progress` is called periodically, and at the end.
///
/// The moments have no explanations until you call [`Comparison::add_explanations`].
///
/// # Errors
///
/// Fails if there are no contenders or more than 16, a name is invalid or repeated, or an option, the model or a policy
/// is invalid.
///
/// # Examples
///
/// ```
/// use quorate::autoscale::{Guards, Policy, Strategy};
/// use quorate_advisor::comparison::{ComparisonOptions, Contender, Recording, compare};
/// use quorate_traces::Refinement;
///
/// let csv = "period,count\n2026-01-01 00:00:00,60\n2026-01-01 00:01:00,600\n";
/// let trace = quorate_recordings::parse("two minutes", csv)?;
/// let recording = Recording::new(&trace, Refinement::default())?;
/// let policy = Policy::new(Strategy::of_kind("hpa").unwrap(), Guards::default())?;
/// let contenders = [Contender { name: "hpa".into(), policy }];
/// let comparison = compare(&recording, &contenders, ComparisonOptions::default(), |_| {})?;
/// assert_eq!((comparison.ticks, comparison.policies.len()), (2, 1));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn compare(
    recording: &Recording<'_>,
    contenders: &[Contender],
    options: ComparisonOptions,
    mut progress: impl FnMut(Progress),
) -> Result<Comparison, ComparisonError> {
    let mut comparing = Comparing::new(recording, contenders, options)?;
    loop {
        let now = comparing.advance(SLICE);
        progress(now);
        if now.done == now.total {
            return Ok(comparing.finish());
        }
    }
}

/// A comparison of autoscaling policies on a recorded load that runs in slices, so that a user interface can update in
/// between.
///
/// Its size depends on the options and on the number of policies, not on the length of the
/// recording.
#[derive(Clone, Debug)]
pub struct Comparing<'a> {
    facts: TraceFacts,
    model: Model,
    interval: Micros,
    peak_milli: u64,
    counts: Ticks<'a>,
    progress: Progress,
    width: Width,
    demand: DemandBuilder,
    /// The most nodes that were needed at once.
    demanded_max: u32,
    /// At least one.
    runs: Vec<Run>,
}

#[derive(Clone, Debug)]
struct Run {
    contender: Contender,
    replay: Replay,
    watched: Watched,
}

impl<'a> Comparing<'a> {
    /// Prepares an incremental comparison of the autoscaling policies `contenders` on a recorded load, without
    /// replaying any of it yet.
    ///
    /// # Errors
    ///
    /// Fails if there are no contenders or more than 16, a name is invalid or repeated, or an option, the model or a
    /// policy is invalid.
    pub fn new(
        recording: &Recording<'a>,
        contenders: &[Contender],
        options: ComparisonOptions,
    ) -> Result<Self, ComparisonError> {
        check(contenders, options)?;
        let (model, interval) = (options.model, recording.interval());
        let width = Width::of(recording.length(), options.points);
        let run = |contender: &Contender| {
            Ok(Run {
                contender: contender.clone(),
                replay: recording.replay(model, &contender.policy)?,
                watched: Watched::new(
                    scaler(contender, recording, model)?,
                    Watch {
                        model,
                        width,
                        kept: options.kept,
                    },
                ),
            })
        };
        let runs = contenders
            .iter()
            .map(run)
            .collect::<Result<Vec<_>, ComparisonError>>()?;
        Ok(Self {
            facts: TraceFacts::of(recording.trace()),
            model,
            interval,
            peak_milli: recording.peak_milli(),
            counts: recording.counts(),
            progress: Progress {
                done: 0,
                total: recording.length(),
            },
            width,
            demand: DemandBuilder::new(width),
            demanded_max: 0,
            runs,
        })
    }

    /// Replays up to `ticks` more time steps of the recorded load against the autoscaling policies being compared, and
    /// returns the progress.
    pub fn advance(&mut self, ticks: u64) -> Progress {
        let end = self.progress.done.saturating_add(ticks);
        while self.progress.done < end.min(self.progress.total) {
            let Some(count) = self.counts.next() else {
                self.progress.total = self.progress.done;
                break;
            };
            for Run {
                replay, watched, ..
            } in &mut self.runs
            {
                watched.ready_at_start = replay.ready_at_start();
                watched.skewed_load = replay.skewed(count);
                replay.step(count, watched);
            }
            if let Some(Run { watched, .. }) = self.runs.first() {
                let demanded = watched.demanded;
                self.demanded_max = self.demanded_max.max(demanded);
                self.demand.add(self.progress.done, count, demanded);
            }
            self.progress.done += 1;
        }
        self.progress
    }

    /// Returns how many time steps this comparison of autoscaling policies has replayed so far, and the total.
    pub const fn progress(&self) -> Progress {
        self.progress
    }

    /// Replays the rest of the recorded load, and returns the results of this comparison of autoscaling policies.
    pub fn finish(mut self) -> Comparison {
        self.advance(u64::MAX);
        let score = self.runs.first().map(|run| run.replay.score());
        let oracle = OracleRow::new(
            &score.expect("there is at least one policy"),
            self.demanded_max,
        );
        Comparison {
            trace: self.facts,
            interval: self.interval,
            ticks: self.progress.done,
            peak_milli: self.peak_milli,
            model: self.model,
            bucket_ticks: self.width.ticks,
            demand: self.demand.finish(),
            oracle,
            policies: self.runs.into_iter().map(Run::finish).collect(),
        }
    }
}

impl Comparison {
    /// Adds a human-readable explanation of the policy's decision to every notable scaling action in this comparison.
    ///
    /// This replays the load once more against each policy, and `progress` counts policies. Pass the recording that was
    /// compared, because another one gives wrong explanations.
    ///
    /// # Errors
    ///
    /// Fails if `recording` ends before one of the moments, or if the model or a policy is invalid.
    pub fn add_explanations(
        &mut self,
        recording: &Recording<'_>,
        mut progress: impl FnMut(Progress),
    ) -> Result<(), ComparisonError> {
        let total = self.policies.len() as u64;
        for (done, run) in (1..).zip(&mut self.policies) {
            let ticks: BTreeSet<u64> = run.moments.ticks().collect();
            let contender = Contender {
                name: run.name.clone(),
                policy: run.policy.clone(),
            };
            run.moments
                .give(&words(recording, self.model, &contender, &ticks)?);
            progress(Progress { done, total });
        }
        Ok(())
    }
}

impl Run {
    fn finish(self) -> PolicyRun {
        let Self {
            contender: Contender { name, policy },
            replay,
            watched,
        } = self;
        PolicyRun {
            strategy: policy.strategy().kind().to_owned(),
            name,
            policy,
            score: ScoreRow::new(&replay.score(), watched.largest_fleet),
            series: watched.series.finish(),
            moments: watched.moments.finish(),
        }
    }
}

/// How a scaler is watched.
#[derive(Clone, Copy, Debug)]
struct Watch {
    model: Model,
    width: Width,
    kept: usize,
}

/// A scaler, and what is noted of every tick that it sees.
#[derive(Clone, Debug)]
struct Watched {
    scaler: PolicyScaler,
    model: Model,
    /// Counts flips as the score does.
    tally: Tally,
    series: SeriesBuilder,
    moments: MomentsBuilder,
    /// Of the next tick.
    index: u64,
    /// In the last tick.
    demanded: u32,
    /// The fewest ready nodes of the next tick, unless it is the first.
    ready_at_start: Option<u32>,
    skewed_load: u64,
    largest_fleet: u32,
}

impl Watched {
    fn new(scaler: PolicyScaler, watch: Watch) -> Self {
        Self {
            scaler,
            model: watch.model,
            tally: Tally::default(),
            series: SeriesBuilder::new(watch.width),
            moments: MomentsBuilder::new(watch.kept),
            index: 0,
            demanded: 0,
            ready_at_start: None,
            skewed_load: 0,
            largest_fleet: 0,
        }
    }
}

impl Scaler for Watched {
    fn decide(&mut self, tick: &Tick) -> u32 {
        let target = self.scaler.decide(tick);
        let to = self.model.bounds.clamp(target);
        let demanded = self.model.demanded(self.skewed_load, tick.node_capacity);
        let ready = self.ready_at_start.unwrap_or(tick.ready);
        let flips = self.tally.flips;
        self.tally
            .act(tick.nodes, to, tick.at, self.model.flip_window);
        let flipped = self.tally.flips > flips;
        let began = Micros(tick.interval.0.saturating_mul(self.index));
        self.series.add(
            self.index,
            Had {
                demanded,
                ready,
                nodes: tick.nodes,
                queue_milli: tick.queue_milli(),
                flipped: u32::from(flipped),
            },
        );
        let missing = demanded.saturating_sub(ready);
        self.moments.missed(self.index, began, missing);
        if to != tick.nodes {
            let moment = Moment {
                tick: self.index,
                at: began,
                from: tick.nodes,
                to,
                ready: tick.ready,
                demanded,
                words: None,
            };
            self.moments.acted(moment, flipped);
        }
        self.index += 1;
        self.demanded = demanded;
        self.largest_fleet = self.largest_fleet.max(tick.ready);
        target
    }
}

fn check(contenders: &[Contender], options: ComparisonOptions) -> Result<(), ComparisonError> {
    if contenders.is_empty() || contenders.len() > MAX_POLICIES {
        return Err(ComparisonError::Policies(contenders.len()));
    }
    let mut names = BTreeSet::new();
    for Contender { name, .. } in contenders {
        if name.is_empty() || name.len() > MAX_NAME {
            return Err(ComparisonError::Name(name.clone()));
        }
        if !names.insert(name) {
            return Err(ComparisonError::NameTwice(name.clone()));
        }
    }
    if options.points == 0 || options.points > MAX_POINTS {
        return Err(ComparisonError::Points(options.points));
    }
    if options.kept > MAX_KEPT {
        return Err(ComparisonError::Kept(options.kept));
    }
    Ok(())
}
