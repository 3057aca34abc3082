//! Incremental updates that keep a copy of a history current, for a timeline in another thread than the run.
//!
//! A history mostly grows, so an update carries only the new tail of each list. After a truncation, it carries
//! everything after the truncation point. Messages and rows make up most of a history, and a page needs several frames
//! to read them all. They are resent in full only if the truncation point is unknown, or lies before all of them.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};

use super::trends::Trends;
use super::{EventRow, FaultBand, History, LeaderTerm, Mark, MessageTrace, RoleSpan};
use crate::wire_struct;

/// A cursor that records how much of a simulation's [`History`] has been sent to a copy of it, so that the next update
/// carries only what is new.
#[derive(Clone, Debug, Default)]
pub struct HistoryCursor {
    revision: Option<u64>,
    thinnings: u64,
    leaders: PeriodCounts,
    faults: PeriodCounts,
    marks: usize,
    roles: BTreeMap<NodeId, usize>,
    /// The first event whose trends the copy lacks.
    trends: u64,
    /// The numbers of messages and of rows that were sent, counted from the start of the run.
    messages: u64,
    rows: u64,
    /// The numbers of the messages that were still in flight at the last update, and may yet be lost.
    in_flight: Vec<u64>,
}

impl HistoryCursor {
    /// Moves the cursor back over whatever `history` has truncated or dropped since the last update. Returns whether
    /// the copy must be reset entirely.
    fn rewind(&mut self, history: &History) -> bool {
        let before = self.revision.replace(history.revision);
        // Dropping old items shifts the indexes of the others, so those lists are sent again.
        if self.thinnings != history.thinnings {
            self.thinnings = history.thinnings;
            self.forget_bands();
            self.marks = 0;
        }
        if before == self.revision {
            return false;
        }
        // The history remembers the unchanged prefix only for its last truncation.
        let was_truncated_once = before.is_some_and(|before| before + 1 == history.revision);
        let unchanged = if was_truncated_once {
            history.unchanged
        } else {
            None
        };
        let prefix = unchanged.unwrap_or_default();
        self.forget_bands();
        self.marks = self.marks.min(prefix.marks);
        self.messages = self.messages.min(prefix.messages);
        self.rows = self.rows.min(prefix.rows);
        self.in_flight.retain(|number| *number < prefix.messages);
        unchanged.is_none()
    }

    /// Makes the next update resend all leaders, faults, roles and trends.
    fn forget_bands(&mut self) {
        (self.leaders, self.faults) = Default::default();
        self.roles.clear();
        self.trends = 0;
    }
}

/// A summary of a list of periods, from which an update can tell whether any were added or have ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct PeriodCounts {
    items: usize,
    /// The number of periods that have not ended.
    open: usize,
    /// The index of the first period that has not ended.
    first_open: usize,
}

impl PeriodCounts {
    fn of<T>(items: &[T], is_open: impl Fn(&T) -> bool) -> Self {
        Self {
            items: items.len(),
            open: items.iter().filter(|item| is_open(item)).count(),
            first_open: items.iter().position(is_open).unwrap_or(items.len()),
        }
    }
}

/// The changes that bring a copy of a [`History`] up to date.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Update {
    /// Whether the copy must discard its contents first.
    is_reset: bool,
    end: Micros,
    last_event: u64,
    /// Each of these lists comes with the index from which it replaces the copy's items.
    leaders: (usize, Vec<LeaderTerm>),
    faults: (usize, Vec<FaultBand>),
    marks: (usize, Vec<Mark>),
    roles: Vec<(NodeId, (usize, Vec<RoleSpan>))>,
    /// The trends, with the first event that they cover.
    trends: (u64, Trends),
    /// The new messages, with the number of the first one.
    messages: (u64, Vec<MessageTrace>),
    /// The numbers of the messages that were lost after an earlier update had sent them.
    lost: Vec<u64>,
    /// The new rows, with the number of the first one.
    rows: (u64, Vec<EventRow>),
}

wire_struct!(Update {
    is_reset,
    end,
    last_event,
    leaders,
    faults,
    marks,
    roles,
    trends,
    messages,
    lost,
    rows,
});

/// Returns the index of the first period that may have changed since `cursor`, and the periods from there on. Advances
/// the cursor.
fn changed_tail<T: Clone>(
    items: &[T],
    cursor: &mut PeriodCounts,
    is_open: impl Fn(&T) -> bool,
) -> (usize, Vec<T>) {
    let now = PeriodCounts::of(items, is_open);
    let before = std::mem::replace(cursor, now);
    if (now.items, now.open) == (before.items, before.open) {
        return (items.len(), Vec::new());
    }
    let first = before.first_open.min(before.items);
    (first, items[first..].to_vec())
}

