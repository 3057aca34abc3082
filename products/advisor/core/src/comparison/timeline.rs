//! One policy's replay at full resolution, for a viewer that zooms in and asks about single decisions.

use quorate_autoscale::Decision;
use quorate_base::Micros;
use quorate_traces::{Refinement, Row, Trace};

use super::super::{Model, PolicyScaler, Replay, Tick};
use super::contender::{Contender, scaler};
use super::{ComparisonError, OracleRow, Recording, ScoreRow};
use crate::scaler::FromFn;
use quorate_traces::arithmetic::{product, scaled};

/// The number of ticks between two checkpoints.
const CHECKPOINT_TICKS: usize = 8_192;

/// A replay of a recorded load against one autoscaling policy, in which you can look up the fleet size and the
/// decision at any row.
///
/// It keeps a few bytes per row, and checkpoints from which it can explain any decision in constant time.
///
/// It does not borrow the trace. Pass the same trace to every method.
#[derive(Clone, Debug)]
pub struct Timeline {
    model: Model,
    /// The load of one tick that fully uses the model's `peak_nodes`.
    full_milli: u64,
    replay: Replay,
    scaler: PolicyScaler,
    checkpoints: Vec<(Replay, PolicyScaler)>,
    supply: Vec<Supply>,
    /// The edges of the strategy's band at the end of each row. It is empty if the strategy has no band.
    bands: Vec<[u16; 2]>,
    /// The total overload after each row in which it grew.
    overloads: Vec<(usize, Micros)>,
    /// One of these two is 1.
    ticks_per_row: u64,
    rows_per_tick: usize,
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
    /// Panics if `recording` fills gaps. If its ticks are shorter than its rows, it must spread the load evenly.
    pub fn of(
        recording: &Recording<'_>,
        model: Model,
        contender: &Contender,
    ) -> Result<Self, ComparisonError> {
        let trace = recording.trace();
        let ticks_per_row = (trace.step().0 / recording.interval().0).max(1);
        let rows_per_tick = (recording.interval().0 / trace.step().0).max(1);
        assert_eq!(
            recording.length(),
            trace.rows().len() as u64 * ticks_per_row / rows_per_tick,
            "a timeline skips gaps"
        );
        Ok(Self {
            model,
            full_milli: recording.full_milli().max(1),
            replay: recording.replay(model, &contender.policy)?,
            scaler: scaler(contender, recording, model)?,
            checkpoints: Vec::new(),
            supply: Vec::with_capacity(trace.rows().len()),
            bands: Vec::new(),
            overloads: Vec::new(),
            ticks_per_row,
            rows_per_tick: usize::try_from(rows_per_tick)
                .expect("a tick has no more rows than the trace"),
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
            .chunks(self.rows_per_checkpoint())
            .next()
        else {
            return false;
        };
        self.checkpoints
            .push((self.replay.clone(), self.scaler.clone()));
        for group in rows.chunks(self.rows_per_tick) {
            let before = self.replay.overload();
            let mut ready = self.replay.ready_at_start();
            let mut band = None;
            for count in self.counts(group) {
                let mut recorder = FromFn(|tick: &Tick| {
                    ready.get_or_insert(tick.ready);
                    self.largest_fleet = self.largest_fleet.max(tick.ready);
                    let (target, latest) = self.scaler.decide_with_band(tick);
                    band = latest.or(band);
                    target
                });
                self.replay.step(count, &mut recorder);
            }
            let is_overloaded = self.replay.overload() > before;
            if is_overloaded {
                self.overloads
                    .push((self.supply.len(), self.replay.overload()));
            }
            let supply = Supply::new(ready.unwrap_or(0), is_overloaded);
            self.supply.extend(group.iter().map(|_| supply));
            if let Some(band) = band {
                let edges =
                    [band.lower, band.upper].map(|edge| edge.try_into().unwrap_or(u16::MAX));
                self.bands.resize(self.supply.len(), edges);
            }
        }
        true
    }

    fn rows_per_checkpoint(&self) -> usize {
        let ticks_per_row = usize::try_from(self.ticks_per_row).unwrap_or(usize::MAX);
        CHECKPOINT_TICKS.div_ceil(ticks_per_row) * self.rows_per_tick
    }

    /// The load of each tick in a group of `rows_per_tick` rows. A smaller group at the end is not replayed.
    fn counts(&self, group: &[Row]) -> impl Iterator<Item = u64> + use<> {
        let total = group
            .iter()
            .map(|row| row.count_milli)
            .fold(0, u64::saturating_add);
        let ticks = if group.len() == self.rows_per_tick {
            self.ticks_per_row
        } else {
            0
        };
        (0..ticks).map(move |tick| scaled(total, tick + 1, ticks) - scaled(total, tick, ticks))
    }

    /// Returns the time within `rows` in which fewer nodes were ready than needed.
    pub fn overload(&self, rows: std::ops::Range<usize>) -> Micros {
        let before = |end| {
            let earlier = &self.overloads[..self.overloads.partition_point(|&(row, _)| row < end)];
            earlier.last().map_or(Micros::ZERO, |&(_, total)| total)
        };
        before(rows.end).since(before(rows.start))
    }

    /// Returns the number of ready nodes in each time step of the load that has been replayed so far.
    pub fn supply(&self) -> &[Supply] {
        &self.supply
    }

    /// Returns the fewest and the most nodes that the strategy found suitable in this row, if it has such a band.
    pub fn band(&self, row: usize) -> Option<[u32; 2]> {
        self.bands.get(row).map(|edges| edges.map(u32::from))
    }

    /// Returns the fewest nodes that can serve one row of a recorded load, `count_milli` thousandths of a request,
    /// within the service level.
    pub fn needed(&self, _trace: &Trace, count_milli: u64) -> u32 {
        let count = scaled(count_milli, self.rows_per_tick as u64, self.ticks_per_row);
        let load = product(count, self.model.peak_nodes);
        self.model.demanded(load, self.full_milli)
    }

    /// Returns the fewest nodes that keep the busiest one within the service level in the row with this index.
    pub fn needed_in(&self, trace: &Trace, row: usize) -> u32 {
        let played = Micros(trace.step().0.saturating_mul(row as u64));
        self.needed(
            trace,
            self.replay
                .skew
                .apply(trace.rows()[row].count_milli, played),
        )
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

    /// Returns the policy's decision in the row with the index `tick`, or `None` if that row has not been played. Of
    /// several decisions, it returns the first that changes the fleet, or else the last.
    pub fn decision(&self, trace: &Trace, tick: usize) -> Option<Decision> {
        self.supply.get(tick)?;
        let groups = trace.rows().len() / self.rows_per_tick;
        let row = (tick / self.rows_per_tick).min(groups - 1) * self.rows_per_tick;
        let period = self.rows_per_checkpoint();
        let (mut replay, mut scaler) = self.checkpoints.get(row / period)?.clone();
        let earlier = trace.rows()[row - row % period..row].chunks(self.rows_per_tick);
        for count in earlier.flat_map(|group| self.counts(group)) {
            replay.step(count, &mut scaler);
        }
        let mut decision = None;
        for count in self.counts(&trace.rows()[row..row + self.rows_per_tick]) {
            let mut explainer = FromFn(|tick: &Tick| decision.insert(scaler.explain(tick)).target);
            replay.step(count, &mut explainer);
            if decision.as_ref().is_some_and(|it| it.target != it.current) {
                break;
            }
        }
        decision
    }
}
