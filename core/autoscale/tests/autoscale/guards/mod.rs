//! The guards: each one alone, in their order, their validation, and their laws on random histories.
mod change_budget;
mod cost;
mod distrust;
mod flaps;
pub(crate) mod fleet;
mod freeze;
pub(crate) mod laws;
mod logs;
mod order;
mod ready_share;
mod schedules;
mod validation;
