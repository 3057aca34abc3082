//! The tiers: which suites each one runs, which of their tests, and with how many seeds.

use clap::ValueEnum as _;

use super::part::Part;
use super::suite::Suite;
use crate::cargo::Profile;
use crate::tools::Tool;

/// One run of suites.
#[derive(Debug)]
pub(super) struct Plan {
    pub(super) suites: Vec<Suite>,
    pub(super) selection: Selection,
    /// The parts whose tests run, of the suites that several parts share.
    pub(super) parts: Vec<Part>,
    /// How the page and the npm package are built.
    pub(super) profile: Profile,
    /// Whether tests use all their seeds and cases.
    pub(super) is_full: bool,
}

/// Which tests to run of the suites that several tiers share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Selection {
    /// The kernel and the simulator.
    Quick,
    /// What CI adds to those.
    Ci,
    /// Every test.
    All,
    /// The tests for which the development build is not enough.
    ReleaseCheck,
}

impl Plan {
    /// `cargo xtask test`.
    pub(super) fn quick() -> Self {
        Self {
            suites: vec![Suite::Native],
            selection: Selection::Quick,
            parts: Part::value_variants().to_vec(),
            profile: Profile::Development,
            is_full: false,
        }
    }

    /// What `cargo xtask ci` runs after the quick tier.
    pub(super) fn ci() -> Self {
        Self {
            suites: vec![
                Suite::Native,
                Suite::Seeds,
                Suite::Check,
                Suite::Exports,
                Suite::Consumers,
                Suite::RustClient,
                Suite::TagServer,
                Suite::Manual,
                Suite::E2e,
                Suite::WasmNode,
            ],
            selection: Selection::Ci,
            ..Self::quick()
        }
    }

    /// `cargo xtask test --full`.
    pub(super) fn full() -> Self {
        let mut suites = Suite::value_variants().to_vec();
        suites.retain(|suite| !suite.is_release_only());
        Self {
            suites,
            selection: Selection::All,
            is_full: true,
            ..Self::quick()
        }
    }

    /// What `cargo xtask release-check` runs after the full tier.
    pub(super) fn release_check() -> Self {
        let mut suites = Suite::value_variants().to_vec();
        suites.retain(|suite| {
            suite.is_release_only() || matches!(suite, Suite::Consumers | Suite::E2e)
        });
        Self {
            suites,
            selection: Selection::ReleaseCheck,
            profile: Profile::Release,
            ..Self::full()
        }
    }

    /// Every test of these parts. Without `is_full`, it leaves out the suites that CI does not run.
    pub(super) fn of_parts(parts: &[Part], is_full: bool) -> Self {
        let mut plan = if is_full { Self::full() } else { Self::ci() };
        let is_wanted = |suite: &Suite| parts.iter().any(|part| part.suites().contains(suite));
        plan.suites.retain(is_wanted);
        Self {
            selection: Selection::All,
            parts: parts.to_vec(),
            ..plan
        }
    }

    /// The tools that only some tests of a suite need.
    pub(super) fn extra_tools(&self, suite: Suite) -> &'static [Tool] {
        match suite {
            _ if self.selection == Selection::Quick => &[],
            Suite::Native if self.is_full => &[Tool::Prometheus, Tool::Valgrind],
            Suite::Native => &[Tool::Prometheus],
            Suite::Consumers => &[Tool::Browser, Tool::Postgres],
            Suite::TagServer if self.selection != Selection::Ci => &[Tool::Proxies],
            Suite::Engines => &[Tool::Firefox, Tool::WebKit],
            _ => &[],
        }
    }

    /// Whether a missing tool fails the run. Otherwise the tests that need it are skipped.
    pub(super) fn insists_on(&self, tool: Tool) -> bool {
        self.selection == Selection::ReleaseCheck
            || ((self.is_full || self.selection == Selection::Ci) && tool.is_obtainable())
    }

    /// The suites in order, with the builds for those that can run.
    pub(super) fn steps(&self, can_run: impl Fn(Suite) -> bool) -> Vec<Suite> {
        let mut steps = self.suites.clone();
        let runnable = self.suites.iter().filter(|suite| can_run(**suite));
        steps.extend(runnable.flat_map(|suite| suite.after()));
        steps.sort();
        steps.dedup();
        steps
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn steps_of(plans: [Plan; 2]) -> Vec<Suite> {
        let mut steps = plans.map(|plan| plan.steps(|_| true)).concat();
        steps.sort();
        steps.dedup();
        steps
    }

    #[test]
    fn ci_runs_all_but_four_suites_of_the_full_tier() {
        let mut full = Plan::full().suites;
        let left_out = [Suite::Doc, Suite::Compat, Suite::WasmChrome, Suite::Engines];
        full.retain(|suite| !left_out.contains(suite));
        assert_eq!(steps_of([Plan::quick(), Plan::ci()]), full);
    }

    #[test]
    fn the_quick_tier_needs_no_tool() {
        let plan = Plan::quick();
        let tools = |suite: Suite| [suite.tools(plan.profile), plan.extra_tools(suite)].concat();
        assert_eq!(plan.steps(|_| true).into_iter().flat_map(tools).count(), 0);
    }

    #[test]
    fn the_parts_together_have_every_suite_but_those_of_the_whole_project() {
        let mut full = Plan::full().suites;
        full.retain(|suite| ![Suite::Check, Suite::Manual].contains(suite));
        let plan = Plan::of_parts(Part::value_variants(), true);
        assert_eq!(plan.steps(|_| true), full);
    }

    #[test]
    fn the_release_check_runs_every_suite() {
        assert_eq!(
            steps_of([Plan::full(), Plan::release_check()]),
            Suite::value_variants()
        );
    }

    #[test]
    fn a_suite_brings_the_build_it_tests() {
        let plan = Plan {
            suites: vec![Suite::E2e],
            ..Plan::quick()
        };
        assert_eq!(plan.steps(|_| true), [Suite::Page, Suite::E2e]);
        assert_eq!(plan.steps(|suite| suite != Suite::E2e), [Suite::E2e]);
    }
}
