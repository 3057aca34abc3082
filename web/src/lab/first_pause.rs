//! The first flash crowd of a visit pauses at the autoscaler's decisions, so that a newcomer reads the reason.

use quorate_sim::MarkKind;

use crate::protocol::RunSource;

/// The marks that a decision to resize the fleet leaves.
pub const DECISIONS: [MarkKind; 2] = [MarkKind::ScaleOut, MarkKind::ScaleIn];

/// Whether the page has turned on pausing at decisions by itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FirstPause {
    /// Not yet.
    #[default]
    Due,
    /// Yes, for the scenario that is open.
    Active,
    /// Earlier. From now on only the user changes it.
    Over,
}

impl FirstPause {
    /// A run is being opened. Returns whether to pause at decisions, if that changes.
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
