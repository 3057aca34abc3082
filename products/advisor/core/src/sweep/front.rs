//! The Pareto front: the points that no other point dominates.

/// Returns the indices of the Pareto-optimal points: those for which no other point is at least as good on every axis
/// and better on one. Lower is better, and equal points are all kept.
///
/// The result is sorted by the first axis, then by the second, and so on. It takes O(n log n + n · front) time.
pub fn pareto_front<const AXES: usize>(points: &[[u64; AXES]]) -> Vec<usize> {
    // A point that dominates another comes before it in this order.
    let order = quorate_traces::arithmetic::order(points.len(), &|a, b| points[a].cmp(&points[b]));
    let mut front: Vec<usize> = Vec::new();
    for place in order {
        let point = &points[place];
        if !front.iter().any(|&kept| dominates(&points[kept], point)) {
            front.push(place);
        }
    }
    front
}

fn dominates<const AXES: usize>(one: &[u64; AXES], other: &[u64; AXES]) -> bool {
    one != other && one.iter().zip(other).all(|(one, other)| one <= other)
}
