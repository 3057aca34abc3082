//! A node with files in memory, and a state machine that echoes its commands.

use std::collections::{BTreeMap, VecDeque};

use quorate_base::{Micros, NodeId};
use quorate_host::{
    Execution, File, Input, Node, OpenError, Operation, Options, Output, Replicated, Report,
    Request, RequestId, Stored, Task,
};

pub(crate) type Files = BTreeMap<File, Vec<u8>>;

pub(crate) const TIMEOUT: Micros = Micros::from_secs(5);

pub(crate) struct Driver {
    pub(crate) node: Node,
    pub(crate) files: Files,
    pub(crate) now: Micros,
    pub(crate) executions: usize,
    /// While it is set, tasks are not performed.
    pub(crate) is_stuck: bool,
    /// The tasks that were not performed for that reason.
    pub(crate) skipped: VecDeque<Task>,
    /// The size that it reports for every snapshot.
    pub(crate) state_bytes: u64,
    /// While it is set, snapshot tasks are returned instead of performed.
    pub(crate) holds_snapshots: bool,
    /// While it is set, jobs are returned instead of performed.
    pub(crate) holds_jobs: bool,
    pub(crate) time: Micros,
    /// The digests that it reports for every result and for every snapshot.
    pub(crate) digests: [Option<u64>; 2],
    pub(crate) sessions: Replicated,
    requests: u64,
}

pub(crate) fn options(id: u64) -> Options {
    Options::new(NodeId(id), id)
}

pub(crate) fn release(version: u32) -> Options {
    let mut options = options(1);
    options.version = version;
    options
}

pub(crate) fn read(files: &Files) -> Result<Stored, OpenError> {
    let snapshots = files.keys().map(ToString::to_string);
    let contents = |file| files.get(&file).map(Vec::as_slice);
    let snapshots = snapshots.filter_map(|name| File::snapshot_index(&name));
    Stored::read(contents(File::Journal), contents(File::Roster), snapshots)
}

impl Driver {
    pub(crate) fn new(node: Node, files: Files) -> Self {
        let mut driver = Self::unstarted(node, files);
        assert_eq!(driver.settle(), [Output::Ready]);
        driver
    }

    pub(crate) fn unstarted(node: Node, files: Files) -> Self {
        Self {
            node,
            files,
            now: Micros::ZERO,
            executions: 0,
            is_stuck: false,
            skipped: VecDeque::new(),
            state_bytes: 0,
            holds_snapshots: false,
            holds_jobs: false,
            time: Micros::ZERO,
            digests: [None; 2],
            sessions: Replicated::default(),
            requests: 0,
        }
    }

    pub(crate) fn create(options: Options, voters: &[u64]) -> Self {
        let voters: Vec<_> = voters.iter().copied().map(NodeId).collect();
        let node = Node::create(options, Stored::default(), &voters, Micros::ZERO);
        Self::new(node.unwrap(), Files::new())
    }

    /// The leader of a group of one.
    pub(crate) fn leader(options: Options) -> Self {
        let mut driver = Self::create(options, &[1]);
        driver.wait(Micros::from_secs(1));
        assert_eq!(driver.node.status().leader, Some(NodeId(1)));
        driver
    }

    /// A founder whose state is durable. It commits only in [`Driver::commit`].
    pub(crate) fn durable(options: Options, voters: &[u64]) -> Self {
        let voters: Vec<_> = voters.iter().copied().map(NodeId).collect();
        let mut stored = Stored::default();
        stored.attach_state(&[]);
        let node = Node::create(options, stored, &voters, Micros::ZERO);
        Self::new(node.unwrap(), Files::new())
    }

    /// Opens a copy of the directory, with a state in memory.
    pub(crate) fn restart(&self, options: Options) -> Self {
        let node = Node::open(options, read(&self.files).unwrap(), Micros::ZERO);
        Self::unstarted(node.unwrap(), self.files.clone())
    }

    /// The leader of a group of one that has no ID, like a group that Quorate 0.2.0 has stored.
    #[cfg(feature = "mutants")]
    pub(crate) fn without_group_id(mut options: Options) -> Self {
        options.injected_bug = Some(quorate_host::Bug::OmitsGroupId);
        Self::leader(options)
    }

