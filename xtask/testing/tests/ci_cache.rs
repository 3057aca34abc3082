//! `.ci/cached` saves work, and never changes a verdict.
#![cfg(target_os = "linux")]
#![allow(
    clippy::unwrap_used,
    reason = "a test that cannot be set up has failed"
)]

use std::process::Command;
use std::{env, fs};

/// Creates the checkouts `one` and `two` of a small crate, builds `one`, and enters `two`.
const SET_UP: &str = r#"
    cached() { bash "$SCRIPT" "$@"; }
    fails() { ! "$@"; }
    is_built() { cached cargo check --offline --message-format=json | grep '"fresh":true'; }
    # Kills the script itself, after a command in the copy.
    interrupt() { fails bash -c 'export KILLED=$$; exec bash "$SCRIPT" sh -c "$0; kill -KILL \$KILLED"' "$1"; }
    mkdir -p one/src shared/compat/programs
    cd one
    git init --quiet
    printf '[package]\nname = "small"\nedition = "2024"\n[workspace]\n' >Cargo.toml
    printf '/target\n/dist\n' >.gitignore
    echo 'mod part;' >src/lib.rs
    echo '//' >src/part.rs
    git add .
    cached cargo check --offline
    cp -R . ../two
    cd ../two
"#;

fn assert_succeeds(name: &str, script: &str) {
    let folder = env::temp_dir().join(format!("quorate cache {name} {}", std::process::id()));
    fs::create_dir_all(&folder).unwrap();
    let output = Command::new("bash")
        .args(["-exc", &format!("{SET_UP}{script}")])
        .env(
            "SCRIPT",
            concat!(env!("CARGO_MANIFEST_DIR"), "/../../.ci/cached"),
        )
        .env("QUORATE_CI_CACHE", folder.join("cache"))
        .env_remove("QUORATE_CI_CACHE_MB")
        // A git hook sets these for the real repository.
        .env_remove("GIT_DIR")
        .env_remove("GIT_INDEX_FILE")
        .current_dir(&folder)
        .output()
        .unwrap();
    fs::remove_dir_all(&folder).unwrap();
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
}

#[test]
fn another_clone_reuses_the_build() {
    assert_succeeds("reuse", "is_built");
}

#[test]
fn a_changed_file_with_an_older_date_is_compiled() {
    assert_succeeds(
        "stale",
        r#"echo 'compile_error!("was compiled");' >src/part.rs
        touch -d 2001-01-01 src/part.rs
        fails cached cargo check --offline 2>../log
        grep 'was compiled' ../log"#,
    );
}

#[test]
fn the_copy_has_exactly_the_files_of_the_checkout() {
    assert_succeeds(
        "files",
        "cached sh -c 'touch dist stray && echo changed >src/lib.rs'
        mv src/part.rs src/untracked.rs
        cached diff -r --exclude=.git --exclude=target . \"$PWD\"
        cached test -d target -a -d ../shared/compat",
    );
}

#[test]
fn a_build_that_is_too_large_or_in_doubt_is_dropped() {
    for cause in [
        "QUORATE_CI_CACHE_MB=0 cached true",
        "touch -d tomorrow ../cache/quorate-ci/toolchain",
        "echo another >../cache/quorate-ci/toolchain",
    ] {
        assert_succeeds(
            "dropped",
            &format!("cached test -d target; {cause}; cached test ! -d target"),
        );
    }
}

#[test]
fn changed_compat_programs_or_an_interruption_drop_only_the_build_of_compat() {
    for cause in [
        "touch -d 2001-01-01 ../shared/compat/programs/new.rs",
        "interrupt 'touch .git/index.lock'",
        "fails cached sh -c 'kill $$'",
    ] {
        assert_succeeds(
            "compat",
            &format!(
                "cached mkdir target/compat; cached test -d target/compat; {cause}
                cached test -d target -a ! -d target/compat; is_built"
            ),
        );
    }
}

#[test]
fn what_an_interrupted_run_wrote_is_dropped_only_after_a_reboot() {
    assert_succeeds(
        "reboot",
        "interrupt 'touch target/whole'
        cached test -e target/whole
        interrupt 'touch -d tomorrow target/truncated'
        echo 'another boot' >../cache/quorate-ci/running
        cached test -e target/whole -a ! -e target/truncated
        is_built",
    );
}

#[test]
fn without_a_usable_cache_the_command_runs_in_place() {
    assert_succeeds(
        "unusable",
        r#"flock ../cache/quorate-ci/lock bash "$SCRIPT" touch locked
        QUORATE_CI_CACHE=Cargo.toml cached touch unwritable
        ls locked unwritable"#,
    );
}
