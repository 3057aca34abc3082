//! Checks the licences and sources of all Rust dependencies against `deny.toml`.

use super::context::{Context, Ran, before_counting};
use crate::counts::Counts;
use crate::process;

pub(super) fn run(context: &Context) -> Ran {
    let mut deny = context.command("cargo-deny");
    deny.args(["--locked", "--workspace", "check", "licenses", "sources"]);
    process::run(&mut deny).map_err(before_counting)?;
    Ok(Counts::one(true))
}
