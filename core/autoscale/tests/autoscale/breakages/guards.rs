//! The laws of the guards.

use quorate_autoscale::guard::{
    CostCeiling, CostSettings, Distrust, DistrustSettings, FlapBudget, FlapSettings, GuardSettings,
};
use quorate_autoscale::{Bounds, Metric, NodeSample, NodeState};
use quorate_base::{Micros, NodeId, Random};

use crate::breakages::fleet::{Bench, budget, nodes, secs};
use crate::breakages::subject::{Check, Finding, Subject, checks, ensure};

pub(crate) const CHECKS: &[Check] = checks! {
    asking_costs_nothing: ChargesProposals;
    ceilings_hold: CostIgnoresNextPeriod CostIgnoresDrainingNodes;
    ceilings_leave_min_nodes: CostIgnoresMinNodes;
    silence_is_not_idleness: AbsentCountsAsFresh IdleCountsAsFrozen;
    flap_budgets_hold: ReservesNoFlap;
};

/// An action that was carried out.
struct Done {
    at: Micros,
    from: u32,
    to: u32,
}

fn draw(random: &mut Random, below: u32) -> u32 {
    u32::try_from(random.below(u64::from(below))).unwrap()
}

/// A history in which everything that is let through is carried out.
fn history(bench: &mut Bench, random: &mut Random, largest_step: u64) -> Vec<Done> {
    let (mut size, mut now) = (draw(random, 60) + 1, Micros::ZERO);
    let mut done = Vec::new();
    for _ in 0..100 {
        now = now + secs(random.below(largest_step));
        let target = bench.act(size, draw(random, 60), now);
        if target != size {
            done.push(Done {
                at: now,
                from: size,
                to: target,
            });
        }
        size = target;
    }
    done
}

fn asking_costs_nothing(subject: Subject) -> Finding {
    let mut bench = subject.bench(budget(3, secs(600)));
    for second in 0..100 {
        let target = bench.target(20, 10, secs(second));
        ensure(target == 17, || {
            format!("{target} after {second} questions")
        })?;
    }
    Ok(())
}

/// Nodes that were removed drain for nine minutes, seen as what they are.
fn ceilings_hold(subject: Subject) -> Finding {
    const MINUTES: u64 = 600;
    const DRAIN: u64 = 9;
    let mut random = Random::new(3);
    for round in 0..60 {
        let per_hour = 3_000 + random.below(40_000);
        let cost = CostSettings {
            price_per_node_hour: 1_000,
            per_hour: Some(per_hour),
            per_day: None,
            removal_takes: secs((DRAIN + 1) * 60),
        };
        let mut bench = subject.bench(GuardSettings {
            bounds: Bounds::new(1, 100).unwrap(),
            cost: Some(CostCeiling::new(cost).unwrap()),
            ..GuardSettings::default()
        });
        let mut size = 1;
        let mut drains: Vec<(u64, u32)> = Vec::new();
        let (mut spent, mut wanted) = (0, 1);
        for minute in 0..MINUTES {
            if minute % 60 == 0 {
                spent = 0;
            }
            if round % 2 == 0 {
                // What the hour has saved is wanted all at once, in its last minutes.
                wanted = if minute % 60 < 56 { 1 } else { 100 };
            } else if random.chance(100) {
                wanted = draw(&mut random, 100);
            }
            drains.retain(|(gone_at, _)| *gone_at > minute);
            let draining = drains.iter().map(|(_, count)| count).sum();
            let fleet = fleet(size, draining);
            let target = bench.judge_fleet(fleet, wanted, secs(minute * 60)).target();
            bench.executed(size, target, secs(minute * 60));
            if target < size {
                drains.push((minute + DRAIN, size - target));
            }
            size = target;
            let paid: u32 = drains.iter().map(|(_, count)| count).sum::<u32>() + size;
            spent += u64::from(paid);
            ensure(spent * 1_000 <= per_hour * 60, || {
                format!("{spent} node-minutes of {per_hour} milli-money by minute {minute}")
            })?;
        }
    }
    Ok(())
}

fn fleet(ready: u32, draining: u32) -> Vec<NodeSample> {
    let samples = [
        (1, ready, NodeState::Ready, Metric::Fresh(500)),
        (1_000, draining, NodeState::Draining, Metric::Absent),
    ];
    samples
        .into_iter()
        .filter(|(_, count, ..)| *count > 0)
        .map(|(first, count, state, cpu)| nodes(first, count, state, cpu))
        .collect()
}

fn ceilings_leave_min_nodes(subject: Subject) -> Finding {
    let cost = CostSettings {
        price_per_node_hour: 1_000,
        per_hour: Some(10_000),
        per_day: None,
        removal_takes: secs(0),
    };
    let mut bench = subject.bench(GuardSettings {
        bounds: Bounds::new(4, 100).unwrap(),
        cost: Some(CostCeiling::new(cost).unwrap()),
        ..GuardSettings::default()
    });
    bench.judge(90, 90, secs(0));
    let target = bench.target(90, 90, secs(1_800));
    ensure(target == 4, || format!("{target} nodes once all is spent"))
}

fn silence_is_not_idleness(subject: Subject) -> Finding {
    let distrust = || GuardSettings {
        distrust: Some(Distrust::new(DistrustSettings::default()).unwrap()),
        ..GuardSettings::default()
    };
    let silent = || {
        vec![NodeSample {
            count: 10,
            ..NodeSample::unmeasured(NodeId(1), NodeState::Ready)
        }]
    };
    let target = subject
        .bench(distrust())
        .judge_fleet(silent(), 5, secs(0))
        .target();
    ensure(target == 10, || {
        format!("{target} of ten silent nodes are kept")
    })?;

    let idle = || vec![nodes(1, 10, NodeState::Ready, Metric::Fresh(0))];
    let mut bench = subject.bench(distrust());
    for minute in 0..60 {
        let target = bench.judge_fleet(idle(), 5, secs(minute * 60)).target();
        ensure(target == 5, || {
            format!("idle for {minute} minutes and {target} are kept")
        })?;
    }
    let loaded = || vec![nodes(1, 10, NodeState::Ready, Metric::Fresh(300))];
    bench.judge_fleet(loaded(), 5, secs(4_000));
    let target = bench.judge_fleet(loaded(), 5, secs(5_000)).target();
    ensure(target == 10, || {
        format!("frozen under load and {target} are kept")
    })
}

fn flap_budgets_hold(subject: Subject) -> Finding {
    let mut random = Random::new(6);
    for _ in 0..100 {
        let settings = FlapSettings {
            max_flaps: draw(&mut random, 3) + 1,
            window: secs(random.below(5_000) + 1),
            flap_within: secs(random.below(1_000) + 1),
        };
        let mut bench = subject.bench(GuardSettings {
            flaps: Some(FlapBudget::new(settings).unwrap()),
            ..GuardSettings::default()
        });
        let done = history(&mut bench, &mut random, 600);
        let reverses = |[first, second]: &&[Done; 2]| {
            (first.to > first.from) != (second.to > second.from)
                && second.at.since(first.at) < settings.flap_within
        };
        let flaps: Vec<Micros> = done
            .array_windows()
            .filter(reverses)
            .map(|[_, second]| second.at)
            .collect();
        for last in &flaps {
            let within = flaps
                .iter()
                .filter(|at| **at <= *last && last.since(**at) < settings.window);
            let count = within.count();
            ensure(
                count <= usize::try_from(settings.max_flaps).unwrap(),
                || format!("{count} flaps of {} at {last}", settings.max_flaps),
            )?;
        }
    }
    Ok(())
}
