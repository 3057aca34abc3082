//! The same decisions on every platform: a digest of fixed runs, compared with what was written
//! down. The test runs natively and, in another crate, in WebAssembly.

use quorate_autoscale::{Executed, Policy, State, decide};
use quorate_base::Micros;

use super::{fleets, policies, test};

/// Evaluations per run.
const EVALUATIONS: u64 = 400;

/// What every platform must come to, in the order of the policies.
const DIGESTS: [(&str, u64); 13] = [
    ("quorate", 0x112e_f00e_5c07_7c2d),
    ("threshold", 0x0210_43d3_76c1_0afb),
    ("hpa", 0xf62c_a22f_f19e_f5e1),
    ("kpa", 0xf762_860b_5344_51da),
    ("nomad", 0x322d_4790_e7e4_931b),
    ("wpa", 0x897f_6ffb_bdd4_9f54),
    ("step_scaling", 0x6488_2e25_7351_70b9),
    ("hpa with behavior", 0xfe50_2dda_2653_fc6c),
    ("kpa every minute", 0x4855_bbcb_ac3e_91dd),
    ("nomad without a cooldown", 0xf801_e16f_93e9_7244),
    ("quorate every five minutes", 0x16fc_d1bc_72b0_53da),
    ("keda", 0x939f_f2d7_41c3_62f8),
    ("application_scaling", 0x4582_19c0_7acb_0131),
];

#[test]
fn every_platform_decides_the_same() {
    let found: Vec<(&str, u64)> = policies::all()
        .iter()
        .map(|(name, policy)| (*name, digest(policy)))
        .collect();
    assert_eq!(found, DIGESTS, "{found:#x?}");
}

/// A run in which every decision is carried out; the digest of all decisions in full.
fn digest(policy: &Policy) -> u64 {
    let mut day = fleets::Day::new(7);
    let mut state = State::new();
    let mut size = 6;
    let mut digest = Fnv::default();
    for evaluation in 1..=EVALUATIONS {
        let now = Micros(policy.evaluation_interval().0 * evaluation) + Micros::from_secs(1_000);
        let observation = day.observe(size, now);
        let decision = decide(policy, &mut state, &observation, now);
        digest.add(&serde_json::to_vec(&decision).unwrap());
        digest.add(decision.to_string().as_bytes());
        digest.add(decision.what_would_change_it().as_bytes());
        if decision.target != decision.current {
            let (from, to) = (decision.current, decision.target);
            state.executed(policy, Executed { from, to, at: now });
            size = decision.target.clamp(1, 60);
        }
    }
    digest.0
}

/// Fowler, Noll and Vo's hash, 64 bits, 1a: the digest must not hang on a library's version.
struct Fnv(u64);

impl Default for Fnv {
    fn default() -> Self {
        Self(0xcbf2_9ce4_8422_2325)
    }
}

impl Fnv {
    fn add(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.0 = (self.0 ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3);
        }
    }
}
