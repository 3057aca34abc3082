//! Builds the table that explains a merge.
//!
//! Each column is one add. The three rows say what is known of that add by the receiver before the merge, by the
//! update that was sent, and by the receiver after the merge.

use quorate_base::Micros;
use quorate_crdt::Dot;
use quorate_crdt::seed::TombstoneOrSet;
use quorate_sim::sets::{Merge, Operand, Outcome, Rule};

use crate::lab::protocol::merges::{Cell, Knowledge, MergeTable, MergeView};
use crate::lab::views::classic;
use crate::shared::format;

/// A table is filled up to this many columns with adds on which both replicas agree.
const FEWEST_COLUMNS: usize = 2;
const MOST_COLUMNS: usize = 3;

/// One add of an element.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Add<'a> {
    element: &'a str,
    dot: Dot,
}

/// Why an add deserves a column, most important first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Relevance {
    /// The add decided the outcome that the table explains.
    Deciding,
    /// It is another add of the same element.
    SameElement,
    /// The rows of the table disagree about it.
    Differs,
    /// It only fills up a narrow table.
    Filler,
}

/// For each row, the function that computes its cells.
const ROWS: [fn(&Merge, Add<'_>) -> Cell; 3] = [before, sent, after];

/// Builds the table for the most informative outcome of a merge.
///
/// `classic` has the classic OR-Set for each row, if the page compares with it. `end` is the end of the run.
pub(super) fn view(merge: &Merge, classic: Option<&[TombstoneOrSet; 3]>, end: Micros) -> MergeView {
    let outcome = &merge.outcomes[0];
    let adds = columns(merge, outcome);
    let deciding = adds
        .iter()
        .position(|add| add.dot == outcome.add)
        .expect("the deciding add is the first to get a column");
    let has_column = |other: &&Outcome| adds.iter().any(|add| add.element == other.element);
    let (rule, consequence) = explain(merge, outcome);
    MergeView {
        title: format!("on {} at {}", merge.node, format::moment(merge.at, end)),
        node: merge.node,
        from: merge.from,
        adds: adds.iter().map(|add| add.dot.to_string()).collect(),
        deciding,
        omitted: merge.affected - merge.outcomes.iter().filter(has_column).count(),
        ours: MergeTable {
            rows: ROWS
                .map(|cell| adds.iter().map(|add| cell(merge, *add)).collect())
                .into(),
            rule,
            consequence,
        },
        classic: classic.map(|sets| classic_table(merge, sets, &adds, deciding)),
    }
}

/// The deciding add, followed by every other add that the merge mentions, without duplicates.
fn all_adds<'a>(merge: &'a Merge, outcome: &'a Outcome) -> Vec<Add<'a>> {
    let mut adds = vec![Add {
        element: &outcome.element,
        dot: outcome.add,
    }];
    let operands = [&merge.local, &merge.received, &merge.result];
    for item in operands.iter().flat_map(|operand| &operand.items) {
        let dots = if item.is_tombstone {
            item.removed.as_slice()
        } else {
            &item.dots
        };
        for add in dots.iter().map(|dot| Add {
            element: &item.element,
            dot: *dot,
        }) {
            if !adds.contains(&add) {
                adds.push(add);
            }
        }
    }
    adds
}

/// The deciding add, the adds on which the replicas differ, and others if there is room, in the order of their IDs.
fn columns<'a>(merge: &'a Merge, outcome: &'a Outcome) -> Vec<Add<'a>> {
    let mut adds = all_adds(merge, outcome);
    let differs = |add: Add<'_>| {
        let [before, sent, after] = ROWS.map(|cell| cell(merge, add).knowledge);
        // A delta says nothing about the adds that it omits.
        let is_omitted = !merge.is_full_state && sent == Knowledge::Unknown;
        before != after || (before != sent && !is_omitted)
    };
    let relevance = |add: &Add<'_>| {
        if add.dot == outcome.add {
            Relevance::Deciding
        } else if add.element == outcome.element {
            Relevance::SameElement
        } else if differs(*add) {
            Relevance::Differs
        } else {
            Relevance::Filler
        }
    };
    adds.sort_by_cached_key(relevance);
    let relevant = adds
        .iter()
        .filter(|add| relevance(add) != Relevance::Filler)
        .count();
    adds.truncate(relevant.clamp(FEWEST_COLUMNS, MOST_COLUMNS));
    adds.sort_unstable_by_key(|add| add.dot);
    adds
}

fn cell(knowledge: Knowledge, text: &str, note: &str) -> Cell {
    Cell {
        knowledge,
        text: text.into(),
        note: note.into(),
    }
}

/// The cell of an add that an operand holds, or has a tombstone for.
fn listed(operand: &Operand, Add { element, dot }: Add<'_>) -> Option<Cell> {
    operand.items.iter().find_map(|item| {
        if item.is_tombstone {
            (item.removed == Some(dot)).then(|| cell(Knowledge::Tombstone, element, "Tombstone"))
        } else {
            item.dots
                .contains(&dot)
                .then(|| cell(Knowledge::Held, element, ""))
        }
    })
}

