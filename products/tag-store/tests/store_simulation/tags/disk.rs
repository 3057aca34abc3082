//! The files of a node, on a disk that can fill up and fail.

use quorate_base::Random;
use quorate_tag_store::{LogFiles, LogWrite};

pub(super) struct Disk {
    pub(super) log: Vec<u8>,
    pub(super) draft: Vec<u8>,
    pub(super) capacity: usize,
    pub(super) failure_permille: u32,
    pub(super) largest_write: usize,
    pub(super) written: usize,
    /// The log that a crash brings back, after a rename that was not synced.
    replaced: Option<Vec<u8>>,
    random: Random,
}

impl Disk {
    pub(super) fn new(log: Vec<u8>, seed: u64) -> Self {
        Self {
            log,
            draft: Vec::new(),
            capacity: usize::MAX,
            failure_permille: 0,
            largest_write: 0,
            written: 0,
            replaced: None,
            random: Random::new(seed),
        }
    }

    pub(super) fn crash(&mut self) {
        if let Some(log) = self.replaced.take().filter(|_| self.random.chance(500)) {
            self.draft = std::mem::replace(&mut self.log, log);
        }
    }

    /// What a host of `TagStore::commit` does.
    pub(super) fn write(&mut self, write: LogWrite<'_>) -> Result<(), &'static str> {
        if write.replaces {
            self.write_draft(0, write.bytes)?;
            return self.install_draft();
        }
        self.write_log(self.log.len() as u64, write.bytes)
    }

    fn write_at(&mut self, is_log: bool, offset: u64, bytes: &[u8]) -> Result<(), &'static str> {
        let (file, other) = if is_log {
            (&mut self.log, &self.draft)
        } else {
            (&mut self.draft, &self.log)
        };
        let offset = usize::try_from(offset).unwrap();
        if is_log && file.is_empty() {
            return Err("no such file");
        }
        assert!(offset <= file.len(), "a write leaves a hole");
        self.largest_write = self.largest_write.max(bytes.len());
        self.written += bytes.len();
        let fails = self.random.chance(self.failure_permille);
        if fails && self.random.chance(200) {
            return Err("cannot open the file");
        }
        let free = self.capacity.saturating_sub(other.len() + offset);
        let length = if fails && self.random.chance(700) {
            self.random.index(bytes.len() + 1)
        } else {
            bytes.len()
        };
        file.truncate(offset);
        file.extend_from_slice(&bytes[..length.min(free)]);
        (!fails && length <= free).ok_or("no space left")
    }
}

impl LogFiles for Disk {
    type Error = &'static str;

    fn write_log(&mut self, offset: u64, bytes: &[u8]) -> Result<(), Self::Error> {
        self.write_at(true, offset, bytes)
    }

    fn write_draft(&mut self, offset: u64, bytes: &[u8]) -> Result<(), Self::Error> {
        self.write_at(false, offset, bytes)
    }

    fn install_draft(&mut self) -> Result<(), Self::Error> {
        let fails = self.random.chance(self.failure_permille);
        if !fails || self.random.chance(600) {
            let old = std::mem::replace(&mut self.log, std::mem::take(&mut self.draft));
            self.replaced = self.replaced.take().or(Some(old)).filter(|_| fails);
        }
        (!fails).ok_or("cannot sync the directory")
    }
}
