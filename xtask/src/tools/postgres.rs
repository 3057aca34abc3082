//! The Postgres server programs. Tests start their own instances in temporary directories.

use std::fs;
use std::path::PathBuf;

use super::{Tool, system};
use crate::process;

/// Debian keeps the server programs off PATH, in one directory for each major version.
const VERSIONS: &str = "/usr/lib/postgresql";

/// The directory to add to PATH, or `None` if the programs are already on it.
pub(super) fn find() -> Result<Option<PathBuf>, String> {
    if process::find_on_path("initdb").is_some() {
        return Ok(None);
    }
    let versions = fs::read_dir(VERSIONS).into_iter().flatten().flatten();
    let directories = versions.map(|version| version.path().join("bin"));
    let newest = directories.filter(|bin| bin.join("initdb").is_file()).max();
    newest
        .map(Some)
        .ok_or_else(|| system::advice(Tool::Postgres, "PostgreSQL"))
}
