//! The page's value: a prefix, and then the visitor's steps in Postcard and URL-safe Base64.
//!
//! A value with `d1.` is a link to the example document. One with `f1.` belongs to the visitor's own files, and stays
//! in the tab's session storage. The address has only its key there.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::protocol::{Action, DEVICES, Step};

const EXAMPLE: &str = "d1.";
const FILES: &str = "f1.";

/// The time and the randomness with which files were opened. Replaying their steps needs the same.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(super) struct Opening {
    pub(super) now_ms: u64,
    pub(super) seed: u64,
}

pub(super) fn write(steps: &[Step]) -> String {
    encode(EXAMPLE, &steps)
}

/// Returns `None` if the link is damaged or has an unknown version.
pub(super) fn read(fragment: &str) -> Option<Vec<Step>> {
    let steps: Vec<Step> = decode(EXAMPLE, fragment)?;
    let is_valid = |step: &Step| match step.action {
        Action::Edit(device, _)
        | Action::Connect(device, _)
        | Action::Prune(device)
        | Action::Inspect(device) => device < DEVICES.len(),
        Action::Deliver => true,
        Action::Enter(_) | Action::Leave | Action::Page(_) => false,
    };
    steps.iter().all(is_valid).then_some(steps)
}

pub(super) fn write_for_files(opening: Opening, steps: &[Step]) -> String {
    encode(FILES, &(opening, steps))
}

pub(super) fn read_for_files(value: &str) -> Option<(Opening, Vec<Step>)> {
    decode(FILES, value)
}

fn encode(prefix: &str, content: &impl Serialize) -> String {
    let bytes = postcard::to_allocvec(content).unwrap_or_default();
    prefix.to_owned() + &URL_SAFE_NO_PAD.encode(bytes)
}

fn decode<T: DeserializeOwned>(prefix: &str, value: &str) -> Option<T> {
    let bytes = URL_SAFE_NO_PAD.decode(value.strip_prefix(prefix)?).ok()?;
    postcard::from_bytes(&bytes).ok()
}
