//! Checks the licences and sources of all Rust dependencies against `deny.toml`, and that each has a notice.

use super::context::{Context, Ran, before_counting};
use crate::counts::Counts;
use crate::{notices, process};

pub(super) fn run(context: &Context) -> Ran {
    let mut deny = context.command("cargo-deny");
    deny.args(["--locked", "--workspace", "check", "licenses", "sources"]);
    process::run(&mut deny).map_err(before_counting)?;
    notices::write(context.workspace, context.tools).map_err(before_counting)?;
    Ok(Counts::one(true))
}
