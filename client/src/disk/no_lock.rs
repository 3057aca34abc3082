//! Refuses directories on systems without Unix sockets, which the lock needs.

use std::io;
use std::path::Path;

#[derive(Debug)]
pub(super) enum Lock {}

impl Lock {
    pub(super) fn acquire(_: &Path) -> io::Result<Self> {
        Err(io::Error::new(
            io::ErrorKind::Unsupported,
            "directories need Linux or macOS. Use `Document::new`.",
        ))
    }
}
