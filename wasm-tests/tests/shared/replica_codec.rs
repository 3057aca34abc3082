//! The committed bytes of replicas, and every damage to them.

pub use super::codec::stores;
pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../core/replica/tests/replica/codec/corpus.rs"]
pub mod corpus;
#[allow(clippy::duplicate_mod, reason = "it tests the corpus beside it")]
#[path = "../../../core/crdt/tests/crdt/codec/damage.rs"]
pub mod damage;
