//! Follows the advice for several rounds, on a model of pods and the HPA that shares no code with the advisor.

use std::collections::BTreeMap;
use std::f64::consts::TAU;

use quorate::Random;
use quorate_testing::scaled;

use crate::pods::{advise, declared, manifest};

/// Ticks of 15 s. All usage is in parts of the CPU request.
const DAY: u32 = 5_760;

#[derive(Debug)]
struct Service {
    peak: f64,
    /// One pod gets this many times the load of another, in the first `hot_share` of each day.
    hot: f64,
    hot_share: f64,
    /// The most load that the program can serve. No manifest declares it.
    ceiling: f64,
    /// The sidecar's usage for each unit of served load.
    sidecar: f64,
    /// The usage of a pod in its first ready minute, beyond its load.
    warm_up: f64,
    fixed: f64,
    /// The standard deviation of a pod's usage for the same work, also at its ceiling. It is drawn each minute.
    jitter: f64,
    /// The number of equal parts of the load, each of which goes to one pod, or 0.
    partitions: f64,
    /// The usage of a job that runs in every pod for half an hour each night.
    job: f64,
}

#[derive(Default)]
struct Day {
    /// The total usage, the replicas, the busiest pod's usage and the ready pods in each minute.
    rows: Vec<[f64; 4]>,
    hours: f64,
    /// The share of the load that is not served.
    unserved: f64,
    /// The minutes in which a pod is above 80% of its request, and those in which one is saturated.
    minutes: [f64; 2],
}

/// A random number with a mean of 0 and a standard deviation of 1.
fn bell(random: &mut Random) -> f64 {
    let sum: u64 = (0..3).map(|_| random.below(1_001)).sum();
    f64::from(u32::try_from(sum).unwrap()) / 500.0 - 3.0
}

impl Service {
    fn draw(random: &mut Random) -> Self {
        let mut pick = |values: &[f64]| values[random.index(values.len())];
        let peak = pick(&[3.0, 8.0, 20.0]);
        Self {
            peak,
            hot: pick(&[1.0, 1.0, 1.3, 2.0]),
            hot_share: pick(&[1.0, 0.3]),
            ceiling: pick(&[1.0, 1.0, 1.0, 0.35, 0.5, 0.62]),
            sidecar: pick(&[0.0, 0.3]),
            warm_up: pick(&[0.0, 0.5]),
            fixed: pick(&[0.0, 0.02, 0.08]),
            jitter: pick(&[0.02, 0.03, 0.04, 0.05]),
            partitions: peak * pick(&[0.0, 0.0, 0.0, 0.0, 3.0, 6.0]),
            job: pick(&[0.0, 0.0, 0.0, 0.3]),
        }
    }

    /// The most CPU that a pod can use for load, in millicores. A load test would show it.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the usage is small and positive"
    )]
    fn full_at(&self) -> u64 {
        (1e3 * (self.ceiling * (1.0 + self.sidecar) + self.fixed)) as u64
    }

    fn is_healthy(&self) -> bool {
        self.hot <= 1.0 && self.ceiling >= 1.0 && self.partitions + self.job == 0.0
    }

    fn run(&self, target: f64, seed: u64) -> Day {
        let (mut random, mut day) = (Random::new(seed), Day::default());
        let level = self.peak * (1.0 + 0.05 * bell(&mut random));
        let mut costs = [0.0; 2];
        let (mut sizes, mut wishes, mut sums) = (vec![self.peak.ceil(); 12], Vec::new(), [0.0; 2]);
        let lowest = |sizes: &[f64], ticks| {
            sizes
                .iter()
                .rev()
                .take(ticks)
                .fold(f64::MAX, |a, &b| b.min(a))
        };
        // The first day lets the fleet settle.
        for tick in 0..2 * DAY {
            let phase = f64::from(tick % DAY) / f64::from(DAY);
            let noise = 1.0 + 0.03 * bell(&mut random);
            let demand = level * (0.65 - 0.35 * (phase * TAU).cos()) * noise;
            let [size, ready, warm] = [1, 8, 12].map(|ticks| lowest(&sizes, ticks));
            let hot = if phase < self.hot_share {
                self.hot
            } else {
                1.0
            };
            // There are two groups of pods, each with a size and a load for each pod. The first is busier.
            let groups = if self.partitions > 0.0 {
                let (part, each) = (demand / self.partitions, (self.partitions / ready).ceil());
                let busy = self.partitions - ready * (each - 1.0);
                [(busy, part * each), (ready - busy, part * (each - 1.0))]
            } else {
                let each = demand / (ready + hot - 1.0);
                [(1.0, each * hot), (ready - 1.0, each)]
            };
            if tick % 4 == 0 {
                costs = costs.map(|_| self.jitter * bell(&mut random));
            }
            let other = self.fixed + self.job * f64::from((0.1..0.12).contains(&phase));
            let usage = |load: f64| load.min(self.ceiling) * (1.0 + self.sidecar) + other;
            let sum = |(&(pods, load), cost): (&(f64, f64), f64)| {
                usage(load) * (pods + cost * pods.sqrt())
            };
            let total: f64 = groups.iter().zip(costs).map(sum).sum();
            let highest = groups[0].1;
            let needed = (total + (ready - warm) * self.warm_up) * 100.0 / target;
            let acts = needed > size * 1.1 || needed < ready * 0.9;
            wishes.push(if acts {
                needed.ceil().min(2.0 * size).min(250.0)
            } else {
                size
            });
            sizes.push(wishes.iter().rev().take(20).fold(2.0, |a, &b| b.max(a)));
            if tick < DAY {
                continue;
            }
            for (pods, load) in groups {
                day.unserved +=
                    pods * (load - self.ceiling).max(0.0) / (0.65 * level * f64::from(DAY));
            }
            day.hours += size / 240.0;
            day.minutes[0] += f64::from(usage(highest) > 0.8) / 4.0;
            day.minutes[1] += f64::from(highest > self.ceiling) / 4.0;
            sums = [sums[0] + total, sums[1] + usage(highest) * (1.0 + costs[0])];
            if tick % 4 == 3 {
                let [cores, busiest] = std::mem::take(&mut sums).map(|it| it / 4.0);
                day.rows.push([cores, size, busiest, ready]);
            }
        }
        day
    }
}

