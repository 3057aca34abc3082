//! Describes the next event, for users who step through a run and for comparisons of two runs.

use super::World;
use crate::queue::{Event, NodeEvent};

impl World {
    /// Returns a description of the next event, or `None` if there is none.
    pub(crate) fn describe_next(&mut self) -> Option<String> {
        let at = self.next_time()?;
        if let Some(next) = self.actions.next().filter(|next| next.at <= at) {
            return Some(next.action.to_string());
        }
        // Whether a timer is stale depends on the current time, so move the clock to each event and restore it
        // afterwards.
        let before = self.env.now;
        let mut next = None;
        while let Some((at, event)) = self.env.queue.peek() {
            self.env.now = at;
            if !self.is_stale(event) {
                next = Some(self.describe_event(event));
                break;
            }
            self.env.queue.pop();
        }
        self.env.now = before;
        next
    }

    fn describe_event(&self, event: Event) -> String {
        match event {
            Event::Deliver { slot } => match self.env.network.peek(slot) {
                Some((flight, parcel)) => {
                    let (from, to) = (flight.from, flight.to);
                    format!("{from} to {to}: {}", parcel.label())
                }
                None => "a message".into(),
            },
            Event::Node { node, what, .. } => match what {
                NodeEvent::RaftTimer => format!("{node}: Raft timer fires"),
                NodeEvent::ReplicaTimer => format!("{node}: set timer fires"),
                NodeEvent::RaftSynced => format!("{node}: log is on disk"),
                NodeEvent::ReplicaSynced => format!("{node}: sets are on disk"),
                NodeEvent::SnapshotDeadline { to } => {
                    format!("{node}: snapshot transfer to n{to} times out")
                }
                NodeEvent::Wake => format!("{node} handles queued input"),
                NodeEvent::Boot => format!("{node} has booted"),
                NodeEvent::Restart => format!("{node} restarts after a random crash"),
                NodeEvent::Resume => format!("{node} resumes after a random pause"),
            },
            Event::RandomFault(fault) => format!("random fault: {fault:?}").to_lowercase(),
            Event::EndRandomPartition { .. } => "a random partition ends".into(),
            Event::Serve => "nodes serve one second of load".into(),
            Event::Report => "nodes report metrics".into(),
            Event::Evaluate => "leaders evaluate scaling".into(),
            Event::Prune => "replicas prune".into(),
            Event::Replacement => "an element of the set is replaced".into(),
            Event::ClientOperation => "a client starts an operation".into(),
            Event::ClientTimer(attempt) => {
                format!("client {} times out", attempt.client)
            }
            Event::SetOperation => "a user changes a set".into(),
            Event::Action => "an action".into(),
        }
    }
}
