//! The checks that need no test, cheapest first. A failing check does not stop the others.

use crate::error::Error;
use crate::lints::Crates;
use crate::process;
use crate::report::Report;
use crate::tidy;
use crate::tools::{Tool, Toolbox};
use crate::workspace::Workspace;
use crate::{api, cargo, documentation};

/// Which checks to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scope {
    /// Without the optional features in `no_std`, and without the documentation of programs and pages.
    Ci,
    All,
}

/// Runs the checks.
pub(crate) fn run(workspace: &Workspace) -> Result<(), Error> {
    let mut report = Report::default();
    run_checks(workspace, Scope::All, &mut report);
    report.finish_checks()
}

/// Runs the checks as part of a longer report.
pub(crate) fn run_checks(workspace: &Workspace, scope: Scope, report: &mut Report) {
    let targets = [Tool::WasmTarget, Tool::BareTarget, Tool::Node];
    let tools = Toolbox::prepare(workspace, &targets);
    report.check("format", || {
        process::run(cargo::command(workspace).args(["fmt", "--all", "--check"]))
    });
    report.check("tidy", || tidy::run(workspace));
    report.check("no-std", || {
        tools.require(&[Tool::BareTarget])?;
        kernel_without_std(workspace, "")?;
        match scope {
            Scope::Ci => Ok(()),
            Scope::All => kernel_without_std(workspace, "serde,hmac"),
        }
    });
    report.check("lints", || Crates::Native.lint(workspace));
    report.check("lints-wasm", || {
        tools.require(&[Tool::WasmTarget])?;
        Crates::Wasm.lint(workspace)
    });
    report.check("lints-scripts", || {
        tools.require(&[Tool::Node])?;
        lint_scripts(workspace, &tools)
    });
    let lints_passed = !report.has_failed("lints") && !report.has_failed("lints-wasm");
    report.check("documentation", || match scope {
        Scope::Ci => documentation::libraries(workspace, lints_passed),
        Scope::All => documentation::all(workspace, lints_passed),
    });
    // The listings are read from the documentation.
    if !report.has_failed("documentation") {
        report.check("api", || api::check_crates(workspace));
    }
}

/// The kernel for a target that has no `std`.
fn kernel_without_std(workspace: &Workspace, features: &str) -> Result<(), Error> {
    let check = [
        "check",
        "--package",
        "quorate",
        "--lib",
        "--target",
        "x86_64-unknown-none",
    ];
    process::run(
        cargo::command(workspace)
            .args(check)
            .args(["--features", features]),
    )
}

/// The scripts of the npm package, the site, its tests, the benchmarks and the readers. The package's build checks
/// its types.
fn lint_scripts(workspace: &Workspace, tools: &Toolbox) -> Result<(), Error> {
    let directory = workspace.path("npm");
    tools.install_locked(&directory)?;
    process::run(
        tools
            .command("node")
            .args(["npm/node_modules/eslint/bin/eslint.js", "--max-warnings=0"])
            .args([
                "--config=npm/eslint.config.js",
                "--ignore-pattern=bench/target",
            ])
            .args([
                "npm",
                "bench",
                "web",
                "products",
                "xtask/manual",
                "xtask/readers",
            ])
            .current_dir(workspace.root()),
    )
}
