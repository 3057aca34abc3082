//! Reading and writing, as far as it is the same for all containers.

mod adopt;
#[cfg(feature = "serde")]
mod finite;
#[cfg(feature = "serde")]
pub(super) mod handles;
pub(super) mod levels;
pub(super) mod read;
#[cfg(feature = "serde")]
pub(super) mod typed;
mod write;
