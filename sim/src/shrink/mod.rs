//! Reduces a failing scenario to a small one that violates the same invariant.
//!
//! A failing seed may have forty faults, seven nodes and a minute of traffic, of which three faults matter. Removing
//! one fault at a time is slow, and gets stuck if two must be removed together. The shrinker therefore removes ever
//! smaller blocks (delta debugging, Zeller and Hildebrandt 2002).
//!
//! Any change shifts all later random draws, which can make a race disappear, so a candidate that no longer fails is
//! retried with a few other seeds. A candidate counts only if it violates the same invariant. The same scenario and
//! budget give the same result.
//!
//! # Layout
//!
//! - [`shrink`]: runs the shrinking passes until none helps or the budget is spent.
//! - [`story`]: lists the key events of a run for a reader.

mod delta;
mod passes;
mod story;
mod trial;

pub use passes::{DEFAULT_RUNS, Shrunk, shrink};
pub use story::{Chapter, story};
pub use trial::{Control, NotFailing};
