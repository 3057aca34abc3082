//! Files that are whole or not there: written beside their place, then renamed.

use std::fs::{self, File};
use std::io::Write as _;
use std::path::Path;

use crate::failure::Failure;

/// Writes a file so that a crash, of the machine too, leaves the old one or the new one.
pub(crate) fn write(path: &Path, content: &str) -> Result<(), Failure> {
    // A rename would replace a symbolic link, instead of its target.
    let target = path.canonicalize().unwrap_or_else(|_| path.into());
    let mut beside = target.as_os_str().to_owned();
    beside.push(".new");
    let write = || {
        // A rename would replace a device or a pipe, such as `/dev/stdout`.
        if path.metadata().is_ok_and(|it| !it.is_file()) {
            return fs::write(path, content);
        }
        let mut file = File::create(&beside)?;
        file.write_all(content.as_bytes())?;
        // A name may reach the disk before the content does.
        file.sync_all()?;
        fs::rename(&beside, &target)
    };
    write().map_err(|error| Failure::Unwritable(path.into(), error))
}
