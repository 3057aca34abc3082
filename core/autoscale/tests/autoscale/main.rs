//! The autoscaler from outside: its decisions, each strategy and guard, the controller, and what is saved.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

pub mod breakages;
pub mod controller;
pub mod decisions;
#[cfg(feature = "serde")]
pub mod every;
#[cfg(feature = "serde")]
pub mod evidence;
pub mod fleet;
pub mod guards;
#[cfg(feature = "serde")]
pub mod hpa;
#[cfg(feature = "serde")]
pub mod json;
pub mod keda;
#[cfg(feature = "serde")]
pub mod kpa;
pub mod laws;
#[cfg(feature = "serde")]
pub mod measured;
#[cfg(feature = "serde")]
pub mod nomad;
#[cfg(feature = "serde")]
pub mod ordered;
#[cfg(feature = "serde")]
pub mod own_rule;
pub mod quorate_strategy;
#[cfg(feature = "serde")]
pub mod rules;
#[cfg(feature = "serde")]
pub mod saved;
#[cfg(feature = "serde")]
pub mod step_scaling;
#[cfg(feature = "serde")]
pub mod wpa;
