//! The recording state machine. A command is a number, and its reply is its position among the executed commands.

use std::collections::VecDeque;

use quorate_base::Micros;
use quorate_base::codec::{DecodeError, Reader, hash, put_varint};
use quorate_host::{
    Batch, Commit, Execution, File, Framing, Input, Operation, Replicated, Report, Task,
};

use super::clients::Outcome;
use super::drawn::op;
use super::process::ProcessId;
use super::{Checked, Event, FAULTS_END, World};
use crate::disk::FULL;
use crate::run::Instance;

pub(super) struct Machine {
    pub(super) instance: Instance,
    /// The whole state: the initial state that it stems from, and the number of executed commands.
    pub(super) first_state: u64,
    pub(super) executed: usize,
    pub(super) sessions: Replicated,
    pub(super) tasks: VecDeque<Work>,
    pub(super) stalled_until: Micros,
    /// How long each of the next entries takes in a durable state, and when the slow batch in progress ends.
    pub(super) slow_entries: VecDeque<Micros>,
    pub(super) busy_until: Option<Micros>,
    /// When it executed the first command since its last commit.
    pub(super) changed_at: Option<Micros>,
}

pub(super) enum Work {
    Task(Task),
    Commit(Commit),
}

impl Machine {
    pub(super) fn new(instance: Instance) -> Self {
        Self {
            instance,
            first_state: 0,
            executed: 0,
            sessions: Replicated::default(),
            tasks: VecDeque::new(),
            stalled_until: Micros::ZERO,
            slow_entries: VecDeque::new(),
            busy_until: None,
            changed_at: None,
        }
    }

    fn snapshot(&self) -> Vec<u8> {
        let mut bytes = encode(self.instance);
        put_varint(&mut bytes, self.first_state);
        bytes.extend(encode(self.executed));
        bytes.extend(self.sessions.encode());
        [&hash(&bytes).to_le_bytes(), &*bytes].concat()
    }

    /// Loads a snapshot, and returns the instance that took it.
    fn restore(&mut self, file: &[u8]) -> Option<Instance> {
        let (checksum, bytes) = file.split_first_chunk()?;
        let mut reader = Reader::new((hash(bytes).to_le_bytes() == *checksum).then_some(bytes)?);
        let origin = decode(&mut reader).ok()?;
        self.first_state = reader.varint().ok()?;
        self.executed = decode(&mut reader).ok()?;
        self.sessions = Replicated::decode(reader.ahead().get(4..)?).ok()?;
        self.changed_at = None;
        Some(origin)
    }
}

/// Encodes a command or a reply.
pub(super) fn encode_item(framing: Framing, number: usize) -> Vec<u8> {
    match framing {
        Framing::Binary => encode(number),
        Framing::Json => number.to_string().into(),
    }
}

fn encode(number: usize) -> Vec<u8> {
    let mut bytes = Vec::new();
    put_varint(&mut bytes, number as u64);
    bytes
}

fn decode(reader: &mut Reader<'_>) -> Result<usize, DecodeError> {
    Ok(usize::try_from(reader.varint()?).unwrap_or(usize::MAX))
}

/// Decodes a list of commands or of replies.
pub(super) fn decode_list(bytes: &[u8]) -> Result<Vec<usize>, String> {
    // A binary list starts with the length of a number, which is never this large.
    if let [b'[', items @ .., b']'] = bytes {
        let parse = |item| str::from_utf8(item).ok()?.parse().ok();
        let numbers: Option<_> = items.split(|byte| *byte == b',').map(parse).collect();
        return numbers.ok_or_else(|| "a list is not valid JSON".into());
    }
    let numbers = Framing::split_binary(bytes).and_then(|items| {
        let items = items.into_iter();
        items.map(|item| decode(&mut Reader::new(item))).collect()
    });
    numbers.map_err(|error| format!("a list cannot be decoded: {error}"))
}

impl World {
    pub(super) fn queue_task(&mut self, pid: ProcessId, task: Task) {
        let process = self.process(pid).expect("a running node gives tasks");
        if let Task::Read(requests) = &task {
            // The node has ended these requests, so their deadlines no longer apply.
            for request in requests {
                let open = process.requests.entry(*request);
                open.and_modify(|(_, deadline)| *deadline = Micros::MAX);
            }
        }
        self.queue_work(pid, Work::Task(task));
    }

    pub(super) fn queue_work(&mut self, pid: ProcessId, work: Work) {
        let process = self.process(pid).expect("a running node gives tasks");
        process.machine.tasks.push_back(work);
        let stalled_until = process.machine.stalled_until;
        let at = self.now.max(stalled_until) + self.delay(self.task_delay);
        self.at(at, Event::Task(pid));
    }

