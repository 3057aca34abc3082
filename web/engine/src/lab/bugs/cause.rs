//! Finds the step of a run at which the broken rule acted.
//!
//! The first difference between the runs with and without a bug is often harmless. A node that acknowledges entries
//! before it has stored them does so from the first election on, but only the last such entry is lost in a crash. So
//! each bug has a [`Sign`] that says what to look for.

use quorate_base::Micros;
use quorate_sim::{Action, Lab, Mutant, Notice, NoticeKind, Recording, Scenario, World};

use super::explanations::Explanation;
use crate::lab::protocol::bugs::Cause;

/// How to recognize the step at which a broken rule acted. Each string is a substring of a witness, which is the
/// message with which an invariant reports its violation.
#[derive(Clone, Copy, Debug)]
pub(super) enum Sign {
    /// The first violation with this text.
    Violation(&'static str),
    /// The last violation with this text before the first crash. For a rule that is broken all the time, but does
    /// harm only in a crash.
    LastViolation(&'static str),
    /// The last matching notice before the first violation with this text, at the node that the witness begins with.
    /// The function also receives the witness.
    Before(&'static str, fn(&NoticeKind, &str) -> bool),
    /// The first matching notice that only one of the two runs has.
    Differs(fn(&NoticeKind) -> bool),
    /// The first event after which a node's state differs. For a rule that acts without any notice.
    StateDiffers,
}

/// Where a sign was found.
struct Sighting {
    at: Micros,
    node: String,
    /// The witness, the sizes of a scaling decision, or the sender of an update.
    detail: String,
}

/// Explains the harm that occurred at `harm_at`.
///
/// `runs` are the run with the bug and the run without it. Both must have reached that time.
pub(super) fn find(bug: &str, mutant: Mutant, runs: [&Lab; 2], harm_at: Micros) -> Option<Cause> {
    let explanation = Explanation::of(bug);
    let (sighting, mistake) = match explanation.sign.find(mutant, runs, harm_at) {
        Some(sighting) => (sighting, explanation.mistake),
        // The user's actions have led to the harm in another way.
        None => (
            first_difference(runs)?,
            "The runs with and without the bug first differ here ({detail}). The harm may have a later cause.",
        ),
    };
    let fill = |text: &str| {
        text.replace("{node}", &sighting.node)
            .replace("{detail}", &sighting.detail)
    };
    Some(Cause {
        at: sighting.at,
        mistake: fill(mistake),
        correct: fill(explanation.correct),
        loss: explanation.loss.into(),
    })
}

impl Sign {
    /// Searches the run with the bug for this sign, up to the time `until`.
    fn find(self, mutant: Mutant, runs: [&Lab; 2], until: Micros) -> Option<Sighting> {
        let [with_bug, _] = runs;
        let notices = |mutant, keep: &dyn Fn(&NoticeKind) -> bool| {
            replay_notices(with_bug.scenario(), mutant, until, keep)
        };
        let notice = match self {
            Self::Violation(text) => {
                let violations = notices(mutant, &|kind| witness(kind, text).is_some());
                violations.into_iter().next()
            }
            Self::LastViolation(text) => {
                let all = notices(mutant, &|kind| {
                    is_crash(kind) || witness(kind, text).is_some()
                });
                all.into_iter()
                    .take_while(|notice| !is_crash(&notice.kind))
                    .last()
            }
            Self::Before(text, matches) => {
                let violations = notices(mutant, &|kind| witness(kind, text).is_some());
                let violation = violations.first()?;
                let witness = witness(&violation.kind, text)?;
                let named_node = first_node(witness);
                let is_at_named_node = |notice: &Notice| {
                    let node = notice.node.map(|id| id.to_string());
                    named_node.is_none() || node.as_deref() == named_node
                };
                notices(mutant, &|kind| matches(kind, witness))
                    .into_iter()
                    .rfind(|notice| notice.event <= violation.event && is_at_named_node(notice))
            }
            Self::Differs(matches) => first_unmatched(
                &notices(mutant, &matches),
                &notices(mutant.control(), &matches),
            ),
            Self::StateDiffers => return first_difference(runs),
        };
        Sighting::of(notice?)
    }
}

impl Sighting {
    fn of(notice: Notice) -> Option<Self> {
        let detail = match notice.kind {
            NoticeKind::Violated { witness, .. } => witness,
            NoticeKind::Decided {
                current, target, ..
            } => format!("from {current} to {target} nodes"),
            NoticeKind::Merged { from, .. } => from.to_string(),
            _ => String::new(),
        };
        let node = match notice.node {
            Some(node) => node.to_string(),
            None => first_node(&detail)?.into(),
        };
        let at = notice.at;
        Some(Self { at, node, detail })
    }
}

/// Whether a notice reports that a node was crashed or killed.
pub(super) fn is_crash(kind: &NoticeKind) -> bool {
    matches!(
        kind,
        NoticeKind::Acted {
            action: Action::Crash { .. } | Action::Kill { .. }
        }
    )
}

/// Replays a run, and returns the notices to keep. The run's own history is not enough: it drops old rows.
fn replay_notices(
    scenario: &Scenario,
    mutant: Mutant,
    until: Micros,
    keep: &dyn Fn(&NoticeKind) -> bool,
) -> Vec<Notice> {
    let mut world = World::with_mutant(scenario.clone(), None, Recording::On, mutant)
        .expect("this scenario has been run before");
    let mut kept = Vec::new();
    while world.step() && world.now() <= until {
        kept.extend(
            world
                .take_notices()
                .into_iter()
                .filter(|notice| keep(&notice.kind)),
        );
    }
    kept
}

/// The witness of a violation, if it contains `text`.
fn witness<'a>(kind: &'a NoticeKind, text: &str) -> Option<&'a str> {
    match kind {
        NoticeKind::Violated { witness, .. } if witness.contains(text) => Some(witness),
        _ => None,
    }
}

/// The node whose name begins a text.
fn first_node(text: &str) -> Option<&str> {
    let word = text.split(|c: char| !c.is_ascii_alphanumeric()).next()?;
    let number = word.strip_prefix('n')?;
    number.parse::<u64>().is_ok().then_some(word)
}

/// The earliest notice that the other list lacks. Event numbers are ignored, because one more timer shifts them all.
fn first_unmatched(with: &[Notice], without: &[Notice]) -> Option<Notice> {
    let is_same =
        |(a, b): &(&Notice, &Notice)| a.at == b.at && a.node == b.node && a.kind == b.kind;
    let common = with.iter().zip(without).take_while(is_same).count();
    let next = with.get(common).into_iter().chain(without.get(common));
    next.min_by_key(|notice| notice.at).cloned()
}

/// The first event of the run with the bug at which the two runs diverge.
fn first_difference([with, without]: [&Lab; 2]) -> Option<Sighting> {
    let [event, _] = with.compare(without).divergence?.sides;
    let event = event?;
    // A message is described as `n1 to n2: …`, and is the receiver's event.
    let receiver = event
        .text
        .split_once(" to ")
        .and_then(|(_, rest)| first_node(rest));
    let node = receiver.or(first_node(&event.text));
    Some(Sighting {
        at: event.at,
        node: node.unwrap_or("A node").into(),
        detail: event.text,
    })
}

#[cfg(test)]
pub(super) mod tests {
    use quorate_base::NodeId;

