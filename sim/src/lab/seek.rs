//! The state of a rewind or fast-forward that is in progress.

use quorate_base::Micros;

/// A seek in progress.
#[derive(Clone, Copy, Debug)]
pub(super) struct Seek {
    pub(super) target: Target,
    /// The event count at which the replay began, for reporting progress.
    pub(super) from_event: u64,
    /// The number of events to step back after reaching the target. It counts calls to `step_back` during the seek.
    pub(super) then_back: u64,
}

/// The destination of a seek: a simulated time or an event number.
#[derive(Clone, Copy, Debug)]
pub(super) enum Target {
    Time(Micros),
    Event(u64),
}
