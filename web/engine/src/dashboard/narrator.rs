//! Chooses the event that the dashboard's headline describes, and keeps it long enough to be read.

use std::collections::VecDeque;

use quorate_base::Micros;

use super::events::{self, Event};
use super::facts::{Conflict, Facts};
use super::protocol::Sentence;
use super::sentences;

/// The least time for which a sentence stays, unless the visitor acts or it stops being true.
const READING_TIME: Micros = Micros::from_secs(2);
/// How many conflicts are remembered.
const KEPT_CONFLICTS: usize = 16;

#[derive(Clone, Debug)]
pub(super) struct Narrator {
    /// The event that the sentence names. Without one, it describes the cluster.
    shown: Option<Event>,
    /// The time until which the sentence stays.
    held_until: Micros,
    /// The newest event that has not been shown yet.
    waiting: Option<Event>,
    /// The conflicts that were already reported, newest first. Every replica resolves the same conflict at its own
    /// time, and it should be reported only once.
    conflicts: VecDeque<Conflict>,
}

impl Narrator {
    pub(super) fn new(now: Micros) -> Self {
        Self {
            shown: None,
            held_until: now + READING_TIME,
            waiting: None,
            conflicts: VecDeque::new(),
        }
    }

    /// Lets the next event replace the sentence at once.
    pub(super) fn interrupt(&mut self) {
        (self.shown, self.waiting, self.held_until) = (None, None, Micros::ZERO);
    }

    /// Queues the events between two readings, and replaces the sentence once its time is up or it is no longer true.
    pub(super) fn follow(&mut self, before: &Facts, facts: &Facts) {
        for event in events::between(before, facts) {
            // The tombstone of a losing removal is pruned right after the conflict. That event must not replace the
            // conflict. Nor must it replace an order: a node that returns can cause both at once.
            let would_hide_more = matches!(
                (&event, &self.waiting),
                (
                    Event::Pruned(_),
                    Some(Event::AddWon(_) | Event::Ordered { .. })
                )
            );
            if self.is_new(&event) && !would_hide_more {
                self.waiting = Some(event);
            }
        }
        let is_outdated = |event: &mut Event| sentences::of(event, facts).is_none();
        self.waiting.take_if(is_outdated);
        if self.shown.take_if(is_outdated).is_some() {
            self.held_until = Micros::ZERO;
        }
        if facts.now < self.held_until {
            return;
        }
        let ongoing = (!facts.has_quorum()).then_some(Event::QuorumLost);
        let next = self.waiting.take().or(ongoing);
        if next.is_some() && next != self.shown {
            (self.shown, self.held_until) = (next, facts.now + READING_TIME);
        }
    }

    /// Returns the sentence to show. It is rebuilt from the current facts, so that its second line stays true.
    pub(super) fn sentence(&self, facts: &Facts) -> Sentence {
        let sentence = self
            .shown
            .as_ref()
            .and_then(|event| sentences::of(event, facts));
        sentence.unwrap_or_else(|| sentences::overview(facts))
    }

    /// Whether an event is neither shown now nor a conflict that was already reported. Records a new conflict.
    fn is_new(&mut self, event: &Event) -> bool {
        if let Event::AddWon(conflict) = event {
            if self.conflicts.contains(conflict) {
                return false;
            }
            self.conflicts.truncate(KEPT_CONFLICTS - 1);
            self.conflicts.push_front(*conflict);
        }
        // The tour's load rises over three seconds, which is one event to a reader.
        self.shown.as_ref() != Some(event)
    }
}
