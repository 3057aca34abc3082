//! The task that performs a document's writes.
//!
//! One write is in flight at a time. The edits that arrive meanwhile share the next write and its fsync.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use quorate_crdt::Dot;
use quorate_doc::sync::{Origin, StoreId, StoreLayout, SyncError, SyncedDoc};
use tokio::sync::watch;
use tokio::time::sleep;

use super::directory::{Directory, JOURNAL};
use crate::backoff::Backoff;
use crate::error::{Error, ErrorKind};
use crate::shared::Shared;
use crate::system::{blocking, now};

const MOST_FREE_IDS: usize = 100_000;

/// The replica ID that each closed directory continues under, if this process opens it again.
///
/// The IDs are never stored, because a copy of the directory would use them a second time.
fn free_ids() -> MutexGuard<'static, BTreeMap<PathBuf, Dot>> {
    static IDS: Mutex<BTreeMap<PathBuf, Dot>> = Mutex::new(BTreeMap::new());
    IDS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A handle to the task. Dropping the last one closes the directory.
#[derive(Clone, Debug)]
pub(crate) struct Store {
    id: StoreId,
    path: Arc<Path>,
    stop: watch::Sender<()>,
    /// The outcome of the last write. The channel closes after the directory was released.
    outcome: watch::Receiver<Result<(), Error>>,
    _closer: Arc<Closer>,
}

/// The writer, until the directory is closed. It is locked during a write.
#[derive(Clone, Debug)]
struct Slot(Arc<Mutex<Option<Writer>>>);

/// Closes the directory when it is dropped. The task cannot do that, because the runtime may be shutting down.
#[derive(Debug)]
struct Closer(Slot);

impl Drop for Closer {
    fn drop(&mut self) {
        if let Err(error) = self.0.close() {
            tracing::error!(%error, "a dropped document could not write its last edits");
        }
    }
}

impl Store {
    pub(crate) async fn open(shared: Arc<Shared>, path: PathBuf) -> Result<Self, Error> {
        let writer = blocking(move || Writer::load(shared, &path)).await?;
        let (stop, stopped) = watch::channel(());
        let (report, outcome) = watch::channel(Ok(()));
        let (shared, id, path) = (
            Arc::clone(&writer.shared),
            writer.id,
            writer.directory.path.as_path().into(),
        );
        let slot = Slot(Arc::new(Mutex::new(Some(writer))));
        tokio::spawn(slot.clone().run(shared, id, stopped, report));
        Ok(Self {
            id,
            path,
            stop,
            outcome,
            _closer: Arc::new(Closer(slot)),
        })
    }

    pub(crate) async fn saved(&self, shared: &Shared) -> Result<(), Error> {
        let mut outcome = self.outcome.clone();
        outcome.mark_unchanged();
        let revision = shared.lock().synced.doc().revision();
        let mut last = Ok(());
        while shared.lock().synced.stored_revision(self.id) < revision {
            last?;
            last = match outcome.changed().await {
                Ok(()) => outcome.borrow_and_update().clone(),
                Err(_) => Err(self.closed_early()),
            };
        }
        Ok(())
    }

    pub(crate) async fn close(&self) -> Result<(), Error> {
        self.stop.send_replace(());
        let mut outcome = self.outcome.clone();
        while outcome.changed().await.is_ok() {}
        outcome.borrow().clone()
    }

    fn closed_early(&self) -> Error {
        let what = "the directory was closed before the edits were saved";
        Error::new(ErrorKind::Closed, self.path.display(), what)
    }
}