/// The next target after `day`, and whether the advice withholds it. `earlier` is the target and the day before the
/// last change, and `full_at` the declared ceiling.
fn advised(
    target: f64,
    day: &Day,
    earlier: Option<&(f64, Day)>,
    full_at: Option<u64>,
) -> (f64, bool) {
    let header = "time,cpu_cores,replicas,busiest_cores,ready,\
        earlier_target,earlier_cores,earlier_replicas,earlier_busiest_cores";
    let mut lines = vec![header.to_owned()];
    for (minute, row) in day.rows.iter().enumerate() {
        let (old_target, old) = earlier.map_or((0.0, [0.0; 4]), |it| (it.0, it.1.rows[minute]));
        let values = row.iter().chain([&old_target]).chain(&old[..3]);
        let cells: Vec<_> = values.map(|it| format!("{it:.4}")).collect();
        let time = 1_740_960_000 + minute * 60;
        lines.push(format!("{time},{}", cells.join(",")));
    }
    let text = manifest(&target.to_string(), 4_000, [2, 250]).replace("200m", "1");
    let text = full_at.map_or_else(|| text.clone(), |it| declared(&text, it));
    let advice = advise(&lines.join("\n"), &text).advice.unwrap();
    if advice.load_test_percent.is_some() && advice.reason.is_some() {
        return (target + 5.0, true);
    }
    let mut changes = advice.proposals().take(1).flat_map(|(_, it)| &it.changes);
    let proposed = changes.find_map(|it| it.to.strip_suffix('%')?.parse().ok());
    (proposed.unwrap_or(target), false)
}

/// What a step did to `day`, compared with the same load `without` it.
fn effect(day: &Day, without: &Day) -> &'static str {
    let added = [0, 1].map(|it| day.minutes[it] - without.minutes[it]);
    if day.unserved > without.unserved + 0.1 {
        "outage"
    } else if added[1] > 5.0 {
        "saturation"
    } else if added[0] > 5.0 {
        "overload"
    } else {
        "harmless"
    }
}

/// The steps that had one effect.
#[derive(Clone, Copy, Debug, Default)]
struct Steps {
    proposed: u32,
    withheld: u32,
    /// Those of both kinds that the next round took back.
    taken_back: u32,
}

/// Takes every step until none is left, also a withheld one, to learn what it would have done. Returns the steps by
/// their effect, and the percentage that the healthy services save in the end.
fn follow(is_declared: bool) -> (impl Fn(&str) -> Steps, f64) {
    let mut steps = BTreeMap::<&str, Steps>::new();
    let [mut services, mut costs] = [0.0; 2];
    // The rules were developed on seeds below 1,000.
    for seed in 1_000..1_000 + scaled(200_u64).max(20) {
        let mut random = Random::new(seed);
        let service = Service::draw(&mut random);
        let full_at = is_declared.then(|| service.full_at());
        let first = [20.0, 27.0, 40.0][random.index(3)];
        let (mut target, mut earlier, mut was_withheld) = (first, None, false);
        loop {
            let load = random.below(1 << 32);
            let day = service.run(target, load);
            let (next, is_withheld) = advised(target, &day, earlier.as_ref(), full_at);
            assert!(next <= target + 5.0, "seed {seed}: {service:?}");
            if let Some((old, _)) = earlier {
                let effect = effect(&day, &service.run(old, load));
                if effect != "harmless" && !was_withheld {
                    println!("seed {seed}: {effect} at a target of {target}%, in {service:?}");
                }
                let counts = steps.entry(effect).or_default();
                counts.proposed += u32::from(!was_withheld);
                counts.withheld += u32::from(was_withheld);
                counts.taken_back += u32::from(next <= old);
            }
            (earlier, was_withheld) = (Some((target, day)), is_withheld);
            if next <= std::mem::replace(&mut target, next) {
                break;
            }
        }
        if service.is_healthy() {
            let [old, new] = [first, target].map(|it| service.run(it, seed).hours);
            (services, costs) = (services + 1.0, costs + new / old);
        }
    }
    let saving = 100.0 - 100.0 * costs / services;
    println!("declared: {is_declared}; {steps:?}; {services} healthy services save {saving:.0}%");
    let of_effect = move |effect: &str| steps.get(effect).copied().unwrap_or_default();
    (of_effect, saving)
}

#[test]
fn without_a_declared_ceiling_every_outage_is_withheld_and_most_would_be_taken_back() {
    let (steps, _) = follow(false);
    let [outages, harmless] = ["outage", "harmless"].map(steps);
    assert!(outages.proposed == 0 && outages.withheld > 0, "{outages:?}");
    assert!(outages.taken_back >= outages.withheld * 3 / 4);
    assert!(harmless.taken_back * 10 <= harmless.proposed + harmless.withheld);
}

#[test]
fn with_a_declared_ceiling_a_healthy_service_saves_and_no_step_is_an_outage() {
    let (steps, saving) = follow(true);
    let [outages, harmless] = ["outage", "harmless"].map(steps);
    assert_eq!((outages.proposed, harmless.withheld), (0, 0));
    assert!(harmless.taken_back * 10 <= harmless.proposed);
    assert!(saving > 35.0);
}
