//! The first row of the track for the subjects other than elections: the size of the fleet, or whether the replicas
//! agree.

use quorate::Micros;
use quorate_sim::{History, Sample};

use super::scale::Scale;
use crate::canvas::{Align, Font, Pen, Point, Rect, real};
use crate::format;
use crate::subject::Subject;

/// The row is drawn in slices of this width, so that its cost does not grow with the length of the run.
const SLICE: f64 = 2.0;
/// The width of a letter of a label.
const LETTER: f64 = 6.2;

/// Neighbouring slices with the same value.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Stretch {
    left: f64,
    right: f64,
    value: usize,
}

/// Draws the row of a subject.
pub(super) fn draw(
    pen: &mut Pen<'_>,
    history: &History,
    subject: Subject,
    scale: &Scale,
    row: Rect,
) {
    let reached = history.end();
    if subject.shows_sets() {
        // Any number of states above one is drawn alike.
        let stretches = stretches(history.distinct_sets(), 2, scale, reached);
        draw_agreement(pen, &stretches, row);
    } else {
        let stretches = stretches(history.fleet_sizes(), usize::MAX, scale, reached);
        draw_fleet(pen, &stretches, row);
    }
}

/// The value of the row at a moment, for a screen reader.
pub(super) fn describe(history: &History, subject: Subject, at: Micros) -> String {
    let value = |samples| from(samples, at).first().map_or(0, |sample| sample.value);
    if !subject.shows_sets() {
        format::count(value(history.fleet_sizes()), "node", "nodes")
    } else if value(history.distinct_sets()) > 1 {
        "the replicas differ".into()
    } else {
        "the replicas agree".into()
    }
}

fn draw_agreement(pen: &mut Pen<'_>, stretches: &[Stretch], row: Rect) {
    let palette = pen.palette();
    for stretch in stretches {
        if stretch.value > 1 {
            pen.fill_rect(stretch.band(row, 1.0), palette.warn.fade(0.3));
            stretch.label(pen, row, &["differ"]);
        } else {
            pen.fill_rect(stretch.band(row, 1.0), palette.accent.fade(0.12));
            stretch.label(pen, row, &["agree"]);
        }
    }
}

fn draw_fleet(pen: &mut Pen<'_>, stretches: &[Stretch], row: Rect) {
    let color = pen.palette().accent.fade(0.3);
    let most = stretches.iter().map(|it| it.value).max().unwrap_or(1);
    for stretch in stretches {
        let share = real(stretch.value as u64) / real(most as u64);
        pen.fill_rect(stretch.band(row, share), color);
        let long = format::count(stretch.value, "node", "nodes");
        stretch.label(pen, row, &[&long, &stretch.value.to_string()]);
    }
}

impl Stretch {
    /// Its part of the row, filled from below to a share of the height.
    fn band(self, row: Rect, share: f64) -> Rect {
        let height = row.height * share;
        Rect::new(
            self.left,
            row.bottom() - height,
            self.right - self.left,
            height,
        )
    }

    /// Writes the first of the labels that fits.
    fn label(self, pen: &mut Pen<'_>, row: Rect, labels: &[&str]) {
        let fits = |text: &&&str| LETTER * real(text.len() as u64) + 6.0 <= self.right - self.left;
        if let Some(text) = labels.iter().find(fits) {
            let (color, at) = (
                pen.palette().text,
                Point::new(self.left + 4.0, row.y + 12.0),
            );
            pen.text(Font::Small, Align::Start, color, at, text);
        }
    }
}

/// The samples from the one that holds at a moment on.
fn from(samples: &[Sample], at: Micros) -> &[Sample] {
    let later = samples.partition_point(|sample| sample.at <= at);
    &samples[later.saturating_sub(1)..]
}

/// The stretches of the axis up to `reached`. A slice has the largest value that occurs in it, up to `most`, so
/// that a short divergence is still visible.
fn stretches(samples: &[Sample], most: usize, scale: &Scale, reached: Micros) -> Vec<Stretch> {
    let mut stretches: Vec<Stretch> = Vec::new();
    let (mut left, end) = (scale.left, scale.x(reached).min(scale.right));
    while left < end {
        let right = (left + SLICE).min(end);
        let (samples, until) = (from(samples, scale.time(left)), scale.time(right));
        let inside = samples.iter().take_while(|sample| sample.at <= until);
        match (
            inside.map(|sample| sample.value.min(most)).max(),
            stretches.last_mut(),
        ) {
            (Some(value), Some(last)) if last.value == value => last.right = right,
            (Some(value), _) => stretches.push(Stretch { left, right, value }),
            (None, _) => {}
        }
        left = right;
    }
    stretches
}

#[cfg(test)]
mod tests {
    use quorate::NodeId;
    use quorate_sim::{Action, Lab, Scenario};

    use super::*;

    #[test]
    fn replicas_differ_from_a_write_in_a_partition_until_after_it_heals() {
        let mut scenario = Scenario::quiet("", 3);
        scenario.workload.set_operations_per_second_milli = 0;
        let mut lab = Lab::new(scenario, None).unwrap();
        let (node, element) = (NodeId(3), "milk".into());
        let groups = vec![vec![NodeId(1), NodeId(2)], vec![node]];
        let actions = [
            Action::Partition { groups },
            Action::Add { node, element },
            Action::Heal,
        ];
        for (second, action) in (1..).zip(actions) {
            lab.advance(Micros::from_secs(second), u64::MAX);
            lab.act(action).unwrap();
        }
        lab.advance(Micros::from_secs(10), u64::MAX);
        let scale = Scale {
            from: Micros::ZERO,
            to: lab.now(),
            left: 0.0,
            right: 1_000.0,
        };
        let drawn = stretches(lab.history().distinct_sets(), 2, &scale, lab.now());
        assert_eq!(
            drawn.iter().map(|it| it.value).collect::<Vec<_>>(),
            [1, 2, 1]
        );
        assert!((196.0..=202.0).contains(&drawn[1].left) && drawn[1].right > 300.0);
        let spoken = describe(lab.history(), Subject::Merges, Micros::from_millis(2_500));
        assert_eq!(spoken, "the replicas differ");
    }
}
