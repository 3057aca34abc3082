//! Any bytes, as a saved document, an update, a sync message, presence, a log or a set of records.
//!
//! The input format and the checks are those of the hostile-input sweep, which also writes the seeds:
//! `WRITE_FUZZ_SEEDS=1 cargo test -p quorate-crdt --test crdt fuzz_seeds`.

#![no_main]

use libfuzzer_sys::fuzz_target;

#[path = "../../../products/documents/core/tests/documents/damaged/document_input.rs"]
mod document_input;

fuzz_target!(|input: &[u8]| {
    document_input::feed(input);
});
