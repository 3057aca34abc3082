//! The thread that owns the store. It runs the jobs that have arrived, commits once, and then answers them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::time::{Duration, Instant, UNIX_EPOCH};

use quorate_base::Micros;
use quorate_crdt::{Alarm, ChangedKeys, TagSnapshot, TagStore, TagStoreError};
use tokio::sync::{broadcast, watch};

use super::TagError;
use super::config::Members;
use super::files::Files;
use super::peers::Peers;

/// The jobs that run within this time share one sync of the log.
const BATCH: Duration = Duration::from_millis(10);
/// A problem that persists is logged this often.
const REPEAT: Duration = Duration::from_secs(60);

pub(super) type Job = Box<dyn FnOnce(&mut Worker) + Send>;
/// Runs after each commit, until it returns `true`.
pub(super) type Waiter = Box<dyn FnMut(&mut Worker) -> bool + Send>;

pub(super) struct Worker {
    pub(super) store: TagStore,
    pub(super) files: Files,
    pub(super) peers: Arc<Peers>,
    pub(super) configured: Members,
    pub(super) members: watch::Sender<Members>,
    pub(super) changes: broadcast::Sender<Arc<ChangedKeys>>,
    /// Shared by all queries until the next change.
    pub(super) snapshot: Arc<Mutex<Option<Arc<TagSnapshot>>>>,
    pub(super) waiters: Vec<Waiter>,
    /// The result of the last commit.
    pub(super) stored: Result<(), TagStoreError>,
    pub(super) is_filled: bool,
    pub(super) is_stopping: bool,
    pub(super) reported: BTreeMap<String, Instant>,
}

impl Worker {
    pub(super) fn run(mut self, jobs: &mpsc::Receiver<Job>) {
        self.commit();
        while !self.is_stopping {
            // The clock may have been set back since the deadline was chosen.
            let wait = self
                .store
                .replica()
                .next_deadline()
                .since(now())
                .min(Micros::from_secs(1));
            let mut next = jobs.recv_timeout(Duration::from_micros(wait.0)).ok();
            let start = Instant::now();
            while let Some(job) = next.take() {
                job(&mut self);
                if start.elapsed() < BATCH {
                    next = jobs.try_recv().ok();
                }
            }
            self.commit();
        }
    }

    pub(super) fn check_ready(&self) -> Result<(), TagError> {
        if self.peers.is_removed() {
            return Err(TagError::Removed);
        }
        self.is_filled
            .then_some(())
            .ok_or(TagStoreError::NotReady.into())
    }

    pub(super) fn report(&mut self, problem: String) {
        self.reported.retain(|_, at| at.elapsed() < REPEAT);
        self.reported.entry(problem).or_insert_with_key(|problem| {
            tracing::warn!("{problem}");
            Instant::now()
        });
    }

    fn commit(&mut self) {
        let (stored, messages) = self.store.commit_to(now(), &mut self.files);
        self.peers.send(messages);
        match &stored {
            Err(error) => self.report(error.to_string()),
            Ok(()) if self.stored.is_err() => {
                tracing::info!("the log can be written again");
                self.reported.clear();
            }
            Ok(()) => {}
        }
        self.stored = stored;
        while let Some(alarm) = self.store.take_alarm() {
            match alarm {
                // Its text differs with every write.
                Alarm::ClockSkew { author, .. } => self.report(format!(
                    "{} dates its writes in the future; check both clocks",
                    author.node
                )),
                alarm => self.report(alarm.to_string()),
            }
        }
        if !self.is_filled && self.store.status().is_ready {
            self.is_filled = true;
            tracing::info!("the node is ready");
        }
        let changes = self.store.take_changes();
        if !changes.keys.is_empty() || !changes.is_complete {
            // Before anyone hears of the change, so that their next query shows it.
            self.snapshot
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .take();
            // There may be no reader.
            let _ = self.changes.send(Arc::new(changes));
        }
        let mut waiters = std::mem::take(&mut self.waiters);
        waiters.retain_mut(|waiter| !waiter(self));
        self.waiters = waiters;
    }
}

pub(super) fn now() -> Micros {
    crate::config::micros(UNIX_EPOCH.elapsed().unwrap_or_default())
}
