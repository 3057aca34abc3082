//! A tag store with its log in memory, and with meters for its CPU time and its heap.

use std::convert::Infallible;
use std::time::Duration;

use quorate_base::{Micros, NodeId};
use quorate_replica::Mutation;
use quorate_replica::keyspace::{Operation, TagValue};
use quorate_tag_store::{ClusterConfig, LogFiles, TagStore, TagStoreError};

use cpu_time::ThreadTime;
use peak_alloc::PeakAlloc;

#[global_allocator]
static HEAP: PeakAlloc = PeakAlloc;

/// Reserved for each file at the start, so that the files do not count as the node's memory.
const FILE_BYTES: usize = 2 << 30;

pub(crate) type Messages = Vec<Vec<u8>>;

pub(crate) struct Node {
    pub(crate) store: TagStore,
    pub(crate) files: Files,
    pub(crate) opening: Duration,
    pub(crate) longest_turn: Duration,
    pub(crate) memory: usize,
    pub(crate) peak_memory: usize,
    peer: NodeId,
}

pub(crate) struct Files {
    pub(crate) log: Vec<u8>,
    draft: Vec<u8>,
    pub(crate) rewrites: usize,
}

impl Node {
    /// Opens one of the nodes 1 to `members`, of which there are at most two.
    pub(crate) fn open(node: u64, members: u64, log: &[u8], now: Micros) -> Self {
        let mut files = Files {
            log: Vec::with_capacity(FILE_BYTES),
            draft: Vec::with_capacity(FILE_BYTES),
            rewrites: 0,
        };
        files.log.extend_from_slice(log);
        let (before, start) = (HEAP.current_usage(), ThreadTime::now());
        let config = ClusterConfig::new("benchmark", (1..=members).map(NodeId));
        let store = TagStore::open_named(config, NodeId(node), log, now, now.0.to_le_bytes());
        let mut store = store.expect("a valid log");
        commit(&mut store, now, &mut files);
        let memory = HEAP.current_usage() - before;
        Self {
            store,
            files,
            opening: start.elapsed(),
            longest_turn: Duration::ZERO,
            memory,
            peak_memory: memory,
            peer: NodeId(3 - node),
        }
    }

    /// One turn of a host's loop. A write that arrives meanwhile waits for all of it.
    pub(crate) fn turn(&mut self, now: Micros, inbox: &Messages, writes: &[Mutation]) -> Messages {
        HEAP.reset_peak_usage();
        let (before, start) = (HEAP.current_usage(), ThreadTime::now());
        for message in inbox {
            self.store
                .receive(now, self.peer, message)
                .expect("a valid message");
        }
        for write in writes {
            let result = self.store.write(now, write.clone());
            assert!(matches!(result, Ok(()) | Err(TagStoreError::NotReady)));
        }
        let messages = commit(&mut self.store, now, &mut self.files);
        self.longest_turn = self.longest_turn.max(start.elapsed());
        self.peak_memory = self
            .peak_memory
            .max(self.memory + HEAP.peak_usage() - before);
        // The messages are the network's from here on.
        let sent = messages
            .iter()
            .map(|(_, bytes)| bytes.capacity())
            .sum::<usize>();
        self.memory = self.memory + HEAP.current_usage() - before - sent;
        messages.into_iter().map(|(_, bytes)| bytes).collect()
    }
}

fn commit(store: &mut TagStore, now: Micros, files: &mut Files) -> Vec<(NodeId, Vec<u8>)> {
    let (stored, messages) = store.commit_to(now, files);
    stored.expect("the files are in memory");
    messages
}

impl LogFiles for Files {
    type Error = Infallible;

    fn write_log(&mut self, _offset: u64, bytes: &[u8]) -> Result<(), Infallible> {
        self.log.extend_from_slice(bytes);
        Ok(())
    }

    fn write_draft(&mut self, offset: u64, bytes: &[u8]) -> Result<(), Infallible> {
        self.draft.truncate(offset.try_into().expect("a length"));
        self.draft.extend_from_slice(bytes);
        Ok(())
    }

    fn install_draft(&mut self) -> Result<(), Infallible> {
        std::mem::swap(&mut self.log, &mut self.draft);
        self.draft.clear();
        self.rewrites += 1;
        Ok(())
    }
}

pub(crate) fn tag(key: &str, name: &str, value: TagValue) -> Mutation {
    let operation = Operation::Tag {
        name: name.parse().expect("a tag name"),
        value,
        source: "console".into(),
    };
    Mutation::Apply {
        key: key.into(),
        operation,
    }
}
