//! Checking and disabling a store's correctness rules, for mutation tests.

use crate::Store;
use crate::rules::Rule;
#[cfg(feature = "mutants")]
use crate::rules::Rules;

impl Store {
    /// Returns the store with `rule` disabled, to inject a bug in a test.
    ///
    /// If the test replays changes on a second copy of the store, it must disable the rule in that copy too.
    #[cfg(feature = "mutants")]
    #[must_use]
    pub fn breaking(mut self, rule: Rule) -> Self {
        self.rules = Rules::without(rule);
        self
    }

    /// Returns whether `rule` is in force. Always `true` without the feature `mutants`.
    #[doc(hidden)]
    pub fn enforces(&self, rule: Rule) -> bool {
        self.rules.enforces(rule)
    }
}
