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
use self::peer::Ratios;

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

/// The ratios to the peers over many loads.
#[derive(Debug)]
struct Summary {
    mean_cost: f64,
    worst_cost: f64,
    worst_fleet: f64,
}

/// Compares the strategy with its peer on the loads of `seeds`, and prints the worst of them.
fn compare(seeds: &[u64], interval: Micros, sees_queue: bool) -> Summary {
    let ratios = seeds.iter().map(|seed| {
        let load = Load::generate(*seed);
        let own = peer::play(&load, interval, &mut Watched::new(sees_queue, |_| ()));
        let ratios = Ratios::of(&load, own, &peer::hpas(&load, interval));
        (ratios, format!("seed {seed}: {}", load.parts.join(", ")))
    });
    let ratios: Vec<_> = ratios.collect();
    let setting = format!("every {interval} s, queue {sees_queue}");
    let worst = |name: &str, ratio: fn(&Ratios) -> f64| {
        let order =
            |a: &&(Ratios, String), b: &&(Ratios, String)| ratio(&a.0).total_cmp(&ratio(&b.0));
        let (worst, load) = ratios.iter().max_by(order).unwrap();
        println!("{setting}: {name} is at most {:.2} ({load})", ratio(worst));
        ratio(worst)
    };
    let count = f64::from(u32::try_from(seeds.len()).unwrap());
    let mean_cost = (ratios.iter().map(|(it, _)| it.cost.ln()).sum::<f64>() / count).exp();
    println!("{setting}: the geometric mean of the cost is {mean_cost:.2}");
    worst("the fleet over the peak's need", |it| it.need);
    Summary {
        mean_cost,
        worst_cost: worst("the cost", |it| it.cost),
        worst_fleet: worst("the fleet", |it| it.fleet),
    }
}

/// The seeds of the benchmark, which the strategy was not tuned on. A replay under eleven HPAs takes a second, so a
/// quick run has only the first few.
fn seeds() -> Vec<u64> {
    (1_000..if is_full() { 1_300 } else { 1_006 }).collect()
}

#[test]
fn the_cost_and_the_largest_fleet_are_bounded() {
    let summary = compare(&seeds(), USUAL, true);
    assert!(summary.mean_cost <= 0.88, "{summary:?}");
    assert!(summary.worst_cost <= 1.2, "{summary:?}");
    assert!(summary.worst_fleet <= 1.5, "{summary:?}");
}

#[test]
fn less_information_keeps_the_mean_cost_below_the_peers() {
    for (interval, sees_queue) in [(USUAL, false), (RARE, true)] {
        let summary = compare(&seeds(), interval, sees_queue);
        assert!(summary.mean_cost < 1.0, "{summary:?}");
    }
}
