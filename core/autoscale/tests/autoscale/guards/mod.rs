//! The guards: each one alone, in their order, at their door, and their laws on random histories.
mod change_budget;
mod cost;
mod distrust;
mod door;
mod flaps;
pub(crate) mod fleet;
mod freeze;
pub(crate) mod laws;
mod order;
mod ready_share;
