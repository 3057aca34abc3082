//! The seed's set and its pruner, and the flaws that this kernel must not have.

pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../core/crdt/tests/crdt/seed/exchange.rs"]
pub mod exchange;
#[path = "../../../core/crdt/tests/crdt/seed/flaws/mod.rs"]
pub mod flaws;
#[path = "../../../core/crdt/tests/crdt/seed/instants.rs"]
pub mod instants;
#[path = "../../../core/crdt/tests/crdt/seed/pruning.rs"]
pub mod pruning;
#[path = "../../../core/crdt/tests/crdt/seed/set.rs"]
pub mod set;

use instants::{DAY, MINUTE, morning};
