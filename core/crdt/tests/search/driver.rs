//! A breadth-first search of every run of a model, so that the first run that breaks a rule is a shortest one.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt::{Debug, Write as _};
use std::hash::{DefaultHasher, Hash, Hasher as _};
use std::panic::{AssertUnwindSafe, catch_unwind};

use quorate_testing::{assert_all_drawn, note};

/// A table whose order nothing depends on. A search looks up millions of keys.
#[expect(clippy::disallowed_types, reason = "it is never iterated")]
pub(crate) type Memo<K, V> = std::collections::HashMap<K, V>;
#[expect(clippy::disallowed_types, reason = "it is never iterated")]
pub(crate) type Fingerprints = std::collections::HashSet<u64>;

/// The real code, with everything around it. It reports a broken [`Rule`] by panicking.
pub(crate) trait Model {
    /// States with the same hash must have the same future.
    type State: Clone + Hash;
    type Action: Copy + Debug;

    fn actions(&self, state: &Self::State) -> Vec<Self::Action>;

    /// Returns `None` if the action changes nothing.
    fn step(&mut self, state: &Self::State, action: Self::Action) -> Option<Self::State>;

    /// Explains an action of a failed run, if its name is not enough.
    fn comment(&self, _state: &Self::State, _action: Self::Action) -> Option<String> {
        None
    }
}

/// A promise, in one sentence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rule(pub(crate) &'static str);

thread_local! {
    static TESTED: RefCell<Vec<Rule>> = const { RefCell::new(Vec::new()) };
}

impl Rule {
    /// Call it only in a situation in which the rule could be broken, because that counts as a test of the rule.
    #[track_caller]
    pub(crate) fn require(self, holds: bool) {
        assert!(holds, "Broken rule: {}", self.0);
        TESTED.with_borrow_mut(|tested| {
            if !tested.contains(&self) {
                tested.push(self);
            }
        });
    }
}

/// Runs `searches`, and fails unless they have used all `inputs` and have put all `rules` to the test.
pub(crate) fn assert_complete(mut inputs: BTreeSet<String>, rules: &[Rule], searches: impl Fn()) {
    inputs.extend(rules.iter().map(|rule| rule.0.to_owned()));
    assert_all_drawn(inputs, 1, |_| {
        TESTED.take();
        searches();
        for rule in TESTED.take() {
            note(|| rule.0.to_owned());
        }
    });
}

pub(crate) fn fingerprint(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Tries every run of up to `depth` actions. Returns the number of steps, or the description of a shortest failed run.
pub(crate) fn search<M: Model>(
    model: &mut M,
    start: &M::State,
    depth: usize,
) -> Result<usize, String> {
    let mut seen = Fingerprints::from([fingerprint(start)]);
    // For each state after the start: the place of its predecessor in this list, and the action between them.
    let mut trail: Vec<(Option<usize>, M::Action)> = Vec::new();
    let (mut level, mut steps) = (vec![(None, start.clone())], 0);
    for remaining in (0..depth).rev() {
        for (place, state) in std::mem::take(&mut level) {
            for action in model.actions(&state) {
                steps += 1;
                let next = catch_unwind(AssertUnwindSafe(|| model.step(&state, action)));
                let next = next.map_err(|panic| {
                    let text = panic.downcast_ref::<String>().map(String::as_str);
                    let text = text.or(panic.downcast_ref().copied()).unwrap_or_default();
                    let run = describe(model, start, &run_to(&trail, place), action);
                    format!("{text}\nA shortest run:\n{run}")
                })?;
                // The states of the last level are checked, but need not be kept.
                if let Some(next) = next.filter(|_| remaining > 0)
                    && seen.insert(fingerprint(&next))
                {
                    level.push((Some(trail.len()), next));
                    trail.push((place, action));
                }
            }
        }
    }
    Ok(steps)
}

fn run_to<A: Copy>(trail: &[(Option<usize>, A)], mut place: Option<usize>) -> Vec<A> {
    let mut run = Vec::new();
    while let Some(at) = place {
        run.insert(0, trail[at].1);
        place = trail[at].0;
    }
    run
}

/// Writes a run as the items of an array, which can be pasted into a test.
fn describe<M: Model>(
    model: &mut M,
    start: &M::State,
    run: &[M::Action],
    last: M::Action,
) -> String {
    let (mut state, mut text) = (start.clone(), String::new());
    for (at, &action) in run.iter().chain([&last]).enumerate() {
        let comment = model.comment(&state, action);
        let comment = comment.map_or_default(|it| format!(" // {it}"));
        writeln!(text, "    {action:?},{comment}").unwrap();
        if at < run.len() {
            state = model.step(&state, action).expect("a replay is the same");
        }
    }
    text
}
