//! The requested size that an autoscaler infers, beside a model of its documented cases, on generated histories.

use std::collections::BTreeSet;

use quorate_autoscale::{Executed, SizeDoubt, State, StrategyRecord, StrategyRule, evaluate};
use quorate_base::{Micros, Random};
use quorate_testing::scaled;

use super::{at, fleet, policy};

struct Model {
    requested: u32,
    last_target: Option<u32>,
    differs_since: Option<Micros>,
}

impl Model {
    fn exactly(requested: u32) -> Self {
        Self {
            requested,
            last_target: None,
            differs_since: None,
        }
    }

    /// Takes the observed count for the requested size in the documented cases, and returns the case.
    fn observe(&mut self, seen: u32, is_stable: bool, now: Micros) -> Option<&'static str> {
        let since = *self.differs_since.get_or_insert(now);
        let is_applied = self.last_target == Some(seen) && (seen < self.requested || is_stable);
        let cases = [
            (seen == self.requested, "equal"),
            (is_applied, "applied"),
            (seen > 2 * self.requested, "more than twice"),
            (now >= since + at(900), "lasting"),
        ];
        let (_, case) = cases.into_iter().find(|(applies, _)| *applies)?;
        (self.requested, self.differs_since) = (seen, None);
        Some(case)
    }

    /// Returns the size from which the strategy scales, what its proposal becomes, and the case.
    fn adjust(&self, seen: u32, draining: u32, proposed: u32) -> (u32, u32, &'static str) {
        let requested = self.requested;
        let is_between = seen < proposed && proposed < requested;
        let raised = if is_between { requested } else { proposed };
        if seen == requested {
            (seen, proposed, "equal")
        } else if seen > requested && (proposed > requested || self.last_target == Some(seen)) {
            (requested, proposed.max(seen), "surplus is kept")
        } else if seen > requested {
            (requested, requested, "surplus")
        } else if seen + draining >= requested {
            (requested, raised, "replaced")
        } else {
            (seen, raised, "missing")
        }
    }
}

#[test]
fn the_requested_size_is_inferred_as_documented() {
    let (policy, mut cases) = (policy("threshold"), BTreeSet::new());
    for seed in 0..scaled(4_000) {
        let random = &mut Random::new(seed);
        let mut draw = |bound: u32| u32::try_from(random.below(bound.into())).unwrap();
        let (mut state, mut now, mut seen) = (State::new(), at(0), 1 + draw(12));
        let mut model = Model::exactly(seen);
        for step in 0..40 {
            now = now + at(300 * u64::from(draw(3)));
            seen = match draw(8) {
                0 if step > 0 => 1 + draw(20),
                1 | 2 => model.last_target.unwrap_or(seen),
                _ => seen,
            };
            let (starting, draining) = (draw(2).min(seen - 1), [0, 0, 1, 6][draw(4) as usize]);
            let cpu = [100, 500, 900][draw(3) as usize];
            let observation = fleet(seen - starting, starting, draining, cpu);
            let evaluation = evaluate(&policy, &mut state, &observation, now);

            cases.extend(model.observe(seen, starting + draining == 0, now));
            let proposed = match &evaluation.chain.strategy {
                StrategyRecord::Size(size) => size.proposed.nodes(),
                record => record.nodes(),
            };
            // Starting nodes have no samples, and so justify no scale-out. During an outage, no node is removed.
            let current = model.adjust(seen, draining, proposed).0;
            let measured = seen - starting + draining.min(current.saturating_sub(seen));
            let is_outage =
                evaluation.chain.strategy.rule() == StrategyRule::Size(SizeDoubt::Unmeasured);
            let proposed = match proposed.min(current.max(measured + measured.div_ceil(2))) {
                _ if is_outage => current,
                supported => supported,
            };
            let (current, adjusted, case) = model.adjust(seen, draining, proposed);
            let actual = (evaluation.current, evaluation.chain.proposed());
            assert_eq!(actual, (current, adjusted), "seed {seed}: {case}");
            cases.insert(case);

            let (from, to) = (evaluation.current, evaluation.target);
            if from != to && draw(3) == 0 {
                state.executed(&policy, Executed { from, to, at: now });
                model = Model::exactly(to);
            } else if from != to {
                model.last_target = Some(to);
            }
        }
    }
    assert_eq!(cases.len(), 8, "{cases:?}");
}
