//! Carries out what a visitor does on the stage.

use quorate::NodeId;
use quorate::raft::Role;
use quorate_sim::intervention::{Intervention, load_at};
use quorate_sim::{Action, ProcessState, Snapshot};

use super::driver::Mode;
use super::{Engine, replicas};
use crate::notice::Notice;
use crate::protocol::stage::Gesture;

impl Engine {
    /// Applies the gesture, and lets a paused run show its effect.
    pub(super) fn gesture(&mut self, gesture: Gesture) {
        // A subject opens with a seek, which the visitor did not ask for and need not wait for.
        if self.driver.lab().seeking().is_some() {
            return self.driver.postponed.push(gesture);
        }
        let snapshot = self.driver.lab().snapshot(self.driver.focus());
        let is_done = match gesture {
            Gesture::Act(action) => self.act(&action),
            Gesture::SetOnline { node, is_online } => {
                let mut offline = replicas::offline(self.driver.lab(), &snapshot);
                offline.retain(|other| *other != node);
                offline.extend((!is_online).then_some(node));
                self.act(&isolating(&snapshot, offline))
            }
            Gesture::PruneAll => {
                // Its effect is immediate.
                self.intervene(Intervention::PruneAll);
                return;
            }
            Gesture::Write(node) => self.write_value(&snapshot, node),
            Gesture::SetLoad(rate) => self.intervene(Intervention::SetLoad(rate)),
            Gesture::Spike => self.spike(&snapshot),
        };
        if is_done {
            self.show_effect();
        }
    }

    /// Runs on. A paused run about sets pauses again once the replicas have had time to sync.
    pub(super) fn show_effect(&mut self) {
        if self.subject.shows_sets() && self.driver.is_paused_or_settling() {
            self.driver.settle();
        } else {
            self.driver.set_mode(Mode::Running);
        }
    }

    /// Adds enough load to exceed the capacity of the ready nodes by half, and at least half of that capacity.
    pub(super) fn spike(&mut self, snapshot: &Snapshot) -> bool {
        let lab = self.driver.lab();
        let capacity =
            u64::from(snapshot.scaling.ready.max(1)) * u64::from(self.run.fleet.capacity);
        // The new spike replaces one that is still running.
        let mut steady = lab.interventions().to_vec();
        steady.retain(|(_, it)| !matches!(it, Intervention::Spike(_)));
        let load = load_at(&steady, lab.now(), self.scripted_load(lab.now()));
        let extra = (capacity * 3 / 2)
            .saturating_sub(load / 1_000)
            .max(capacity / 2);
        self.intervene(Intervention::Spike(
            u32::try_from(extra).unwrap_or(u32::MAX),
        ))
    }

    pub(super) fn write_value(&mut self, snapshot: &Snapshot, node: Option<NodeId>) -> bool {
        let wanted = node.or(snapshot.leader);
        let target = snapshot.nodes.iter().find(|it| {
            let leads = it
                .raft
                .as_ref()
                .is_some_and(|raft| raft.role == Role::Leader);
            Some(it.id) == wanted && leads && it.process == ProcessState::Running
        });
        let Some(target) = target else {
            let detail = "In Raft, only a leader accepts writes, and it takes a majority to elect one. \
                          Run until the election ends, or restart nodes and heal the network.";
            self.notify(Notice::info(
                "The write failed: there is no leader.",
                detail,
            ));
            return false;
        };
        self.intervene(Intervention::Write(target.id))
    }
}

/// The action after which exactly these nodes are cut off, each by itself.
fn isolating(snapshot: &Snapshot, mut offline: Vec<NodeId>) -> Action {
    if offline.is_empty() {
        return Action::Heal;
    }
    offline.sort_unstable();
    let nodes = snapshot.nodes.iter().map(|node| node.id);
    let online: Vec<_> = nodes.filter(|node| !offline.contains(node)).collect();
    let groups = [online]
        .into_iter()
        .chain(offline.into_iter().map(|node| vec![node]));
    Action::Partition {
        groups: groups.filter(|group| !group.is_empty()).collect(),
    }
}
