//! Decisions about the size of the fleet, in words.

use quorate::Micros;
use quorate_sim::{DecisionView, reason_in_words};

use crate::protocol::{DecisionMark, DecisionWords, StepWords};

/// The decision made at `at`, or the latest if there is none from then.
pub(super) fn chosen(decisions: &[DecisionView], at: Option<Micros>) -> Option<&DecisionView> {
    let then = decisions.iter().find(|view| Some(view.at) == at);
    then.or(decisions.last())
}

pub(super) fn mark(view: &DecisionView) -> DecisionMark {
    DecisionMark {
        at: view.at,
        current: view.decision.current,
        target: view.decision.target,
    }
}

pub(super) fn in_words(view: &DecisionView) -> DecisionWords {
    let steps = view.decision.steps().into_iter();
    DecisionWords {
        mark: mark(view),
        by: view.by,
        term: view.term,
        index: view.index,
        steps: steps
            .map(|step| StepWords {
                name: step.name.to_string(),
                detail: reason_in_words(&step.detail),
                value: step.value,
                binding: step.binding,
            })
            .collect(),
        what_would_change_it: view.decision.what_would_change_it(),
    }
}

#[cfg(test)]
mod tests {
    use quorate_sim::{Focus, Lab, presets};

    use super::*;

    #[test]
    fn no_step_of_a_decision_is_written_as_in_a_program() {
        let mut lab = Lab::new(presets::find("flash-crowd").unwrap().scenario, None).unwrap();
        lab.advance(Micros::from_secs(100), u64::MAX);
        let decisions = lab.snapshot(&Focus::default()).scaling.decisions;
        let steps = decisions.iter().flat_map(|view| in_words(view).steps);
        let words: String = steps.map(|step| step.detail + &step.value).collect();
        assert!(words.contains("% is at least 80.0 %"), "{words}");
        assert!(!words.contains(['<', '>']), "{words}");
    }
}
