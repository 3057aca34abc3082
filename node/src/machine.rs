//! The thread that owns the state machine, and the one that writes a frozen state to a snapshot.

use std::panic::{self, AssertUnwindSafe};
use std::sync::{Arc, mpsc};
use std::{io, thread};

use quorate_host::machine::{Executor, StateMachine};
use quorate_host::{Batch, File, Input, Report, Stop};

use crate::directory::Directory;
use crate::driver::Events;
use crate::storage::PacedFile;

/// A read, which passes its result to the caller by itself.
pub(crate) type Query<M> = Box<dyn FnOnce(&M) + Send>;

/// The host's tasks, with each read replaced by its query.
///
/// Their queue is bounded: the host waits for the report of each batch, and each query holds a permit.
pub(crate) enum Work<M> {
    Apply(Batch),
    Snapshot(File),
    Restore(u64),
    Read(Vec<Query<M>>),
}

/// Starts the thread. It ends when the sender is dropped, or after its first failure.
pub(crate) fn start<M: StateMachine + Send + 'static>(
    directory: Arc<Directory>,
    events: Events,
) -> io::Result<mpsc::Sender<Work<M>>> {
    let (sender, queue) = mpsc::channel();
    spawn("quorate-machine", events.clone(), move || {
        let mut executor = Executor::default();
        for work in queue {
            if let Some(report) = perform(&mut executor, work, &directory, &events)? {
                events.blocking_send(Input::Report(report));
            }
        }
        Ok(())
    })?;
    Ok(sender)
}

fn perform<M: StateMachine + Send + 'static>(
    executor: &mut Executor<M>,
    work: Work<M>,
    directory: &Directory,
    events: &Events,
) -> Result<Option<Report>, Stop> {
    match work {
        Work::Apply(batch) => match executor.apply(&batch) {
            Ok(report) => Ok(Some(report)),
            Err(error) => Err(Stop::Machine(error.to_string())),
        },
        Work::Snapshot(name) => {
            let failure = failure("write", directory, name);
            let mut file = PacedFile::create(directory, name).map_err(&failure)?;
            let Some(frozen) = executor.freeze() else {
                let report = executor.write_snapshot(&mut file);
                return report.map(Some).map_err(failure);
            };
            let events = events.clone();
            let spawned = spawn("quorate-snapshot", events.clone(), move || {
                let report = frozen.write_snapshot(&mut file).map_err(failure)?;
                events.blocking_send(Input::Report(report));
                Ok(())
            });
            spawned.map_err(|error| Stop::Machine(format!("cannot start a thread: {error}")))?;
            Ok(None)
        }
        Work::Restore(index) => {
            let name = File::Snapshot(index);
            let file = directory.open_file(name);
            let report = file.and_then(|mut file| executor.restore(index, &mut file));
            report.map(Some).map_err(failure("load", directory, name))
        }
        Work::Read(queries) => {
            for query in queries {
                query(executor.machine());
            }
            Ok(None)
        }
    }
}

/// Runs the application's code on a new thread, and stops the node if it fails or panics.
fn spawn(
    name: &str,
    events: Events,
    work: impl FnOnce() -> Result<(), Stop> + Send + 'static,
) -> io::Result<()> {
    let run = move || {
        let result = panic::catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|panic| {
            let text = panic.downcast_ref::<String>().map(String::as_str);
            let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
            let text = text.unwrap_or("no message");
            Err(Stop::Machine(format!(
                "it panicked ({text}); fix it, and restart the node"
            )))
        });
        if let Err(reason) = result {
            events.blocking_send(Input::Stop(reason));
        }
    };
    thread::Builder::new().name(name.into()).spawn(run)?;
    Ok(())
}

/// Blames the disk for an error of the operating system, and the state machine for any other.
fn failure(verb: &str, directory: &Directory, file: File) -> impl Fn(io::Error) -> Stop + use<> {
    let context = format!("cannot {verb} {}", directory.path_of(file).display());
    move |error| match error.raw_os_error() {
        Some(_) => Stop::Storage(format!("{context}: {error}")),
        None => Stop::Machine(format!("{context}: {error}")),
    }
}
