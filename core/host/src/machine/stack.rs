//! Limits the recursion of serde, because a stack overflow would abort every node at the same command.
//!
//! The limits are in bytes and not in levels, because the size of a level depends on the type and on the build.

use std::io;

/// The stack size for a thread that applies commands, or writes or reads snapshots.
pub const STACK_BYTES: usize = 256 << 20;

pub(super) const TOO_DEEP: &str =
    "the value is nested too deeply; keep its parts in a flat collection, and refer to them by ID";

/// The part of the current thread's stack that a codec may use.
#[derive(Clone, Copy)]
pub(super) struct Stack {
    start: usize,
    bytes: usize,
}

impl Stack {
    /// For a thread of the application, which has 2 MiB by default.
    pub(super) fn of_caller() -> Self {
        Self::new(3 << 19)
    }

    /// This is far less than for reading, so that another build with larger frames can read the result.
    pub(super) fn for_writing() -> Self {
        Self::new(STACK_BYTES / 32)
    }

    pub(super) fn for_reading() -> Self {
        Self::new(STACK_BYTES / 8 * 7)
    }

    fn new(bytes: usize) -> Self {
        let start = position();
        Self { start, bytes }
    }

    pub(super) fn reduced_by(mut self, bytes: usize) -> Self {
        self.bytes = self.bytes.saturating_sub(bytes);
        self
    }

    #[inline]
    pub(super) fn check(self) -> io::Result<()> {
        if position().abs_diff(self.start) > self.bytes {
            return Err(io::Error::new(io::ErrorKind::OutOfMemory, TOO_DEEP));
        }
        Ok(())
    }
}

#[inline]
fn position() -> usize {
    let local = 0_u8;
    (&raw const local).addr()
}
