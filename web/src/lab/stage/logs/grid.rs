//! Computes the contents of the log table: which indexes have a column, and which entry each voter has there.

use quorate_base::NodeId;
use quorate_raft::{EntryKind, Role};
use quorate_sim::writes::letter;
use quorate_sim::{CellView, LogRow, LogView, Safety, Snapshot};

use crate::shared::canvas::GlyphKind;
use crate::shared::canvas::glyph::term_class;

/// The minimum number of consecutive entries that fold into one column. Every node must have committed them.
const MIN_FOLD_LENGTH: u64 = 3;

/// The log indexes that one column covers. Only a folded column covers more than one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Column {
    pub(super) first: u64,
    pub(super) last: u64,
}

/// The columns and rows of the table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Grid {
    pub(super) columns: Vec<Column>,
    pub(super) rows: Vec<Row>,
}

/// One node's role, term and log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Row {
    pub(super) node: NodeId,
    pub(super) glyph: GlyphKind,
    pub(super) term: u64,
    /// Whether the node is on a side of a partition that has no majority.
    pub(super) is_in_minority: bool,
    /// Whether a partition separates the node from the one in the row above.
    pub(super) is_below_cut: bool,
    /// The node's entry in each column, or `None` where its log has none.
    pub(super) entries: Vec<Option<Entry>>,
}

/// One cell of the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Entry {
    cell: CellView,
    /// The letter that names the entry, if the visitor wrote it.
    letter: Option<char>,
    is_folded: bool,
    /// Whether the entry's index is the highlighted one.
    pub(super) is_marked: bool,
}

impl Grid {
    /// Builds a grid of `count` columns. It shows the end of the logs, or starts at the `marked` index if that is
    /// earlier.
    ///
    /// `written` has the index and the term of each entry that the visitor wrote. These entries are never folded.
    pub(super) fn new(
        snapshot: &Snapshot,
        written: &[(u64, u64)],
        marked: Option<u64>,
        count: usize,
    ) -> Self {
        let log = &snapshot.log;
        let stays_unfolded = |index| {
            marked == Some(index)
                || written
                    .iter()
                    .any(|&(written_index, _)| written_index == index)
        };
        let columns = visible_columns(folded(log, &stays_unfolded), log.from, marked, count);

        let row = |row: &LogRow| {
            let entry = |&Column { first, last }: &Column| {
                let cell = *cell_at(row, last)?;
                let write = written
                    .iter()
                    .position(|write| *write == (cell.index, cell.term));
                Some(Entry {
                    cell,
                    letter: write.map(|position| letter(position as u64 + 1)),
                    is_folded: first != last,
                    is_marked: marked == Some(last),
                })
            };
            let side = side_of(snapshot, row.node);
            let above = log
                .rows
                .iter()
                .take_while(|other| other.node != row.node)
                .last();
            Row {
                node: row.node,
                glyph: glyph_of(row.role),
                term: row.term,
                is_in_minority: side.is_some_and(|side| 2 * side.len() <= log.voters.len()),
                is_below_cut: above.is_some_and(|above| side_of(snapshot, above.node) != side),
                entries: columns.iter().map(entry).collect(),
            }
        };
        let rows = log.rows.iter().map(row).collect();
        Self { columns, rows }
    }
}

/// Cuts or pads `columns` to exactly `count`. The result is their tail, or starts at the `marked` index if that is
/// earlier. If `columns` is empty, the padding starts at `first_index`.
fn visible_columns(
    mut columns: Vec<Column>,
    first_index: u64,
    marked: Option<u64>,
    count: usize,
) -> Vec<Column> {
    let marked_column = columns
        .iter()
        .position(|column| Some(column.first) == marked);
    let tail_start = columns.len().saturating_sub(count);
    let start = marked_column.map_or(tail_start, |position| position.min(tail_start));
    columns.drain(..start);
    // Pad a short log with empty columns, so that the cells keep their size while it grows.
    let next_index = columns.last().map_or(first_index, |column| column.last + 1);
    columns.extend(
        (next_index..)
            .map(|index| Column {
                first: index,
                last: index,
            })
            .take(count),
    );
    columns.truncate(count);
    columns
}

