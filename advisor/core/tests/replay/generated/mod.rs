//! The default strategy on generated loads: its cost and its largest fleet beside a tuned HPA, and its rules.
//!
//! With `--full` and `--nocapture`, this prints the figures of the benchmarks.

mod load;
mod peer;
mod rules;

use quorate::Micros;
use quorate::autoscale::quorate::{Quorate, QuorateRecord, QuorateState, Tick as QuorateTick};
use quorate_advisor::{Scaler, Tick};
use quorate_testing::is_full;

use self::load::Load;
use self::peer::{Outcome, Ratios};

const USUAL: Micros = Micros::from_secs(15);
const RARE: Micros = Micros::from_secs(300);

/// The default strategy, which passes each of its records to `watch`.
struct Watched<F> {
    state: QuorateState,
    sees_queue: bool,
    watch: F,
}

impl<F: FnMut(&QuorateRecord)> Watched<F> {
    fn new(sees_queue: bool, watch: F) -> Self {
        Self {
            state: QuorateState::default(),
            sees_queue,
            watch,
        }
    }
}

impl<F: FnMut(&QuorateRecord)> Scaler for Watched<F> {
    fn decide(&mut self, tick: &Tick) -> u32 {
        let seen = QuorateTick {
            served_milli: tick.served_milli().cast_signed(),
            queue_milli: self.sees_queue.then(|| tick.queue_milli().cast_signed()),
            ready: tick.ready,
            current: tick.nodes,
            interval: tick.interval,
        };
        let record = Quorate::default().tick(&mut self.state, &seen, tick.at);
        (self.watch)(&record);
        record.nodes
    }
}

/// A generated load, and the results of the HPAs on it.
struct Case {
    seed: u64,
    load: Load,
    hpas: Vec<Outcome>,
}

/// The ratios to the peers over many loads.
#[derive(Debug)]
struct Summary {
    mean_cost: f64,
    worst_cost: f64,
    worst_fleet: f64,
}

/// Returns the loads of the benchmark, on which the strategy was not tuned. Replaying one under eleven HPAs takes most
/// of a second, so a quick run has only the first few.
fn cases(interval: Micros) -> Vec<Case> {
    let case = |seed| {
        let load = Load::generate(seed);
        let hpas = peer::hpas(&load, interval);
        Case { seed, load, hpas }
    };
    let count = if is_full() { 300 } else { 6 };
    (1_000..1_000 + count).map(case).collect()
}

/// Compares the strategy with its peer in each case, and prints the worst of them.
fn compare(cases: &[Case], interval: Micros, sees_queue: bool) -> Summary {
    let ratios = cases.iter().map(|case| {
        let own = peer::play(&case.load, interval, &mut Watched::new(sees_queue, |_| ()));
        Ratios::of(&case.load, own, &case.hpas)
    });
    let ratios: Vec<_> = ratios.collect();
    let setting = format!("every {} s, queue {sees_queue}", interval.as_secs());
    let worst = |name: &str, ratio: fn(&Ratios) -> f64| {
        let values = ratios.iter().map(ratio).zip(cases);
        let (worst, case) = values.max_by(|a, b| a.0.total_cmp(&b.0)).unwrap();
        let parts = case.load.parts.join(", ");
        println!(
            "{setting}: {name} is at most {worst:.2} (seed {}: {parts})",
            case.seed
        );
        worst
    };
    let count = f64::from(u32::try_from(cases.len()).unwrap());
    let mean_cost = (ratios.iter().map(|it| it.cost.ln()).sum::<f64>() / count).exp();
    println!("{setting}: the geometric mean of the cost is {mean_cost:.2}");
    worst("the fleet over the peak's need", |it| it.need);
    Summary {
        mean_cost,
        worst_cost: worst("the cost", |it| it.cost),
        worst_fleet: worst("the fleet", |it| it.fleet),
    }
}

#[test]
fn the_cost_and_the_largest_fleet_are_bounded() {
    let cases = cases(USUAL);
    let with_cpu_alone = compare(&cases, USUAL, false);
    let summary = compare(&cases, USUAL, true);
    assert!(summary.mean_cost <= 0.88, "{summary:?}");
    // The minimum headroom can add a fourth node to a constant load that fits on three.
    assert!(summary.worst_cost < 1.34, "{summary:?}");
    assert!(summary.worst_fleet <= 1.5, "{summary:?}");
    assert!(with_cpu_alone.mean_cost < 1.0, "{with_cpu_alone:?}");
}

#[test]
fn rare_decisions_cost_less_than_the_peer_on_average() {
    let summary = compare(&cases(RARE), RARE, true);
    assert!(summary.mean_cost < 1.0, "{summary:?}");
}
