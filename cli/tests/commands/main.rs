//! Every command from outside, as a user calls it.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

mod advise;
mod build_id;
mod cluster;
mod common;
mod decide;
mod exercise;
mod explain;
mod explain_histories;
mod export;
mod files;
mod fuzz;
mod fuzz_merge;
mod inspect;
mod inspect_raft;
mod lincheck;
mod manual;
mod measure;
#[cfg(unix)]
mod output_files;
mod package;
mod pipes;
mod prometheus;
mod run;
mod scale;
mod seeds;
