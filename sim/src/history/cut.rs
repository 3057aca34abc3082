//! Truncates a history when an action in the past invalidates everything after it.

use quorate_base::Micros;

use super::faults::Cause;
use super::{History, MAX_FLIGHT_TIME, MessageTrace, UnchangedPrefix};

impl History {
    /// Discards everything after the event with the number `event`, and reopens the periods that ended after `now`.
    pub(crate) fn truncate(&mut self, now: Micros, event: u64) {
        self.end = now;
        if event == self.last_event {
            return;
        }
        self.last_event = event;
        self.revision += 1;
        self.marks.retain(|mark| mark.event <= event);
        self.trends.truncate(event);
        self.rows.retain(|row| row.event <= event);
        self.messages.retain(|message| message.sent <= now);
        self.unchanged = UnchangedPrefix::of(self);
        self.leaders.retain(|leader| leader.from <= now);
        self.last_election_term = self.leaders.last().map_or(0, |leader| leader.term);
        self.faults.retain(|fault| fault.from <= now);
        let reopen = |to: &mut Option<Micros>| {
            if to.is_some_and(|to| to > now) {
                *to = None;
            }
        };
        self.leaders
            .iter_mut()
            .for_each(|leader| reopen(&mut leader.to));
        for fault in &mut self.faults {
            // The band that summarizes dropped faults has no action to end it, so it must not be reopened.
            if fault.cause == Cause::Summary {
                fault.to = fault.to.min(Some(now));
            }
            reopen(&mut fault.to);
        }
        for spans in self.roles.values_mut() {
            spans.retain(|span| span.from <= now);
            for span in spans {
                reopen(&mut span.to);
            }
        }
    }
}

impl UnchangedPrefix {
    /// Measures the unchanged prefix of a history that was just truncated. Returns `None` if no messages or no rows are
    /// left, because a copy may then hold older ones and must be reset.
    fn of(history: &History) -> Option<Self> {
        // A message that may still be in flight can have another fate now, so it does not count as unchanged.
        let has_arrived = |message: &MessageTrace| message.sent + MAX_FLIGHT_TIME < history.end;
        let has_prefix = !history.messages.is_empty() && !history.rows.is_empty();
        has_prefix.then(|| Self {
            marks: history.marks.len(),
            messages: history.dropped_messages
                + history.messages.partition_point(has_arrived) as u64,
            rows: history.dropped_rows + history.rows.len() as u64,
        })
    }
}
