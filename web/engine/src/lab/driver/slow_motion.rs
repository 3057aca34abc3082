//! Decides when playback slows down, so that a visitor can follow a message that takes ten milliseconds.

use quorate_base::Micros;
use quorate_sim::{Action, Lab};

use crate::lab::views::ballots;
use crate::shared::speed::Speed;
use crate::shared::subject::Subject;

/// How long the slowest message takes on the wall clock.
const WALL_TIME_PER_MESSAGE: Micros = Micros::from_millis(1_100);
/// In a run with a background workload, only the messages this soon after an action are slowed.
const AFTER_AN_ACTION: Micros = Micros::from_millis(100);
/// A visitor who asks for this much simulated time per second wants to skip ahead.
const FAST_FORWARD: Micros = Micros::from_secs(10);
/// With more actions than this within a second of now, there are too many messages to follow.
const MAX_NEARBY_ACTIONS: usize = 10;

/// Whether slow motion is allowed at present. The run slows down only while [`is_due`] holds too.
pub(crate) fn applies(lab: &Lab, subject: Subject, speed: Speed) -> bool {
    let scenario = lab.scenario();
    // Timers, loads and answers send no messages.
    let actions = || {
        scenario
            .actions
            .iter()
            .filter(|timed| !timed.action.sets_timer() && !timed.action.changes_load())
            .filter(|timed| !timed.action.is_answer())
    };
    let has_just_acted = || {
        let past = actions().rfind(|timed| timed.at <= lab.now());
        past.is_some_and(|latest| lab.now().since(latest.at) < AFTER_AN_ACTION)
    };
    let nearby =
        actions().filter(|timed| timed.at.0.abs_diff(lab.now().0) < Micros::from_secs(1).0);
    let is_fast_forward = speed.simulated(Micros::from_secs(1)) >= FAST_FORWARD;
    if is_fast_forward || nearby.count() > MAX_NEARBY_ACTIONS {
        return false;
    }
    match subject {
        Subject::Merges | Subject::Tombstones => {
            let has_background_edits = scenario.workload.set_operations_per_second_milli > 0;
            !has_background_edits || has_just_acted()
        }
        Subject::Elections => {
            let has_fault = actions().next().is_some_and(|first| first.at <= lab.now());
            lab.world().latest_write().is_some() || (has_fault && speed < Speed::REAL_TIME)
        }
        Subject::Scaling => false,
    }
}

/// Whether there is something to watch: a delta in flight for the set subjects, and otherwise an election or a write in
/// progress.
pub(crate) fn is_due(lab: &Lab, subject: Subject) -> bool {
    if subject.shows_sets() {
        return lab.world().has_delta_in_flight();
    }
    let (scenario, write) = (lab.scenario(), lab.world().latest_write());
    // The longest time that a message needs to arrive and be stored.
    let hop = scenario.longest_latency() + scenario.disk.sync_max;
    let is_write_spreading = write.is_some_and(|write| {
        let is_decided = write.is_committed || write.is_superseded;
        !is_decided && lab.now().since(write.changed_at) <= hop
    });
    ballots::is_being_decided(lab, hop) || is_write_spreading
}

/// The simulated time that passes in slow motion during `wall`.
pub(crate) fn simulated(lab: &Lab, wall: Micros) -> Micros {
    let scenario = lab.scenario();
    // Use the latency of a link that was just slowed. Otherwise a message on it would take half a minute to watch.
    let slow_links = scenario
        .actions
        .iter()
        .filter_map(|timed| match &timed.action {
            Action::Link(change) => change
                .latency_max
                .filter(|delay| (timed.at..timed.at + *delay + *delay).contains(&lab.now())),
            _ => None,
        });
    let latency = slow_links.fold(scenario.longest_latency(), Micros::max);
    Micros((wall.0.saturating_mul(latency.0) / WALL_TIME_PER_MESSAGE.0).max(1))
}
