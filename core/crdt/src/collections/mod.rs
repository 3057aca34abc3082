//! Collections and helpers that are faster, or compile to less code, than those of the standard library.

pub(crate) mod by_replica;
pub(crate) mod hint;
pub(crate) mod integers;
pub(crate) mod sorted;
pub(crate) mod stepwise;
