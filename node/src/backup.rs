//! Copies files to a backup, and from a backup or a surviving directory to a new group. All functions block.

use std::io::{self, Read};
use std::path::Path;
use std::{fmt, fs};

use quorate_host::machine::verify_snapshot;
use quorate_host::{Backup, File, OpenError, Options, Stored};

use crate::directory::{Directory, rejected, unusable};
use crate::error::StartError;
use crate::storage::PacedFile;

/// Opens the snapshot at `index`, which then stays readable even if the node removes it. Index 0 has no file.
pub(crate) fn open_snapshot(directory: &Directory, index: u64) -> io::Result<Option<fs::File>> {
    (index > 0)
        .then(|| directory.open_file(File::Snapshot(index)))
        .transpose()
}

pub(crate) fn write(path: &Path, backup: &Backup, snapshot: Option<fs::File>) -> io::Result<()> {
    let target = Directory::create(path).map_err(io::Error::other)?;
    if !target.names()?.is_empty() {
        return Err(io::Error::other("the directory is not empty"));
    }
    copy_snapshot(snapshot, &target, backup.snapshot_index)?;
    commit(&mut &*backup.journal, &target, Backup::JOURNAL)
}

/// Copies the snapshot of `from` to the new directory `to`, and returns the rest of the new group's state.
pub(crate) fn restore(
    from: &Path,
    to: &Path,
    options: &Options,
) -> Result<(Directory, Stored), StartError> {
    let unreadable = |reason| unusable(from, reason);
    if [File::Journal.to_string(), Backup::JOURNAL.into()]
        .iter()
        .any(|name| to.join(name).exists())
    {
        return Err(rejected(to, OpenError::AlreadyCreated));
    }
    fs::metadata(from).map_err(unreadable)?;
    // The lock shows that a surviving node has stopped.
    let source = Directory::lock(from)?;
    let names = source.names().map_err(unreadable)?;
    let snapshots = names.iter().filter_map(|name| File::snapshot_index(name));
    let journal = source
        .read(File::Journal)
        .map_err(unreadable)?
        .unwrap_or_default();
    let old = match source.read(Backup::JOURNAL).map_err(unreadable)? {
        Some(backup) => Stored::read_backup(&backup, snapshots),
        None => Stored::read(Some(&journal), None, snapshots),
    };
    let stored = old
        .and_then(|stored| stored.into_new_group(options))
        .map_err(|reason| rejected(from, reason))?;
    let index = stored.raft().snapshot.position.index;
    let snapshot = open_snapshot(&source, index).map_err(unreadable)?;
    let target = Directory::create(to)?;
    copy_snapshot(snapshot, &target, index).map_err(|reason| unusable(to, reason))?;
    Ok((target, stored))
}

fn copy_snapshot(snapshot: Option<fs::File>, target: &Directory, index: u64) -> io::Result<()> {
    let Some(mut file) = snapshot else {
        return Ok(());
    };
    verify_snapshot(&mut file)
        .map_err(|error| io::Error::other(format!("cannot copy snapshot-{index}: {error}")))?;
    commit(&mut file, target, File::Snapshot(index))
}

/// Creates a file atomically and durably.
fn commit(contents: &mut impl Read, target: &Directory, name: impl fmt::Display) -> io::Result<()> {
    let temporary = File::Temporary(0);
    let mut file = PacedFile::create(target, temporary)?;
    io::copy(contents, &mut file)?;
    file.contents().sync_all()?;
    fs::rename(target.path_of(temporary), target.path_of(name))?;
    target.while_locked(fs::File::sync_all)
}
