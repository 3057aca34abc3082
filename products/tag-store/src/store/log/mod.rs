//! Writing the log: one record for each commit, and a rewrite in the background when most of the log is obsolete.
//!
//! Until a rewrite is complete, the old log stays whole and receives every record. So a rewrite can fail at any point.

mod files;
mod format;
mod rewrite;

use alloc::vec::Vec;
use core::mem;

pub(super) use files::Closure;
pub use files::{LogFiles, LogWrite};
pub(super) use format::size_record;

use quorate_base::Micros;
use quorate_crdt::{ReplicaId, Store};
use quorate_replica::internal::keyspace::removal_path;
use quorate_replica::{Change, Replica};

use super::{ClusterConfig, TagStoreError};
use format::{Entries, Header};
use rewrite::Rewrite;

/// A log may have this many obsolete bytes, however small its store is.
const SMALL_LOG: u64 = 64 << 10;
/// The pause after a failed rewrite.
const RETRY: Micros = Micros::from_secs(60);

#[derive(Debug, Default)]
pub(super) struct Log {
    header: Header,
    unwritten: Entries,
    end: End,
    rewrite: Option<Rewrite>,
    draft: Draft,
    /// The uptime before which no rewrite starts.
    retry_at: Micros,
    erasures: Erasures,
    is_failing: bool,
}

/// Where the next record goes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum End {
    /// Nowhere: only a new log can take it.
    #[default]
    Unknown,
    /// At this offset, in place of what a failed write has left.
    Torn(u64),
    Whole(u64),
}

/// Where the draft is.
#[derive(Debug, Default)]
enum Draft {
    /// An earlier process may have left a file, which takes space and can hold deleted values.
    #[default]
    Stale,
    File,
    Memory(Vec<u8>),
}

/// Erasures are numbered. These are the last that was requested, that the next log will cover, and that is done.
#[derive(Debug, Default)]
struct Erasures {
    requested: u64,
    begun: u64,
    done: u64,
}

impl Log {
    /// Returns the log, its store, and the number of torn bytes at its end.
    pub(super) fn open(
        config: &ClusterConfig,
        bytes: &[u8],
    ) -> Result<(Self, Store, usize), TagStoreError> {
        let (header, store, whole) = match bytes {
            [] => (Header::default(), Store::new(ReplicaId::default()), 0),
            _ => format::read(bytes)?,
        };
        // A first start with a mistyped name leaves such a log.
        if !header.is_filled
            && store.context().is_empty()
            && header.names.last().is_some_and(|name| *name != config.name)
        {
            return Self::open(config, &[]);
        }
        let mut log = Self {
            header,
            ..Self::default()
        };
        match log.header.names.last() {
            Some(name) if *name == config.name => {}
            Some(name) => return Err(TagStoreError::ForeignLog { name: name.clone() }),
            None if whole > 0 => return Err(TagStoreError::UnnamedLog),
            None => {
                log.header.names.push(config.name.clone());
                log.unwritten = Entries::of(&log.header);
            }
        }
        if whole > 0 {
            log.end = if whole < bytes.len() {
                End::Torn(whole as u64)
            } else {
                End::Whole(whole as u64)
            };
        }
        Ok((log, store, bytes.len() - whole))
    }

    pub(super) fn fork(bytes: &[u8], name: &str) -> Result<Vec<u8>, TagStoreError> {
        let (mut header, mut store, whole) = format::read(bytes)?;
        store.conceal_removals(Some(removal_path));
        // No peer will supply what is missing, as it would after a restore.
        if whole < bytes.len() {
            return Err(TagStoreError::TornBackup { whole });
        }
        let refuse = |rule| Err(TagStoreError::Config { rule });
        // Under an earlier name, the changes of a staging copy could be merged into production.
        if header.names.iter().any(|used| used == name) {
            return refuse("a fork needs a name that its log has never had");
        }
        if !header.is_filled && !header.names.is_empty() {
            return refuse("a fork needs the log of a node that had received the cluster's data");
        }
        if store.table().is_managed() {
            return Err(TagStoreError::Managed);
        }
        header.names.push(name.into());
        header.is_filled = true;
        Ok(rewritten(&header, store))
    }

