//! Converts leader terms and faults into bands on the time axis, and limits their number.
//!
//! Hours of random faults produce thousands of terms and faults, which would be too slow to draw. Up to a limit, every
//! item gets its exact band. Above the limit, the axis is divided into slots of equal width, and one band stands for
//! all short items in a slot.

use quorate_base::Micros;
use quorate_sim::FaultBand;

use super::scale::Scale;
use crate::shared::canvas::real;

/// An item, and its horizontal extent on the axis.
#[derive(Debug)]
pub(super) struct Band<'a, T> {
    pub(super) item: &'a T,
    pub(super) left: f64,
    pub(super) right: f64,
}

/// The slot width at which about `max_bands` of `count` items are drawn, or `None` if all of them can be drawn.
fn slot_width(count: usize, max_bands: usize, scale: &Scale) -> Option<f64> {
    (count > max_bands).then(|| scale.width() / real(max_bands as u64))
}

/// The bands for items that follow each other in time, thinned out to about `max_bands`.
///
/// `times` gives an item's start and, unless it is still open, its end. The bands are clipped to the axis and to
/// `reached`, the latest simulated time.
pub(super) fn sequential<'a, T>(
    items: &'a [T],
    times: fn(&T) -> (Micros, Option<Micros>),
    scale: &Scale,
    reached: Micros,
    max_bands: usize,
) -> Vec<Band<'a, T>> {
    let clip_at = scale.x(reached).min(scale.right);
    // Exact bands may overlap, because a partitioned leader stays in office after a new one is elected.
    let mut exact = Vec::new();
    for item in items {
        let (from, to) = times(item);
        let left = scale.x(from).max(scale.left);
        let right = to.map_or(clip_at, |to| scale.x(to).min(clip_at));
        if right > left {
            exact.push(Band { item, left, right });
        }
    }
    match slot_width(items.len(), max_bands, scale) {
        Some(slot) => thin_out(exact, slot, clip_at),
        None => exact,
    }
}

/// Keeps at most one band for each `slot` of width, and widens it to fill that slot, but not beyond `clip_at`.
fn thin_out<T>(exact: Vec<Band<'_, T>>, slot: f64, clip_at: f64) -> Vec<Band<'_, T>> {
    let mut thinned = Vec::new();
    // Where the previous slot ends. A band that ends before this is left out.
    let mut free_from = f64::NEG_INFINITY;
    for mut band in exact {
        band.left = band.left.max(free_from);
        if band.right > band.left {
            free_from = band.left + slot;
            band.right = band.right.max(free_from).min(clip_at);
            thinned.push(band);
        }
    }
    thinned
}

/// The bands for the faults that started by `reached` and overlap the axis: all long ones, and about `max_bands` short
/// ones.
pub(super) fn of_faults<'a>(
    faults: &'a [FaultBand],
    scale: &Scale,
    reached: Micros,
    max_bands: usize,
) -> Vec<Band<'a, FaultBand>> {
    let mut bands = Vec::new();
    for fault in faults {
        let end = fault.to.unwrap_or(reached).min(reached);
        if end >= scale.from && fault.from <= scale.to.min(reached) {
            bands.push(Band {
                item: fault,
                left: scale.x(fault.from),
                right: scale.x(end),
            });
        }
    }
    let Some(slot) = slot_width(bands.len(), max_bands, scale) else {
        return bands;
    };
    let mut free_from = f64::NEG_INFINITY;
    bands.retain(|band| {
        let is_long = band.right - band.left >= slot;
        let is_drawn = band.left >= free_from || is_long;
        if is_drawn {
            free_from = band.left + slot;
        }
        is_drawn
    });
    bands
}

#[cfg(test)]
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
        let bands = sequential(spans, times, &SCALE, Micros(reached), most);
        bands
            .into_iter()
            .map(|band| (band.left, band.right))
            .collect()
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
        let drawn = |most| of_faults(lab.history().faults(), &SCALE, SCALE.to, most);
        assert_eq!(drawn(101).len(), 101);
        assert!(drawn(64).len() < 10);
        assert!(drawn(64).iter().any(|band| band.item.nodes == [other]));
    }
}
