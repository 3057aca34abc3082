//! Notes on the guards that other systems lack: all but the bounds.

use quorate_autoscale::Guards;
use quorate_autoscale::guard::GuardSettings;

use super::Note;

/// A note for every guard but the bounds.
pub(super) fn beyond_bounds(guards: &Guards) -> Vec<Note> {
    let GuardSettings {
        bounds: _,
        change_budget,
        cost,
        freeze,
        ready_share,
        distrust,
        flaps,
        utc_at_zero: _,
    } = guards.settings();
    let guards = [
        (
            "change_budget",
            change_budget.is_some(),
            "the limits on nodes added and removed per window",
        ),
        ("cost", cost.is_some(), "the cost ceiling"),
        ("freeze", !freeze.is_empty(), "the freeze windows"),
        (
            "ready_share",
            ready_share.is_some(),
            "the minimum share of ready nodes",
        ),
        (
            "distrust",
            distrust.is_some(),
            "the checks for implausible metrics",
        ),
        ("flaps", flaps.is_some(), "the flap budget"),
    ];
    guards
        .into_iter()
        .filter(|(_, configured, _)| *configured)
        .map(|(name, _, what)| {
            Note::new(
                format!("guards.{name}"),
                format!("has no equivalent: the export does not enforce {what}"),
            )
        })
        .collect()
}
