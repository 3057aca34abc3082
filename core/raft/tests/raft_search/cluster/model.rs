//! The states of a cluster, and its episodes.

use std::collections::VecDeque;

use quorate_base::NodeId;
use quorate_raft::{Body, Config, Input, Restored};
use quorate_testkit::{group, kind_of};

use super::Search;
use super::history::History;
use super::nodes::{EventId, Nodes, StateId};
use super::stimuli::{KINDS, Kind, Stimulus, stimuli};
use crate::fingerprint::Fingerprint;
use crate::host::{Event, Host};
use crate::search::{Broken, Model, take};

const VOTERS: u8 = 3;
/// A run ends if a node's term or log exceeds these.
const MAX_TERM: u8 = 3;
const MAX_INDEX: usize = 4;
/// No episode of correct nodes has more messages.
const MAX_MESSAGES: usize = 300;

pub(super) struct Cluster {
    /// The voters, and a node that waits to join if the membership can change.
    size: u8,
    budget: [u8; KINDS],
    /// Each stimulus with the numbers of its wait and of its event.
    stimuli: Vec<(Stimulus, Option<EventId>, EventId)>,
    nodes: Nodes,
    /// The messages of the current episode that have not arrived yet.
    queue: VecDeque<EventId>,
}

#[derive(Clone, Default, Hash)]
pub(super) struct State {
    nodes: [StateId; VOTERS as usize + 1],
    /// The messages that can arrive, in the order of their numbers.
    network: Vec<EventId>,
    used: [u8; KINDS],
    history: History,
}

/// An action of the search.
struct Episode {
    /// The number of a stimulus, or of an event that is a message. The stimuli come first among the events.
    cause: EventId,
    /// The position of the node at which it begins.
    node: u8,
    /// The nodes that then exchange messages, as bits.
    among: u8,
}

impl Episode {
    fn pack(&self) -> u32 {
        let [low, high] = self.cause.to_le_bytes();
        u32::from_le_bytes([low, high, self.node, self.among])
    }

    fn unpack(action: u32) -> Self {
        let [low, high, node, among] = action.to_le_bytes();
        Self {
            cause: EventId::from_le_bytes([low, high]),
            node,
            among,
        }
    }
}

impl Cluster {
    /// Creates the nodes with the settings of `search` and of `adjust`, and elects n1.
    pub(super) fn start(search: &Search, adjust: impl Fn(&mut Config)) -> (Self, State) {
        let mut budget = [0; KINDS];
        for &(kind, count) in &search.budget {
            budget[kind as usize] = count;
        }
        let size = VOTERS + u8::from(budget[Kind::Changes as usize] > 0);
        let (mut nodes, mut state) = (Nodes::default(), State::default());
        for node in 0..size {
            let id = id_of(node);
            let disk = (node < VOTERS).then(|| Restored::fresh(group(VOTERS.into())));
            let host = Host::new(id, disk.unwrap_or_default(), |config| {
                (search.settings)(config);
                adjust(config);
            });
            state.nodes[usize::from(node)] = nodes.add_state(host);
        }
        let number = |it: Stimulus| {
            let (wait, event) = (it.wait.clone(), nodes.add_event(it.event.clone()));
            (it, wait.map(|wait| nodes.add_event(wait)), event)
        };
        let stimuli = stimuli((0..size).map(id_of))
            .into_iter()
            .map(number)
            .collect();
        let mut cluster = Self {
            size,
            budget: [1; KINDS],
            stimuli,
            nodes,
            queue: VecDeque::new(),
        };
        assert_eq!(
            take(&mut cluster, &mut state, "n1 +long tick, then n1 n2 n3"),
            Ok(true)
        );
        (cluster.budget, state.used) = (budget, [0; KINDS]);
        (cluster, state)
    }

    /// Passes an event to a node, queues its messages and checks the properties. Returns whether it was accepted.
    fn handle(&mut self, state: &mut State, node: u8, event: EventId) -> Result<bool, Broken> {
        let node = &mut state.nodes[usize::from(node)];
        let Some(outcome) = self.nodes.outcome(*node, event)? else {
            return Ok(false);
        };
        *node = outcome.state;
        self.queue.extend(self.nodes.sent(&outcome));
        state
            .history
            .check(self.nodes.summary(outcome.state), outcome.served)?;
        Ok(true)
    }

