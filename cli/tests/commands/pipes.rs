//! `quorate … | head`: a reader that has enough closes the pipe, and no command has anything to say to that.

use std::io::{Write as _, pipe};
use std::process::{Command, Stdio};
use std::sync::LazyLock;

use crate::common::{FLASH_DAY, file, folder, quorate, quorate_with};

const OBSERVED: &str = "{\"at_micros\": 0, \"nodes\": [{\"node\": 1, \"state\": \"ready\", \"cpu\": {\"fresh\": 900}}]}\n";
const MANIFEST: &str = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nspec:\n  \
     scaleTargetRef: {kind: Deployment, name: web}\n  minReplicas: 2\n  maxReplicas: 9\n";
const HISTORY: &str = "{\"client\":1,\"type\":\"invoke\",\"op\":\"read\",\"key\":\"x\"}\n";
const EVENT: &str = r#"{"event":"started","source":"raft","at_micros":1,"node":1,"term":0,"members":[1],"message":"Up."}"#;
const DOCUMENT: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../core/tests/stored/19167e3/trip.document"
);

/// Two tests share its files.
static SUBCOMMANDS: LazyLock<Vec<(Vec<String>, String)>> = LazyLock::new(every_subcommand);

/// A command line of every subcommand, and what it reads.
fn every_subcommand() -> Vec<(Vec<String>, String)> {
    let manifest = file("pipe.yaml", MANIFEST);
    let history = file("pipe.jsonl", HISTORY);
    let short = file("pipe.csv", "time,count\n2025-06-16,60\n2025-06-17,90\n");
    let campaign = folder("pipe-campaign");
    quorate(&["fuzz", "--seeds", "0..1", "--out", &campaign]);
    let lines = [
        ("run leader-cut-off --until 5s", ""),
        ("run leader-cut-off --until 5s --json", ""),
        ("fuzz --seeds 0..1", ""),
        ("fuzz-merge CAMPAIGN", ""),
        ("shrink leader-cut-off", ""),
        ("mutants --mutant commit_needs_quorum", ""),
        ("scenarios", ""),
        ("advise SHORT", ""),
        ("scale TRACE --policy hpa", ""),
        ("decide --policy hpa", OBSERVED),
        ("export --policy hpa --to ec2", ""),
        ("import MANIFEST", ""),
        ("lincheck HISTORY", ""),
        ("inspect DOCUMENT", ""),
        ("explain -", EVENT),
        ("help", ""),
        ("--version", ""),
    ];
    let words = |line: &str| {
        let word = |word: &str| match word {
            "TRACE" => FLASH_DAY.to_owned(),
            "SHORT" => short.clone(),
            "MANIFEST" => manifest.clone(),
            "HISTORY" => history.clone(),
            "DOCUMENT" => DOCUMENT.to_owned(),
            "CAMPAIGN" => campaign.clone(),
            other => other.to_owned(),
        };
        line.split(' ').map(word).collect()
    };
    lines
        .map(|(line, input)| (words(line), input.to_owned()))
        .into()
}

/// The exit code and, if that is read, what is on standard error, if the output is not read.
fn unread(arguments: &[String], input: &str, also_errors: bool) -> (Option<i32>, String) {
    let closed = || {
        let (reader, writer) = pipe().unwrap();
        drop(reader);
        Stdio::from(writer)
    };
    let mut child = Command::new(env!("CARGO_BIN_EXE_quorate"))
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(closed())
        .stderr(if also_errors {
            closed()
        } else {
            Stdio::piped()
        })
        .spawn()
        .unwrap();
    let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    let output = child.wait_with_output().unwrap();
    (
        output.status.code(),
        String::from_utf8(output.stderr).unwrap(),
    )
}

#[test]
fn every_subcommand_ends_quietly_when_the_pipe_is_closed() {
    for (arguments, input) in SUBCOMMANDS.clone() {
        let words: Vec<&str> = arguments.iter().map(String::as_str).collect();
        let read = quorate_with(&words, &input);
        let expected = (read.code, read.stderr);
        assert_eq!(unread(&arguments, &input, false), expected, "{words:?}");
        let (code, _) = unread(&arguments, &input, true);
        assert_eq!(code, read.code, "{words:?} 2>&1");
    }
}

/// A new subcommand has a row above.
#[test]
fn no_subcommand_is_left_out() {
    let help = quorate(&["help"]).stdout;
    let (_, commands) = help.split_once("Commands:\n").unwrap();
    let (commands, _) = commands.split_once("\n\n").unwrap();
    let tried = &*SUBCOMMANDS;
    for line in commands.lines() {
        let name = line.split_whitespace().next().unwrap();
        assert!(tried.iter().any(|(words, _)| words[0] == name), "{name}");
    }
}

/// What was decided is remembered, whether it is read or not.
#[test]
fn a_decision_that_is_not_read_is_remembered() {
    let state = file("pipe-state.json", "");
    std::fs::remove_file(&state).unwrap();
    let words = ["decide", "--policy", "hpa", "--state", &state].map(str::to_owned);
    assert_eq!(unread(&words, OBSERVED, false), (Some(0), String::new()));
    let remembered = std::fs::read_to_string(&state).unwrap();
    assert!(remembered.starts_with('{'), "{remembered}");
}
