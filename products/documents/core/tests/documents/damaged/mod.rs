//! Damaged updates, sync messages and logs of documents.

#[allow(dead_code, reason = "the fuzz target needs more of it")]
mod document_input;
mod documents;
#[path = "../../../../../../core/crdt/tests/crdt/hostile/mutation.rs"]
#[allow(dead_code, reason = "the tests of sets need more of it")]
mod mutation;

use super::test;