    use super::*;
    use crate::lab::bugs::Trial;
    use crate::lab::bugs::cards::Card;
    use crate::lab::protocol::bugs::Comparison;

    fn cause_in(scenario: Scenario) -> Cause {
        let mut trial = Trial::new(&scenario, Mutant::NONE).expect("the run of a card");
        let comparison = trial.compare(&Lab::new(scenario, None).unwrap(), &mut String::new());
        comparison.cause.expect("the harm has a cause")
    }

    /// Checks the cause of a card's harm, and returns its node and its millisecond as `seeds.txt` has them.
    pub(in super::super) fn check(comparison: &Comparison) -> String {
        let (bug, cause) = (comparison.bug, comparison.cause.as_ref());
        let cause = cause.expect("the harm has a cause");
        let node = first_node(&cause.mistake).unwrap_or_default();
        assert!(Some(cause.at) <= comparison.harm_at, "{bug}");
        assert!(cause.correct.contains(node), "{cause:?}");
        assert!(
            !format!("{}{}", cause.mistake, cause.correct).contains('{'),
            "{cause:?}"
        );
        format!("{node} {}", cause.at.as_millis())
    }

    #[test]
    fn the_cause_follows_a_changed_run() {
        let card = Card::of_bug("commit_needs_quorum").unwrap();
        let mut scenario = card.scenario(card.seed());
        let before = cause_in(scenario.clone());
        let delay = Micros::from_millis(100);
        let write = scenario
            .actions
            .iter_mut()
            .find(|it| matches!(it.action, Action::Put { value: 2, .. }))
            .unwrap();
        write.at = write.at + delay;
        assert_eq!(cause_in(scenario).at, before.at + delay);
    }

    #[test]
    fn without_its_sign_the_cause_claims_only_the_first_difference() {
        let card = Card::of_bug("commit_needs_quorum").unwrap();
        let mut scenario = card.scenario(card.seed());
        // An early crash hides the later commits from the sign.
        let node = NodeId(3);
        let early = [(10, Action::Crash { node }), (20, Action::Restart { node })];
        let timed = |(ms, action)| quorate_sim::TimedAction::new(Micros::from_millis(ms), action);
        scenario.actions.splice(..0, early.map(timed));
        let cause = cause_in(scenario);
        assert!(
            cause
                .mistake
                .contains("first differ here (n1: log is on disk)"),
            "{cause:?}"
        );
    }
}
