//! The keyspace: every operation, tags in conflict, queries, and random histories against its oracle.

pub use super::types::world;
pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../core/replica/tests/replica/keyspace/flaws.rs"]
pub mod flaws;
#[path = "../../../core/replica/tests/replica/keyspace/footprint.rs"]
pub mod footprint;
#[path = "../../../core/replica/tests/replica/keyspace/histories.rs"]
pub mod histories;
#[path = "../../../products/tag-store/tests/index/objects.rs"]
pub mod objects;
#[path = "../../../core/replica/tests/replica/keyspace/operations.rs"]
pub mod operations;
#[path = "../../../core/replica/tests/replica/keyspace/oracle.rs"]
pub mod oracle;
#[path = "../../../products/tag-store/tests/index/queries.rs"]
pub mod queries;
#[path = "../../../core/replica/tests/replica/keyspace/registry.rs"]
pub mod registry;
#[path = "../../../core/replica/tests/replica/keyspace/replica.rs"]
pub mod replica;