    /// Moves the clocks and counts a stimulus, and returns its event.
    fn begin(&mut self, state: &mut State, stimulus: usize) -> Result<EventId, Broken> {
        let (Stimulus { kind, .. }, wait, event) = self.stimuli[stimulus];
        if kind == Kind::Reads {
            state.history.begin_read(state.used[kind as usize].into());
        }
        state.used[kind as usize] += 1;
        if let Some(wait) = wait {
            for node in 0..self.size {
                self.handle(state, node, wait)?;
            }
        }
        Ok(event)
    }

    /// Delivers the queued messages to the nodes `among`, and adds the others to the network.
    fn settle(&mut self, state: &mut State, among: u8) -> Result<(), Broken> {
        for _ in 0..MAX_MESSAGES {
            let Some(message) = self.queue.pop_front() else {
                return Ok(());
            };
            let to = self.recipient(message);
            if among >> to & 1 == 1 {
                self.handle(state, to, message)?;
            } else if let Err(position) = state.network.binary_search(&message) {
                state.network.insert(position, message);
            }
        }
        Err(Broken::Property("the promise that messages come to an end"))
    }

    fn recipient(&self, message: EventId) -> u8 {
        u8::try_from(self.nodes.message(message).unwrap().to.0 - 1).unwrap()
    }
}

impl Model for Cluster {
    type State = State;

    fn actions(&self, state: &State, actions: &mut Vec<u32>) {
        let mut add = |cause, node: u8| {
            let is_useful =
                |among: &u8| *among == 0 || among >> node & 1 == 1 && among.count_ones() > 1;
            let sets = (0..1 << self.size).filter(is_useful);
            actions.extend(sets.map(|among| Episode { cause, node, among }.pack()));
        };
        for &message in &state.network {
            add(message, self.recipient(message));
        }
        for (cause, (stimulus, ..)) in (0..).zip(&self.stimuli) {
            let used = state.used[stimulus.kind as usize];
            let is_possible = |node: &u8| match stimulus.event {
                Event::Input(Input::Read { id }) => id == u64::from(used),
                Event::Input(Input::Disconnected { peer }) => peer != id_of(*node),
                _ => true,
            };
            if used < self.budget[stimulus.kind as usize] {
                (0..self.size)
                    .filter(is_possible)
                    .for_each(|node| add(cause, node));
            }
        }
    }

    fn step(&mut self, state: &State, action: u32) -> Result<Option<State>, Broken> {
        let (Episode { cause, node, among }, mut next) = (Episode::unpack(action), state.clone());
        self.queue.clear();
        let event = if usize::from(cause) < self.stimuli.len() {
            self.begin(&mut next, cause.into())?
        } else {
            cause
        };
        // Without a message, the episode is the same for every set of nodes.
        if !self.handle(&mut next, node, event)? || among != 0 && self.queue.is_empty() {
            return Ok(None);
        }
        self.settle(&mut next, among)?;
        Ok(Some(next))
    }

    fn continues(&self, _: u32, state: &State) -> bool {
        let mut nodes = state.nodes.iter().map(|it| self.nodes.summary(*it));
        nodes.all(|node| node.term <= MAX_TERM && node.last_index <= MAX_INDEX)
    }

    fn fingerprint(&self, state: &State) -> u64 {
        Fingerprint::of(state)
    }

    fn describe(&self, action: u32) -> String {
        let Episode { cause, node, among } = Episode::unpack(action);
        let cause = match (
            self.stimuli.get(usize::from(cause)),
            self.nodes.message(cause),
        ) {
            (Some((stimulus, ..)), _) => stimulus.name.clone(),
            (None, message) => {
                let message = message.unwrap();
                format!(
                    "gets {} t{} {}",
                    message.from,
                    message.term,
                    describe(&message.body)
                )
            }
        };
        let among = (0..self.size).filter(|it| among >> it & 1 == 1);
        let among: Vec<_> = among.map(|it| id_of(it).to_string()).collect();
        let rest = if among.is_empty() { "" } else { ", then " };
        format!("{} {cause}{rest}{}", id_of(node), among.join(" "))
    }
}

fn id_of(node: u8) -> NodeId {
    NodeId(u64::from(node) + 1)
}

/// Leaves out the hashes, which a reader does not need.
fn describe(body: &Body) -> String {
    match body {
        Body::Append {
            previous_index,
            entries,
            commit_index,
            ..
        } => {
            format!(
                "append of {} after {previous_index} commit {commit_index}",
                entries.len()
            )
        }
        Body::Snapshot { snapshot, .. } => {
            format!("{} at {}", kind_of(body), snapshot.position.index)
        }
        _ => format!("{body:?}"),
    }
}
