//! The autoscaler's decisions and their outcomes, as text.

mod columns;

use quorate::autoscale::quorate::QuorateRule;
use quorate::autoscale::threshold::{Proposal, ThresholdRule, Verdict};
use quorate::autoscale::{Action, Decision, StrategyRecord};
use quorate::{Micros, NodeId};
use quorate_sim::{DecisionOutcome, DecisionView, Lab, ScalingDecision, reason_in_words};

use crate::format;
use crate::protocol::scaling::{DecisionMark, DecisionWords, Status, StepWords};

/// The recent `evaluations` and decisions to resize the fleet, and the text of the one made at `chosen`, or else of the
/// latest.
pub(super) fn describe(
    lab: &Lab,
    evaluations: &[DecisionView],
    chosen: Option<Micros>,
) -> (Vec<DecisionMark>, Option<DecisionWords>) {
    let changes = || lab.world().orders().decisions();
    let views = || changes().map(|change| &*change.view);
    let shown = views()
        .chain(evaluations)
        .find(|view| Some(view.at) == chosen)
        .or(evaluations.last());
    let words = shown.map(|view| {
        let change = changes().find(|change| *change.view == *view);
        let (status, outcome) = match change {
            Some(change) => outcome(change, lab.end()),
            None => (Status::NoChange, format!("Evaluated by {}.", author(view))),
        };
        DecisionWords {
            mark: mark(view, status),
            cause: cause(view, lab.end()),
            status,
            outcome,
            steps: steps(view),
            what_would_change_it: view
                .decision
                .what_would_change_it()
                .replace("max_nodes set to", "a maximum of")
                .replace("min_nodes set to", "a minimum of"),
            columns: columns::of(&view.decision, change, lab.scenario()),
            is_chosen: chosen == Some(view.at),
        }
    });
    let checks = evaluations
        .iter()
        .filter(|it| it.decision.action == Action::None);
    let mut marks: Vec<_> = checks.map(|it| mark(it, Status::NoChange)).collect();
    marks.extend(changes().map(|it| mark(&it.view, outcome(it, lab.end()).0)));
    marks.sort_by_key(|it| it.at);
    (marks, words)
}

/// `Mean CPU was 91% at 1:30, above the 80% limit.` The stage shows each node's value now, so this says what it is.
pub(super) fn cause(view: &DecisionView, end: Micros) -> String {
    let at = format::tick(view.at, Micros::from_secs(1), end);
    if let Some(demand) = demand(&view.decision) {
        return format!("At {at}, {demand}.");
    }
    let reading = match &view.decision.chain.strategy {
        StrategyRecord::Hpa(record) if record.metrics.len() == 1 => Some(record.evidence()),
        _ => decisive(&view.decision).map(ToString::to_string),
    };
    let parts = reading.as_deref().and_then(|reading| {
        let (quantity, rest) = reading.split_once(" is at ")?;
        Some((quantity.trim_start_matches("the "), rest.split_once(", ")?))
    });
    match parts {
        Some((quantity, (level, limit))) => {
            format!("Mean {quantity} was {level} at {at}, {limit}.")
        }
        None => format!("Reported at {at}: {}", reason(&view.decision)),
    }
}

/// The kernel's sentence, without the units and names that only its settings explain.
fn reason(decision: &Decision) -> String {
    let mut text = decision.to_string();
    if let Some(demand) = demand(decision) {
        let evidence = decision.chain.strategy.evidence();
        text.replace_range(..evidence.len(), &format::sentence(&demand));
    }
    text.replace("The strategy proposed", "The policy wanted")
        .replace("max_nodes", "its maximum")
        .replace("min_nodes", "its minimum")
}

/// The load in nodes, for the policies that measure it in a unit of their own.
fn demand(decision: &Decision) -> Option<String> {
    match &decision.chain.strategy {
        StrategyRecord::Quorate(record) if record.rule != QuorateRule::NoData => Some(format!(
            "the expected demand, with all reserves, needed {}",
            nodes(record.need)
        )),
        StrategyRecord::Kpa(record) => record.reading.as_ref().map(|it| {
            let (average, recent) = (nodes(it.tick.stable_needed), it.tick.panic_needed);
            format!("the average load needed {average}, and the recent load {recent}")
        }),
        _ => None,
    }
}

fn nodes(count: u32) -> String {
    format::count(count as usize, "node", "nodes")
}

/// The measurement that gave a decision its direction, if a single one did.
fn decisive(decision: &Decision) -> Option<&Proposal> {
    let StrategyRecord::Threshold(record) = &decision.chain.strategy else {
        return None;
    };
    let verdict = match (record.rule, decision.action) {
        (ThresholdRule::UpThreshold(_), Action::Out) => Verdict::High,
        (ThresholdRule::DownThresholds, Action::In) => Verdict::Low,
        (ThresholdRule::WithinRange, Action::None) => Verdict::Between,
        _ => return None,
    };
    record.proposals.iter().find(|it| it.verdict == verdict)
}

fn mark(view: &DecisionView, status: Status) -> DecisionMark {
    DecisionMark {
        at: view.at,
        current: view.decision.current,
        target: view.decision.target,
        is_dropped: status == Status::NotCarriedOut,
    }
}

fn steps(view: &DecisionView) -> Vec<StepWords> {
    let steps = view.decision.steps().into_iter();
    steps
        .map(|step| StepWords {
            name: step.name.to_string(),
            detail: reason_in_words(&step.detail),
            value: step.value,
            binding: step.binding,
        })
        .collect()
}

