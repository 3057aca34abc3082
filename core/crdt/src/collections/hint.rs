//! A cache for the index at which the last search ended.

use core::sync::atomic::AtomicUsize;
use core::sync::atomic::Ordering::Relaxed;

/// A cached index that can be updated through a shared reference. Callers verify it before use, so any value is safe,
/// even one from another thread.
#[derive(Debug, Default)]
pub(crate) struct Hint(AtomicUsize);

impl Hint {
    #[inline]
    pub(crate) fn get(&self) -> usize {
        self.0.load(Relaxed)
    }

    #[inline]
    pub(crate) fn set(&self, guess: usize) {
        self.0.store(guess, Relaxed);
    }
}

impl Clone for Hint {
    fn clone(&self) -> Self {
        Self::default()
    }
}
