//! Turns what a visitor does on the stage into an action, and lets the run show its effect.

use quorate_base::NodeId;
use quorate_raft::Role;
use quorate_sim::{Action, MarkKind, ProcessState, Snapshot};

use crate::lab::driver::{Driver, ManualPause, MergeBreakpoint, Mode};
use crate::lab::notice::Notice;
use crate::lab::protocol::stage::Gesture;
use crate::lab::protocol::{Direction, Fleet};
use crate::shared::offline;
use crate::shared::subject::Subject;

/// The action that a gesture stands for at this moment, or a notice that says why there is none.
pub(super) fn action_of(gesture: Gesture, driver: &Driver, fleet: Fleet) -> Result<Action, Notice> {
    let snapshot = driver.lab().snapshot(driver.focus());
    Ok(match gesture {
        Gesture::Act(action) => action,
        Gesture::SetOnline { node, is_online } => {
            let mut offline = offline::nodes(driver.lab(), &snapshot);
            offline.retain(|other| *other != node);
            offline.extend((!is_online).then_some(node));
            offline::isolating(snapshot.nodes.iter().map(|view| view.id), offline)
        }
        Gesture::PruneAll => Action::PruneAll,
        Gesture::Write(node) => write(&snapshot, node)?,
        Gesture::SetLoad(rate) => Action::SetLoad {
            requests_per_second: rate,
        },
        Gesture::Spike => Action::Spike {
            requests_per_second: spike(fleet),
        },
    })
}

/// Resumes the run, unless the visitor has pressed Pause. A paused run about sets pauses again once the replicas have
/// had time to sync.
pub(super) fn show_effect(driver: &mut Driver, subject: Subject, is_guided: bool) {
    if driver.manual_pause != ManualPause::None {
        driver.manual_pause = ManualPause::PressedThenActed;
    } else if !is_guided && subject.shows_sets() && driver.is_paused_or_about_to_pause() {
        driver.run_until_synced();
    } else {
        driver.set_mode(Mode::Running);
    }
}

/// Pauses at the next or the previous merge. Going forward simulates as far as it takes.
pub(super) fn go_to_merge(driver: &mut Driver, direction: Direction) {
    if direction == Direction::Forward {
        driver.breakpoints.merge = Some(MergeBreakpoint::Any);
        driver.set_mode(Mode::FlatOut);
        return;
    }
    let lab = driver.lab();
    let marks = lab.history().marks();
    let earlier = &marks[..marks.partition_point(|mark| mark.at < lab.now())];
    let previous = earlier.iter().rfind(|mark| mark.kind == MarkKind::Merge);
    if let Some(at) = previous.map(|mark| mark.at) {
        driver.seek(at);
    }
    driver.set_mode(Mode::Paused);
}

/// The requests per second that a spike adds: a fifth more than the smallest fleet can serve.
const fn spike(fleet: Fleet) -> u32 {
    let capacity = fleet.capacity.saturating_mul(fleet.least);
    capacity.saturating_add(capacity / 5)
}

/// A write at `node`, or else at the leader. It fails if that node is not a running leader.
fn write(snapshot: &Snapshot, node: Option<NodeId>) -> Result<Action, Notice> {
    let wanted = node.or(snapshot.leader);
    let target = snapshot.nodes.iter().find(|view| {
        let leads = view
            .raft
            .as_ref()
            .is_some_and(|raft| raft.role == Role::Leader);
        Some(view.id) == wanted && leads && view.process == ProcessState::Running
    });
    let Some(target) = target else {
        let detail = "In Raft, only a leader accepts writes, and it takes a majority to elect one. \
                      Run until the election ends, or restart nodes and heal the network.";
        return Err(Notice::error(
            "The write failed: there is no leader.",
            detail,
        ));
    };
    Ok(Action::Write { node: target.id })
}
