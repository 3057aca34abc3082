//! The mutation suite: every injected bug, the scenarios that expose it, and the invariant that must detect it.
//!
//! An invariant that has never been violated may be checking nothing. A mutant that is caught by *some* checker proves
//! little, because it may have been caught by luck, long after the rule was broken. Every mutant therefore has an
//! owner, the invariant that its rule protects, and counts as killed only when its owner detects it. The unmodified
//! program runs the same generators and violates nothing.
//!
//! # Layout
//!
//! - [`cases`]: the mutants, each with its owner and its generator.
//! - [`Precedent`]: a real system that had the bug.
//! - [`Generator`]: a family of scenarios that exposes a family of bugs.
//! - [`search`]: runs a mutant until its owner detects it. [`Observed`] lists the violations of one run.
//! - [`Search`]: the result of that search, a row of the kill matrix.
//! - [`stored_value`]: the value that a node holds for a key.

mod cases;
mod generators;
mod precedents;
mod search;
mod values;

pub use cases::{Case, cases, generators};
pub use generators::Generator;
pub use precedents::Precedent;
pub use search::{Kill, Observed, Search, observe, search};
pub use values::stored_value;
