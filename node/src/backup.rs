//! Copies files to a backup, and from a backup or a surviving directory to a new group. All functions block.

use std::io::{self, Read};
use std::path::Path;
use std::{fmt, fs};

use quorate_host::machine::verify_snapshot;
use quorate_host::{Backup, File, OpenError, Options, Stored};

use crate::config::Config;
use crate::directory::{Directory, rejected, unusable};
use crate::error::StartError;
use crate::storage::PacedFile;

/// Attaches the node's store if it is durable, and returns whether the node continues from it.
pub(crate) type Attach<'a> = dyn FnMut(&mut Stored) -> bool + 'a;

/// Opens and verifies the snapshot at `index`, which then stays readable even if the node removes it.
pub(crate) fn open_snapshot(directory: &Directory, index: u64) -> io::Result<fs::File> {
    let name = File::Snapshot(index);
    let named =
        |error: io::Error| io::Error::new(error.kind(), format!("cannot read {name}: {error}"));
    let mut file = directory.open_file(name).map_err(named)?;
    verify_snapshot(&mut file).map_err(named)?;
    Ok(file)
}

pub(crate) fn write(
    path: &Path,
    source: &Directory,
    backup: &Backup,
    snapshot: Option<fs::File>,
) -> io::Result<()> {
    let mut target = Directory::create(path, source.mode).map_err(io::Error::other)?;
    target.share_reserve(source)?;
    // A new volume has this entry.
    if target.names()?.iter().any(|name| name != "lost+found") {
        return Err(io::Error::other("the directory is not empty"));
    }
    copy_snapshot(snapshot, &target, backup.snapshot_index)?;
    commit(&mut &*backup.journal, &target, Backup::JOURNAL)
}

/// Copies the snapshot of `from` to the new directory `to`, and returns the rest of the new group's state.
pub(crate) fn restore(
    from: &Path,
    config: &Config,
    options: &Options,
    attach: &mut Attach<'_>,
) -> Result<(Directory, Stored), StartError> {
    let to = &config.directory;
    let unreadable = |reason| unusable(from, reason);
    if [File::Journal.to_string(), Backup::JOURNAL.into()]
        .iter()
        .any(|name| to.join(name).exists())
    {
        return Err(rejected(to, OpenError::AlreadyCreated));
    }
    fs::metadata(from).map_err(unreadable)?;
    // The lock shows that a surviving node has stopped.
    let source = Directory::lock(from, None)?;
    let names = source.names().map_err(unreadable)?;
    let snapshots = names.iter().filter_map(|name| File::snapshot_index(name));
    let journal = source.read(File::Journal).map_err(unreadable)?;
    let backup = source.read(Backup::JOURNAL).map_err(unreadable)?;
    let roster = source.read(File::Roster).unwrap_or_default();
    let mut stored = Stored::read_source(
        journal.as_deref(),
        backup.as_deref(),
        snapshots,
        config.restore_up_to,
    )
    .map_err(|reason| rejected(from, reason))?
    .with_source_roster(roster.as_deref());
    let has_state = attach(&mut stored);
    let stored = stored
        .into_new_group(options)
        .map_err(|reason| rejected(from, reason))?;
    let index = stored.raft().snapshot.position.index;
    let snapshot = (stored.has_snapshot() && !has_state).then(|| open_snapshot(&source, index));
    let snapshot = snapshot.transpose().map_err(|error| match error.kind() {
        io::ErrorKind::InvalidData | io::ErrorKind::UnexpectedEof => {
            rejected(from, OpenError::DamagedBackup)
        }
        _ => unreadable(error),
    })?;
    let target = Directory::create(to, config.file_mode)?;
    copy_snapshot(snapshot, &target, index).map_err(|reason| unusable(to, reason))?;
    Ok((target, stored))
}

fn copy_snapshot(snapshot: Option<fs::File>, target: &Directory, index: u64) -> io::Result<()> {
    let Some(mut file) = snapshot else {
        return Ok(());
    };
    commit(&mut file, target, File::Snapshot(index))
}

/// Creates a file atomically and durably.
fn commit(contents: &mut impl Read, target: &Directory, name: impl fmt::Display) -> io::Result<()> {
    let temporary = File::Temporary(0);
    let mut file = PacedFile::create(target, temporary)?;
    if let Err(error) = io::copy(contents, &mut file).and_then(|_| file.contents().sync_all()) {
        // The target may share its disk with a journal.
        let _ = target.remove_file(temporary);
        return Err(error);
    }
    fs::rename(target.path_of(temporary), target.path_of(name))?;
    target.while_locked(fs::File::sync_all)
}
