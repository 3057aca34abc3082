//! What is written out of the types of a scenario: the JSON Schema, and tables in the documentation.
//!
//! The types are those of the simulator, so the simulator's test writes the files and compares them. It is
//! built apart from the other tests: the library that makes schemas changes the order of fields in JSON.

use std::process::Command;

use crate::cargo;
use crate::error::Error;
use crate::process;
use crate::workspace::Workspace;

/// Writes the files.
pub(crate) fn write(workspace: &Workspace) -> Result<(), Error> {
    process::run(test(workspace).env("QUORATE_WRITE", "1"))
}

/// The tests that fail if one of them is out of date.
pub(crate) fn test(workspace: &Workspace) -> Command {
    let mut cargo = cargo::command(workspace);
    cargo.arg("test").args([
        "--package=quorate-sim",
        "--features=schema",
        "--test=formats",
    ]);
    cargo
}
