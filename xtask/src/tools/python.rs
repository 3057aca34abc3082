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
        Some(found) if numbers(&found).is_some_and(|found| found >= OLDEST) => Ok(()),
        Some(found) => Err(format!("{advice} (found Python {found})")),
        None => Err(advice),
    }
}

/// The first two numbers of `3.11.2`.
fn numbers(version: &str) -> Option<(u32, u32)> {
    let mut numbers = version.split('.').map(|number| number.parse().ok());
    Some((numbers.next()??, numbers.next()??))
}

#[cfg(test)]
mod tests {
    use super::{OLDEST, numbers};

    #[test]
    fn versions_are_compared_as_numbers() {
        assert!(numbers("3.11.2") > Some(OLDEST));
        assert!(numbers("3.8.20") < Some(OLDEST));
        assert_eq!(numbers("none"), None);
    }
}
