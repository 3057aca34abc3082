//! Describes the autoscaler's decisions and their outcomes for the page.

mod columns;
mod reading;

use quorate_autoscale::{Action, Change, Counterfactual, StrategyRecord};
use quorate_base::{Micros, NodeId};
use quorate_sim::{DecisionOutcome, DecisionView, Lab, ScalingDecision};

use self::reading::Reading;
use crate::lab::protocol::scaling::{DecisionMark, DecisionText, Status, StepText};
use crate::shared::format;

/// Returns the chart's marks and the description of one decision.
///
/// There is a mark for each of the recent `evaluations` that changed nothing, and for each decision to resize the
/// fleet. The described decision is the one made at the time `chosen`, or else the latest evaluation.
pub(crate) fn describe(
    lab: &Lab,
    evaluations: &[DecisionView],
    chosen: Option<Micros>,
) -> (Vec<DecisionMark>, Option<DecisionText>) {
    let changes = || lab.world().orders().decisions();
    let views = || changes().map(|change| &*change.view);
    let shown = views()
        .chain(evaluations)
        .find(|view| Some(view.at) == chosen)
        .or(evaluations.last());
    let description = shown.map(|view| describe_one(lab, view, chosen));
    let checks = evaluations
        .iter()
        .filter(|view| view.decision.action == Action::None);
    let mut marks: Vec<_> = checks.map(|view| mark(view, Status::NoChange)).collect();
    marks.extend(changes().map(|change| mark(&change.view, progress(change, lab.end()).status)));
    marks.sort_by_key(|mark| mark.at);
    (marks, description)
}

/// Describes the decision in `view`. `chosen` is the time of the decision that the visitor selected, if any.
fn describe_one(lab: &Lab, view: &DecisionView, chosen: Option<Micros>) -> DecisionText {
    let change = lab
        .world()
        .orders()
        .decisions()
        .find(|change| *change.view == *view);
    let Progress { status, text } = match change {
        Some(change) => progress(change, lab.end()),
        None => Progress {
            status: Status::NoChange,
            text: format!("Evaluated by {}.", author(view)),
        },
    };
    DecisionText {
        mark: mark(view, status),
        cause: cause(view, lab.end()),
        status,
        outcome: text,
        steps: steps(view),
        what_would_change_it: what_would_change(view, lab.end()),
        columns: columns::of(&view.decision, change, lab.scenario()),
        is_chosen: chosen == Some(view.at),
    }
}

/// The strategy's own record, also if its proposal was adjusted to the nodes that exist or are measured.
pub(crate) fn own_record(view: &DecisionView) -> &StrategyRecord {
    match &view.decision.chain.strategy {
        StrategyRecord::Size(adjusted) => &adjusted.proposed,
        record => record,
    }
}

/// The measurement behind a decision, such as `CPU was 91% at 1:30, above 80%.`
///
/// The sentence names the time of the measurement, because the stage beside it shows the current values.
pub(crate) fn cause(view: &DecisionView, end: Micros) -> String {
    let at = format::tick(view.at, Micros::from_secs(1), end);
    let strategy = own_record(view);
    let text = match strategy {
        StrategyRecord::Threshold(record) => {
            Reading::of_threshold(record).map(|reading| reading.sentence(&at))
        }
        StrategyRecord::Hpa(record) => Reading::of_hpa(record).map(|reading| reading.sentence(&at)),
        StrategyRecord::Quorate(record) => record
            .measured_band()
            .map(|band| format!("At {at}, the forecast needed {}.", nodes(band.lower))),
        StrategyRecord::Kpa(record) => record.reading.map(|reading| {
            format!(
                "At {at}, the load needed {}.",
                nodes(columns::needed_by_knative(&reading.tick))
            )
        }),
        _ => None,
    };
    text.unwrap_or_else(|| format!("At {at}, the policy wanted {}.", nodes(strategy.nodes())))
}

/// Says what would have changed the decision. This is the kernel's own sentence, except where that would name a
/// setting of a policy file, or count down a cooldown from a moment that has passed.
fn what_would_change(view: &DecisionView, end: Micros) -> String {
    let decision = &view.decision;
    let Some(Counterfactual { change, target }) = decision.counterfactual else {
        return decision.what_would_change_it();
    };
    let size = nodes(target);
    match change {
        Change::MaxNodes(most) => format!("With a maximum of {most}, the fleet would have {size}."),
        Change::MinNodes(least) => {
            format!("With a minimum of {least}, the fleet would have {size}.")
        }
        Change::CooldownOver { remaining } if remaining < Micros::from_secs(1) => format!(
            "This check came {} too early, because the cooldown began only when the last order took effect.",
            format::span(remaining)
        ),
        Change::CooldownOver { remaining } => format!(
            "The cooldown runs until {}. With the same metrics after that, the fleet would have {size}.",
            format::tick(view.at + remaining, Micros::from_secs(1), end)
        ),
        _ => decision.what_would_change_it(),
    }
}

