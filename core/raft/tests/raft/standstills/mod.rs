//! While a majority of the voters lives and is connected, one of them leads.
//!
//! A change of membership has moments at which the leader knows more than the others. The tests here take every
//! such moment of small groups, stop the leader there, and wait for another one. Others bring back a voter without
//! its disk, and upgrade a group node by node.

mod empty_disk;
mod moments;
#[cfg(feature = "mutants")]
mod upgrade;
