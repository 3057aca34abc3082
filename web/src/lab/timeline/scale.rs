//! Maps simulated time to horizontal positions, and chooses the ticks and the end of the time axis.

use quorate_base::Micros;

use crate::shared::canvas::real;

/// A linear mapping from a time range to a range of x coordinates.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Scale {
    /// The time at the left end.
    pub(super) from: Micros,
    /// The time at the right end. It is later than `from`.
    pub(super) to: Micros,
    /// The x coordinate of the left end.
    pub(super) left: f64,
    /// The x coordinate of the right end.
    pub(super) right: f64,
}

impl Scale {
    /// The x coordinate of a time. It lies outside the axis if the time is out of range.
    pub(super) fn x(&self, at: Micros) -> f64 {
        let offset = real(at.0) - real(self.from.0);
        self.left + offset / self.span() * self.width()
    }

    /// The time at `x`, clamped to the axis.
    pub(super) fn time(&self, x: f64) -> Micros {
        let share = ((x - self.left) / self.width()).clamp(0.0, 1.0);
        Micros(self.from.0 + round_to_u64(share * self.span()))
    }

    /// The duration that a distance of `width` represents.
    pub(super) fn span_of(&self, width: f64) -> Micros {
        Micros(round_to_u64(width.abs() / self.width() * self.span()))
    }

    /// The width of the axis, which is at least 1.
    pub(super) fn width(&self) -> f64 {
        (self.right - self.left).max(1.0)
    }

    fn span(&self) -> f64 {
        real(self.to.since(self.from).0.max(1))
    }

    /// Chooses a round interval that puts ticks at least `min_spacing` apart. Returns the interval and the ticks'
    /// times.
    pub(super) fn ticks(&self, min_spacing: f64) -> (Micros, impl Iterator<Item = Micros> + use<>) {
        let min_interval = self.span_of(min_spacing).0;
        let interval = TICK_INTERVALS
            .iter()
            .copied()
            .find(|step| *step >= min_interval)
            .unwrap_or(DAY);
        let multiples = self.from.0.div_ceil(interval)..=self.to.0 / interval;
        (
            Micros(interval),
            multiples.map(move |i| Micros(i * interval)),
        )
    }
}

const DAY: u64 = 86_400_000_000;

/// The round intervals between ticks, in microseconds. They follow the 1-2-5 series up to ten seconds, and then the
/// usual divisions of a clock.
const TICK_INTERVALS: [u64; 28] = [
    100,
    200,
    500,
    1_000,
    2_000,
    5_000,
    10_000,
    20_000,
    50_000,
    100_000,
    200_000,
    500_000,
    1_000_000,
    2_000_000,
    5_000_000,
    10_000_000,
    15_000_000,
    30_000_000,
    60_000_000,
    120_000_000,
    300_000_000,
    600_000_000,
    900_000_000,
    1_800_000_000,
    3_600_000_000,
    7_200_000_000,
    21_600_000_000,
    43_200_000_000,
];

/// Chooses the end of the axis for a scenario that lasts `until` and has been simulated up to `reached`.
///
/// Early in a long run, this is a round time a little after `reached`, so that the simulated part is not squeezed into
/// a few pixels. Otherwise it is the end of the scenario.
pub(super) fn axis_end(until: Micros, reached: Micros) -> Micros {
    const MINUTES: [u64; 13] = [1, 2, 5, 10, 15, 30, 60, 120, 360, 720, 1_440, 2_880, 10_080];
    let ahead = Micros(reached.0.saturating_add(reached.0 / 8));
    let round_end = MINUTES
        .into_iter()
        .map(|minutes| Micros::from_secs(60 * minutes))
        .find(|end| ahead <= *end)
        .unwrap_or(ahead);
    round_end.min(until.max(reached)).max(Micros(1))
}

/// Like [`axis_end`], for the subject Elections.
///
/// The axis starts at a few seconds and grows, so that the terms of a short experiment have room for their labels.
pub(super) fn election_axis_end(until: Micros, reached: Micros) -> Micros {
    let ahead = Micros(reached.0.saturating_add(reached.0 / 8));
    let mut ends = [3, 6, 12, 24].into_iter().map(Micros::from_secs);
    let near = ends.find(|end| (ahead..until).contains(end));
    near.unwrap_or_else(|| axis_end(until, reached))
}

/// Rounds to the nearest integer. Negative values become 0.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "clamped to 0..=2^53"
)]
pub(super) fn round_to_u64(value: f64) -> u64 {
    value.round().clamp(0.0, 9_007_199_254_740_992.0) as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scale(from: u64, to: u64) -> Scale {
        Scale {
            from: Micros(from),
            to: Micros(to),
            left: 100.0,
            right: 1_100.0,
        }
    }

    #[test]
    fn a_moment_and_its_place_belong_together() {
        let scale = scale(11_490_000, 12_430_000);
        for at in [11_490_000, 11_620_000, 12_384_000, 12_430_000] {
            assert_eq!(scale.time(scale.x(Micros(at))), Micros(at));
        }
        assert_eq!(scale.time(0.0), Micros(11_490_000));
        assert_eq!(scale.time(9_999.0), Micros(12_430_000));
        assert!(scale.x(Micros::ZERO) < 0.0);
    }

    #[test]
    fn ticks_are_round_and_far_enough_apart() {
        for span in [500, 7_000, 940_000, 13_000_000, 720_000_000, 86_400_000_000] {
            let scale = scale(0, span);
            let (step, ticks) = scale.ticks(64.0);
            let ticks: Vec<_> = ticks.collect();
            assert!(ticks.len() <= 17, "{span}: {} ticks", ticks.len());
            assert!(ticks.len() >= 3, "{span}: {} ticks", ticks.len());
            assert!(ticks.iter().all(|at| at.0 % step.0 == 0));
        }
        let (step, ticks) = scale(11_490_000, 12_430_000).ticks(64.0);
        assert_eq!((step, ticks.count()), (Micros(100_000), 10));
    }

    #[test]
    fn a_short_experiment_fills_the_axis_of_a_long_scenario() {
        let [until, reached, end] = [600, 4, 6].map(Micros::from_secs);
        assert_eq!(election_axis_end(until, reached), end);
    }

    #[test]
    fn the_horizon_keeps_ahead_of_a_long_run() {
        let day = Micros::from_secs(86_400);
        assert_eq!(
            axis_end(Micros::from_secs(30), Micros::ZERO),
            Micros::from_secs(30)
        );
        assert_eq!(axis_end(day, Micros::from_secs(3)), Micros::from_secs(60));
        assert_eq!(
            axis_end(day, Micros::from_secs(100)),
            Micros::from_secs(120)
        );
        assert_eq!(axis_end(day, Micros::from_secs(86_000)), day);
        for reached in (0..86_400).step_by(61) {
            let reached = Micros::from_secs(reached);
            assert!(axis_end(day, reached) >= reached);
        }
    }
}
