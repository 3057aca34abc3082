//! The scaling direction that a freeze window forbids.

use crate::Action;
use crate::text::impl_display;

/// The scaling direction that a freeze window forbids.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum FreezeDirection {
    /// Forbid both adding and removing nodes.
    #[default]
    All,
    /// Forbid removing nodes.
    Removals,
    /// Forbid adding nodes.
    Additions,
}

impl FreezeDirection {
    pub(super) const fn forbids(self, action: Action) -> bool {
        match self {
            Self::All => !matches!(action, Action::None),
            Self::Removals => matches!(action, Action::In),
            Self::Additions => matches!(action, Action::Out),
        }
    }
}

impl_display!(FreezeDirection {
    All => "any change",
    Removals => "removals",
    Additions => "additions",
});
