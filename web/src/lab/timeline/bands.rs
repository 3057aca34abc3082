//! How to draw more leaders, roles and faults than there is time for.
//!
//! Hours of random faults have thousands of each. Up to a number, all are drawn as they are. Beyond it the axis has
//! stretches of equal width, and one band stands for all the short ones in a stretch.

use quorate_base::Micros;
use quorate_sim::FaultBand;

use super::scale::Scale;
use crate::shared::canvas::real;

/// An item, and where it begins and ends on the axis.
pub(super) type Band<'a, T> = (&'a T, f64, f64);

/// The least width of a band, if no more than `most` of `count` are to be drawn.
fn least_width(count: usize, most: usize, scale: &Scale) -> f64 {
    if count <= most {
        return 0.0;
    }
    scale.width() / real(most as u64)
}

/// About `most` of items that follow each other, cut to the axis and to `reached`, where the last one ends if it lasts.
pub(super) fn in_a_row<'a, T>(
    items: &'a [T],
    times: fn(&T) -> (Micros, Option<Micros>),
    (scale, reached): (&Scale, Micros),
    most: usize,
) -> Vec<Band<'a, T>> {
    let least = least_width(items.len(), most, scale);
    let right = scale.x(reached).min(scale.right);
    let (mut bands, mut covered) = (Vec::new(), scale.left);
    for item in items {
        let (from, to) = times(item);
        let x0 = scale.x(from).max(covered);
        let x1 = to.map_or(right, |to| scale.x(to).min(right));
        if x1 > x0 {
            let x1 = x1.max(x0 + least).min(right);
            bands.push((item, x0, x1));
            // An old leader that is cut off goes on beside the new one.
            covered = if least > 0.0 { x0 + least } else { scale.left };
        }
    }
    bands
}

/// The faults that have begun by `reached` and touch the axis: all long ones, and about `most` of the short ones.
pub(super) fn of_faults<'a>(
    faults: &'a [FaultBand],
    (scale, reached): (&Scale, Micros),
    most: usize,
) -> Vec<Band<'a, FaultBand>> {
    let mut bands = Vec::new();
    for fault in faults {
        let end = fault.to.unwrap_or(reached).min(reached);
        if end >= scale.from && fault.from <= scale.to.min(reached) {
            bands.push((fault, scale.x(fault.from), scale.x(end)));
        }
    }
    let least = least_width(bands.len(), most, scale);
    let mut free_from = f64::NEG_INFINITY;
    bands.retain(|&(_, x0, x1)| {
        let is_drawn = x0 >= free_from || x1 - x0 >= least;
        if is_drawn {
            free_from = x0 + least;
        }
        is_drawn
    });
    bands
}

#[cfg(test)]
#[expect(clippy::float_cmp, reason = "whole pixels")]
mod tests {
    use quorate_base::NodeId;
    use quorate_sim::{Action, Lab, Scenario};

    use super::*;

    const SCALE: Scale = Scale {
        from: Micros(0),
        to: Micros(1_024_000),
        left: 0.0,
        right: 1_024.0,
    };

    fn places(spans: &[(u64, u64)], reached: u64, most: usize) -> Vec<(f64, f64)> {
        let times = |&(from, to): &(u64, u64)| (Micros(from), Some(Micros(to)));
        let bands = in_a_row(spans, times, (&SCALE, Micros(reached)), most);
        bands.into_iter().map(|(_, x0, x1)| (x0, x1)).collect()
    }

    #[test]
    fn a_few_are_drawn_as_they_are_up_to_the_present() {
        let spans = [(0, 9_000), (8_000, 40_000), (50_000, 60_000)];
        assert_eq!(places(&spans, 32_000, 3), [(0.0, 9.0), (8.0, 32.0)]);
    }

    #[test]
    fn thousands_cover_the_axis_with_a_few() {
        let spans: Vec<_> = (0..10_240).map(|at| (at * 100, at * 100 + 100)).collect();
        let drawn = places(&spans, 1_024_000, 128);
        assert_eq!(drawn.len(), 128);
        assert_eq!(drawn.iter().map(|(x0, x1)| x1 - x0).sum::<f64>(), 1_024.0);
    }

    #[test]
    fn a_long_fault_is_drawn_among_many_short_ones() {
        let mut lab = Lab::new(Scenario::quiet("", 3), None).unwrap();
        let (node, other) = (NodeId(1), NodeId(2));
        for round in 0..100 {
            lab.act(Action::Pause { node }).unwrap();
            if round == 51 {
                lab.act(Action::Crash { node: other }).unwrap();
            }
            lab.act(Action::Resume { node }).unwrap();
            lab.advance(lab.now() + Micros(1_000), u64::MAX);
        }
        let drawn = |most| of_faults(lab.history().faults(), (&SCALE, SCALE.to), most);
        assert_eq!(drawn(101).len(), 101);
        assert!(drawn(64).len() < 10);
        assert!(drawn(64).iter().any(|(fault, ..)| fault.nodes == [other]));
    }
}
