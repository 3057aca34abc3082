//! How far the orders of a search came, which is what a witness is about.

use std::collections::BTreeSet;

/// How far any order came.
#[derive(Clone, Debug)]
pub(super) struct Furthest {
    /// The position of the first answer that no order explains.
    pub(super) position: u64,
    /// The states in which that answer was impossible.
    pub(super) states: BTreeSet<u32>,
    /// The last step of the first order that came so far.
    pub(super) last: u32,
    impossible: u64,
    /// How many states may be found at the impossible answer.
    most_states: usize,
}

impl Furthest {
    /// Before a search. If an answer is known to be impossible, what could be there then is wanted.
    pub(super) fn new(impossible: Option<u64>) -> Self {
        Self {
            position: 0,
            states: BTreeSet::new(),
            last: 0,
            impossible: impossible.unwrap_or(u64::MAX),
            most_states: usize::MAX,
        }
    }

    /// The position of the answer that is known to be impossible, so that nothing is given up for not
    /// leading to it; `u64::MAX` if none is known.
    pub(super) fn impossible(&self) -> u64 {
        self.impossible
    }

    /// Notes that an order came to a state where the answer at `limit` is the first that is missing. `room`
    /// says how many states of the impossible answer are worth telling apart.
    pub(super) fn note(&mut self, limit: u64, state: u32, step: u32, room: impl Fn() -> usize) {
        if limit > self.position {
            self.position = limit;
            self.states.clear();
            self.last = step;
            if limit == self.impossible {
                self.most_states = room();
            }
        }
        if limit == self.position {
            self.states.insert(state);
        }
    }

    /// Whether there are more states than anything is done with.
    pub(super) fn is_full(&self) -> bool {
        self.states.len() > self.most_states
    }
}