fn nodes(count: u32) -> String {
    format::count(count as usize, "node", "nodes")
}

fn mark(view: &DecisionView, status: Status) -> DecisionMark {
    DecisionMark {
        at: view.at,
        current: view.decision.current,
        target: view.decision.target,
        is_dropped: status == Status::NotCarriedOut,
    }
}

fn steps(view: &DecisionView) -> Vec<StepText> {
    let steps = view.decision.steps().into_iter();
    steps
        .map(|step| StepText {
            name: step.name.to_string(),
            detail: step.detail,
            value: step.value,
            binding: step.binding,
        })
        .collect()
}

fn author(view: &DecisionView) -> String {
    format!("{}, the leader of term {}", view.by, view.term)
}

/// How far a decision has been carried out.
struct Progress {
    status: Status,
    text: String,
}

/// Describes what has become of a decision. `end` is the end of the run, which determines the format of times.
fn progress(change: &ScalingDecision, end: Micros) -> Progress {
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
    let (status, text) = match &change.outcome {
        DecisionOutcome::Waiting(nodes) => {
            in_progress(nodes, "It needs machines that are still leaving")
        }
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
    };
    Progress { status, text }
}

#[cfg(test)]
mod tests {
    use quorate_autoscale::{Policy, Strategy};
    use quorate_sim::{Action, Focus, History, HistoryCursor, presets};

    use super::*;

    fn lab(preset: &str, seconds: u64) -> Lab {
        let mut lab = Lab::new(presets::find(preset).unwrap().scenario, None).unwrap();
        lab.advance(Micros::from_secs(seconds), u64::MAX);
        lab
    }

    fn shown(lab: &Lab, chosen: Option<u64>) -> DecisionText {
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
        assert!(words.cause.ends_with("at 1:30, above 80%."));
        assert!(words.steps.iter().all(|it| !it.detail.contains(['<', '>'])));
        assert_eq!(shown(&lab, Some(135)).status, Status::NoChange);
        let sizes = lab.history().fleet_sizes().iter().map(|it| it.value);
        assert_eq!(sizes.collect::<Vec<_>>(), [5, 8]);
    }

    #[test]
    fn the_end_of_a_cooldown_is_a_time_that_stays_true() {
        let text = shown(&lab("flash-crowd", 116), None).what_would_change_it;
        assert!(text.starts_with("The cooldown runs until 2:30. "), "{text}");
    }

    #[test]
    fn a_decision_during_an_open_order_is_not_carried_out() {
        let mut scenario = presets::find("diurnal").unwrap().scenario;
        // With the default settings, a drain outlasts the time until the next decision.
        let strategy = Strategy::of_kind("threshold").unwrap();
        scenario.autoscale = Policy::new(strategy, scenario.autoscale.guards().clone()).unwrap();
        let mut lab = Lab::new(scenario, None).unwrap();
        lab.advance(Micros::from_secs(400), u64::MAX);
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
        let (mut cursor, mut copy) = (HistoryCursor::default(), History::default());
        let node = lab.world().leader().unwrap();
        lab.advance(Micros::from_millis(89_990), u64::MAX);
        let others = (1..=5).map(NodeId).filter(|other| *other != node);
        let groups = vec![vec![node], others.collect()];
        lab.act(Action::Partition { groups }).unwrap();
        lab.advance(Micros::from_secs(110), u64::MAX);
        let words = shown(&lab, Some(90));
        assert!(words.outcome.contains("lost its leadership"), "{words:?}");
        copy.take(lab.history().update(&mut cursor));
        assert_eq!(copy.failed_decisions().len(), 1);

        assert!(lab.undo());
        while lab.seeking().is_some() {
            lab.continue_seek(u64::MAX);
        }
        for seconds in [100, 110] {
            lab.advance(Micros::from_secs(seconds), u64::MAX);
            copy.take(lab.history().update(&mut cursor));
        }
        assert_eq!(copy.failed_decisions(), []);
        assert_eq!(copy.fleet_sizes(), lab.history().fleet_sizes());
        assert_eq!(copy.distinct_sets(), lab.history().distinct_sets());
    }
}
