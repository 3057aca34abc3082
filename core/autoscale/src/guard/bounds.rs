//! The minimum and maximum fleet size.
//!
//! The bounds clamp the size that any strategy (scaling algorithm) proposes, even a proposal to keep the current size.
//! A fleet can be outside the bounds without any scaling, because the bounds were edited or nodes died. A check that
//! ran only before adding or removing nodes would never correct such a fleet. The guards (limits) that run after the
//! bounds decide how fast the fleet returns to the allowed range.

use core::fmt;

/// The size up to which a fleet may grow if no maximum is set.
const DEFAULT_MAX_NODES: u32 = 100;

/// The minimum and maximum number of nodes in the fleet, both inclusive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(try_from = "UncheckedBounds"))]
pub struct Bounds {
    /// The minimum number of nodes, at most `max_nodes`.
    min_nodes: u32,
    /// The maximum number of nodes, at least 1, if one was set. A default is not saved, because it would then be loaded
    /// as a maximum that was set.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    max_nodes: Option<u32>,
}

impl Bounds {
    /// Creates limits on the fleet size, from `min_nodes` to `max_nodes`, both inclusive.
    ///
    /// # Errors
    ///
    /// Fails if `max_nodes` is 0 or less than `min_nodes`.
    pub const fn new(min_nodes: u32, max_nodes: u32) -> Result<Self, BoundsError> {
        if max_nodes == 0 {
            return Err(BoundsError::NoNodes);
        }
        if min_nodes > max_nodes {
            return Err(BoundsError::Crossed {
                min_nodes,
                max_nodes,
            });
        }
        Ok(Self {
            min_nodes,
            max_nodes: Some(max_nodes),
        })
    }

    /// Returns the smallest number of nodes to which the autoscaler may shrink the fleet.
    pub const fn min_nodes(self) -> u32 {
        self.min_nodes
    }

    /// Returns the largest number of nodes to which the autoscaler may grow the fleet.
    pub const fn max_nodes(self) -> u32 {
        match self.max_nodes {
            Some(nodes) => nodes,
            None => DEFAULT_MAX_NODES,
        }
    }

    /// Returns whether a maximum was set. Otherwise [`Bounds::max_nodes`] is the default.
    pub const fn has_max_nodes(self) -> bool {
        self.max_nodes.is_some()
    }

    /// Raises the default maximum to `nodes`. A maximum that was set stays.
    #[inline]
    pub(super) fn for_size(self, nodes: u32) -> Self {
        Self {
            max_nodes: self.max_nodes.or(Some(DEFAULT_MAX_NODES.max(nodes))),
            ..self
        }
    }

    /// Returns the fleet size within the bounds that is nearest to `nodes`.
    #[inline]
    pub fn clamp(self, nodes: u32) -> u32 {
        nodes.clamp(self.min_nodes, self.max_nodes())
    }
}

impl Default for Bounds {
    /// Returns a minimum of 1 node, and no maximum of its own: a fleet grows to at most 100 nodes, or to the
    /// largest size that it has had.
    fn default() -> Self {
        Self {
            min_nodes: 1,
            max_nodes: None,
        }
    }
}

impl fmt::Display for Bounds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} to {} nodes", self.min_nodes, self.max_nodes())
    }
}

/// Invalid fleet size bounds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BoundsError {
    /// `max_nodes` is 0.
    #[error("max_nodes must be at least 1")]
    NoNodes,
    /// `min_nodes` is larger than `max_nodes`.
    #[error("min_nodes {min_nodes} is larger than max_nodes {max_nodes}")]
    Crossed {
        /// The requested minimum number of nodes.
        min_nodes: u32,
        /// The requested maximum number of nodes.
        max_nodes: u32,
    },
}

/// The minimum and maximum number of nodes in the fleet, both inclusive.
#[cfg(feature = "serde")]
#[derive(serde::Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
struct UncheckedBounds {
    /// The minimum number of nodes.
    min_nodes: u32,
    /// The maximum number of nodes. Without it, a fleet grows to at most 100 nodes, or to its largest earlier size.
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    #[serde(skip_serializing_if = "Option::is_none")]
    max_nodes: Option<u32>,
}

#[cfg(feature = "serde")]
impl Default for UncheckedBounds {
    fn default() -> Self {
        let Bounds {
            min_nodes,
            max_nodes,
        } = Bounds::default();
        Self {
            min_nodes,
            max_nodes,
        }
    }
}

#[cfg(feature = "serde")]
impl TryFrom<UncheckedBounds> for Bounds {
    type Error = BoundsError;
    fn try_from(unchecked: UncheckedBounds) -> Result<Self, BoundsError> {
        let UncheckedBounds {
            min_nodes,
            max_nodes,
        } = unchecked;
        Self::new(min_nodes, max_nodes.unwrap_or(DEFAULT_MAX_NODES))?;
        Ok(Self {
            min_nodes,
            max_nodes,
        })
    }
}
