//! The gallery of bugs: every mutant, what it is put through, and which invariant must notice.
//!
//! An invariant that has never been violated may be checking nothing, and one mutant that is caught
//! by *some* checker proves little: it may have been caught by luck, long after the rule was broken.
//! So every mutant has an owner, the invariant that its rule is there for, and counts as killed only
//! when its owner notices. The unbroken program goes through the same scenes and violates nothing.
//!
//! # Layout
//!
//! - [`specimens`]: the mutants, each with its owner and its scene.
//! - [`Precedent`]: a system that had the bug.
//! - [`Scene`]: kinds of scenarios that bring out a family of bugs.
//! - [`hunt`]: runs a specimen until its owner has noticed; an [`Observed`] run says what broke.
//! - [`Hunt`]: what came of it, a row of the kill matrix.
//! - [`stored_value`]: what a node holds for a key.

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
