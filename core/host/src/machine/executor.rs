//! Performs a node's tasks on a Rust state machine.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use std::io::{self, Read, Seek, Write};
use std::panic::{AssertUnwindSafe, catch_unwind};

use quorate_base::codec::{hash_with_seed, put_bytes};

use super::encoding::{decode_command, encode_reply};
use super::{StateStore, snapshot_file};
use crate::bookmark::Commit;
use crate::framing::Framing;
use crate::replicated::{ApplyError, Context, Execution, Replicated};
use crate::task::{Batch, Report};

/// A state machine together with its session table. The node must use [`Framing::Binary`].
#[derive(Clone, Debug, Default)]
pub struct Executor<M> {
    /// The first state has none.
    sessions: Option<Replicated>,
    machine: M,
    checks_names: bool,
    is_durable: bool,
    /// Whether the state has changed since its last commit.
    is_dirty: bool,
}

/// A copy of an [`Executor`]'s state, from which a snapshot is written while commands continue.
#[derive(Debug)]
pub struct Frozen<M> {
    sessions: Option<Replicated>,
    machine: M,
    checks_names: bool,
}

impl<M: StateStore> Executor<M> {
    /// Wraps a state to which no command has been applied.
    pub fn new(machine: M) -> Self {
        Self {
            sessions: None,
            machine,
            checks_names: false,
            is_durable: false,
            is_dirty: false,
        }
    }

    /// Wraps a durable store, with the result of [`Stored::attach_state`](crate::Stored::attach_state). Without a
    /// session table, it clears the store.
    ///
    /// # Errors
    ///
    /// If the store cannot be cleared.
    pub fn durable(store: M, sessions: Option<Replicated>) -> io::Result<Self> {
        let mut executor = Self::new(store);
        executor.is_durable = true;
        if sessions.is_none() {
            executor.clear()?;
        }
        executor.sessions = Some(sessions.unwrap_or_default());
        Ok(executor)
    }

    /// Performs a [`Commit`].
    ///
    /// # Errors
    ///
    /// If the store fails.
    pub fn commit(&mut self, commit: Commit) -> io::Result<()> {
        let bookmark = commit.bookmark(self.sessions.get_or_insert_default());
        self.machine.commit_state(&bookmark)?;
        self.is_dirty = false;
        Ok(())
    }

    fn clear(&mut self) -> io::Result<()> {
        if !self.is_durable {
            return self.machine.clear_state();
        }
        // The bookmark goes first, so that a crash cannot leave it beside a part of the state.
        self.machine.commit_state(&[])?;
        self.machine.clear_state()?;
        // The new state can then reuse the space of the old.
        self.machine.commit_state(&[])
    }

    /// Checks that a new snapshot file can be restored.
    ///
    /// # Errors
    ///
    /// If the file is damaged or cannot be decoded.
    pub fn check_snapshot(file: &mut (impl Read + Seek)) -> io::Result<()> {
        snapshot_file::verify_snapshot(file)?;
        snapshot_file::read::<M>(file, None).map(drop)
    }

    /// Makes later snapshots check all names, and omit them if necessary. Returns whether that is a change.
    ///
    /// Call it when [`Executor::check_snapshot`] fails with an [unknown name](super::is_unknown_name).
    pub fn check_names(&mut self) -> bool {
        !core::mem::replace(&mut self.checks_names, true)
    }

    /// Returns the application version that the state needs.
    pub fn version(&self) -> u32 {
        self.sessions.as_ref().map_or(0, |it| it.version)
    }

    /// Returns the state, for [`Task::Read`](crate::Task::Read).
    pub fn machine(&self) -> &M {
        &self.machine
    }

    /// Performs [`Task::Apply`](crate::Task::Apply). Calls `executed` after each command, so that you can
    /// [report progress](crate::Node::report_progress).
    ///
    /// # Errors
    ///
    /// If a command cannot be decoded, the state machine fails or panics, or a reply cannot be encoded.
    pub fn apply(
        &mut self,
        batch: &Batch,
        mut executed: impl FnMut(),
    ) -> Result<Report, ApplyError> {
        self.is_dirty |= !batch.entries.is_empty();
        let machine = &mut self.machine;
        let sessions = self.sessions.get_or_insert_default();
        sessions.apply(batch, |commands, context| {
            execute(machine, commands, context, &mut executed)
        })
    }

