//! The Nomad Autoscaler: its strategies, its merge, its states, and laws that hold for any vote.
mod handler;
mod hostile;
mod laws;
mod vectors;

use crate::policy::nomad::merge::{Vote, winner};
use crate::policy::nomad::{Action, Direction};

fn action(direction: Direction, count: i64) -> Action {
    Action {
        count,
        direction,
        ..Action::NONE
    }
}

fn merge(votes: &[Vote<'_>]) -> Option<usize> {
    winner(votes.len(), |index| votes[index])
}

/// The safer of two actions.
fn preempt<'a>(first: &'a Action, second: &'a Action) -> &'a Action {
    let actions = [first, second];
    let votes = actions.map(|action| Vote {
        group: "",
        action: Some(action),
    });
    actions[merge(&votes).unwrap()]
}
