//! The four subjects of the laboratory. The stage, the timeline, the headline and the card follow the current one.

use quorate_sim::{MarkKind, wire_enum};

use super::tab::Tab;

/// The topic that the page currently shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Subject {
    /// Replicas of a set exchange deltas and converge.
    Merges,
    /// Tombstones spread and are pruned.
    Tombstones,
    /// Raft elects a leader and replicates a log.
    #[default]
    Elections,
    /// The autoscaler follows the load.
    Scaling,
}

wire_enum!(Subject {
    0 Merges,
    1 Tombstones,
    2 Elections,
    3 Scaling,
});

impl Subject {
    /// All subjects, in the order in which the page offers them.
    pub const ALL: [Self; 4] = [
        Self::Merges,
        Self::Tombstones,
        Self::Elections,
        Self::Scaling,
    ];

    /// The subject that a panel belongs to. The other panels keep the current subject.
    pub fn of(tab: Tab) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|subject| subject.tab() == Some(tab))
    }

    /// The subject with this name in links.
    pub fn named(slug: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|subject| subject.slug() == slug)
    }

    /// The panel with its tables and settings, if it has one.
    pub const fn tab(self) -> Option<Tab> {
        match self {
            Self::Merges => None,
            Self::Tombstones => Some(Tab::Tombstones),
            Self::Elections => Some(Tab::Raft),
            Self::Scaling => Some(Tab::Scaling),
        }
    }

    /// Its name on the page.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Merges => "Merges",
            Self::Tombstones => "Tombstones",
            Self::Elections => "Elections",
            Self::Scaling => "Scaling",
        }
    }

    /// Whether the keys for the previous and the next mark stop at a mark of this kind.
    pub const fn stops_at(self, kind: MarkKind) -> bool {
        match kind {
            MarkKind::Violation | MarkKind::Action => true,
            MarkKind::Commit => false,
            MarkKind::Election | MarkKind::SplitVote => matches!(self, Self::Elections),
            MarkKind::Merge | MarkKind::Prune => self.shows_sets(),
            MarkKind::ScaleOut | MarkKind::ScaleIn => matches!(self, Self::Scaling),
        }
    }

    /// Its name in links.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Merges => "merges",
            Self::Tombstones => "tombstones",
            Self::Elections => "elections",
            Self::Scaling => "scaling",
        }
    }

    /// The address of its guide, relative to the laboratory.
    pub const fn guide(self) -> &'static str {
        match self {
            Self::Merges => "manual/guides/conflicts.html",
            Self::Tombstones => "manual/guides/tombstones.html",
            Self::Elections => "manual/guides/raft.html",
            Self::Scaling => "manual/guides/autoscaling.html",
        }
    }

    /// Whether it is about the replicated sets.
    pub const fn shows_sets(self) -> bool {
        matches!(self, Self::Merges | Self::Tombstones)
    }
}
