//! Explains a failure to the author of the state machine.

use std::collections::BinaryHeap;
use std::fmt::{self, Write};

use super::replay::{Found, Symptom};
use crate::run::Step;

/// The characters that are shown on each side of the first difference between two values.
const CONTEXT: usize = 100;
/// The steps that are shown at each end of a long list.
const SHOWN_STEPS: usize = 20;

/// The kind of a [`Failure`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Problem {
    /// Two replicas differ, although they executed the same commands from the initial state.
    Nondeterminism,
    /// A replica that was restored from a snapshot differs from the original, at once or after more commands.
    Snapshot,
    /// The state machine panicked or threw, or a reply or a snapshot cannot be encoded and decoded.
    Error,
    /// The generator failed, or one of its commands cannot be encoded and decoded.
    Command,
    /// Quorate's own node broke a guarantee.
    Node,
    /// The state machine cannot read what an earlier version stored, or gets another result from it.
    Upgrade,
}

/// A failed seed. It displays as a report with the shrunk steps, the values that differ, and the likely cause.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Failure {
    /// The seed that failed.
    pub seed: u64,
    /// The kind of failure.
    pub problem: Problem,
    /// The commands that remain after shrinking. The replicas first differ after the last one.
    pub commands: Vec<String>,
    details: String,
}

impl Failure {
    pub(crate) fn without_steps(seed: u64, problem: Problem, details: &str) -> Self {
        Self {
            seed,
            problem,
            commands: Vec::new(),
            details: format!("\n  {details}\n"),
        }
    }

    /// `original` is the number of commands before shrinking.
    pub(super) fn new(
        seed: u64,
        found: &Found,
        original: usize,
        describe: impl Fn(usize) -> String,
    ) -> Self {
        let (mut commands, mut lines, mut restores) = (Vec::new(), Vec::new(), false);
        for step in &found.steps {
            match *step {
                Step::Command(number) => {
                    commands.push(describe(number));
                    lines.push(format!("apply {}", describe(number)));
                }
                Step::Restore { node, .. } => {
                    restores = true;
                    lines.push(format!("node {} restores a snapshot of this state", node.0));
                }
                Step::Start { .. } | Step::End(_) => {}
            }
        }
        let count = commands.len();
        let mut details =
            format!("\nSteps ({count} of {original} commands remain after shrinking):\n");
        for (number, line) in (1..).zip(&lines) {
            if number <= SHOWN_STEPS || lines.len() - number < SHOWN_STEPS {
                let _ = writeln!(details, "  {number}. {line}");
            } else if number == SHOWN_STEPS + 1 {
                details += "  …\n";
            }
        }
        let when = lines.last().map_or("At the start".into(), |_| {
            format!("After step {}", lines.len())
        });
        let _ = write!(details, "\n{when}, {}", show(&found.symptom));
        let problem = match found.symptom {
            Symptom::Error(_) => Problem::Error,
            _ if restores => Problem::Snapshot,
            _ => Problem::Nondeterminism,
        };
        Self {
            seed,
            problem,
            commands,
            details,
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (what, advice) = match self.problem {
            Problem::Nondeterminism => (
                "the state machine is not deterministic",
                "The same commands must give the same replies and state on every node. Look for a clock, a random \
                 number, iteration over a hash map, or state outside the machine. Put random numbers into the \
                 command, and take the time from its context.",
            ),
            Problem::Snapshot => (
                "a snapshot does not restore the whole state",
                "A node that restarts or joins has only the snapshot. Look for a field that is not saved or not \
                 restored, such as a counter or an index, and for a collection whose order changes.",
            ),
            Problem::Error => (
                "the state machine failed",
                "Every node would fail in the same way, also after a restart. If `apply` failed, return an error as \
                 the reply instead.",
            ),
            Problem::Command => (
                "a generated command cannot be used",
                "Check the generator, and that each command can be encoded and decoded.",
            ),
            Problem::Upgrade => (
                "the state machine does not agree with the data of an earlier version",
                "An upgraded node loads old snapshots and replays old commands. Give added fields a default, keep old \
                 names as aliases, and add a new command instead of changing one.",
            ),
            Problem::Node => (
                "Quorate's node broke a guarantee",
                "Your state machine is not the cause. Please report the seed, the number of nodes and the faults.",
            ),
        };
        let (seed, details) = (self.seed, &self.details);
        write!(f, "Seed {seed}: {what}.\n{details}\n{advice}")
    }
}

/// A test that returns or unwraps a failure prints the report.
impl fmt::Debug for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl std::error::Error for Failure {}

fn show(symptom: &Symptom) -> String {
    let (what, node, values) = match symptom {
        Symptom::Error(error) => return format!("{error}\n"),
        Symptom::Replies(node, values) => ("replies", Some(node), values),
        Symptom::States(node, values) => ("states", Some(node), values),
        Symptom::Restored(values) => ("states", None, values),
    };
    let names = node.map_or(["original".into(), "restored".into()], |node| {
        ["expected".to_string(), format!("node {}", node.0)]
    });
    let [first, second] = excerpts(values);
    let mut text = format!(
        "the {what} differ:\n  {:8}  {first}\n  {:8}  {second}\n",
        names[0], names[1]
    );
    if values[0] == values[1] {
        text += "They print alike, so look for a hidden field or a NaN.\n";
    } else if words(&values[0]) == words(&values[1]) {
        text += "They have the same items in another order, as iteration over a hash map gives. Use a sorted map.\n";
    }
    text
}

pub(crate) fn excerpts(values: &[String; 2]) -> [String; 2] {
    let pairs = values[0].chars().zip(values[1].chars());
    let start = pairs
        .take_while(|(a, b)| a == b)
        .count()
        .saturating_sub(CONTEXT);
    values.each_ref().map(|value| {
        let mut rest = value.chars().skip(start);
        let excerpt: String = rest.by_ref().take(2 * CONTEXT).collect();
        let dots = |is_cut| if is_cut { "…" } else { "" };
        format!(
            "{}{excerpt}{}",
            dots(start > 0),
            dots(rest.next().is_some())
        )
    })
}

fn words(text: &str) -> Vec<&str> {
    let words = text.split(|letter: char| !letter.is_alphanumeric());
    // A heap sort adds the least code to the WebAssembly module.
    let heap: BinaryHeap<_> = words.filter(|word| !word.is_empty()).collect();
    heap.into_sorted_vec()
}
