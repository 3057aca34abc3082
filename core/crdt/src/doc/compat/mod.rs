//! Code that exists only for earlier releases.

pub(super) mod repair;
