//! Turns the ticks of a replay into the samples that a policy gets through its [`Sensors`].
//!
//! A replay knows no single nodes. One *group* stands for the nodes of each recent order, and one for all older nodes.
//! A tick therefore costs the same for any fleet size. Times count from the start of the replay.

use std::collections::VecDeque;

use quorate_base::{Micros, Random};
use quorate_traces::arithmetic::{narrow, scaled};

use super::{Sensors, Tick};

/// For this long after its start, an autoscaler may treat a node as young.
const YOUTH: Micros = Micros::from_secs(300);

/// The recent ticks and the young nodes of one fleet.
#[derive(Clone, Debug, Default)]
pub(crate) struct Pipeline {
    /// The ticks that a sample can still cover, oldest first.
    history: VecDeque<Measured>,
    /// The ticks that were dropped from `history`.
    dropped: u64,
    /// The end of the last tick.
    now: Micros,
    /// The ready nodes that are not in `young`.
    old: u32,
    /// The number of nodes, and the time at which they became ready. Oldest first.
    young: VecDeque<(u32, Micros)>,
    /// The last scrape, and the time at which it was taken.
    scrape: Option<(Micros, Scrape)>,
}

/// One tick, and the totals of all earlier ones.
#[derive(Clone, Copy, Debug)]
struct Measured {
    /// The CPU usage of a ready node, the load and the served work.
    rates: [u64; 3],
    totals: [u128; 3],
    queue: u64,
    ready: u32,
}

/// The fleet as one scrape shows it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Scrape {
    /// The means of the window, with the queue and the ready nodes at its end.
    pub(crate) tick: Tick,
    /// The CPU usage of an old node, per mille.
    pub(crate) cpu: u64,
}

/// Ready nodes that report the same.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Group {
    pub(crate) count: u32,
    /// The time for which they have been ready, if they are young.
    pub(crate) age: Option<Micros>,
    /// Their CPU usage per mille, or `None` if they have no sample.
    pub(crate) cpu: Option<u64>,
}

impl Pipeline {
    /// Records a tick in which each ready node had the usage `cpu`. Returns the latest scrape that has arrived, and
    /// its age.
    pub(crate) fn record(&mut self, tick: &Tick, cpu: u64) -> (Scrape, Micros) {
        self.now = self.now + tick.interval;
        self.follow_nodes(tick);
        let totals = self.history.back().map_or_default(|last| {
            std::array::from_fn(|index| last.totals[index] + u128::from(last.rates[index]))
        });
        self.history.push_back(Measured {
            rates: [cpu, tick.load, tick.served],
            totals,
            queue: tick.queue,
            ready: tick.ready,
        });
        if self.history.len() as u64 > tick.sensors.lag().0 / tick.interval.0 + 2 {
            self.history.pop_front();
            self.dropped += 1;
        }

        let since_arrival = self.now.0.checked_rem(tick.sensors.scrape_interval.0);
        // The first tick also stands for the time before the recording.
        let at =
            (self.now - Micros(since_arrival.unwrap_or(0)) - tick.sensors.delay).max(Micros(1));
        let scrape = match self.scrape {
            Some((earlier, scrape)) if earlier == at => scrape,
            _ => self.scrape_at(at, tick),
        };
        self.scrape = Some((at, scrape));
        (scrape, self.now - at)
    }

    /// Returns the ready nodes as the last scrape shows them. No node uses more CPU than `ceiling`.
    pub(crate) fn groups(&self, ceiling: u32) -> impl Iterator<Item = Group> {
        let (at, Scrape { tick, cpu }) = self.scrape.expect("a tick has been recorded");
        let lost = lost_samples(&tick, at).min(self.old);
        let old = [(self.old - lost, Some(cpu)), (lost, None)].map(|(count, cpu)| Group {
            count,
            age: None,
            cpu,
        });
        let young = self.young.iter().map(move |&(count, ready_at)| Group {
            count,
            age: Some(self.now - ready_at),
            cpu: (self.young_cpu(ready_at, at, &tick)).map(|cpu| cpu.min(ceiling.into())),
        });
        old.into_iter().chain(young).filter(|group| group.count > 0)
    }

