//! The keyspace: every operation, tags in conflict, queries, and random histories against its oracle.

pub use super::types::world;
pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../core/crdt/tests/crdt/keyspace/flaws.rs"]
pub mod flaws;
#[path = "../../../core/crdt/tests/crdt/keyspace/footprint.rs"]
pub mod footprint;
#[path = "../../../core/crdt/tests/crdt/keyspace/histories.rs"]
pub mod histories;
#[path = "../../../core/crdt/tests/crdt/keyspace/operations.rs"]
pub mod operations;
#[path = "../../../core/crdt/tests/crdt/keyspace/oracle.rs"]
pub mod oracle;
#[path = "../../../core/crdt/tests/crdt/keyspace/queries.rs"]
pub mod queries;
#[path = "../../../core/crdt/tests/crdt/keyspace/registry.rs"]
pub mod registry;
#[path = "../../../core/crdt/tests/crdt/keyspace/replica.rs"]
pub mod replica;
