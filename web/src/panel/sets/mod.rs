//! The subject Merges: a card with the latest merge, and a panel with every replica's copy of the set.

mod merge;
mod replicas;
mod view;

pub(super) use merge::MergeCard;
pub(super) use replicas::SetsPanel;
