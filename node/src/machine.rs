//! The thread that owns the state machine, and the one that finishes and checks a snapshot.

use std::panic::{self, AssertUnwindSafe};
use std::sync::{Arc, mpsc};
use std::{io, thread};

use quorate_host::machine::{Executor, StateMachine, panic_message, verify_snapshot};
use quorate_host::{Batch, File, Input, Report, Stop};

use crate::directory::Directory;
use crate::driver::{Event, Events};
use crate::storage::PacedFile;

/// A read, which passes its result to the caller by itself. It returns whether it has finished, and otherwise runs
/// again after the next change.
pub(crate) type Query<M> = Box<dyn FnMut(&M) -> bool + Send>;

/// The host's tasks, with each read replaced by its query.
///
/// Their queue is bounded: the host waits for the report of each batch, and each query holds a permit.
pub(crate) enum Work<M> {
    Apply(Batch),
    Snapshot(File),
    Restore(u64),
    Read(Vec<Query<M>>),
}

struct Worker<M> {
    executor: Executor<M>,
    waiting: Vec<Query<M>>,
    directory: Arc<Directory>,
    events: Events,
    verifies_snapshots: bool,
}

/// Starts the thread. It ends when the sender is dropped, or after its first failure.
pub(crate) fn start<M: StateMachine + Send + 'static>(
    directory: Arc<Directory>,
    events: Events,
    verifies_snapshots: bool,
) -> io::Result<mpsc::Sender<Work<M>>> {
    let (sender, queue) = mpsc::channel();
    let run = move || {
        let result = guarded(|| {
            let mut worker = Worker {
                executor: Executor::default(),
                waiting: Vec::new(),
                directory,
                events: events.clone(),
                verifies_snapshots,
            };
            Ok(queue.iter().try_for_each(|work| worker.perform(work)))
        });
        let panicked = |error| {
            Err(Stop::Machine(format!(
                "{error}; fix it, and restart the node"
            )))
        };
        if let Err(reason) = result.unwrap_or_else(panicked) {
            events.blocking_send(Input::Stop(reason));
        }
    };
    thread::Builder::new()
        .name("quorate-machine".into())
        .spawn(run)?;
    Ok(sender)
}

impl<M: StateMachine + Send + 'static> Worker<M> {
    fn perform(&mut self, work: Work<M>) -> Result<(), Stop> {
        match work {
            Work::Apply(batch) => {
                let report = self.executor.apply(&batch);
                self.changed(report.map_err(|error| Stop::Machine(error.to_string()))?);
            }
            Work::Snapshot(name) => {
                if let Err(error) = guarded(|| self.snapshot(name)) {
                    self.events
                        .blocking_send(Event::SnapshotFailed(error.to_string()));
                }
            }
            Work::Restore(index) => {
                let report = self.restore(index)?;
                self.changed(report);
            }
            Work::Read(mut queries) => {
                queries.retain_mut(|query| !query(self.executor.machine()));
                // In an idle group, nothing else would drop the queries whose callers have left.
                if !queries.is_empty() && self.waiting.len().is_power_of_two() {
                    self.run_waiting();
                }
                self.waiting.extend(queries);
            }
        }
        Ok(())
    }

    fn changed(&mut self, report: Report) {
        self.events.blocking_send(Input::Report(report));
        self.run_waiting();
    }

    fn run_waiting(&mut self) {
        self.waiting
            .retain_mut(|query| !query(self.executor.machine()));
    }

    fn snapshot(&self, name: File) -> io::Result<()> {
        let mut file = PacedFile::create(&self.directory, name)?;
        if let Some(frozen) = self.executor.freeze() {
            return self.finish_snapshot(file, move |file| frozen.write_snapshot(file));
        }
        let report = self.executor.write_snapshot(&mut file)?;
        self.finish_snapshot(file, |_| Ok(report))
    }

    fn finish_snapshot(
        &self,
        mut file: PacedFile,
        write: impl FnOnce(&mut PacedFile) -> io::Result<Report> + Send + 'static,
    ) -> io::Result<()> {
        let (events, verifies) = (self.events.clone(), self.verifies_snapshots);
        let finish = move || {
            let report = write(&mut file)?;
            // Every node writes the same state, so a snapshot that cannot be read would destroy all copies of the data.
            if verifies && let Err(error) = Executor::<M>::default().restore(0, file.contents()) {
                return Err(io::Error::other(format!(
                    "it cannot be read again: {error}"
                )));
            }
            Ok(report)
        };
        let run = move || match guarded(finish) {
            Ok(report) => events.blocking_send(Input::Report(report)),
            Err(error) => events.blocking_send(Event::SnapshotFailed(error.to_string())),
        };
        thread::Builder::new()
            .name("quorate-snapshot".into())
            .spawn(run)
            .map(drop)
    }

    fn restore(&mut self, index: u64) -> Result<Report, Stop> {
        let name = File::Snapshot(index);
        let context = format!("cannot load {}", self.directory.path_of(name).display());
        let unreadable = |error| Stop::Storage(format!("{context}: {error}"));
        let mut file = self.directory.open_file(name).map_err(unreadable)?;
        self.executor.restore(index, &mut file).map_err(|error| {
            if error.raw_os_error().is_some() {
                unreadable(error)
            } else if verify_snapshot(&mut file).is_err() {
                Stop::DamagedSnapshot(index)
            } else {
                Stop::Machine(format!(
                    "{context}: {error}; undo the change of type, or upgrade this node"
                ))
            }
        })
    }
}

/// Runs the application's code, and turns a panic into an error.
fn guarded<T>(work: impl FnOnce() -> io::Result<T>) -> io::Result<T> {
    panic::catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|panic| {
        Err(io::Error::other(format!(
            "it panicked ({})",
            panic_message(&*panic)
        )))
    })
}
