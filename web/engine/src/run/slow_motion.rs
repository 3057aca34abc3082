//! When time slows down, so that a visitor can follow a message that takes ten milliseconds.

use quorate_base::Micros;
use quorate_sim::{Action, Lab};

use super::ballots;
use crate::speed::Speed;
use crate::subject::Subject;

/// How long the slowest message takes on the wall clock.
const TRIP: Micros = Micros::from_millis(1_100);
/// In a run with a background workload, only the messages this soon after an action are slowed.
const AFTER_AN_ACTION: Micros = Micros::from_millis(100);
/// A visitor who asks for this much simulated time per second wants to skip ahead.
const HURRY: Micros = Micros::from_secs(10);
/// With more actions than this within a second of now, nobody can follow a single message.
const BURST: usize = 10;

/// Whether this run may slow down at present.
pub(super) fn applies(lab: &Lab, subject: Subject, speed: Speed) -> bool {
    let scenario = lab.scenario();
    // Timers and loads send no messages.
    let actions = || {
        let all = scenario.actions.iter();
        all.filter(|it| !it.action.sets_timer() && !it.action.changes_load())
    };
    let has_acted = || {
        let past = actions().rfind(|it| it.at <= lab.now());
        past.is_some_and(|it| lab.now().since(it.at) < AFTER_AN_ACTION)
    };
    let nearby = actions().filter(|it| it.at.0.abs_diff(lab.now().0) < Micros::from_secs(1).0);
    speed.simulated(Micros::from_secs(1)) < HURRY
        && nearby.count() <= BURST
        && match subject {
            Subject::Merges | Subject::Tombstones => {
                scenario.workload.set_operations_per_second_milli == 0 || has_acted()
            }
            Subject::Elections => {
                let has_fault = actions().next().is_some_and(|it| it.at <= lab.now());
                lab.world().latest_write().is_some() || has_fault && speed < Speed::REAL_TIME
            }
            Subject::Scaling => false,
        }
}

/// Whether something that the subject is about is on its way.
pub(super) fn is_due(lab: &Lab, subject: Subject) -> bool {
    if subject.shows_sets() {
        return lab.world().has_delta_in_flight();
    }
    let (scenario, write) = (lab.scenario(), lab.world().latest_write());
    let hop = scenario.network.latency_max + scenario.disk.sync_max;
    ballots::is_being_decided(lab, hop)
        || write.is_some_and(|it| {
            !it.is_committed && !it.is_superseded && lab.now().since(it.changed_at) <= hop
        })
}

/// The simulated time that passes in slow motion during `wall`.
pub(super) fn simulated(lab: &Lab, wall: Micros) -> Micros {
    let scenario = lab.scenario();
    // A message on a link that was just slowed would otherwise take half a minute.
    let slow_links = scenario
        .actions
        .iter()
        .filter_map(|timed| match &timed.action {
            Action::Link(change) => change
                .latency_max
                .filter(|delay| (timed.at..timed.at + *delay + *delay).contains(&lab.now())),
            _ => None,
        });
    let latency = slow_links.fold(scenario.network.latency_max, Micros::max);
    Micros((wall.0.saturating_mul(latency.0) / TRIP.0).max(1))
}
