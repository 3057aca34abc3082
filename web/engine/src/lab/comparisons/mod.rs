//! The runs that are simulated beside the shown one: its other branch, other policies, and other settings.

mod answers;
pub(super) mod branches;
pub(super) mod rivals;
pub(super) mod tuning;
