//! The states of the node under test, and the inputs that are possible in each.

use std::hash::{Hash, Hasher};

use quorate_base::Micros;
use quorate_raft::{Body, Config, Input, Message, ReadPolicy, Restored, Role};
use quorate_testkit::{RuleSet, Spec};

use super::alphabet::{Letter, letters, topic};
use super::{OWN, Search};
use crate::host::{Event, Host, Output};
use crate::search::{Broken, Extent, Failure, Model, search, take};

/// A run ends after more reads, heartbeat rounds, or proposals during a transfer.
const MAX_READS: u64 = 2;
const MAX_ROUNDS: u64 = 3;
const MAX_DEFERRED: u64 = 2;

pub(super) struct Node<'a> {
    search: &'a Search,
    letters: Vec<Letter>,
    /// The topics of the inputs that are tried.
    tries: u32,
    /// For each letter, whether the node has ever accepted it.
    is_accepted: Vec<bool>,
    output: Output,
}

#[derive(Clone)]
pub(super) struct State {
    /// It is large, and a search moves every state several times.
    host: Box<Host>,
    /// The term, the round and the time of the last two heartbeats, newest first.
    heartbeats: [Option<(u64, u64, Micros)>; 2],
    reads: u64,
    deferred: u64,
}

impl<'a> Node<'a> {
    /// Creates a node with the settings of `search` and of `adjust`, and brings it into the search's situation.
    pub(super) fn start(
        search: &'a Search,
        adjust: impl Fn(&mut Config),
    ) -> Result<(Self, State), Failure> {
        let disk = if search.is_joining {
            Restored::default()
        } else {
            Restored::fresh(search.group.clone())
        };
        let mut host = Host::new(OWN, disk, |config| {
            (search.settings)(config);
            adjust(config);
        });
        host.spec = Some(Spec::new(&host.raft));
        let letters = letters(search, host.raft.config().reads != ReadPolicy::Quorum);
        let mut node = Self {
            search,
            is_accepted: vec![false; letters.len()],
            letters,
            tries: topic::ALL,
            output: Output::default(),
        };
        let mut state = State {
            host: Box::new(host),
            heartbeats: [None; 2],
            reads: 0,
            deferred: 0,
        };
        for name in &search.situation {
            match name.as_str() {
                "slow disk" => state.host.has_slow_disk = true,
                "slow machine" => state.host.has_slow_machine = true,
                _ => match take(&mut node, &mut state, name) {
                    Ok(is_accepted) => {
                        assert!(is_accepted, "{}: `{name}` is rejected", search.name);
                    }
                    Err(broken) => {
                        return Err(Failure {
                            broken,
                            run: Vec::new(),
                        });
                    }
                },
            }
        }
        node.tries = search.tries;
        Ok((node, state))
    }

    pub(super) fn search(&mut self, start: State, extra_depth: usize) -> Result<Extent, Failure> {
        let depth = self.search.depth.map_or(usize::MAX, |it| it + extra_depth);
        search(self, start, depth)
    }

    /// Returns the rules that were put to the test so far.
    pub(super) fn tested(&self) -> RuleSet {
        self.output.tested
    }

    /// Returns the events that the node has accepted so far.
    pub(super) fn accepted(&self) -> impl Iterator<Item = &Event> {
        let letters = self.letters.iter().zip(&self.is_accepted);
        letters.filter_map(|(letter, is_accepted)| is_accepted.then_some(&letter.event))
    }
}

impl State {
    fn allows(&self, letter: &Letter) -> bool {
        let raft = &self.host.raft;
        match &letter.event {
            Event::Input(Input::Receive(message)) => {
                let is_near = message.term.abs_diff(raft.term()) <= 1;
                is_near
                    && !(letter.is_current_only && message.term < raft.term())
                    && self.can_be_sent(letter, message)
            }
            Event::Input(Input::Read { id }) => *id == self.reads,
            event => self.host.allows(event),
        }
    }

