//! Compares the replayed replicas with the recorded ones.

use quorate_base::Micros;
use serde::{Deserialize, Serialize};

use super::player::Player;
use super::{Subject, Warning, WarningKind};
use crate::feed::Rows;

/// The largest error at which a replay gets advice.
const MAX_ERROR_PERCENT: f64 = 15.0;
const PERIODS: usize = 56;

/// How closely the replay of today's settings follows the recorded replicas.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Fit {
    /// The name of the policy.
    pub policy: String,
    /// The recording's column of replica counts.
    pub column: String,
    /// The recorded replicas over time.
    pub recorded_replica_hours: f64,
    /// The replayed replicas over the same time.
    pub replayed_replica_hours: f64,
    /// The mean absolute difference, in percent of the mean recorded count.
    pub error_percent: f64,
    /// The mean recorded and replayed replicas in up to 56 consecutive periods.
    pub periods: Vec<[f64; 2]>,
    /// The comparison as a sentence.
    pub text: String,
}

impl Fit {
    /// `recorded` has the replicas of each row, in thousandths. Returns `None` if it has no values.
    #[expect(clippy::cast_precision_loss, reason = "the figures are for display")]
    pub(super) fn of(
        player: &Player<'_>,
        subject: &Subject,
        rows: &Rows,
        column: String,
        recorded: &[Option<u64>],
    ) -> Option<Self> {
        let interval = player.recording.interval();
        let mut sums = [[0.0; 3]; PERIODS];
        let mut difference = 0.0;
        let mut elapsed = Micros::ZERO;
        player.watch(&subject.name, &subject.policy, |tick| {
            let row = rows.row(elapsed);
            elapsed = elapsed + interval;
            if let Some(&Some(count)) = recorded.get(row) {
                let values = [count as f64 / 1e3, f64::from(tick.nodes), 1.0];
                // Errors in opposite directions must not cancel out.
                difference += (values[0] - values[1]).abs();
                for (sum, value) in sums[row * PERIODS / recorded.len()].iter_mut().zip(values) {
                    *sum += value;
                }
            }
        });
        let [real, replayed, ticks] =
            [0, 1, 2].map(|index| sums.iter().map(|sum| sum[index]).sum::<f64>());
        let error_percent = 100.0 * difference / real.max(1.0);
        let [real, replayed] = [real, replayed].map(|sum| sum * interval.0 as f64 / 3.6e9);
        (ticks > 0.0).then(|| Self {
            policy: subject.name.clone(),
            column,
            recorded_replica_hours: real,
            replayed_replica_hours: replayed,
            error_percent,
            periods: sums.iter().filter(|sum| sum[2] > 0.0).map(|sum| [sum[0] / sum[2], sum[1] / sum[2]]).collect(),
            text: format!(
                "The replay differs from the recorded replicas by {error_percent:.1}% on average: {replayed:.0} \
                 replica-hours replayed, {real:.0} recorded."
            ),
        })
    }

    /// Returns whether the error is at most 15%. Otherwise there is no advice.
    pub fn is_close(&self) -> bool {
        self.error_percent <= MAX_ERROR_PERCENT
    }

    pub(super) fn warning(&self) -> Option<Warning> {
        (!self.is_close()).then(|| Warning {
            kind: WarningKind::ReplayMismatch,
            policy: Some(self.policy.clone()),
            text: format!(
                "The replay misses the recorded replicas by more than {MAX_ERROR_PERCENT}%. Check the unit of the \
                 load, the size of a replica, and whether the settings changed during the recording."
            ),
        })
    }
}
