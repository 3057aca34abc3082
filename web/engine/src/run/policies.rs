//! Replays a run under another scaling policy, and keeps the score of each policy for the same load.

use quorate::Micros;
use quorate::autoscale::{Policy, Strategy, StrategyRecord};
use quorate_sim::{DecisionView, Lab, Scenario, Snapshot};

use super::Engine;
use super::driver::Mode;
use crate::notice::Notice;
use crate::protocol::stage::{FleetNote, Score};

/// The scores of policies, each measured from the start of the run to the same moment.
#[derive(Debug, Default)]
pub(super) struct Scores {
    at: Micros,
    all: Vec<Score>,
    /// Whether the current policy is still being replayed to that moment.
    is_replaying: bool,
}

impl Scores {
    /// Whether `now` is their moment. A seek can end one event later than it was asked to.
    fn cover(&self, now: Micros) -> bool {
        now >= self.at && now.since(self.at) < Micros::from_millis(100)
    }
}

impl Engine {
    /// Replays the run up to now under the default policy of this kind, and pauses there.
    pub(super) fn enter_policy(&mut self, kind: &str) {
        let lab = self.driver.lab();
        let old = &lab.scenario().autoscale;
        if old.strategy().kind() == kind {
            return;
        }
        let policy =
            Strategy::of_kind(kind).and_then(|it| Policy::new(it, old.guards().clone()).ok());
        let Some(autoscale) = policy else {
            let detail = "It does not fit the limits of this fleet.";
            return self.notify(Notice::error("The policy was not changed.", detail));
        };
        let mut scores = std::mem::take(&mut self.scores);
        if !scores.is_replaying && (!scores.cover(lab.now()) || scores.all.is_empty()) {
            scores.at = lab.now();
            scores.all = vec![score(lab, &lab.snapshot(self.driver.focus()))];
        }
        scores.all.retain(|score| score.policy != kind);
        scores.is_replaying = true;
        self.reopen(|scenario| Scenario {
            autoscale,
            ..scenario.clone()
        });
        self.driver.set_mode(Mode::Paused);
        self.driver.seek(scores.at);
        self.scores = scores;
    }

    /// The notes of the subject Scaling.
    pub(super) fn fleet_note(
        &mut self,
        snapshot: &Snapshot,
        evaluations: &[DecisionView],
    ) -> FleetNote {
        let (lab, scores) = (self.driver.lab(), &mut self.scores);
        if scores.is_replaying && lab.seeking().is_none() {
            scores.is_replaying = false;
            if scores.cover(lab.now()) {
                scores.all.push(score(lab, snapshot));
            } else {
                // The visitor has moved elsewhere, so the scores would cover different loads.
                scores.all.clear();
            }
        }
        FleetNote {
            policy: lab.scenario().autoscale.strategy().kind(),
            cooldown_until: cooldown_until(lab, evaluations),
            compared_at: scores.at,
            scores: scores.all.clone(),
        }
    }
}

fn score(lab: &Lab, snapshot: &Snapshot) -> Score {
    let (totals, points) = (lab.world().totals(), snapshot.scaling.points.iter());
    Score {
        policy: lab.scenario().autoscale.strategy().kind(),
        node_seconds: totals.node_seconds,
        overloaded_seconds: totals.overloaded_seconds,
        ready: points.map(|point| (point.at, point.ready)).collect(),
    }
}

/// When the cooldown of a threshold policy ends, if it is running.
fn cooldown_until(lab: &Lab, evaluations: &[DecisionView]) -> Option<Micros> {
    let latest = evaluations.last()?;
    let StrategyRecord::Threshold(record) = &latest.decision.chain.strategy else {
        return None;
    };
    // The cooldown starts when an order is executed. A scale-out is executed once it is committed. A scale-in first
    // drains its nodes, so only the next evaluation knows of its cooldown.
    let mut changes = lab.world().orders().decisions();
    let growth = changes
        .find(|it| it.view.at == latest.at && latest.decision.target > latest.decision.current);
    let end = match growth.and_then(|it| it.committed_at) {
        Some(at) => at + record.cooldown.length,
        None => latest.at + record.cooldown.remaining(),
    };
    (end > lab.now()).then_some(end)
}
