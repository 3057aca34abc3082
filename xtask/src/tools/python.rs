//! Python, which runs what holds a checkout to its promises. It comes from the distribution.

use super::{Tool, system};
use crate::process;

const NAME: &str = "python3";

/// The oldest version that will do.
const OLDEST: (u32, u32) = (3, 9);

/// Whether Python is there and new enough.
pub(super) fn check() -> Result<(), String> {
    let (major, minor) = OLDEST;
    let advice = system::advice(Tool::Python, &format!("Python {major}.{minor} or newer"));
    let found = process::find_on_path(NAME).and_then(|program| process::version_of(&program));
    match found {
        Some(found) if process::is_at_least(&found, &[major, minor]) => Ok(()),
        Some(found) => Err(format!("{advice} (found Python {found})")),
        None => Err(advice),
    }
}
