//! While a majority of the voters is running and connected, one of them leads.
//!
//! A change of membership has moments at which the leader knows more than the others. The tests here take every
//! such moment of small groups, stop the leader there, and wait for another one. Others bring back a voter without
//! its disk, and change the membership twice.

mod empty_disk;
mod moments;
#[cfg(feature = "mutants")]
mod two_changes;
