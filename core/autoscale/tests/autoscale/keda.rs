//! KEDA's cron triggers beside a calculation minute by minute. The advisor's manifests test its other triggers.

use quorate_autoscale::keda::{CronTrigger, Keda, KedaSettings};
use quorate_autoscale::{Strategy, StrategyRecord, evaluate};
use quorate_base::Random;
use quorate_testing::scaled;

use crate::fleet::{Asked, at, busy};

const DAY: u64 = 1_440;

/// A cron expression with one minute, a series of hours, and perhaps one weekday.
#[derive(Clone, Copy)]
struct Schedule {
    minute: u64,
    first_hour: u64,
    hour_step: u64,
    weekday: Option<u64>,
}

impl Schedule {
    fn generated(random: &mut Random, minute: u64) -> Self {
        Self {
            minute,
            first_hour: random.below(24),
            hour_step: [2, 5, 24][random.index(3)],
            weekday: random.chance(300).then(|| random.below(7)),
        }
    }

    fn text(self) -> String {
        let weekday = self.weekday.map_or("*".into(), |day| day.to_string());
        let (minute, hour, step) = (self.minute, self.first_hour, self.hour_step);
        format!("{minute} {hour}/{step} * * {weekday}")
    }

    /// Returns the first match after a minute since 1970, which began on a Thursday.
    fn next(self, after: u64) -> u64 {
        let matches = |minute: &u64| {
            let hours = (minute % DAY / 60).checked_sub(self.first_hour);
            hours.is_some_and(|hours| hours.is_multiple_of(self.hour_step))
                && self.weekday.is_none_or(|day| (minute / DAY + 4) % 7 == day)
        };
        let candidates = (after / 60..=after / 60 + 200).map(|hour| 60 * hour + self.minute);
        candidates.filter(matches).find(|it| *it > after).unwrap()
    }
}

#[test]
fn the_open_window_with_the_most_nodes_decides() {
    for seed in 0..scaled(400) {
        let random = &mut Random::new(seed);
        let windows: Vec<(Schedule, Schedule, u32)> = (0..3)
            .map(|_| {
                let [start, end] = [0, 30].map(|half| {
                    let minute = half + random.below(30);
                    Schedule::generated(random, minute)
                });
                (start, end, 2 + u32::try_from(random.below(20)).unwrap())
            })
            .collect();
        let cron = (windows.iter())
            .map(|(start, end, nodes)| CronTrigger::new(start.text(), end.text(), *nodes));
        let mut settings = KedaSettings::default();
        (settings.metrics, settings.cron) = (Vec::new(), cron.collect());
        let keda = Keda::new(settings);
        let mut asked = Asked::new(Strategy::Keda(keda.unwrap()), 1, 100);
        let mut minute = 20_000 * DAY;
        for _ in 0..300 {
            minute += random.below(40);
            let open =
                (windows.iter()).filter(|(start, end, _)| end.next(minute) < start.next(minute));
            let expected = open.map(|(.., nodes)| *nodes).max().unwrap_or(0);
            let evaluation = evaluate(
                &asked.policy,
                &mut asked.state,
                &busy(5, 500),
                at(60 * minute),
            );
            let StrategyRecord::Keda(record) = evaluation.chain.strategy else {
                panic!("{evaluation:?}");
            };
            assert_eq!(record.supplied_nodes.unwrap_or(0), expected, "seed {seed}");
        }
    }
}
