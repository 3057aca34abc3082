//! The machine that a history is compared with, and every state it was seen in.
//!
//! States are compared all the time and may be long texts, so each is kept once and has a number.

use std::collections::BTreeMap;

use super::history::Operation;
use super::partition::{Partition, Unanswered};
use super::specification::Specification;

/// How many states at an impossible answer are told apart: what seven different appends lead to, in any
/// order and number, and more.
const MOST_STATES: usize = 20_000;
/// From so many different appends on there are more. They are not all listed, so a few will do.
const TOO_MANY_GROW: usize = 8;
const SOME_STATES: usize = 1_000;

/// A machine that serves the operations of one key, from any state it has seen.
#[derive(Debug)]
pub(super) struct Machine<'a, S: Specification> {
    specification: &'a S,
    operations: &'a [&'a Operation<S::Call, S::Answer>],
    states: Vec<S::State>,
    state_ids: BTreeMap<S::State, u32>,
    unknown: &'a [Unanswered],
    /// The places of those of unknown outcome that can only grow, and of the others that do not overwrite.
    growing: Vec<usize>,
    building: Vec<usize>,
    /// Those that change a state, for each state for which that was asked.
    builders: BTreeMap<u32, Vec<usize>>,
}

impl<'a, S: Specification> Machine<'a, S> {
    /// The state before anything was asked.
    pub(super) const INITIAL: u32 = 0;

    pub(super) fn new(
        specification: &'a S,
        partition: &'a Partition<'a, S::Call, S::Answer>,
    ) -> Self {
        let mut machine = Self {
            specification,
            operations: &partition.operations,
            states: Vec::new(),
            state_ids: BTreeMap::new(),
            unknown: &partition.unknown,
            growing: Vec::new(),
            building: Vec::new(),
            builders: BTreeMap::new(),
        };
        machine.number(specification.initial());
        (machine.growing, machine.building) = (0..partition.unknown.len())
            .filter(|&place| !machine.overwrites(partition.unknown[place].operation))
            .partition(|&place| {
                let operation = partition.unknown[place].operation;
                // A read grows into nothing.
                machine.only_grows(operation) && machine.changes(Self::INITIAL, operation)
            });
        machine
    }

    /// A state by its number.
    pub(super) fn state(&self, id: u32) -> &S::State {
        &self.states[id as usize]
    }

    /// The state after an operation, or `None` if it does not fit.
    pub(super) fn apply(&mut self, state: u32, operation: u32) -> Option<u32> {
        let after = self.after(state, operation)?;
        if after == *self.state(state) {
            return Some(state);
        }
        Some(self.number(after))
    }

    /// Whether an operation fits a state.
    pub(super) fn fits(&self, state: u32, operation: u32) -> bool {
        self.after(state, operation).is_some()
    }

    /// Whether an operation fits a state and leaves another one.
    pub(super) fn changes(&self, state: u32, operation: u32) -> bool {
        let after = self.after(state, operation);
        after.is_some_and(|after| after != *self.state(state))
    }

    /// What an operation leaves, if it leaves the same whatever was there.
    pub(super) fn written(&mut self, operation: u32) -> Option<u32> {
        if !self.overwrites(operation) {
            return None;
        }
        self.apply(Self::INITIAL, operation)
    }

    /// Whether one of the operations of unknown outcome that are free builds on a state: changes it, and
    /// does not overwrite it. What grows is taken to change every state.
    pub(super) fn is_built_on(&mut self, state: u32, is_free: impl Fn(usize) -> bool) -> bool {
        if self.growing.iter().any(|&place| is_free(place)) {
            return true;
        }
        if !self.builders.contains_key(&state) {
            let changes = |&place: &usize| self.changes(state, self.unknown[place].operation);
            let builders = self.building.iter().copied().filter(changes).collect();
            self.builders.insert(state, builders);
        }
        self.builders[&state].iter().any(|&place| is_free(place))
    }

    pub(super) fn overwrites(&self, operation: u32) -> bool {
        self.specification
            .overwrites(&self.operation(operation).call)
    }

    pub(super) fn only_grows(&self, operation: u32) -> bool {
        self.specification
            .only_grows(&self.operation(operation).call)
    }

    /// Whether an update overwrites or grows, and neither it nor the initial state can make another update fail.
    pub(super) fn is_blind(&self, operation: u32) -> bool {
        let can_grow = |state: &S::State| self.specification.can_always_grow(state);
        (self.overwrites(operation) || self.only_grows(operation))
            && can_grow(self.state(Self::INITIAL))
            && self
                .after(Self::INITIAL, operation)
                .as_ref()
                .is_some_and(can_grow)
    }

    pub(super) fn only_reads(&self, operation: u32) -> bool {
        let operation = self.operation(operation);
        let answer = operation.answer();
        answer.is_some_and(|(_, answer)| self.specification.only_reads(&operation.call, answer))
    }

    /// Whether operations that only grow can lead from a state to one that this operation fits.
    pub(super) fn leads_to(&self, state: u32, operation: u32) -> bool {
        let operation = self.operation(operation);
        operation.answer().is_none_or(|(_, answer)| {
            self.specification
                .leads_to(self.state(state), &operation.call, answer)
        })
    }

    /// How many states are worth telling apart that the free operations of unknown outcome lead to.
    pub(super) fn room(&self, is_free: impl Fn(usize) -> bool) -> usize {
        let different = |&&place: &&usize| self.unknown[place].twin.is_none() && is_free(place);
        if self.growing.iter().filter(different).count() >= TOO_MANY_GROW {
            SOME_STATES
        } else {
            MOST_STATES
        }
    }

    /// What is under the key, in words.
    pub(super) fn describe(&self, state: u32) -> String {
        self.specification.describe_state(self.state(state))
    }

    fn after(&self, state: u32, operation: u32) -> Option<S::State> {
        let operation = self.operation(operation);
        let answer = operation.answer().map(|(_, answer)| answer);
        self.specification
            .apply(self.state(state), &operation.call, answer)
    }

    fn operation(&self, operation: u32) -> &'a Operation<S::Call, S::Answer> {
        self.operations[operation as usize]
    }

    fn number(&mut self, state: S::State) -> u32 {
        if let Some(&id) = self.state_ids.get(&state) {
            return id;
        }
        let id = u32::try_from(self.states.len()).expect("a search has a budget");
        self.states.push(state.clone());
        self.state_ids.insert(state, id);
        id
    }
}
