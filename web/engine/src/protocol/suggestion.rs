//! The suggested next action, as the page shows it beside the headline.

use quorate_sim::wire_struct;

/// The label of the button that only lets a paused run continue.
pub const RESUME: &str = "Resume the run";

/// One button and the result that it promises.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Suggestion {
    /// The button's label. It also identifies the suggestion in [`Request::Follow`](super::Request::Follow).
    pub label: String,
    /// What happens within seconds of a click.
    pub promise: String,
}

wire_struct!(Suggestion { label, promise });
