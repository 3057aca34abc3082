//! `quorate fuzz --shard` and `quorate fuzz-merge` from outside.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

use serde_json::{Value, json};

use crate::common::folder;

/// An empty working directory.
struct Scratch(PathBuf);

impl Scratch {
    fn new(name: &str) -> Self {
        let path = folder(&format!("merge-{name}"));
        fs::create_dir(&path).unwrap();
        Self(path.into())
    }

    /// Runs a command, checks its exit code, and returns its report and its standard error.
    #[track_caller]
    fn run(&self, code: i32, line: &str) -> (Value, String) {
        let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
        command.args(line.split(' ')).arg("--json");
        let output = command.current_dir(&self.0).output().unwrap();
        let stderr = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(code), "{line}: {stderr}");
        let report = serde_json::from_slice(&output.stdout).unwrap_or_default();
        (report, stderr)
    }

    /// The part of a report that does not depend on how the seeds were divided.
    #[track_caller]
    fn result(&self, code: i32, line: &str) -> Value {
        let (mut report, _) = self.run(code, line);
        for field in ["ran", "wall_s", "missing"] {
            report.as_object_mut().unwrap().remove(field);
        }
        report
    }

    #[track_caller]
    fn refuses(&self, folders: &str, expected: &str) {
        let (_, error) = self.run(2, &format!("fuzz-merge {folders} --out refused"));
        assert!(error.contains(expected), "{error}");
        assert!(!self.0.join("refused").exists());
    }

    fn files(&self, folder: &str) -> BTreeMap<String, String> {
        let read = |entry: fs::DirEntry| {
            let name = entry.file_name().into_string().unwrap();
            (name, fs::read_to_string(entry.path()).unwrap())
        };
        let entries = fs::read_dir(self.0.join(folder)).unwrap();
        entries.map(Result::unwrap).map(read).collect()
    }

    fn edit(&self, file: &str, change: impl FnOnce(&str) -> String) {
        let path = self.0.join(file);
        fs::write(&path, change(&fs::read_to_string(&path).unwrap())).unwrap();
    }
}

#[test]
fn overlapping_and_repeated_folders_equal_one_run() {
    let dir = Scratch::new("overlap");
    let fuzz = "fuzz --seeds 0..6 --outside --jobs 1";
    let whole = dir.result(0, &format!("{fuzz} --out whole"));
    assert_ne!(whole["lost"], 0);
    assert_ne!(whole["coverage"]["reached"], json!({}));
    for (shard, out, seeds) in [
        ("1/2", "a", 3),
        ("2/3", "b", 2),
        ("3/3", "c", 2),
        ("7/7", "d", 0),
    ] {
        let (report, _) = dir.run(0, &format!("{fuzz} --shard {shard} --out {out}"));
        assert_eq!(report["ran"], seeds);
    }
    assert_eq!(dir.result(0, "fuzz-merge d c b a b --out all"), whole);
    assert_eq!(dir.result(0, "fuzz-merge a all --out all"), whole);
    assert_eq!(dir.files("all"), dir.files("whole"));
    assert_eq!(dir.run(0, &format!("{fuzz} --out all")).0["ran"], 0);
}

#[cfg(feature = "mutants")]
#[test]
fn merged_failures_and_shrunk_scenarios_equal_those_of_one_run() {
    let dir = Scratch::new("failures");
    let fuzz = "fuzz --seeds 0..6 --mutant vote_outlives_role --jobs 1";
    let whole = dir.result(1, &format!("{fuzz} --shrink-runs 5 --out whole"));
    assert_ne!(whole["failures"][0]["runs"], 1);
    assert!(whole["failures"][0]["shrunk"].is_object());
    dir.run(1, &format!("{fuzz} --shrink-runs 0 --shard 1/2 --out a"));
    dir.run(1, &format!("{fuzz} --shrink-runs 0 --shard 2/2 --out b"));
    let (_, error) = dir.run(1, "fuzz-merge b --shrink-runs 1 --out all");
    assert!(error.contains("missing    shard 1/2"), "{error}");
    assert_eq!(
        dir.result(1, "fuzz-merge a --shrink-runs 5 --out all"),
        whole
    );
    let [merged, single] = ["all", "whole"].map(|name| {
        let mut files = dir.files(name);
        // Its lines are in order of arrival.
        files.remove("campaign-runs.jsonl");
        files
    });
    assert_eq!(merged, single);
    dir.run(0, "fuzz --seeds 6..7 --out clean");
    dir.refuses("clean a", "mutant `vote_outlives_role`");
}