    /// Returns a copy for [`Task::Snapshot`](crate::Task::Snapshot), if the state machine supplies one.
    pub fn freeze(&self) -> Option<Frozen<M>> {
        // A view of a database would lack the open transaction.
        if self.is_durable && self.is_dirty {
            return None;
        }
        Some(Frozen {
            machine: self.machine.freeze_state()?,
            sessions: self.sessions.clone(),
            checks_names: self.checks_names,
        })
    }

    /// Performs [`Task::Snapshot`](crate::Task::Snapshot) on an empty file.
    ///
    /// # Errors
    ///
    /// If the file cannot be written, or the state cannot be encoded.
    pub fn write_snapshot(&self, file: &mut (impl Write + Seek)) -> io::Result<Report> {
        let sessions = self.sessions.as_ref();
        snapshot_file::write(file, sessions, &self.machine, self.checks_names).map(written)
    }

    /// Performs [`Task::Restore`](crate::Task::Restore). The old state is dropped first, so that memory does not
    /// double.
    ///
    /// # Errors
    ///
    /// If the file is damaged or cannot be decoded. The state is then undefined.
    pub fn restore(&mut self, index: u64, file: &mut (impl Read + Seek)) -> io::Result<Report> {
        let bytes = snapshot_file::verify_snapshot(file)?;
        self.clear()?;
        self.is_dirty = true;
        self.sessions = Some(snapshot_file::read(file, Some(&mut self.machine))?);
        Ok(Report::Restored { index, bytes })
    }
}

impl<M: StateStore> Frozen<M> {
    /// Performs [`Task::Snapshot`](crate::Task::Snapshot) on an empty file.
    ///
    /// # Errors
    ///
    /// If the file cannot be written, or the state cannot be encoded.
    pub fn write_snapshot(&self, file: &mut (impl Write + Seek)) -> io::Result<Report> {
        let sessions = self.sessions.as_ref();
        snapshot_file::write(file, sessions, &self.machine, self.checks_names).map(written)
    }
}

/// There is no digest, because equal states with a `HashMap` have different bytes.
fn written(bytes: u64) -> Report {
    let digest = None;
    Report::SnapshotWritten { bytes, digest }
}

fn execute<M: StateStore>(
    machine: &mut M,
    commands: &[u8],
    mut context: Context,
    executed: &mut impl FnMut(),
) -> Result<Execution, String> {
    let mut replies = Vec::new();
    let mut digest = 0;
    for bytes in Framing::split_binary(commands).map_err(|error| error.to_string())? {
        let position = context.position;
        let command = decode_command(bytes).map_err(|error| {
            format!("its command {position} cannot be read ({error}); restore the old type, or upgrade this node")
        })?;
        let apply = AssertUnwindSafe(|| machine.apply_command(command, context));
        let result = catch_unwind(apply).map_err(|panic| {
            let text = panic_message(&*panic);
            format!("its command {position} panicked ({text}); see it with `quorate inspect`, fix `apply`, and restart")
        })?;
        let reply = result.map_err(|error| {
            format!("the store failed at its command {position} ({error}); repair the store, and restart")
        })?;
        let encoded = encode_reply(&reply, bytes)
            .map_err(|error| format!("the reply cannot be encoded ({error})"))?;
        put_bytes(&mut replies, &encoded.bytes);
        digest = hash_with_seed(&encoded.compared, digest);
        context.position += 1;
        executed();
    }
    Ok(Execution {
        replies,
        digest: Some(digest),
    })
}

/// Returns the message in the payload of a panic.
pub fn panic_message(payload: &dyn core::any::Any) -> &str {
    let formatted = payload.downcast_ref::<String>().map(String::as_str);
    formatted
        .or_else(|| payload.downcast_ref::<&str>().copied())
        .unwrap_or("no message")
}