    pub(super) fn restored(bytes: &[u8]) -> Result<Vec<u8>, TagStoreError> {
        let (mut header, mut store, _) = format::read(bytes)?;
        store.conceal_removals(Some(removal_path));
        // The lost disk may have been part of a write's majority, so the node must catch up like a new one.
        header.is_filled = false;
        Ok(rewritten(&header, store))
    }

    pub(super) fn is_filled(&self) -> bool {
        self.header.is_filled
    }

    pub(super) fn is_filled_durably(&self) -> bool {
        self.header.is_filled && !self.unwritten.has_filled()
    }

    pub(super) fn is_failing(&self) -> bool {
        self.is_failing
    }

    pub(super) fn is_erasing(&self) -> bool {
        self.erasures.done < self.erasures.requested
    }

    pub(super) fn must_be_replaced(&self) -> bool {
        self.end == End::Unknown
    }

    pub(super) fn has_work(&self, may_rewrite: bool) -> bool {
        self.rewrite.is_some() || may_rewrite && self.erasures.begun < self.erasures.requested
    }

    pub(super) fn set_filled(&mut self) {
        self.header.is_filled = true;
        self.unwritten.add_filled();
    }

    pub(super) fn add_change(&mut self, change: &Change) {
        self.unwritten.add_change(change);
    }

    pub(super) fn add_piece(&mut self, piece: &[u8]) {
        self.unwritten.add_piece(piece);
    }

    pub(super) fn request_erasure(&mut self) {
        self.erasures.requested += 1;
    }

    /// Returns whether the next write starts a rewrite for an erasure.
    pub(super) fn begin_erasure(&mut self) -> bool {
        // A running rewrite has an older snapshot. If it were restarted instead, frequent erasures would never end.
        let begins = self.erasures.begun < self.erasures.requested && self.rewrite.is_none();
        if begins {
            self.erasures.begun = self.erasures.requested;
            self.retry_at = Micros::ZERO;
        }
        begins
    }

    /// Prepares for a write through a [`Closure`], and returns its draft.
    pub(super) fn lend_memory(&mut self) -> Vec<u8> {
        // It cannot truncate, and a record after a torn one would make the log unreadable.
        if matches!(self.end, End::Torn(_)) && !self.unwritten.is_empty() {
            self.end = End::Unknown;
        }
        let Draft::Memory(draft) = mem::replace(&mut self.draft, Draft::Memory(Vec::new())) else {
            self.rewrite = None;
            return Vec::new();
        };
        draft
    }

    pub(super) fn return_memory(&mut self, draft: Vec<u8>) {
        self.draft = Draft::Memory(draft);
    }

    /// Prepares for a write to the host's files, which lack what a rewrite has collected in memory.
    pub(super) fn leave_memory(&mut self) {
        if matches!(self.draft, Draft::Memory(_)) {
            (self.draft, self.rewrite) = (Draft::Stale, None);
        }
    }

