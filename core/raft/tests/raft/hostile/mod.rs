//! What a node refuses: what no correct node says, and what no host can want.

mod arguments;
mod memberships;
mod refusals;
mod roles;
mod strangers;
