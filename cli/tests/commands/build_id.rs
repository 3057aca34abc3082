//! The build ID follows the sources and nothing else.

#[expect(dead_code, reason = "only Cargo calls its `main`")]
#[path = "../../build.rs"]
mod script;

use std::fs;
use std::path::PathBuf;

use crate::common::folder;

fn hash(name: &str, files: &[(&str, &str)]) -> u64 {
    let root = PathBuf::from(folder(name));
    fs::create_dir_all(root.join("cli")).unwrap();
    for (path, text) in files {
        let path = root.join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    script::hash(&root.join("cli")).unwrap()
}

#[test]
fn location_line_endings_and_stray_files_do_not_count() {
    let here = [("sim/src/a.rs", "a\n"), ("sim/src/b.rs", "b\n")];
    let there = [
        ("sim/src/b.rs", "b\r\n"),
        ("sim/src/a.rs", "a\r\n"),
        ("sim/src/._a.rs", "metadata"),
        ("sim/src/a.rs~", "backup"),
        ("sim/tests/a.rs", "test"),
    ];
    assert_eq!(hash("id-here", &here), hash("id-there", &there));
}

#[test]
fn the_lock_file_and_every_library_of_the_simulator_count() {
    let manifest = include_str!("../../../sim/Cargo.toml");
    let libraries = manifest
        .lines()
        .filter_map(|line| line.strip_prefix("quorate-")?.split(['.', ' ']).next());
    let sources = libraries
        .filter_map(|name| match name {
            // Only the simulator's tests use it.
            "testing" => None,
            "autoscale" | "base" | "crdt" | "host" | "raft" | "replica" => {
                Some(format!("core/{name}"))
            }
            _ => Some(format!("sim/{name}")),
        })
        .chain(["sim".into(), "cli".into()])
        .map(|name| format!("{name}/src/fuzz/a.rs"));
    for path in sources.chain(["Cargo.lock".into()]) {
        let with = |text| hash("id-edit", &[("sim/src/lib.rs", ""), (&path, text)]);
        assert_ne!(with("old"), with("new"), "{path}");
    }
}

#[test]
fn a_package_is_identified_by_its_own_lock_file() {
    let with = |text| hash("id-package", &[("cli/Cargo.lock", text)]);
    assert_ne!(with("old"), with("new"));
}