    /// Stores the unwritten entries, which the replica has. On success, returns the error that has stopped a rewrite.
    pub(super) fn write<F: LogFiles>(
        &mut self,
        files: &mut F,
        replica: &mut Replica,
        config: &ClusterConfig,
        uptime: Micros,
        may_rewrite: bool,
    ) -> Result<Option<F::Error>, F::Error> {
        if matches!(self.draft, Draft::Stale) {
            self.draft = Draft::File;
            self.drop_rewrite(files);
        }
        let record = self.unwritten.to_record();
        if let Some(rewrite) = &mut self.rewrite {
            rewrite.follow(&record);
        } else if self.must_be_replaced()
            || may_rewrite && uptime >= self.retry_at && self.is_due(replica.store(), &record)
        {
            self.rewrite = Some(Rewrite::of(&self.header, replica.snapshot()));
        }
        let was_rewriting = self.rewrite.is_some();
        let mut result = self.write_record(files, &record, config.budget(record.len()));
        // The file may have been deleted. On a full disk, a new one fails at its first piece.
        if result.is_err()
            && self.is_failing
            && uptime >= self.retry_at
            && matches!((self.end, &self.draft), (End::Torn(_), Draft::File))
        {
            self.retry_at = uptime + RETRY;
            self.rewrite = Some(Rewrite::of(&self.header, replica.snapshot()));
            match self.advance_rewrite(files, config.budget(0), true) {
                Ok(_) => result = Ok(None),
                Err(_) => self.drop_rewrite(files),
            }
        }
        if was_rewriting && !matches!(result, Ok(None)) {
            self.retry_at = uptime + RETRY;
        }
        self.is_failing = result.is_err();
        if !self.is_failing {
            self.unwritten = Entries::default();
        }
        result
    }

    fn is_due(&self, store: &Store, record: &[u8]) -> bool {
        let (End::Torn(len) | End::Whole(len)) = self.end else {
            return true;
        };
        let size = store.size();
        // This is well above the size of a snapshot, needs no record of the last one, and falls with deletions.
        let limit = SMALL_LOG + (size.total() + size.content / 2 + size.context) as u64;
        len + record.len() as u64 > limit || self.erasures.done < self.erasures.begun
    }

    fn write_record<F: LogFiles>(
        &mut self,
        files: &mut F,
        record: &[u8],
        budget: usize,
    ) -> Result<Option<F::Error>, F::Error> {
        let mut setback = match self.advance_rewrite(files, budget, self.must_be_replaced()) {
            Ok(true) => return Ok(None),
            result => result.err(),
        };
        if setback.is_some() {
            self.drop_rewrite(files);
        }
        let (End::Torn(offset) | End::Whole(offset)) = self.end else {
            return Err(setback.expect("only an error stops the replacement of a log"));
        };
        if record.is_empty() {
            return Ok(setback);
        }
        self.end = End::Torn(offset);
        if let Err(error) = files.write_log(offset, record) {
            // The rewrite must go, because its tail has a record that will be written again. That may free the space.
            if self.rewrite.is_none() {
                return Err(error);
            }
            self.drop_rewrite(files);
            if matches!(self.draft, Draft::Memory(_)) {
                return Err(error);
            }
            files.write_log(offset, record)?;
            setback = Some(error);
        }
        self.end = End::Whole(offset + record.len() as u64);
        Ok(setback)
    }

    /// Writes a piece of the draft, or all of it if it is urgent. Returns whether it has replaced the log.
    fn advance_rewrite<F: LogFiles>(
        &mut self,
        files: &mut F,
        budget: usize,
        is_urgent: bool,
    ) -> Result<bool, F::Error> {
        let Some(rewrite) = &mut self.rewrite else {
            return Ok(false);
        };
        while !rewrite.is_done() {
            files.write_draft(rewrite.len(), &rewrite.next(budget))?;
            if !is_urgent && !rewrite.is_done() {
                return Ok(false);
            }
        }
        // After a failure, the log may be either file, and a crash may still change which.
        self.end = End::Unknown;
        files.install_draft()?;
        self.end = End::Whole(rewrite.len());
        self.erasures.done = self.erasures.begun;
        self.rewrite = None;
        Ok(true)
    }

    fn drop_rewrite(&mut self, files: &mut impl LogFiles) {
        self.rewrite = None;
        // If this fails, the next rewrite truncates the draft.
        let _ = files.write_draft(0, &[]);
    }
}

/// Returns a whole log that holds `store`.
fn rewritten(header: &Header, store: Store) -> Vec<u8> {
    let budget = ClusterConfig::new("", []).budget(0);
    let (mut rewrite, mut log) = (Rewrite::of(header, store), Vec::new());
    while !rewrite.is_done() {
        log.extend(rewrite.next(budget));
    }
    log
}