/// The running voters on a node's side of the partition. A crashed node is not in `sides`, so its links determine its
/// side.
fn side_of(snapshot: &Snapshot, node: NodeId) -> Option<&Vec<NodeId>> {
    let reaches = |other: &NodeId| {
        let ends = (node.min(*other), node.max(*other));
        let mut links = snapshot.links.iter();
        !links.any(|link| (link.a, link.b) == ends && link.state.is_cut())
    };
    let sides = || snapshot.sides.iter();
    let listed = sides().find(|side| side.contains(&node));
    listed.or_else(|| sides().find(|side| side.iter().any(reaches)))
}

fn cell_at(row: &LogRow, index: u64) -> Option<&CellView> {
    let found = row.cells.binary_search_by_key(&index, |cell| cell.index);
    row.cells.get(found.ok()?)
}

/// Creates the columns up to the end of the longest log. Consecutive entries that every node has committed share a
/// column, except at the indexes for which `stays_unfolded` is true.
fn folded(log: &LogView, stays_unfolded: &dyn Fn(u64) -> bool) -> Vec<Column> {
    let ends = log.rows.iter().filter_map(|row| row.cells.last());
    let end = ends.map(|cell| cell.index).max().unwrap_or(0);
    let is_settled = |index: &u64| {
        let is_final = |cell: &CellView| cell.safety == Safety::Committed && !cell.conflicting;
        !stays_unfolded(*index)
            && log
                .rows
                .iter()
                .all(|row| cell_at(row, *index).is_some_and(is_final))
    };
    let (mut columns, mut first) = (Vec::new(), log.from);
    while first <= end {
        let settled_end = (first..=end).take_while(is_settled).last();
        let last = settled_end
            .filter(|last| last + 1 - first >= MIN_FOLD_LENGTH)
            .unwrap_or(first);
        columns.push(Column { first, last });
        first = last + 1;
    }
    columns
}

/// The heading of a column, such as `4` or `1–6`. A range that ends at 100 or later shows only its end.
pub(super) fn heading(Column { first, last }: Column) -> String {
    match last {
        _ if first == last => last.to_string(),
        ..100 => format!("{first}–{last}"),
        _ => format!("…{last}"),
    }
}

impl Entry {
    /// The CSS classes for the entry's shape, durability and term colour.
    pub(super) fn class(self) -> String {
        let shape = match self.letter {
            Some(_) => "write",
            None if self.is_folded => "own folded",
            None => "own",
        };
        let safety = match self.cell.safety {
            Safety::Volatile => "volatile",
            Safety::Durable => "durable",
            Safety::Committed => "committed",
        };
        let conflict = if self.cell.conflicting {
            " conflicting"
        } else {
            ""
        };
        format!(
            "entry {shape} {safety} {}{conflict}",
            term_class(self.cell.term)
        )
    }

    /// The text in the cell: the entry's letter, or else its term. A term above 999 shows only its last two digits.
    pub(super) fn text(self) -> String {
        match (self.letter, self.cell.term) {
            (Some(letter), _) => letter.into(),
            _ if self.is_folded => "…".into(),
            (_, term @ ..1_000) => term.to_string(),
            (_, term) => format!("…{:02}", term % 100),
        }
    }

    /// Explains the entry's shape and colour, for the tooltip and for screen readers.
    pub(super) fn description(self) -> String {
        let CellView { term, safety, .. } = self.cell;
        let what = match self.letter {
            Some(letter) => format!("Your write {letter}, term {term}"),
            None if self.is_folded => return "Entries that every node has committed".into(),
            None if self.cell.kind == EntryKind::NoOp => {
                format!("The leader's first entry, term {term}")
            }
            None => format!("Term {term}"),
        };
        let state = match (safety, self.cell.conflicting) {
            (Safety::Committed, true) => {
                "committed here, although a different entry was committed at this index"
            }
            (_, true) => "will be replaced by a committed entry",
            (Safety::Volatile, _) => "in memory only, so a crash would lose it",
            (Safety::Durable, _) => "on disk, and not known to be committed",
            (Safety::Committed, _) => "committed",
        };
        format!("{what}: {state}")
    }
}

