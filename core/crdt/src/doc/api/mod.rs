//! Reading and writing, as far as it is the same for all containers.

mod adopt;
pub(super) mod levels;
mod read;
#[cfg(feature = "serde")]
pub(super) mod typed;
mod write;
