//! A scenario as a URL fragment: `v1.` and compressed JSON in URL-safe base64.
//!
//! A link reproduces the run, including every fault that was injected manually. A fragment is untrusted input, so its
//! size is limited before and after decompression.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;
use quorate_base::Micros;

use crate::scenario::{MAX_BYTES, Opened, Scenario, ScenarioError};

const PREFIX: &str = "v1.";
/// The best compression: a link is made once and opened often.
const LEVEL: u8 = 10;

/// The reason why a URL fragment cannot be decoded as a scenario.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FragmentError {
    /// The fragment does not start with `v1.`.
    #[error("the link does not start with `v1.`")]
    UnknownVersion,
    /// The fragment is truncated or corrupted.
    #[error("the link is truncated or damaged")]
    Damaged,
    /// The fragment decodes to an invalid scenario.
    #[error("the scenario in the link: {0}")]
    Scenario(ScenarioError),
}

impl Scenario {
    /// Encodes the scenario as a URL fragment, without the `#`.
    pub fn to_fragment(&self) -> String {
        encode(&self.to_short_json())
    }

    /// Encodes the scenario as a longer URL fragment that has every setting written out.
    ///
    /// [`Scenario::to_fragment`] reads its result back, so only this one keeps the parser out of a WebAssembly module.
    pub fn to_full_fragment(&self) -> String {
        encode(&serde_json::to_string(self).expect("plain data has a JSON form"))
    }

    /// Decodes a scenario from a URL fragment, with or without the `#`.
    ///
    /// # Errors
    ///
    /// Fails if the fragment has an unknown version, is damaged, or holds an invalid scenario.
    pub fn from_fragment(fragment: &str) -> Result<Self, FragmentError> {
        Opened::from_fragment(fragment).map(|opened| opened.scenario)
    }
}

impl Opened {
    /// Decodes a URL fragment as [`Scenario::from_fragment`] does.
    ///
    /// # Errors
    ///
    /// Fails if the fragment has an unknown version, is damaged, or holds an invalid scenario.
    pub fn from_fragment(fragment: &str) -> Result<Self, FragmentError> {
        let fragment = fragment.trim_prefix('#');
        let body = fragment
            .strip_prefix(PREFIX)
            .ok_or(FragmentError::UnknownVersion)?;
        let compressed = URL_SAFE_NO_PAD
            .decode(body)
            .map_err(|_| FragmentError::Damaged)?;
        let json = decompress_to_vec_with_limit(&compressed, MAX_BYTES)
            .map_err(|_| FragmentError::Damaged)?;
        let json = String::from_utf8(json).map_err(|_| FragmentError::Damaged)?;
        Self::parse(&json).map_err(FragmentError::Scenario)
    }
}

/// Parses the moment of a link, which is in decimal seconds. Digits beyond microseconds are dropped.
#[doc(hidden)]
pub fn parse_seconds(text: &str) -> Option<Micros> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let micros: u64 = format!("{fraction:0<6}").get(..6)?.parse().ok()?;
    Some(Micros::from_secs(whole.parse().ok()?) + Micros(micros))
}

fn encode(json: &str) -> String {
    let packed = compress_to_vec(json.as_bytes(), LEVEL);
    format!("{PREFIX}{}", URL_SAFE_NO_PAD.encode(packed))
}
