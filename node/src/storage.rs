//! Performs the host's file operations. The journal has its own thread, so it never waits behind another file.

use std::fs::{self, OpenOptions};
use std::io::{self, Seek, SeekFrom, Write};
#[cfg(unix)]
use std::os::unix::fs::MetadataExt;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, mpsc};
use std::thread;

use quorate_host::{File, Input, Job, Operation};
use tokio::sync::oneshot;

use crate::directory::{Directory, create_with_mode};
use crate::driver::Events;

#[derive(Debug)]
pub(crate) struct Storage {
    directory: Arc<Directory>,
    events: Events,
    /// The host has at most one job for the journal in flight.
    journal: mpsc::Sender<Job>,
}

impl Storage {
    pub(crate) fn start(directory: Arc<Directory>, events: Events) -> io::Result<Self> {
        let (journal, jobs) = mpsc::channel();
        let mut worker = Worker::new(&directory, &events);
        thread::Builder::new()
            .name("quorate-journal".into())
            .spawn(move || jobs.iter().for_each(|job| worker.run(&job)))?;
        Ok(Self {
            directory,
            events,
            journal,
        })
    }

    pub(crate) fn submit(&self, job: Job) {
        let mut files = job.operations.iter().filter_map(target);
        if files.any(|file| file == File::Journal) {
            let sent = self.journal.send(job);
            sent.expect("the journal's thread runs until the storage is dropped");
        } else {
            let mut worker = Worker::new(&self.directory, &self.events);
            // A runtime waits for its blocking pool, so a disk that hangs would keep the program from ending.
            thread::spawn(move || worker.run(&job));
        }
    }

    pub(crate) fn set_reserve(&self, bytes: u64) {
        self.directory.reserve.store(bytes, Ordering::Relaxed);
    }

    /// Waits for the jobs in flight, and unlocks the directory.
    pub(crate) async fn close(self) {
        let (done, closed) = oneshot::channel();
        thread::spawn(move || {
            self.directory.close();
            done.send(())
        });
        let _ = closed.await;
    }
}

/// A large file that is synced while it is written, and that leaves free space for the journal.
///
/// One sync of the whole file would fill the disk's queue, and the journal's next sync would wait behind it.
#[derive(Debug)]
pub(crate) struct PacedFile {
    file: fs::File,
    unsynced_bytes: usize,
    reserve: Arc<AtomicU64>,
}

impl PacedFile {
    const MAX_UNSYNCED_BYTES: usize = 8 << 20;

    pub(crate) fn create(directory: &Directory, name: File) -> io::Result<Self> {
        Ok(Self {
            file: directory.create_file(name)?,
            unsynced_bytes: 0,
            reserve: Arc::clone(&directory.reserve),
        })
    }

    pub(crate) fn contents(&mut self) -> &mut fs::File {
        &mut self.file
    }
}

impl Write for PacedFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.unsynced_bytes == Self::MAX_UNSYNCED_BYTES {
            self.file.sync_data()?;
            self.unsynced_bytes = 0;
        }
        let room = Self::MAX_UNSYNCED_BYTES - self.unsynced_bytes;
        let chunk = &bytes[..bytes.len().min(room)];
        // If this file took the last block, the journal's next write would fail before it is removed.
        let reserve = self.reserve.load(Ordering::Relaxed);
        if free_bytes(&self.file).is_some_and(|free| free < reserve + chunk.len() as u64) {
            let message =
                format!("the last {reserve} free bytes of the disk are reserved for the journal");
            return Err(io::Error::new(io::ErrorKind::StorageFull, message));
        }
        let written = self.file.write(chunk)?;
        self.unsynced_bytes += written;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

impl Seek for PacedFile {
    fn seek(&mut self, position: SeekFrom) -> io::Result<u64> {
        self.file.seek(position)
    }
}

