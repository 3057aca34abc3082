//! Links to the example document: `d1.`, then the visitor's steps in Postcard and URL-safe Base64.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

use crate::protocol::{Action, DEVICES, Step};

const PREFIX: &str = "d1.";

pub(super) fn write(steps: &[Step]) -> String {
    let bytes = postcard::to_allocvec(steps).unwrap_or_default();
    PREFIX.to_owned() + &URL_SAFE_NO_PAD.encode(bytes)
}

/// Returns `None` if the link is damaged or has an unknown version.
pub(super) fn read(fragment: &str) -> Option<Vec<Step>> {
    let bytes = URL_SAFE_NO_PAD
        .decode(fragment.strip_prefix(PREFIX)?)
        .ok()?;
    let steps: Vec<Step> = postcard::from_bytes(&bytes).ok()?;
    let is_valid = |step: &Step| match step.action {
        Action::Edit(device, _) | Action::Connect(device, _) | Action::Prune(device) => {
            device < DEVICES.len()
        }
        Action::Deliver => true,
        Action::Enter(_) | Action::Leave | Action::Page(_) => false,
    };
    steps.iter().all(is_valid).then_some(steps)
}
