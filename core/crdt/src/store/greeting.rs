//! Greetings, answers to them, and the search for two events of one name. What is found when is in
//! [`greeting`](crate::greeting).

use alloc::vec::Vec;

use super::Store;
use super::live::hashes;
use crate::Micros;
use crate::greeting::{Answer, AnswerError, Greeting, News};
use crate::{Delta, Dot, Kills, VersionVector};

impl Store {
    /// Creates a sync request, which describes this replica's version to a peer. O(replicas).
    pub fn greeting(&self) -> Greeting {
        Greeting {
            epoch: self.epoch(),
            context: self.context.clone(),
            content: self.content_hash(),
        }
    }

    /// Answers a sync request with the events that the requester lacks, or returns `None` if it lacks none.
    ///
    /// A requester with the same version vector but different content gets the full state, so that it detects the
    /// conflict.
    pub fn answer(&self, greeting: &Greeting) -> Option<Answer> {
        if !self.has_news_for(greeting) {
            return None;
        }
        let since = self.basis(greeting);
        let delta = since.and_then(|since| self.delta_since(since));
        let follows = delta.iter().flat_map(Delta::joints);
        Some(Answer {
            follows: follows.map(|dot| self.made_at(dot)).collect(),
            news: delta.map_or_else(|| News::Full(self.full_state()), News::Delta),
            content: self.content_hash(),
        })
    }

    pub(crate) fn content_hash(&self) -> u64 {
        self.live
            .timed_hash()
            .wrapping_add(self.texts.totals().hash)
    }

    /// Whether there is anything to tell the replica that greets.
    pub(crate) fn has_news_for(&self, greeting: &Greeting) -> bool {
        match self.basis(greeting) {
            Some(since) => !since.covers(&self.context),
            None => !self.is_told_by(greeting),
        }
    }

    /// What the news for a replica may build on; `None` if it is to be told everything.
    pub(crate) fn basis<'a>(&self, greeting: &'a Greeting) -> Option<&'a VersionVector> {
        let is_usable = greeting.epoch == self.epoch() && greeting.context != self.context;
        is_usable.then_some(&greeting.context)
    }

    /// Whether the greeting is that of a replica with the same state.
    pub(crate) fn is_told_by(&self, greeting: &Greeting) -> bool {
        greeting.epoch == self.epoch()
            && greeting.content == self.content_hash()
            && greeting.context == self.context
    }

    /// Refuses an answer by which some event of the sender has the name of another one here.
    ///
    /// What the answer cannot be joined for, in another way, is left to the join. O(news · log n).
    ///
    /// `foreseen_text` is [`expected_hash`](Self::expected_hash) for texts.
    pub(crate) fn check_names(
        &self,
        answer: &Answer,
        expected_text_hash: fn(&Self, &Delta) -> Option<u64>,
    ) -> Result<(), AnswerError> {
        let news = &answer.news;
        let made = self.context.get(self.replica);
        if news.epoch() != self.epoch() || news.context().get(self.replica) > made {
            return Ok(());
        }
        let (News::Delta(Delta { live, .. }) | News::Full(crate::FullState { live, .. })) = news;
        let mut held = self.held();
        for event in live {
            // Nothing here has the name of an event that was not seen.
            if held.contains(event.dot)
                && self.get(event.dot).is_some_and(|ours| ours != event.into())
            {
                return Err(clash(event.dot));
            }
        }
        let expected = match news {
            News::Delta(delta) if self.context.covers(&delta.since) => {
                for (dot, their_time) in delta.joints().zip(&answer.follows) {
                    let our_time = self.made_at(dot);
                    if our_time.is_some() && their_time.is_some() && our_time != *their_time {
                        return Err(clash(dot));
                    }
                }
                self.expected_hash(delta)?.and_then(|content| {
                    Some(content.wrapping_add(expected_text_hash(self, delta)?))
                })
            }
            News::Full(full) if full.context == self.context => Some(self.content_hash()),
            _ => None,
        };
        if expected.is_some_and(|content| content != answer.content) {
            return Err(AnswerError::Clash { dot: None });
        }
        Ok(())
    }

    /// When an event was made; `None` if nothing is left of it.
    pub(crate) fn made_at(&self, dot: Dot) -> Option<Micros> {
        let live = self.get(dot).map(|live| live.at);
        live.or_else(|| self.journal.get(dot).map(|record| record.at))
    }

    /// The hash of what must be live at the sender of a delta if all that both have seen is the same.
    ///
    /// `None` if it cannot be told, because something that is live there was removed here.
    fn expected_hash(&self, delta: &Delta) -> Result<Option<u64>, AnswerError> {
        let mut content = self.live.timed_hash();
        let (mut held, mut removed) = (self.held(), Vec::new());
        for record in &delta.records {
            for &dot in record.kills.iter().filter(|&&dot| held.contains(dot)) {
                let Some(live) = self.get(dot) else {
                    continue;
                };
                // An event kills nothing beside its path.
                if !live.path.is_under(record.path.as_ref()) {
                    return Err(clash(dot));
                }
                removed.push(dot);
            }
        }
        if self.may_have_removed_from(&delta.upto) {
            return Ok(None);
        }
        // Several events may have killed one.
        let removed: Kills = removed.into_iter().collect();
        for same in removed.chunk_by(Dot::eq) {
            content = content.wrapping_sub(self.get(same[0]).map_or(0, |live| hashes(live).1));
        }
        for live in self.live_beyond(&delta.upto) {
            content = content.wrapping_sub(hashes(live).1);
        }
        for event in &delta.live {
            if !self.context.contains(event.dot) && !event.is_text() {
                content = content.wrapping_add(hashes(event.into()).1);
            }
        }
        Ok(Some(content))
    }

    /// Whether an event that `theirs` does not contain may have killed one that it contains.
    fn may_have_removed_from(&self, theirs: &VersionVector) -> bool {
        let is_only_local = |dot: &Dot| self.context.contains(*dot) && !theirs.contains(*dot);
        let mut records = self.records_beyond(theirs);
        !theirs.covers(&self.floor)
            || records.any(|record| !record.kills.iter().all(&is_only_local))
    }
}

fn clash(dot: Dot) -> AnswerError {
    AnswerError::Clash { dot: Some(dot) }
}
