//! Reading and writing, as far as it is the same for all containers.

mod adopt;
#[cfg(feature = "serde")]
pub(super) mod deserialize;
pub(super) mod levels;
mod read;
mod restore;
#[cfg(feature = "serde")]
pub(super) mod structs;
#[cfg(feature = "serde")]
pub(super) mod typed;
mod write;
