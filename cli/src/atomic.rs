//! Writing a file whole or not at all: beside its place first, and then renamed.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::Path;

use crate::failure::Failure;
use crate::output;

/// Writes a file so that a crash, of the machine too, leaves the old one or the new one.
///
/// A path to one of this program's open descriptors, such as `/dev/stdout`, continues that stream instead.
pub(crate) fn write(path: &Path, content: &str) -> Result<(), Failure> {
    let written = match open_stream(path) {
        Some(mut stream) => io::stdout()
            .flush()
            .and_then(|()| stream.write_all(content.as_bytes()))
            .or_else(|error| {
                if output::is_closed(&error) {
                    Ok(())
                } else {
                    Err(error)
                }
            }),
        // A rename would replace a device or a pipe.
        None if path.metadata().is_ok_and(|it| !it.is_file()) => fs::write(path, content),
        None => replace(path, content),
    };
    written.map_err(|error| Failure::Unwritable(path.into(), error))
}

fn replace(path: &Path, content: &str) -> io::Result<()> {
    // A rename would replace a symbolic link, instead of its target.
    let target = path.canonicalize().unwrap_or_else(|_| path.into());
    let mut beside = target.as_os_str().to_owned();
    beside.push(".new");
    let mut file = File::create(&beside)?;
    let written = file
        .write_all(content.as_bytes())
        // The name may reach the disk before the content does.
        .and_then(|()| file.sync_all())
        .and_then(|()| fs::rename(&beside, &target));
    if written.is_err() {
        // The part would take the last free space. The first error is the one to report.
        let _ = fs::remove_file(&beside);
    }
    written
}

/// Returns the stream that a path names, if the shell may have redirected it to a file. Replacing that file would
/// discard what the stream has written to it.
#[cfg(unix)]
fn open_stream(path: &Path) -> Option<File> {
    use std::os::fd::AsFd as _;
    use std::os::unix::fs::MetadataExt as _;

    let id = |metadata: fs::Metadata| (metadata.dev(), metadata.ino());
    let named = id(path.metadata().ok()?);
    // A copy of the descriptor shares its offset, so later output does not overwrite this.
    let standard = [
        io::stdout().as_fd().try_clone_to_owned(),
        io::stderr().as_fd().try_clone_to_owned(),
    ];
    let mut standard = standard.into_iter().flatten().map(File::from);
    standard
        .find(|stream| stream.metadata().is_ok_and(|it| id(it) == named))
        .or_else(|| {
            let is_descriptor = ["/dev/fd", "/proc/self/fd"]
                .iter()
                .any(|it| path.starts_with(it));
            is_descriptor.then(|| File::options().append(true).open(path).ok())?
        })
}

#[cfg(not(unix))]
fn open_stream(_: &Path) -> Option<File> {
    None
}
