//! A node's directory: its creation, its lock, and access to its files.

use std::fmt::Display;
use std::fs::{self, TryLockError};
use std::io;
#[cfg(unix)]
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, PoisonError, RwLock};

use quorate_host::{File, OpenError, Stored, TEMPORARY_PREFIX};

use crate::error::StartError;

/// A locked directory. All of its methods block.
#[derive(Debug)]
pub(crate) struct Directory {
    path: PathBuf,
    /// The permissions of new files, unless they are private.
    pub(crate) mode: Option<u32>,
    /// The free bytes that large files must leave for the journal.
    pub(crate) reserve: Arc<AtomicU64>,
    /// The handle that holds the lock, until the directory is closed.
    handle: RwLock<Option<fs::File>>,
}

impl Directory {
    /// Creates the directory and its missing parents durably, and locks it.
    pub(crate) fn create(path: &Path, mode: Option<u32>) -> Result<Self, StartError> {
        let created = std::path::absolute(path).and_then(|path| create_durably(&path, mode));
        created.map_err(|reason| unusable(path, reason))?;
        Self::lock(path, mode)
    }

    /// Locks an existing directory. The operating system releases the lock if the process dies.
    pub(crate) fn lock(path: &Path, mode: Option<u32>) -> Result<Self, StartError> {
        let handle = fs::File::open(path).map_err(|reason| match reason.kind() {
            io::ErrorKind::NotFound => rejected(path, OpenError::NotCreated),
            _ => unusable(path, reason),
        })?;
        handle.try_lock().map_err(|error| match error {
            TryLockError::WouldBlock => StartError::DirectoryInUse(path.into()),
            TryLockError::Error(reason) => unusable(path, reason),
        })?;
        Ok(Self {
            path: std::path::absolute(path).map_err(|reason| unusable(path, reason))?,
            mode,
            reserve: Arc::default(),
            handle: RwLock::new(Some(handle)),
        })
    }

    /// Passes the contents of the directory to `start`, and removes unfinished files if it accepts them.
    pub(crate) fn recover<T>(
        &self,
        start: impl FnOnce(Stored) -> Result<T, OpenError>,
    ) -> Result<T, StartError> {
        let unusable = |reason| unusable(&self.path, reason);
        let names = self.names().map_err(unusable)?;
        let journal = self.read(File::Journal).map_err(unusable)?;
        let roster = self.read(File::Roster).map_err(unusable)?;
        let snapshots = names.iter().filter_map(|name| File::snapshot_index(name));
        let stored = Stored::read(journal.as_deref(), roster.as_deref(), snapshots);
        let started = stored.and_then(start);
        let started = started.map_err(|reason| rejected(&self.path, reason))?;
        for name in names.iter().filter(|name| is_unfinished(name)) {
            fs::remove_file(self.path.join(name)).map_err(unusable)?;
        }
        Ok(started)
    }

    /// Adopts the reserve of a node's directory, if that is on the same file system.
    pub(crate) fn share_reserve(&mut self, node: &Self) -> io::Result<()> {
        #[cfg(unix)]
        if self.path.metadata()?.dev() != node.path.metadata()?.dev() {
            return Ok(());
        }
        self.reserve = Arc::clone(&node.reserve);
        Ok(())
    }

    pub(crate) fn path_of(&self, file: impl Display) -> PathBuf {
        self.path.join(file.to_string())
    }

    /// Runs `work` with the directory's handle, and keeps the directory locked meanwhile.
    ///
    /// It fails once the directory is closed, so that a late thread cannot touch the files of the next node.
    pub(crate) fn while_locked<T>(
        &self,
        work: impl FnOnce(&fs::File) -> io::Result<T>,
    ) -> io::Result<T> {
        match &*self.handle.read().unwrap_or_else(PoisonError::into_inner) {
            Some(handle) => work(handle),
            None => Err(io::Error::other("the node has stopped")),
        }
    }

