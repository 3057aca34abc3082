//! A directory of bytes that keeps only what was synced.

use std::collections::BTreeMap;
use std::ops::Range;

use quorate_base::Random;
use quorate_host::{File, Operation};

/// A directory entry: a file and the number of its inode.
type Name = (File, usize);

#[derive(Debug, Default)]
pub(crate) struct Disk {
    inodes: Vec<Inode>,
    /// The directory as a process sees it, and as of the last sync.
    names: BTreeMap<File, usize>,
    durable_names: BTreeMap<File, usize>,
    /// The changes between the two: the name that each removes, and the one that it adds.
    unsynced_names: Vec<(Option<File>, Option<Name>)>,
    /// Writes stop halfway and fail.
    pub(crate) is_full: bool,
    pub(crate) fails_next_sync: bool,
    /// Snapshots are larger than the free space.
    pub(crate) is_small: bool,
    /// The file of such a snapshot, and the space that is left until it is removed.
    oversized: Option<(File, u64)>,
}

#[derive(Debug, Default)]
struct Inode {
    bytes: Vec<u8>,
    /// The length at the last sync.
    synced: usize,
    /// What failed syncs have dropped. As on Linux, it stays in the cache, and later syncs do not write it.
    dropped: Vec<Range<usize>>,
}

impl Disk {
    pub(crate) fn read(&self, file: File) -> Option<&[u8]> {
        Some(&self.inodes[*self.names.get(&file)?].bytes)
    }

    pub(crate) fn read_durable(&self, file: File) -> Option<&[u8]> {
        let inode = &self.inodes[*self.durable_names.get(&file)?];
        Some(&inode.bytes[..inode.synced])
    }

    pub(crate) fn files(&self) -> Vec<File> {
        self.names.keys().copied().collect()
    }

    pub(crate) fn perform(&mut self, operation: Operation) -> Result<(), &'static str> {
        match operation {
            Operation::Write { file, bytes } => {
                self.create(file);
                self.append(file, &bytes)?;
            }
            Operation::Append { file, bytes } => self.append(file, &bytes)?,
            Operation::Sync(file) => {
                let fails = std::mem::take(&mut self.fails_next_sync);
                let inode = self.inode(file)?;
                let written = inode.synced..inode.bytes.len();
                inode.synced = written.end;
                if fails {
                    inode.dropped.push(written);
                    return Err(SYNC_FAILED);
                }
            }
            Operation::Rename { from, to } => {
                let inode = *self.names.get(&from).ok_or(NOT_FOUND)?;
                self.rename(Some(from), Some((to, inode)));
            }
            Operation::Remove(file) => {
                self.oversized.take_if(|(it, _)| *it == file);
                self.rename(Some(file), None);
            }
            Operation::SyncDirectory if std::mem::take(&mut self.fails_next_sync) => {
                return Err(SYNC_FAILED);
            }
            Operation::SyncDirectory => {
                self.durable_names.clone_from(&self.names);
                self.unsynced_names.clear();
            }
        }
        Ok(())
    }

    /// Creates a file that takes all free space except `reserve`.
    pub(crate) fn fill(&mut self, file: File, reserve: u64) {
        self.create(file);
        self.oversized = Some((file, reserve));
    }

    /// Keeps any of the unsynced changes to the directory, and a part of each file's unsynced end. Returns the number
    /// of renames that were lost.
    pub(crate) fn lose_power(&mut self, random: &mut Random) -> usize {
        self.oversized = None;
        let mut lost_renames = 0;
        for (removed, added) in std::mem::take(&mut self.unsynced_names) {
            if random.chance(500) {
                change(&mut self.durable_names, removed, added);
            } else if removed.is_some() && added.is_some() {
                lost_renames += 1;
            }
        }
        self.names.clone_from(&self.durable_names);
        for inode in self.names.values() {
            self.inodes[*inode].tear(random);
        }
        lost_renames
    }

    fn create(&mut self, file: File) {
        self.inodes.push(Inode::default());
        self.rename(None, Some((file, self.inodes.len() - 1)));
    }

    fn append(&mut self, file: File, bytes: &[u8]) -> Result<(), &'static str> {
        if let Some((_, free)) = &mut self.oversized {
            *free = free
                .checked_sub(bytes.len() as u64)
                .ok_or("a snapshot has taken the last free space")?;
        }
        let fitting = bytes.len() / if self.is_full { 2 } else { 1 };
        self.inode(file)?.bytes.extend_from_slice(&bytes[..fitting]);
        if self.is_full { Err(FULL) } else { Ok(()) }
    }

    fn rename(&mut self, removed: Option<File>, added: Option<Name>) {
        change(&mut self.names, removed, added);
        self.unsynced_names.push((removed, added));
    }

    fn inode(&mut self, file: File) -> Result<&mut Inode, &'static str> {
        Ok(&mut self.inodes[*self.names.get(&file).ok_or(NOT_FOUND)?])
    }
}

pub(crate) const FULL: &str = "the disk is full";
pub(crate) const SYNC_FAILED: &str = "the sync failed";
pub(crate) const READ_FAILED: &str = "the read failed";
const NOT_FOUND: &str = "the file does not exist";

impl Inode {
    /// The length of a file can reach the disk before its data does, so the torn end may be followed by zeros.
    fn tear(&mut self, random: &mut Random) {
        let length = self.bytes.len();
        let kept = self.synced + random.index(length - self.synced + 1);
        self.bytes.truncate(kept);
        if random.chance(300) {
            self.bytes.resize(kept + random.index(length - kept + 1), 0);
        }
        self.synced = self.bytes.len();
        for range in self.dropped.drain(..) {
            self.bytes[range.start.min(self.synced)..range.end.min(self.synced)].fill(0);
        }
    }
}

fn change(names: &mut BTreeMap<File, usize>, removed: Option<File>, added: Option<Name>) {
    if let Some(file) = removed {
        names.remove(&file);
    }
    names.extend(added);
}
