//! The group of a script, and the state machines of its nodes.

use quorate_base::NodeId;
use quorate_raft::{EntryKind, Input, Membership, Message, Standing};
use quorate_testkit::{Cluster, Node};

use super::Stop;
use super::machine::Machine;
use super::settings::InjectedBug;
use super::words::senseless;

/// Everything there is.
#[derive(Debug)]
pub(super) struct World {
    pub(super) cluster: Cluster,
    pub(super) bug: InjectedBug,
    /// Settings that were made before there were nodes: for one or for all.
    pub(super) settings: Vec<(Option<NodeId>, String)>,
}

impl World {
    pub(super) fn new(bug: InjectedBug) -> Self {
        Self {
            cluster: group(Membership::default()),
            bug,
            settings: Vec::new(),
        }
    }

    /// The node of that name.
    pub(super) fn node(&self, id: NodeId) -> Result<&Node, Stop> {
        let node = self.cluster.nodes.get(&id);
        node.ok_or_else(|| senseless("a node of the group", &id.to_string()))
    }

    /// What the commands that a node has applied led to. A witness has no state machine.
    pub(super) fn state(&self, id: NodeId) -> Machine {
        let mut state = Machine::new(self.bug);
        if self.cluster.raft(id).standing() != Standing::Witness {
            for (index, entry) in self.cluster.applied(id) {
                if entry.kind() == EntryKind::Command {
                    state.apply(index, entry.payload());
                }
            }
        }
        state
    }

    /// One step of a node.
    pub(super) fn step(&mut self, id: NodeId, input: Input) -> Result<(), Stop> {
        if !self.cluster.is_up(id) {
            return Err(Stop::Senseless(format!("{id} is down")));
        }
        let outcome = self.cluster.input(id, input);
        outcome.map_or_else(|error| Err(Stop::Refused(error.to_string())), |_| Ok(()))
    }

    /// A message arrives; a node that is down hears nothing.
    pub(super) fn receive(&mut self, message: Message) -> Result<(), Stop> {
        if self.cluster.is_up(message.to) {
            self.step(message.to, Input::Receive(message))
        } else {
            Ok(())
        }
    }
}

/// A group that has no nodes yet. What these ask for, and what the checker finds, is left to the script.
pub(super) fn group(membership: Membership) -> Cluster {
    let mut cluster = Cluster::of(membership);
    cluster.is_manual = true;
    cluster.is_lenient = true;
    cluster
}