fn author(view: &DecisionView) -> String {
    format!("{}, the leader of term {}", view.by, view.term)
}

/// What has become of a decision in a run that ends at `end`.
fn outcome(change: &ScalingDecision, end: Micros) -> (Status, String) {
    let (view, since) = (&change.view, format::moment(change.since, end));
    let entry = view.index.unwrap_or_default();
    let committed = format!(
        "Log entry {entry} was committed at {}.",
        format::moment(change.committed_at.unwrap_or_default(), end)
    );
    let in_progress = |nodes: &[NodeId], activity: &str| {
        let names: Vec<_> = nodes.iter().map(ToString::to_string).collect();
        let text = format!("{committed} {activity}: {}.", names.join(", "));
        (Status::InProgress, text)
    };
    match &change.outcome {
        DecisionOutcome::Booting(nodes) => in_progress(nodes, "Booting"),
        DecisionOutcome::Draining(nodes) => in_progress(nodes, "Draining"),
        DecisionOutcome::Leaving(nodes) => in_progress(nodes, "Leaving the cluster"),
        DecisionOutcome::Completed => (
            Status::Completed,
            format!("{committed} The order was completed at {since}."),
        ),
        DecisionOutcome::Dropped(reason) => (Status::NotCarriedOut, format::sentence(reason) + "."),
        DecisionOutcome::Abandoned(reason) => (
            Status::NotCarriedOut,
            format!("The order was abandoned at {since}: {reason}."),
        ),
        _ => (
            Status::Proposed,
            format!(
                "{}, has proposed log entry {entry}. Nothing changes until it is committed.",
                author(view)
            ),
        ),
    }
}

#[cfg(test)]
mod tests {
    use quorate_sim::{Action, Focus, History, Told, presets};

    use super::*;

    fn lab(preset: &str, seconds: u64) -> Lab {
        let mut lab = Lab::new(presets::find(preset).unwrap().scenario, None).unwrap();
        lab.advance(Micros::from_secs(seconds), u64::MAX);
        lab
    }

    fn shown(lab: &Lab, chosen: Option<u64>) -> DecisionWords {
        let evaluations = lab.snapshot(&Focus::default()).scaling.decisions;
        let (_, words) = describe(lab, &evaluations, chosen.map(Micros::from_secs));
        words.unwrap()
    }

    #[test]
    fn the_latest_check_is_shown_unless_an_order_is_chosen() {
        let mut lab = lab("flash-crowd", 89);
        assert_eq!(shown(&lab, None).status, Status::NoChange);
        for (seconds, status) in [
            (90, Status::Proposed),
            (91, Status::InProgress),
            (140, Status::Completed),
        ] {
            lab.advance(Micros::from_secs(seconds), u64::MAX);
            let words = shown(&lab, Some(90));
            assert_eq!((words.mark.at.as_secs(), words.status), (90, status));
        }
        let words = shown(&lab, Some(90));
        assert_eq!(shown(&lab, None).mark.at, Micros::from_secs(135));
        assert!(words.cause.contains("above the 80% limit"));
        assert!(words.steps.iter().all(|it| !it.detail.contains(['<', '>'])));
        assert_eq!(shown(&lab, Some(135)).status, Status::NoChange);
        let sizes = lab.history().fleet_sizes().iter().map(|it| it.value);
        assert_eq!(sizes.collect::<Vec<_>>(), [5, 8]);
    }

    #[test]
    fn a_decision_during_an_open_order_is_not_carried_out() {
        let lab = lab("diurnal", 400);
        let failed = lab.history().failed_decisions().iter();
        assert!(failed.map(|it| it.decided_at.as_secs()).eq([270]));
        for seconds in [255, 345] {
            assert_eq!(shown(&lab, Some(seconds)).status, Status::Completed);
        }
        let words = shown(&lab, Some(270));
        assert_eq!(words.status, Status::NotCarriedOut);
        assert!(words.outcome.contains("still in progress"), "{words:?}");
        let mut marks = lab.history().marks().iter();
        assert!(marks.any(|mark| mark.text.starts_with("Not carried out")));
    }

    #[test]
    fn the_proposal_of_a_deposed_leader_is_dropped_until_that_is_undone() {
        let mut lab = lab("flash-crowd", 89);
        let (mut told, mut copy) = (Told::default(), History::default());
        let node = lab.world().leader().unwrap();
        lab.advance(Micros::from_millis(89_990), u64::MAX);
        let others = (1..=5).map(NodeId).filter(|other| *other != node);
        let groups = vec![vec![node], others.collect()];
        lab.act(Action::Partition { groups }).unwrap();
        lab.advance(Micros::from_secs(110), u64::MAX);
        let words = shown(&lab, Some(90));
        assert!(words.outcome.contains("lost its leadership"), "{words:?}");
        copy.take(lab.history().update(&mut told));
        assert_eq!(copy.failed_decisions().len(), 1);

        assert!(lab.undo());
        while lab.seeking().is_some() {
            lab.continue_seek(u64::MAX);
        }
        for seconds in [100, 110] {
            lab.advance(Micros::from_secs(seconds), u64::MAX);
            copy.take(lab.history().update(&mut told));
        }
        assert_eq!(copy.failed_decisions(), []);
        assert_eq!(copy.fleet_sizes(), lab.history().fleet_sizes());
        assert_eq!(copy.distinct_sets(), lab.history().distinct_sets());
    }
}
