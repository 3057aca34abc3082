//! What is checked: the code as it is, or with one injected bug.

use std::panic::{AssertUnwindSafe, catch_unwind};

use proptest::prelude::*;
use proptest::test_runner::{Config, TestRunner};
#[cfg(feature = "mutants")]
use proptest::test_runner::{RngAlgorithm, TestRng};
use quorate_autoscale::guard::{GuardSettings, GuardState, Guards};
use quorate_autoscale::{Bug, Policy};

use crate::breakages::fleet::Bench;

/// The code under test.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Subject {
    /// As it is.
    Correct,
    /// With this bug injected.
    #[cfg(feature = "mutants")]
    WithBug(Bug),
}

impl Subject {
    /// Guards on a bench.
    pub(crate) fn bench(self, settings: GuardSettings) -> Bench {
        let guards = Guards::new(settings).unwrap();
        Bench {
            guards: match self {
                Self::Correct => guards,
                #[cfg(feature = "mutants")]
                Self::WithBug(bug) => guards.with_bug(bug),
            },
            state: GuardState::new(),
        }
    }

    /// Whether `law` holds for so many random inputs: new ones each time, but for an injected bug always the same.
    pub(crate) fn holds<S: Strategy>(
        self,
        cases: u32,
        inputs: S,
        law: impl Fn(S::Value) -> Result<(), TestCaseError>,
    ) -> Finding {
        let config = Config {
            cases,
            failure_persistence: None,
            max_shrink_iters: 100,
            ..Config::default()
        };
        let mut runner = match self {
            Self::Correct => TestRunner::new(config),
            #[cfg(feature = "mutants")]
            Self::WithBug(_) => {
                TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha))
            }
        };
        runner
            .run(&inputs, law)
            .map_err(|failure| failure.to_string())
    }

    /// Returns `policy` with the bug injected, if there is one.
    pub(crate) fn policy(self, policy: Policy) -> Policy {
        match self {
            Self::Correct => policy,
            #[cfg(feature = "mutants")]
            Self::WithBug(bug) => policy.with_bug(bug),
        }
    }
}

/// What a check found; the words say what.
pub(crate) type Finding = Result<(), String>;

/// Checks by the names of their laws, each with the bugs that it detects.
macro_rules! checks {
    ($($law:ident: $($bug:ident)*;)+) => {
        &[$(Check {
            name: stringify!($law),
            bugs: &[$(quorate_autoscale::Bug::$bug),*],
            law: $law,
        }),+]
    };
}

pub(crate) use checks;

/// A law, and the bugs that it detects.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Check {
    pub(crate) name: &'static str,
    #[cfg_attr(
        not(feature = "mutants"),
        allow(dead_code, reason = "no bug is injected")
    )]
    pub(crate) bugs: &'static [Bug],
    pub(crate) law: fn(Subject) -> Finding,
}

impl Check {
    /// Whether the law holds. Code with an injected bug may also trip over its own assertions.
    pub(crate) fn run(&self, subject: Subject) -> Finding {
        catch_unwind(AssertUnwindSafe(|| (self.law)(subject)))
            .unwrap_or_else(|_| Err(String::from("it panics")))
    }
}

/// Fails with `what` unless `holds`.
pub(crate) fn ensure(holds: bool, what: impl FnOnce() -> String) -> Finding {
    if holds { Ok(()) } else { Err(what()) }
}
