//! The default strategy on generated loads and platforms: its cost and its overload beside a tuned HPA, and its rules.
//!
//! With `--full` and `--nocapture`, this prints the figures of the benchmarks.
#![allow(
    clippy::unwrap_used,
    reason = "a test that cannot be set up has failed"
)]

mod agreement;
mod benchmark;
mod gauge;
mod load;
mod nodes;
mod peer;
mod platform;
mod replayed;
mod rules;
mod search_slow;
mod shapes;
mod world;
