//! The verdict on a whole history.

use super::history::History;
use super::partition::Partition;
use super::search::{Found, Search};
use super::specification::Specification;
use super::witness::Witness;

/// The default number of search steps that a linearizability check may take per key, which decides all but the most
/// adversarial histories in about 100 MB.
pub const DEFAULT_STEPS: u64 = 2_000_000;

/// How much of a budget goes into each search for a witness beyond what the verdict took: a fraction of a
/// second.
const WITNESS_STEPS: u64 = 200_000;

/// The budget of each key in the first round, and the factor by which it grows from round to round.
const FIRST_STEPS: u64 = 20_000;
const GROWTH: u64 = 8;

/// The result of a linearizability check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The history is linearizable: a valid sequential order exists for every key.
    Linearizable,
    /// The operations on one key have no valid sequential order, as the witness shows.
    NotLinearizable(Box<Witness>),
    /// No violation was found, but the search budget ran out before a key was decided.
    Undecided {
        /// The first key for which the search budget ran out.
        key: String,
    },
}

/// The verdict of a linearizability check, with statistics about the history and the search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// Whether the history is linearizable, not linearizable or undecided.
    pub verdict: Verdict,
    /// The number of operations in the history.
    pub operations: usize,
    /// The number of operations with an unknown outcome.
    pub unknown: usize,
    /// The number of distinct keys in the history.
    pub keys: usize,
    /// The number of search steps (configurations) spent on the verdict and the witness.
    pub steps: u64,
}

/// Checks whether `history` is linearizable, with a search budget of `steps` configurations per key.
///
/// The time is linear in the number of operations if few of them overlap. It is exponential in the number of
/// overlapping updates to one key that no read tells apart: the problem is NP-complete (Gibbons and Korach 1997).
///
/// The keys are searched in rounds with growing budgets, and the first round that finds a violation is the last. So a
/// hard key does not delay the verdict on another. The witness is the earliest violation of that round.
pub fn check<S: Specification>(
    specification: &S,
    history: &History<S::Call, S::Answer>,
    steps: u64,
) -> Report {
    let partitions = Partition::all(history);
    let mut report = Report {
        verdict: Verdict::Linearizable,
        operations: history.operations().len(),
        unknown: partitions.iter().map(|one| one.unknown.len()).sum(),
        keys: partitions.len(),
        steps: 0,
    };
    let mut undecided: Vec<_> = partitions.iter().collect();
    let mut refuted = Vec::new();
    let mut budget = FIRST_STEPS;
    while refuted.is_empty() && !undecided.is_empty() {
        budget = if undecided.len() == 1 {
            steps
        } else {
            budget.min(steps)
        };
        undecided.retain(|&partition| {
            let mut search = Search::new(specification, partition, budget, None);
            let found = search.run();
            report.steps += search.spent();
            if found == Found::Nothing {
                let reached = search.furthest().position;
                let steps = steps.min(search.spent() + WITNESS_STEPS);
                refuted.push(Refuted {
                    partition,
                    reached,
                    steps,
                });
            }
            found == Found::OutOfSteps
        });
        if budget == steps {
            break;
        }
        budget = budget.saturating_mul(GROWTH);
    }
    if let Some(witness) = explain(specification, refuted, &mut report.steps) {
        report.verdict = Verdict::NotLinearizable(Box::new(witness));
    } else if let Some(partition) = undecided.first() {
        let key = partition.key.to_string();
        report.verdict = Verdict::Undecided { key };
    }
    report
}

/// A key whose operations have no order.
struct Refuted<'a, S: Specification> {
    partition: &'a Partition<'a, S::Call, S::Answer>,
    /// Every answer before this position can be explained.
    reached: u64,
    /// The budget of each search for its witness.
    steps: u64,
}

/// Finds the first answer that no order explains on any of these keys, and then every state that the key could have
/// there. Adds its steps to `spent`. If the budget is too small for either search, the witness says so.
fn explain<S: Specification>(
    specification: &S,
    mut refuted: Vec<Refuted<'_, S>>,
    spent: &mut u64,
) -> Option<Witness> {
    refuted.sort_unstable_by_key(|key| key.reached);
    let mut earliest: Option<(u64, bool, &Refuted<'_, S>)> = None;
    for key in &refuted {
        let best = earliest.map_or(u64::MAX, |(position, ..)| position);
        if key.reached > best {
            break;
        }
        let (position, is_first, steps) =
            first_impossible(specification, key.partition, key.reached, key.steps);
        *spent += steps;
        if position < best {
            earliest = Some((position, is_first, key));
        }
    }
    let (position, is_first, key) = earliest?;
    let known = key.partition.until(position);
    let mut search = Search::new(specification, &known, key.steps, Some(position));
    let found = search.run();
    *spent += search.spent();
    let mut witness = Witness::new(specification, &known, &search);
    witness.is_complete = is_first && found == Found::Nothing;
    Some(witness)
}

/// The position of the first answer that no order explains, at or after one that an order reached;
/// whether it is surely the first; and what it took.
///
/// What can be explained up to an answer can be up to each before it, so halving finds the first. It is
/// mostly near to what was reached: the first probes are there.
fn first_impossible<S: Specification>(
    specification: &S,
    partition: &Partition<'_, S::Call, S::Answer>,
    reached: u64,
    steps: u64,
) -> (u64, bool, u64) {
    let answers = partition.answered.iter().map(|one| one.answered_at);
    let mut answers: Vec<u64> = answers.filter(|&at| at >= reached).collect();
    answers.sort_unstable();
    let (mut low, mut high) = (0, answers.len() - 1);
    let (mut ahead, mut spent) = (0, 0);
    while low < high {
        let middle = low + ahead.min((high - low) / 2);
        let known = partition.until(answers[middle]);
        let mut search = Search::new(specification, &known, steps, None);
        let found = search.run();
        spent += search.spent();
        match found {
            Found::Order { .. } => low = middle + 1,
            Found::Nothing => high = middle,
            Found::OutOfSteps => return (answers[high], false, spent),
        }
        ahead = 2 * ahead + 1;
    }
    (answers[high], true, spent)
}
