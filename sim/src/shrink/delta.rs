//! Delta debugging: removes ever smaller blocks of actions from a failing scenario.

use crate::scenario::Scenario;
use crate::scenario::action::TimedAction;

use super::trial::Trial;

/// Tries to remove all actions, then blocks of half of them, a quarter, and so on down to single actions. Returns
/// whether any were removed.
pub(super) fn fewer_actions(trial: &mut Trial<'_>) -> bool {
    let mut has_shrunk = false;
    let mut block_size = trial.best.actions.len().max(1);
    while block_size > 0 && !trial.is_over() {
        let mut start = 0;
        while start < trial.best.actions.len() && !trial.is_over() {
            let end = (start + block_size).min(trial.best.actions.len());
            let candidate = without(&trial.best, |index, _| (start..end).contains(&index));
            if trial.accept(&candidate) {
                // The following actions have moved up to `start`, so try the same position again.
                has_shrunk = true;
            } else {
                start = end;
            }
        }
        block_size /= 2;
    }
    has_shrunk
}

/// Returns a copy of the scenario without the actions for which `leave_out` holds, given their index.
pub(super) fn without(
    scenario: &Scenario,
    leave_out: impl Fn(usize, &TimedAction) -> bool,
) -> Scenario {
    let mut smaller = scenario.clone();
    let mut index = 0;
    smaller.actions.retain(|timed| {
        let is_kept = !leave_out(index, timed);
        index += 1;
        is_kept
    });
    smaller
}
