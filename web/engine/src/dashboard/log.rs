//! Keeps the latest rows of the simulator's event log for the dashboard, without repetitions and noise.

use quorate_sim::{EventRow, Lab, MarkKind};

/// The rows that the dashboard has room for.
const ROWS: usize = 3;

#[derive(Clone, Debug, Default)]
pub(super) struct Log {
    /// Oldest first.
    rows: Vec<EventRow>,
    /// The number of the last event that was read.
    last_read: u64,
}

impl Log {
    /// Adds the rows since the last call. A new row replaces an earlier one that differs only in its log index.
    pub(super) fn follow(&mut self, lab: &Lab) {
        let unread: Vec<_> = lab
            .history()
            .events()
            .rev()
            .take_while(|row| row.event > self.last_read)
            .collect();
        for row in unread
            .iter()
            .rev()
            .filter(|row| is_shown(lab, row, &unread))
        {
            self.rows
                .retain(|earlier| text_without_index(earlier) != text_without_index(row));
            if self.rows.len() == ROWS {
                self.rows.remove(0);
            }
            self.rows.push((*row).clone());
        }
        self.skip(lab);
    }

    /// Leaves out the rows since the last reading.
    pub(super) fn skip(&mut self, lab: &Lab) {
        self.last_read = lab.events();
    }

    /// Returns the rows, with each text prefixed by the name of its node.
    pub(super) fn rows(&self) -> Vec<EventRow> {
        let with_node = |row: &EventRow| match row.node.map(|node| node.to_string()) {
            Some(name) if !row.text.starts_with(&name) => EventRow {
                text: format!("{name} {}", row.text),
                ..row.clone()
            },
            _ => row.clone(),
        };
        self.rows.iter().map(with_node).collect()
    }
}

/// Whether a row is worth showing. `neighbours` are the rows that were read together with it.
fn is_shown(lab: &Lab, row: &EventRow, neighbours: &[&EventRow]) -> bool {
    if row.kind == MarkKind::Action.name() {
        // The replica's own row says more about an edit.
        return !neighbours
            .iter()
            .any(|other| other.event == row.event && other.kind == "set");
    }
    if row.kind == MarkKind::ScaleOut.name() {
        let mut decisions = lab.world().orders().decisions();
        let decision =
            decisions.rfind(|order| (order.view.at, Some(order.view.by)) == (row.at, row.node));
        return decision.is_some_and(|order| order.outcome.failure().is_none());
    }
    // A new worker is refused many times while it waits to be admitted.
    row.kind != "refused"
}

/// A row's text without its log index, by which repeated commits differ.
fn text_without_index(row: &EventRow) -> (&str, &str) {
    let (before, after) = row.text.split_once("index ").unwrap_or((&row.text, ""));
    (
        before,
        after.trim_start_matches(|character: char| character.is_ascii_digit()),
    )
}
