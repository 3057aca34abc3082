//! What a copy of a history lacks: for a timeline in another thread than the run.
//!
//! Nearly all of a history only grows, so a copy is told its new ends. Where something was taken back, as by an
//! action in the past, it is told what lies after that place. Messages and rows are most of a history, and take a page
//! several frames to read: they are told again only if that place is not known, or lies before all of them.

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
    leaders: Ends,
    faults: Ends,
    marks: usize,
    roles: BTreeMap<NodeId, usize>,
    /// The first event whose trends the copy lacks.
    trends: u64,
    /// Messages and rows, counted from the first of the run.
    messages: u64,
    rows: u64,
    /// Messages that were in flight: they may be lost yet.
    in_flight: Vec<u64>,
}

impl HistoryCursor {
    /// Notes what the copy has that is no longer so in `history`; whether that is everything.
    fn revise(&mut self, history: &History) -> bool {
        let before = self.revision.replace(history.revision);
        if std::mem::replace(&mut self.thinnings, history.thinnings) != history.thinnings {
            self.forget_bands();
            self.marks = 0;
        }
        if before == self.revision {
            return false;
        }
        let is_one_later = before.is_some_and(|before| before + 1 == history.revision);
        let stayed = history.stayed.filter(|_| is_one_later);
        let (marks, messages, rows) =
            stayed.map_or((0, 0, 0), |it| (it.marks, it.messages, it.rows));
        self.forget_bands();
        self.marks = self.marks.min(marks);
        self.messages = self.messages.min(messages);
        self.rows = self.rows.min(rows);
        self.in_flight.retain(|number| *number < messages);
        stayed.is_none()
    }

    fn forget_bands(&mut self) {
        (self.leaders, self.faults) = Default::default();
        self.roles.clear();
        self.trends = 0;
    }
}

/// A list whose items may still have to end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Ends {
    items: usize,
    open: usize,
    /// Those before this one have ended.
    first_open: usize,
}

impl Ends {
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
    /// The copy is to forget what it has.
    is_reset: bool,
    end: Micros,
    last_event: u64,
    /// From this place on.
    leaders: (usize, Vec<LeaderTerm>),
    faults: (usize, Vec<FaultBand>),
    marks: (usize, Vec<Mark>),
    roles: Vec<(NodeId, (usize, Vec<RoleSpan>))>,
    /// From this event on.
    trends: (u64, Trends),
    /// The number of the first of the messages, and they.
    messages: (u64, Vec<MessageTrace>),
    /// The numbers of messages that got lost after they were told.
    lost: Vec<u64>,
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

/// The items of a list from the first that may have changed since `cursor`, if any has.
fn tail<T: Clone>(items: &[T], cursor: &mut Ends, is_open: impl Fn(&T) -> bool) -> (usize, Vec<T>) {
    let now = Ends::of(items, is_open);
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

/// Where an item lies in a list that has lost its first ones.
fn place(number: u64, gone: u64) -> usize {
    usize::try_from(number.saturating_sub(gone)).unwrap_or(usize::MAX)
}

impl History {
    /// Returns the changes that a copy of this simulation timeline lacks, given the `cursor` of what it was
    /// already sent, and advances the cursor.
    pub fn update(&self, cursor: &mut HistoryCursor) -> Update {
        let is_reset = cursor.revise(self);
        let lost = self.lost_since(cursor);
        let first_message = cursor.messages.max(self.messages_gone);
        let first_row = cursor.rows.max(self.rows_gone);
        let messages = self
            .messages
            .range(place(first_message, self.messages_gone)..);
        let rows = self.rows.range(place(first_row, self.rows_gone)..);
        let update = Update {
            is_reset,
            end: self.end,
            last_event: self.last_event,
            leaders: tail(&self.leaders, &mut cursor.leaders, |leader| {
                leader.to.is_none()
            }),
            faults: tail(&self.faults, &mut cursor.faults, |fault| fault.to.is_none()),
            marks: (cursor.marks, self.marks[cursor.marks..].to_vec()),
            roles: self.new_roles(&mut cursor.roles),
            trends: (cursor.trends, self.trends.since(cursor.trends)),
            messages: (first_message, messages.copied().collect()),
            lost,
            rows: (first_row, rows.cloned().collect()),
        };
        cursor.marks = self.marks.len();
        cursor.trends = self.last_event + 1;
        cursor.messages = self.messages_gone + self.messages.len() as u64;
        cursor.rows = self.rows_gone + self.rows.len() as u64;
        let new = (first_message..).zip(&update.messages.1);
        let in_flight = new.filter(|(_, message)| !message.lost && message.arrives >= self.end);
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
        let (first, trends) = update.trends;
        if first == 0 {
            self.trends = Trends::default();
        }
        self.trends.extend(trends);
        let (first, messages) = update.messages;
        if first > self.messages_gone + self.messages.len() as u64 {
            self.messages.clear();
            self.messages_gone = first;
        }
        self.messages.truncate(place(first, self.messages_gone));
        for message in messages {
            self.add_message(message);
        }
        for number in update.lost {
            if number >= self.messages_gone
                && let Some(message) = self.messages.get_mut(place(number, self.messages_gone))
            {
                message.lost = true;
            }
        }
        let (first, rows) = update.rows;
        if first > self.rows_gone + self.rows.len() as u64 {
            self.rows.clear();
            self.rows_gone = first;
        }
        self.rows.truncate(place(first, self.rows_gone));
        for row in rows {
            self.add_row(row);
        }
    }

    /// The last role of a node ends where the next one begins, so the spans are told from there on.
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

    /// Those messages that were in flight and are lost now. The others that have arrived are forgotten.
    fn lost_since(&self, cursor: &mut HistoryCursor) -> Vec<u64> {
        let mut lost = Vec::new();
        cursor.in_flight.retain(|&number| {
            let message = (number >= self.messages_gone)
                .then(|| self.messages.get(place(number, self.messages_gone)))
                .flatten();
            if message.is_some_and(|message| message.lost) {
                lost.push(number);
            }
            message.is_some_and(|message| !message.lost && message.arrives >= self.end)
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
        // What only the run itself needs comes last.
        let without = |text: &str| text.split("stood_in").next().map(str::to_owned);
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
                    // Each takes back what was known of the time after it, or adds to it.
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
        // Twice before the copy is told, and so to a place that is not known.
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
