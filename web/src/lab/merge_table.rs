//! One merge as a table: what the replica knew of each add, what it was sent, and what it knows now.

use leptos::prelude::*;
use quorate_base::NodeId;

use crate::format;
use crate::protocol::merges::{Cell, Knowledge, MergeTable, MergeView};

/// The row of the sender.
const SENT: usize = 1;

/// The class that gives a node, and the dots that it made, their colour.
pub(crate) fn colour(node: NodeId) -> &'static str {
    const COLOURS: [&str; 5] = ["t5", "t1", "t3", "t4", "t2"];
    COLOURS[(node.0 % 5) as usize]
}

/// The table of one kind of set, and the rule that decided its marked column.
pub(crate) fn view(merge: &MergeView, table: &MergeTable) -> AnyView {
    let class = |column: usize| (column == merge.deciding).then_some("deciding");
    let head = |(column, add): (usize, &String)| {
        view! { <th scope="col" class=class(column)>{format!("Add {add}")}</th> }
    };
    let names = [
        (merge.node, "before"),
        (merge.from, "sends"),
        (merge.node, "after"),
    ];
    let row = |(at, ((node, when), cells)): (usize, ((NodeId, &'static str), &Vec<Cell>))| {
        let cell = |(column, it): (usize, &Cell)| {
            let part = (at == SENT && column == merge.deciding).then_some("merge.sent");
            view! {
                <td class=class(column)>
                    <div class=look(it.knowledge) data-part=part>
                        <b>{it.text.clone()}</b>" "<small>{it.note.clone()}</small>
                    </div>
                </td>
            }
        };
        view! {
            <tr>
                <th scope="row"><b class=colour(node)>{node.to_string()}</b>" "{when}</th>
                {cells.iter().enumerate().map(cell).collect_view()}
            </tr>
        }
    };
    let omitted = (merge.omitted > 0).then(|| {
        format!(
            " The merge affected {}.",
            format::count(merge.omitted, "more element", "more elements")
        )
    });
    view! {
        <table class="merge-table">
            <thead><tr><td></td>{merge.adds.iter().enumerate().map(head).collect_view()}</tr></thead>
            <tbody>{names.into_iter().zip(&table.rows).enumerate().map(row).collect_view()}</tbody>
        </table>
        <p class="rule"><b>{table.rule.clone()}</b>" "{table.consequence.clone()}{omitted}</p>
    }
    .into_any()
}

const fn look(knowledge: Knowledge) -> &'static str {
    match knowledge {
        Knowledge::Held => "held",
        Knowledge::Tombstone => "buried",
        Knowledge::Seen => "known",
        Knowledge::Unknown => "unknown",
        Knowledge::Removed => "dropped",
        Knowledge::Resurrected => "resurrected",
    }
}
