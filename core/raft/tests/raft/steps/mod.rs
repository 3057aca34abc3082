//! Judges every step of a random history by the specification, and by the promises that the specification leaves out:
//! flow control, and what a node tells its host.

mod flow;
mod queries;

use std::collections::{BTreeMap, BTreeSet};

use quorate_base::NodeId;
use quorate_raft::{Input, Raft};
use quorate_testkit::{Cluster, Specs, Step};

pub(crate) use self::queries::check_restart;

#[derive(Default)]
pub(crate) struct Judge {
    pub(crate) specs: Specs,
    /// The names of the reasons for which a node has changed its role.
    pub(crate) reasons: BTreeSet<String>,
    /// Each node after its last step.
    nodes: BTreeMap<NodeId, Raft>,
    /// For each node, the highest term before its last restart. The specification may lack a record of those terms.
    forgotten_terms: BTreeMap<NodeId, u64>,
}

impl Judge {
    /// Checks the steps since the last call. The first call restarts all nodes.
    pub(crate) fn check(&mut self, cluster: &mut Cluster) {
        let Some(trace) = &mut cluster.trace else {
            cluster.trace = Some(Vec::new());
            return cluster.ids().into_iter().for_each(|id| cluster.restart(id));
        };
        for step in trace.drain(..) {
            let id = step.raft.id();
            match &step.input {
                None => self.started(&step.raft),
                Some(input) => self.stepped(input, &step),
            }
            if let Some(finding) = self.specs.finding() {
                panic!("{finding}");
            }
            self.nodes.insert(id, step.raft);
        }
    }

    fn started(&mut self, raft: &Raft) {
        let term = self.nodes.get(&raft.id()).unwrap_or(raft).term();
        let forgotten = self.forgotten_terms.entry(raft.id()).or_default();
        *forgotten = term.max(*forgotten);
        self.specs.started(raft);
    }

    fn stepped(&mut self, input: &Input, step: &Step) {
        let (id, new) = (step.raft.id(), &step.raft);
        // A search leaves out the messages that the specification rules out, so no correct peer may ever send one.
        if let Input::Receive(message) = input
            && message.term > self.forgotten_terms[&id]
        {
            assert_eq!(
                self.specs.of(id).unwrap().rules_out(message),
                None,
                "{message:?}"
            );
        }
        if step.error.is_some() {
            return;
        }
        self.specs.stepped(new);
        let old = &self.nodes[&id];
        flow::check(old, new);
        queries::check(old, new, step.now.as_millis());
        if let Some(change) = new.effects().role {
            let reason = format!("{:?}", change.reason);
            self.reasons
                .extend(reason.split(' ').next().map(String::from));
        }
    }
}