const fn glyph_of(role: Option<Role>) -> GlyphKind {
    match role {
        None => GlyphKind::Crashed,
        Some(Role::Follower) => GlyphKind::Follower,
        Some(Role::PreCandidate) => GlyphKind::PreCandidate,
        Some(Role::Candidate) => GlyphKind::Candidate,
        Some(Role::Leader) => GlyphKind::Leader,
    }
}

#[cfg(test)]
mod tests {
    use quorate_sim::{LinkState, LinkView};

    use super::*;
    use crate::lab::stage::figure::tests::fresh;

    /// Five logs with `length` committed entries of term 1. The last log lacks the last `lag` of them.
    fn logs(length: u64, lag: usize) -> Snapshot {
        let cell = |index| CellView {
            index,
            term: 1,
            kind: EntryKind::Command,
            safety: Safety::Committed,
            conflicting: false,
        };
        let mut snapshot = fresh();
        for row in &mut snapshot.log.rows {
            row.cells = (1..=length).map(cell).collect();
        }
        let cells = &mut snapshot.log.rows[4].cells;
        cells.truncate(cells.len() - lag);
        snapshot
    }

    fn headings(grid: &Grid) -> String {
        let headings: Vec<_> = grid.columns.iter().copied().map(heading).collect();
        headings.join(" ")
    }

    #[test]
    fn three_or_more_entries_fold_if_every_node_has_committed_them() {
        for (length, lag, expected) in [
            (0, 0, "1 2 3 4"),
            (2, 0, "1 2 3 4"),
            (3, 0, "1–3 4 5 6"),
            (8, 2, "1–6 7 8 9"),
        ] {
            assert_eq!(
                headings(&Grid::new(&logs(length, lag), &[], None, 4)),
                expected
            );
        }
    }

    #[test]
    fn a_write_keeps_its_column_and_its_letter() {
        let grid = Grid::new(&logs(9, 0), &[(2, 7), (6, 1)], None, 5);
        assert_eq!(headings(&grid), "1 2 3–5 6 7–9");
        let texts = grid.rows[0].entries.iter().map(|it| it.unwrap().text());
        assert!(texts.eq(["1", "1", "…", "B", "…"]));
    }

    #[test]
    fn the_table_shows_the_end_of_the_logs_unless_an_earlier_entry_is_marked() {
        assert_eq!(
            headings(&Grid::new(&logs(12, 10), &[], None, 4)),
            "9 10 11 12"
        );
        assert_eq!(
            headings(&Grid::new(&logs(12, 10), &[], Some(5), 4)),
            "5 6 7 8"
        );
    }

    #[test]
    fn only_the_rows_without_a_majority_are_tinted() {
        let mut snapshot = fresh();
        snapshot.sides = vec![[3, 4, 5].map(NodeId).into(), [1, 2].map(NodeId).into()];
        let rows = Grid::new(&snapshot, &[], None, 4).rows;
        assert!(
            rows.iter()
                .map(|it| it.is_in_minority)
                .eq([true, true, false, false, false])
        );
    }

    #[test]
    fn a_node_that_is_down_stays_on_its_side_of_the_cut() {
        let mut snapshot = fresh();
        snapshot.sides = vec![[4, 5].map(NodeId).into(), [2, 3].map(NodeId).into()];
        let cut = |b| LinkView {
            a: NodeId(1),
            b: NodeId(b),
            state: LinkState::Cut,
        };
        snapshot.links = vec![cut(4), cut(5)];
        let rows = Grid::new(&snapshot, &[], None, 4).rows;
        assert!(
            rows.iter()
                .map(|it| it.is_below_cut)
                .eq([false, false, false, true, false])
        );
    }
}
