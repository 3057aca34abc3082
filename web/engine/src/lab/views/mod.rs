//! Describes a moment of a run for the stage and the panels. Nothing here changes the run.

pub(super) mod agreement;
pub(super) mod ballots;
pub(super) mod cards;
pub(super) mod classic;
pub(super) mod decisions;
pub(super) mod lanes;
pub(super) mod logs;
pub(super) mod merges;
pub(super) mod replicas;
pub(super) mod tombstones;
pub(super) mod waits;
