//! The journal of a campaign: one line for each run, with the build that ran it.
//!
//! The journal is synced before `campaign.json` lists a seed as done. A crash can leave extra lines and a torn one,
//! but every seed that is done has its line.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use quorate_sim::fuzz::RunRecord;
use serde::{Deserialize, Serialize};

use crate::failure::Failure;

/// The ID of this build, from the build script.
pub(super) const BUILD: &str = env!("QUORATE_BUILD_ID");

/// The journal's name in a campaign folder.
pub(super) const FILE: &str = "campaign-runs.jsonl";

/// One line of the journal.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Entry {
    pub(super) build: String,
    #[serde(flatten)]
    pub(super) run: RunRecord,
}

/// A journal that is open for appending.
#[derive(Debug)]
pub(super) struct Journal {
    path: PathBuf,
    file: File,
}

impl Journal {
    /// Opens or creates the journal of a locked folder. The journal of a new campaign starts empty.
    pub(super) fn open(folder: &Path, is_new: bool) -> Result<Self, Failure> {
        let path = folder.join(FILE);
        let mut options = File::options();
        options.read(true).write(true).create(true).truncate(is_new);
        match options.open(&path).and_then(seek_to_new_line) {
            Ok(file) => Ok(Self { path, file }),
            Err(error) => Err(Failure::Unwritable(path, error)),
        }
    }

    /// Appends a run of this build.
    pub(super) fn append(&mut self, run: &RunRecord) -> Result<(), Failure> {
        let entry = Entry {
            build: BUILD.into(),
            run: run.clone(),
        };
        let line = serde_json::to_string(&entry).expect("plain data has a JSON form") + "\n";
        let written = self.file.write_all(line.as_bytes());
        written.map_err(|error| Failure::Unwritable(self.path.clone(), error))
    }

    /// Makes the appended runs durable.
    pub(super) fn sync(&self) -> Result<(), Failure> {
        let synced = self.file.sync_data();
        synced.map_err(|error| Failure::Unwritable(self.path.clone(), error))
    }
}

/// Reads the journal of a folder. Invalid lines are skipped, so check that every seed you need is there.
pub(super) fn read(folder: &Path) -> io::Result<impl Iterator<Item = io::Result<Entry>>> {
    let lines = BufReader::new(File::open(folder.join(FILE))?).split(b'\n');
    let parse = |line: Vec<u8>| serde_json::from_slice(&line).ok();
    Ok(lines.filter_map(move |line| line.map(parse).transpose()))
}

/// The build that started the campaign in a folder, if it is known and is not this one.
pub(super) fn other_build(folder: &Path) -> Option<String> {
    let first = read(folder).ok()?.next()?.ok()?;
    (first.build != BUILD).then_some(first.build)
}

/// Moves to the end of the file, and ends a torn line so that it cannot corrupt the next one.
fn seek_to_new_line(mut file: File) -> io::Result<File> {
    if file.metadata()?.len() > 0 {
        let mut last = [0];
        file.seek(SeekFrom::End(-1))?;
        file.read_exact(&mut last)?;
        if last != *b"\n" {
            file.write_all(b"\n")?;
        }
    }
    Ok(file)
}
