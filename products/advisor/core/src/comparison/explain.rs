//! One decision of a replay, with every number of its chain.
//!
//! Decisions are not kept while a load is played: a chain is some hundred bytes, a trace has a
//! hundred thousand ticks, and only a few are read. A replay is a pure function, so it is
//! played again up to the tick in question, and decided there with the words and the
//! counterfactual that the replay goes without.

use std::collections::{BTreeMap, BTreeSet};

use quorate_autoscale::Decision;

use super::super::{Model, PolicyScaler, Scaler, Tick};
use super::contender::{Contender, scaler};
use super::error::ComparisonError;
use super::moments::Explanation;
use super::recording::Recording;

/// Replays a recorded load against the autoscaling policy `contender`, and returns its decision, with reasons, in the
/// time step `tick`, counted from zero. O(tick).
///
/// # Errors
///
/// Fails if the recording ends before `tick`, or if the model or the policy is invalid.
pub fn explain(
    recording: &Recording<'_>,
    model: Model,
    contender: &Contender,
    tick: u64,
) -> Result<Decision, ComparisonError> {
    let mut found = explain_each(recording, model, contender, &BTreeSet::from([tick]))?;
    found.remove(&tick).ok_or(ComparisonError::NoSuchTick {
        tick,
        ticks: recording.length(),
    })
}

/// Replays a recorded load once against the autoscaling policy `contender`, and returns its decision, with reasons, in
/// each of the time steps `ticks`. O(last tick).
///
/// # Errors
///
/// Fails if the recording ends before one of the ticks, or if the model or the policy is invalid.
pub fn explain_each(
    recording: &Recording<'_>,
    model: Model,
    contender: &Contender,
    ticks: &BTreeSet<u64>,
) -> Result<BTreeMap<u64, Decision>, ComparisonError> {
    let Some(&last) = ticks.last() else {
        return Ok(BTreeMap::new());
    };
    if last >= recording.length() {
        return Err(ComparisonError::NoSuchTick {
            tick: last,
            ticks: recording.length(),
        });
    }
    let mut replay = recording.replay(model, &contender.policy)?;
    let mut explained = Explained {
        scaler: scaler(contender, recording, model)?,
        wanted: ticks,
        index: 0,
        found: BTreeMap::new(),
    };
    for count in recording.counts() {
        if explained.index > last {
            break;
        }
        replay.step(count, &mut explained);
    }
    Ok(explained.found)
}

/// The words for the decisions in `ticks`.
pub(super) fn words(
    recording: &Recording<'_>,
    model: Model,
    contender: &Contender,
    ticks: &BTreeSet<u64>,
) -> Result<BTreeMap<u64, Explanation>, ComparisonError> {
    let decisions = explain_each(recording, model, contender, ticks)?;
    let in_words = |decision: &Decision| Explanation {
        reason: decision.to_string(),
        would_change: decision.what_would_change_it(),
    };
    let words = decisions
        .iter()
        .map(|(&tick, decision)| (tick, in_words(decision)));
    Ok(words.collect())
}

/// A scaler that keeps whole decisions of some ticks.
struct Explained<'a> {
    scaler: PolicyScaler,
    wanted: &'a BTreeSet<u64>,
    /// Of the next tick.
    index: u64,
    found: BTreeMap<u64, Decision>,
}

impl Scaler for Explained<'_> {
    fn decide(&mut self, tick: &Tick) -> u32 {
        let target = if self.wanted.contains(&self.index) {
            let decision = self.scaler.explain(tick);
            self.found.entry(self.index).or_insert(decision).target
        } else {
            self.scaler.decide(tick)
        };
        self.index += 1;
        target
    }
}
