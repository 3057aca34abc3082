//! A cluster of real nodes, checked only against the properties that users rely on. The specification plays no part.
//!
//! The network is a set that only grows, so any message in it can arrive at any time, repeatedly or never. A search of
//! every order ends after about ten messages. So an action is an *episode*: one event, after which a chosen set of
//! nodes exchanges messages until it is quiet. Only the messages to other nodes enter the network. That reaches much
//! longer runs, but not in every order.

mod history;
mod model;
mod nodes;
mod stimuli;
mod tests;

use self::stimuli::Kind;
use crate::host::Settings;

/// The bounds of one search. It starts when n1 leads term 1, and n1 to n3 have applied its first entry.
#[derive(Clone)]
struct Search {
    name: String,
    settings: Settings,
    /// How often each kind of event may happen.
    budget: Vec<(Kind, u8)>,
    /// The number of episodes in a run.
    depth: usize,
}
