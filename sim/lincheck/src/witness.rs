//! Why a history has no order, so that a person can follow it.
//!
//! "Not linearizable" alone sends a reader through thousands of lines. What can be said exactly is
//! this: everything answered before some line can be put in order, and whatever the order, the
//! answer in that line is impossible. So the witness has that line, what the key could have been
//! there, an order of everything before, and what was open at that moment.

use std::collections::BTreeSet;
use std::fmt;

use super::history::{Numbering, Operation};
use super::partition::Partition;
use super::search::Search;
use super::specification::Specification;

/// A counterexample that shows why the operations on one key are not linearizable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Witness {
    /// The key whose operations are not linearizable.
    pub key: String,
    /// The position of the first response that no sequential order can explain.
    pub position: u64,
    /// The operation whose response no sequential order can explain.
    pub impossible: Participant,
    /// Descriptions of every state that the key could have had at the impossible response.
    pub possible: Vec<String>,
    /// Whether the search for this witness tried every order.
    ///
    /// If not, the violation is still certain, but its position and the possible states reflect only the orders that
    /// were tried within the budget.
    pub is_complete: bool,
    /// The number of operations in the longest valid order that was found.
    pub ordered: usize,
    /// The last operations of the longest valid order, at most [`Witness::SHOWN`].
    pub last_ordered: Vec<Ordered>,
    /// The operations invoked before the impossible response that are not in the valid order,
    /// including the impossible operation itself.
    pub window: Vec<Participant>,
}

/// A description of one client operation that is part of a [`Witness`], a counterexample to linearizability.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Participant {
    /// The ID of the client that invoked the operation.
    pub client: u64,
    /// The position of the invocation in the history.
    pub called_at: u64,
    /// The position of the response in the history, or `None` if there was no response.
    pub answered_at: Option<u64>,
    /// A description of the call and its response, such as `read 4`.
    pub words: String,
}

/// One operation in a valid sequential order that the linearizability checker found, with the state that it produces.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ordered {
    /// The description of the operation.
    pub participant: Participant,
    /// A description of the key's state after the operation.
    pub state: String,
}

/// The longest description of a value, in characters.
const LONGEST: usize = 60;
/// How many possible values are told.
const POSSIBLE: usize = 5;

impl Witness {
    /// The maximum number of ordered operations, and of operations with unknown outcome, that a counterexample to
    /// linearizability displays.
    pub const SHOWN: usize = 8;

    pub(super) fn new<S: Specification>(
        specification: &S,
        partition: &Partition<'_, S::Call, S::Answer>,
        search: &Search<'_, S>,
    ) -> Self {
        let furthest = search.furthest();
        let position = furthest.position;
        let describe = |operation: &Operation<S::Call, S::Answer>| Participant {
            client: operation.client,
            called_at: operation.called_at,
            answered_at: operation.answer().map(|(at, _)| at),
            words: specification.describe(
                &operation.call,
                operation.answer().map(|(_, answer)| answer),
            ),
        };
        let order = search.order(furthest.last);
        let in_order: BTreeSet<u32> = order.iter().copied().collect();
        let mut state = specification.initial();
        let mut last_ordered = Vec::new();
        for (at, &operation) in order.iter().enumerate() {
            let operation = partition.operations[operation as usize];
            let answer = operation.answer().map(|(_, answer)| answer);
            let after = specification.apply(&state, &operation.call, answer);
            state = after.expect("the search found this order");
            if at + Self::SHOWN >= order.len() {
                last_ordered.push(Ordered {
                    participant: describe(operation),
                    state: shortened(&specification.describe_state(&state)),
                });
            }
        }
        let possible = furthest.states.iter();
        let window = (0..)
            .zip(&partition.operations)
            .take_while(|(_, operation)| operation.called_at < position)
            .filter(|(place, _)| !in_order.contains(place));
        let impossible = partition
            .operations
            .iter()
            .find(|operation| operation.answer().is_some_and(|(at, _)| at == position))
            .expect("the position is that of an answer");
        Self {
            key: partition.key.to_string(),
            position,
            impossible: describe(impossible),
            possible: possible
                .map(|&id| shortened(&search.describe(id)))
                .collect(),
            is_complete: true,
            ordered: order.len(),
            last_ordered,
            window: window.map(|(_, operation)| describe(operation)).collect(),
        }
    }

