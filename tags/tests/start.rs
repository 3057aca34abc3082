//! Options with which the server must not start. `npm/consumers/tags` tests the running server.
#![cfg(unix)]

use std::process::Command;

#[test]
fn an_unsafe_or_invalid_start_says_what_to_change_and_creates_nothing() {
    let folder = tempfile::tempdir().unwrap();
    for (arguments, advice) in [
        ("--listen [::]:99999", "--secret"),
        (
            "--peer-listen 0.0.0.0:0 --token 0123456789abcdef",
            "--secret",
        ),
        (
            "--id 1 --members 1=node.invalid:1 --secret 0123456789abcdef",
            "--token",
        ),
        ("--token short", "16"),
        ("--secret short", "16"),
        (
            "--token 0123456789abcdef --read-token 0123456789abcdef",
            "must differ",
        ),
        ("--members 1=localhost:1", "--id"),
        ("--id 2 --members 1=localhost:1", "this node, 2, is missing"),
        ("--id 1 --members 1=localhost:1,1=localhost:2", "twice"),
        (
            "--cluster a --id 1 --members 1=localhost:1,2=localhost:1",
            "two have the address",
        ),
        (
            "--id 1 --members 1=localhost:1,2=localhost:2",
            "needs --cluster",
        ),
        ("--copies 0", "--copies"),
        ("--id 1 --members 1=localhost", "host:port"),
    ] {
        let mut program = Command::new(env!("CARGO_BIN_EXE_quorate-tags"));
        // With this port, a server that gets past its checks still ends.
        program
            .env("QUORATE_TAGS_LISTEN", "localhost:99999")
            .current_dir(&folder);
        let output = program.args(arguments.split(' ')).output().unwrap();
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(
            !output.status.success() && error.contains(advice),
            "{arguments}: {error}"
        );
        assert_eq!(folder.path().read_dir().unwrap().count(), 0, "{arguments}");
    }
}
