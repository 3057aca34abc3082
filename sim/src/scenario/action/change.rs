//! Partial updates to the settings of one link or of one node's disks.

use quorate_base::{Micros, NodeId};
use serde::{Deserialize, Serialize};

#[cfg(feature = "schema")]
use crate::scenario::restrictions;
use crate::scenario::{DiskSpec, NetworkSpec};

/// Defines a partial update of settings: the IDs of its target, a constructor for an empty update, and the fields.
macro_rules! change {
    (
        $(#[$about:meta])* $change:ident of $settings:ident
        $(#[$new:meta])* $make:ident { $($(#[$end:meta])* $id:ident,)* }
        $($setting:ident: $type:ty,)*
    ) => {
        $(#[$about])*
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::settings_of::<$settings>))]
        #[serde(deny_unknown_fields)]
        pub struct $change<N = NodeId> {
            $($(#[$end])* pub $id: N,)*
            $(
                #[doc = concat!("See [`", stringify!($settings), "::", stringify!($setting), "`].")]
                #[serde(default, skip_serializing_if = "Option::is_none")]
                pub $setting: Option<$type>,
            )*
        }

        impl<N> $change<N> {
            $(#[$new])*
            pub const fn $make($($id: N),*) -> Self {
                Self { $($id,)* $($setting: None,)* }
            }

            /// Converts the node names with `name`, or returns its first error.
            pub(super) fn try_map<M, E>(
                self,
                mut name: impl FnMut(N) -> Result<M, E>,
            ) -> Result<$change<M>, E> {
                Ok($change { $($id: name(self.$id)?,)* $($setting: self.$setting,)* })
            }

            /// Returns the settings `current` with this change applied.
            pub(crate) fn applied_to(&self, current: &$settings) -> $settings {
                $settings { $($setting: self.$setting.unwrap_or(current.$setting),)* }
            }
        }
    };
}

change! {
    /// New settings for one direction of a link. Omitted settings keep their current values.
    LinkChange of NetworkSpec
    /// Creates an empty change for the link from `from` to `to`.
    between {
        /// The sending node or client.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        from,
        /// The receiving node or client.
        #[cfg_attr(feature = "schema", schemars(transform = restrictions::link_end))]
        to,
    }
    latency_min: Micros,
    latency_max: Micros,
    tail_permille: u32,
    tail_mean: Micros,
    loss_permille: u32,
    duplicate_permille: u32,
    overtake_permille: u32,
    bytes_per_second: u64,
}

change! {
    /// New settings for one node's disks. Omitted settings keep their current values.
    DiskChange of DiskSpec
    /// Creates an empty change for the disks of `node`.
    of {
        /// The node.
        node,
    }
    sync_min: Micros,
    sync_max: Micros,
    torn_permille: u32,
    lying_permille: u32,
}
