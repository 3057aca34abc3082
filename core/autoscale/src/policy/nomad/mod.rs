//! The algorithm of the Nomad Autoscaler: each check proposes a size, and the safest one wins.
//!
//! Each check has one metric and one strategy, and proposes its own count, so you can see which metric asked for what.
//! The proposals are capped to the limits one by one and then merged: scaling up beats no change, no change beats
//! scaling down, and the larger of two counts in the same direction wins. Related checks can form a group, in which
//! votes for no change count only if there is no other vote.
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
//! Nomad computes counts in IEEE doubles, including their rounding errors: 100 plus 10% is 111, because `100 * 1.1` is
//! slightly more than 110 and is rounded up. This implementation does the same. It follows `plugins/builtin/strategy`,
//! `sdk/strategy.go` and `policy/handler.go` in `hashicorp/nomad-autoscaler` (MPL-2.0).
//!
//! # Choosing types
//!
//! To run the strategy, you need only [`Nomad`] and its settings. Use the records, rules and reasons to explain a
//! decision, and the individual stages to compare results with Nomad.

mod action;
mod evaluate;
mod handler;
mod merge;
mod record;
mod settings;
mod strategy;

pub use action::{Action, DRY_RUN_COUNT, Direction, Meta, Reason};
pub use evaluate::NomadState;
pub use handler::{Cooldowns, Handler, HandlerState, Offer};
pub use merge::{OnError, Vote, merge, on_error, preempt};
pub use record::{CheckRecord, NomadRecord, NomadRule};
pub use settings::{Nomad, NomadCheck, NomadError, NomadSettings};
pub use strategy::{
    Check, FixedValue, PassThrough, StrategyError, TargetValue, Tier, TierChange, direction,
};