    fn can_be_sent(&self, letter: &Letter, message: &Message) -> bool {
        match letter.echoes.map(|back| self.heartbeats[back]) {
            // A reply from an earlier term can have the same round as a heartbeat of this one.
            Some(heartbeat) => heartbeat.is_some_and(|(term, ..)| message.term <= term),
            None => self
                .host
                .spec
                .as_ref()
                .unwrap()
                .rules_out(message)
                .is_none(),
        }
    }

    /// Returns the reply to an earlier heartbeat, if `letter` stands for one.
    fn echo(&self, letter: &Letter) -> Option<Event> {
        let (_, round, sent_at) = self.heartbeats[letter.echoes?]?;
        let Event::Input(Input::Receive(Message { from, to, term, .. })) = letter.event else {
            return None;
        };
        let body = Body::HeartbeatReply { round, sent_at };
        Some(Event::Input(Input::Receive(Message {
            from,
            to,
            term,
            body,
        })))
    }

    /// Counts what could otherwise pile up for ever, and remembers the heartbeats.
    fn note(&mut self, event: &Event, sent: &[Message]) {
        let raft = &self.host.raft;
        let body = match event {
            Event::Input(Input::Receive(message)) if raft.role() == Role::Leader => {
                Some(&message.body)
            }
            _ => None,
        };
        match (event, body) {
            (Event::Input(Input::Read { .. }), _) | (_, Some(Body::Read { .. })) => self.reads += 1,
            (
                Event::Input(
                    Input::Propose { .. }
                    | Input::ProposeBatch { .. }
                    | Input::ProposeMembership { .. },
                ),
                _,
            )
            | (_, Some(Body::Propose { .. })) => {
                self.deferred += u64::from(raft.transferring_to().is_some());
            }
            _ => {}
        }
        for message in sent {
            if let Body::Heartbeat { round, sent_at, .. } = message.body
                && let heartbeat = Some((message.term, round, sent_at))
                && heartbeat != self.heartbeats[0]
            {
                self.heartbeats = [heartbeat, self.heartbeats[0]];
            }
        }
    }
}

impl Model for Node<'_> {
    type State = State;

    fn actions(&self, state: &State, actions: &mut Vec<u32>) {
        let is_tried = |letter: &Letter| letter.topics & !self.tries == 0 && state.allows(letter);
        let letters = (0..).zip(&self.letters);
        actions.extend(letters.filter_map(|(action, letter)| is_tried(letter).then_some(action)));
    }

    fn step(&mut self, state: &State, action: u32) -> Result<Option<State>, Broken> {
        let (letter, mut next) = (&self.letters[action as usize], state.clone());
        let echo = state.echo(letter);
        let event = echo.as_ref().unwrap_or(&letter.event);
        next.host.now = next.host.now + letter.delay;
        self.output.sent.clear();
        self.output.served.clear();
        if !next.host.handle(event, &mut self.output)? {
            return Ok(None);
        }
        self.is_accepted[action as usize] = true;
        next.note(event, &self.output.sent);
        Ok(Some(next))
    }

    fn continues(&self, action: u32, state: &State) -> bool {
        let (raft, search) = (&state.host.raft, self.search);
        self.letters[action as usize].topics & !search.follows == 0
            && raft.term() <= search.max_term
            && raft.last_index() <= search.max_index
            && state.heartbeats[0].is_none_or(|(_, round, _)| round <= MAX_ROUNDS)
            && state.reads <= MAX_READS
            && state.deferred <= MAX_DEFERRED
    }

    fn fingerprint(&self, state: &State) -> u64 {
        let mut hasher = state.host.hasher();
        (state.heartbeats, state.reads, state.deferred).hash(&mut hasher);
        hasher.finish()
    }

    fn describe(&self, action: u32) -> String {
        self.letters[action as usize].name.clone()
    }
}
