//! The committed bytes of the CRDTs, and every damage to them.

pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../core/crdt/tests/crdt/codec/corpus.rs"]
pub mod corpus;
#[path = "../../../core/crdt/tests/crdt/codec/damage.rs"]
pub mod damage;
#[path = "../../../core/crdt/tests/crdt/codec/stores.rs"]
pub mod stores;
