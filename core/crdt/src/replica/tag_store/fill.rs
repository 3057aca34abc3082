//! Catching up from a peer's snapshot, without a pause and without showing a part of it.
//!
//! The pieces are logged, and merged into a copy of the store and of its index. The node goes on with the originals.
//! The copy then repeats what has happened to them meanwhile, and takes their place.

use alloc::collections::VecDeque;

use super::TagStore;
use super::changes::Changes;
use super::stream::Receiver;
use crate::codec::Reader;
use crate::keyspace::{self, Keyspace, TagIndex};
use crate::store::{Merger, Piece, Repacker};
use crate::{
    Alarm, ApplyError, Change, Delta, Dot, EncodingError, Event, Layout, LiveEvent, MergeReport,
    Micros, NodeId, ReplicaError, Store, TagStoreError,
};

/// The budget for repeating a change, apart from its contents.
const CHANGE: usize = 64;

#[derive(Debug)]
pub(super) struct Fill {
    pub(super) source: NodeId,
    pub(super) stream: Receiver,
    /// `None` before the first piece.
    copy: Option<Staging>,
    /// Whether the last commit has used up its budget.
    has_work: bool,
}

#[derive(Debug)]
struct Staging {
    store: Store,
    index: TagIndex,
    repacker: Repacker,
    changes: Changes,
    /// `None` after the last piece.
    merger: Option<Merger>,
    /// The changes of the original that the copy lacks.
    backlog: VecDeque<Change>,
    /// The cost of those that came since the last commit.
    arrived: usize,
    merged_events: u64,
    expected_events: u64,
}

impl Fill {
    pub(super) fn has_begun(&self) -> bool {
        self.copy.is_some()
    }

    pub(super) fn has_work(&self) -> bool {
        self.has_work
    }

    pub(super) fn progress(&self) -> (NodeId, u8) {
        let percent = self.copy.as_ref().map_or(0, |copy| {
            100 * copy.merged_events / copy.expected_events.max(1)
        });
        (self.source, percent.min(100) as u8)
    }

    /// Notes a change of the original store.
    pub(super) fn follow(&mut self, change: Change) {
        if let Some(copy) = &mut self.copy {
            copy.arrived += cost(&change);
            copy.backlog.push_back(change);
        }
    }
}

impl TagStore {
    /// Starts a transfer from one of the peers that have just offered one. The others will offer again.
    pub(super) fn accept_offer(&mut self) {
        let is_idle = self.fill.is_none() && !self.early.has_work() && !self.is_stalled();
        let mut offers = self
            .peers
            .iter()
            .filter(|(_, peer)| is_idle && peer.has_offered());
        if let Some((&source, _)) = offers.find(|(node, _)| self.needs_events_from(**node)) {
            self.transfers += 1;
            self.fill = Some(Fill {
                source,
                stream: Receiver::new(self.transfers),
                copy: None,
                has_work: false,
            });
        }
    }

    /// Returns whether a peer has events that will not come from their author. Only the author can tell whether its
    /// pushes are lost or slow, so accepting another offer for them could fetch a second copy.
    fn needs_events_from(&self, source: NodeId) -> bool {
        // One message may take this long on a slow link, so a shorter silence does not show that the author is gone.
        let patience = self.config.peer_timeout;
        let version = self.peers[&source].version();
        let mut missing = version
            .into_iter()
            .flat_map(|version| version.beyond(self.store().context()));
        missing.any(|(author, _)| {
            let peer = self
                .peers
                .get(&author.node)
                .filter(|_| author.node != source);
            !peer.is_some_and(|peer| {
                peer.session() == Some(author.incarnation) && peer.silence(self.uptime) < patience
            })
        })
    }

    pub(super) fn advance_fill(&mut self, now: Micros) {
        let Some(mut fill) = self.fill.take() else {
            return;
        };
        match self.merge_pieces(now, &mut fill) {
            Ok(()) => match fill
                .copy
                .take_if(|copy| copy.merger.is_none() && copy.backlog.is_empty())
            {
                Some(copy) => self.install(now, copy),
                None => self.fill = Some(fill),
            },
            Err(error) => {
                let reason = alloc::string::ToString::to_string(&error);
                self.raise(Alarm::InvalidTransfer {
                    node: fill.source,
                    reason,
                });
            }
        }
    }

    fn merge_pieces(&mut self, now: Micros, fill: &mut Fill) -> Result<(), TagStoreError> {
        let arrived = fill
            .copy
            .as_mut()
            .map_or(0, |copy| core::mem::take(&mut copy.arrived));
        let mut budget = self.config.budget(arrived);
        while budget > 0 {
            match &mut fill.copy {
                Some(copy) if copy.merger.is_none() => {
                    let Some(change) = copy.backlog.pop_front() else {
                        break;
                    };
                    budget = budget.saturating_sub(cost(&change));
                    copy.repeat(change)?;
                }
                Some(Staging {
                    merger: Some(merger),
                    store,
                    index,
                    changes,
                    ..
                }) if merger.has_removals() => {
                    let report =
                        merger.remove(store, &mut budget, &mut |path| changes.note_path(path));
                    index.note_merge(store, &report);
                }
                copy => {
                    let Some(bytes) = fill.stream.next_piece() else {
                        break;
                    };
                    budget = budget.saturating_sub(self.merge_piece(
                        now,
                        copy,
                        Piece::decode(&bytes)?,
                    )?);
                    // In the log, the last piece marks the moment at which the copy takes over.
                    if !Piece::is_end(&bytes) {
                        self.log.add_piece(&bytes);
                    }
                }
            }
        }
        if let Some(copy) = &mut fill.copy {
            copy.repacker.run(&mut copy.store, self.config.budget(0));
        }
        fill.has_work = budget == 0;
        Ok(())
    }

