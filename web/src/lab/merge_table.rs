//! Draws one merge as a table. Each column is an add, and the rows are the replica before the merge, the message, and
//! the replica afterwards.

use leptos::prelude::*;
use quorate_base::NodeId;

use crate::format;
use crate::protocol::merges::{Cell, Knowledge, MergeTable, MergeView};

/// The index of the row that shows the message.
const MESSAGE_ROW: usize = 1;

/// Returns the CSS class that colours a node and its dots (event IDs).
pub(crate) fn colour(node: NodeId) -> &'static str {
    // Node IDs start at 1, so the first class belongs to n5.
    const COLOURS: [&str; 5] = ["t5", "t1", "t3", "t4", "t2"];
    COLOURS[(node.0 % 5) as usize]
}

/// Draws `table`, which is `merge` in one kind of set, and the rule that decided the highlighted column.
pub(crate) fn view(merge: &MergeView, table: &MergeTable) -> AnyView {
    let column_class = |column: usize| (column == merge.deciding).then_some("deciding");
    let column_heading = |(column, add): (usize, &String)| {
        view! { <th scope="col" class=column_class(column)>{format!("Add {add}")}</th> }
    };
    let row_headings = [
        (merge.node, "before"),
        (merge.from, "sends"),
        (merge.node, "after"),
    ];
    let row = |(row_index, cells): (usize, &Vec<Cell>)| {
        let (node, when) = row_headings[row_index];
        let cell_view = |(column, cell): (usize, &Cell)| {
            let part =
                (row_index == MESSAGE_ROW && column == merge.deciding).then_some("merge.sent");
            view! {
                <td class=column_class(column)>
                    <div class=knowledge_class(cell.knowledge) data-part=part>
                        <b>{cell.text.clone()}</b>" "<small>{cell.note.clone()}</small>
                    </div>
                </td>
            }
        };
        view! {
            <tr>
                <th scope="row"><b class=colour(node)>{node.to_string()}</b>" "{when}</th>
                {cells.iter().enumerate().map(cell_view).collect_view()}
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
            <thead><tr><td></td>{merge.adds.iter().enumerate().map(column_heading).collect_view()}</tr></thead>
            <tbody>{table.rows.iter().take(row_headings.len()).enumerate().map(row).collect_view()}</tbody>
        </table>
        <p class="rule"><b>{table.rule.clone()}</b>" "{table.consequence.clone()}{omitted}</p>
    }
    .into_any()
}

const fn knowledge_class(knowledge: Knowledge) -> &'static str {
    match knowledge {
        Knowledge::Held => "held",
        Knowledge::Tombstone => "buried",
        Knowledge::Seen => "known",
        Knowledge::Unknown => "unknown",
        Knowledge::Removed => "dropped",
        Knowledge::Resurrected => "resurrected",
    }
}
