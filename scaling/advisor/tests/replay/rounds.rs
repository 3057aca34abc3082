//! Follows the advice for several rounds, on a model of pods and the HPA that shares no code with the advisor.

use std::f64::consts::TAU;
use std::fmt::Write as _;

use quorate::Random;
use quorate_testing::scaled;

use crate::pods::{advise, manifest};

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
    /// The share of the pods that a drained node takes away for half an hour of the first recording.
    drained: f64,
}

#[derive(Default)]
struct Day {
    csv: String,
    hours: f64,
    /// The minutes in which a pod is above 80% of its request, and those in which one is saturated.
    minutes: [f64; 2],
}

impl Service {
    fn draw(random: &mut Random) -> Self {
        let mut pick = |values: &[f64]| values[random.index(values.len())];
        Self {
            peak: pick(&[3.0, 8.0, 20.0]),
            hot: pick(&[1.0, 1.0, 1.3, 2.0]),
            hot_share: pick(&[1.0, 0.3]),
            ceiling: pick(&[1.0, 1.0, 1.0, 0.35, 0.5, 0.62]),
            sidecar: pick(&[0.0, 0.3]),
            warm_up: pick(&[0.0, 0.5]),
            fixed: pick(&[0.0, 0.02, 0.08]),
            drained: pick(&[0.0, 0.3, 0.5]),
        }
    }

    fn run(&self, target: f64, seed: u64, drained: f64) -> Day {
        let (mut random, mut day) = (Random::new(seed), Day::default());
        day.csv += "time,cpu_cores,replicas,ready,busiest_cores\n";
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
            let noise = f64::from(u32::try_from(random.below(1_000)).unwrap()) / 1e4 - 0.05;
            let demand = self.peak * (0.65 - 0.35 * (phase * TAU).cos()) * (1.0 + noise);
            let is_drained = drained > 0.0 && (0.5..0.52).contains(&phase);
            let [size, started, warm] = [1, 8, 12].map(|ticks| lowest(&sizes, ticks));
            let ready = (started * (1.0 - drained * f64::from(is_drained))).ceil();
            let hot = if phase < self.hot_share {
                self.hot
            } else {
                1.0
            };
            let each = demand / (ready + hot - 1.0);
            let usage = |load: f64| load.min(self.ceiling) * (1.0 + self.sidecar) + self.fixed;
            let total = usage(each) * (ready - 1.0) + usage(each * hot);
            let needed = (total + (started - warm) * self.warm_up) * 100.0 / target;
            let acts = !is_drained && (needed > size * 1.1 || needed < ready * 0.9);
            wishes.push(if acts {
                needed.ceil().min(2.0 * size)
            } else {
                size
            });
            sizes.push(wishes.iter().rev().take(20).fold(2.0, |a, &b| b.max(a)));
            if tick < DAY {
                continue;
            }
            day.hours += size / 240.0;
            day.minutes[0] += f64::from(usage(each * hot) > 0.8) / 4.0;
            day.minutes[1] += f64::from(each * hot > self.ceiling) / 4.0;
            sums = [sums[0] + total, sums[1] + usage(each * hot)];
            if tick % 4 == 3 {
                let [cores, busiest] = std::mem::take(&mut sums).map(|it| it / 4.0);
                let time = 1_740_960_000 + tick * 15;
                writeln!(day.csv, "{time},{cores:.3},{size},{ready},{busiest:.3}").unwrap();
            }
        }
        day
    }
}

#[test]
fn supported_advice_keeps_its_range_and_a_harmful_step_is_taken_back() {
    let (mut supported, mut untested, mut harmful, mut undone) = (0, 0, 0, 0);
    let mut savings = [0.0; 2];
    for seed in 0..scaled(100_u64).max(4) {
        let mut random = Random::new(seed);
        let service = Service::draw(&mut random);
        let first = [20.0, 27.0, 40.0][random.index(3)];
        let (mut target, mut harm, mut boldest) = (first, None, first);
        for round in 0..12 {
            let recording = service.run(
                target,
                random.below(1 << 32),
                service.drained * f64::from(round == 0),
            );
            let text = manifest(&target.to_string(), 4_000, [2, 500]).replace("200m", "1");
            let findings = advise(&recording.csv, &text);
            let context = format!("seed {seed}, {service:?}: {:?}", findings.headline);
            let advice = findings.advice.unwrap();
            let target_of = |changes: &[quorate_advisor::study::Change]| {
                changes
                    .iter()
                    .find_map(|it| it.to.strip_suffix('%')?.parse().ok())
                    .unwrap_or(target)
            };
            let proposal = advice.proposals().next().map(|(_, it)| it);
            let next = proposal.map_or(target, |it| target_of(&it.changes));
            if round == 0 {
                boldest = advice
                    .possibility
                    .as_ref()
                    .map_or(next, |it| target_of(&it.changes));
            }
            if let Some((earlier, minutes)) = harm {
                // If saturation also spoils the replay, a warning gives the target instead of a diff.
                let is_told = proposal.is_none() && advice.caveats.concat().contains("saturated");
                undone += u32::from(next <= earlier || is_told);
                // Rows of a minute can hide a pod that is saturated for seconds at a time.
                assert!(next <= earlier || is_told || minutes < 120.0, "{context}");
            }
            assert!(
                next >= target || service.ceiling < 1.0 || recording.minutes[0] > 0.0,
                "{context}"
            );
            let Some(proposal) = proposal.filter(|_| next > target) else {
                break;
            };
            let [before, after] =
                [target, next].map(|it| service.run(it, seed + round, 0.0).minutes);
            let is_harm = (0..2).any(|it| after[it] > before[it] + advice.expected_min_per_day);
            assert!(
                if proposal.is_untested {
                    next <= target + 5.0
                } else {
                    !is_harm
                },
                "{context}"
            );
            *(if proposal.is_untested {
                &mut untested
            } else {
                &mut supported
            }) += 1;
            harmful += u32::from(is_harm);
            (harm, target) = (is_harm.then_some((target, after[1])), next);
        }
        if service.hot <= 1.0 && service.ceiling >= 1.0 {
            let [old, reached, possible] =
                [first, target, boldest].map(|it| service.run(it, seed, 0.0).hours);
            savings = [
                savings[0] + 1.0 - reached / old,
                savings[1] + 1.0 - possible / old,
            ];
        }
    }
    let reached = 100.0 * savings[0] / savings[1];
    println!(
        "{supported} supported, {untested} untested, {harmful} harmful, {undone} undone; {reached:.0}% of the saving"
    );
    assert!(supported > 0 && undone > 0 && reached > 90.0);
}