    /// Performs the commit that the node asks for, and returns its bookmark.
    pub(crate) fn commit(&mut self) -> Option<Vec<u8>> {
        let commit = self.node.poll_commit()?;
        let bookmark = commit.bookmark(&self.sessions);
        self.node.finish_commit(self.now, commit);
        self.settle();
        Some(bookmark)
    }

    /// Proposes a command of this size.
    pub(crate) fn write(&mut self, bytes: usize) {
        self.request(Request::Propose(vec![7; bytes]));
    }

    /// Queues a request without running a turn. Requests are numbered from 1.
    pub(crate) fn enqueue(&mut self, request: Request) -> RequestId {
        self.requests += 1;
        let (id, deadline) = (RequestId(self.requests), self.now + TIMEOUT);
        let input = Input::Request {
            id,
            request,
            deadline,
        };
        self.node.handle(self.now, input);
        id
    }

    pub(crate) fn request(&mut self, request: Request) -> Vec<Output> {
        self.enqueue(request);
        self.settle()
    }

    pub(crate) fn handle(&mut self, input: Input) -> Vec<Output> {
        self.node.handle(self.now, input);
        self.settle()
    }

    pub(crate) fn wait(&mut self, duration: Micros) -> Vec<Output> {
        let (end, mut outputs) = (self.now + duration, self.settle());
        while self.now < end {
            self.now = self.node.deadline().min(end);
            outputs.extend(self.settle());
        }
        outputs
    }

    /// Performs jobs and tasks, and returns the other outputs.
    pub(crate) fn settle(&mut self) -> Vec<Output> {
        let mut outputs = Vec::new();
        while let Some(output) = self.node.poll(self.now) {
            let input = match output {
                Output::Store(job) if !self.holds_jobs => {
                    job.operations.into_iter().for_each(|it| self.perform(it));
                    Input::Stored(job.id)
                }
                Output::Task(task) if self.is_stuck => {
                    self.skipped.push_back(task);
                    continue;
                }
                Output::Task(task) => {
                    let Some(report) = self.execute(&task) else {
                        outputs.push(Output::Task(task));
                        continue;
                    };
                    Input::Report(report)
                }
                output => {
                    outputs.push(output);
                    continue;
                }
            };
            self.node.handle(self.now, input);
        }
        outputs
    }

    /// Performs the oldest skipped task, if there is one.
    pub(crate) fn work(&mut self) -> Option<Vec<Output>> {
        let task = self.skipped.pop_front()?;
        let report = self.execute(&task)?;
        Some(self.handle(Input::Report(report)))
    }

    /// Returns `None` for a task that is left to the test.
    fn execute(&mut self, task: &Task) -> Option<Report> {
        let bytes = self.state_bytes;
        match *task {
            Task::Apply(ref batch) => {
                let report = self.sessions.apply(batch, |commands, context| {
                    self.time = context.time;
                    self.executions += 1;
                    let (replies, digest) = (commands.to_vec(), self.digests[0]);
                    Ok(Execution { replies, digest })
                });
                Some(report.unwrap())
            }
            Task::Snapshot { file, .. } if !self.holds_snapshots => {
                self.files.insert(file, self.sessions.encode());
                let digest = self.digests[1];
                Some(Report::SnapshotWritten { bytes, digest })
            }
            Task::Restore { index } => {
                self.sessions =
                    Replicated::decode(&self.files[&File::Snapshot(index)][4..]).unwrap();
                Some(Report::Restored { index, bytes })
            }
            _ => None,
        }
    }

    pub(crate) fn perform(&mut self, operation: Operation) {
        match operation {
            Operation::Write { file, bytes } => drop(self.files.insert(file, bytes)),
            Operation::Append { file, bytes } => self.files.get_mut(&file).unwrap().extend(bytes),
            Operation::Rename { from, to } => {
                let bytes = self.files.remove(&from).unwrap();
                self.files.insert(to, bytes);
            }
            Operation::Remove(file) => drop(self.files.remove(&file)),
            Operation::Sync(_) | Operation::SyncDirectory => {}
        }
    }
}
