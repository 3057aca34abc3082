//! The mutation suite: every injected bug, the scenarios that expose it, and the invariant that must detect it.
//!
//! An invariant that has never been violated may be checking nothing. A mutant that is caught by *some* checker proves
//! little, because it may have been caught by luck, long after the rule was broken. Every mutant therefore has an
//! owner, the invariant that its rule protects, and counts as killed only when its owner detects it. The unmodified
//! program runs the same scenes and violates nothing.
//!
//! # Layout
//!
//! - [`specimens`]: the mutants, each with its owner and its scene.
//! - [`Precedent`]: a real system that had the bug.
//! - [`Scene`]: a family of scenarios that exposes a family of bugs.
//! - [`hunt`]: runs a mutant until its owner detects it. [`Observed`] lists the violations of one run.
//! - [`Hunt`]: the result of that search, a row of the kill matrix.
//! - [`stored_value`]: the value that a node holds for a key.

mod hunt;
mod precedents;
mod scenes;
mod specimens;
mod values;

pub use hunt::{Hunt, Kill, Observed, hunt, observe};
pub use precedents::Precedent;
pub use scenes::Scene;
#[expect(deprecated, reason = "released programs may use it")]
pub use specimens::scenes;
pub use specimens::{Specimen, all_scenes, specimens};
pub use values::stored_value;
