//! Collections and helpers that are faster, or compile to less code, than those of the standard library.

pub mod by_replica;
pub(crate) mod hint;
pub mod integers;
pub mod sorted;
pub mod stepwise;
