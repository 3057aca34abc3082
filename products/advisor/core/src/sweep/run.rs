//! The search itself, one run after the other.

use std::collections::BTreeSet;

use quorate_autoscale::Policy;
use quorate_base::Micros;
use serde_json::Value;

use super::super::comparison::{Progress, Recording, TraceFacts};
use super::super::{Model, PolicyScaler, Replay};
use super::Setting;
use super::assemble::{assemble, no_such_path, refused};
use super::data::{Axes, Point, RefusedPoint, SplitFacts, Sweep};
use super::error::SweepError;
use super::front::pareto_front;
use super::search::{Refusals, Search, Split, SweepOptions, chosen, grid_size, values_at};

/// How many refused points are reported one by one.
const MAX_REPORTED: usize = 16;

/// Runs a parameter sweep: replays a recorded load against the autoscaling policy `base` with every chosen combination
/// of `settings`, and scores each.
///
/// `progress` counts ticks and is called after every run. Its total grows once the Pareto front is known. Takes
/// O(points · ticks) time and O(points) memory.
///
/// # Errors
///
/// Fails if the model, the split or a setting is invalid, or if there are no combinations or too many. Unless `options`
/// skips them, invalid combinations are an error too.
///
/// # Examples
///
/// ```
/// use quorate::autoscale::{Guards, Policy, Strategy};
/// use quorate_advisor::comparison::Recording;
/// use quorate_traces::Refinement;
/// use quorate_advisor::sweep::{Setting, SweepOptions, sweep};
///
/// let csv = "period,count\n2026-01-01 00:00:00,60\n2026-01-01 00:01:00,600\n";
/// let trace = quorate_recordings::parse("two minutes", csv)?;
/// let recording = Recording::new(&trace, Refinement::default())?;
/// let policy = Policy::new(Strategy::of_kind("quorate").unwrap(), Guards::default())?;
/// let settings: [Setting; 1] = ["/strategy/cover=250,2000".parse().unwrap()];
/// let result = sweep(&recording, &policy, &settings, SweepOptions::default(), |_| {})?;
/// assert_eq!(result.grid_points, 2);
/// assert!(!result.front.is_empty());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn sweep(
    recording: &Recording<'_>,
    base: &Policy,
    settings: &[Setting],
    options: SweepOptions,
    mut progress: impl FnMut(Progress),
) -> Result<Sweep, SweepError> {
    let mut sweeping = Sweeping::new(recording, base, settings, options)?;
    while sweeping.advance() {
        progress(sweeping.progress());
    }
    Ok(sweeping.finish())
}

/// A parameter sweep that runs one replay at a time, so that a user interface can update in between.
#[derive(Clone, Debug)]
pub struct Sweeping<'a> {
    recording: Recording<'a>,
    model: Model,
    facts: Facts,
    /// Ticks of the part on which points are chosen.
    training_ticks: u64,
    /// The first one is the policy as it was.
    candidates: Vec<Candidate>,
    /// How many of them were played on that part.
    trained: usize,
    /// Which ones are played on the test part: empty before all are played on the training part,
    /// and without a split.
    to_test: Vec<usize>,
    /// How many of these were.
    tested: usize,
}

/// What is known before the first run.
#[derive(Clone, Debug)]
struct Facts {
    base: Policy,
    paths: Vec<String>,
    search: Search,
    grid_points: u64,
    split: Option<SplitFacts>,
    refused_count: u64,
    refused: Vec<RefusedPoint>,
}

#[derive(Clone, Debug)]
struct Candidate {
    values: Vec<Value>,
    /// Can be asked once per tick.
    policy: Policy,
    training: Option<Axes>,
    test: Option<Axes>,
}

impl<'a> Sweeping<'a> {
    /// Prepares an incremental parameter sweep of an autoscaling policy: builds and validates every combination of
    /// settings, without replaying any.
    ///
    /// # Errors
    ///
    /// Fails if the model, the split or a setting is invalid, or if there are no combinations or too many. Unless
    /// `options` skips them, invalid combinations are an error too.
    pub fn new(
        recording: &Recording<'a>,
        base: &Policy,
        settings: &[Setting],
        options: SweepOptions,
    ) -> Result<Self, SweepError> {
        let interval = recording.interval();
        Replay::new(options.model, recording.peak_milli(), interval)?;
        let split = options
            .split
            .map(|split| split_facts(split, recording.length()))
            .transpose()?;
        let grid_points = grid_size(settings)?;
        let places = chosen(options.search, grid_points, options.limit)?;
        let json = quorate_json::policy_tree(base);
        let paths: Vec<String> = settings.iter().map(|each| each.path.clone()).collect();
        let own = paths
            .iter()
            .map(|path| json.pointer(path).cloned().ok_or(path))
            .collect::<Result<Vec<_>, _>>()
            .map_err(|path| no_such_path(&json, path))?;
        let mut sweeping = Self {
            recording: recording.clone(),
            model: options.model,
            facts: Facts {
                base: base.clone(),
                paths,
                search: options.search,
                grid_points,
                split,
                refused_count: 0,
                refused: Vec::new(),
            },
            training_ticks: split.map_or(recording.length(), |split| split.training_ticks),
            candidates: Vec::with_capacity(places.len() + 1),
            trained: 0,
            to_test: Vec::new(),
            tested: 0,
        };
        sweeping.add(&json, own.clone(), Refusals::Stop)?;
        for values in places.iter().map(|&place| values_at(settings, place)) {
            if values != own {
                sweeping.add(&json, values, options.refusals)?;
            }
        }
        Ok(sweeping)
    }

