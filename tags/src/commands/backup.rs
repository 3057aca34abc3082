//! Saving a node's data to a file, restoring it, and recovering a damaged log.

use std::io::{self, IsTerminal, Read, Write};
use std::path::{Path, PathBuf};

use clap::Args;
use quorate_node::tags::{TagError, TagNode, TagStore, TagStoreError};
use tempfile::NamedTempFile;
use ureq::http::Response;
use ureq::{Body, BodyReader};

use super::remote::Target;
use super::serve::{DEFAULT_CLUSTER, DEFAULT_FOLDER};
use super::{Result, progress, read};
use crate::http::headers;

/// Ends a short download on standard output, which cannot be taken back, so that `import` and `restore` refuse it.
pub(super) const INCOMPLETE: &[u8] = b"INCOMPLETE DOWNLOAD";

#[derive(Args)]
pub(crate) struct Download {
    /// The file to write, or - for standard output
    #[arg(default_value = "-")]
    file: PathBuf,
    /// Replace the file if it exists
    #[arg(long)]
    overwrite: bool,
    #[command(flatten)]
    target: Target,
}

#[derive(Args)]
pub(crate) struct Restore {
    /// The backup
    file: PathBuf,
    /// The node's folder, which must have no log
    #[arg(long, env = "QUORATE_TAGS_DIR", default_value = DEFAULT_FOLDER)]
    dir: PathBuf,
    /// The name of the cluster that the node will belong to
    #[arg(long, env = "QUORATE_TAGS_CLUSTER", default_value = DEFAULT_CLUSTER)]
    cluster: String,
    /// Found a new cluster, to go back in time or for staging. --cluster must be a name that you have never used
    #[arg(long)]
    fork: bool,
}

#[derive(Args)]
pub(crate) struct Recover {
    /// The folder of the stopped node
    #[arg(long, env = "QUORATE_TAGS_DIR", default_value = DEFAULT_FOLDER)]
    dir: PathBuf,
}

impl Download {
    pub(crate) fn run(&self, path: &str) -> Result {
        let is_printed = self.file == Path::new("-");
        if is_printed && path == "/backup" && io::stdout().is_terminal() {
            return Err("a backup is binary; pass the name of a file".into());
        }
        if !is_printed && !self.overwrite && self.file.exists() {
            return Err(format!(
                "{} exists; choose another name, or pass --overwrite",
                self.file.display()
            )
            .into());
        }
        let mut body = Checked::new(self.target.connect()?.download(path)?)?;
        if is_printed {
            return match io::copy(&mut body, &mut io::stdout().lock()) {
                Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
                    // The output itself may be what has failed.
                    let _ = io::stdout().write_all(INCOMPLETE);
                    Err(format!("the output is incomplete: {error}").into())
                }
                _ => Ok(()),
            };
        }
        let saved = save(
            progress("{spinner} Saving {bytes}", 0).wrap_read(body),
            &self.file,
        );
        let bytes =
            saved.map_err(|error| format!("{} was not written: {error}", self.file.display()))?;
        eprintln!("Saved {bytes} bytes in {}.", self.file.display());
        Ok(())
    }
}

/// A body that fails if it ends before the size that its node has announced.
struct Checked {
    body: BodyReader<'static>,
    missing_lines: usize,
    missing_bytes: usize,
}

impl Checked {
    fn new(response: Response<Body>) -> Result<Self> {
        let number = |name| response.headers().get(name)?.to_str().ok()?.parse().ok();
        let (lines, bytes) = (number(headers::OBJECTS), number(headers::BYTES));
        // Without a size, a body that a proxy has ended early would pass for a complete one.
        if lines.is_none() && bytes.is_none() {
            return Err(
                "the download has no size; let your proxy pass the headers Quorate-Objects and Quorate-Bytes".into(),
            );
        }
        Ok(Self {
            missing_lines: lines.unwrap_or(0),
            missing_bytes: bytes.unwrap_or(0),
            body: response.into_body().into_reader(),
        })
    }
}

