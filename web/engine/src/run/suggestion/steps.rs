//! The sequence of suggestions for each subject.

use quorate::{Micros, NodeId};
use quorate_sim::intervention::{Intervention, SPIKE, Timed};
use quorate_sim::load::LoadSpec;
use quorate_sim::{Action, ElementView, ProcessState, ReplicaView, Scenario, Snapshot};

use super::{Effect, Step};
use crate::partition;
use crate::protocol::suggestion::{RESUME, Suggestion};
use crate::subject::Subject;

// The background workload uses none of these names, so it cannot break a promise.
/// Added on one side of a partition and removed on the other.
pub(super) const CONTESTED: &str = "jam";
/// Removed while all nodes are connected.
pub(super) const REMOVED_FIRST: &str = "nuts";
/// Removed while one node is isolated.
pub(super) const REMOVED_SECOND: &str = "soup";

/// A run at one moment.
pub(super) struct Situation<'a> {
    pub(super) scenario: &'a Scenario,
    pub(super) interventions: &'a [Timed],
    pub(super) snapshot: &'a Snapshot,
}

impl Situation<'_> {
    /// Returns `None` while the last promise is still coming true.
    pub(super) fn next_step(&self, subject: Subject) -> Option<Step> {
        let mut nodes = self.snapshot.nodes.iter();
        if let Some(crashed) = nodes.find(|node| node.process == ProcessState::Crashed) {
            return self.restart(crashed.id);
        }
        match subject {
            Subject::Elections => self.elections(),
            Subject::Merges => self.merges(),
            Subject::Tombstones => self.tombstones(),
            Subject::Scaling => self.scaling(),
        }
    }

    /// Waits for the election, unless too few nodes are running and connected to hold one.
    fn restart(&self, node: NodeId) -> Option<Step> {
        let voters = &self.snapshot.log.voters;
        if self
            .snapshot
            .sides
            .first()
            .is_some_and(|largest| largest.len() * 2 <= voters.len())
        {
            return Some(heal(
                "No side has a majority, so none can elect a leader or commit.",
            ));
        }
        let nodes = self.snapshot.nodes.iter();
        let up = nodes.filter(|it| it.process == ProcessState::Running && voters.contains(&it.id));
        let is_electing = self.snapshot.leader.is_none() && up.count() * 2 > voters.len();
        let promise = "The node will reload its log from disk and catch up.";
        let restart = [Action::Restart { node }];
        (!is_electing).then(|| act(&format!("Restart {node}"), promise, restart))
    }

    fn elections(&self) -> Option<Step> {
        if self.is_partitioned() {
            return Some(heal(
                "After healing, both sides will follow one leader, and their logs will match.",
            ));
        }
        let leader = self.snapshot.leader?;
        let is_cut = |action: &Action| matches!(action, Action::Partition { .. });
        let mut past = self
            .scenario
            .actions
            .iter()
            .filter(|it| it.at <= self.snapshot.now);
        let crash_at = past
            .find(|it| matches!(it.action, Action::Crash { .. }))
            .map(|it| it.at);
        // The subject's preset has a short partition before its crash, which is not the suggested one.
        let was_cut = self.did_since(crash_at.unwrap_or(Micros::ZERO), is_cut);
        Some(if !self.tolerates_a_crash() || was_cut {
            let promise = "Sets need no leader: they accept edits on both sides of a partition.";
            open(Subject::Merges, promise)
        } else if self.crashed_since(Micros::ZERO) {
            let label = format!("Partition {leader} into a minority and write");
            let promise =
                "The write reaches no majority. The others elect a leader, and it is lost.";
            step(
                &label,
                promise,
                Effect::ActAndWrite(self.partition_around(leader)),
            )
        } else {
            crash(
                leader,
                "The followers miss its heartbeats and elect a new leader.",
            )
        })
    }

    fn merges(&self) -> Option<Step> {
        if let [here, there, ..] = self.snapshot.sides.as_slice() {
            return Some(conflict(self.replica(here[0])?, self.replica(there[0])?));
        }
        Some(match self.follower() {
            Some(node) if !self.removed(CONTESTED) => {
                let promise = "Each side keeps its own copy of the set and can edit it.";
                act(
                    "Partition the network",
                    promise,
                    [self.partition_around(node)],
                )
            }
            _ => open(
                Subject::Tombstones,
                "See what a delete leaves behind, and when it can be pruned.",
            ),
        })
    }

    fn tombstones(&self) -> Option<Step> {
        if self.is_partitioned() {
            let mut replicas = self.snapshot.sets.replicas.iter();
            return Some(heal(if replicas.any(|it| !it.tombstones.is_empty()) {
                "Every node catches up. To see a classic OR-Set fail, press “Prune anyway” first."
            } else {
                "Every node catches up. Watch what the classic OR-Set makes of the old elements."
            }));
        }
        let Some(other) = self.follower() else {
            return self.prune();
        };
        let mut replicas = self.snapshot.sets.replicas.iter();
        let replica = replicas.find(|replica| replica.node != other)?;
        let node = replica.node;
        if self.removed(REMOVED_SECOND) {
            self.prune()
        } else if element(replica, REMOVED_FIRST).is_some() {
            let label = format!("Remove “{REMOVED_FIRST}” on {node}");
            let promise = "The delete leaves a tombstone, which spreads to every node.";
            Some(act(&label, promise, [remove(node, REMOVED_FIRST)]))
        } else if element(replica, REMOVED_SECOND).is_some() {
            let label = format!("Isolate {other} and remove “{REMOVED_SECOND}”");
            let promise = format!("{other} misses the delete, so the tombstone waits for it.");
            let actions = [
                Action::Isolate { node: other },
                remove(node, REMOVED_SECOND),
            ];
            Some(act(&label, &promise, actions))
        } else {
            let label = format!("Add “{REMOVED_FIRST}” and “{REMOVED_SECOND}”");
            let actions = [REMOVED_FIRST, REMOVED_SECOND].map(|name| add(node, name));
            Some(act(
                &label,
                "Every node gets two elements for you to delete.",
                actions,
            ))
        }
    }

    /// Waits until the last tombstone is safe to prune on every node.
    fn prune(&self) -> Option<Step> {
        let mut actions = Vec::new();
        for replica in &self.snapshot.sets.replicas {
            match replica
                .tombstones
                .iter()
                .find(|it| it.name == REMOVED_SECOND)
            {
                Some(tombstone) if !tombstone.stable => return None,
                Some(_) => actions.push(Action::Prune { node: replica.node }),
                None => {}
            }
        }
        Some(if actions.is_empty() {
            open(
                Subject::Scaling,
                "See the autoscaler react to a traffic spike.",
            )
        } else {
            let promise = "Every node has seen the deletes, so their memory can be freed.";
            act("Prune the tombstones", promise, actions)
        })
    }

    fn scaling(&self) -> Option<Step> {
        let now = self.snapshot.now;
        let Some((from, to)) = self
            .spike()
            .filter(|(from, to)| (*from..*to).contains(&now))
        else {
            let promise = "The load exceeds the capacity. The autoscaler adds nodes and says why.";
            return Some(step("Send a traffic spike", promise, Effect::Spike));
        };
        if self.is_partitioned() {
            return Some(heal(
                "The leader receives load reports from every node again.",
            ));
        }
        let fleet = &self.snapshot.scaling;
        let has_grown = fleet.ready + fleet.starting > fleet.bounds.0;
        let leader = self.snapshot.leader.filter(|_| has_grown)?;
        Some(if self.tolerates_a_crash() && !self.crashed_since(from) {
            crash(
                leader,
                "Scaling orders are in the Raft log, so the next leader takes them over.",
            )
        } else {
            let promise = "The load drops, and the autoscaler starts to remove nodes.";
            step("Skip to the end of the spike", promise, Effect::Seek(to))
        })
    }

    /// When the latest traffic spike begins and ends. A load that the visitor has set replaces that of the scenario.
    fn spike(&self) -> Option<(Micros, Micros)> {
        let mut changes = self
            .interventions
            .iter()
            .filter(|(_, it)| it.changes_load());
        if let Some(&(at, change)) = changes.rfind(|(at, _)| *at <= self.snapshot.now) {
            return matches!(change, Intervention::Spike(_)).then_some((at, at + SPIKE));
        }
        let LoadSpec::FlashCrowd {
            at_s,
            rise_s,
            hold_s,
            fall_s,
            ..
        } = self.scenario.load
        else {
            return None;
        };
        let from = Micros::from_secs(at_s);
        let phases = [rise_s, hold_s, fall_s].map(Micros::from_secs);
        Some((
            from,
            phases.into_iter().fold(from, |time, phase| time + phase),
        ))
    }

    fn is_partitioned(&self) -> bool {
        self.snapshot.sides.len() > 1
    }

    fn tolerates_a_crash(&self) -> bool {
        self.snapshot.log.voters.len() >= 3
    }

    /// The last voter that does not lead. Cutting it off causes no election. A single node has none.
    fn follower(&self) -> Option<NodeId> {
        let voters = &self.snapshot.log.voters;
        let follower = voters.iter().rfind(|id| Some(**id) != self.snapshot.leader);
        follower.copied().filter(|_| voters.len() > 1)
    }

    fn replica(&self, node: NodeId) -> Option<&ReplicaView> {
        let mut replicas = self.snapshot.sets.replicas.iter();
        replicas.find(|replica| replica.node == node)
    }

    fn partition_around(&self, node: NodeId) -> Action {
        let groups = partition::around(self.snapshot, node);
        Action::Partition { groups }
    }

    fn removed(&self, name: &str) -> bool {
        self.did(|action| matches!(action, Action::Remove { element, .. } if element == name))
    }

    fn crashed_since(&self, from: Micros) -> bool {
        self.did_since(from, |action| matches!(action, Action::Crash { .. }))
    }

    fn did(&self, is_wanted: impl Fn(&Action) -> bool) -> bool {
        self.did_since(Micros::ZERO, is_wanted)
    }

    /// Whether you or the scenario's script did such an action between `from` and now.
    fn did_since(&self, from: Micros, is_wanted: impl Fn(&Action) -> bool) -> bool {
        let mut actions = self.scenario.actions.iter();
        actions.any(|it| (from..=self.snapshot.now).contains(&it.at) && is_wanted(&it.action))
    }
}

