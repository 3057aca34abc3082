//! The rule that tells a torn write from damage, in the logs of documents, of tag replicas and of tag stores.
//!
//! A torn write was never reported as durable, so a reader drops it. A damaged record may hold acknowledged edits, so a
//! reader refuses it. A disk writes a sector completely or not at all, in any order, and a file system shows zeros for
//! one that it has not written. So a crash leaves a last record that is short, or that has whole sectors of zeros.

use core::ops::Range;

/// The smallest unit that a disk writes. Sectors count from the start of the file.
pub const SECTOR: usize = 512;

/// A record that cannot be read.
#[derive(Clone, Copy, Debug)]
pub struct Unreadable {
    /// Its offset in the log.
    pub start: usize,
    /// The length of its header.
    pub header: usize,
    /// Its whole length, if the header is intact.
    pub length: Option<usize>,
}

impl Unreadable {
    /// Returns whether the rest of the log is what a crash can leave of one append.
    ///
    /// `is_followed` says whether a later record can be found. It is called only if the length is unknown.
    pub fn is_torn(self, log: &[u8], is_followed: impl FnOnce() -> bool) -> bool {
        let (written, content) = (log.len() - self.start, self.start + self.header);
        match self.length {
            Some(length) if written < length => true,
            // The next write begins only when this one is durable, so nothing follows a torn record.
            Some(length) => written == length && self.has_blank_sector(log, content..log.len()),
            None if written < self.header => true,
            None => self.has_blank_sector(log, self.start..content) && !is_followed(),
        }
    }

    /// Returns whether a sector with some of the `suspect` bytes has nothing but zeros from this record.
    fn has_blank_sector(self, log: &[u8], suspect: Range<usize>) -> bool {
        (suspect.start / SECTOR..suspect.end.div_ceil(SECTOR)).any(|sector| {
            let (from, to) = (sector * SECTOR, (sector + 1) * SECTOR);
            let own = &log[from.max(self.start)..to.min(log.len())];
            own.iter().all(|&byte| byte == 0)
        })
    }
}
