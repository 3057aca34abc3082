//! Every test, in one command: native, in Node, in a browser, from the packed npm package, end to
//! end on the page. A failing suite does not hide the ones after it.

mod beyond_ci;
mod compat;
mod context;
mod install;
mod javascript;
mod licences;
mod node_upgrade;
mod part;
mod plan;
mod rust;
mod suite;

use std::thread;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, ValueEnum as _};

use crate::cargo::Profile;
use crate::counts::Counts;
use crate::error::Error;
use crate::report::Report;
use crate::tools::{Tool, Toolbox};
use crate::workspace::Workspace;
use crate::{api, bench, check, pack, page, process, schema, size};
use context::{Context, Ran, before_counting, counted};
use part::Part;
use plan::{Plan, Selection};
use suite::{Lane, Suite};

/// Which tests to run.
#[derive(Debug, Default, Args)]
pub(crate) struct Options {
    /// Every test of these parts or suites, after the builds they need [default: the kernel and the simulator]
    #[arg(value_name = "PART_OR_SUITE", value_parser = Subject::parser())]
    subjects: Vec<Subject>,
    /// Leave out these suites
    #[arg(long, value_enum, num_args = 1.., value_name = "SUITES")]
    #[arg(hide_possible_values = true)]
    except: Vec<Suite>,
    /// Test release builds of the page and the npm package; the suites `size` and `install` imply this
    #[arg(long)]
    release: bool,
    /// Run every test with all its seeds and cases
    #[arg(long)]
    full: bool,
    /// Only one native crate, followed by any arguments of `cargo test`, as in `-p quorate-raft election`
    #[arg(short, long, num_args = 1.., allow_hyphen_values = true, value_name = "CRATE")]
    #[arg(conflicts_with_all = ["subjects", "except", "release"])]
    package: Vec<String>,
}

impl Options {
    fn plan(&self) -> Plan {
        let (mut parts, mut suites) = (Vec::new(), Vec::new());
        for subject in &self.subjects {
            match *subject {
                Subject::Part(part) => parts.push(part),
                Subject::Suite(suite) => suites.push(suite),
            }
        }
        let mut plan = if self.full {
            Plan::full()
        } else {
            Plan::quick()
        };
        if !parts.is_empty() {
            plan = Plan::of_parts(&parts, self.full);
            plan.suites.extend(&suites);
        } else if !suites.is_empty() {
            plan.suites.clone_from(&suites);
            plan.selection = Selection::All;
        }
        plan.suites.retain(|suite| !self.except.contains(suite));
        let needs_release = |suite: &Suite| matches!(suite, Suite::Size | Suite::Install);
        plan.profile = Profile::release_if(self.release || suites.iter().any(needs_release));
        plan
    }
}

/// A name on the command line.
#[derive(Clone, Copy, Debug)]
enum Subject {
    Part(Part),
    Suite(Suite),
}

impl Subject {
    fn parser() -> impl TypedValueParser<Value = Self> {
        let parts = Part::value_variants()
            .iter()
            .filter_map(Part::to_possible_value);
        let suites = Suite::value_variants()
            .iter()
            .filter_map(Suite::to_possible_value);
        PossibleValuesParser::new(parts.chain(suites)).try_map(|name| {
            let part = Part::from_str(&name, false).map(Self::Part);
            part.or_else(|_| Suite::from_str(&name, false).map(Self::Suite))
        })
    }
}

/// Which part of CI to run.
#[derive(Debug, Args)]
pub(crate) struct CiOptions {
    /// Leave out `cargo xtask test`, which has just run, and use its builds
    #[arg(long)]
    after_test: bool,
}

/// Which part of the release check to run.
#[derive(Debug, Args)]
pub(crate) struct ReleaseOptions {
    /// Leave out `cargo xtask test --full`, which has already passed on this commit
    #[arg(long)]
    after_full: bool,
}

/// Runs the tests and prints the counts.
pub(crate) fn run(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    match options.package.split_first() {
        Some((package, arguments)) => rust::one_crate(workspace, package, arguments, options.full),
        None => run_plan(workspace, &options.plan()).finish(),
    }
}

/// Runs the quick tier, and then the checks beside the tests that CI adds.
pub(crate) fn ci(workspace: &Workspace, options: &CiOptions) -> Result<(), Error> {
    let mut report = Report::default();
    if !options.after_test {
        report = run_plan(workspace, &Plan::quick());
    }
    report.append(run_plan(workspace, &Plan::ci()));
    report.finish()
}

/// Runs the full tier, and then the tests of the release builds.
pub(crate) fn release_check(workspace: &Workspace, options: &ReleaseOptions) -> Result<(), Error> {
    require_suites(|suite| suite.is_present(workspace))?;
    let mut report = Report::default();
    if !options.after_full {
        report = run_plan(workspace, &Plan::full());
    }
    report.append(run_plan(workspace, &Plan::release_check()));
    report.finish()
}

/// Fails if a suite that every clone has is absent, because the release would go out without it.
fn require_suites(is_present: impl Fn(Suite) -> bool) -> Result<(), Error> {
    let absent: Vec<&str> = Suite::value_variants()
        .iter()
        .filter(|suite| suite.is_in_every_clone() && !is_present(**suite))
        .map(|suite| suite.name())
        .collect();
    if absent.is_empty() {
        return Ok(());
    }
    Err(Error::Other(format!(
        "this checkout lacks the files of these suites: {}; run `release-check` in a complete git clone",
        absent.join(", ")
    )))
}

