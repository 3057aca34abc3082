//! The files of a locked directory. Every call blocks.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::path::{self, Path, PathBuf};

use quorate_doc::sync::StoreWrite;

use super::files;
use super::lock::Lock;

pub(super) const JOURNAL: &str = "journal";
/// Collects the torn writes that were cut off the log.
const TORN: &str = "journal.torn";
/// Holds the length of the log if its last writer ended with everything stored. Without it, the log is rewritten.
const CLOSED: &str = "closed";
/// Where releases up to 0.2.0 keep replica IDs for reuse.
const IDS: &str = "ids";

#[derive(Debug)]
pub(super) struct Directory {
    pub(super) path: PathBuf,
    /// Whether the file [`CLOSED`] describes the log.
    pub(super) is_marked_closed: bool,
    journal: File,
    _lock: Lock,
}

impl Directory {
    /// Locks a directory, and returns it with its log.
    pub(super) fn open(path: &Path) -> io::Result<(Self, Vec<u8>)> {
        let path = path::absolute(path)?;
        files::create_directory(&path)?;
        let lock = Lock::acquire(&path)?;
        for name in files::names_with_prefix(&path, files::UNFINISHED)? {
            files::remove(&path.join(name))?;
        }
        let mut journal = File::options()
            .read(true)
            .append(true)
            .create(true)
            .open(path.join(JOURNAL))?;
        let mut log = Vec::new();
        journal.read_to_end(&mut log)?;
        let directory = Self {
            is_marked_closed: is_marked_closed(&path, log.len())?,
            path,
            journal,
            _lock: lock,
        };
        Ok((directory, log))
    }

    /// Prepares to write behind the first `intact` bytes of the log.
    pub(super) fn continue_log(&mut self, log: &[u8], intact: usize) -> io::Result<()> {
        let torn = &log[intact..];
        if torn.iter().any(|byte| *byte != 0) {
            let mut all = files::if_found(fs::read(self.path.join(TORN)))?.unwrap_or_default();
            all.extend_from_slice(torn);
            files::replace(&self.path, TORN, &all)?;
        }
        // An outdated mark could match the length of the log again later.
        if !self.is_marked_closed || !torn.is_empty() {
            self.unmark_closed()?;
        }
        files::remove(&self.path.join(IDS))?;
        // Truncating changes the modification time, by which an unchanged log is recognized.
        if !torn.is_empty() {
            self.journal.set_len(intact as u64)?;
        }
        self.journal.sync_all()?;
        files::sync_directory(&self.path)
    }

    /// Performs a write durably. With `erases`, it also removes the torn writes, which may hold deleted contents.
    pub(super) fn write(&mut self, write: &StoreWrite, erases: bool) -> io::Result<()> {
        if write.replaces {
            self.journal = files::replace(&self.path, JOURNAL, &write.bytes)?;
        }
        // An append whose fsync fails stays readable, so the mark must be gone by then. A replacement is atomic.
        if self.is_marked_closed {
            self.unmark_closed()?;
        }
        if !write.replaces {
            self.journal.write_all(&write.bytes)?;
            self.journal.sync_data()?;
        }
        if erases {
            files::remove(&self.path.join(TORN))?;
            files::sync_directory(&self.path)?;
        }
        Ok(())
    }

    /// Records that the whole log is durable. Losing the mark is safe, so it needs no fsync.
    pub(super) fn mark_closed(&self) -> io::Result<()> {
        if self.is_marked_closed {
            return Ok(());
        }
        fs::write(
            self.path.join(CLOSED),
            self.journal.metadata()?.len().to_string(),
        )
    }

    fn unmark_closed(&mut self) -> io::Result<()> {
        files::remove(&self.path.join(CLOSED))?;
        self.is_marked_closed = false;
        Ok(())
    }
}

fn is_marked_closed(directory: &Path, length: usize) -> io::Result<bool> {
    let modified = |name| fs::metadata(directory.join(name))?.modified();
    Ok(match files::if_found(fs::read(directory.join(CLOSED)))? {
        // A full disk took the file, but not its contents. A power loss can undo the removal of a mark, so its time
        // must show that nothing was written since.
        Some(mark) if mark.is_empty() && length > 0 => modified(CLOSED)? >= modified(JOURNAL)?,
        Some(mark) => mark == length.to_string().as_bytes(),
        None => false,
    })
}
