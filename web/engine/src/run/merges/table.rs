//! A merge as a table. A column is one add, and a cell says what a replica knows of it.

use quorate_base::Micros;
use quorate_crdt::Dot;
use quorate_crdt::seed::TombstoneOrSet;
use quorate_sim::sets::{Merge, Operand, Outcome, Rule};

use crate::format;
use crate::protocol::merges::{Cell, Knowledge, MergeTable, MergeView};
use crate::run::classic;

/// A table is filled up to this many columns with adds on which both replicas agree.
const FEWEST_COLUMNS: usize = 2;
const MOST_COLUMNS: usize = 3;

/// An element, and the ID of one of its adds.
type Add<'a> = (&'a str, Dot);

/// `classic` has the classic sets of the receiver, of the sender, and of the receiver after their merge.
pub(super) fn view(merge: &Merge, classic: Option<&[TombstoneOrSet; 3]>, end: Micros) -> MergeView {
    let outcome = &merge.outcomes[0];
    let adds = columns(merge, outcome);
    let deciding = adds.iter().position(|(_, dot)| *dot == outcome.add);
    let deciding = deciding.expect("the deciding add is the first to get a column");
    let has_column = |it: &&Outcome| adds.iter().any(|(element, _)| *element == it.element);
    let (rule, consequence) = explain(merge, outcome);
    let cells = [before, sent, after];
    MergeView {
        title: format!("on {} at {}", merge.node, format::moment(merge.at, end)),
        node: merge.node,
        from: merge.from,
        adds: adds.iter().map(|(_, dot)| dot.to_string()).collect(),
        deciding,
        omitted: merge.affected - merge.outcomes.iter().filter(has_column).count(),
        ours: MergeTable {
            rows: cells
                .map(|cell| adds.iter().map(|add| cell(merge, *add)).collect())
                .into(),
            rule,
            consequence,
        },
        classic: classic.map(|sets| classic_table(merge, sets, &adds, deciding)),
    }
}

/// The deciding add, the adds on which the replicas differ, and others if there is room, in the order of their IDs.
fn columns<'a>(merge: &'a Merge, outcome: &'a Outcome) -> Vec<Add<'a>> {
    let mut adds = vec![(&*outcome.element, outcome.add)];
    let operands = [&merge.local, &merge.received, &merge.result];
    for item in operands.iter().flat_map(|it| &it.items) {
        let dots = if item.is_tombstone {
            item.removed.as_slice()
        } else {
            &item.dots
        };
        for add in dots.iter().map(|dot| (&*item.element, *dot)) {
            if !adds.contains(&add) {
                adds.push(add);
            }
        }
    }
    let differs = |add: Add<'_>| {
        let [before, sent, after] = [before, sent, after].map(|cell| cell(merge, add).knowledge);
        // A delta says nothing about the adds that it omits.
        before != after || before != sent && (merge.is_full_state || sent != Knowledge::Unknown)
    };
    let rank = |add: Add<'_>| match add {
        (_, dot) if dot == outcome.add => 0,
        (element, _) if element == outcome.element => 1,
        _ if differs(add) => 2,
        _ => 3,
    };
    let mut chosen: Vec<_> = (0..4)
        .flat_map(|wanted| adds.iter().copied().filter(move |it| rank(*it) == wanted))
        .collect();
    let telling = chosen.iter().filter(|it| rank(**it) < 3).count();
    chosen.truncate(telling.clamp(FEWEST_COLUMNS, MOST_COLUMNS));
    chosen.sort_unstable_by_key(|(_, dot)| *dot);
    chosen
}

fn cell(knowledge: Knowledge, text: &str, note: &str) -> Cell {
    Cell {
        knowledge,
        text: text.into(),
        note: note.into(),
    }
}

/// The cell of an add that an operand holds, or has a tombstone for.
fn listed(operand: &Operand, (element, add): Add<'_>) -> Option<Cell> {
    operand.items.iter().find_map(|item| {
        if item.is_tombstone {
            (item.removed == Some(add)).then(|| cell(Knowledge::Tombstone, element, "Tombstone"))
        } else {
            item.dots
                .contains(&add)
                .then(|| cell(Knowledge::Held, element, ""))
        }
    })
}

/// What a whole replica knows of an add.
fn known(replica: &Operand, add: Add<'_>) -> Cell {
    let (_, dot) = add;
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
    let (Merge { node, from, .. }, Outcome { element, add, .. }) = (merge, outcome);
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

fn classic_table(
    merge: &Merge,
    sets: &[TombstoneOrSet; 3],
    adds: &[Add<'_>],
    deciding: usize,
) -> MergeTable {
    let ours = [before, sent, after];
    let classic_cell = |row: usize, add: Add<'_>| {
        let (element, dot) = add;
        let is_gone = matches!(
            ours[row](merge, add).knowledge,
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
    let rows: Vec<Vec<_>> = (0..3)
        .map(|row| adds.iter().map(|add| classic_cell(row, *add)).collect())
        .collect();
    let (Merge { node, from, .. }, (element, _)) = (merge, adds[deciding]);
    let (rule, consequence) = match rows[2][deciding].knowledge {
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