/// The next step towards a remove on one side of a partition and a concurrent add on the other.
fn conflict(here: &ReplicaView, there: &ReplicaView) -> Step {
    let (a, b) = (here.node, there.node);
    let dots = element(there, CONTESTED).map_or(&[][..], |element| &element.dots);
    if dots.iter().all(|dot| here.context.contains(*dot)) {
        let promise = format!("{a} and {b} each accept the add without waiting for the other.");
        let actions = [a, b].map(|node| add(node, CONTESTED));
        act(
            &format!("Add “{CONTESTED}” on both sides"),
            &promise,
            actions,
        )
    } else if element(here, CONTESTED).is_some() {
        let promise = format!("{b} still has it, so the two sides now conflict.");
        act(
            &format!("Remove “{CONTESTED}” on {a}"),
            &promise,
            [remove(a, CONTESTED)],
        )
    } else {
        heal(&format!(
            "The sets merge. “{CONTESTED}” survives, because {a} never saw {b}'s add."
        ))
    }
}

fn element<'a>(replica: &'a ReplicaView, name: &str) -> Option<&'a ElementView> {
    replica.elements.iter().find(|element| element.name == name)
}

fn add(node: NodeId, name: &str) -> Action {
    let element = name.into();
    Action::Add { node, element }
}

fn remove(node: NodeId, name: &str) -> Action {
    let element = name.into();
    Action::Remove { node, element }
}

fn crash(node: NodeId, promise: &str) -> Step {
    act(
        &format!("Crash the leader, {node}"),
        promise,
        [Action::Crash { node }],
    )
}

fn heal(promise: &str) -> Step {
    act("Heal the network", promise, [Action::Heal])
}

/// Offered in place of nothing when the run is paused, for example at a scaling decision.
pub(super) fn resume() -> Step {
    act(RESUME, "See what happens next.", [])
}

/// Offered when the run is paused while the replicas are still merging.
pub(super) fn converge() -> Step {
    act(
        RESUME,
        "Watch the replicas merge the remaining deltas and converge.",
        [],
    )
}

fn open(subject: Subject, promise: &str) -> Step {
    step(
        &format!("Next: {}", subject.title()),
        promise,
        Effect::Open(subject),
    )
}

fn act(label: &str, promise: &str, actions: impl Into<Vec<Action>>) -> Step {
    step(label, promise, Effect::Act(actions.into()))
}

fn step(label: &str, promise: &str, effect: Effect) -> Step {
    let (label, promise) = (label.into(), promise.into());
    let text = Suggestion { label, promise };
    Step { text, effect }
}
