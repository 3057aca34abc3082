//! Confidence intervals: of a quantile from order statistics, and of a rate of events from the Poisson score interval.

use super::measures::real;

/// The range in which a statistic would lie with unlimited seeds, at the confidence of the comparison.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Interval {
    /// The lower end.
    pub low: f64,
    /// The upper end. It is infinite if many runs never recover.
    pub high: f64,
}

impl Interval {
    /// Returns the distribution-free interval of the quantile `share`, which misses it with a probability of at most
    /// `risk`. Returns `None` if there are too few values for that.
    pub(super) fn of_quantile(sorted: &[f64], share: f64, risk: f64) -> Option<Self> {
        let from_below = safe_rank(sorted.len(), share, risk / 2.0).checked_sub(1)?;
        let from_above = safe_rank(sorted.len(), 1.0 - share, risk / 2.0).checked_sub(1)?;
        Some(Self {
            low: sorted[from_below],
            high: sorted[sorted.len() - 1 - from_above],
        })
    }

    /// Returns the score interval of the mean of `rates`, each of which counts the events in a time of `exposure`.
    ///
    /// Events that come in bursts vary more than Poisson's, so the interval widens with the observed dispersion.
    pub(super) fn of_rate(rates: &[f64], exposure: f64, risk: f64) -> Option<Self> {
        // Runs that are too few for a median do not show their dispersion either.
        if safe_rank(rates.len(), 0.5, risk / 2.0) == 0 || rates.contains(&f64::INFINITY) {
            return None;
        }
        let runs = real(rates.len() as u64);
        let mean = rates.iter().sum::<f64>() / runs;
        let squares: f64 = rates.iter().map(|rate| (rate - mean).powi(2)).sum();
        // `max` also replaces the 0/0 of runs without any event.
        let dispersion = (squares / (runs - 1.0) * exposure / mean).max(1.0);
        let width = dispersion * normal_quantile(risk / 2.0).powi(2) / (runs * exposure);
        let high = mean + width / 2.0 + (width * mean + width * width / 4.0).sqrt();
        // The product of the two ends is the square of the mean. This form gives exactly zero without events.
        let low = mean * mean / high;
        Some(Self { low, high })
    }
}

/// Returns the highest rank, from 1, whose value lies above the quantile `share` with a probability of at most `risk`.
/// Returns zero if even the lowest of `count` values is more likely to.
fn safe_rank(count: usize, share: f64, risk: f64) -> usize {
    // The number of values below the quantile is binomial. Its probabilities underflow unless they are logarithms.
    let total = real(count as u64);
    let mut logarithm = total * (1.0 - share).ln();
    let mut cumulative = 0.0;
    for rank in 0..count {
        cumulative += logarithm.exp();
        if cumulative > risk {
            return rank;
        }
        let below = real(rank as u64);
        logarithm += ((total - below) / (below + 1.0) * share / (1.0 - share)).ln();
    }
    count
}

/// Returns the value that a standard normal variable exceeds with the probability `tail`, to within 0.0005. This is
/// formula 26.2.23 of Abramowitz and Stegun.
fn normal_quantile(tail: f64) -> f64 {
    let t = (-2.0 * tail.ln()).sqrt();
    let numerator = 2.515_517 + t * (0.802_853 + t * 0.010_328);
    let denominator = 1.0 + t * (1.432_788 + t * (0.189_269 + t * 0.001_308));
    t - numerator / denominator
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_interval_of_a_median_has_the_ranks_of_the_sign_test() {
        let ends = |count: u32| {
            let values: Vec<f64> = (1..=count).map(f64::from).collect();
            Interval::of_quantile(&values, 0.5, 0.05).map(|Interval { low, high }| (low, high))
        };
        assert_eq!(ends(5), None);
        assert_eq!(ends(6), Some((1.0, 6.0)));
        assert_eq!(ends(20), Some((6.0, 15.0)));
        assert_eq!(ends(100), Some((40.0, 61.0)));
        assert_eq!(ends(100_000), Some((49_690.0, 50_311.0)));
    }

    #[test]
    fn the_interval_of_a_rate_is_not_empty_without_events_and_widens_with_bursts() {
        let ends = |rates: &[f64]| {
            let Interval { low, high } = Interval::of_rate(rates, 0.1, 0.05).unwrap();
            format!("{low:.1} {high:.1}")
        };
        assert_eq!(ends(&[0.0; 10]), "0.0 3.8");
        assert_eq!(ends(&[10.0; 10]), "5.4 18.4");
        let burst = [100.0, 0.0, 0.0, 0.0, 0.0, 0.0, 0.0, 0.0, 0.0, 0.0];
        assert_eq!(ends(&burst), "1.8 56.7");
    }
}
