//! Runs the tests of `quorate-node` with TLS, and upgrades a Raft group and a tag cluster from the last release.

use super::context::{Context, Ran, before_counting};
use crate::counts::Counts;
use crate::process;

/// The commit of version 0.9.0.
const RELEASE: &str = "40450d59";

/// The test program of a release also serves as its node process.
const SCRIPT: &str = r#"set -e
mkdir -p "$RELEASED"
git archive "$COMMIT" | tar -x -C "$RELEASED"
QUORATE_RELEASED_NODE=$(cd "$RELEASED" &&
    cargo test --locked --target-dir=target --package=quorate-node --test=node --no-run --message-format=json |
    sed -n 's/.*"executable":"\([^"]*\)".*/\1/p')
test -x "$QUORATE_RELEASED_NODE"
export QUORATE_RELEASED_NODE
cargo test --locked --package=quorate-node --features=tls --test=node
build_tags() {
    cargo build --locked --package=quorate-tags --message-format=json-render-diagnostics "$@" |
        sed -n 's/.*"executable":"\([^"]*\)".*/\1/p'
}
QUORATE_RELEASED_TAGS=$(cd "$RELEASED" && build_tags --target-dir=target)
QUORATE_CURRENT_TAGS=$(build_tags)
test -x "$QUORATE_RELEASED_TAGS"
test -x "$QUORATE_CURRENT_TAGS"
export QUORATE_RELEASED_TAGS QUORATE_CURRENT_TAGS
node --test --test-timeout=600000 npm/consumers/tags/upgrade.js"#;

pub(super) fn run(context: &Context) -> Ran {
    let directory = context.workspace.target().join("released-node");
    let mut shell = context.in_background("sh");
    shell
        .args(["-c", SCRIPT])
        .current_dir(context.workspace.root())
        .env("COMMIT", RELEASE)
        .env("RELEASED", directory.join(RELEASE));
    process::run(&mut shell).map_err(before_counting)?;
    Ok(Counts::one(true))
}