fn replace_tail<T>(items: &mut Vec<T>, (first, tail): (usize, Vec<T>)) {
    items.truncate(first);
    items.extend(tail);
}

/// Returns the index of item `number` in a list whose first `dropped` items were removed.
fn index_of(number: u64, dropped: u64) -> usize {
    usize::try_from(number.saturating_sub(dropped)).unwrap_or(usize::MAX)
}

impl History {
    /// Returns the changes that a copy of this simulation timeline lacks, given the `cursor` of what it was
    /// already sent, and advances the cursor.
    pub fn update(&self, cursor: &mut HistoryCursor) -> Update {
        let is_reset = cursor.rewind(self);
        let lost = self.lost_since(cursor);
        let first_message = cursor.messages.max(self.dropped_messages);
        let first_row = cursor.rows.max(self.dropped_rows);
        let messages = self
            .messages
            .range(index_of(first_message, self.dropped_messages)..);
        let rows = self.rows.range(index_of(first_row, self.dropped_rows)..);
        let update = Update {
            is_reset,
            end: self.end,
            last_event: self.last_event,
            leaders: changed_tail(&self.leaders, &mut cursor.leaders, |leader| {
                leader.to.is_none()
            }),
            faults: changed_tail(&self.faults, &mut cursor.faults, |fault| fault.to.is_none()),
            marks: (cursor.marks, self.marks[cursor.marks..].to_vec()),
            roles: self.new_roles(&mut cursor.roles),
            trends: (cursor.trends, self.trends.since(cursor.trends)),
            messages: (first_message, messages.copied().collect()),
            lost,
            rows: (first_row, rows.cloned().collect()),
        };
        cursor.marks = self.marks.len();
        cursor.trends = self.last_event + 1;
        cursor.messages = self.dropped_messages + self.messages.len() as u64;
        cursor.rows = self.dropped_rows + self.rows.len() as u64;
        let (_, new_messages) = &update.messages;
        let in_flight = (first_message..)
            .zip(new_messages)
            .filter(|(_, message)| !message.lost && message.arrives >= self.end);
        cursor.in_flight.extend(in_flight.map(|(number, _)| number));
        update
    }

    /// Brings this copy of a simulation's recorded timeline up to date by applying an update from the original.
    pub fn take(&mut self, update: Update) {
        if update.is_reset {
            *self = Self::default();
        }
        self.end = update.end;
        self.last_event = update.last_event;
        replace_tail(&mut self.leaders, update.leaders);
        replace_tail(&mut self.faults, update.faults);
        replace_tail(&mut self.marks, update.marks);
        for (node, spans) in update.roles {
            replace_tail(self.roles.entry(node).or_default(), spans);
        }
        let (first_event, trends) = update.trends;
        if first_event == 0 {
            self.trends = Trends::default();
        }
        self.trends.extend(trends);
        let (first_message, messages) = update.messages;
        self.replace_messages(first_message, messages);
        self.mark_lost(&update.lost);
        let (first_row, rows) = update.rows;
        self.replace_rows(first_row, rows);
    }

    /// Replaces the messages from the number `first` on.
    fn replace_messages(&mut self, first: u64, messages: Vec<MessageTrace>) {
        // The original has dropped messages that this copy never received.
        let has_gap = first > self.dropped_messages + self.messages.len() as u64;
        if has_gap {
            self.messages.clear();
            self.dropped_messages = first;
        }
        self.messages
            .truncate(index_of(first, self.dropped_messages));
        for message in messages {
            self.add_message(message);
        }
    }

    fn mark_lost(&mut self, numbers: &[u64]) {
        for &number in numbers {
            if number >= self.dropped_messages
                && let Some(message) = self
                    .messages
                    .get_mut(index_of(number, self.dropped_messages))
            {
                message.lost = true;
            }
        }
    }

    /// Replaces the rows from the number `first` on.
    fn replace_rows(&mut self, first: u64, rows: Vec<EventRow>) {
        let has_gap = first > self.dropped_rows + self.rows.len() as u64;
        if has_gap {
            self.rows.clear();
            self.dropped_rows = first;
        }
        self.rows.truncate(index_of(first, self.dropped_rows));
        for row in rows {
            self.add_row(row);
        }
    }

