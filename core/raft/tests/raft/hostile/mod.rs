//! Invalid messages and inputs, which a node must refuse.

mod arguments;
mod memberships;
mod refusals;
mod roles;
mod strangers;
