//! Exact timing and empty fleets.

use proptest::prelude::*;
use quorate::Micros;
use quorate::autoscale::Bounds;
use quorate_advisor::{Model, Scaler, Score, Tick, Timing, replay};

/// Asks for the given sizes, one after each `every` ticks, and keeps the fleet in between.
struct Script<'a> {
    sizes: &'a [u32],
    every: usize,
    seen: Vec<Tick>,
}

impl Scaler for Script<'_> {
    fn decide(&mut self, tick: &Tick) -> u32 {
        self.seen.push(*tick);
        match self.seen.len() % self.every {
            0 => self.sizes[self.seen.len() / self.every - 1],
            _ => tick.nodes,
        }
    }
}

/// Replays rows of one minute, each cut into `parts` ticks. A node serves 60 requests a minute.
fn play(timing: Timing, start_up: u64, rows: &[(u64, u32)], parts: usize) -> (Score, Vec<Tick>) {
    let model = Model {
        peak_nodes: 1,
        start_up: Micros::from_secs(start_up),
        bounds: Bounds::new(0, 100).unwrap(),
        timing,
        ..Model::default()
    };
    let sizes: Vec<_> = rows.iter().map(|row| row.1).collect();
    let mut script = Script {
        sizes: &sizes,
        every: parts,
        seen: Vec::new(),
    };
    let share = 60 / parts as u64;
    let counts = rows
        .iter()
        .flat_map(|row| vec![row.0 * 1_000 * share; parts]);
    let score = replay(
        model,
        1_000 * share,
        Micros::from_secs(share),
        counts,
        &mut script,
    );
    (score.unwrap(), script.seen)
}

#[test]
fn every_second_of_start_up_adds_a_second_of_overload() {
    let jump = [(1, 2), (8, 10), (8, 10), (8, 10), (8, 10)];
    for start_up in [0, 1, 30, 59, 60, 61, 150] {
        let (score, _) = play(Timing::Exact, start_up, &jump, 1);
        assert_eq!(score.under_provisioned, Micros::from_secs(60 + start_up));
    }
}

#[test]
fn an_empty_fleet_costs_nothing_and_queues_its_requests() {
    let (score, ticks) = play(Timing::Exact, 0, &[(0, 0), (0, 0), (1, 2), (1, 2)], 1);
    let ready: Vec<_> = ticks.iter().map(|tick| tick.ready).collect();
    assert_eq!(ready, [1, 0, 0, 2]);
    assert_eq!((ticks[2].queue, ticks[3].queue), (60_000, 0));
    assert_eq!(score.under_provisioned, Micros::from_secs(60));
    assert_eq!(score.billed_time, 3 * 60_000_000);
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 64,
        rng_seed: proptest::test_runner::RngSeed::Fixed(53),
        ..ProptestConfig::default()
    })]

    #[test]
    fn exact_timing_equals_strict_timing_second_by_second(
        start_up in 0..200_u64,
        rows in prop::collection::vec((0..12_u64, 0..14_u32), 2..12),
    ) {
        let (exact, minutes) = play(Timing::Exact, start_up, &rows, 1);
        let (strict, seconds) = play(Timing::Strict, start_up, &rows, 60);
        prop_assert_eq!(exact.under_provisioned, strict.under_provisioned);
        prop_assert_eq!((exact.node_time, exact.billed_time), (strict.node_time, strict.billed_time));
        for (minute, seconds) in minutes.iter().zip(seconds.chunks(60)) {
            prop_assert_eq!((minute.queue, minute.ready), (seconds[59].queue, seconds[59].ready));
        }
    }
}
