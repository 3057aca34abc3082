//! The files of a tag node: its log, the draft of the next log, what was dropped from the log, and its members.

use std::fs::{self, File};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;
use std::time::{Duration, Instant};

use quorate_base::NodeId;
use quorate_tag_store::{LogFiles, TagStore};

use super::TagError;
use super::config::Members;
use crate::directory::{Directory, create_with_mode};

const LOG: &str = "tags.log";
const DRAFT: &str = "tags.draft";
/// Collects the torn and the damaged records that were dropped from the log.
pub(super) const DROPPED: &str = "tags.dropped";
/// Two lines of `ID=ADDRESS` pairs: the members that were configured, and those that have replaced them.
const MEMBERS: &str = "tags.members";

/// Reads a [backup](super::TagNode::backup): a header with its size, and then the log. Its `limit` is that size.
pub type TagBackup = io::Take<io::Chain<io::Cursor<Vec<u8>>, File>>;
const MEMBERS_DRAFT: &str = "tags.members.draft";

/// All methods block.
#[derive(Debug)]
pub(super) struct Files {
    directory: Directory,
    /// The length of the log's complete records.
    pub(super) log_bytes: u64,
    /// How long each write to the log has taken, until the worker has passed that on.
    pub(super) write_times: Vec<Duration>,
    draft_bytes: u64,
    /// The end of the log that was dropped, until [`DROPPED`] has it.
    unkept: Vec<u8>,
}

impl Files {
    /// Creates and locks the directory, and returns the contents of its log.
    pub(super) fn open(path: &Path) -> Result<(Self, Vec<u8>), TagError> {
        let directory = Directory::create(path, None)?;
        let log = directory.read(LOG)?.unwrap_or_default();
        Ok((
            Self {
                directory,
                log_bytes: log.len() as u64,
                write_times: Vec::new(),
                draft_bytes: 0,
                unkept: Vec::new(),
            },
            log,
        ))
    }

    /// Drops the end of the log that was opened, and keeps a copy. After a failure, the next write tries again first.
    pub(super) fn drop_end(&mut self, end: &[u8]) -> io::Result<()> {
        self.log_bytes -= end.len() as u64;
        if end.iter().any(|&byte| byte != 0) {
            self.unkept = end.to_vec();
        }
        self.keep_dropped()
    }

    fn keep_dropped(&mut self) -> io::Result<()> {
        if self.unkept.is_empty() {
            return Ok(());
        }
        let earlier = self.directory.read(DROPPED)?.unwrap_or_default();
        // Every start finds the same end, until a write replaces it.
        if !earlier.ends_with(&self.unkept) {
            let written = self.write(DROPPED, earlier.len() as u64, &self.unkept);
            if written.is_err() {
                // Otherwise each attempt would add a part of the bytes.
                let _ = self.write(DROPPED, earlier.len() as u64, &[]);
            }
            written?;
        }
        self.directory.while_locked(File::sync_all)?;
        self.unkept = Vec::new();
        Ok(())
    }

    /// Deletes the dropped records, which may hold values that were deleted since.
    pub(super) fn erase_dropped(&mut self) -> io::Result<()> {
        self.unkept = Vec::new();
        match fs::remove_file(self.directory.path_of(DROPPED)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            removed => removed.and_then(|()| self.directory.while_locked(File::sync_all)),
        }
    }

    /// A header and the log so far. Appends do not change those bytes, and a rewrite leaves an open file as it is.
    pub(super) fn backup(&self) -> io::Result<TagBackup> {
        let header = TagStore::backup_header(self.log_bytes);
        let size = header.len() as u64 + self.log_bytes;
        let log = File::open(self.directory.path_of(LOG))?;
        Ok(io::Cursor::new(header).chain(log).take(size))
    }

    /// Returns the saved members, unless the configuration has changed since.
    pub(super) fn members(&self, configured: &Members) -> Result<Members, TagError> {
        let saved = self.directory.read(MEMBERS)?.unwrap_or_default();
        let lists: Option<Vec<Members>> = String::from_utf8_lossy(&saved)
            .lines()
            .map(parse_members)
            .collect();
        let problem = match lists.as_deref() {
            Some([replaced, current]) if replaced == configured => return Ok(current.clone()),
            Some([_, current]) if configured.is_empty() && current.len() > 1 => {
                "none are given, but this directory's node had peers; list them, or only this node to run it alone".into()
            }
            Some([] | [_, _]) => {
                // A node must start on a full disk.
                if let Err(error) = self.save_members(configured, configured) {
                    tracing::warn!("cannot save the members: {error}");
                }
                return Ok(configured.clone());
            }
            _ => format!("the file {MEMBERS} is damaged; delete it to use the configured ones"),
        };
        Err(TagError::Members(problem))
    }

    pub(super) fn save_members(&self, configured: &Members, current: &Members) -> io::Result<()> {
        let line = |members: &Members| {
            let pairs: Vec<_> = members
                .iter()
                .map(|(id, address)| format!("{}={address}", id.0))
                .collect();
            pairs.join(" ") + "\n"
        };
        self.write(
            MEMBERS_DRAFT,
            0,
            [configured, current].map(line).concat().as_bytes(),
        )?;
        self.rename(MEMBERS_DRAFT, MEMBERS)
    }

    /// Opens the file by its name each time. A handle would go on writing to a log that was deleted.
    fn write(&self, name: &str, offset: u64, bytes: &[u8]) -> io::Result<u64> {
        let path = self.directory.path_of(name);
        let mut file = match offset {
            0 => create_with_mode(&path, None)?,
            _ => File::options().append(true).open(path)?,
        };
        let length = file.seek(SeekFrom::End(0))?;
        if length < offset {
            return Err(io::Error::other(format!(
                "another program has replaced {name}"
            )));
        }
        if length > offset {
            // Otherwise a crash could mix the old bytes with the new ones, which looks like damage.
            file.set_len(offset)?;
            file.sync_data()?;
        }
        file.write_all(bytes)?;
        file.sync_data()?;
        Ok(offset + bytes.len() as u64)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        fs::rename(self.directory.path_of(from), self.directory.path_of(to))?;
        self.directory.while_locked(File::sync_all)
    }
}

impl LogFiles for Files {
    type Error = io::Error;

    fn write_log(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.keep_dropped()?;
        let start = Instant::now();
        self.log_bytes = self.write(LOG, offset, bytes)?;
        self.write_times.push(start.elapsed());
        Ok(())
    }

    fn write_draft(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.draft_bytes = self.write(DRAFT, offset, bytes)?;
        Ok(())
    }

    fn install_draft(&mut self) -> io::Result<()> {
        self.keep_dropped()?;
        self.rename(DRAFT, LOG)?;
        self.log_bytes = self.draft_bytes;
        Ok(())
    }
}

fn parse_members(line: &str) -> Option<Members> {
    let member = |pair: &str| {
        pair.split_once('=')
            .and_then(|(id, address)| Some((NodeId(id.parse().ok()?), address.into())))
    };
    line.split_whitespace().map(member).collect()
}
