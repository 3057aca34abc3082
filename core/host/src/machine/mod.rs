//! State machines written in Rust.
//!
//! Implement [`StateMachine`]. A driver wraps it in an [`Executor`], which performs the node's [tasks](crate::Task).
//! Commands, replies and snapshots are encoded in CBOR, with their field and variant names.

mod cbor;
mod encoding;
mod executor;
mod positional;
mod snapshot_file;
mod stack;
mod state;
mod store;

use std::io::{self, Read, Write};

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::replicated::Context;

pub use cbor::is_unknown_name;
pub use encoding::{EncodingError, decode, encode};
pub use executor::{Executor, Frozen, panic_message};
pub use snapshot_file::verify_snapshot;
pub use stack::STACK_BYTES;
pub use store::StateStore;

/// The state that a group replicates, and the commands that change it. A new group starts with the default value.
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
    /// Commands stay in the log across upgrades, so do not change what an existing one does. Use a new variant or field
    /// only when all nodes know it, because a node stops at a command that it cannot decode.
    type Command: Serialize + DeserializeOwned;
    /// The result of a command. Use a `Result` to reject commands.
    type Reply: Serialize + DeserializeOwned;

    /// Executes a command.
    ///
    /// It must be deterministic: no clock, no randomness, no I/O, and no iteration over a `HashMap`. Put random
    /// numbers into the command, and take the time from [`StateMachine::before_apply`].
    fn apply(&mut self, command: Self::Command) -> Self::Reply;

    /// Receives the log index and the time of the command that [`StateMachine::apply`] gets next.
    ///
    /// Store what `apply` needs, and expire what is due. It must be deterministic too. By default, it does nothing.
    fn before_apply(&mut self, context: Context) {
        let _ = context;
    }

    /// Returns a cheap copy of the state, from which a snapshot is written while commands continue.
    ///
    /// By default there is none, and commands wait until the snapshot is written.
    fn freeze(&self) -> Option<Self> {
        None
    }
}

/// A state that can be streamed to and from a snapshot.
///
/// Every type that implements `Serialize` and `Deserialize` has this trait, and a node stores it with its field and
/// variant names. To choose your own format, implement this trait in place of those two. Do not build that format on
/// these methods of a serde type, which store no names.
pub trait Snapshot: Sized {
    /// Writes the whole state.
    ///
    /// # Errors
    ///
    /// If `out` fails, or the state cannot be encoded. The node then keeps its log, and tries again later.
    fn write_snapshot(&self, out: &mut dyn Write) -> io::Result<()>;

    /// Reads a state that [`Snapshot::write_snapshot`] wrote. It must read `input` to its end.
    ///
    /// # Errors
    ///
    /// If `input` fails, or does not hold a state. The node then stops.
    fn read_snapshot(input: &mut dyn Read) -> io::Result<Self>;

    /// Writes the state of a group that has an ID.
    #[doc(hidden)]
    fn write_named(&self, out: &mut dyn Write) -> io::Result<()> {
        self.write_snapshot(out)
    }

    /// Writes like `write_named`, but checks all names, and omits them if the types cannot read one.
    #[doc(hidden)]
    fn write_checked(&self, out: &mut dyn Write) -> io::Result<()> {
        self.write_snapshot(out)
    }

    /// Reads a state that `write_named` or `write_checked` wrote.
    #[doc(hidden)]
    fn read_named(input: &mut dyn Read) -> io::Result<Self> {
        Self::read_snapshot(input)
    }
}

impl<T: Serialize + DeserializeOwned> Snapshot for T {
    fn write_snapshot(&self, out: &mut dyn Write) -> io::Result<()> {
        positional::write(self, out)
    }

    fn read_snapshot(input: &mut dyn Read) -> io::Result<Self> {
        positional::read(input, stack::Stack::for_reading()).map_err(|error| {
            match error.raw_os_error() {
                Some(_) => error,
                None => io::Error::new(
                    error.kind(),
                    alloc::format!(
                        "{error}; only the type that wrote a snapshot without names can read it"
                    ),
                ),
            }
        })
    }

    fn write_named(&self, out: &mut dyn Write) -> io::Result<()> {
        state::write(self, out)
    }

    fn write_checked(&self, out: &mut dyn Write) -> io::Result<()> {
        state::write_checked(self, out)
    }

    fn read_named(input: &mut dyn Read) -> io::Result<Self> {
        state::read(input)
    }
}