    fn add(
        &mut self,
        base: &Value,
        values: Vec<Value>,
        refusals: Refusals,
    ) -> Result<(), SweepError> {
        let interval = self.recording.interval();
        let paths = &self.facts.paths;
        let policy = assemble(base, paths, &values).and_then(|policy| {
            PolicyScaler::new(&policy, interval)
                .map(|_| policy)
                .map_err(|error| refused(paths, &values, error.to_string()))
        });
        match (policy, refusals) {
            (Ok(policy), _) => self.candidates.push(Candidate {
                values,
                policy,
                training: None,
                test: None,
            }),
            (Err(SweepError::Refused { reason, .. }), Refusals::Skip) => {
                self.facts.refused_count += 1;
                if self.facts.refused.len() < MAX_REPORTED {
                    self.facts.refused.push(RefusedPoint { values, reason });
                }
            }
            (Err(error), _) => return Err(error),
        }
        Ok(())
    }

    /// Runs the next replay of this parameter sweep, which scores one combination of autoscaler settings on the
    /// recorded load. Returns `false` if none is left.
    pub fn advance(&mut self) -> bool {
        if self.trained < self.candidates.len() {
            let axes = self.play(self.trained, 0, self.training_ticks);
            self.candidates[self.trained].training = Some(axes);
            self.trained += 1;
            if self.trained == self.candidates.len() && self.facts.split.is_some() {
                self.to_test = self.chosen();
            }
            return true;
        }
        let Some(&next) = self.to_test.get(self.tested) else {
            return false;
        };
        let axes = self.play(next, self.training_ticks, u64::MAX);
        self.candidates[next].test = Some(axes);
        self.tested += 1;
        true
    }

    /// Returns how many time steps of load this parameter sweep has replayed so far, and the total.
    pub const fn progress(&self) -> Progress {
        let training = self.training_ticks;
        let test = self.recording.length() - training;
        Progress {
            done: self.trained as u64 * training + self.tested as u64 * test,
            total: self.candidates.len() as u64 * training + self.to_test.len() as u64 * test,
        }
    }

    /// Runs the remaining load replays of this parameter sweep, and returns the scores of the autoscaler settings that
    /// it tried.
    pub fn finish(mut self) -> Sweep {
        while self.advance() {}
        let (front, front_with_flips) = self.fronts();
        let trace = TraceFacts::of(self.recording.trace());
        let facts = self.facts;
        let point = |candidate: Candidate| Point {
            axes: candidate
                .training
                .expect("every candidate was played before the end"),
            values: candidate.values,
            test: candidate.test,
        };
        Sweep {
            trace,
            interval: self.recording.interval(),
            ticks: self.recording.length(),
            base: facts.base,
            paths: facts.paths,
            search: facts.search,
            grid_points: facts.grid_points,
            split: facts.split,
            points: self.candidates.into_iter().map(point).collect(),
            front,
            front_with_flips,
            refused_count: facts.refused_count,
            refused: facts.refused,
        }
    }

    /// Plays a candidate from its beginning on a part of the recording.
    fn play(&self, candidate: usize, from: u64, ticks: u64) -> Axes {
        let recording = &self.recording;
        let policy = &self.candidates[candidate].policy;
        let mut scaler = recording
            .scaler(self.model, "", policy)
            .expect("every candidate was validated");
        scaler.skip(Micros(recording.interval().0.saturating_mul(from)));
        let mut replay = recording
            .replay(self.model, policy)
            .expect("the model was validated");
        let places = |ticks| usize::try_from(ticks).unwrap_or(usize::MAX);
        for count in recording.counts().skip(places(from)).take(places(ticks)) {
            replay.step(count, &mut scaler);
        }
        Axes::new(&replay.score())
    }

    fn fronts(&self) -> (Vec<usize>, Vec<usize>) {
        let axes: Vec<Axes> = self
            .candidates
            .iter()
            .filter_map(|it| it.training)
            .collect();
        let two: Vec<[u64; 2]> = axes
            .iter()
            .map(|it| [it.node_seconds, it.under_provisioned.0])
            .collect();
        let three: Vec<[u64; 3]> = axes
            .iter()
            .map(|it| [it.node_seconds, it.under_provisioned.0, it.flips])
            .collect();
        (pareto_front(&two), pareto_front(&three))
    }

    /// The policy as it was, and what is on a front.
    fn chosen(&self) -> Vec<usize> {
        let (front, front_with_flips) = self.fronts();
        let chosen: BTreeSet<usize> = [0]
            .into_iter()
            .chain(front)
            .chain(front_with_flips)
            .collect();
        chosen.into_iter().collect()
    }
}

fn split_facts(split: Split, ticks: u64) -> Result<SplitFacts, SweepError> {
    let training_permille = split.training_permille;
    let product = u128::from(ticks) * u128::from(training_permille.min(1_000)) / 1_000;
    let training_ticks = u64::try_from(product).unwrap_or(ticks);
    let test_ticks = ticks - training_ticks;
    if training_ticks < 2 || test_ticks < 2 {
        return Err(SweepError::Split {
            training_permille,
            ticks,
        });
    }
    Ok(SplitFacts {
        training_permille,
        training_ticks,
        test_ticks,
    })
}
