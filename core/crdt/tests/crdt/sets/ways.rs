//! Every way to bring the events of one store into another, with a sender that may be wrong about the receiver.

use quorate_crdt::internal::store::{Cutter, Merger, Piece};
use quorate_crdt::{
    Answer, ApplyError, Delta, EncodingError, MergeReport, ReplicaId, Store, Tombstone, Update,
    VersionVector,
};

use super::merge::{check_indices, through_message};
use crate::epochs::ledger::{Ledger, check_report};

/// The result of one way: the receiver afterwards, or its refusal.
type Outcome = Result<Store, ApplyError>;

/// A merge of `from` into `to`. The sender believes that the receiver has the version `since`.
pub(super) struct Merge<'a> {
    pub(super) ledger: &'a Ledger,
    pub(super) from: &'a Store,
    pub(super) to: &'a Store,
    pub(super) since: &'a VersionVector,
    /// The events in a batch, and a hundredth of the budget for a piece.
    pub(super) size: usize,
}

impl Merge<'_> {
    /// Merging a store does what its message would do, also if either is refused.
    pub(super) fn check_direct(&self) -> Outcome {
        let expected = self.by(|to| through_message(to, self.from));
        assert_eq!(self.by(|to| to.merge(self.from)), expected);
        self.check_response();
        expected
    }

    /// A sync response is nothing, the delta, or the state if the versions do not allow a delta.
    fn check_response(&self) {
        let Self { from, to, .. } = *self;
        let is_comparable = from.epoch() == to.epoch();
        let expected = match from.delta_since(to.context()) {
            _ if is_comparable && to.context().covers(from.context()) => None,
            Some(delta) if is_comparable => Some(Update::Delta(delta)),
            _ => Some(Update::Full(from.full_state())),
        };
        let answer = from.answer(&to.greeting());
        let bytes = from.answer_bytes(&to.greeting()).map(|it| it.bytes);
        assert_eq!(bytes, answer.as_ref().map(Answer::encode));
        assert_eq!(answer.map(|it| it.update), expected);
    }

    /// Checks the ways that rely on `since`. Each gives the same events, or refuses a receiver that lacks some of it.
    pub(super) fn check_all(&self) {
        let Self {
            from, to, since, ..
        } = *self;
        let Ok(full) = self.by(|to| to.apply_full(&from.full_state())) else {
            return;
        };
        let mut horizon = to.horizon().clone();
        horizon.join(from.horizon());
        assert_eq!(full.horizon(), &horizon);
        let expected = if to.context().covers(&since.meet(from.context())) {
            Ok(full)
        } else {
            Err(ApplyError::Gap {
                since: since.meet(from.context()),
                have: to.context().clone(),
            })
        };
        let partial = from.partial_state(since);
        assert_eq!(self.by(|to| to.apply_partial(&partial)), expected);

        let omitted = from.iter().find(|it| since.contains(it.dot));
        if let Some(live) = omitted.filter(|_| expected.is_ok()) {
            let (mut forged, dot) = (partial, live.dot);
            forged.listed.tombstones.push(Tombstone {
                dot,
                path: live.path.to_path(),
                removes: vec![dot].into(),
                at: live.at,
            });
            let refusal = Err(ApplyError::RemovedLive { dot });
            assert_eq!(self.by(|to| to.apply_partial(&forged)), refusal);
        }

        let mut outcomes = Vec::new();
        // Only tag stores use pieces, and they have no membership table.
        if !from.table().is_managed() {
            outcomes.extend([self.by_pieces(), self.by_all_pieces()]);
        }
        let update = Update::decode(&from.update_since(Some(since)).bytes).unwrap();
        if let Some(delta) = from.delta_since(since) {
            outcomes.extend([self.by(|to| to.apply(&delta)), self.by_batches()]);
            assert_eq!(update, Update::Delta(delta));
        } else {
            assert_eq!(update, Update::Full(from.full_state()));
        }
        for outcome in outcomes {
            let state = outcome.as_ref().map(Store::encode_state);
            assert_eq!(state, expected.as_ref().map(Store::encode_state));
            assert!(outcome.iter().all(|it| horizon.covers(it.horizon())));
        }
    }

    /// Checks the sparse update after `since`, which must be an earlier version of the sender.
    pub(super) fn check_sparse(&self) {
        let Self { from, since, .. } = *self;
        let (update, events) = from.sparse_update_since(since);
        assert_eq!(events, from.context().excess_over(since));
        let update = Update::decode(&update.bytes).unwrap();
        let Update::Delta(delta) = &update else {
            return assert!(!since.covers(from.horizon()));
        };
        assert!(since.covers(&delta.since));
        assert_eq!(delta.since.is_empty(), since.is_empty());
        match self.by(|to| to.apply(delta)) {
            Ok(merged) => {
                let is_merged = |id| merged.context().get(id) >= from.context().get(id);
                assert!(from.context().beyond(since).all(|(id, _)| is_merged(id)));
            }
            Err(_) => assert!(!self.to.context().covers(&delta.since)),
        }
    }

    fn by(&self, merge: impl FnOnce(&mut Store) -> Result<MergeReport, ApplyError>) -> Outcome {
        let mut to = self.to.clone();
        let report = merge(&mut to).inspect_err(|_| {
            assert_eq!(to.encode_state(), self.to.encode_state());
        })?;
        check_report(self.to, &to, &report);
        assert_eq!(report.is_empty(), report == MergeReport::default());
        Ok(self.checked(to))
    }

    fn checked(&self, store: Store) -> Store {
        self.ledger.check(&store);
        check_indices(&store);
        store
    }

    fn by_batches(&self) -> Outcome {
        let mut to = self.to.clone();
        let mut since = self.since.meet(self.from.context());
        loop {
            let batches = self.from.batches_since(&since, self.size, 3);
            // Further batches cover the three extra events, and no more.
            let is_enough = |batch: &Delta| {
                batch.upto == *self.from.context()
                    || batch.upto.excess_over(&since) >= self.size as u64 + 3
            };
            assert_eq!(batches.iter().position(is_enough), Some(batches.len() - 1));
            for batch in batches {
                to.apply(&batch)?;
                self.ledger.check_delta(self.from, &batch);
                since = batch.upto;
            }
            if since == *self.from.context() {
                return Ok(self.checked(to));
            }
        }
    }

    /// Returns the merger for the first piece, and the other pieces.
    fn cut(&self) -> Result<(Merger, Vec<Piece>), ApplyError> {
        let mut cutter = Cutter::since(self.from.clone().snapshot(), self.since);
        let pieces = std::iter::from_fn(|| cutter.next(&mut (1 + 100 * self.size)));
        let mut pieces = pieces.map(|piece| Piece::decode(&piece.encode()).unwrap());
        let Some(Piece::Begin {
            since,
            upto,
            horizon,
            events,
        }) = pieces.next()
        else {
            panic!("the first piece must begin the snapshot");
        };
        let new = self.from.context().excess_over(self.since);
        assert_eq!(events, new.min(self.from.live_len() as u64));
        let merger = Merger::begin(self.to, since, upto, &horizon)?;
        Ok((merger, pieces.collect()))
    }

    fn by_all_pieces(&self) -> Outcome {
        let (mut to, (merger, pieces)) = (self.to.clone(), self.cut()?);
        let merge = |merger: Merger, to: &mut Store, pieces: &[Piece]| {
            merger.merge_all(to, pieces.iter().cloned().map(Ok::<_, EncodingError>))
        };
        merge(merger, &mut to, &pieces).unwrap();
        // A faulty sender repeats a new event, or sends more than it has announced.
        for piece in &pieces {
            let is_new = |dot| !self.to.context().contains(dot);
            let (has_dots, has_new) = match piece {
                Piece::Gaps(gaps) => (!gaps.is_empty(), false),
                Piece::Events(it) => (!it.upto.is_empty(), it.live.iter().any(|it| is_new(it.dot))),
                Piece::Begin { .. } | Piece::End => continue,
            };
            let (nothing, twice) = (VersionVector::new(), [piece.clone(), piece.clone()]);
            let empty = Merger::begin(self.to, nothing.clone(), nothing.clone(), &nothing)?;
            assert_eq!(
                merge(empty, &mut self.to.clone(), &twice[..1]).is_err(),
                has_dots
            );
            assert!(!has_new || merge(self.cut()?.0, &mut self.to.clone(), &twice).is_err());
        }
        Ok(self.checked(to))
    }

    fn by_pieces(&self) -> Outcome {
        let (mut to, (mut merger, pieces)) = (self.to.clone(), self.cut()?);
        let mut removed = Vec::new();
        for piece in pieces {
            match piece {
                Piece::Gaps(gaps) => merger.add_gaps(gaps)?,
                Piece::Events(events) => {
                    merger.add_events(&mut to, &events, &mut MergeReport::default())?;
                }
                Piece::Begin { .. } | Piece::End => merger.finish(&mut to)?,
            }
            while merger.has_removals() {
                let report = merger.remove(&mut to, &mut 1, &mut |it| removed.push(it.to_path()));
                assert!(report.removed_dots.len() <= 1, "it exceeds its budget");
            }
        }
        let gone = self.to.iter().filter(|it| to.get(it.dot).is_none());
        removed.sort();
        assert!(gone.map(|it| it.path.to_path()).eq(removed));
        Ok(self.checked(to))
    }
}

/// A copy that may receive its own lost events, as one that is restored from a backup does.
pub(super) fn in_session(store: &Store) -> Store {
    let mut copy = store.clone();
    copy.begin_session(ReplicaId::random_session_number(0));
    copy
}
