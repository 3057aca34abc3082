//! One policy's replay at full resolution, for a viewer that zooms in and asks about single decisions.

use quorate_autoscale::Decision;
use quorate_traces::{Refinement, Trace};

use super::super::{Model, PolicyScaler, Replay, Scaler, Tick};
use super::contender::{Contender, scaler};
use super::{ComparisonError, OracleRow, Recording, ScoreRow};
use quorate_traces::arithmetic::product;

/// The number of ticks between two checkpoints.
const CHECKPOINT_TICKS: usize = 8_192;

/// A replay of a recorded load against one autoscaling policy, with one tick per row of the load, in which you can look
/// up any past fleet size or decision.
///
/// It keeps two bytes per tick, and checkpoints from which it can explain any decision in constant time.
///
/// It does not borrow the trace. Pass the same trace to every method.
#[derive(Clone, Debug)]
pub struct Timeline {
    model: Model,
    /// The load of one row that fully uses the model's `peak_nodes`.
    full_milli: u64,
    replay: Replay,
    scaler: PolicyScaler,
    checkpoints: Vec<(Replay, PolicyScaler)>,
    supply: Vec<Supply>,
    largest_fleet: u32,
}

/// The number of ready nodes in one time step of a load replay, and whether they were too few.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Supply(u16);

impl Supply {
    fn new(ready: u32, is_overloaded: bool) -> Self {
        let packed = u16::try_from(ready << 1 | u32::from(is_overloaded));
        Self(packed.expect("a model has at most 10,000 nodes"))
    }

    /// Returns the number of nodes that were ready at the start of this time step of a load replay.
    #[inline]
    pub fn ready(self) -> u32 {
        u32::from(self.0 >> 1)
    }

    /// Returns whether fewer nodes were ready than needed.
    #[inline]
    pub const fn is_overloaded(self) -> bool {
        self.0 & 1 == 1
    }
}

impl Timeline {
    /// Creates a replay of the recorded load `trace` against one autoscaling policy, without playing any ticks yet.
    ///
    /// # Errors
    ///
    /// Fails if the model is invalid, or if the policy cannot be evaluated once per tick.
    pub fn new(
        trace: &Trace,
        model: Model,
        contender: &Contender,
    ) -> Result<Self, ComparisonError> {
        let rows = Recording::new(trace, Refinement::default());
        Self::of(
            &rows.expect("a trace has at least two rows"),
            model,
            contender,
        )
    }

    /// Creates a replay with the capacity and the metrics of a [study](crate::study::Study::recording).
    ///
    /// # Errors
    ///
    /// Fails if the model is invalid, or if the policy cannot be evaluated once per tick.
    ///
    /// # Panics
    ///
    /// Panics unless `recording` has one tick per row.
    pub fn of(
        recording: &Recording<'_>,
        model: Model,
        contender: &Contender,
    ) -> Result<Self, ComparisonError> {
        let trace = recording.trace();
        let rows = (trace.step(), trace.rows().len() as u64);
        assert_eq!(
            (recording.interval(), recording.length()),
            rows,
            "a timeline has one tick per row"
        );
        Ok(Self {
            model,
            full_milli: recording.full_milli().max(1),
            replay: recording.replay(model)?,
            scaler: scaler(contender, recording)?,
            checkpoints: Vec::new(),
            supply: Vec::with_capacity(trace.rows().len()),
            largest_fleet: 0,
        })
    }

    /// Replays the next few thousand time steps of the recorded load against the autoscaling policy. Returns `false` if
    /// none were left.
    ///
    /// # Panics
    ///
    /// Panics if `trace` has fewer rows than have already been replayed.
    pub fn advance(&mut self, trace: &Trace) -> bool {
        let Some(rows) = trace.rows()[self.supply.len()..]
            .chunks(CHECKPOINT_TICKS)
            .next()
        else {
            return false;
        };
        self.checkpoints
            .push((self.replay.clone(), self.scaler.clone()));
        for row in rows {
            let ready_at_start = self.replay.ready_at_start();
            let mut recorder = FromFn(|tick: &Tick| {
                let needed = self.model.demanded(tick.load, tick.node_capacity);
                let ready = ready_at_start.unwrap_or(tick.ready);
                self.supply.push(Supply::new(ready, ready < needed));
                self.largest_fleet = self.largest_fleet.max(tick.ready);
                self.scaler.decide(tick)
            });
            self.replay.step(row.count_milli, &mut recorder);
        }
        true
    }

    /// Returns the number of ready nodes in each time step of the load that has been replayed so far.
    pub fn supply(&self) -> &[Supply] {
        &self.supply
    }

    /// Returns the fewest nodes that can serve one row of a recorded load, `count_milli` thousandths of a request,
    /// within the service level.
    pub fn needed(&self, _trace: &Trace, count_milli: u64) -> u32 {
        let load = product(count_milli, self.model.peak_nodes);
        self.model.demanded(load, self.full_milli)
    }

    /// Returns the autoscaling policy's score, such as its under-provisioned time and node-hours, for the load replayed
    /// so far.
    pub fn score(&self) -> ScoreRow {
        ScoreRow::new(&self.replay.score(), self.largest_fleet)
    }

    /// Returns the score of an ideal autoscaler that knows the load in advance, once the whole recorded load has been
    /// replayed.
    pub fn oracle(&self, trace: &Trace) -> OracleRow {
        OracleRow::new(&self.replay.score(), self.needed(trace, trace.peak_milli()))
    }

    /// Returns the scaling decision that the policy made in one time step of the replay, or `None` if that tick has not
    /// been played.
    pub fn decision(&self, trace: &Trace, tick: usize) -> Option<Decision> {
        let (mut replay, mut scaler) = self.checkpoints.get(tick / CHECKPOINT_TICKS)?.clone();
        let rows = trace.rows().get(tick - tick % CHECKPOINT_TICKS..=tick)?;
        let (last, earlier) = rows.split_last()?;
        for row in earlier {
            replay.step(row.count_milli, &mut scaler);
        }
        let mut decision = None;
        let mut explainer = FromFn(|tick: &Tick| decision.insert(scaler.explain(tick)).target);
        replay.step(last.count_milli, &mut explainer);
        decision
    }
}

/// A closure as a scaler.
struct FromFn<F>(F);

impl<F: FnMut(&Tick) -> u32> Scaler for FromFn<F> {
    fn decide(&mut self, tick: &Tick) -> u32 {
        self.0(tick)
    }
}
