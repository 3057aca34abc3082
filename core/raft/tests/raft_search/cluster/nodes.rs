//! The states of nodes and the events, by number.
//!
//! A cluster has far more states than its nodes have. So each distinct state of a node is stored once and each of its
//! steps is computed once, which makes most steps of a search table lookups.

use std::hash::{Hash, Hasher};
use std::ops::Range;

use quorate_raft::{Input, Message};

use super::history::Summary;
use super::stimuli::READS;
use crate::fingerprint::Map;
use crate::host::{Event, Host, Output};
use crate::search::Broken;

pub(super) type StateId = u32;
pub(super) type EventId = u16;

#[derive(Default)]
pub(super) struct Nodes {
    hosts: Vec<Host>,
    summaries: Vec<Summary>,
    state_ids: Map<u64, StateId>,
    events: Vec<Event>,
    message_ids: Map<Message, EventId>,
    outcomes: Map<(StateId, EventId), Result<Option<Outcome>, Broken>>,
    /// The messages of all outcomes.
    sent: Vec<EventId>,
}

/// What a node does with an event that it accepts.
#[derive(Clone)]
pub(super) struct Outcome {
    pub(super) state: StateId,
    /// For each read ID, the index at which the node has served it.
    pub(super) served: [Option<u64>; READS],
    sent: Range<usize>,
}

impl Nodes {
    pub(super) fn add_state(&mut self, host: Host) -> StateId {
        let mut hasher = host.hasher();
        // Messages hold readings of the clock, so states at different times must stay apart.
        (host.raft.id(), !host.now.0).hash(&mut hasher);
        *self.state_ids.entry(hasher.finish()).or_insert_with(|| {
            self.summaries.push(Summary::of(&host.raft));
            self.hosts.push(host);
            StateId::try_from(self.hosts.len() - 1).unwrap()
        })
    }

    pub(super) fn add_event(&mut self, event: Event) -> EventId {
        self.events.push(event);
        EventId::try_from(self.events.len() - 1).unwrap()
    }

    pub(super) fn summary(&self, state: StateId) -> &Summary {
        &self.summaries[state as usize]
    }

    pub(super) fn message(&self, event: EventId) -> Option<&Message> {
        match &self.events[usize::from(event)] {
            Event::Input(Input::Receive(message)) => Some(message),
            _ => None,
        }
    }

    pub(super) fn sent(&self, outcome: &Outcome) -> &[EventId] {
        &self.sent[outcome.sent.clone()]
    }

    /// Returns what a node does with an event, or `None` if it rejects the event.
    pub(super) fn outcome(
        &mut self,
        state: StateId,
        event: EventId,
    ) -> Result<Option<Outcome>, Broken> {
        if let Some(outcome) = self.outcomes.get(&(state, event)) {
            return outcome.clone();
        }
        let outcome = self.compute(state, event);
        self.outcomes.insert((state, event), outcome.clone());
        outcome
    }

    fn compute(&mut self, state: StateId, event: EventId) -> Result<Option<Outcome>, Broken> {
        let (mut host, mut output) = (self.hosts[state as usize].clone(), Output::default());
        let event = &self.events[usize::from(event)];
        if !host.allows(event) || !host.handle(event, &mut output)? {
            return Ok(None);
        }
        let first = self.sent.len();
        for message in output.sent {
            let id = self.add_message(message);
            self.sent.push(id);
        }
        let served_at = |id| {
            output
                .served
                .iter()
                .find(|it| it.id == id as u64)
                .map(|it| it.index)
        };
        Ok(Some(Outcome {
            state: self.add_state(host),
            served: std::array::from_fn(served_at),
            sent: first..self.sent.len(),
        }))
    }

    fn add_message(&mut self, message: Message) -> EventId {
        if let Some(id) = self.message_ids.get(&message) {
            return *id;
        }
        let id = self.add_event(Event::Input(Input::Receive(message.clone())));
        self.message_ids.insert(message, id);
        id
    }
}
