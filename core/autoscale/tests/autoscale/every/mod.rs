//! What holds for every strategy behind every guard: laws on random fleets, a digest of fixed runs
//! that is the same on every platform, and hostile input.
// In WebAssembly, where some of these files run too, it is another attribute.
pub use std::prelude::v1::test;

mod digest;
pub(crate) mod fleets;
mod hostile;
mod laws;
pub(crate) mod policies;
