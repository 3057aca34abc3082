//! What all types over a store have in common.

use alloc::vec::Vec;

use super::{
    Answer, AnswerError, ApplyError, Delta, FullState, Greeting, Layout, LiveEvent, MergeReport,
    News, NewsBytes, PruneOptions, PruneReport, PruneTrigger, ReconcileError, ReplicaId, Store,
    VersionVector,
};
use crate::Micros;

/// A type whose state is a [`Store`]: how it is sent, joined, pruned and written down.
///
/// Its own methods say what may be done to it; none of them needs to know how events travel, and
/// nothing here needs to know what they mean. All that is asked of what comes in is whether it can
/// be of the type, which its [`Layout`] says: a counter's message that went to a set would otherwise
/// be joined as it is, by a set that never shows it and cannot be read again once it was saved.
///
/// # After a restart
///
/// Two events must never get one name. So a saved state is read under an id that was never used: every
/// type has `load(bytes, replica)` for that, and [`ReplicaId::fresh`] makes such an id. `decode(bytes)`
/// goes on under the old id. That is right only if nothing else goes on from that state, and if every
/// event was durable before a delta or a state that covers it was handed out;
/// [`Replica`](super::Replica) keeps that order for you.
///
/// # Exchange
///
/// [`greeting`](Self::greeting), [`answer`](Self::answer) and [`accept`](Self::accept) notice where two
/// programs used one id; [`context`](Self::context), [`delta_since`](Self::delta_since) and
/// [`apply`](Self::apply) do not: equal vectors say that equally many events were seen, not the same ones.
pub trait Replicated: Layout {
    /// The events underneath.
    fn store(&self) -> &Store;

    /// The events underneath. Making events through it is up to the type: what its [`Layout`] does
    /// not have is refused wherever it arrives.
    fn store_mut(&mut self) -> &mut Store;

    /// What to greet another replica with.
    fn greeting(&self) -> Greeting {
        self.store().greeting()
    }

    /// What the replica lacks that greets with this; `None` if there is nothing to tell it.
    fn answer(&mut self, greeting: &Greeting) -> Option<Answer> {
        if self.store().is_told_by(greeting) {
            self.confirmed();
        }
        self.store().answer(greeting)
    }

    /// The bytes of such an answer, which take half as long to make as the answer and then its bytes.
    fn answer_bytes(&mut self, greeting: &Greeting) -> Option<NewsBytes> {
        if self.store().is_told_by(greeting) {
            self.confirmed();
        }
        self.store().answer_bytes(greeting)
    }

    /// Joins the answer to a greeting of this replica, unless it shows that two different events have
    /// one name.
    fn accept(&mut self, answer: &Answer) -> Result<MergeReport, AnswerError> {
        self.store().check_names(answer)?;
        let report = self.join(&answer.news)?;
        if self.context() == answer.news.context() {
            self.confirmed();
        }
        Ok(report)
    }

    /// Goes on under another id after a [clash](AnswerError::Clash), or after others had
    /// [events of this replica](ApplyError::OwnEventsAhead) that were not made here.
    ///
    /// `theirs` is the whole state of the other side. Afterwards everything is there that either side
    /// showed, also what one of them had removed; the other side gets it with the next exchange. Of two
    /// replicas one does this: the one whose writes are refused, else in a star the one at the edge.
    fn reconcile(
        &mut self,
        _now: Micros,
        replica: ReplicaId,
        theirs: &FullState,
    ) -> Result<(), ReconcileError> {
        Self::check_full(theirs).map_err(ApplyError::from)?;
        self.store_mut().reconcile(replica, theirs, None)?;
        self.observe(&theirs.live);
        Ok(())
    }

    /// Takes note that another replica has seen the same and shows the same. Only a type that may have to
    /// tell its own events from others' of the same name has anything to note.
    fn confirmed(&mut self) {}

    /// What was seen: the version vector to ask others with. It cannot show that a name was given twice;
    /// [`greeting`](Self::greeting) can.
    fn context(&self) -> &VersionVector {
        self.store().context()
    }

    /// What a replica that has seen `since` lacks; `None` if it needs the
    /// [full state](Self::full_state). Nothing in it tells whether `since` counts the same events as the
    /// vector here; [`answer`](Self::answer) does.
    fn delta_since(&self, since: &VersionVector) -> Option<Delta> {
        self.store().delta_since(since)
    }

    /// Joins a delta, unless something in it is [foreign](ApplyError::Foreign) to the type.
    fn apply(&mut self, delta: &Delta) -> Result<MergeReport, ApplyError> {
        Self::check_delta(delta)?;
        let report = self.store_mut().apply(delta)?;
        self.observe(&delta.live);
        Ok(report)
    }

    /// The whole state, to send.
    fn full_state(&self) -> FullState {
        self.store().full_state()
    }

    /// Joins a full state, unless something in it is [foreign](ApplyError::Foreign) to the type.
    fn apply_full(&mut self, full: &FullState) -> Result<MergeReport, ApplyError> {
        Self::check_full(full)?;
        let report = self.store_mut().apply_full(full)?;
        self.observe(&full.live);
        Ok(report)
    }

    /// Takes note of the live events of a message that was joined. Only a type that keeps a clock
    /// has anything to note.
    fn observe(&mut self, _live: &[LiveEvent]) {}

    /// Joins a delta or a full state.
    fn join(&mut self, news: &News) -> Result<MergeReport, ApplyError> {
        match news {
            News::Delta(delta) => self.apply(delta),
            News::Full(full) => self.apply_full(full),
        }
    }

    /// Joins another replica in the same process, by a delta where its journal allows it.
    fn merge(&mut self, other: &Self) -> Result<MergeReport, ApplyError> {
        match other.delta_since(self.context()) {
            Some(delta) => self.apply(&delta),
            None => self.apply_full(&other.full_state()),
        }
    }

    /// Forgets removals and superseded events. The value does not change, here or anywhere.
    fn prune(&mut self, now: Micros, options: &PruneOptions) -> PruneReport {
        self.store_mut().prune(now, options, PruneTrigger::Explicit)
    }

    /// The state as bytes, for a disk.
    fn encode(&self) -> Vec<u8> {
        self.store().encode()
    }

    /// The same in fewer bytes: see [`Store::encode_compact`].
    fn encode_compact(&self) -> Vec<u8> {
        self.store().encode_compact()
    }
}
