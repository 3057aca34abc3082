//! The Nomad Autoscaler: its strategies, its merge, its states, and laws that hold for any vote.
mod fleet;
mod handler;
mod hostile;
mod laws;
mod vectors;

use quorate::autoscale::nomad::{Action, Direction};

fn action(direction: Direction, count: i64) -> Action {
    Action {
        count,
        direction,
        ..Action::NONE
    }
}