    pub(crate) fn open_file(&self, file: File) -> io::Result<fs::File> {
        self.while_locked(|_| fs::File::open(self.path_of(file)))
    }

    pub(crate) fn create_file(&self, file: File) -> io::Result<fs::File> {
        self.while_locked(|_| create_with_mode(&self.path_of(file), self.mode))
    }

    pub(crate) fn remove_file(&self, file: File) -> io::Result<()> {
        self.while_locked(|_| fs::remove_file(self.path_of(file)))
    }

    /// Waits for the work in flight, and releases the lock.
    pub(crate) fn close(&self) {
        let mut handle = self.handle.write().unwrap_or_else(PoisonError::into_inner);
        // Closing the handle is not enough while a child process that is being spawned has a copy of it.
        let _ = handle.take().map(|handle| handle.unlock());
    }

    pub(crate) fn names(&self) -> io::Result<Vec<String>> {
        let name = |entry: fs::DirEntry| entry.file_name().to_string_lossy().into_owned();
        let entries = fs::read_dir(&self.path)?;
        entries.map(|entry| entry.map(name)).collect()
    }

    pub(crate) fn read(&self, file: impl Display) -> io::Result<Option<Vec<u8>>> {
        match fs::read(self.path_of(file)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            result => result.map(Some),
        }
    }
}

impl Drop for Directory {
    fn drop(&mut self) {
        self.close();
    }
}

/// The host numbers its unfinished files. Other names with their prefix belong to someone else.
fn is_unfinished(name: &str) -> bool {
    name.strip_prefix(TEMPORARY_PREFIX).is_some_and(|rest| {
        let number = rest.trim_prefix("incoming-");
        number.parse::<u64>().is_ok()
    })
}

/// A new directory survives a power loss only if its parent is synced.
fn create_durably(path: &Path, mode: Option<u32>) -> io::Result<()> {
    let Some(parent) = path.parent() else {
        return Ok(());
    };
    if !parent.is_dir() {
        create_durably(parent, mode)?;
    }
    let mut builder = fs::DirBuilder::new();
    #[cfg(unix)]
    builder.mode(0o700);
    if !path.is_dir() {
        builder.recursive(true).create(path)?;
        // Users who may read the files may also list and enter the directory.
        let readers = mode.map(|mode| mode & 0o044);
        set_mode(path, readers.map(|readers| 0o700 | readers | readers >> 2))?;
    }
    fs::File::open(parent)?.sync_all()
}

/// Creates or empties a file. It is private by default, because the directory may be a volume that everyone can list.
pub(crate) fn create_with_mode(path: &Path, mode: Option<u32>) -> io::Result<fs::File> {
    let mut options = fs::File::options();
    #[cfg(unix)]
    options.mode(0o600);
    let file = options
        .read(true)
        .write(true)
        .create(true)
        .truncate(true)
        .open(path)?;
    set_mode(path, mode)?;
    Ok(file)
}

/// Unlike the mode with which a file is created, this does not depend on the umask.
#[cfg_attr(not(unix), allow(unused_variables, reason = "only Unix has modes"))]
fn set_mode(path: &Path, mode: Option<u32>) -> io::Result<()> {
    #[cfg(unix)]
    if let Some(mode) = mode {
        // A directory keeps the setgid bit, with which its files inherit the group of the volume.
        let setgid = fs::metadata(path)?.permissions().mode() & 0o2000;
        fs::set_permissions(path, fs::Permissions::from_mode(mode | setgid))?;
    }
    Ok(())
}

pub(crate) fn unusable(path: &Path, reason: io::Error) -> StartError {
    // Other systems cannot open a directory to lock or sync it.
    #[cfg(not(unix))]
    let reason = io::Error::other(format!("{reason}; a node needs a Unix system, such as WSL"));
    let directory = path.into();
    StartError::Directory { directory, reason }
}

pub(crate) fn rejected(path: &Path, reason: OpenError) -> StartError {
    let directory = path.into();
    StartError::Rejected { directory, reason }
}
