//! What only the program itself opens, as earlier releases left it: the same command goes on with it.
#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

#[cfg(feature = "mutants")]
mod campaign;
#[path = "../commands/common.rs"]
mod common;
mod memory;
#[path = "../../../core/tests/stored/releases.rs"]
mod releases;

use std::fs;
use std::path::Path;

use serde_json::{Map, Value};

/// Something that a command leaves in a folder.
struct Left {
    /// The folder with its releases.
    folder: &'static str,
    /// Runs the command for the first time, and says what must come of the next.
    begin: fn(&Path) -> Map<String, Value>,
    /// Runs it again, and says what came of it.
    go_on: fn(&Path) -> Map<String, Value>,
}

impl Left {
    fn check(&self) {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("tests/stored")
            .join(self.folder);
        let scratch = Path::new(env!("CARGO_TARGET_TMPDIR"))
            .join("stored")
            .join(self.folder);
        let _ = fs::remove_dir_all(&scratch);
        let today = scratch.join("today");
        fs::create_dir_all(&today).unwrap();
        let reads = (self.begin)(&today);
        let mut files = releases::read_folder(&today);
        releases::insert_reads(
            &mut files,
            reads.iter().map(|(name, says)| (name.as_str(), says)),
        );
        releases::add(&folder, &files);
        for (release, files) in releases::all(&folder)
            .into_iter()
            .chain([("today".into(), files)])
        {
            // The command changes the files, so it gets a copy.
            let opened = scratch.join("opened");
            fs::create_dir(&opened).unwrap();
            for (name, bytes) in &files {
                fs::write(opened.join(name), bytes).unwrap();
            }
            let (expected, found) = (releases::reads(&files), (self.go_on)(&opened));
            releases::assert_same(&expected.into(), &found.into(), &release);
            fs::remove_dir_all(opened).unwrap();
        }
    }
}
