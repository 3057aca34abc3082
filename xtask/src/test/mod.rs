//! Every test, in one command: native, in Node, in a browser, from the packed npm package, end to
//! end on the page. A failing suite does not hide the ones after it.

mod compat;
mod context;
mod install;
mod javascript;
mod manual;
mod rust;
mod suite;

use std::thread;

use clap::{Args, ValueEnum};

use crate::cargo::Profile;
use crate::counts::Counts;
use crate::error::Error;
use crate::report::Report;
use crate::tools::{Tool, Toolbox};
use crate::workspace::Workspace;
use crate::{bench, pack, page, process, schema, size, times};
use context::{Context, Ran, before_counting, counted};
use suite::{Lane, Suite};

/// Which tests to run.
#[derive(Debug, Default, Args)]
pub(crate) struct Options {
    /// Only these suites, and the builds they need [default: all that are not release only]
    #[arg(value_enum)]
    suites: Vec<Suite>,
    /// The default suites without these
    #[arg(long, value_enum, num_args = 1.., value_name = "SUITES", conflicts_with = "suites")]
    except: Vec<Suite>,
    /// Test release builds of the page and the npm package; the suites `size` and `install` imply this
    #[arg(long)]
    release: bool,
    #[arg(skip)]
    is_release_check: bool,
}

impl Options {
    /// The options of `cargo xtask release-check`.
    pub(crate) fn release_check() -> Self {
        Self {
            suites: Suite::RELEASE_CHECK.to_vec(),
            except: Vec::new(),
            release: true,
            is_release_check: true,
        }
    }

    fn wanted(&self) -> Vec<Suite> {
        let mut all = Suite::value_variants().to_vec();
        if self.suites.is_empty() {
            all.retain(|suite| !suite.is_release_only() && !self.except.contains(suite));
        } else {
            all.retain(|suite| self.suites.contains(suite));
        }
        all
    }

    fn profile(&self) -> Profile {
        let needs_release = |suite: &Suite| matches!(suite, Suite::Size | Suite::Install);
        Profile::release_if(self.release || self.suites.iter().any(needs_release))
    }
}

/// Runs the tests and prints the counts.
pub(crate) fn run(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    let mut report = Report::default();
    run_suites(workspace, options, &mut report);
    report.finish()
}

/// Runs the tests as the last part of a longer report.
pub(crate) fn run_suites(workspace: &Workspace, options: &Options, report: &mut Report) {
    let profile = options.profile();
    let is_present = |suite: Suite| suite.is_present(workspace);
    let needed: Vec<Tool> = selected(&options.wanted(), is_present)
        .iter()
        .flat_map(|suite| suite.tools(profile))
        .copied()
        .collect();
    let tools = &Toolbox::prepare(workspace, &needed);
    // Nothing is built for minutes for a suite that cannot run.
    let can_run = |suite: Suite| is_present(suite) && tools.require(suite.tools(profile)).is_ok();
    let suites = &selected(&options.wanted(), can_run);
    let context = &Context {
        workspace,
        tools,
        profile,
        is_release_check: options.is_release_check,
        has_several_lanes: suites.windows(2).any(|two| two[0].lane() != two[1].lane()),
    };
    thread::scope(|scope| {
        let lanes = [Lane::Native, Lane::Package, Lane::Page].map(|lane| {
            scope.spawn(move || {
                let mut report = Report::default();
                context.run_lane(lane, suites, &mut report);
                report
            })
        });
        for lane in lanes {
            report.append(lane.join().expect("no suite panics"));
        }
    });
    context.run_lane(Lane::Last, suites, report);
}

/// The wanted suites and the builds they need, in order.
fn selected(chosen: &[Suite], is_present: impl Fn(Suite) -> bool) -> Vec<Suite> {
    let all = Suite::value_variants();
    let is_needed = |build: &Suite| {
        chosen
            .iter()
            .any(|suite| is_present(*suite) && suite.after().contains(build))
    };
    all.iter()
        .copied()
        .filter(|suite| chosen.contains(suite) || is_needed(suite))
        .collect()
}