    /// Returns the new role spans of each node. The last span that the copy has is sent again, because it has ended
    /// since.
    fn new_roles(
        &self,
        cursor: &mut BTreeMap<NodeId, usize>,
    ) -> Vec<(NodeId, (usize, Vec<RoleSpan>))> {
        let mut new = Vec::new();
        for (&node, spans) in &self.roles {
            let known = cursor.entry(node).or_default();
            if spans.len() > *known {
                let first = known.saturating_sub(1);
                new.push((node, (first, spans[first..].to_vec())));
                *known = spans.len();
            }
        }
        new
    }

    /// Returns the messages that were in flight at the last update and have been lost since. The cursor stops tracking
    /// them, and those that have arrived.
    fn lost_since(&self, cursor: &mut HistoryCursor) -> Vec<u64> {
        let mut lost = Vec::new();
        cursor.in_flight.retain(|&number| {
            if number < self.dropped_messages {
                return false;
            }
            let Some(message) = self.messages.get(index_of(number, self.dropped_messages)) else {
                return false;
            };
            if message.lost {
                lost.push(number);
                return false;
            }
            message.arrives >= self.end
        });
        lost
    }
}

#[cfg(test)]
mod tests {
    use quorate_base::{Micros, NodeId};

    use super::*;
    use crate::wire::{from_bytes, to_bytes};
    use crate::{Action, Lab, presets};

    fn follow(lab: &Lab, cursor: &mut HistoryCursor, copy: &mut History) {
        let update = lab.history().update(cursor);
        copy.take(from_bytes(&to_bytes(&update)).unwrap());
        let (copy, run) = (format!("{copy:?}"), format!("{:?}", lab.history()));
        // Ignore the last fields, which a copy does not need.
        let without = |text: &str| text.split("last_election_term").next().map(str::to_owned);
        assert_eq!(without(&copy), without(&run));
    }

    #[test]
    fn a_copy_has_what_the_history_has() {
        for preset in presets::all() {
            let mut lab = Lab::new(preset.scenario, None).unwrap();
            let (mut cursor, mut copy) = (HistoryCursor::default(), History::default());
            for step in 0..60_u64 {
                lab.advance(lab.now() + Micros::from_millis(700 * (step % 4)), 20_000);
                follow(&lab, &mut cursor, &mut copy);
                let node = NodeId(1 + step % 3);
                match step {
                    // Each of these actions truncates the history or adds to it.
                    20 => lab.act(Action::Isolate { node }).unwrap(),
                    30 => lab.act(Action::Heal).unwrap(),
                    40 => {
                        lab.seek(Micros::from_secs(5));
                        while lab.seeking().is_some() {
                            lab.continue_seek(1_000);
                        }
                        follow(&lab, &mut cursor, &mut copy);
                        lab.act(Action::Crash { node }).unwrap();
                    }
                    _ => continue,
                }
                follow(&lab, &mut cursor, &mut copy);
            }
        }
    }

    #[test]
    fn an_action_in_the_past_does_not_tell_the_time_before_it_again() {
        let scenario = presets::find("five-nodes").unwrap().scenario;
        let mut lab = Lab::new(scenario, None).unwrap();
        let (mut cursor, mut copy) = (HistoryCursor::default(), History::default());
        let go_back = |lab: &mut Lab, seconds| {
            lab.seek(Micros::from_secs(seconds));
            while lab.seeking().is_some() {
                lab.continue_seek(10_000);
            }
            lab.act(Action::Isolate { node: NodeId(1) }).unwrap();
        };
        lab.advance(Micros::from_secs(200), u64::MAX);
        let all = to_bytes(&lab.history().update(&mut HistoryCursor::default())).len();
        follow(&lab, &mut cursor, &mut copy);
        go_back(&mut lab, 190);
        let again = to_bytes(&lab.history().update(&mut cursor.clone())).len();
        assert!(again < all / 5, "{again} of {all} bytes");
        follow(&lab, &mut cursor, &mut copy);
        lab.advance(Micros::from_secs(195), u64::MAX);
        follow(&lab, &mut cursor, &mut copy);
        // After two truncations between updates, the truncation point is unknown.
        go_back(&mut lab, 150);
        lab.advance(Micros::from_secs(180), u64::MAX);
        go_back(&mut lab, 170);
        follow(&lab, &mut cursor, &mut copy);
    }

    #[test]
    fn nothing_new_is_nothing_told() {
        let scenario = presets::find("five-nodes").unwrap().scenario;
        let mut lab = Lab::new(scenario, None).unwrap();
        lab.advance(Micros::from_secs(3), 50_000);
        let mut cursor = HistoryCursor::default();
        lab.history().update(&mut cursor);
        let nothing = lab.history().update(&mut cursor);
        assert!(to_bytes(&nothing).len() < 40, "{nothing:?}");
    }
}
