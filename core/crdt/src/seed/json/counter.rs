//! The seed's counters, as they are exchanged.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::{JsonLimits, SeedJsonError, decode_base64, encode_base64, fields, read, write};

/// A grow-only counter in the format of Quorate's predecessor (called `seed`), with one count per node.
///
/// The legacy system does not validate amounts, so a count can be negative.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SeedGCounter {
    /// The count of each node, by node ID.
    pub counts: BTreeMap<String, i64>,
}

/// A counter in the format of Quorate's predecessor (called `seed`), which tracks increments and decrements separately.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SeedPnCounter {
    /// The increments of each node.
    pub positive: SeedGCounter,
    /// The decrements of each node.
    pub negative: SeedGCounter,
}

impl SeedGCounter {
    /// Returns the sum of all nodes' counts, which cannot overflow.
    pub fn value(&self) -> i128 {
        self.counts.values().copied().map(i128::from).sum()
    }

    /// Merges another counter by keeping the higher count for each node.
    pub fn merge(&mut self, other: &Self) {
        for (node, &count) in &other.counts {
            let known = self.counts.entry(node.clone()).or_insert(count);
            *known = count.max(*known);
        }
    }

    /// Parses a grow-only counter from `{"node": n}`, the JSON form of Quorate's predecessor (called `seed`).
    ///
    /// # Errors
    ///
    /// Fails if the document exceeds `limits` or is not JSON of that form.
    pub fn from_json(document: &[u8], limits: &JsonLimits) -> Result<Self, SeedJsonError> {
        let counts = read(document, limits)?;
        Ok(Self { counts })
    }

    /// Serialises the grow-only counter as `{"node":n}`, the JSON form of Quorate's predecessor (called `seed`).
    pub fn to_json(&self) -> Vec<u8> {
        write(&self.counts)
    }
}

/// Two documents in base64.
#[derive(Default, Serialize, Deserialize)]
struct Wire {
    #[serde(default)]
    p: Option<String>,
    #[serde(default)]
    n: Option<String>,
}

impl SeedPnCounter {
    /// Returns the increments minus the decrements, which cannot overflow.
    pub fn value(&self) -> i128 {
        self.positive.value() - self.negative.value()
    }

    /// Merges another counter, combining the increments and the decrements separately.
    pub fn merge(&mut self, other: &Self) {
        self.positive.merge(&other.positive);
        self.negative.merge(&other.negative);
    }

    /// Parses an increment/decrement counter from `{"p": base64, "n": base64}`, the JSON form of Quorate's predecessor
    /// (called `seed`).
    ///
    /// # Errors
    ///
    /// Fails if the document exceeds `limits` or is not JSON of that form, or `p` or `n` is not a grow-only counter in
    /// base64.
    pub fn from_json(document: &[u8], limits: &JsonLimits) -> Result<Self, SeedJsonError> {
        let wire: Wire = read(document, limits)?;
        fields::check(document, &["p", "n"])?;
        Ok(Self {
            positive: half("p", wire.p.as_deref(), limits)?,
            negative: half("n", wire.n.as_deref(), limits)?,
        })
    }

    /// Serialises the increment/decrement counter as `{"p":base64,"n":base64}`, the JSON form of Quorate's predecessor
    /// (called `seed`).
    pub fn to_json(&self) -> Vec<u8> {
        write(&Wire {
            p: Some(encode_base64(&self.positive.to_json())),
            n: Some(encode_base64(&self.negative.to_json())),
        })
    }
}

fn half(
    field: &'static str,
    text: Option<&str>,
    limits: &JsonLimits,
) -> Result<SeedGCounter, SeedJsonError> {
    if text.is_none() {
        return Ok(SeedGCounter::default());
    }
    let document = decode_base64(field, text)?;
    SeedGCounter::from_json(&document, limits).map_err(|error| SeedJsonError::Field {
        field,
        error: Box::new(error),
    })
}
