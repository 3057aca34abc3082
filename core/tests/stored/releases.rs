//! The files that each release stored, and what they must always read as.
//!
//! A release has a folder named by its commit. Its `reads.json` has a line for each file that says what is in it.
//! A reader may return more than that.
//!
//! Each content is kept once. If an earlier release stored the same bytes, `borrowed.json` beside the folders has
//! the path of that copy. A release that stored exactly what an earlier one did is not recorded.
//!
//! `QUORATE_RELEASE=NAME cargo test --workspace --test stored` adds a release from the files that are written today.

use std::collections::BTreeMap;
use std::path::Path;
use std::{env, fs};

use serde_json::{Map, Value};

/// The file with what the others must read as.
pub(crate) const READS: &str = "reads.json";

const BORROWED: &str = "borrowed.json";

/// The contents of files, by name.
pub(crate) type Files = BTreeMap<String, Vec<u8>>;

/// For each release, the path of the earlier copy of each file that is not in its own folder.
type Borrowed = BTreeMap<String, BTreeMap<String, String>>;

/// All files of every release, including the borrowed ones.
pub(crate) fn all(folder: &Path) -> BTreeMap<String, Files> {
    let mut releases = own_files(folder);
    let paths = paths_by_content(&releases);
    assert!(!paths.is_empty(), "{} has no release", folder.display());
    for (release, files) in borrowed(folder) {
        let read = |(name, path)| (name, fs::read(folder.join::<String>(path)).unwrap());
        releases
            .entry(release)
            .or_default()
            .extend(files.into_iter().map(read));
    }
    releases
}

/// Adds the release that `QUORATE_RELEASE` names, if it is set. Writes only contents that are new.
pub(crate) fn add(folder: &Path, files: &Files) {
    let Ok(release) = env::var("QUORATE_RELEASE") else {
        return;
    };
    let known = all(folder);
    if known.values().any(|stored| stored == files) {
        return;
    }
    assert!(
        !known.contains_key(&release),
        "release {release} exists with other files; choose a new name"
    );
    let (mut paths, mut borrowed) = (paths_by_content(&own_files(folder)), borrowed(folder));
    for (name, bytes) in files {
        if let Some(path) = paths.get(bytes) {
            borrowed
                .entry(release.clone())
                .or_default()
                .insert(name.clone(), path.clone());
        } else {
            fs::create_dir_all(folder.join(&release)).unwrap();
            fs::write(folder.join(&release).join(name), bytes).unwrap();
            paths.insert(bytes.clone(), format!("{release}/{name}"));
        }
    }
    if !borrowed.is_empty() {
        let text = serde_json::to_string_pretty(&borrowed).unwrap() + "\n";
        fs::write(folder.join(BORROWED), text).unwrap();
    }
}

/// The files in a folder.
pub(crate) fn read_folder(folder: &Path) -> Files {
    let entries = fs::read_dir(folder).unwrap().map(Result::unwrap);
    let read = |entry: fs::DirEntry| {
        (
            entry.file_name().into_string().unwrap(),
            fs::read(entry.path()).unwrap(),
        )
    };
    entries.map(read).collect()
}

/// The files in the folder of each release.
fn own_files(folder: &Path) -> BTreeMap<String, Files> {
    let entries = fs::read_dir(folder).unwrap().map(Result::unwrap);
    let releases = entries.filter(|entry| entry.path().is_dir());
    let read = |entry: fs::DirEntry| {
        (
            entry.file_name().into_string().unwrap(),
            read_folder(&entry.path()),
        )
    };
    releases.map(read).collect()
}

/// Where each content is stored. Fails if one is stored twice.
fn paths_by_content(releases: &BTreeMap<String, Files>) -> BTreeMap<Vec<u8>, String> {
    let mut paths = BTreeMap::new();
    for (release, files) in releases {
        for (name, bytes) in files {
            if let Some(other) = paths.insert(bytes.clone(), format!("{release}/{name}")) {
                panic!(
                    "{release}/{name} duplicates {other}; delete the newer one and list it in {BORROWED}"
                );
            }
        }
    }
    paths
}

fn borrowed(folder: &Path) -> Borrowed {
    let path = folder.join(BORROWED);
    if !path.exists() {
        return Borrowed::new();
    }
    serde_json::from_slice(&fs::read(path).unwrap()).unwrap()
}

/// What the files of a release must read as.
pub(crate) fn reads(files: &Files) -> Map<String, Value> {
    serde_json::from_slice(&files[READS]).unwrap()
}

/// Adds `reads.json` to the files, with a line for each entry.
pub(crate) fn insert_reads<'a>(
    files: &mut Files,
    reads: impl Iterator<Item = (&'a str, &'a Value)>,
) {
    let lines: Vec<String> = reads
        .map(|(file, says)| format!("\"{file}\": {says}"))
        .collect();
    files.insert(
        READS.into(),
        format!("{{\n{}\n}}\n", lines.join(",\n")).into(),
    );
}

/// What was there is there, and says the same.
pub(crate) fn assert_same(expected: &Value, found: &Value, place: &str) {
    match (expected, found) {
        (Value::Object(expected), Value::Object(found)) => {
            for (name, expected) in expected {
                let place = format!("{place}: {name}");
                let found = found
                    .get(name)
                    .unwrap_or_else(|| panic!("{place} is missing"));
                assert_same(expected, found, &place);
            }
        }
        (Value::Array(expected), Value::Array(found)) if expected.len() == found.len() => {
            for (at, (expected, found)) in expected.iter().zip(found).enumerate() {
                assert_same(expected, found, &format!("{place}[{at}]"));
            }
        }
        _ => assert_eq!(found, expected, "{place}"),
    }
}
