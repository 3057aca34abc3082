//! The durable version vectors of all replicas as rows and columns.

use std::cmp::Reverse;

use quorate::crdt::ReplicaId;
use quorate_sim::{ReplicaView, SetsView};

use crate::format;

/// What every replica has on disk of every other's events.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Matrix {
    /// The replicas whose events are counted, as columns.
    pub(super) columns: Vec<String>,
    /// One row per replica.
    pub(super) rows: Vec<MatrixRow>,
    /// The meet of all rows.
    pub(super) frontier: Vec<u64>,
    /// Who holds the frontier back, in words.
    pub(super) verdict: String,
    /// If it is one [`page`](Self::page): the columns of each, in words.
    pub(super) pages: Vec<String>,
}

/// One replica's durable vector.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct MatrixRow {
    /// The replica's node.
    pub(super) node: String,
    /// It holds the frontier back more than any other.
    pub(super) holds_back: bool,
    /// Events per column, and whether others know of more.
    pub(super) cells: Vec<(u64, Lag)>,
}

/// Whether a replica lacks events that others have on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Lag {
    /// It has them all.
    Even,
    /// It lacks some.
    Behind,
}

impl Matrix {
    /// The matrix of the sets.
    pub(super) fn new(sets: &SetsView) -> Self {
        let mut columns: Vec<ReplicaId> = sets
            .replicas
            .iter()
            .flat_map(|replica| replica.durable.iter())
            .map(|(id, _)| id)
            .collect();
        columns.sort_unstable();
        columns.dedup();
        let most: Vec<u64> = columns
            .iter()
            .map(|column| most_of(sets, *column))
            .collect();
        let back = sets.held_back_by.map(|(replica, _)| replica.node);
        let row = |replica: &ReplicaView| MatrixRow {
            node: replica.node.to_string(),
            holds_back: back == Some(replica.node),
            cells: columns
                .iter()
                .zip(&most)
                .map(|(column, most)| {
                    let has = replica.durable.get(*column);
                    (has, if has < *most { Lag::Behind } else { Lag::Even })
                })
                .collect(),
        };
        Self {
            rows: sets.replicas.iter().map(row).collect(),
            frontier: columns
                .iter()
                .map(|column| sets.frontier.get(*column))
                .collect(),
            verdict: verdict(sets.held_back_by),
            columns: columns.iter().map(ToString::to_string).collect(),
            pages: Vec::new(),
        }
    }

    /// At most so many rows and columns: those in which most is missing, in their order.
    pub(super) fn excerpt(mut self, most: usize) -> Self {
        let is_behind = |(_, lag): &(u64, Lag)| *lag == Lag::Behind;
        let in_row = |row: &MatrixRow| {
            let behind = row.cells.iter().filter(|cell| is_behind(cell)).count();
            if row.holds_back { usize::MAX } else { behind }
        };
        let rows = heaviest(&self.rows.iter().map(in_row).collect::<Vec<_>>(), most);
        keep(&mut self.rows, &rows);
        let in_column = |at: usize| {
            self.rows
                .iter()
                .filter(|row| is_behind(&row.cells[at]))
                .count()
        };
        let columns = heaviest(
            &(0..self.columns.len()).map(in_column).collect::<Vec<_>>(),
            most,
        );
        self.with_columns(&columns)
    }

    /// All rows, and those columns that are on a page of so many. A page beyond the last is the last.
    pub(super) fn page(mut self, page: usize, size: usize) -> Self {
        let words = |columns: &[String]| match columns {
            [first, .., last] => format!("changes by {first} to {last}"),
            _ => format!("changes by {}", columns.concat()),
        };
        self.pages = self.columns.chunks(size).map(words).collect();
        let page = page.min(self.pages.len().saturating_sub(1));
        let is_on_page = (0..self.columns.len()).map(|at| at / size == page);
        self.with_columns(&is_on_page.collect::<Vec<_>>())
    }

    fn with_columns(mut self, is_kept: &[bool]) -> Self {
        keep(&mut self.columns, is_kept);
        keep(&mut self.frontier, is_kept);
        for row in &mut self.rows {
            keep(&mut row.cells, is_kept);
        }
        self
    }
}

/// For each weight, whether it is among so many of the largest. Of equals the first ones are.
fn heaviest(weights: &[usize], count: usize) -> Vec<bool> {
    let ranked = || {
        weights
            .iter()
            .enumerate()
            .map(|(at, weight)| (weight, Reverse(at)))
    };
    let is_among = |own| ranked().filter(|other| *other > own).count() < count;
    ranked().map(is_among).collect()
}

fn keep<T>(items: &mut Vec<T>, is_kept: &[bool]) {
    let mut is_kept = is_kept.iter();
    items.retain(|_| is_kept.next() == Some(&true));
}

fn most_of(sets: &SetsView, column: ReplicaId) -> u64 {
    sets.replicas
        .iter()
        .map(|replica| replica.durable.get(column))
        .max()
        .unwrap_or(0)
}

fn verdict(held_back_by: Option<(ReplicaId, u64)>) -> String {
    match held_back_by {
        Some((replica, 1)) => format!("Waiting for {replica}, which has not confirmed 1 change."),
        Some((replica, missing)) => {
            let missing = format::thousands(missing);
            format!("Waiting for {replica}, which has not confirmed {missing} changes.")
        }
        None => String::from("Every node has saved every change."),
    }
}

#[cfg(test)]
mod tests {
    use quorate::NodeId;

    use super::*;

    #[test]
    fn the_verdict_names_who_holds_the_frontier_back() {
        assert!(
            verdict(Some((ReplicaId::first(NodeId(3)), 1)))
                .contains("n3, which has not confirmed 1 change.")
        );
        assert!(verdict(Some((ReplicaId::first(NodeId(3)), 4))).contains("4 changes"));
        assert!(verdict(None).starts_with("Every node"));
    }

    fn three() -> Matrix {
        let row = |node: &str, holds_back, counts: [u64; 3]| MatrixRow {
            node: node.into(),
            holds_back,
            cells: counts
                .map(|count| (count, if count < 9 { Lag::Behind } else { Lag::Even }))
                .into(),
        };
        Matrix {
            columns: ["n1", "n2", "n3"].map(String::from).into(),
            rows: vec![
                row("n1", false, [9, 9, 9]),
                row("n2", false, [9, 9, 8]),
                row("n3", true, [9, 2, 9]),
            ],
            frontier: vec![9, 2, 8],
            ..Matrix::default()
        }
    }

    #[test]
    fn a_page_has_all_rows_and_its_own_columns() {
        let first = three().page(0, 2);
        assert_eq!(first.pages, ["changes by n1 to n2", "changes by n3"]);
        assert_eq!((first.rows.len(), first.frontier), (3, vec![9, 2]));
        let last = three().page(1, 2);
        assert_eq!(last.columns, ["n3"]);
        assert_eq!(last.rows[1].cells, [(8, Lag::Behind)]);
        assert_eq!(three().page(7, 2), last);
    }

    #[test]
    fn an_excerpt_has_what_is_missing() {
        let matrix = three();
        assert_eq!(matrix.clone().excerpt(3), matrix);
        let two = matrix.clone().excerpt(2);
        assert_eq!(
            (two.columns.join(" "), two.frontier),
            ("n2 n3".into(), vec![2, 8])
        );
        assert_eq!(two.rows[0].cells, [(9, Lag::Even), (8, Lag::Behind)]);
        assert_eq!(matrix.excerpt(1).rows[0].node, "n3");
    }
}
