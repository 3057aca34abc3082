//! A model of one process, built from its inputs and outputs.
//!
//! The [oracle](super::oracle) sees what reaches a client or a state machine. This model sees the rest: a status that
//! is wrong, a file that is left behind, a field that a restart loses, and a frame that is late or needless.

mod files;
mod links;
mod requests;
mod status;
mod transfers;

use std::collections::{BTreeMap, BTreeSet};

use quorate_base::Micros;
use quorate_host::{Input, Options, Output, Report, RequestId, Task, Warning};

use self::files::Files;
use self::links::Link;
use self::requests::Asked;
use self::transfers::Transfers;
use super::process::ProcessId;
use super::{Checked, World};

/// Fails with a formatted description unless a condition holds.
macro_rules! require {
    ($holds:expr, $($description:tt)*) => {
        let holds: bool = $holds;
        if !holds {
            return Err(format!($($description)*));
        }
    };
}
use require;

pub(super) struct Watch {
    /// The options of the node, without its observer.
    options: Options,
    is_ready: bool,
    /// Whether the node has had an input since it last came to rest, and so has run a turn.
    has_input: bool,
    /// The open links, from the oldest.
    links: Vec<Link>,
    files: Files,
    transfers: Transfers,
    requests: BTreeMap<RequestId, Asked>,
    /// The last index that the state machine was given, and the last that it has reported.
    assigned: u64,
    applied: u64,
    snapshot_bytes: u64,
    failed_snapshots: u64,
    /// The last index of each batch that has results, with the time at which the node heard of them.
    results: Vec<(u64, Option<Micros>)>,
    /// The marks of the entries that it has forwarded.
    marks: BTreeSet<u64>,
    /// How often it has sent what its peer already had, or failed a request. That needs a fault.
    pub(super) waste: usize,
}

impl Watch {
    pub(super) fn new(options: &Options) -> Self {
        let mut options = options.clone();
        options.observer = None;
        Self {
            options,
            is_ready: false,
            has_input: false,
            links: Vec::new(),
            files: Files::default(),
            transfers: Transfers::default(),
            requests: BTreeMap::new(),
            assigned: 0,
            applied: 0,
            snapshot_bytes: 0,
            failed_snapshots: 0,
            results: Vec::new(),
            marks: BTreeSet::new(),
            waste: 0,
        }
    }

    pub(super) fn executed(&mut self, index: u64) {
        self.results.push((index, None));
    }

    pub(super) fn input(&mut self, input: &Input) {
        self.has_input = true;
        self.files.input(input);
        self.link_input(input);
        match *input {
            Input::Request {
                id,
                ref request,
                deadline,
            } => drop(self.requests.insert(id, Asked::new(request, deadline))),
            Input::Report(Report::Applied { last_index, .. }) => {
                self.applied = self.applied.max(last_index);
            }
            Input::Report(Report::Restored { index, bytes }) => {
                (self.applied, self.snapshot_bytes) = (index, bytes);
            }
            Input::Report(Report::SnapshotWritten { bytes, .. }) => self.snapshot_bytes = bytes,
            _ => {}
        }
    }

    fn backlog_limit(&self) -> u64 {
        let least = self.snapshot_bytes.min(self.options.max_log_bytes);
        least.max(self.options.max_backlog_bytes)
    }
}

impl World {
    pub(super) fn watch_output(&mut self, pid: ProcessId, output: &Output) -> Checked {
        let (now, server) = (self.now, self.server_mut(pid.node));
        let process = server.process.as_mut().expect("it has been polled");
        let (watch, node) = (&mut process.watch, &process.node);
        let checked = match *output {
            Output::Ready => {
                // A restored group continues at a much higher index.
                watch.applied = watch.applied.max(node.raft().snapshot().position.index);
                watch.is_ready = true;
                Ok(())
            }
            Output::Task(Task::Apply(ref batch)) => {
                watch.assigned = batch.last_index;
                Ok(())
            }
            Output::Warning(Warning::SnapshotFailed(_)) => {
                watch.failed_snapshots += 1;
                Ok(())
            }
            Output::Warning(Warning::Backlog(bytes)) if bytes <= watch.backlog_limit() => {
                Err(format!("warns of a backlog of only {bytes} bytes"))
            }
            Output::Failed { request, ref error } => watch.check_error(now, node, request, error),
            _ => watch.link_output(now, &server.disk, output),
        };
        checked
            .and_then(|()| watch.transfers.output(now, output))
            .and_then(|()| watch.files.output(now, watch.is_ready, output))
            .map_err(|error| format!("{} {error}", pid.node))
    }

    /// Checks a node that has no more outputs.
    pub(super) fn watch_rest(&mut self, pid: ProcessId) -> Checked {
        // The unit tests are not optimized. Under random faults, the sweep of the integration tests does this faster.
        if cfg!(test) && self.setup.faults != crate::Faults::none() {
            return Ok(());
        }
        let (now, server) = (self.now, self.server_mut(pid.node));
        let Some(process) = server.process.as_mut().filter(|it| it.pid == pid) else {
            return Ok(());
        };
        let (watch, node) = (&mut process.watch, &process.node);
        let has_input = std::mem::take(&mut watch.has_input);
        if !has_input || !watch.is_ready {
            return Ok(());
        }
        let mut check = || {
            let status = node.status();
            watch.check_status(node, &status)?;
            if node.is_stopped() {
                return Ok(());
            }
            let is_durable = server.database.is_durable();
            watch.files.check_stall(now, &status, is_durable)?;
            watch.check_announcements(now, node, &status, is_durable)?;
            watch.check_digests(now)?;
            watch.end_transfers(now, &status);
            watch.check_files(now, node, &server.disk, &server.database)
        };
        check().map_err(|error| format!("{} {error}", pid.node))
    }
}
