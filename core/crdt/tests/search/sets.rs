//! Three replicas, one delayed update and one saved state, with all that can happen to them.
//!
//! Replicas that nothing has happened to are alike, and so are the elements before the first addition. Only the first
//! of them may be the next, which leaves out what is the same history under other names.

use crate::driver::{Memo, Model};
use crate::replica::{Message, Replica, Way, fingerprint_of};

/// How often each kind of action may still happen. `u8::MAX` is no limit, and merges have none.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Limits {
    pub(crate) edits: u8,
    pub(crate) prunings: u8,
    /// Delayed updates and saved states.
    pub(crate) delays: u8,
    pub(crate) restarts: u8,
}

/// What a replica does. A number is an element, a count of tombstones, or a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Operation {
    Add(usize),
    Remove(usize),
    Clear,
    Prune(usize),
    PruneFromNowOn,
    CatchUp(usize, Way),
    /// Replaces the delayed update, which can then reach any replica, repeatedly.
    Send(usize),
    SendPartial(usize),
    Receive,
    Restart,
    Save,
    /// Starts from the saved state, which may be old or that of another replica.
    Restore,
}

/// Replicas and messages are named by their fingerprints.
#[derive(Clone, Hash)]
pub(crate) struct State {
    replicas: [u64; 3],
    has_addition: bool,
    message: Option<u64>,
    saved: Option<u64>,
    /// The number of starts so far.
    authors: u8,
    left: Limits,
}

#[derive(Default)]
pub(crate) struct Sets {
    /// The replicas before their first change.
    untouched: [u64; 3],
    replicas: Memo<u64, Replica>,
    messages: Memo<u64, Message>,
    /// The result of an operation on a replica, with its argument. Each occurs in thousands of runs.
    results: Memo<(u64, Operation, u64), u64>,
}

impl Sets {
    pub(crate) fn start(&mut self, replica: impl Fn(u8) -> Replica, left: Limits) -> State {
        self.untouched = [0, 1, 2].map(|author| self.keep(replica(author)));
        State {
            replicas: self.untouched,
            has_addition: false,
            message: None,
            saved: None,
            authors: 3,
            left,
        }
    }

    fn keep(&mut self, replica: Replica) -> u64 {
        replica.check();
        let name = fingerprint_of(&replica);
        self.replicas.entry(name).or_insert(replica);
        name
    }

    /// Returns the resulting replica or message. `argument` is a peer, a message, or the number of a new author.
    fn compute(&mut self, own: u64, operation: Operation, argument: u64) -> u64 {
        let mut replica = self.replicas[&own].clone();
        match operation {
            Operation::Add(element) => replica.add(element),
            Operation::Remove(element) => replica.remove(element),
            Operation::Clear => replica.clear(),
            Operation::Prune(kept) => replica.prune(kept),
            Operation::PruneFromNowOn => replica.prune_from_now_on(),
            Operation::CatchUp(_, way) => replica.catch_up(&self.replicas[&argument], way),
            Operation::Send(_) | Operation::SendPartial(_) => {
                let is_partial = matches!(operation, Operation::SendPartial(_));
                let message = replica.message_for(&self.replicas[&argument], is_partial);
                let name = fingerprint_of(&message);
                self.messages.insert(name, message);
                return name;
            }
            Operation::Receive => replica.receive(&self.messages[&argument]),
            Operation::Restart | Operation::Restore => {
                replica = replica.restarted(argument.try_into().unwrap());
            }
            Operation::Save => {}
        }
        self.keep(replica)
    }
}

impl Model for Sets {
    type State = State;
    type Action = (usize, Operation);

    fn actions(&self, state: &State) -> Vec<Self::Action> {
        use Operation::{
            Add, CatchUp, Clear, Prune, PruneFromNowOn, Receive, Remove, Restart, Restore, Save,
            Send, SendPartial,
        };

        let mut actions = Vec::new();
        let last = (0..3).rfind(|&at| state.replicas[at] != self.untouched[at]);
        for at in 0..last.map_or(1, |last| 3.min(last + 2)) {
            let mut operations = vec![Add(0)];
            if state.has_addition {
                operations.extend([Add(1), Remove(0), Remove(1), Clear]);
            }
            operations.extend([Prune(0), Prune(1), PruneFromNowOn, Restart, Save]);
            operations.extend(state.message.map(|_| Receive));
            operations.extend(state.saved.map(|_| Restore));
            for peer in (0..3).filter(|&peer| peer != at) {
                let ways = [Way::Merge, Way::Answer, Way::AnswerBytes, Way::FullState];
                operations.extend(ways.map(|way| CatchUp(peer, way)));
                operations.extend([Send(peer), SendPartial(peer)]);
            }
            actions.extend(operations.into_iter().map(|operation| (at, operation)));
        }
        actions.retain(|&(_, operation)| state.left.after(operation).is_some());
        actions
    }

    fn step(&mut self, state: &State, (at, operation): Self::Action) -> Option<State> {
        let mut next = state.clone();
        next.left = state.left.after(operation)?;
        next.has_addition |= matches!(operation, Operation::Add(_));
        let own = state.replicas[at];
        let (subject, argument) = match operation {
            Operation::CatchUp(peer, _) | Operation::Send(peer) | Operation::SendPartial(peer) => {
                (own, state.replicas[peer])
            }
            Operation::Receive => (own, state.message?),
            Operation::Restart => (own, state.authors.into()),
            Operation::Restore => (state.saved?, state.authors.into()),
            _ => (own, 0),
        };
        let key = (subject, operation, argument);
        let result = self.results.get(&key).copied().unwrap_or_else(|| {
            let result = self.compute(subject, operation, argument);
            self.results.insert(key, result);
            result
        });
        match operation {
            Operation::Send(_) | Operation::SendPartial(_) => next.message = Some(result),
            Operation::Save => next.saved = Some(result),
            _ if result == own => return None,
            _ => next.replicas[at] = result,
        }
        next.authors += u8::from(matches!(operation, Operation::Restart | Operation::Restore));
        Some(next)
    }
}

impl Limits {
    fn after(mut self, operation: Operation) -> Option<Self> {
        let count = match operation {
            Operation::Add(_) | Operation::Remove(_) | Operation::Clear => &mut self.edits,
            Operation::Prune(_) | Operation::PruneFromNowOn => &mut self.prunings,
            Operation::Send(_) | Operation::SendPartial(_) | Operation::Save => &mut self.delays,
            Operation::Restart | Operation::Restore => &mut self.restarts,
            Operation::CatchUp(..) | Operation::Receive => return Some(self),
        };
        if *count < u8::MAX {
            *count = count.checked_sub(1)?;
        }
        Some(self)
    }
}
