//! Every test, in one command: native, in Node, in a browser, from the packed npm package, end to
//! end on the page. A failing suite does not hide the ones after it.

mod compat;
mod context;
mod javascript;
mod rust;
mod suite;

use clap::{Args, ValueEnum};

use crate::counts::Counts;
use crate::error::Error;
use crate::report::Report;
use crate::tools::{Tool, Toolbox};
use crate::workspace::Workspace;
use crate::{bench, pack, page, size};
use context::{Context, Ran, before_counting};
use suite::Suite;

/// Which tests to run.
#[derive(Debug, Default, Args)]
pub(crate) struct Options {
    /// Only these suites, and the builds they need [default: all]
    #[arg(value_enum)]
    suites: Vec<Suite>,
    /// All suites but these
    #[arg(long, value_enum, num_args = 1.., value_name = "SUITES", conflicts_with = "suites")]
    except: Vec<Suite>,
}

impl Options {
    fn wanted(&self) -> Vec<Suite> {
        let mut all = Suite::value_variants().to_vec();
        all.retain(|suite| self.suites.is_empty() || self.suites.contains(suite));
        all.retain(|suite| !self.except.contains(suite));
        all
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
    let is_present = |suite: Suite| suite.is_present(workspace);
    let needed: Vec<Tool> = selected(&options.wanted(), is_present)
        .iter()
        .flat_map(|suite| suite.tools())
        .copied()
        .collect();
    let context = Context {
        workspace,
        tools: &Toolbox::prepare(workspace, &needed),
    };
    // Nothing is built for minutes for a suite that cannot run.
    let can_run = |suite: Suite| is_present(suite) && context.tools.require(suite.tools()).is_ok();
    for suite in selected(&options.wanted(), can_run) {
        context.run(suite, report);
    }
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
                    pack::pack(self.workspace, self.tools).map(drop)
                });
            }
            Suite::Page => report.check(suite.name(), || page::build(self.workspace, self.tools)),
            Suite::Fuzz => report.check(suite.name(), || rust::fuzz(self)),
            _ => report.suite(suite.name(), || {
                self.tools.require(suite.tools()).map_err(before_counting)?;
                self.tests(suite)
            }),
        }
    }

    fn tests(&self, suite: Suite) -> Ran {
        match suite {
            Suite::Native => rust::native(self),
            Suite::Doc => rust::documentation(self),
            Suite::WasmNode => rust::wasm_in_node(self),
            Suite::WasmChrome => rust::wasm_in_chrome(self),
            Suite::Consumers => javascript::run_consumers(self),
            Suite::Compat => compat::run(self),
            Suite::E2e => javascript::end_to_end(self),
            Suite::Size => size::measure(self.workspace).map_err(before_counting),
            Suite::Instructions => bench::compare(self.workspace).map_err(before_counting),
            Suite::Fuzz | Suite::Package | Suite::Page => Ok(Counts::default()),
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::ValueEnum as _;

    use super::{Options, Suite, selected};

    #[test]
    fn some_suites_and_all_but_these_are_all_suites_once() {
        let some = vec![Suite::Page, Suite::Doc];
        let named = Options {
            suites: some.clone(),
            except: Vec::new(),
        };
        let others = Options {
            suites: Vec::new(),
            except: some,
        };
        let mut both = [named.wanted(), others.wanted()].concat();
        both.sort();
        assert_eq!(both, Suite::value_variants());
    }

    #[test]
    fn a_suite_brings_the_build_it_tests() {
        assert_eq!(selected(&[Suite::E2e], |_| true), [Suite::Page, Suite::E2e]);
        assert_eq!(
            selected(&[Suite::E2e], |suite| suite != Suite::E2e),
            [Suite::E2e]
        );
        assert_eq!(
            selected(&Options::default().wanted(), |_| true),
            Suite::value_variants()
        );
    }

    #[test]
    fn builds_come_before_what_tests_them() {
        let all = selected(&Options::default().wanted(), |_| true);
        for (position, suite) in all.iter().enumerate() {
            assert!(
                suite
                    .after()
                    .iter()
                    .all(|build| all[..position].contains(build))
            );
        }
    }
}
