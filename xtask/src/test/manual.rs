//! The suite that runs the code samples in the Markdown files. The runner is in `npm/consumers/manual`.

use std::fs;

use super::context::{Context, Ran, before_counting};
use super::{javascript, rust};
use crate::error::Error;
use crate::process;

/// Runs the samples against the packed npm package and the build of the `native` suite.
pub(super) fn run(context: &Context) -> Ran {
    describe_native_build(context).map_err(before_counting)?;
    javascript::run_consumers(context, &[context.workspace.path(javascript::MANUAL)])
}

/// Writes Cargo's JSON messages, which tell the runner where the libraries and the command line are.
fn describe_native_build(context: &Context) -> Result<(), Error> {
    let mut cargo = rust::native_tests(context);
    cargo.args(["--no-run", "--message-format=json-render-diagnostics"]);
    let file = context.workspace.target().join(javascript::NATIVE_BUILD);
    fs::write(&file, process::capture(&mut cargo)?).map_err(Error::file(&file))
}
