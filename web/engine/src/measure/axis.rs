//! The axis that all rows share.

use quorate_sim::measure::{Measure, Row, Unit, highest_percentile};

use super::protocol::{AXIS_END, Tick};

const MAX_STEPS: u32 = 8;
/// The axis reaches at most this far past the highest percentile, so that one outlier cannot squeeze the other runs.
const OVERHANG: f64 = 1.2;

#[derive(Debug)]
pub(super) struct Axis {
    measure: Measure,
    step: f64,
    steps: u32,
}

impl Axis {
    pub(super) fn of(measure: Measure, rows: &[Row]) -> Self {
        let reach = |row: &Row| {
            let values = row.runs().iter().map(quorate_sim::measure::Run::value);
            let highest = values.filter(|value| value.is_finite()).fold(0.0, f64::max);
            let tail = row.percentile(measure, highest_percentile(row.runs().len()).max(90));
            tail.map_or(highest, |tail| highest.min(tail * OVERHANG))
        };
        let reach = rows.iter().map(reach).fold(0.0, f64::max);
        let reach = if reach > 0.0 { reach } else { 4.0 };
        let mut decade = if measure.unit() == Unit::Seconds {
            0.001
        } else {
            1.0
        };
        loop {
            for step in [decade, 2.0 * decade, 5.0 * decade] {
                if let Some(steps) = (1..=MAX_STEPS).find(|steps| step * f64::from(*steps) >= reach)
                {
                    return Self {
                        measure,
                        step,
                        steps,
                    };
                }
            }
            decade *= 10.0;
        }
    }

    /// Returns `None` for a value beyond the axis.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the position is on the axis"
    )]
    pub(super) fn position(&self, value: f64) -> Option<u32> {
        let at = (value / self.step / f64::from(self.steps) * f64::from(AXIS_END)).round();
        (at <= f64::from(AXIS_END)).then_some(at as u32)
    }

    pub(super) fn ticks(&self) -> Vec<Tick> {
        let tick = |index: u32| {
            let label = self.measure.format(self.step * f64::from(index));
            Tick {
                at: AXIS_END * index / self.steps,
                // A tick is exact, so it needs no trailing zeros.
                label: match label.split_once(' ') {
                    Some((number, unit)) if number.contains('.') => {
                        format!(
                            "{} {unit}",
                            number.trim_end_matches('0').trim_end_matches('.')
                        )
                    }
                    _ => label,
                },
            }
        };
        (0..=self.steps).map(tick).collect()
    }
}