    /// Follows the fleet, which removes its newest nodes first, and cancels orders before that.
    fn follow_nodes(&mut self, tick: &Tick) {
        let Some(last) = self.history.back() else {
            self.old = tick.ready;
            return;
        };
        let kept = last.ready.min(tick.nodes);
        let mut removed = last.ready - kept;
        while let Some((count, _)) = self.young.back_mut().filter(|_| removed > 0) {
            let share = removed.min(*count);
            (*count, removed) = (*count - share, removed - share);
            self.young.pop_back_if(|(count, _)| *count == 0);
        }
        self.old -= removed;
        if tick.ready > kept {
            (self.young).push_back((tick.ready - kept, self.now - tick.newest_age));
        }
        let youth = YOUTH.max(tick.sensors.lag() + tick.sensors.warm_up);
        let now = self.now;
        while let Some((count, _)) = self.young.pop_front_if(|(_, at)| *at + youth <= now) {
            self.old += count;
        }
    }

    fn scrape_at(&self, at: Micros, tick: &Tick) -> Scrape {
        let [cpu, load, served] = self.means(at - tick.sensors.window, at, tick.interval);
        let last = self.tick_at(at - Micros(1), tick.interval);
        let tick = Tick {
            ready: last.ready,
            load,
            served,
            queue: last.queue,
            ..*tick
        };
        Scrape { tick, cpu }
    }

    /// Returns the usage of a node that became ready at `ready_at`, in the scrape at the time `at`.
    fn young_cpu(&self, ready_at: Micros, at: Micros, tick: &Tick) -> Option<u64> {
        let Sensors {
            scrape_interval,
            window,
            warm_up,
            start_up_cpu,
            ..
        } = tick.sensors;
        // A rate needs two readings.
        if at <= ready_at || at < ready_at + window.min(scrape_interval) {
            return None;
        }
        let from = (at - window.max(Micros(1))).max(ready_at);
        let [cpu, ..] = self.means(from, at, tick.interval);
        let burning = at.min(ready_at + warm_up) - from;
        Some(cpu + scaled(start_up_cpu.into(), burning.0, (at - from).0))
    }

    /// Returns the mean rates between two times, or those at `until` if the times are equal.
    fn means(&self, from: Micros, until: Micros, interval: Micros) -> [u64; 3] {
        let from = from.min(until - Micros(1));
        let last = self.tick_at(until - Micros(1), interval);
        if from.0 / interval.0 == (until.0 - 1) / interval.0 {
            return last.rates;
        }
        let first = self.tick_at(from, interval);
        let before = u128::from(from.0 % interval.0);
        let within_last = u128::from((until.0 - 1) % interval.0 + 1);
        std::array::from_fn(|index| {
            let whole = (last.totals[index] - first.totals[index]) * u128::from(interval.0);
            let sum = whole + u128::from(last.rates[index]) * within_last
                - u128::from(first.rates[index]) * before;
            narrow(sum / u128::from((until - from).0))
        })
    }

    /// Returns the tick that contains `time`.
    fn tick_at(&self, time: Micros, interval: Micros) -> &Measured {
        let index = time.0 / interval.0 - self.dropped;
        &self.history[usize::try_from(index).expect("the history covers the lag")]
    }
}

/// Returns the number of samples that the scrape at the time `at` loses. It is the same for every policy's fleet of
/// that size.
fn lost_samples(tick: &Tick, at: Micros) -> u32 {
    if tick.sensors.missing == 0 {
        return 0;
    }
    let expected = u64::from(tick.ready) * u64::from(tick.sensors.missing);
    let lost = (expected + Random::new(at.0).below(1_000)) / 1_000;
    u32::try_from(lost).unwrap_or(u32::MAX)
}
