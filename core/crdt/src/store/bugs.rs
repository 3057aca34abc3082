//! Injecting a bug into a store, for mutation tests.

use crate::Store;
use crate::bugs::Bug;
#[cfg(feature = "mutants")]
use crate::bugs::InjectedBugs;

impl Store {
    /// Returns the store with `bug` injected, for mutation tests.
    ///
    /// If the test replays changes on a second copy of the store, it must inject the bug into that copy too.
    #[cfg(feature = "mutants")]
    #[must_use]
    pub fn with_bug(mut self, bug: Bug) -> Self {
        self.bugs = InjectedBugs::only(bug);
        self
    }

    /// Returns whether `bug` is injected into this store.
    #[doc(hidden)]
    pub fn injects(&self, bug: Bug) -> bool {
        self.bugs.injects(bug)
    }
}
