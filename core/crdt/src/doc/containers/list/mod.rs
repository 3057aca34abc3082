//! Lists.

mod fraction;
mod order;
pub(in crate::doc) mod position;
pub(in crate::doc) mod sequence;
pub(in crate::doc) mod trail;