/// What a whole replica knows of an add.
fn known(replica: &Operand, add: Add<'_>) -> Cell {
    let dot = add.dot;
    listed(replica, add).unwrap_or_else(|| {
        if !replica.version.contains(dot) {
            return cell(Knowledge::Unknown, "Not seen", "");
        }
        let seen = format::seen(&dot.replica, replica.version.get(dot.replica));
        cell(
            Knowledge::Seen,
            "Seen, not held",
            &format!("Has seen {seen}"),
        )
    })
}

fn before(merge: &Merge, add: Add<'_>) -> Cell {
    known(&merge.local, add)
}

fn sent(merge: &Merge, add: Add<'_>) -> Cell {
    if merge.is_full_state {
        return known(&merge.received, add);
    }
    // A delta omits most of what its sender has seen, and that implies no removal.
    listed(&merge.received, add).unwrap_or_else(|| {
        if is_dropped(merge, add) {
            cell(Knowledge::Seen, "Replaced", "by a later edit")
        } else {
            cell(Knowledge::Unknown, "Not sent", "")
        }
    })
}

fn after(merge: &Merge, add: Add<'_>) -> Cell {
    if is_dropped(merge, add) {
        cell(Knowledge::Removed, "Removed", "")
    } else {
        known(&merge.result, add)
    }
}

/// Whether the replica held the add, and now has neither it nor its tombstone.
fn is_dropped(merge: &Merge, add: Add<'_>) -> bool {
    before(merge, add).knowledge == Knowledge::Held && listed(&merge.result, add).is_none()
}

/// The fact that decided an outcome, and what follows from it.
pub(super) fn explain(merge: &Merge, outcome: &Outcome) -> (String, String) {
    let Merge { node, from, .. } = merge;
    let Outcome { element, add, .. } = outcome;
    let add = add.to_string();
    match outcome.rule {
        Rule::AddWins { removal, removed } => (
            format!(
                "{}'s removal had not seen the add {add}.",
                removal.replica.node
            ),
            format!("It cancels only {removed}, so {element} survives."),
        ),
        Rule::StaysRemoved => (
            format!("{node} knows that the add {add} was removed."),
            format!("{from} still holds it, but {element} stays removed."),
        ),
        Rule::BothAdded { other } => (
            format!("The adds {add} and {other} were concurrent."),
            format!("So {node} keeps both, and has {element} once."),
        ),
        Rule::Removed {
            removal: Some(removal),
        } => (
            format!("{}'s removal had seen the add {add}.", removal.replica.node),
            format!("So {node} removes {element}."),
        ),
        Rule::Removed { removal: None } => (
            format!("{from} has seen this add, and does not hold it."),
            format!("So someone must have removed it, and {node} removes it too."),
        ),
        Rule::Added => (
            format!("{node} had not seen the add {add}."),
            format!("So it is new, and {node} adds {element}."),
        ),
        Rule::Renewed => (
            format!("An earlier add of {element} is gone."),
            format!("The add {add} keeps it in the set."),
        ),
        Rule::AlreadyAbsent { .. } => (
            format!("{node} did not hold the add {add}."),
            format!("It only stores the tombstone of {element}."),
        ),
    }
}

/// The same table for the classic OR-Set, which has no version vector and so can resurrect a removed element.
fn classic_table(
    merge: &Merge,
    sets: &[TombstoneOrSet; 3],
    adds: &[Add<'_>],
    deciding: usize,
) -> MergeTable {
    let classic_cell = |row: usize, add: Add<'_>| {
        let Add { element, dot } = add;
        // Quorate's own set knows that the add was removed, although it has no tombstone for it.
        let is_gone = matches!(
            ROWS[row](merge, add).knowledge,
            Knowledge::Seen | Knowledge::Removed
        );
        match classic::knowledge(&sets[row], element, dot) {
            Knowledge::Held if is_gone => cell(
                Knowledge::Resurrected,
                &format!("{element} stays"),
                "and spreads again",
            ),
            Knowledge::Held => cell(Knowledge::Held, element, ""),
            Knowledge::Tombstone => cell(Knowledge::Tombstone, element, "Tombstone"),
            _ if is_gone => cell(Knowledge::Unknown, "No record", "Tombstone pruned"),
            _ => cell(Knowledge::Unknown, "No record", ""),
        }
    };
    let rows: Vec<Vec<_>> = (0..ROWS.len())
        .map(|row| adds.iter().map(|add| classic_cell(row, *add)).collect())
        .collect();
    let Merge { node, from, .. } = merge;
    let element = adds[deciding].element;
    let after_merge = &rows[2];
    let (rule, consequence) = match after_merge[deciding].knowledge {
        Knowledge::Resurrected => (
            format!("{from} has no record of this add."),
            format!(
                "So it looks like a new one. {node} keeps {element}, and gives it back to the others."
            ),
        ),
        Knowledge::Held => (
            "No tombstone names this add.".into(),
            format!("So {node} holds {element}."),
        ),
        _ => (
            "Neither replica keeps this add.".into(),
            "So it stays removed.".into(),
        ),
    };
    MergeTable {
        rows,
        rule,
        consequence,
    }
}
