//! Puts similar functions side by side, because gzip looks back only 32 KiB.

/// Functions are compared by their substrings of this length.
const GRAM: usize = 7;
/// How many of the preceding functions a candidate is compared with. They fill about half of gzip's window.
const WINDOW: usize = 60;
/// Added to the size of a candidate, so that one match in a tiny function does not decide.
const DAMPING: u64 = 400;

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
    let (mut in_window, mut shared) = (vec![0_u8; owners.len()], vec![0_u64; bodies.len()]);
    let (mut remaining, mut order): (Vec<usize>, _) =
        ((0..bodies.len()).rev().collect(), Vec::new());
    loop {
        let share = |body: usize| (shared[body] << 20) / (grams[body].len() as u64 + DAMPING);
        let Some(best) = (0..remaining.len()).max_by_key(|&index| share(remaining[index])) else {
            return order;
        };
        let body = remaining.remove(best);
        order.push(body);
        for &gram in &grams[body] {
            in_window[gram] += 1;
            if in_window[gram] == 1 {
                owners[gram].iter().for_each(|&owner| shared[owner] += 1);
            }
        }
        if let Some(oldest) = order.len().checked_sub(WINDOW + 1) {
            for &gram in &grams[order[oldest]] {
                in_window[gram] -= 1;
                if in_window[gram] == 0 {
                    owners[gram].iter().for_each(|&owner| shared[owner] -= 1);
                }
            }
        }
    }
}
