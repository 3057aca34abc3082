//! Reads the state of one node for the dashboard.

use quorate_base::NodeId;
use quorate_crdt::{Dot, Epoch, Path, Store, VersionVector};
use quorate_raft::Role;
use quorate_sim::sets::removals;
use quorate_sim::watch::Cluster;
use quorate_sim::{Lab, NodeView, ProcessState};

use super::protocol::Element;

/// One node at one moment.
#[derive(Clone, Debug)]
pub(super) struct Node {
    pub(super) id: NodeId,
    pub(super) process: ProcessState,
    pub(super) is_voter: bool,
    pub(super) is_cut_off: bool,
    /// Its role, if it is a running voter.
    pub(super) role: Option<Role>,
    pub(super) cpu_permille: u32,
    pub(super) queue: u64,
    /// The epoch of its replica, if that runs and has been admitted. Replicas merge only within one epoch.
    pub(super) epoch: Option<Epoch>,
    /// The live adds of its replica.
    pub(super) adds: Vec<(Element, Dot)>,
    /// The elements of which it stores a tombstone. Those of a crashed node are on its disk.
    pub(super) tombstones: Vec<Element>,
    /// The events that its replica has seen.
    pub(super) seen: VersionVector,
}

impl Node {
    pub(super) fn read(lab: &Lab, view: &NodeView, is_cut_off: bool) -> Self {
        let running = Cluster(lab.world())
            .replicas()
            .find(|(id, _)| *id == view.id)
            .map(|(_, replica)| replica.store());
        let is_crashed = view.process == ProcessState::Crashed;
        let on_disk = || {
            let (store, _) = lab.world().stored_set(view.id);
            store
        };
        let store = running.or_else(|| is_crashed.then(on_disk));
        let records = store.map_or_default(removals);
        let root = Path::root();
        let adds = running
            .into_iter()
            .flat_map(|store| store.live_under(&root));
        let admitted = running.filter(|store| store.retired().is_none());
        Self {
            id: view.id,
            process: view.process,
            is_voter: view.raft.is_some(),
            is_cut_off,
            role: running.and(view.raft.as_ref()).map(|raft| raft.role),
            cpu_permille: view.cpu_permille,
            queue: view.queue,
            epoch: admitted.map(Store::epoch),
            adds: adds
                .filter_map(|add| Some((Element::named(&add.path.last()?)?, add.dot)))
                .collect(),
            tombstones: records
                .iter()
                .filter_map(|record| Element::named(&record.path.last()?))
                .collect(),
            seen: running.map_or_else(VersionVector::new, |store| {
                store.table().expand(store.context())
            }),
        }
    }

    pub(super) fn is_up(&self) -> bool {
        matches!(self.process, ProcessState::Running | ProcessState::Draining)
    }

    pub(super) fn is_serving(&self) -> bool {
        self.process == ProcessState::Running
    }

    /// Whether its replica runs and has been admitted.
    pub(super) fn is_admitted(&self) -> bool {
        self.epoch.is_some()
    }

    pub(super) fn is_booting(&self) -> bool {
        matches!(self.process, ProcessState::Starting { .. })
    }

    pub(super) fn is_crashed(&self) -> bool {
        self.process == ProcessState::Crashed
    }

    pub(super) fn is_connected(&self) -> bool {
        self.is_up() && !self.is_cut_off
    }

    /// Whether it is crashed or cut off.
    pub(super) fn is_away(&self) -> bool {
        !self.is_connected() && !self.is_booting()
    }

    pub(super) fn is_candidate(&self) -> bool {
        matches!(self.role, Some(Role::PreCandidate | Role::Candidate))
    }

    pub(super) fn holds(&self, element: Element) -> bool {
        self.adds.iter().any(|(held, _)| *held == element)
    }

    /// The elements that it holds, in display order.
    pub(super) fn elements(&self) -> Vec<Element> {
        Element::ALL
            .into_iter()
            .filter(|element| self.holds(*element))
            .collect()
    }
}