impl Slot {
    async fn run(
        self,
        shared: Arc<Shared>,
        id: StoreId,
        mut stop: watch::Receiver<()>,
        report: watch::Sender<Result<(), Error>>,
    ) {
        let mut changed = shared.changed.subscribe();
        let mut backoff = Backoff::new(100, 10_000);
        loop {
            let mut outcome = Ok(());
            if shared.lock().synced.has_write(id) {
                let slot = self.clone();
                outcome =
                    blocking(move || slot.lock().as_mut().map_or(Ok(()), Writer::write_next)).await;
                report.send_modify(|last| last.clone_from(&outcome));
            }
            let next = async {
                if let Err(error) = outcome {
                    tracing::error!(%error, "a write failed, and will be retried");
                    sleep(backoff.next_pause()).await;
                } else {
                    backoff.reset();
                    let _ = changed.changed().await;
                }
            };
            tokio::select! {
                biased;
                _ = stop.changed() => break,
                () = next => {}
            }
        }
        let outcome = blocking(move || self.close()).await;
        report.send_modify(|last| *last = outcome);
    }

    fn close(&self) -> Result<(), Error> {
        // The lock stays held, so that no other caller returns before the last write has ended.
        let mut writer = self.lock();
        writer.take().map_or(Ok(()), Writer::close)
    }

    fn lock(&self) -> MutexGuard<'_, Option<Writer>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[derive(Debug)]
struct Writer {
    shared: Arc<Shared>,
    id: StoreId,
    directory: Directory,
    /// The document's count of erasures at the last successful write.
    erasures: u64,
}

impl Writer {
    fn load(shared: Arc<Shared>, path: &Path) -> Result<Self, Error> {
        let (mut directory, log) =
            Directory::open(path).map_err(|cause| cannot_open(path, &cause))?;
        let load = if directory.is_marked_closed {
            SyncedDoc::load_closed_log
        } else {
            SyncedDoc::load_log
        };
        let id = shared.lock().synced.attach_store(StoreLayout::Log);
        let intact = shared
            .update(|state| load(&mut state.synced, now(), id, &log, Origin::NONE))
            .map_err(|cause| damaged(path, &cause))?;
        directory
            .continue_log(&log, intact)
            .map_err(|cause| cannot_open(path, &cause))?;
        let free_id = free_ids().remove(&directory.path);
        if let Some(last) = free_id {
            shared.lock().synced.take_over(last);
        }
        Ok(Self {
            shared,
            id,
            directory,
            erasures: 0,
        })
    }

    fn write_next(&mut self) -> Result<(), Error> {
        let mut state = self.shared.lock();
        let Some(write) = state.synced.next_write(self.id) else {
            return Ok(());
        };
        let erasures = state.erasures;
        drop(state);
        let written = self.directory.write(&write, erasures > self.erasures);
        self.shared
            .update(|state| state.synced.finish_write(self.id, written.is_ok()));
        written.map_err(|cause| {
            let what =
                format!("cannot write the log ({cause}). Check the disk and its free space.");
            Error::new(
                ErrorKind::StorageFailed,
                self.directory.path.display(),
                what,
            )
        })?;
        self.erasures = erasures;
        Ok(())
    }

    fn close(mut self) -> Result<(), Error> {
        // The ID is released first, so that the last write holds every event under it.
        let last = self.shared.lock().synced.hand_over();
        self.write_next()?;
        let _ = self.directory.mark_closed();
        let mut ids = free_ids();
        if ids.len() >= MOST_FREE_IDS {
            ids.pop_first();
        }
        ids.extend(last.map(|last| (self.directory.path.clone(), last)));
        Ok(())
    }
}

fn cannot_open(path: &Path, cause: &io::Error) -> Error {
    let kind = match cause.kind() {
        io::ErrorKind::ResourceBusy => ErrorKind::DirectoryInUse,
        io::ErrorKind::Unsupported => ErrorKind::Unsupported,
        _ => ErrorKind::StorageFailed,
    };
    Error::new(
        kind,
        path.display(),
        format!("cannot open the directory: {cause}"),
    )
}

fn damaged(path: &Path, cause: &SyncError) -> Error {
    let what = format!(
        "{cause}. The file was not changed. If a newer version wrote it, upgrade Quorate. \
         Otherwise restore a backup, or extract the readable records with `sync::log::recover`."
    );
    Error::new(ErrorKind::BadBytes, path.join(JOURNAL).display(), what)
}