impl Read for Checked {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.body.read(buffer)?;
        let lines = buffer[..length].split(|&byte| byte == b'\n').count() - 1;
        self.missing_lines = self.missing_lines.saturating_sub(lines);
        self.missing_bytes = self.missing_bytes.saturating_sub(length);
        if length == 0 && !buffer.is_empty() && (self.missing_lines, self.missing_bytes) != (0, 0) {
            return Err(io::Error::other(
                "the download ended early; check the node, and try again",
            ));
        }
        Ok(length)
    }
}

/// A download that fails must not replace an earlier one.
fn save(mut body: impl Read, path: &Path) -> io::Result<u64> {
    if path.metadata().is_ok_and(|it| !it.is_file()) {
        return Err(io::Error::other("it is not a regular file"));
    }
    // Through a link, so that the link stays.
    let path = path.canonicalize().or_else(|_| std::path::absolute(path))?;
    let mut file = NamedTempFile::new_in(path.with_file_name(""))?;
    let bytes = io::copy(&mut body, &mut file)?;
    file.as_file().sync_all()?;
    file.persist(path)?;
    Ok(bytes)
}

impl Restore {
    pub(crate) fn run(&self) -> Result {
        let checking = progress("{spinner} Checking the backup", 0);
        let mut log = read(&self.file)?;
        let explain = |error| match error {
            TagError::Store(TagStoreError::Log(why)) => {
                format!("{} is not a complete backup: {why}", self.file.display())
            }
            error => explain(error),
        };
        if self.fork {
            log = TagStore::fork(&log, &self.cluster).map_err(|error| explain(error.into()))?;
        }
        TagNode::restore(&self.dir, &self.cluster, &log).map_err(explain)?;
        drop(checking);
        eprintln!(
            "Restored. Start the node with --dir {} --cluster {}.",
            self.dir.display(),
            self.cluster
        );
        Ok(())
    }
}

impl Recover {
    pub(crate) fn run(&self) -> Result {
        let dropped = TagNode::recover(&self.dir).map_err(|error| match error {
            TagError::Store(TagStoreError::Log(why)) => format!(
                "{why}; dropping the last record does not repair that, so move the folder away, \
                 and restore a backup or let the node copy its peers"
            ),
            error => explain(error),
        })?;
        match dropped {
            0 => eprintln!("The log is not damaged."),
            bytes => eprintln!(
                "Moved the last record, of {bytes} bytes, to tags.dropped. Start the node."
            ),
        }
        Ok(())
    }
}

/// Gives the library's advice in terms of this program's options.
pub(super) fn explain(error: TagError) -> String {
    match error {
        TagError::Store(TagStoreError::ForeignLog { name, .. }) => format!(
            "the data belongs to the cluster {name:?}; correct --cluster or --dir, \
             or use `restore --fork` to found a new cluster from it"
        ),
        TagError::Store(TagStoreError::UnnamedLog) => {
            "the log has no cluster name; use `restore --fork` to name it".into()
        }
        TagError::Store(TagStoreError::Log(why)) => {
            format!("{why}; if no newer version wrote the log, try `quorate-tags recover`")
        }
        error => error.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn download(header: &str, size: usize) -> Result<String> {
        let body = Body::builder().data("a\nb\n");
        let response = Response::builder().header(header, size).body(body)?;
        Ok(io::read_to_string(Checked::new(response)?)?)
    }

    #[test]
    fn a_download_must_announce_its_size_and_reach_it() {
        for (header, size) in [("quorate-objects", 2), ("quorate-bytes", 4)] {
            assert_eq!(download(header, size).unwrap(), "a\nb\n");
            let error = download(header, size + 1).unwrap_err();
            assert!(error.to_string().contains("ended early"), "{error}");
        }
        let error = download("content-length", 4).unwrap_err();
        assert!(error.to_string().contains("has no size"), "{error}");
    }
}