fn run_plan(workspace: &Workspace, plan: &Plan) -> Report {
    let profile = plan.profile;
    let is_present = |suite: Suite| suite.is_present(workspace);
    let tools_of = |suites: &[Suite]| -> Vec<Tool> {
        let present = suites.iter().filter(|suite| is_present(**suite));
        present
            .flat_map(|&suite| [suite.tools(profile), plan.extra_tools(suite)].concat())
            .collect()
    };
    // Nothing is built for minutes for a suite that cannot run: neither the page, nor trunk.
    let mut tools = Toolbox::prepare(workspace, &tools_of(&plan.suites));
    let suites =
        &plan.steps(|suite| is_present(suite) && tools.require(suite.tools(profile)).is_ok());
    tools.extend(workspace, &tools_of(suites));
    let tools = &tools;
    let mut report = Report::default();
    let mut insisted = tools_of(suites);
    insisted.retain(|&tool| tools.first_missing(&[tool]).is_some() && plan.insists_on(tool));
    if !insisted.is_empty() {
        report.check("tools", || tools.require(&insisted));
    }
    let context = &Context {
        workspace,
        tools,
        profile,
        selection: plan.selection,
        parts: &plan.parts,
        is_full: plan.is_full,
        has_several_lanes: suites
            .array_windows()
            .any(|[one, next]| one.lane() != next.lane()),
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
    context.run_lane(Lane::Last, suites, &mut report);
    report
}

impl Context<'_> {
    fn run_lane(&self, lane: Lane, suites: &[Suite], report: &mut Report) {
        for &suite in suites.iter().filter(|suite| suite.lane() == lane) {
            process::label_output(self.has_several_lanes.then(|| suite.name()));
            self.run(suite, report);
        }
    }

    fn run(&self, suite: Suite, report: &mut Report) {
        let mut optional = suite.tools(self.profile).to_vec();
        optional.retain(|tool| tool.is_optional());
        let absent =
            (!suite.is_present(self.workspace)).then_some("its files are not in this checkout");
        if let Some(reason) = absent.or(self.tools.first_missing(&optional)) {
            return report.suite(suite.name(), || Ok(Counts::skipped("all tests", reason)));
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
            Suite::Check if self.selection == Selection::Ci => {
                check::run_checks(self.workspace, check::Scope::Ci, report);
            }
            Suite::Check => check::run_checks(self.workspace, check::Scope::All, report),
            Suite::Package => report.check(suite.name(), || {
                pack::pack(self.workspace, self.tools, self.profile).map(drop)
            }),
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
            Suite::Seeds => rust::seeds(self),
            Suite::Doc => rust::documentation(self),
            Suite::Schema => counted(&mut schema::test(self.workspace)),
            Suite::Licences => licences::run(self),
            Suite::Exports => api::check_package(self.workspace, self.tools, self.profile)
                .map(|()| Counts::one(true))
                .map_err(before_counting),
            Suite::WasmNode => rust::wasm_in_node(self),
            Suite::WasmChrome => rust::wasm_in_chrome(self),
            Suite::WasmPack => rust::wasm_pack(self),
            Suite::Consumers => javascript::run_selected_consumers(self),
            Suite::Bundlers => {
                javascript::run_consumers(self, &[self.workspace.path(javascript::BUNDLERS)])
            }
            Suite::Platforms => {
                javascript::run_consumers(self, &[self.workspace.path(javascript::PLATFORMS)])
            }
            Suite::TagServer => javascript::run_with_native_build(self, javascript::TAGS),
            Suite::RustClient => javascript::run_with_native_build(self, javascript::RUST_CLIENT),
            Suite::Engines => javascript::other_engines(self),
            Suite::NodeUpgrade => node_upgrade::run(self),
            Suite::Install => install::run(self),
            Suite::Compat => compat::run(self),
            Suite::Manual => javascript::run_with_native_build(self, javascript::MANUAL),
            Suite::E2e => javascript::end_to_end(self),
            Suite::Size => size::measure(self.workspace).map_err(before_counting),
            Suite::Instructions => bench::compare(self.workspace).map_err(before_counting),
            Suite::Fuzz => rust::fuzz(self).map_err(before_counting),
            Suite::Check | Suite::Package | Suite::Page => Ok(Counts::default()),
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::ValueEnum as _;

    use super::{Lane, Options, Part, Plan, Profile, Selection, Subject, Suite, require_suites};

    fn named(suites: &[Suite]) -> Options {
        Options {
            subjects: suites.iter().copied().map(Subject::Suite).collect(),
            ..Options::default()
        }
    }

    #[test]
    fn a_part_brings_its_own_suites_and_others_can_be_added_or_left_out() {
        let options = Options {
            subjects: vec![Subject::Part(Part::Tags), Subject::Suite(Suite::Check)],
            except: vec![Suite::Seeds],
            ..Options::default()
        };
        let plan = options.plan();
        assert_eq!(plan.suites, [Suite::Native, Suite::TagServer, Suite::Check]);
        assert_eq!(
            (plan.parts, plan.selection),
            (vec![Part::Tags], Selection::All)
        );
    }

    #[test]
    fn a_named_suite_and_the_full_tier_are_not_sampled() {
        assert_eq!(named(&[Suite::E2e]).plan().selection, Selection::All);
        assert_eq!(Plan::full().selection, Selection::All);
        assert_eq!(Options::default().plan().selection, Selection::Quick);
    }

    #[test]
    fn a_release_needs_every_suite_that_a_clone_has() {
        require_suites(|suite| suite != Suite::Compat).unwrap();
        let error = require_suites(|suite| suite != Suite::Install).unwrap_err();
        assert!(error.to_string().contains(": install;"), "{error}");
    }

    #[test]
    fn sizes_are_measured_on_release_builds() {
        assert_eq!(named(&[Suite::Size]).plan().profile, Profile::Release);
        assert_eq!(Options::default().plan().profile, Profile::Development);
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
