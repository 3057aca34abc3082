//! Removes steps from a failure for as long as it still fails.

use quorate_base::NodeId;

use super::Subject;
use super::replay::{Found, Script, Symptom, replay};
use crate::run::Step;

/// A nondeterministic machine can agree with itself by luck, so each candidate is tried several times.
const ATTEMPTS: usize = 8;
/// Limits the work on a failure that shrinks badly.
const MAX_STEPS: usize = 200_000;

pub(super) async fn shrink<S: Subject>(
    subject: &mut S,
    script: &Script<S::Command>,
    mut found: Found,
) -> Found {
    let mut shrinker = Shrinker {
        subject,
        script,
        is_error: matches!(found.symptom, Symptom::Error(_)),
        budget: MAX_STEPS,
    };
    // If one node fails without any snapshot, `apply` is at fault, and the report must not blame snapshots.
    let (instance, node) = (0, NodeId(1));
    let mut plain = vec![Step::Start { instance, node }];
    plain.extend((0..script.commands.len()).map(Step::Command));
    found = shrinker.fails(&plain).await.unwrap_or(found);
    let mut size = found.steps.len().div_ceil(2);
    while size > 0 {
        let (length, mut start) = (found.steps.len(), 0);
        while start < found.steps.len() {
            let mut steps = found.steps.clone();
            steps.drain(start..steps.len().min(start + size));
            match shrinker.fails(&steps).await {
                Some(smaller) => found = smaller,
                None => start += size,
            }
        }
        if size > 1 || found.steps.len() == length {
            size /= 2;
        }
    }
    found
}

struct Shrinker<'a, S: Subject> {
    subject: &'a mut S,
    script: &'a Script<S::Command>,
    /// Without an earlier command, a later one may panic. That must not replace a difference.
    is_error: bool,
    budget: usize,
}

impl<S: Subject> Shrinker<'_, S> {
    async fn fails(&mut self, steps: &[Step]) -> Option<Found> {
        for _ in 0..ATTEMPTS {
            self.budget = self.budget.checked_sub(steps.len())?;
            if let Err(found) = replay(self.subject, self.script, steps).await {
                return (matches!(found.symptom, Symptom::Error(_)) == self.is_error)
                    .then_some(found);
            }
        }
        None
    }
}
