//! File operations that survive a crash.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;

use crate::system::random_name;

/// The prefix of files that are not complete yet.
pub(super) const UNFINISHED: &str = "new-";

/// Creates a directory and its missing ancestors durably. The path must be absolute.
pub(super) fn create_directory(path: &Path) -> io::Result<()> {
    let missing = path.ancestors().take_while(|it| !it.exists()).count();
    fs::create_dir_all(path)?;
    path.ancestors()
        .skip(1)
        .take(missing)
        .try_for_each(sync_directory)
}

pub(super) fn sync_directory(path: &Path) -> io::Result<()> {
    File::open(path)?.sync_all()
}

/// Replaces a file atomically and durably. Returns it, positioned at its end.
pub(super) fn replace(directory: &Path, name: &str, bytes: &[u8]) -> io::Result<File> {
    let unfinished = directory.join(random_name(UNFINISHED));
    let mut file = File::create_new(&unfinished)?;
    file.write_all(bytes)
        .and_then(|()| file.sync_all())
        .and_then(|()| fs::rename(&unfinished, directory.join(name)))
        // On a full disk, the partial file holds the space that the next attempt needs.
        .inspect_err(|_| drop(remove(&unfinished)))?;
    sync_directory(directory)?;
    Ok(file)
}

/// Removes a file if it exists.
pub(super) fn remove(path: &Path) -> io::Result<()> {
    if_found(fs::remove_file(path)).map(drop)
}

pub(super) fn names_with_prefix(directory: &Path, prefix: &str) -> io::Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(directory)? {
        let name = entry?.file_name().into_string().ok();
        names.extend(name.filter(|name| name.starts_with(prefix)));
    }
    Ok(names)
}

pub(super) fn if_found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}
