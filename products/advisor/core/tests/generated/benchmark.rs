//! The benchmark: generated cases on which the strategy was not tuned, beside a tuned HPA.

use quorate_testing::is_full;

use super::peer::{Case, Ratios};
use super::platform::{Metrics, Platform, Trouble};

/// The geometric mean of a ratio, and its worst value.
#[derive(Clone, Copy, Debug)]
struct Figure {
    mean: f64,
    worst: f64,
}

#[derive(Debug)]
struct Summary {
    cost: Figure,
    fleet: Figure,
    usual_overload: Figure,
}

/// Compares `count` cases on the platforms that `change` makes of the generated ones, and prints the figures. A case
/// takes twelve runs, so a quick run has only the first few.
fn compare(name: &str, count: u64, change: impl Fn(Platform) -> Platform) -> Summary {
    let count = if is_full() { count } else { count / 60 };
    let ratios = (1_000..1_000 + count).map(|seed| {
        let mut case = Case::draw(seed, Platform::genes(seed));
        case.platform = change(case.platform);
        (case.ratios(case.own(), &case.hpas()), seed)
    });
    let ratios: Vec<_> = ratios.collect();
    let figure = |what: &str, ratio: fn(&Ratios) -> f64| {
        let values = || ratios.iter().map(|(it, seed)| (ratio(it), seed));
        let (worst, seed) = values().max_by(|a, b| a.0.total_cmp(&b.0)).unwrap();
        let sum: f64 = values().map(|(value, _)| value.ln()).sum();
        let mean = (sum / f64::from(u32::try_from(count).unwrap())).exp();
        println!("{name}: {what} is {mean:.2}, and at worst {worst:.2} (seed {seed})");
        Figure { mean, worst }
    };
    figure("the overload to the peer's", |it| it.overload);
    Summary {
        cost: figure("the cost to the peer's", |it| it.cost),
        fleet: figure("the largest fleet to the need", |it| it.fleet),
        usual_overload: figure("the overload to an HPA's at 68%", |it| it.usual_overload),
    }
}

impl Summary {
    /// Checks the worst cases, and in a full run the means too.
    #[track_caller]
    fn assert_within(&self, mean_cost: f64) {
        let limits = [
            (self.cost, mean_cost, 1.6),
            (self.fleet, 1.6, 8.0),
            (self.usual_overload, 0.9, 3.2),
        ];
        for (figure, mean, worst) in limits {
            assert!(figure.worst <= worst, "{self:?}");
            assert!(figure.mean <= mean || !is_full(), "{self:?}");
        }
    }
}

#[test]
fn with_real_sensors_the_cost_the_fleet_and_the_overload_are_bounded() {
    compare("real sensors", 240, |it| it).assert_within(0.94);
}

#[test]
fn with_perfect_sensors_and_served_the_strategy_costs_less() {
    compare("perfect sensors", 60, |_| Platform::PERFECT).assert_within(0.89);
}

#[test]
fn with_perfect_cpu_usage_alone_the_strategy_costs_less() {
    let summary = compare("perfect CPU alone", 60, |_| Platform {
        metrics: Metrics::CpuAndWorkIsLost,
        ..Platform::PERFECT
    });
    summary.assert_within(0.95);
}

#[test]
fn updates_failures_and_cpu_above_the_request_cause_no_runaway() {
    for trouble in [
        Trouble::RollingUpdates,
        Trouble::FailedNodes,
        Trouble::CpuAboveRequest,
    ] {
        let summary = compare(&format!("{trouble:?}"), 60, |it| Platform { trouble, ..it });
        assert!(summary.cost.worst <= 1.6, "{trouble:?}: {summary:?}");
        assert!(summary.fleet.worst <= 8.0, "{trouble:?}: {summary:?}");
    }
}
