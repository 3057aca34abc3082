//! The worker role: follows a leader's instructions, and sends reports.
//!
//! An instruction gives a worker its [`Duty`], which is either to serve requests or to drain.

use quorate_autoscale::controller::OrderId;
use quorate_base::Micros;

use super::{Node, Process};
use crate::environment::Environment;
use crate::notice::NoticeKind;
use crate::reports::{Duty, Report};
use crate::scenario::ServiceSpec;

impl Node {
    /// Accepts a leader's instruction unless it is older than the last accepted one, by term and then by send time.
    /// Returns whether it was accepted.
    pub(crate) fn accept_instruction(&mut self, term: u64, sent: Micros) -> bool {
        let is_newest = (term, sent) >= (self.instruction_term, self.instruction_sent);
        if is_newest {
            (self.instruction_term, self.instruction_sent) = (term, sent);
        }
        is_newest
    }

    /// Starts or stops draining, as a leader instructs. Initial voters ignore this.
    pub(crate) fn follow_instruction(&mut self, env: &mut Environment, term: u64, duty: Duty) {
        let is_initial_voter = self.id.0 <= u64::from(env.scenario.voters);
        if is_initial_voter || term < self.instruction_term {
            return;
        }
        self.instruction_term = term;
        let kind = match (self.process, duty) {
            (Process::Running, Duty::Drain) => {
                self.process = Process::Draining;
                NoticeKind::Draining
            }
            (Process::Draining, Duty::Serve) => {
                self.process = Process::Running;
                NoticeKind::Ready
            }
            _ => return,
        };
        env.notice(Some(self.id), kind);
    }

    /// Starts draining for an order, unless a newer instruction has already arrived.
    pub(crate) fn take_handover(
        &mut self,
        env: &mut Environment,
        (term, sent): (u64, Micros),
        order: OrderId,
    ) {
        if self.accept_instruction(term, sent) {
            self.follow_instruction(env, term, Duty::Drain);
            self.handover = Some(order);
        }
    }

    /// Forgets the leaders' instructions, because the disk that stored them is lost.
    pub(crate) fn forget_instructions(&mut self) {
        self.instruction_term = 0;
        self.instruction_sent = Micros::ZERO;
        self.handover = None;
        if self.process == Process::CrashedDraining {
            self.process = Process::Crashed;
        }
    }

    /// Returns the node's report for the members of the group, or `None` if the node is down or paused.
    pub(crate) fn report(&self, spec: &ServiceSpec) -> Option<Report> {
        if !self.can_step() {
            return None;
        }
        let replica = self.replica.as_ref()?;
        let store = replica.store();
        // Each session of the node has its own ID.
        let own_events = || {
            let all = store.table().expand(store.context());
            all.iter().filter(|(id, _)| id.node == self.id).collect()
        };
        let duty = match self.process {
            Process::Draining => Duty::Drain,
            _ => Duty::Serve,
        };
        // A backlog is served before the worker leaves.
        let is_drained = duty == Duty::Drain && self.service.queue() == 0;
        let drained = if is_drained {
            self.handover.map(|order| (order, own_events()))
        } else {
            None
        };
        Some(Report {
            node: self.id,
            usage: self.service.usage(spec),
            epoch: store.retired().is_none().then(|| store.epoch()),
            duty,
            drained,
        })
    }
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;
    use quorate_replica::{Input, Replica, ReplicaConfig};

    use super::*;
    use crate::mutant::Mutant;
    use crate::scenario::Scenario;
    use crate::values;

    /// Otherwise the leader would stop the worker before the others have its writes.
    #[test]
    fn a_drained_worker_reports_the_events_of_its_session() {
        let mut node = Node::absent(NodeId(2), &Scenario::quiet("", 3), Mutant::NONE);
        let config = ReplicaConfig {
            registry: values::registry(),
            ..ReplicaConfig::default()
        };
        let store = node.replica_disk.durable().clone();
        let mut replica = Replica::restart(config, store, Micros::ZERO, [1; 8]);
        let effects = replica.step(Micros::ZERO, Input::Mutate(values::add("milk")));
        let dot = effects.unwrap().event.take().unwrap().dot;
        node.replica = Some(replica);
        node.process = Process::Draining;
        node.handover = Some(OrderId { term: 1, number: 1 });
        let (_, made) = node
            .report(&ServiceSpec::default())
            .unwrap()
            .drained
            .unwrap();
        assert!(made.contains(dot));
    }

    /// An instruction is ignored if a later one from the same leader, or one from a later leader, has arrived.
    #[test]
    fn the_last_word_of_the_last_leader_counts() {
        let scenario = Scenario::quiet("words", 3);
        let mut node = Node::absent(NodeId(2), &scenario, Mutant::NONE);
        let words = [(2, 50), (2, 40), (1, 90), (3, 10), (3, 10), (2, 99)];
        let taken = words.map(|(term, sent)| node.accept_instruction(term, Micros(sent)));
        assert_eq!(taken, [true, false, false, true, true, false]);
    }
}
