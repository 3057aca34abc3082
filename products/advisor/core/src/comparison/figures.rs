//! The score of a policy in the units that people read: minutes, node-hours, percent.
//!
//! `quorate scale --json` prints them and the npm package returns them; the field names are stable.

use quorate_autoscale::{Policy, Rule};
use serde::Serialize;

use super::super::{Model, PolicyScaler, Scaler, Tick};
use super::{ComparisonError, PolicyRun, Recording, ScoreRow};

/// An autoscaling policy's score from a load replay, in everyday units: minutes, node-hours and percentages.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Figures<'a> {
    /// The policy's display name.
    pub name: &'a str,
    /// The name of the policy's strategy, such as `quorate`.
    pub strategy: &'a str,
    /// The time in which fewer nodes were ready than needed, in minutes.
    pub under_provisioned_min: f64,
    /// Ready nodes over time, in node-hours.
    pub node_hours: f64,
    /// Ready and starting nodes over time, in node-hours.
    pub billed_node_hours: f64,
    /// The number of scaling actions that reversed the previous one within the flip window.
    pub flips: u64,
    /// The number of scaling actions.
    pub actions: u64,
    /// The most nodes that were ready at once.
    pub largest_fleet: u32,
    /// The time average of missing nodes per needed node (θ under), in percent.
    pub theta_under_percent: f64,
    /// The time average of surplus nodes per needed node (θ over), in percent.
    pub theta_over_percent: f64,
    /// The share of time with too few nodes (τ under), in percent.
    pub tau_under_percent: f64,
    /// The share of time with too many nodes (τ over), in percent.
    pub tau_over_percent: f64,
    /// The share of time in which supply and demand did not move in the same direction (υ), in percent.
    pub instability_percent: f64,
    /// The overall deviation from perfect elasticity (σ), in percent.
    pub deviation_percent: f64,
    /// The billed cost above the oracle's, in percent of the oracle's cost; negative if lower.
    pub regret_percent: f64,
}

impl<'a> Figures<'a> {
    /// Replays a recorded load against an autoscaling `policy` and returns only its score, without the time series and
    /// notable events that [`compare`](super::compare) collects.
    ///
    /// # Errors
    ///
    /// Fails if the model is invalid, or if the policy cannot be evaluated once per tick.
    pub fn of(
        recording: &Recording<'_>,
        model: Model,
        name: &'a str,
        policy: &'a Policy,
    ) -> Result<Self, ComparisonError> {
        Self::with_rule(recording, model, name, policy, None)
    }

    /// Like [`Figures::of`]. For a policy from [`Policy::for_rule`], `rule` proposes the size in each tick.
    ///
    /// # Errors
    ///
    /// Fails as [`Figures::of`] does.
    pub fn with_rule(
        recording: &Recording<'_>,
        model: Model,
        name: &'a str,
        policy: &'a Policy,
        rule: Option<&mut Rule<'_>>,
    ) -> Result<Self, ComparisonError> {
        let scaler = recording.scaler(model, name, policy);
        let scaler = scaler.map_err(|error| {
            let name = name.to_owned();
            ComparisonError::Policy { name, error }
        })?;
        let mut watched = Watched {
            scaler,
            rule,
            largest_fleet: 0,
        };
        let mut replay = recording.replay(model, policy)?;
        for count in recording.counts() {
            replay.step(count, &mut watched);
        }
        let row = ScoreRow::new(&replay.score(), watched.largest_fleet);
        Ok(Self::new(name, policy, &row))
    }

    #[allow(clippy::cast_precision_loss, reason = "for people")]
    fn new(name: &'a str, policy: &'a Policy, score: &ScoreRow) -> Self {
        let percent = |share: u64| share as f64 / 100.0;
        let hours = |node_seconds: u64| node_seconds as f64 / 3_600.0;
        Self {
            name,
            strategy: policy.strategy().kind(),
            under_provisioned_min: score.under_provisioned.0 as f64 / 1e6 / 60.0,
            node_hours: hours(score.node_seconds),
            billed_node_hours: hours(score.billed_node_seconds),
            flips: score.flips,
            actions: score.actions,
            largest_fleet: score.largest_fleet,
            theta_under_percent: percent(score.theta_under),
            theta_over_percent: percent(score.theta_over),
            tau_under_percent: percent(score.tau_under),
            tau_over_percent: percent(score.tau_over),
            instability_percent: percent(score.instability),
            deviation_percent: percent(score.deviation),
            regret_percent: score.regret as f64 / 100.0,
        }
    }
}

impl PolicyRun {
    /// Returns the autoscaling policy's score from this load replay in everyday units: minutes, node-hours and
    /// percentages.
    pub fn figures(&self) -> Figures<'_> {
        Figures::new(&self.name, &self.policy, &self.score)
    }
}

/// A policy, and the most nodes that were ready.
struct Watched<'a, 'rule> {
    scaler: PolicyScaler,
    rule: Option<&'a mut Rule<'rule>>,
    largest_fleet: u32,
}

impl Scaler for Watched<'_, '_> {
    fn decide(&mut self, tick: &Tick) -> u32 {
        self.largest_fleet = self.largest_fleet.max(tick.ready);
        match &mut self.rule {
            Some(rule) => self.scaler.decide_by_rule(tick, rule),
            None => self.scaler.decide(tick),
        }
    }
}
