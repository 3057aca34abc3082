//! The budgets, whose logs are bounded, beside a calculation from the complete list of changes.

use quorate_autoscale::Bounds;
use quorate_autoscale::guard::{
    ChangeBudget, ChangeLimit, ChangeWindow, FlapBudget, FlapSettings, GuardNumbers, GuardSettings,
};
use quorate_base::{Micros, Random};
use quorate_testing::scaled;

use crate::guards::fleet::{Bench, secs};

/// The entries that the log of a change budget holds before it merges any.
const UNMERGED: usize = 256;

#[derive(Clone, Copy)]
struct Change {
    at: Micros,
    from: u32,
    to: u32,
}

fn below(random: &mut Random, bound: u64) -> u32 {
    u32::try_from(random.below(bound)).unwrap()
}

/// Reports `count` changes that ignore the guards, and calls `check` with all of them after each.
fn play(
    settings: GuardSettings,
    random: &mut Random,
    count: usize,
    mut check: impl FnMut(&mut Bench, &[Change], Micros),
) {
    let mut bench = Bench::new(GuardSettings {
        bounds: Bounds::new(1, 100_000).unwrap(),
        ..settings
    });
    let (mut changes, mut at, mut from) = (Vec::new(), secs(1), 500);
    for _ in 0..count {
        let to = [from + 1 + below(random, 4), from - 1 - below(random, 4)][random.index(2)];
        bench.executed(from, to, at);
        changes.push(Change { at, from, to });
        (at, from) = (at + secs(random.below(6)), to);
        check(&mut bench, &changes, at);
    }
}

/// Returns the nodes that a window still lets the fleet add, or else remove.
fn left(window: &ChangeWindow, changes: &[Change], now: Micros, adds: bool) -> u32 {
    let within = || (changes.iter()).filter(|change| now < change.at + window.window);
    let current = changes.last().unwrap().to;
    let start = within().next().map_or(current, |first| first.from);
    let limit = if adds { window.added } else { window.removed };
    let share = (limit.permille).map(|permille| (start * permille / 1_000).max(1));
    let same_way = within().filter(|change| (change.to > change.from) == adds);
    let used = same_way.map(|change| change.to.abs_diff(change.from)).sum();
    let most = limit.nodes.into_iter().chain(share).min();
    most.map_or(u32::MAX, |most| most.saturating_sub(used))
}

#[test]
fn a_change_budget_is_exact_until_its_log_is_full_and_never_allows_more_afterwards() {
    let mut stricter = 0;
    for seed in 0..scaled(200) {
        let random = &mut Random::new(seed);
        let mut window = |longest: u64| {
            let length = 1 + random.below(longest);
            // The changes use about half a node per second in each direction.
            let mut limit = || ChangeLimit {
                nodes: random.chance(500).then(|| below(random, 2 * length)),
                permille: Some(below(random, 4 * length)),
            };
            ChangeWindow {
                window: secs(length),
                added: limit(),
                removed: limit(),
            }
        };
        let windows = vec![window(2_000), window(900)];
        let settings = GuardSettings {
            change_budget: Some(ChangeBudget::new(windows.clone()).unwrap()),
            ..GuardSettings::default()
        };
        play(settings, random, 600, |bench, changes, now| {
            let current = changes.last().unwrap().to;
            for proposed in [1, 100_000] {
                let all = (windows.iter()).map(|it| left(it, changes, now, proposed > current));
                let complete = all.min().unwrap().min(current.abs_diff(proposed));
                let allowed = bench.target(current, proposed, now).abs_diff(current);
                assert!(allowed <= complete, "seed {seed}: {allowed}, {complete}");
                assert!(
                    allowed == complete || changes.len() > UNMERGED,
                    "seed {seed}"
                );
                stricter += u64::from(allowed < complete);
            }
        });
    }
    assert!(stricter > 0, "no entries were merged");
}

#[test]
fn a_flap_budget_judges_as_if_it_had_kept_every_flap() {
    for seed in 0..scaled(200) {
        let random = &mut Random::new(seed);
        let max_flaps = [1, 2, 8, 63, 64][random.index(5)];
        let settings = FlapSettings {
            max_flaps,
            window: secs(1 + random.below(12 * u64::from(max_flaps))),
            flap_within: secs(1 + random.below(8)),
        };
        let guards = GuardSettings {
            flaps: Some(FlapBudget::new(settings).unwrap()),
            ..GuardSettings::default()
        };
        play(guards, random, 300, |bench, changes, now| {
            let reverses = |earlier: &Change, grows: bool, at: Micros| {
                (earlier.to > earlier.from) != grows && at < earlier.at + settings.flap_within
            };
            let flaps = |now: Micros| {
                let pairs = changes.array_windows().filter(|[earlier, later]| {
                    reverses(earlier, later.to > later.from, later.at)
                        && now < later.at + settings.window
                });
                u32::try_from(pairs.count()).unwrap()
            };
            let last = changes.last().unwrap();
            // One more flap is reserved for the scale-out that may follow.
            let is_free = |now| flaps(now) + u32::from(reverses(last, false, now)) < max_flaps;
            let record = bench.judge(last.to, last.to - 1, now);
            assert_eq!(record.target() < last.to, is_free(now), "seed {seed}");
            let verdict = record.verdicts().next().unwrap();
            let GuardNumbers::Flaps { flaps: counted, .. } = verdict.numbers else {
                panic!("{verdict:?}");
            };
            assert_eq!(counted, flaps(now).min(64), "seed {seed}");
            assert_eq!(verdict.frees_at.is_none(), is_free(now), "seed {seed}");
            if let Some(at) = verdict.frees_at {
                assert!(is_free(at) && !is_free(at - Micros(1)), "seed {seed}");
            }
            assert_eq!(bench.target(last.to, last.to + 1, now), last.to + 1);
        });
    }
}
