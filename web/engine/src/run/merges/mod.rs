//! The merge inspector: which merge it shows, and the explanation of each outcome.

use quorate::crdt::ReplicaId;
use quorate_sim::sets::{Item, Merge, Operand, Outcome, Rule};
use quorate_sim::{Lab, MarkKind};

use super::Engine;
use super::breakpoints::MergeBreakpoint;
use super::driver::Mode;
use crate::format;
use crate::protocol::Direction;
use crate::protocol::merges::{ItemView, MergeView, OperandView};

/// How many outcomes are explained.
const MOST_RULES: usize = 2;
/// How many entries of a version vector are shown.
const MOST_ENTRIES: usize = 3;

impl Engine {
    /// Pauses at the nearest merge on one side of now. Going forward simulates as far as it takes.
    pub(super) fn go_to_merge(&mut self, direction: Direction) {
        if direction == Direction::Forward {
            self.driver.breakpoints.merge = Some(MergeBreakpoint::Any);
            return self.driver.set_mode(Mode::FlatOut);
        }
        let lab = self.driver.lab();
        let marks = lab.history().marks();
        let earlier = &marks[..marks.partition_point(|mark| mark.at < lab.now())];
        let previous = earlier.iter().rfind(|mark| mark.kind == MarkKind::Merge);
        if let Some(at) = previous.map(|mark| mark.at) {
            self.driver.seek(at);
        }
        self.driver.set_mode(Mode::Paused);
    }
}

/// The details for the card.
pub(super) fn details(lab: &Lab) -> Option<MergeView> {
    shown(lab).map(|merge| view(merge, lab))
}

/// The merge of this very instant, as after a breakpoint or a step.
pub(super) fn current(lab: &Lab) -> Option<&Merge> {
    let latest = lab.world().set_activity()?.merge.as_deref();
    latest.filter(|merge| merge.at == lab.now())
}

/// The merge of this instant, or else the most informative one of the latest burst.
pub(super) fn shown(lab: &Lab) -> Option<&Merge> {
    current(lab).or(lab.world().set_activity()?.featured_merge.as_deref())
}

fn view(merge: &Merge, lab: &Lab) -> MergeView {
    let Merge { node, from, .. } = merge;
    let kind = if merge.is_full_state {
        "Full state"
    } else {
        "Delta"
    };
    let replicas = telling_replicas(merge);
    let item = |item: &Item| {
        let adds = if item.is_tombstone {
            item.removed.as_slice()
        } else {
            &item.dots
        };
        let dots: Vec<_> = adds.iter().map(ToString::to_string).collect();
        let mut conflicts = merge.outcomes.iter().filter(|it| it.rule.is_conflict());
        ItemView {
            element: item.element.clone(),
            dots: dots.join(" "),
            is_tombstone: item.is_tombstone,
            is_contested: conflicts.any(|outcome| outcome.element == item.element),
        }
    };
    let operand = |title: String, operand: &Operand| {
        let listed = operand
            .version
            .iter()
            .filter(|(id, _)| replicas.contains(id));
        let mut entries: Vec<_> = listed.map(|(id, edits)| format::seen(&id, edits)).collect();
        entries.extend((merge.result.version.len() > replicas.len()).then(|| "…".into()));
        OperandView {
            title,
            items: operand.items.iter().map(item).collect(),
            omitted: operand.omitted,
            version: entries.join(" "),
        }
    };
    let result = operand(format!("{node} after"), &merge.result);
    let mut received = operand(format!("{kind} from {from}"), &merge.received);
    if !merge.is_full_state {
        // A delta omits most of what its sender has seen, and that implies no removal.
        received.version.clear();
    }
    MergeView {
        title: format!("on {node} at {}", format::moment(merge.at, lab.end())),
        operands: vec![
            operand(format!("{node} before"), &merge.local),
            received,
            result,
        ],
        rules: outcomes(merge),
    }
}

/// The entries to show of the version vectors: first those that the merge raised, then those that the sender lacked.
fn telling_replicas(merge: &Merge) -> Vec<ReplicaId> {
    let mut entries: Vec<_> = merge.result.version.iter().collect();
    entries.sort_by_key(|&(id, counter)| {
        [&merge.local, &merge.received].map(|operand| operand.version.get(id) == counter)
    });
    entries.truncate(MOST_ENTRIES);
    entries.sort_unstable();
    entries.into_iter().map(|(id, _)| id).collect()
}

/// What happened to the most informative elements, and why.
fn outcomes(merge: &Merge) -> Vec<(String, String)> {
    let outcomes = merge.outcomes.iter().take(MOST_RULES);
    outcomes.map(|outcome| explain(merge, outcome)).collect()
}

/// What happened to an element, and why.
fn explain(merge: &Merge, outcome: &Outcome) -> (String, String) {
    let (Merge { node, from, .. }, Outcome { element, add, .. }) = (merge, outcome);
    let adder = add.replica.node;
    let (verdict, reason) = match outcome.rule {
        Rule::AddWins { removal, removed } => (
            "survives",
            format!(
                "{} removed it ({removed}) without having seen {adder}'s add ({add}). \
                 A removal cancels only the adds it has seen.",
                removal.replica.node
            ),
        ),
        Rule::StaysRemoved => (
            "stays removed",
            format!("{from} still has the add {add}, but {node} knows that it was removed."),
        ),
        Rule::BothAdded { other } => (
            "was added twice",
            format!("The adds {add} and {other} were concurrent, so the element keeps both dots."),
        ),
        Rule::Removed {
            removal: Some(removal),
        } => (
            "is removed",
            format!(
                "{}'s removal cancels the add {add}, which it had seen.",
                removal.replica.node
            ),
        ),
        Rule::Removed { removal: None } => (
            "is removed",
            format!(
                "{from} has seen the add {add}, according to its version vector, but no longer holds it."
            ),
        ),
        Rule::Added => (
            "is added",
            format!("{adder}'s add ({add}) is new to {node}."),
        ),
        Rule::Renewed => (
            "stays",
            format!(
                "Its earlier add was superseded, and {adder}'s add ({add}) keeps it in the set."
            ),
        ),
        Rule::AlreadyAbsent { .. } => (
            "stays absent",
            format!("{node} did not hold it, and only stores the tombstone of {add}."),
        ),
    };
    (format!("{element} {verdict}."), reason)
}

#[cfg(test)]
mod tests;