/// Returns the free space on the file system of `file`, if it reports one.
#[cfg(unix)]
fn free_bytes(file: &fs::File) -> Option<u64> {
    let disk = rustix::fs::fstatvfs(file).ok()?;
    (disk.f_blocks > 0).then(|| disk.f_bavail.saturating_mul(disk.f_frsize))
}

#[cfg(not(unix))]
fn free_bytes(_: &fs::File) -> Option<u64> {
    None
}

/// Runs `work` on Tokio's blocking pool.
pub(crate) async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    match tokio::task::spawn_blocking(work).await {
        Ok(result) => result,
        Err(error) if error.is_panic() => std::panic::resume_unwind(error.into_panic()),
        // The runtime is shutting down, and is about to drop this task as well.
        Err(_) => std::future::pending().await,
    }
}

struct Worker {
    directory: Arc<Directory>,
    events: Events,
    /// The file that was written last.
    open: Option<(File, fs::File)>,
}

impl Worker {
    fn new(directory: &Arc<Directory>, events: &Events) -> Self {
        Self {
            directory: Arc::clone(directory),
            events: events.clone(),
            open: None,
        }
    }

    fn run(&mut self, job: &Job) {
        let directory = Arc::clone(&self.directory);
        let result = directory.while_locked(|handle| {
            job.operations.iter().try_for_each(|operation| {
                self.perform(operation, handle).map_err(|error| {
                    let name = target(operation).map(|file| directory.path_of(file));
                    let name = name.unwrap_or_else(|| "the directory".into());
                    io::Error::other(format!("{}: {error}", name.display()))
                })
            })
        });
        self.events.blocking_send(match result {
            Ok(()) => Input::Stored(job.id),
            Err(error) => Input::StorageFailed {
                job: job.id,
                reason: error.to_string(),
            },
        });
    }

    fn perform(&mut self, operation: &Operation, directory: &fs::File) -> io::Result<()> {
        match operation {
            Operation::Write { file, bytes } => {
                create_with_mode(&self.directory.path_of(*file), self.directory.mode)?;
                self.handle(*file)?.write_all(bytes)
            }
            Operation::Append { file, bytes } => self.handle(*file)?.write_all(bytes),
            Operation::Sync(file) => {
                let handle = self.handle(*file)?;
                handle.sync_data()?;
                // A deleted file accepts writes until it is closed, and then they are lost.
                #[cfg(unix)]
                if handle.metadata()?.nlink() == 0 {
                    return Err(io::Error::other("the file was deleted"));
                }
                Ok(())
            }
            Operation::Rename { from, to } => {
                self.open = None;
                fs::rename(self.directory.path_of(*from), self.directory.path_of(*to))
            }
            Operation::Remove(file) => match fs::remove_file(self.directory.path_of(*file)) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
                result => result,
            },
            Operation::SyncDirectory => directory.sync_all(),
        }
    }

    fn handle(&mut self, file: File) -> io::Result<&mut fs::File> {
        let open = match self.open.take() {
            Some(open) if open.0 == file => open,
            _ => {
                let path = self.directory.path_of(file);
                (file, OpenOptions::new().append(true).open(path)?)
            }
        };
        Ok(&mut self.open.insert(open).1)
    }
}

/// Returns the file that an operation changes.
fn target(operation: &Operation) -> Option<File> {
    match operation {
        Operation::Write { file, .. }
        | Operation::Append { file, .. }
        | Operation::Sync(file)
        | Operation::Rename { to: file, .. }
        | Operation::Remove(file) => Some(*file),
        Operation::SyncDirectory => None,
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_beside_a_node_leaves_its_current_reserve() {
        let root = tempfile::tempdir().unwrap();
        let create = |name| Directory::create(&root.path().join(name), None).unwrap();
        let (node, mut backup) = (create("node"), create("backup"));
        backup.share_reserve(&node).unwrap();
        let mut file = PacedFile::create(&backup, File::Temporary(1)).unwrap();
        file.write_all(b"fits").unwrap();
        node.reserve.store(1 << 62, Ordering::Relaxed);
        let error = file.write_all(b"does not").unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::StorageFull);
    }
}
