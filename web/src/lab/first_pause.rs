//! Turns on "Pause at each decision" for the first flash crowd of a visit, so that a newcomer has time to read the
//! autoscaler's reasons.

use quorate_sim::MarkKind;

use crate::protocol::RunSource;

/// The kinds of timeline marks that a decision to resize the fleet creates.
pub const DECISIONS: [MarkKind; 2] = [MarkKind::ScaleOut, MarkKind::ScaleIn];

/// The state of the automatic pausing, which happens once per visit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FirstPause {
    /// No flash crowd has been opened yet.
    #[default]
    Due,
    /// The page has turned pausing on, and the flash crowd or a variation of it is still open.
    Active,
    /// Another scenario has been opened since. From now on, only the user changes the setting.
    Over,
}

impl FirstPause {
    /// Updates the state when a run opens. Returns the new value of the pause setting, or `None` if it stays the same.
    pub fn open(&mut self, source: &RunSource) -> Option<bool> {
        let is_flash_crowd = matches!(source, RunSource::Preset(slug) if slug == "flash-crowd");
        let is_variation = matches!(
            source,
            RunSource::Fleet(_) | RunSource::Seed(_) | RunSource::Load(_) | RunSource::Policy(_)
        );
        *self = match *self {
            Self::Due if is_flash_crowd => Self::Active,
            Self::Active if !is_flash_crowd && !is_variation => Self::Over,
            _ => return None,
        };
        Some(*self == Self::Active)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_flash_crowd_pauses_at_decisions() {
        let preset = |slug: &str| RunSource::Preset(slug.into());
        let mut first = FirstPause::default();
        assert_eq!(first.open(&preset("diurnal")), None);
        assert_eq!(first.open(&preset("flash-crowd")), Some(true));
        assert_eq!(first.open(&RunSource::Seed(7)), None);
        assert_eq!(first.open(&preset("five-nodes")), Some(false));
        assert_eq!(first.open(&preset("flash-crowd")), None);
    }
}