impl Context<'_> {
    fn run_lane(&self, lane: Lane, suites: &[Suite], report: &mut Report) {
        for &suite in suites.iter().filter(|suite| suite.lane() == lane) {
            process::label_output(self.has_several_lanes.then(|| suite.name()));
            self.run(suite, report);
        }
    }

    fn run(&self, suite: Suite, report: &mut Report) {
        if !suite.is_present(self.workspace) {
            return report.absent(suite.name());
        }
        if let Some(build) = suite
            .after()
            .iter()
            .find(|build| report.has_failed(build.name()))
        {
            let reason = Error::Other(format!("`{}` failed, and this tests it", build.name()));
            return report.suite(suite.name(), || Err(before_counting(reason)));
        }
        match suite {
            Suite::Package => {
                report.check(suite.name(), || {
                    pack::pack(self.workspace, self.tools, self.profile).map(drop)
                });
            }
            Suite::Page => report.check(suite.name(), || {
                page::build(self.workspace, self.tools, self.profile)
            }),
            _ => report.suite(suite.name(), || {
                self.tools
                    .require(suite.tools(self.profile))
                    .map_err(before_counting)?;
                self.tests(suite)
            }),
        }
    }

    fn tests(&self, suite: Suite) -> Ran {
        match suite {
            Suite::Native => rust::native(self),
            Suite::Doc => rust::documentation(self),
            Suite::Schema => counted(&mut schema::test(self.workspace)),
            Suite::WasmNode => rust::wasm_in_node(self),
            Suite::WasmChrome => rust::wasm_in_chrome(self),
            Suite::WasmPack => rust::wasm_pack(self),
            Suite::Consumers => {
                javascript::run_consumers(self, &javascript::consumers(self.workspace))
            }
            Suite::Bundlers => {
                javascript::run_consumers(self, &[self.workspace.path(javascript::BUNDLERS)])
            }
            Suite::RustPeer => {
                javascript::run_consumers(self, &[self.workspace.path(javascript::RUST_PEER)])
            }
            Suite::Install => install::run(self),
            Suite::Compat => compat::run(self),
            Suite::Manual => manual::run(self),
            Suite::E2e => javascript::end_to_end(self),
            Suite::Size => size::measure(self.workspace).map_err(before_counting),
            Suite::BuildTime => times::check_first_build(self.workspace).map_err(before_counting),
            Suite::Instructions => bench::compare(self.workspace).map_err(before_counting),
            Suite::Fuzz => rust::fuzz(self).map_err(before_counting),
            Suite::Package | Suite::Page => Ok(Counts::default()),
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::ValueEnum as _;

    use super::{Lane, Options, Profile, Suite, selected};

    fn named(suites: &[Suite]) -> Options {
        Options {
            suites: suites.to_vec(),
            ..Options::default()
        }
    }

    #[test]
    fn some_suites_and_all_but_these_are_the_default_suites_once() {
        let some = [Suite::Page, Suite::Doc];
        let others = Options {
            except: some.to_vec(),
            ..Options::default()
        };
        let mut both = [named(&some).wanted(), others.wanted()].concat();
        both.sort();
        assert_eq!(both, Options::default().wanted());
    }

    #[test]
    fn every_suite_runs_by_default_or_in_the_release_check() {
        let mut both = [Options::default(), Options::release_check()]
            .map(|options| options.wanted())
            .concat();
        both.sort();
        both.dedup();
        assert_eq!(both, Suite::value_variants());
    }

    #[test]
    fn sizes_are_measured_on_release_builds() {
        assert_eq!(named(&[Suite::Size]).profile(), Profile::Release);
        assert_eq!(Options::default().profile(), Profile::Development);
    }

    #[test]
    fn a_suite_brings_the_build_it_tests() {
        assert_eq!(selected(&[Suite::E2e], |_| true), [Suite::Page, Suite::E2e]);
        assert_eq!(
            selected(&[Suite::E2e], |suite| suite != Suite::E2e),
            [Suite::E2e]
        );
    }

    #[test]
    fn builds_end_before_what_tests_them_starts() {
        for suite in Suite::value_variants() {
            for build in suite.after() {
                let is_ordered = build.lane() == suite.lane() || suite.lane() == Lane::Last;
                assert!(is_ordered && build < suite, "{build:?}, {suite:?}");
            }
        }
    }
}
