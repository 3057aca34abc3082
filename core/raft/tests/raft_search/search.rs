//! Breadth-first search, so that the first run that fails is a shortest one.
//!
//! The search keeps only a fingerprint, a parent and an action for each state, and rebuilds a state by replaying its
//! run. Consecutive states share most of their runs, so that takes little more than one step.

use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use quorate_testkit::Rule;

use crate::fingerprint::Set;

/// Why a step fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Broken {
    Rule(Rule),
    /// A property of the whole group.
    Property(&'static str),
    Panic,
}

/// A system whose runs can be searched.
pub(crate) trait Model {
    type State: Clone;

    /// Adds the actions that are possible in `state`.
    fn actions(&self, state: &Self::State, actions: &mut Vec<u32>);
    /// Returns the state after an action, or `None` if the action is rejected.
    fn step(&mut self, state: &Self::State, action: u32) -> Result<Option<Self::State>, Broken>;
    /// Returns whether the search continues from `state`, to which `action` has led.
    fn continues(&self, action: u32, state: &Self::State) -> bool;
    fn fingerprint(&self, state: &Self::State) -> u64;
    fn describe(&self, action: u32) -> String;
}

/// What a search has covered without a failure.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Extent {
    /// The length of the longest run.
    pub(crate) depth: usize,
    /// Whether no new state is left, so that the result holds for runs of any length.
    pub(crate) is_closed: bool,
    pub(crate) states: usize,
    pub(crate) steps: u64,
}

/// A shortest run that fails.
#[derive(Debug)]
pub(crate) struct Failure {
    pub(crate) broken: Broken,
    /// It is empty if the node fails on its way to the start of the search.
    pub(crate) run: Vec<String>,
}

/// The states that a search has found, in order.
struct Tree<S> {
    /// For each state, the position of its parent and the action that leads from there.
    edges: Vec<(usize, u32)>,
    /// The run to the state that was last visited: each state with its position.
    run: Vec<(usize, S)>,
}

/// Tries every run of up to `max_depth` actions.
pub(crate) fn search<M: Model>(
    model: &mut M,
    start: M::State,
    max_depth: usize,
) -> Result<Extent, Failure> {
    let mut seen = Set::from_iter([model.fingerprint(&start)]);
    let mut tree = Tree {
        edges: vec![(0, 0)],
        run: vec![(0, start)],
    };
    let (mut extent, mut level, mut actions) = (Extent::default(), 0..1, Vec::new());
    while !level.is_empty() && extent.depth < max_depth {
        // The states after the last action are checked but never continued, so they need not be kept.
        let is_last = extent.depth + 1 == max_depth;
        for position in level.clone() {
            tree.visit(model, position, extent.depth);
            let state = &tree.run[extent.depth].1;
            actions.clear();
            model.actions(state, &mut actions);
            extent.steps += actions.len() as u64;
            for &action in &actions {
                let next = step(model, state, action)
                    .map_err(|broken| tree.failure(model, action, broken))?;
                let next = next.filter(|next| !is_last && model.continues(action, next));
                if next.is_some_and(|next| seen.insert(model.fingerprint(&next))) {
                    tree.edges.push((position, action));
                }
            }
        }
        level = level.end..tree.edges.len();
        extent.depth += 1;
        extent.is_closed = level.is_empty() && !is_last;
    }
    extent.states = tree.edges.len();
    Ok(extent)
}

/// Takes the action with the description `name`, and returns whether the model accepted it.
pub(crate) fn take<M: Model>(
    model: &mut M,
    state: &mut M::State,
    name: &str,
) -> Result<bool, Broken> {
    let mut actions = Vec::new();
    model.actions(state, &mut actions);
    let action = actions.into_iter().find(|it| model.describe(*it) == name);
    let action =
        action.unwrap_or_else(|| panic!("`{name}` is not possible at this point of the run"));
    let next = step(model, state, action)?;
    Ok(next.map(|next| *state = next).is_some())
}

fn step<M: Model>(
    model: &mut M,
    state: &M::State,
    action: u32,
) -> Result<Option<M::State>, Broken> {
    catch_unwind(AssertUnwindSafe(|| model.step(state, action))).unwrap_or(Err(Broken::Panic))
}

impl<S> Tree<S> {
    /// Rebuilds the run to the state at `position`, which has `depth` actions.
    fn visit(&mut self, model: &mut impl Model<State = S>, position: usize, depth: usize) {
        if self.run.get(depth).is_some_and(|(it, _)| *it == position) {
            return;
        }
        let (parent, action) = self.edges[position];
        self.visit(model, parent, depth - 1);
        self.run.truncate(depth);
        let state = model.step(&self.run[depth - 1].1, action).ok().flatten();
        self.run
            .push((position, state.expect("a replay is deterministic")));
    }

    fn failure(&self, model: &impl Model, last: u32, broken: Broken) -> Failure {
        let earlier = self.run[1..]
            .iter()
            .map(|(position, _)| self.edges[*position].1);
        let run = earlier.chain([last]).map(|action| model.describe(action));
        Failure {
            broken,
            run: run.collect(),
        }
    }
}

impl From<Rule> for Broken {
    fn from(rule: Rule) -> Self {
        Self::Rule(rule)
    }
}

impl fmt::Display for Broken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Rule(rule) => write!(f, "breaks the rule {rule}"),
            Self::Property(property) => write!(f, "violates {property}."),
            Self::Panic => f.write_str("panics."),
        }
    }
}
