//! The suggested next action, as the page shows it below the stage.

use quorate_sim::wire_struct;

/// One button and the result that it promises.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Suggestion {
    /// The button's label. It also identifies the suggestion in [`Request::Follow`](super::Request::Follow).
    pub label: String,
    /// What happens within seconds of a click.
    pub promise: String,
}

wire_struct!(Suggestion { label, promise });
