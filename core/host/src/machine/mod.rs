//! State machines written in Rust.
//!
//! Implement [`StateMachine`]. A driver wraps it in an [`Executor`], which performs the node's [tasks](crate::Task).
//! Commands, replies and snapshots are encoded with `postcard`.

mod encoding;
mod executor;
mod snapshot_file;

use std::io::{self, Read, Write};

use serde::Serialize;
use serde::de::DeserializeOwned;

pub use encoding::{EncodingError, decode, encode, encode_command};
pub use executor::{Executor, Frozen};
pub use snapshot_file::{HASH_BYTES, verify_snapshot};

/// The state that a group replicates, and the commands that change it. Every node starts with the default value.
///
/// ```
/// use std::collections::BTreeMap;
///
/// use quorate_host::machine::StateMachine;
///
/// #[derive(Default, serde::Serialize, serde::Deserialize)]
/// struct Store(BTreeMap<String, String>);
///
/// impl StateMachine for Store {
///     type Command = (String, String);
///     type Reply = Option<String>;
///
///     fn apply(&mut self, (key, value): Self::Command) -> Self::Reply {
///         self.0.insert(key, value)
///     }
/// }
///
/// assert_eq!(Store::default().apply(("a".into(), "1".into())), None);
/// ```
pub trait StateMachine: Default + Snapshot {
    /// A request to change the state.
    ///
    /// Commands stay in the log across upgrades. Add new enum variants at the end, and change no existing one. Propose
    /// a new variant only when all nodes know it, because a node stops at a command that it cannot decode.
    type Command: Serialize + DeserializeOwned;
    /// The result of a command. Use a `Result` to reject commands.
    type Reply: Serialize + DeserializeOwned;

    /// Executes a command.
    ///
    /// It must be deterministic: no clock, no randomness, no I/O, and no iteration over a `HashMap`. Put times and
    /// random numbers into the command instead.
    fn apply(&mut self, command: Self::Command) -> Self::Reply;

    /// Returns a cheap copy of the state, from which a snapshot is written while commands continue.
    ///
    /// By default there is none, and commands wait until the snapshot is written.
    fn freeze(&self) -> Option<Self> {
        None
    }
}

/// A state that can be streamed to and from a snapshot.
///
/// Every type that implements `Serialize` and `Deserialize` has this trait. The encoding has no field names, so a
/// changed type cannot read old snapshots. To choose your own format, implement this trait in place of those two.
pub trait Snapshot: Sized {
    /// Writes the whole state.
    ///
    /// # Errors
    ///
    /// If `out` fails, or the state cannot be encoded. The node then stops.
    fn write_snapshot(&self, out: &mut dyn Write) -> io::Result<()>;

    /// Reads a state that [`Snapshot::write_snapshot`] wrote. It must read `input` to its end.
    ///
    /// # Errors
    ///
    /// If `input` fails, or does not hold a state. The node then stops.
    fn read_snapshot(input: &mut dyn Read) -> io::Result<Self>;
}

impl<T: Serialize + DeserializeOwned> Snapshot for T {
    fn write_snapshot(&self, out: &mut dyn Write) -> io::Result<()> {
        encoding::write(self, out)
    }

    fn read_snapshot(input: &mut dyn Read) -> io::Result<Self> {
        encoding::read(input)
    }
}
