//! The controller: single flight, terms, drains, failures, restarts, and its laws on random inputs.
pub(crate) mod bench;
mod clock;
mod drain;
mod driver;
mod failure;
mod flight;
#[cfg(feature = "serde")]
mod histories;
mod history;
pub(crate) mod laws;
#[cfg(feature = "serde")]
mod model;
mod overtaking;
#[cfg(feature = "serde")]
mod restart;
mod terms;
mod validation;
