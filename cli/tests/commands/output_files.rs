//! Output files that are a stream of the program, or that cannot be written.

use std::fs;
use std::process::Command;

use crate::common::folder;

/// Runs a shell command in a new folder, where `sweep FILE` writes a CSV file of more than a kilobyte. Returns the
/// folder, and whether the command has succeeded.
fn shell(name: &str, script: &str) -> (String, bool) {
    let folder = folder(name);
    fs::create_dir(&folder).unwrap();
    let sweep = r#"sweep() { "$0" run failover --seeds 60 --csv "$1"; }"#;
    let output = Command::new("sh")
        .args([
            "-c",
            &format!("{sweep}; {script}"),
            env!("CARGO_BIN_EXE_quorate"),
        ])
        .current_dir(&folder)
        .output();
    (folder, output.unwrap().status.success())
}

#[test]
fn a_redirected_stream_keeps_what_is_written_before_and_after() {
    for (name, script) in [
        (
            "appended",
            "echo before > log; { sweep /dev/stdout && echo after; } >> log",
        ),
        (
            "continued",
            "{ echo before; sweep /dev/stdout && echo after; } > log",
        ),
        (
            "errors",
            "{ echo before >&2; sweep /dev/stderr && echo after >&2; } 2> log",
        ),
        (
            "third",
            "echo before > log; { sweep /dev/fd/3 && echo after >&3; } 3>> log",
        ),
    ] {
        let (folder, has_succeeded) = shell(&format!("stream-{name}"), script);
        let log = fs::read_to_string(format!("{folder}/log")).unwrap();
        let is_whole =
            log.starts_with("before\n") && log.ends_with("\nafter\n") && log.contains("seed,");
        assert!(has_succeeded && is_whole, "{name}: {log}");
    }
}

#[test]
fn a_failed_write_leaves_the_old_file_and_no_part_of_the_new_one() {
    let script =
        "echo old > runs.csv; trap '' XFSZ; ulimit -f 1; sweep runs.csv 2>&1 | grep 'too large'";
    let (folder, is_refused) = shell("too-long-csv", script);
    assert!(is_refused);
    assert_eq!(fs::read_dir(&folder).unwrap().count(), 1);
    assert_eq!(
        fs::read_to_string(format!("{folder}/runs.csv")).unwrap(),
        "old\n"
    );
}
