//! An action in the past takes back all that was known of the time after it.

use quorate_base::Micros;

use super::faults::Cause;
use super::{History, LONGEST, MessageTrace, Stayed};

impl History {
    /// Forgets everything after an event.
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
        self.stayed = Stayed::of(self);
        self.leaders.retain(|leader| leader.from <= now);
        self.stood_in = self.leaders.last().map_or(0, |leader| leader.term);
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
            if fault.cause == Cause::Many {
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

impl Stayed {
    /// Of a history that was cut just now. Nothing if no messages or rows are left: a copy may have older ones.
    fn of(history: &History) -> Option<Self> {
        // Those that may still be in flight may be lost in another way now.
        let has_arrived = |message: &MessageTrace| message.sent + LONGEST < history.end;
        let is_worth_it = !history.messages.is_empty() && !history.rows.is_empty();
        is_worth_it.then(|| Self {
            marks: history.marks.len(),
            messages: history.messages_gone + history.messages.partition_point(has_arrived) as u64,
            rows: history.rows_gone + history.rows.len() as u64,
        })
    }
}
