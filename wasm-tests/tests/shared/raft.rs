//! Raft: the scenario scripts and histories of changing groups, with the safety properties checked after every
//! step.

pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../core/raft/tests/raft/changing.rs"]
#[allow(dead_code, reason = "the digest needs a part of it")]
mod changing;
#[path = "../../../core/raft/tests/raft/faults.rs"]
mod faults;
#[path = "../../../core/raft/tests/raft/platforms.rs"]
pub mod platforms;
#[path = "../../../core/raft/tests/raft/script/mod.rs"]
mod script;
#[path = "../../../core/raft/tests/raft/scripts.rs"]
pub mod scripts;
