//! The files of a tag node: its log, the draft of the next log, and its members.

use std::fs::{self, File};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;

use quorate_base::NodeId;
use quorate_tag_store::LogFiles;

use super::TagError;
use super::config::Members;
use crate::directory::{Directory, create_with_mode};

const LOG: &str = "tags.log";
const DRAFT: &str = "tags.draft";
/// Two lines of `ID=ADDRESS` pairs: the members that were configured, and those that have replaced them.
const MEMBERS: &str = "tags.members";
const MEMBERS_DRAFT: &str = "tags.members.draft";

/// All methods block.
#[derive(Debug)]
pub(super) struct Files {
    directory: Directory,
    /// The length of the log's complete records.
    pub(super) log_bytes: u64,
    draft_bytes: u64,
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
                draft_bytes: 0,
            },
            log,
        ))
    }

    /// The log so far. Appends do not change those bytes, and a rewrite leaves an open file as it is.
    pub(super) fn backup(&self) -> io::Result<io::Take<File>> {
        Ok(File::open(self.directory.path_of(LOG))?.take(self.log_bytes))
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
            file.set_len(offset)?;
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
        self.log_bytes = self.write(LOG, offset, bytes)?;
        Ok(())
    }

    fn write_draft(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.draft_bytes = self.write(DRAFT, offset, bytes)?;
        Ok(())
    }

    fn install_draft(&mut self) -> io::Result<()> {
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
