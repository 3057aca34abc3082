//! The measured demand, the band and the decision of every evaluation, calculated again from the documented rules. Only
//! the forecast and the spikes are taken from the strategy.

use std::collections::BTreeSet;

use quorate_autoscale::Executed;
use quorate_autoscale::quorate::{
    Quorate, QuorateRecord, QuorateRule, QuorateSettings, QuorateState, Tick,
};
use quorate_base::{Micros, Random};
use quorate_testing::scaled;

const INTERVAL: u64 = 15;

/// Times are in seconds, and amounts of work in millionths of a node.
struct Model {
    settings: QuorateSettings,
    demands: Vec<i64>,
    queue: Option<i64>,
    growth: i64,
    /// The time at which the queue last shrank, unless it has grown since, and the demand before that.
    draining: Option<(u64, i64)>,
    reached: Option<u32>,
    outage_at: Option<u64>,
    grown_at: Option<u64>,
    spare_node_seconds: u64,
}

impl Model {
    fn seconds(time: Micros) -> i64 {
        time.as_secs().cast_signed()
    }

    fn with_headroom(&self, demand: i64) -> i64 {
        let settings = &self.settings;
        let relative = demand * i64::from(settings.relative_headroom) / 1_000;
        let headroom = relative + 1_000 * i64::from(settings.base_headroom);
        demand + headroom * i64::from(settings.cover) / 1_000
    }

    fn nodes_for(&self, work: i64) -> u32 {
        let capacity = 1_000 * u64::from(self.settings.slo_utilization);
        u32::try_from(work.cast_unsigned().div_ceil(capacity)).unwrap()
    }

    /// The growth of the queue counts in full up to the served work or the growth before it. More is spread out. For
    /// five minutes after the queue has shrunk, the demand is no higher than before.
    fn measure(&mut self, tick: &Tick, now: u64) -> i64 {
        let (served, queue) = (1_000 * tick.served_milli, 1_000 * tick.queue_milli.unwrap());
        let growth = queue - self.queue.replace(queue).unwrap_or(queue);
        let horizon = Self::seconds(self.settings.start_up + tick.interval);
        let time = horizon.max(Self::seconds(self.settings.drain_time));
        let spread = growth * Self::seconds(tick.interval) / time;
        let earlier = std::mem::replace(&mut self.growth, growth);
        let demand = (served + growth.min(served.max(earlier).max(spread))).max(0);
        self.draining
            .take_if(|(at, _)| growth > 0 || growth == 0 && now + INTERVAL >= *at + 300);
        if growth < 0 {
            let before = self
                .draining
                .map_or(*self.demands.last().unwrap(), |it| it.1);
            self.draining = Some((now, before));
        }
        let demand = self
            .draining
            .map_or(demand, |(_, before)| demand.min(before));
        self.demands.push(demand);
        demand
    }

    fn band(&self, record: &QuorateRecord, tick: &Tick) -> (u32, u32) {
        let (settings, forecast, demand) = (&self.settings, record.forecast, record.demand);
        let ramp = self.with_headroom(demand) + (2 * record.band.rise).min(demand / 2);
        let for_error = forecast.error * i64::from(settings.error_headroom) / 1_000;
        let for_rise = (forecast.demand - demand) * i64::from(settings.relative_headroom) / 1_000;
        let predicted =
            forecast.demand + for_error.max(for_rise) * i64::from(settings.cover) / 1_000;
        let drain_time = Self::seconds(settings.drain_time.max(tick.interval));
        let backlog = self.queue.unwrap() * Self::seconds(tick.interval) / drain_time;
        let spike = self.with_headroom(record.band.spike);
        let work = ramp.max(predicted).max(spike) + backlog;
        let width = forecast.error * 22 / 10 + forecast.scale * 4 / 100;
        [work, work + width]
            .map(|it| self.nodes_for(it).max(1))
            .into()
    }

    /// The peak is kept in buckets of an eighth of the hold, so it may stay for one bucket longer.
    fn check_held(&self, nodes: u32) {
        let needed = |seconds: u64| {
            let recent =
                (self.demands.iter().rev()).take(1 + usize::try_from(seconds / INTERVAL).unwrap());
            self.nodes_for(self.with_headroom(*recent.max().unwrap()))
        };
        let hold = self.settings.hold.as_secs();
        let range = needed(hold)..=needed(hold + hold / 8 + INTERVAL);
        assert!(range.contains(&nodes), "{nodes}, {range:?}");
    }

