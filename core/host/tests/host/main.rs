//! The node's rules for single situations. `quorate-simtest` tests whole groups under faults.
#![expect(clippy::unwrap_used, reason = "the helpers of tests may panic too")]

mod admission;
mod backlogs;
mod bookmarks;
mod catch_up;
mod changes;
mod clocks;
mod commits;
mod directories;
mod divergence;
mod driver;
#[cfg(feature = "machine")]
mod evolution;
#[cfg(feature = "machine")]
mod executors;
mod failover;
mod first_state;
mod founders;
mod group;
mod groups;
mod learners;
mod limits;
mod links;
mod lost_disks;
#[cfg(feature = "machine")]
mod machines;
mod mistakes;
mod profiles;
mod repeats;
mod requests;
mod restarts;
mod restores;
mod snapshots;
mod timers;
mod versions;
