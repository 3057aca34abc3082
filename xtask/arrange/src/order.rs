//! Puts similar functions side by side, because gzip looks back only 32 KiB.

/// Functions are compared by their substrings of this length.
const GRAM: usize = 7;
/// How many bytes of the preceding functions a candidate is compared with. The rest of gzip's window is its own.
const WINDOW: usize = 24_000;
/// The weight of a substring that only two functions have.
const RAREST: u64 = 256;
/// Added to the weight of a candidate, so that one match in a tiny function does not decide.
const DAMPING: u64 = 60 * RAREST;

/// The indices of the bodies. Each next one is the one with the largest share of substrings in its predecessors.
pub(super) fn by_similarity(bodies: &[Vec<u8>]) -> Vec<usize> {
    // The distinct substrings of each body, and the bodies that have each substring.
    let (mut grams, mut owners) = (vec![Vec::new(); bodies.len()], Vec::<Vec<usize>>::new());
    #[expect(clippy::disallowed_types, reason = "it is never iterated")]
    let mut numbers = std::collections::HashMap::new();
    for (body, bytes) in bodies.iter().enumerate() {
        for substring in bytes.windows(GRAM) {
            let gram = *numbers.entry(substring).or_insert(owners.len());
            owners.resize(numbers.len(), Vec::new());
            if owners[gram].last() != Some(&body) {
                owners[gram].push(body);
                grams[body].push(gram);
            }
        }
    }
    let weights: Vec<u64> = owners.iter().map(|owners| weight(owners.len())).collect();
    let totals: Vec<u64> = grams
        .iter()
        .map(|grams| grams.iter().map(|&gram| weights[gram]).sum())
        .collect();

    let (mut in_window, mut shared) = (vec![0_u32; owners.len()], vec![0_u64; bodies.len()]);
    let mut remaining: Vec<usize> = (0..bodies.len()).rev().collect();
    let mut order = Vec::new();
    let (mut window_start, mut window_bytes) = (0, 0);
    loop {
        let share = |body: usize| (shared[body] << 20) / (totals[body] + DAMPING);
        let Some(best) = (0..remaining.len()).max_by_key(|&index| share(remaining[index])) else {
            return order;
        };
        let body = remaining.remove(best);
        order.push(body);
        window_bytes += bodies[body].len();
        for &gram in &grams[body] {
            in_window[gram] += 1;
            if in_window[gram] == 1 {
                for &owner in &owners[gram] {
                    shared[owner] += weights[gram];
                }
            }
        }
        while window_bytes > WINDOW && order[window_start] != body {
            let oldest = order[window_start];
            window_start += 1;
            window_bytes -= bodies[oldest].len();
            for &gram in &grams[oldest] {
                in_window[gram] -= 1;
                if in_window[gram] == 0 {
                    for &owner in &owners[gram] {
                        shared[owner] -= weights[gram];
                    }
                }
            }
        }
    }
}

/// How much the order matters for a substring that this many functions have. No order helps a unique one, and a
/// common one is nearby in most orders.
fn weight(owners: usize) -> u64 {
    let others = owners as u64 - 1;
    (RAREST * RAREST).checked_div(others).map_or(0, u64::isqrt)
}

#[cfg(test)]
mod tests {
    use super::by_similarity;

    #[test]
    fn a_rare_match_outweighs_a_longer_common_one() {
        let (rare, common) = ("a rare instruction", "the usual prologue of a function");
        let mut bodies = vec![format!("{rare}|{common}").into_bytes()];
        bodies.extend(vec![common.as_bytes().to_vec(); 30]);
        bodies.push(rare.as_bytes().to_vec());
        assert_eq!(by_similarity(&bodies)[..2], [0, 31]);
    }
}
