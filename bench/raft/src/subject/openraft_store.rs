//! The log and the state machine of an `openraft` node, in memory.

use std::cell::{Cell, RefCell};
use std::fmt::{self, Debug, Display};
use std::io;
use std::ops::{Bound, RangeBounds};
use std::rc::Rc;
use std::time::Duration;

use futures_util::{Stream, TryStreamExt};
use openraft::storage::{EntryResponder, IOFlushed, RaftLogStorage, RaftStateMachine};
use openraft::type_config::alias::{
    EntryOf, LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf, VoteOf,
};
use openraft::{EmptyNode, EntryPayload, LogState, RaftLogReader, RaftSnapshotBuilder};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use tokio::sync::Notify;
use tokio::task::spawn_local;
use tokio::time::sleep;

use crate::command::{COMMAND_BYTES, Machine};

openraft::declare_raft_types!(pub(crate) Types: D = Command, R = (), Node = EmptyNode);

/// A command. Unless it is encoded, the nodes share its bytes, as they do in the other libraries.
#[derive(Clone, Debug)]
pub(crate) struct Command(pub(crate) Rc<[u8; COMMAND_BYTES]>);

impl Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("command")
    }
}

/// One byte string, which is much faster than a sequence of bytes.
impl Serialize for Command {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&*self.0)
    }
}

impl<'de> Deserialize<'de> for Command {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let bytes = <&[u8]>::deserialize(deserializer)?;
        Ok(Self(Rc::new(bytes.try_into().map_err(de::Error::custom)?)))
    }
}

/// A handle to the storage of one node.
#[derive(Clone)]
pub(crate) struct Store(pub(crate) Rc<Contents>);

#[derive(Default)]
pub(crate) struct Contents {
    pub(crate) log: RefCell<Vec<EntryOf<Types>>>,
    pub(crate) vote: Cell<Option<VoteOf<Types>>>,
    pub(crate) machine: Cell<Machine>,
    /// The time that a write takes, or `None` if it is durable immediately.
    pub(crate) sync_time: Option<Duration>,
    /// Notified whenever the node has applied entries.
    pub(crate) progress: Rc<Notify>,
}

impl RaftLogReader<Types> for Store {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug>(
        &mut self,
        range: R,
    ) -> io::Result<Vec<EntryOf<Types>>> {
        let log = self.0.log.borrow();
        let start = match range.start_bound() {
            Bound::Included(&index) => place(index),
            Bound::Excluded(&index) => place(index) + 1,
            Bound::Unbounded => 0,
        };
        let end = match range.end_bound() {
            Bound::Included(&index) => place(index) + 1,
            Bound::Excluded(&index) => place(index),
            Bound::Unbounded => log.len(),
        };
        let entries = log.get(start..end.min(log.len()));
        Ok(entries.unwrap_or_default().to_vec())
    }

    async fn read_vote(&mut self) -> io::Result<Option<VoteOf<Types>>> {
        Ok(self.0.vote.get())
    }
}

impl RaftLogStorage<Types> for Store {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        Ok(LogState {
            last_purged_log_id: None,
            last_log_id: self.0.log.borrow().last().map(|entry| entry.log_id),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &VoteOf<Types>) -> io::Result<()> {
        if let Some(sync_time) = self.0.sync_time {
            sleep(sync_time).await;
        }
        self.0.vote.set(Some(*vote));
        Ok(())
    }

    async fn append<I>(&mut self, entries: I, flushed: IOFlushed<Types>) -> io::Result<()>
    where
        I: IntoIterator<Item = EntryOf<Types>>,
    {
        self.0.log.borrow_mut().extend(entries);
        match self.0.sync_time {
            None => flushed.io_completed(Ok(())),
            Some(sync_time) => drop(spawn_local(async move {
                sleep(sync_time).await;
                flushed.io_completed(Ok(()));
            })),
        }
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogIdOf<Types>>) -> io::Result<()> {
        let length = last.map_or(0, |last| place(last.index) + 1);
        self.0.log.borrow_mut().truncate(length);
        Ok(())
    }

    async fn purge(&mut self, _: LogIdOf<Types>) -> io::Result<()> {
        unreachable!("snapshots are off")
    }
}

impl RaftStateMachine<Types> for Store {
    type SnapshotData = ();
    type SnapshotBuilder = Self;

    /// Called only at startup, when nothing has been applied.
    async fn applied_state(
        &mut self,
    ) -> io::Result<(Option<LogIdOf<Types>>, StoredMembershipOf<Types>)> {
        Ok(Default::default())
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types>>> + Unpin,
    {
        let mut machine = self.0.machine.get();
        while let Some((entry, responder)) = entries.try_next().await? {
            if let EntryPayload::Normal(command) = &entry.payload {
                machine.apply(&*command.0);
            }
            if let Some(responder) = responder {
                responder.send(());
            }
        }
        self.0.machine.set(machine);
        self.0.progress.notify_one();
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn install_snapshot(&mut self, _: &SnapshotMetaOf<Types>, (): ()) -> io::Result<()> {
        unreachable!("snapshots are off")
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<SnapshotOf<Types, ()>>> {
        Ok(None)
    }
}

impl RaftSnapshotBuilder<Types> for Store {
    type SnapshotData = ();

    async fn build_snapshot(&mut self) -> io::Result<SnapshotOf<Types, ()>> {
        unreachable!("snapshots are off")
    }
}

/// Converts a log index or a node ID into an index of a vector.
pub(crate) fn place(index: u64) -> usize {
    usize::try_from(index).expect("the log is in memory")
}
