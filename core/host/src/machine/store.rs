//! State that the application opens itself, such as a database.

use alloc::vec::Vec;
use std::io::{self, Read, Write};

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::StateMachine;
use crate::replicated::Context;

/// A replicated state that you open yourself, and whose operations can fail, such as a database.
///
/// A new node needs an empty store, to which nothing else may write. By default, it is a disposable copy that needs no
/// syncs: at every restart, the node **clears it**, and rebuilds it from its snapshot and its log.
///
/// To make it *durable*, implement [`StateStore::state_bookmark`] and [`StateStore::commit_state`]. The node then
/// continues from the store, and takes snapshots only for transfers, backups and checkpoints. It still clears a
/// store whose bookmark is empty, and one that it rebuilds from a snapshot or its log.
///
/// For a state in memory, implement [`StateMachine`], which supplies this trait.
pub trait StateStore: Sized {
    /// A request to change the state, as in [`StateMachine::Command`].
    type Command: Serialize + DeserializeOwned;
    /// The result of a command. Use a `Result` to reject commands.
    type Reply: Serialize + DeserializeOwned;

    /// Executes a command. Its effect and its reply must depend only on the state and the arguments.
    ///
    /// # Errors
    ///
    /// If the store fails. This node then stops, and executes the command after its restart.
    fn apply_command(
        &mut self,
        command: Self::Command,
        context: Context,
    ) -> io::Result<Self::Reply>;

    /// Returns whether the store has no data that [`StateStore::clear_state`] would erase. The bookmark does not count.
    ///
    /// A new node refuses a store that has data, unless a bookmark shows that it is from the source of a restore.
    ///
    /// # Errors
    ///
    /// If the store fails. The node then does not start, and changes nothing.
    fn is_empty(&self) -> io::Result<bool>;

    /// Resets the store to the state before the first command. It need not touch the bookmark.
    ///
    /// # Errors
    ///
    /// If the store fails. The node then stops.
    fn clear_state(&mut self) -> io::Result<()>;

    /// Writes the whole state to a snapshot.
    ///
    /// # Errors
    ///
    /// If the store or `out` fails. The node then keeps its log, and tries again later.
    fn write_state(&self, out: &mut dyn Write) -> io::Result<()>;

    /// Fills the store, which was just cleared, from a snapshot. It must read `input` to its end.
    ///
    /// # Errors
    ///
    /// If the store or `input` fails, or `input` does not hold a state. The node then stops.
    fn restore_state(&mut self, input: &mut dyn Read) -> io::Result<()>;

    /// Reads a new snapshot to its end, to check that it can be restored. By default, it accepts any contents.
    ///
    /// It runs while commands continue, so it has no access to the store.
    ///
    /// # Errors
    ///
    /// If `input` does not hold a state. The node then discards the snapshot, and keeps its log.
    fn check_state(input: &mut dyn Read) -> io::Result<()> {
        io::copy(input, &mut io::sink()).map(drop)
    }

    /// Returns a view that no later change affects, such as a read transaction. Another thread calls
    /// [`StateStore::write_state`] on it. A durable store is frozen only directly after a commit.
    ///
    /// In SQLite, `BEGIN` alone freezes nothing: also read a row before you return.
    ///
    /// By default there is none, and commands wait until the snapshot is written.
    fn freeze_state(&self) -> Option<Self> {
        None
    }

    /// Returns the bookmark of the last [commit](StateStore::commit_state), or an empty one if the store is new.
    ///
    /// By default it returns `None`, which means that the store is not durable.
    ///
    /// # Errors
    ///
    /// If the store fails. The node then does not start, and changes nothing.
    ///
    /// A node commits a bookmark, if only an empty one, before it writes anything else. So return an error if the store
    /// has data, but no bookmark was ever stored: a restart then refuses a wrong database too.
    fn state_bookmark(&self) -> io::Result<Option<Vec<u8>>> {
        Ok(None)
    }

    /// Makes all changes since the last call durable, atomically with `bookmark`. That holds the applied index, the
    /// sessions, and the group's time and version.
    ///
    /// The node calls it about a second after a change, after about 1 MiB of log, and when it is closed.
    ///
    /// **No command's changes may survive a crash or a drop without this call,** or the command would run twice. So
    /// keep one transaction open between two calls. Only `clear_state` and `restore_state` may commit by themselves.
    ///
    /// # Errors
    ///
    /// If the store fails. The node then stops.
    fn commit_state(&mut self, bookmark: &[u8]) -> io::Result<()> {
        let _ = bookmark;
        Err(io::Error::other(
            "a store with `state_bookmark` must implement `commit_state`",
        ))
    }

    /// Writes a state whose types may not read their own names, for `restore_state`.
    #[doc(hidden)]
    fn write_checked_state(&self, out: &mut dyn Write) -> io::Result<()> {
        self.write_state(out)
    }

    /// Writes the state of a group that has no ID yet. A reader takes such a snapshot to have no names.
    #[doc(hidden)]
    fn write_positional_state(&self, out: &mut dyn Write) -> io::Result<()> {
        self.write_state(out)
    }

    /// Restores what `write_positional_state` wrote.
    #[doc(hidden)]
    fn restore_positional_state(&mut self, input: &mut dyn Read) -> io::Result<()> {
        self.restore_state(input)
    }

    /// Checks what `write_positional_state` wrote.
    #[doc(hidden)]
    fn check_positional_state(input: &mut dyn Read) -> io::Result<()> {
        Self::check_state(input)
    }
}

impl<M: StateMachine> StateStore for M {
    type Command = M::Command;
    type Reply = M::Reply;

    fn apply_command(&mut self, command: M::Command, context: Context) -> io::Result<M::Reply> {
        self.before_apply(context);
        Ok(self.apply(command))
    }

    /// A value in memory is no stored data.
    fn is_empty(&self) -> io::Result<bool> {
        Ok(true)
    }

    fn clear_state(&mut self) -> io::Result<()> {
        *self = M::default();
        Ok(())
    }

    fn write_state(&self, out: &mut dyn Write) -> io::Result<()> {
        self.write_named(out)
    }

    fn restore_state(&mut self, input: &mut dyn Read) -> io::Result<()> {
        M::read_named(input).map(|state| *self = state)
    }

    fn check_state(input: &mut dyn Read) -> io::Result<()> {
        M::read_named(input).map(drop)
    }

    fn freeze_state(&self) -> Option<Self> {
        self.freeze()
    }

    fn write_checked_state(&self, out: &mut dyn Write) -> io::Result<()> {
        self.write_checked(out)
    }

    fn write_positional_state(&self, out: &mut dyn Write) -> io::Result<()> {
        self.write_snapshot(out)
    }

    fn restore_positional_state(&mut self, input: &mut dyn Read) -> io::Result<()> {
        M::read_snapshot(input).map(|state| *self = state)
    }

    fn check_positional_state(input: &mut dyn Read) -> io::Result<()> {
        M::read_snapshot(input).map(drop)
    }
}