    fn decide(&mut self, record: &QuorateRecord, tick: &Tick, now: u64) -> (u32, QuorateRule) {
        let (current, band, hold) = (tick.current, record.band, self.settings.hold.as_secs());
        let reached = self.reached.unwrap_or(current).max(tick.ready).min(current);
        self.reached = Some(reached);
        if 4 * reached.saturating_sub(tick.ready) > reached {
            self.outage_at = Some(now);
        }
        let enough = band.upper.max(record.held);
        let rules = [
            (current <= band.upper, QuorateRule::Band),
            (
                self.outage_at.is_some_and(|at| now <= at + hold),
                QuorateRule::Outage,
            ),
            (
                tick.queue_milli > Some(tick.served_milli),
                QuorateRule::Queue,
            ),
            (current <= enough, QuorateRule::Hold),
            (now < hold, QuorateRule::TooEarly),
        ];
        if let Some((_, rule)) = rules.into_iter().find(|(applies, _)| *applies) {
            self.spare_node_seconds = 0;
            return if current < band.lower {
                (band.lower, band.cause)
            } else {
                (current, rule)
            };
        }
        self.spare_node_seconds += INTERVAL * u64::from(current - enough);
        let has_grown = self.grown_at.is_some_and(|at| now <= at + 900);
        let price = u64::from(current) * if has_grown { 110 } else { 8 };
        if self.spare_node_seconds < price {
            (current, QuorateRule::Wait)
        } else if enough > band.upper {
            (enough, QuorateRule::Hold)
        } else {
            (enough, QuorateRule::Spare)
        }
    }
}

#[test]
fn every_evaluation_follows_the_documented_rules() {
    let mut rules = BTreeSet::new();
    for seed in 0..scaled(1_000) {
        let random = &mut Random::new(seed);
        let mut pick = |values: &[u32]| values[random.index(values.len())];
        let settings = QuorateSettings {
            cover: pick(&[500, 1_000, 2_000]),
            hold: Micros::from_secs(pick(&[120, 240]).into()),
            drain_time: Micros::from_secs(pick(&[1, 60, 600]).into()),
            ..QuorateSettings::default()
        };
        let (strategy, mut state) = (Quorate::new(settings).unwrap(), QuorateState::default());
        let mut model = Model {
            settings,
            demands: Vec::new(),
            queue: None,
            growth: 0,
            draining: None,
            reached: None,
            outage_at: None,
            grown_at: None,
            spare_node_seconds: 0,
        };
        let (mut current, mut load, mut queue) = (40, 9_000, 0);
        for now in (0..400).map(|step| step * INTERVAL) {
            if random.chance(30) {
                load = random.below(30_000).cast_signed();
            }
            load += random.below(200).cast_signed();
            let ready =
                current - current * [1, 2][random.index(2)] / 4 * u32::from(random.chance(20));
            // The nodes are never full, so the demand is never an estimate.
            let served_milli = (load + queue).min(940 * i64::from(ready));
            queue += load - served_milli + 50_000 * i64::from(random.chance(5));
            let tick = Tick {
                served_milli,
                queue_milli: Some(queue),
                ready,
                current,
                interval: Micros::from_secs(INTERVAL),
            };
            let at = Micros::from_secs(now);
            let record = strategy.evaluate(&mut state, &tick, at);
            assert_eq!(
                record.demand,
                model.measure(&tick, now),
                "seed {seed}, {now} s"
            );
            let band = (record.band.lower, record.band.upper);
            assert_eq!(band, model.band(&record, &tick), "seed {seed}, {now} s");
            model.check_held(record.held);
            let decided = (record.nodes, record.rule);
            assert_eq!(
                decided,
                model.decide(&record, &tick, now),
                "seed {seed}, {now} s"
            );
            rules.insert(format!("{:?}", record.rule));

            // A guard may keep a change from happening, or allow only a part of it.
            let to = [current, current.midpoint(record.nodes), record.nodes][random.index(3)];
            let from = std::mem::replace(&mut current, to);
            strategy.executed(&mut state, Executed { from, to, at });
            if from != to {
                (model.spare_node_seconds, model.grown_at) = (0, (to > from).then_some(now));
            }
        }
    }
    assert!(rules.len() >= 10, "{rules:?}");
}