#[test]
fn a_crashed_shard_is_named_and_resumes() {
    let dir = Scratch::new("crash");
    dir.run(0, "fuzz --seeds 1..2 --out a");
    let checkpoint = dir.files("a").remove("campaign.json").unwrap();
    let shard = "fuzz --seeds 1..6 --shard 1/2 --out a";
    dir.run(0, shard);
    // The journal is ahead of the checkpoint by one whole line and a torn one.
    dir.edit("a/campaign.json", |_| checkpoint);
    dir.edit("a/campaign-runs.jsonl", |text| {
        text[..text.len() - 9].into()
    });
    let (report, error) = dir.run(2, "fuzz-merge a");
    let missing = json!([
        { "seeds": [1, 6], "shard": "1/2", "remaining": 2, "folder": "a" },
        { "seeds": [1, 6], "shard": "2/2", "remaining": 2, "folder": null },
    ]);
    assert_eq!(report["missing"], missing);
    assert!(
        error.contains("unfinished shard 1/2 of seeds 1..6 in a"),
        "{error}"
    );
    // The line after the torn one is the only record of its seed.
    dir.run(0, "fuzz --seeds 1..6 --shard 2/2 --out a");
    assert_eq!(dir.run(0, shard).0["ran"], 2);
    assert_eq!(
        dir.result(0, "fuzz-merge a"),
        dir.result(0, "fuzz --seeds 1..6")
    );
}

#[test]
fn seeds_between_campaigns_are_missing() {
    let dir = Scratch::new("between");
    dir.run(0, "fuzz --seeds 1..2 --out a");
    dir.run(0, "fuzz --seeds 4..5 --out b");
    let missing = json!([{ "seeds": [2, 4], "shard": null, "remaining": 2, "folder": null }]);
    assert_eq!(dir.run(2, "fuzz-merge b a").0["missing"], missing);
}

#[test]
fn results_of_another_build_resume_but_do_not_merge() {
    let dir = Scratch::new("build");
    let (report, _) = dir.run(0, "fuzz --seeds 1..2 --out a");
    let build = report["build"].as_str().unwrap();
    dir.edit("a/campaign-runs.jsonl", |text| text.replace(build, "other"));
    dir.refuses("a", "seed 1 ran on build other");
    let (report, note) = dir.run(0, "fuzz --seeds 1..3 --shard 1/1 --out a");
    assert_eq!(report["ran"], 1);
    assert!(note.contains("build other started this campaign"), "{note}");
    dir.refuses("a", "seed 1 ran on build other");

    for file in ["a/campaign-runs.jsonl", "a/campaign-plan.json"] {
        fs::remove_file(dir.0.join(file)).unwrap();
    }
    dir.refuses("a", "an older release wrote this campaign");
    assert_eq!(dir.run(0, "fuzz --seeds 1..4 --out a").0["ran"], 1);
    dir.refuses("a", "seed 1 has no record");
}

#[test]
fn bad_folders_are_refused_and_nothing_is_overwritten() {
    let dir = Scratch::new("bad");
    dir.run(0, "fuzz --seeds 1..2 --out a");
    dir.run(0, "fuzz --seeds 2..3 --outside --out outside");
    dir.refuses("a outside", "same settings");
    let before = dir.files("outside");
    dir.run(2, "fuzz-merge a --out outside");
    dir.run(2, "fuzz --seeds 1..3 --shard 1/2 --out outside");
    assert_eq!(dir.files("outside"), before);
    dir.refuses("a typo", "typo: no campaign found");

    dir.run(0, "fuzz-merge a --out b");
    dir.edit("b/campaign-runs.jsonl", |text| {
        text.replace("\"events\":", "\"events\":1")
    });
    dir.refuses("a b", "seed 1 has a different result");
    for file in ["campaign-plan.json", "campaign-runs.jsonl", "campaign.json"] {
        dir.edit(&format!("b/{file}"), |text| text[..9].into());
        dir.refuses("a b", file);
    }
}
