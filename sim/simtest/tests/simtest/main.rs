//! The node under simulation, and the check of users' state machines.

mod machines;
mod node;
mod upgrades;
