//! Places the dots of a row: runs with nearly equal results stack in a column around the row's middle.

use super::protocol::{AXIS_END, Dot};

/// The distance between two columns, in pixels.
const COLUMN_WIDTH: f64 = 5.0;
/// The distance between two dots of a column, unless the column would then leave its row.
const DOT_SPACING: f64 = 2.9;
/// The distance from the end of the axis to the column of the runs beyond it.
const EDGE_OFFSET: f64 = 14.0;

/// The size of a row's plot, in pixels. The width is that of the axis.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Area {
    /// The width.
    pub width: f64,
    /// The height that dots may use.
    pub height: f64,
}

/// A dot with its place, in pixels from the start of the axis and from the middle of the row.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Placed {
    /// The dot.
    pub dot: Dot,
    /// The distance to the right.
    pub x: f64,
    /// The distance downwards.
    pub y: f64,
}

/// Places `dots`, which are sorted by their position.
pub fn place(dots: &[Dot], area: Area) -> Vec<Placed> {
    let column_of = |dot: &Dot| match dot.at {
        Some(at) => {
            let exact = f64::from(at) / f64::from(AXIS_END) * area.width;
            (exact / COLUMN_WIDTH).round() * COLUMN_WIDTH
        }
        None => area.width + EDGE_OFFSET,
    };
    let mut placed = Vec::with_capacity(dots.len());
    for column in dots.chunk_by(|left, right| column_of(right) - column_of(left) < 1.0) {
        let count = f64::from(u32::try_from(column.len()).unwrap_or(u32::MAX));
        let spacing = DOT_SPACING.min(area.height / count);
        for (dot, rank) in column.iter().zip(0_u32..) {
            let side = if rank % 2 == 0 { -1.0 } else { 1.0 };
            placed.push(Placed {
                dot: *dot,
                x: column_of(dot),
                y: side * spacing * f64::from(rank.div_ceil(2)),
            });
        }
    }
    placed
}

/// Returns the seed of the dot that is nearest to a point.
pub fn nearest(placed: &[Placed], x: f64, y: f64) -> Option<u64> {
    let distance = |place: &Placed| (place.x - x) * (place.x - x) + (place.y - y) * (place.y - y);
    placed
        .iter()
        .min_by(|left, right| distance(left).total_cmp(&distance(right)))
        .map(|place| place.dot.seed)
}

#[cfg(test)]
mod tests {
    use super::*;

    const AREA: Area = Area {
        width: 500.0,
        height: 90.0,
    };

    fn dot(seed: u64, at: Option<u32>) -> Dot {
        Dot {
            seed,
            at,
            is_violation: false,
        }
    }

    #[test]
    fn equal_runs_stay_in_their_row_and_each_can_be_picked() {
        let mut dots: Vec<Dot> = (0..1_000).map(|seed| dot(seed, Some(5_000))).collect();
        dots.push(dot(1_000, None));
        let placed = place(&dots, AREA);
        for place in &placed {
            assert!(place.y.abs() <= AREA.height / 2.0 + 0.001);
            assert_eq!(place.x > AREA.width, place.dot.at.is_none());
            assert_eq!(nearest(&placed, place.x, place.y), Some(place.dot.seed));
        }
    }
}
