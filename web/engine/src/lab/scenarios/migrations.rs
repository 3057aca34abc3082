//! Reads the `&do=` of links from releases up to 0.7.0, whose scenarios could not hold these actions.
//!
//! It has the form `95500000.load.640,99000000.prune.0`, with times in microseconds.

use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, Scenario, TimedAction};

/// Adds the actions of a `&do=` to its link's scenario. Returns `None` if any part is damaged.
pub(crate) fn with_actions(mut scenario: Scenario, text: &str) -> Option<Scenario> {
    for part in text.split(',') {
        let timed = read(part)?;
        // A write at a node that the fleet lacks had no effect, but would make the scenario invalid.
        if scenario.check_action(&timed.action).is_ok() {
            scenario.actions.push(timed);
        }
    }
    // The sort is stable, so they follow the scenario's own actions of the same instant, as they did.
    scenario.actions.sort_by_key(|timed| timed.at);
    Some(scenario)
}

/// Parses one action of the form `time.kind.argument`.
fn read(part: &str) -> Option<TimedAction> {
    let (at, rest) = part.split_once('.')?;
    let action = match rest.split_once('.')? {
        ("load", rate) => Action::SetLoad {
            requests_per_second: rate.parse().ok()?,
        },
        ("spike", rate) => Action::Spike {
            requests_per_second: rate.parse().ok()?,
        },
        ("prune", "0") => Action::PruneAll,
        ("write", node) => Action::Write {
            node: NodeId(node.parse().ok()?),
        },
        _ => return None,
    };
    Some(TimedAction::new(Micros(at.parse().ok()?), action))
}
