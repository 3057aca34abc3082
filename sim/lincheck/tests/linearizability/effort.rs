//! How many configurations a verdict and its witness take, on histories of many clients.
//!
//! The bounds are about twice what it takes now. A search that tries what cannot matter takes a hundred
//! times as many, or gives up.

use quorate_base::Random;
use quorate_lincheck::{
    Answer, Call, DEFAULT_STEPS, Recorder, Register, Report, Value, Verdict, check,
};
use quorate_testing::scaled;

use super::generate::{Appends, Options, linearizable, mutated};
use super::key_value::Store;

/// Of 50 clients on 10 keys, as it happened and with one answer falsified.
fn judge(appends: Appends, unknown_permille: u32, seed: u64) -> [Report; 2] {
    let options = Options {
        operations: 2_000,
        keys: 10,
        clients: 50,
        values: 100,
        unknown_permille,
        appends,
    };
    let history = linearizable(&options, seed);
    let falsified = mutated(&history, options.values, &mut Random::new(seed)).unwrap();
    [history, falsified].map(|history| check(&Register::default(), &history, DEFAULT_STEPS))
}

/// The most steps for a verdict with a complete witness, over some seeds.
fn most_steps(appends: Appends, unknown_permille: u32) -> u64 {
    let mut most = 0;
    let mut falsified = 0;
    for seed in 0..scaled(12) {
        for report in judge(appends, unknown_permille, seed) {
            most = most.max(report.steps);
            match report.verdict {
                Verdict::Linearizable => {}
                Verdict::NotLinearizable(witness) => {
                    falsified += 1;
                    assert!(witness.is_complete, "seed {seed}: {witness}");
                }
                Verdict::Undecided { key } => panic!("seed {seed} is undecided at {key}"),
            }
        }
    }
    assert!(falsified >= scaled(6), "only {falsified} have no order");
    most
}

#[test]
fn registers_take_few_steps() {
    for (unknown_permille, bound) in [(0, 6_000), (10, 15_000), (100, 200_000)] {
        let most = most_steps(Appends::Never, unknown_permille);
        assert!(
            most < bound,
            "{most} steps with {unknown_permille} ‰ unknown"
        );
    }
}

#[test]
fn appends_take_few_steps() {
    for (unknown_permille, bound) in [(0, 50_000), (10, 20_000)] {
        let most = most_steps(Appends::Always, unknown_permille);
        assert!(
            most < bound,
            "{most} steps with {unknown_permille} ‰ unknown"
        );
    }
}

/// Any order of the appends before a put would do, and there are factorially many.
#[test]
fn appends_that_are_overwritten_take_few_steps() {
    for (stale_permille, unknown_permille) in [(0, 0), (0, 20), (30, 0), (30, 20)] {
        let store = Store {
            operations: 400,
            clients: 20,
            values: 1_000_000,
            put_permille: 60,
            unknown_permille,
            stale_permille,
        };
        for seed in 0..scaled(5) {
            let report = check(&Register::default(), &store.history(seed), 50_000);
            let is_expected = match report.verdict {
                Verdict::Linearizable => stale_permille == 0,
                Verdict::NotLinearizable(_) => stale_permille > 0,
                Verdict::Undecided { .. } => false,
            };
            assert!(is_expected, "{store:?}, seed {seed}: {:?}", report.verdict);
        }
    }
}

#[test]
fn a_hard_key_does_not_delay_a_violation_on_another() {
    let steps = |keys: &[&str]| {
        let mut recorder = Recorder::default();
        let mut at = 0;
        // Concurrent writes, and then a read of something else: the search tries every subset of the writes.
        for (key, writers) in keys.iter().zip([24, 1]) {
            for client in 0..writers {
                let write = Call::Write(Some(Value::Integer(client.into())));
                recorder
                    .call(at + client, client, (*key).into(), write)
                    .unwrap();
            }
            for client in 0..writers {
                recorder
                    .answer(at + 30 + client, client, Answer::Done)
                    .unwrap();
            }
            recorder
                .call(at + 60, 0, (*key).into(), Call::Read)
                .unwrap();
            recorder.answer(at + 61, 0, Answer::Found(None)).unwrap();
            at += 100;
        }
        let report = check(&Register::default(), &recorder.finish(), 100_000);
        (
            matches!(report.verdict, Verdict::NotLinearizable(_)),
            report.steps,
        )
    };
    assert!(!steps(&["hard"]).0);
    for keys in [["a", "b"], ["b", "a"]] {
        let (is_refuted, steps) = steps(&keys);
        assert!(is_refuted && steps < 40_000, "{steps} steps");
    }
}
