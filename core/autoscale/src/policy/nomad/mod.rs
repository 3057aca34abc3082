//! The algorithm of the Nomad Autoscaler: each check proposes a size, and the safest one wins.
//!
//! A *check* has one metric and one strategy, and proposes its own node count, so you can trace each proposal to its
//! metric. Each proposal is capped to the minimum and maximum fleet size. Then the safest proposal wins:
//!
//! - Scaling up beats no change, and no change beats scaling down.
//! - Of two proposals in the same direction, the larger count wins.
//! - Related checks can form a group. A group proposes no change only if all of its checks do.
//!
//! | stage | file |
//! |---|---|
//! | computing one check's action from its samples and the count | `strategy` |
//! | capping an action to the limits, and recording its reasons | `action` |
//! | choosing the safest of several actions | `merge` |
//! | queueing actions and enforcing the cooldown | `handler` |
//!
//! [`Nomad`] combines these stages for a fleet of nodes, and [`NomadRecord`] holds the intermediate values.
//!
//! Nomad computes counts in IEEE doubles, and this implementation reproduces the rounding errors. For example, 100 plus
//! 10% is 111, because `100 * 1.1` is slightly more than 110 and is rounded up. The code follows
//! `plugins/builtin/strategy`, `sdk/strategy.go` and `policy/handler.go` in `hashicorp/nomad-autoscaler` (MPL-2.0).
//!
//! # Choosing types
//!
//! To run the strategy, you need only [`Nomad`] and its settings. Use the records, rules and reasons to explain a
//! decision.

mod action;
mod evaluate;
mod handler;
mod merge;
mod record;
mod settings;
mod strategy;

#[cfg(test)]
#[cfg(feature = "serde")]
mod tests;

pub use action::{Action, Direction, Meta, Reason};
pub use handler::Offer;
pub use merge::OnError;
pub use record::{CheckRecord, NomadRecord, NomadRule};
pub use settings::{Nomad, NomadCheck, NomadError, NomadSettings};
pub use strategy::{Check, FixedValue, PassThrough, StrategyError, TargetValue, Tier, TierChange};

pub(crate) use evaluate::NomadState;
pub(crate) use handler::{Cooldowns, Handler};
pub(crate) use merge::{Vote, on_error};
