//! Membership by epochs: the named histories, and random ones with crashes, closes and readmissions.

pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../core/crdt/tests/crdt/epochs/cluster.rs"]
pub mod cluster;
#[path = "../../../core/crdt/tests/crdt/epochs/counterexamples.rs"]
pub mod counterexamples;
#[path = "../../../core/crdt/tests/crdt/epochs/heal.rs"]
pub mod heal;
#[path = "../../../core/crdt/tests/crdt/epochs/histories.rs"]
pub mod histories;
#[path = "../../../core/crdt/tests/crdt/epochs/ledger.rs"]
pub mod ledger;
#[path = "../../../core/crdt/tests/crdt/epochs/lives.rs"]
pub mod lives;
#[path = "../../../core/crdt/tests/crdt/epochs/returns.rs"]
pub mod returns;
#[path = "../../../core/crdt/tests/crdt/epochs/world.rs"]
pub mod world;