    /// Formats this counterexample to linearizability like [`Display`](fmt::Display), but labels positions as lines or
    /// events per `numbering`.
    pub fn display(&self, numbering: Numbering) -> impl fmt::Display {
        Numbered(self, numbering)
    }

    fn write_possible(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let more = self.possible.len().saturating_sub(POSSIBLE);
        let told = &self.possible[..self.possible.len() - more];
        for (at, state) in told.iter().enumerate() {
            let joint = match at {
                0 => "",
                _ if at + 1 == told.len() && more == 0 => " or ",
                _ => ", ",
            };
            write!(f, "{joint}{state}")?;
        }
        if more > 0 {
            write!(f, " or one of {more} others")?;
        }
        Ok(())
    }

    fn write_window(&self, f: &mut fmt::Formatter<'_>, numbering: Numbering) -> fmt::Result {
        let (answered, unknown): (Vec<_>, Vec<_>) = self
            .window
            .iter()
            .partition(|participant| participant.answered_at.is_some());
        for participant in answered {
            write!(f, "\n    {}", Numbered(participant, numbering))?;
        }
        let more = unknown.len().saturating_sub(Self::SHOWN);
        for &participant in &unknown[more..] {
            write!(f, "\n    {}", Numbered(participant, numbering))?;
        }
        if more > 0 {
            write!(
                f,
                "\n    and {more} earlier operations with unknown outcome"
            )?;
        }
        Ok(())
    }
}

/// A witness or one of its operations, with the unit of its positions.
struct Numbered<'a, T>(&'a T, Numbering);

impl fmt::Display for Witness {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Numbered(self, Numbering::Lines).fmt(f)
    }
}

impl fmt::Display for Participant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Numbered(self, Numbering::Lines).fmt(f)
    }
}

impl fmt::Display for Numbered<'_, Witness> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(witness, numbering) = *self;
        let Participant { client, words, .. } = &witness.impossible;
        write!(
            f,
            "{} {}: client {client} {words}, but {} {} ",
            numbering.unit(),
            witness.position,
            witness.key,
            if witness.is_complete {
                "could only be"
            } else {
                "was, in every order tried,"
            }
        )?;
        witness.write_possible(f)?;
        match witness.last_ordered.len() {
            0 => f.write_str("\n  no earlier operations"),
            shown if shown == witness.ordered => {
                f.write_str("\n  one valid order of the earlier operations:")
            }
            shown => write!(
                f,
                "\n  one valid order of the {} earlier operations (last {shown} shown):",
                witness.ordered
            ),
        }?;
        for Ordered { participant, state } in &witness.last_ordered {
            write!(f, "\n    {} → {state}", Numbered(participant, numbering))?;
        }
        f.write_str("\n  pending operations, none of which can come next:")?;
        witness.write_window(f, numbering)
    }
}

impl fmt::Display for Numbered<'_, Participant> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (participant, unit) = (self.0, self.1.unit());
        let span = match participant.answered_at {
            Some(at) => format!("{unit}s {}–{at}", participant.called_at),
            None => format!("{unit} {}", participant.called_at),
        };
        let action = shortened(&participant.words);
        write!(f, "{span:<16}  client {} {action}", participant.client)?;
        if participant.answered_at.is_none() {
            f.write_str(", outcome unknown")?;
        }
        Ok(())
    }
}

/// Long values are the end of what was appended; their end tells more than their start.
fn shortened(words: &str) -> String {
    let length = words.chars().count();
    if length <= LONGEST {
        return words.into();
    }
    let head: String = words.chars().take(LONGEST / 3).collect();
    let tail: String = words.chars().skip(length - LONGEST / 2).collect();
    format!("{head}…{tail}")
}