    pub(super) fn perform_task(&mut self, pid: ProcessId) -> Checked {
        if let Some(end) = self.end_of_slow_batch(pid) {
            self.at(end, Event::Task(pid));
            return Ok(());
        }
        let Some(machine) = self.process(pid).map(|process| &mut process.machine) else {
            return Ok(());
        };
        let task = match machine.tasks.pop_front().expect("each event has its task") {
            Work::Task(task) => task,
            Work::Commit(commit) => return self.commit(pid, commit),
        };
        match task {
            Task::Apply(batch) => self.apply(pid, &batch)?,
            Task::Restore { index } => self.restore(pid, index)?,
            Task::Read(requests) => {
                let executed = machine.executed;
                self.check_release(pid.node, executed)?;
                self.check_first_state(pid.node)?;
                for request in requests {
                    self.finish(pid, request, Outcome::Read(executed))?;
                }
            }
            Task::Snapshot { file, .. } => {
                let bytes = machine.snapshot();
                if let Some(time) = self.nemesis.snapshot_time.filter(|_| self.now < FAULTS_END) {
                    self.at(self.now + time, Event::FrozenSnapshot(pid, file, bytes));
                } else if self.random.chance(500) {
                    self.write_snapshot(pid, file, bytes);
                } else {
                    let event = Event::FrozenSnapshot(pid, file, bytes);
                    self.after(self.task_delay.times(30), event);
                }
            }
        }
        Ok(())
    }

    pub(super) fn write_snapshot(&mut self, pid: ProcessId, file: File, contents: Vec<u8>) {
        // Only first states are compared. A restore also takes a snapshot before it is ready, but after its log.
        let opening = self.process(pid).filter(|it| !it.is_ready);
        let first = opening.filter(|it| it.machine.sessions == Replicated::default());
        let digest = first.map(|it| it.machine.first_state);
        let bytes = contents.len() as u64;
        let report = Report::SnapshotWritten { bytes, digest };
        let server = self.server_mut(pid.node);
        if server.disk.is_small
            && let Some(process) = server.process.as_ref().filter(|it| it.pid == pid)
        {
            server.disk.fill(file, process.node.disk_reserve());
            self.coverage.oversized_snapshots += 1;
            self.after(self.task_delay.times(30), Event::FailedSnapshot(pid));
        } else if self
            .write_file(pid, file, contents, Input::Report(report))
            .is_err()
        {
            self.fail_snapshot(pid);
        }
    }

    pub(super) fn fail_snapshot(&mut self, pid: ProcessId) {
        let now = self.now;
        if let Some(process) = self.process(pid) {
            let before = process.node.status().failed_snapshots;
            op!(process.node, abandon_snapshot(now, FULL.into()));
            let is_counted = process.node.status().failed_snapshots == before + 1;
            assert!(
                is_counted || process.node.is_stopped(),
                "the status omits a failed snapshot"
            );
            self.wake_at(pid, now);
        }
    }

    /// Writes a file as a driver does, without a sync, and passes `done` to the node if that succeeds.
    pub(super) fn write_file(
        &mut self,
        pid: ProcessId,
        file: File,
        bytes: Vec<u8>,
        done: Input,
    ) -> Result<(), &'static str> {
        if self.process(pid).is_some() {
            self.server_mut(pid.node)
                .disk
                .perform(Operation::Write { file, bytes })?;
            self.input(pid, done);
        }
        Ok(())
    }

    fn apply(&mut self, pid: ProcessId, batch: &Batch) -> Checked {
        self.oracle.applying(batch);
        let (framing, now, error) = (self.framing, self.now, self.digest_error(pid));
        let machine = &mut self.process(pid).expect("it runs").machine;
        let (instance, first, mut commands) = (machine.instance, machine.executed, Vec::new());
        let report = machine.sessions.apply(batch, |list, context| {
            let start = first + commands.len();
            commands.extend(
                decode_list(list)?
                    .into_iter()
                    .map(|command| (command, context)),
            );
            let positions: Vec<_> = (start..first + commands.len())
                .map(|position| encode_item(framing, position))
                .collect();
            let replies = framing.join(positions.iter().map(Vec::as_slice));
            let digest = Some(hash(&replies) ^ error);
            Ok(Execution { replies, digest })
        });
        machine.executed += commands.len();
        if !commands.is_empty() {
            machine.changed_at.get_or_insert(now);
        }
        #[cfg(feature = "mutants")]
        if let Some((_, context)) = commands.last() {
            let process = self.process(pid).expect("it runs");
            process.watch.executed(context.index);
        }
        for (position, (command, context)) in (first..).zip(commands) {
            self.oracle
                .execute(instance, position, command, context.index)?;
            if error != 0 {
                self.oracle.executed_wrongly(instance, position);
            }
            self.oracle.timed(position, context)?;
            self.check_founders()?;
            self.check_first_state(pid.node)?;
            self.check_time(context.time)?;
            self.check_release(pid.node, position + 1)?;
        }
        let report = report.map_err(|error| format!("on {}, {error}", pid.node))?;
        self.input(pid, Input::Report(report));
        Ok(())
    }

    fn restore(&mut self, pid: ProcessId, index: u64) -> Checked {
        let (node, file) = (pid.node, File::Snapshot(index));
        let contents = self.server(node).disk.read(file).map(<[u8]>::to_vec);
        let contents = contents.ok_or_else(|| format!("{node} has removed {file} too early"))?;
        self.server_mut(node).database.bookmark.clear();
        let process = self.process(pid).expect("it runs");
        let from = process.machine.restore(&contents);
        let from = from.ok_or_else(|| format!("{file} of {node} is damaged"))?;
        let (executed, is_running) = (process.machine.executed, process.is_ready);
        self.coverage.installed_snapshots += usize::from(is_running);
        let instance = self.oracle.restore(node, from, executed);
        self.process(pid).expect("it runs").machine.instance = instance;
        let bytes = contents.len() as u64;
        self.input(pid, Input::Report(Report::Restored { index, bytes }));
        self.interrupt_load(pid);
        Ok(())
    }
}
