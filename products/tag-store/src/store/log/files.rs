//! The two interfaces through which a host stores a log.

use alloc::vec::Vec;
use core::mem;

/// The files of a [`TagStore`](crate::TagStore): its log, and a *draft* in which it prepares the next log.
///
/// Any method may fail, also halfway. The store never reads the draft, so a crash can leave anything in it.
///
/// ```
/// use std::fs::{self, File};
/// use std::io::{self, Seek, SeekFrom, Write};
/// use std::path::PathBuf;
///
/// struct Folder(PathBuf);
///
/// impl quorate::crdt::LogFiles for Folder {
///     type Error = io::Error;
///
///     fn write_log(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
///         write(File::options().write(true).open(self.0.join("log"))?, offset, bytes)
///     }
///
///     fn write_draft(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
///         write(File::options().write(true).create(offset == 0).open(self.0.join("draft"))?, offset, bytes)
///     }
///
///     fn install_draft(&mut self) -> io::Result<()> {
///         fs::rename(self.0.join("draft"), self.0.join("log"))?;
///         #[cfg(unix)]
///         File::open(&self.0)?.sync_all()?;
///         Ok(())
///     }
/// }
///
/// fn write(mut file: File, offset: u64, bytes: &[u8]) -> io::Result<()> {
///     if file.metadata()?.len() < offset {
///         return Err(io::Error::other("another program has replaced the file"));
///     }
///     if file.metadata()?.len() > offset {
///         // Otherwise a crash could mix the old bytes with the new ones, which looks like damage.
///         file.set_len(offset)?;
///         file.sync_data()?;
///     }
///     file.seek(SeekFrom::Start(offset))?;
///     file.write_all(bytes)?;
///     file.sync_data()
/// }
/// ```
#[expect(clippy::missing_errors_doc, reason = "the host chooses the errors")]
pub trait LogFiles {
    /// The error of a failed write.
    type Error;

    /// Durably truncates the log to `offset` bytes, appends `bytes`, and syncs the file. Fails if the log is shorter.
    ///
    /// The log is the file whose contents you opened the store with, until a draft replaces it.
    fn write_log(&mut self, offset: u64, bytes: &[u8]) -> Result<(), Self::Error>;

    /// Does the same with the draft, and creates it if `offset` is zero.
    fn write_draft(&mut self, offset: u64, bytes: &[u8]) -> Result<(), Self::Error>;

    /// Replaces the log with the draft, atomically and durably: rename the draft, and sync the directory.
    fn install_draft(&mut self) -> Result<(), Self::Error>;
}

/// Bytes that [`TagStore::commit`](crate::TagStore::commit) needs in the log. Sync the file before you report success.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct LogWrite<'a> {
    /// The bytes to write.
    pub bytes: &'a [u8],
    /// Whether they replace the file, instead of being appended.
    ///
    /// Replace it atomically: write and sync a temporary file, rename it, and sync the directory.
    pub replaces: bool,
}

/// Keeps the draft in memory, and makes one write. It cannot truncate the log.
pub(in crate::store) struct Closure<W> {
    draft: Vec<u8>,
    write: Option<W>,
}

impl<E, W: FnOnce(LogWrite<'_>) -> Result<(), E>> Closure<W> {
    pub(in crate::store) fn new(draft: Vec<u8>, write: W) -> Self {
        Self {
            draft,
            write: Some(write),
        }
    }

    pub(in crate::store) fn into_draft(self) -> Vec<u8> {
        self.draft
    }

    fn call(&mut self, bytes: &[u8], replaces: bool) -> Result<(), E> {
        self.write.take().expect("one write in each commit")(LogWrite { bytes, replaces })
    }
}

impl<E, W: FnOnce(LogWrite<'_>) -> Result<(), E>> LogFiles for Closure<W> {
    type Error = E;

    fn write_log(&mut self, _offset: u64, bytes: &[u8]) -> Result<(), E> {
        self.call(bytes, false)
    }

    fn write_draft(&mut self, offset: u64, bytes: &[u8]) -> Result<(), E> {
        if offset == 0 {
            self.draft = Vec::new();
        }
        self.draft.extend_from_slice(bytes);
        Ok(())
    }

    fn install_draft(&mut self) -> Result<(), E> {
        let draft = mem::take(&mut self.draft);
        self.call(&draft, true)
    }
}
