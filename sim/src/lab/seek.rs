//! A way through time that is not over yet.

use quorate_base::Micros;

/// Where a seek goes, and where it began.
#[derive(Clone, Copy, Debug)]
pub(super) struct Seek {
    pub(super) target: Target,
    pub(super) from_event: u64,
    /// How many events to go back from there.
    pub(super) then_back: u64,
}

/// A moment of a run.
#[derive(Clone, Copy, Debug)]
pub(super) enum Target {
    Time(Micros),
    Event(u64),
}
