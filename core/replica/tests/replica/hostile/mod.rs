//! Input that no sound program sends to a replica. The generators are those of the CRDTs' tests.

mod doors;
#[path = "../../../../crdt/tests/crdt/hostile/forgeries.rs"]
mod forgeries;
#[path = "../../../../crdt/tests/crdt/hostile/mutation.rs"]
mod mutation;
mod rows;
#[allow(dead_code, reason = "the CRDTs' tests use the rest")]
#[path = "../../../../crdt/tests/crdt/hostile/sound.rs"]
mod sound;
