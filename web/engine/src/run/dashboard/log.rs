//! The latest rows of the simulator's event log, without those that repeat or distract.

use quorate_sim::{EventRow, Lab, MarkKind};

/// The rows that the dashboard has room for.
const ROWS: usize = 3;

#[derive(Clone, Debug, Default)]
pub(super) struct Log {
    /// Oldest first.
    rows: Vec<EventRow>,
    /// The number of the last event that was read.
    read: u64,
}

impl Log {
    pub(super) fn follow(&mut self, lab: &Lab) {
        let unread = lab.history().events().rev();
        let unread: Vec<_> = unread.take_while(|row| row.event > self.read).collect();
        for row in unread
            .iter()
            .rev()
            .filter(|row| is_shown(lab, row, &unread))
        {
            self.rows.retain(|earlier| gist(earlier) != gist(row));
            if self.rows.len() == ROWS {
                self.rows.remove(0);
            }
            self.rows.push((*row).clone());
        }
        self.skip(lab);
    }

    /// Leaves out the rows since the last reading.
    pub(super) fn skip(&mut self, lab: &Lab) {
        self.read = lab.events();
    }

    /// Each text starts with its node, if it has one.
    pub(super) fn rows(&self) -> Vec<EventRow> {
        let with_node = |row: &EventRow| match row.node.map(|it| it.to_string()) {
            Some(name) if !row.text.starts_with(&name) => EventRow {
                text: format!("{name} {}", row.text),
                ..row.clone()
            },
            _ => row.clone(),
        };
        self.rows.iter().map(with_node).collect()
    }
}

fn is_shown(lab: &Lab, row: &EventRow, neighbours: &[&EventRow]) -> bool {
    if row.kind == MarkKind::Action.name() {
        // The replica's own row says more about an edit.
        return !neighbours
            .iter()
            .any(|it| it.event == row.event && it.kind == "set");
    }
    if row.kind == MarkKind::ScaleOut.name() {
        let mut decisions = lab.world().orders().decisions();
        let decision = decisions.rfind(|it| (it.view.at, Some(it.view.by)) == (row.at, row.node));
        return decision.is_some_and(|it| it.outcome.failure().is_none());
    }
    // A new worker is refused many times while it waits to be admitted.
    row.kind != "refused"
}

/// A row's text without its log index, by which repeated commits differ.
fn gist(row: &EventRow) -> (&str, &str) {
    let (before, after) = row.text.split_once("index ").unwrap_or((&row.text, ""));
    (
        before,
        after.trim_start_matches(|it: char| it.is_ascii_digit()),
    )
}
