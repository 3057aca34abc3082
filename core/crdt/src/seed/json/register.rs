//! The seed's last-writer-wins register, as it is exchanged.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::{
    JsonLimits, SeedJsonError, decode_base64, encode_base64, fields, parse_instant, read, write,
};
use crate::seed::Timestamp;

/// A last-writer-wins register in the format of Quorate's predecessor (called `seed`): a value with its writer and
/// wall-clock time.
///
/// It has no `merge` method, because the legacy merge depends on the local clock and never converges for two values
/// with the same time and node. Copy the value into one of this crate's registers instead.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SeedLwwRegister {
    /// The register's value, as bytes.
    pub value: Vec<u8>,
    /// The time of the write, or [`Timestamp::MIN`] if the register was never written.
    pub timestamp: Timestamp,
    /// The ID of the node that wrote the value, or an empty string if the register was never written.
    pub node_id: String,
}

#[derive(Default, Serialize, Deserialize)]
struct Wire {
    #[serde(default)]
    value: Option<String>,
    #[serde(default)]
    timestamp: Option<String>,
    #[serde(default, rename = "nodeId")]
    node_id: Option<String>,
}

impl SeedLwwRegister {
    /// Parses a register from `{"value": base64, "timestamp": instant, "nodeId": text}`, the JSON form of Quorate's
    /// predecessor (called `seed`).
    ///
    /// # Errors
    ///
    /// Fails if the document exceeds `limits`, is not JSON of that form, or has invalid base64 or an invalid timestamp.
    pub fn from_json(document: &[u8], limits: &JsonLimits) -> Result<Self, SeedJsonError> {
        let wire: Wire = read(document, limits)?;
        fields::check(document, &["value", "timestamp", "nodeId"])?;
        Ok(Self {
            value: decode_base64("value", wire.value.as_deref())?,
            timestamp: parse_instant("timestamp", wire.timestamp.as_deref())?,
            node_id: wire.node_id.unwrap_or_default(),
        })
    }

    /// Serialises the register as `{"value":base64,"timestamp":instant,"nodeId":text}`, the JSON form of Quorate's
    /// predecessor (called `seed`).
    pub fn to_json(&self) -> Vec<u8> {
        write(&Wire {
            value: Some(encode_base64(&self.value)),
            timestamp: Some(self.timestamp.trimmed().to_string()),
            node_id: Some(self.node_id.clone()),
        })
    }
}
