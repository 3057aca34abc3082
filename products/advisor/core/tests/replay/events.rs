//! Unusual events after 22 days of a regular load. The default strategy must be about as safe in them as that of
//! version 0.7.0, which had more headroom, and must cost about as little.

use std::f64::consts::TAU;

use quorate::autoscale::quorate::{Quorate, QuorateState, Tick as QuorateTick};
use quorate::{Micros, Random};
use quorate_advisor::{Model, Replay, Scaler, Tick};

const INTERVAL: Micros = Micros::from_secs(15);
const TICKS_PER_MINUTE: u32 = 4;
/// Times are in minutes.
const DAY: u32 = 1_440;
const LEARNING: u32 = 22 * DAY;
/// The load of one tick that fully uses the model's 40 nodes.
const FULL_LOAD: u64 = 40_000_000;

/// The mean load in fully used nodes, and the standard deviation of each minute's noise.
const SERVICES: [(f64, f64); 6] = [
    (12.5, 0.02),
    (12.5, 0.03),
    (12.5, 0.01),
    (10.0, 0.04),
    (5.0, 0.02),
    (12.5, 0.05),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Event {
    Nothing,
    StepToDouble,
    FlashCrowd,
    Tripling,
    TwoHoursOfSilence,
    Holiday,
    ShiftByAnHour,
    RestartWithoutState,
    NoMetrics,
    /// Two minutes without traffic, as when a load balancer fails.
    Dip,
}

/// The minutes of overload and the node-hours in two days, as a mean over [`SERVICES`].
#[derive(Clone, Copy, Debug, Default)]
struct Outcome {
    overload: f64,
    cost: f64,
}

/// The overload and the cost that version 0.7.0 has in each event: with a queue metric, and with CPU usage alone.
#[rustfmt::skip]
const BEFORE: [(Event, [(f64, f64); 2]); 10] = [
    (Event::Nothing, [(0.17, 780.4), (0.17, 780.4)]),
    (Event::StepToDouble, [(2.75, 1433.6), (2.58, 1436.1)]),
    (Event::FlashCrowd, [(4.58, 811.5), (6.79, 816.8)]),
    (Event::Tripling, [(4.25, 2075.4), (4.25, 2075.4)]),
    (Event::TwoHoursOfSilence, [(2.46, 748.4), (10.08, 754.5)]),
    (Event::Holiday, [(2.42, 593.2), (2.42, 594.0)]),
    (Event::ShiftByAnHour, [(0.25, 780.9), (0.25, 780.9)]),
    (Event::RestartWithoutState, [(0.17, 780.4), (0.17, 780.4)]),
    (Event::NoMetrics, [(0.50, 780.1), (0.50, 780.1)]),
    (Event::Dip, [(0.17, 780.4), (0.17, 780.4)]),
];

impl Event {
    /// Returns the load in `minute`, relative to the service's mean. The event begins at `start`.
    fn load(self, minute: u32, start: u32) -> f64 {
        let shift = if self == Self::ShiftByAnHour { 60 } else { 0 };
        // The load is lowest at 03:00, and four times as high at 15:00.
        let phase = f64::from(minute + shift + DAY - 180) / f64::from(DAY);
        let usual = 1.0 - 0.6 * (TAU * phase).cos();
        usual
            * match (self, minute.checked_sub(start)) {
                (Self::Holiday, _) if minute < LEARNING + DAY => 0.5,
                (Self::StepToDouble, Some(_)) => 2.0,
                (Self::FlashCrowd, Some(..30)) => 4.0,
                (Self::Tripling, Some(since)) => 1.0 + f64::from(since.min(30)) / 15.0,
                (Self::TwoHoursOfSilence, Some(..120)) | (Self::Dip, Some(..2)) => 0.0,
                _ => 1.0,
            }
    }
}

/// The default strategy on a fleet, and what that fleet has done so far.
#[derive(Clone, Default)]
struct Watched {
    state: QuorateState,
    sees_queue: bool,
    is_blind: bool,
    overloaded_ticks: u32,
    node_ticks: u32,
}

impl Scaler for Watched {
    fn decide(&mut self, tick: &Tick) -> u32 {
        self.overloaded_ticks += u32::from(tick.load * 10 > tick.capacity() * 8);
        self.node_ticks += tick.nodes;
        if self.is_blind {
            return tick.nodes;
        }
        let seen = QuorateTick {
            served_milli: tick.served_milli().cast_signed(),
            queue_milli: self.sees_queue.then(|| tick.queue_milli().cast_signed()),
            ready: tick.ready,
            current: tick.nodes,
            interval: tick.interval,
        };
        Quorate::default()
            .tick(&mut self.state, &seen, tick.at)
            .nodes
    }
}

#[derive(Clone)]
struct Service {
    mean: f64,
    noise: f64,
    random: Random,
    replay: Replay,
    watched: Watched,
}

impl Service {
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a load is small and not negative"
    )]
    fn play(&mut self, event: Event, minutes: std::ops::Range<u32>, start: u32) {
        for minute in minutes {
            if event == Event::RestartWithoutState && minute == start {
                self.watched.state = QuorateState::default();
            }
            self.watched.is_blind =
                event == Event::NoMetrics && (start..start + 30).contains(&minute);
            let mut uniform = || f64::from(self.random.below(1_001) as u32) / 1_000.0;
            let noise = 2.0 * self.noise * (uniform() + uniform() + uniform() - 1.5);
            let load = self.mean * event.load(minute, start) * (1.0 + noise) * 1e6;
            for _ in 0..TICKS_PER_MINUTE {
                self.replay.step(load as u64, &mut self.watched);
            }
        }
    }
}

/// Returns the outcome of each event, in the order of [`BEFORE`].
fn outcomes(sees_queue: bool) -> [Outcome; 10] {
    let mut outcomes = [Outcome::default(); 10];
    for (number, (mean, noise)) in (0..).zip(SERVICES) {
        let mut learned = Service {
            mean,
            noise,
            random: Random::new(number.into()),
            replay: Replay::new(Model::default(), FULL_LOAD, INTERVAL).unwrap(),
            watched: Watched {
                sees_queue,
                ..Watched::default()
            },
        };
        learned.play(Event::Nothing, 0..LEARNING, 0);
        (learned.watched.overloaded_ticks, learned.watched.node_ticks) = (0, 0);
        // Between 06:00 and 14:00, while the load rises.
        let start = LEARNING + 360 + 97 * number;
        for ((event, _), outcome) in BEFORE.into_iter().zip(&mut outcomes) {
            let mut service = learned.clone();
            service.play(event, LEARNING..LEARNING + 2 * DAY, start);
            let mean_minutes = |ticks: u32| f64::from(ticks) / f64::from(6 * TICKS_PER_MINUTE);
            outcome.overload += mean_minutes(service.watched.overloaded_ticks);
            outcome.cost += mean_minutes(service.watched.node_ticks) / 60.0;
        }
    }
    outcomes
}

#[test]
fn no_event_has_much_more_overload_or_cost_than_before() {
    for (column, sees_queue) in [(0, true), (1, false)] {
        for ((event, before), now) in BEFORE.into_iter().zip(outcomes(sees_queue)) {
            let (overload, cost) = before[column];
            let row =
                format!("{event:?}, queue {sees_queue}: {now:.1?}, before {overload} and {cost}");
            println!("{row}");
            assert!(
                now.overload <= 1.25 * overload + 1.0 && now.cost <= 1.05 * cost,
                "{row}"
            );
        }
    }
}
