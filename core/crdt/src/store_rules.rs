//! The rules that a store keeps.

use super::Store;
use super::rules::Rule;
#[cfg(feature = "mutants")]
use super::rules::Rules;

impl Store {
    /// The same store, which breaks `rule`. A host that redoes changes on an image of its own has to
    /// let that break it, too.
    #[cfg(feature = "mutants")]
    #[must_use]
    pub fn breaking(mut self, rule: Rule) -> Self {
        self.rules = Rules::without(rule);
        self
    }

    /// Whether it keeps a rule.
    pub(super) fn keeps(&self, rule: Rule) -> bool {
        self.rules.keep(rule)
    }
}