    /// Returns the cost.
    fn merge_piece(
        &mut self,
        now: Micros,
        copy: &mut Option<Staging>,
        piece: Piece,
    ) -> Result<usize, EncodingError> {
        let out_of_place = Reader::bad_value(0, "the next piece of a snapshot").into();
        let Some(Staging {
            merger: Some(merger),
            store,
            index,
            changes,
            merged_events,
            ..
        }) = copy
        else {
            let Piece::Begin {
                since,
                upto,
                floor,
                events,
            } = piece
            else {
                return Err(out_of_place);
            };
            self.replica.store.check_own_events(&upto)?;
            *copy = Some(self.stage(Merger::begin(self.store(), since, upto, &floor)?, events));
            return Ok(CHANGE);
        };
        match piece {
            Piece::Begin { .. } => return Err(out_of_place),
            Piece::Gaps(gaps) => merger.add_gaps(gaps)?,
            Piece::Events(events) => {
                Keyspace::check_delta(&events).map_err(ApplyError::from)?;
                let mut report = MergeReport::default();
                merger.add_events(store, &events, &mut report)?;
                index.note_merge(store, &report);
                changes.note_delta(&events);
                *merged_events += events.live.len() as u64;
                keyspace::observe(&mut self.replica.clock, &events.live);
                if let Some(alarm) = self.replica.clock_skew(now, &events.live) {
                    self.raise(alarm);
                }
                return Ok(events.cost());
            }
            Piece::End => {
                merger.finish(store)?;
                if let Some(copy) = copy {
                    copy.merger = None;
                }
            }
        }
        Ok(CHANGE)
    }

    fn stage(&mut self, merger: Merger, expected_events: u64) -> Staging {
        Staging {
            store: self.replica.store.snapshot(),
            index: self.index.clone(),
            repacker: self.repacker,
            changes: Changes::default(),
            merger: Some(merger),
            backlog: VecDeque::new(),
            arrived: 0,
            merged_events: 0,
            expected_events,
        }
    }

    fn install(&mut self, now: Micros, copy: Staging) {
        self.log.add_piece(&Piece::End.encode());
        self.index = copy.index;
        self.repacker = copy.repacker;
        self.changes.append(copy.changes);
        self.has_written_last = false;
        self.early.wake();
        self.act(now, |replica| {
            // Otherwise the last local writes would wait on every peer for all events of the snapshot.
            replica.push();
            replica.store = copy.store;
            // The replica reports the new version once this is durable, and with it the last piece.
            replica.persist(Change::Floor(replica.store.floor().clone()));
        });
        self.peers
            .values_mut()
            .for_each(super::Peer::request_heartbeat);
    }
}

impl Staging {
    fn repeat(&mut self, change: Change) -> Result<(), ReplicaError> {
        let store = &mut self.store;
        let report = match change {
            // As a delta, because the snapshot may have added siblings, or removed what the event removes.
            Change::Event(event) => store.replaying(|store| store.apply(&delta_of(event)))?,
            Change::Delta(delta) => {
                let report = store.replaying(|store| store.apply(&delta))?;
                // The original shows these events. If the snapshot has removed one, it vanishes when the copy takes
                // over, and no piece has named its key.
                for event in delta.live.iter().filter(|it| store.get(it.dot).is_none()) {
                    self.changes.note_path(event.path.as_ref());
                }
                report
            }
            Change::Full(mut state) => {
                self.changes.note_everything();
                let omissions = state.take_omissions();
                store.apply_state(&state, omissions.as_ref())?
            }
            change => return crate::Replica::redo(store, &change),
        };
        self.index.note_merge(store, &report);
        Ok(())
    }
}

fn cost(change: &Change) -> usize {
    match change {
        Change::Event(event) => {
            let payload = event.payload.as_deref().unwrap_or_default();
            CHANGE * (1 + event.kills.len()) + event.path.as_bytes().len() + payload.len()
        }
        Change::Delta(delta) => CHANGE + delta.cost(),
        _ => CHANGE,
    }
}

fn delta_of(event: Event) -> Delta {
    let Dot { replica, counter } = event.dot;
    let mut delta = Delta {
        records: event.record().into_iter().collect(),
        ..Delta::default()
    };
    delta.since.raise_all(&event.kills);
    delta.since.raise(replica, counter - 1);
    delta.upto.clone_from(&delta.since);
    delta.upto.raise(replica, counter);
    delta.live.extend(event.payload.map(|payload| LiveEvent {
        dot: event.dot,
        at: event.at,
        path: event.path,
        payload,
    }));
    delta
}
