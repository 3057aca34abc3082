//! Readers and writers for the legacy JSON formats.
//!
//! | type | form |
//! |---|---|
//! | [`SeedGCounter`] | `{"node": n}` |
//! | [`SeedPnCounter`] | `{"p": base64, "n": base64}`, each the bytes of a grow-only counter's form |
//! | [`SeedLwwRegister`] | `{"value": base64, "timestamp": instant, "nodeId": text}` |
//! | [`TombstoneOrSet`](super::TombstoneOrSet) | `{"addSet": tags, "removeSet": tags, "removeTimestamps": times}` |
//! | [`SeedSyncBatch`] | `[{"key", "value": base64, "clock": {"node": n}, "lastModified": instant}]` |
//!
//! In a set, `tags` is `{element: [tag]}`, and `times` is `{"element:tag": instant}` or `null`.
//!
//! The readers are as lenient as the legacy system. Missing and `null` fields are empty, extra fields are skipped,
//! and the last duplicate key of a map wins. A tombstone without a readable time gets the oldest possible time. The
//! output is canonical: fields in the order above, sorted keys and tags, and no spaces.
//!
//! An unknown field is rejected if it may hold contents: for example, if it is a known field in another spelling, has
//! tags of the set's elements, or stands in for all fields with contents.
//!
//! Input is treated as untrusted. [`JsonLimits`] bounds its size, and a [`SeedJsonError`] gives the location of an
//! error, even inside base64. Nothing is imported from a rejected document.

mod batch;
mod counter;
mod error;
mod fields;
mod register;
mod tombstone_or_set;

use alloc::string::String;
use alloc::vec::Vec;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::Timestamp;

pub use batch::{SeedSyncBatch, SeedSyncItem};
pub use counter::{SeedGCounter, SeedPnCounter};
pub use error::SeedJsonError;
pub use register::SeedLwwRegister;

/// Size limits for parsing a JSON document in the legacy format of Quorate's predecessor. Parsing uses memory in
/// proportion to the document's size.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct JsonLimits {
    /// The maximum size of a document, in bytes.
    pub bytes: usize,
    /// The maximum number of items in a batch.
    pub items: usize,
}

impl Default for JsonLimits {
    /// Returns limits of 64 MiB and 100,000 items, the most that the legacy system stores.
    fn default() -> Self {
        Self {
            bytes: 64 << 20,
            items: 100_000,
        }
    }
}

impl JsonLimits {
    fn check(&self, document: &[u8]) -> Result<(), SeedJsonError> {
        if document.len() > self.bytes {
            return Err(SeedJsonError::TooLarge {
                bytes: document.len(),
                limit: self.bytes,
            });
        }
        Ok(())
    }
}

/// Reads a document. `null` is what the seed makes of it: a value with all fields missing.
fn read<T: DeserializeOwned + Default>(
    document: &[u8],
    limits: &JsonLimits,
) -> Result<T, SeedJsonError> {
    limits.check(document)?;
    let value: Option<T> = serde_json::from_slice(document)?;
    Ok(value.unwrap_or_default())
}

fn write(value: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(value).expect("keys are strings and memory is all that is written to")
}

fn decode_base64(field: &'static str, text: Option<&str>) -> Result<Vec<u8>, SeedJsonError> {
    STANDARD
        .decode(text.unwrap_or_default())
        .map_err(|error| SeedJsonError::Base64 { field, error })
}

fn encode_base64(bytes: &[u8]) -> String {
    STANDARD.encode(bytes)
}

fn parse_instant(field: &'static str, text: Option<&str>) -> Result<Timestamp, SeedJsonError> {
    text.map_or(Ok(Timestamp::MIN), str::parse)
        .map_err(|error| SeedJsonError::Timestamp { field, error })
}
