//! Catching up from a peer's snapshot, without a pause and without showing a part of it.
//!
//! The pieces are logged, and merged into a copy of the store and of its index. The node goes on with the originals.
//! The copy then repeats what has happened to them meanwhile, and takes their place.

use alloc::boxed::Box;
use alloc::string::ToString;
use core::mem;

use quorate_base::codec::Reader;
use quorate_base::{Micros, NodeId};
use quorate_crdt::EncodingError;
use quorate_crdt::internal::store::{Merger, Piece};
use quorate_replica::{Alarm, Change};

use super::envelope::Fragment;
use super::staging::{OVERHEAD, Staging};
use super::stream::Receiver;
use super::{Peer, TagStore};
use crate::TagStoreError;

/// The transfer to this node. There is at most one at a time.
#[derive(Debug, Default)]
pub(super) struct Fill {
    /// Only [`transition`](Self::transition) replaces it.
    stage: Stage,
    /// Whether the last commit has used up its budget.
    has_work: bool,
    /// The last cancellation since a transfer has succeeded.
    cancelled: Option<(NodeId, Cancellation)>,
}

/// ```text
///       Accept              Begin            End              Install
/// Idle ───────▶ Requested ───────▶ Merging ─────▶ Replaying ─────────▶ Idle
///                   └─────────────────┴───────────────┴───── Cancel ──▶ Idle
/// ```
#[derive(Debug, Default)]
enum Stage {
    #[default]
    Idle,
    /// The first piece has not arrived.
    Requested(Source),
    /// Pieces go into the log and the copy. The copy is inconsistent, so the changes of the original wait.
    Merging(Source, Box<Staging>, Merger),
    /// The copy has the whole snapshot, and repeats those changes.
    Replaying(Source, Box<Staging>),
}

enum Transition {
    Accept(Source),
    Begin(Box<Staging>, Merger),
    End,
    Install,
    Cancel(Cancellation),
}

#[derive(Debug)]
struct Source {
    node: NodeId,
    stream: Receiver,
}

/// Why a transfer was cancelled. [`text`](Self::text) explains each reason.
#[derive(Clone, Copy, Debug)]
pub(super) enum Cancellation {
    Removed,
    Silent,
    Reconnected,
    Abandoned,
    OtherSnapshot,
    Invalid,
    LogReplaced,
    LogFailed,
}

impl Cancellation {
    fn text(self) -> &'static str {
        match self {
            Self::Removed => "the sender is no longer a member",
            Self::Silent => "the sender has stopped answering",
            Self::Reconnected => "the sender has restarted or reconnected",
            Self::Abandoned => "the sender has dropped its snapshot",
            Self::OtherSnapshot => "the sender has begun another snapshot",
            Self::Invalid => "the snapshot is invalid",
            Self::LogReplaced => "the log had to be replaced",
            Self::LogFailed => "the log could not be written",
        }
    }
}

impl Fill {
    /// The table of all transitions. `Install` returns the copy.
    #[track_caller]
    fn transition(&mut self, transition: Transition) -> Option<Box<Staging>> {
        use Stage::{Idle, Merging, Replaying, Requested};
        use Transition::{Accept, Begin, Cancel, End, Install};

        let mut finished = None;
        self.stage = match (mem::take(&mut self.stage), transition) {
            (Idle, Accept(source)) => Requested(source),
            (Requested(source), Begin(copy, merger)) => Merging(source, copy, merger),
            (Merging(source, copy, merger), End) => {
                assert!(!merger.has_removals(), "removed events would stay live");
                Replaying(source, copy)
            }
            (Replaying(_, copy), Install) => {
                assert!(copy.is_current(), "changes of the original would be lost");
                finished = Some(copy);
                self.cancelled = None;
                Idle
            }
            (Requested(source) | Merging(source, ..) | Replaying(source, _), Cancel(reason)) => {
                self.cancelled = Some((source.node, reason));
                Idle
            }
            (Idle, Cancel(_)) => Idle,
            _ => unreachable!("this stage of a transfer has no such transition"),
        };
        self.has_work &= !self.is_idle();
        finished
    }

    /// Drops any transfer. That is always safe: without the last piece, those in the log have no effect.
    pub(super) fn cancel(&mut self, reason: Cancellation) {
        self.transition(Transition::Cancel(reason));
    }

    pub(super) fn cancel_from(&mut self, node: NodeId, reason: Cancellation) {
        if self.sender() == Some(node) {
            self.cancel(reason);
        }
    }

    pub(super) fn receive_fragment(&mut self, from: NodeId, fragment: Fragment<'_>) {
        if let Some(source) = self.source_mut()
            && source.node == from
            && !source.stream.receive(fragment)
        {
            self.cancel(Cancellation::OtherSnapshot);
        }
    }

    /// Handles a peer's notice that it no longer serves the transfers up to this number.
    pub(super) fn receive_end(&mut self, from: NodeId, served: u64) {
        if self
            .stream_from(from)
            .is_some_and(|stream| stream.transfer() <= served)
        {
            self.cancel(Cancellation::Abandoned);
        }
    }

    /// Notes a change of the original store.
    pub(super) fn follow(&mut self, change: Change) {
        if let Some(copy) = self.copy_mut() {
            copy.follow(change);
        }
    }

    pub(super) fn is_idle(&self) -> bool {
        matches!(self.stage, Stage::Idle)
    }

    pub(super) fn has_work(&self) -> bool {
        self.has_work
    }

    pub(super) fn sender(&self) -> Option<NodeId> {
        self.source().map(|source| source.node)
    }

    pub(super) fn stream_from(&self, node: NodeId) -> Option<&Receiver> {
        self.source()
            .filter(|source| source.node == node)
            .map(|source| &source.stream)
    }

    pub(super) fn progress(&self) -> Option<(NodeId, u8)> {
        match &self.stage {
            Stage::Idle => None,
            Stage::Requested(source) => Some((source.node, 0)),
            Stage::Merging(source, copy, _) | Stage::Replaying(source, copy) => {
                Some((source.node, copy.percent()))
            }
        }
    }

    pub(super) fn last_cancelled(&self) -> Option<(NodeId, &'static str)> {
        self.cancelled.map(|(node, reason)| (node, reason.text()))
    }

    fn source(&self) -> Option<&Source> {
        match &self.stage {
            Stage::Idle => None,
            Stage::Requested(it) | Stage::Merging(it, ..) | Stage::Replaying(it, _) => Some(it),
        }
    }

    fn source_mut(&mut self) -> Option<&mut Source> {
        match &mut self.stage {
            Stage::Idle => None,
            Stage::Requested(it) | Stage::Merging(it, ..) | Stage::Replaying(it, _) => Some(it),
        }
    }

    fn copy_mut(&mut self) -> Option<&mut Staging> {
        match &mut self.stage {
            Stage::Idle | Stage::Requested(_) => None,
            Stage::Merging(_, copy, _) | Stage::Replaying(_, copy) => Some(copy),
        }
    }
}

impl TagStore {
    /// Starts a transfer from one of the peers that have just offered one. The others will offer again.
    pub(super) fn accept_offer(&mut self) {
        // The early deltas may have the offered events, and a stalled node could not log them.
        if !self.fill.is_idle() || self.early.has_work() || self.is_stalled() {
            return;
        }
        let mut offers = self.peers.iter().filter(|(_, peer)| peer.has_offered());
        if let Some((&node, _)) = offers.find(|(node, _)| self.needs_events_from(**node)) {
            self.transfers += 1;
            let stream = Receiver::new(self.transfers);
            self.fill
                .transition(Transition::Accept(Source { node, stream }));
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

    /// Does one commit's share of the transfer.
    pub(super) fn advance_fill(&mut self, now: Micros) {
        let Some(node) = self.fill.sender() else {
            return;
        };
        if let Err(error) = self.work_on_copy(now) {
            self.fill.cancel(Cancellation::Invalid);
            let reason = error.to_string();
            self.raise(Alarm::invalid_transfer(node, reason));
        } else if matches!(&self.fill.stage, Stage::Replaying(_, copy) if copy.is_current()) {
            self.install(now);
        }
    }

    fn work_on_copy(&mut self, now: Micros) -> Result<(), TagStoreError> {
        let arrived = self.fill.copy_mut().map_or(0, Staging::take_arrived);
        let mut budget = self.config.budget(arrived);
        while budget > 0 {
            match &mut self.fill.stage {
                Stage::Merging(_, copy, merger) if merger.has_removals() => {
                    copy.remove_events(merger, &mut budget);
                }
                Stage::Requested(source) | Stage::Merging(source, ..) => {
                    let Some(bytes) = source.stream.next_piece() else {
                        break;
                    };
                    let cost = self.merge_piece(now, Piece::decode(&bytes)?)?;
                    budget = budget.saturating_sub(cost);
                    // In the log, the last piece marks the moment at which the copy takes over.
                    if !Piece::is_end(&bytes) {
                        self.log.add_piece(&bytes);
                    }
                }
                Stage::Replaying(_, copy) if !copy.is_current() => copy.replay(&mut budget)?,
                Stage::Replaying(..) | Stage::Idle => break,
            }
        }
        if let Some(copy) = self.fill.copy_mut() {
            copy.repacker.run(&mut copy.store, self.config.budget(0));
        }
        self.fill.has_work = budget == 0;
        Ok(())
    }

    /// Returns the cost.
    fn merge_piece(&mut self, now: Micros, piece: Piece) -> Result<usize, EncodingError> {
        match (&mut self.fill.stage, piece) {
            (
                Stage::Requested(_),
                Piece::Begin {
                    since,
                    upto,
                    horizon,
                    events,
                },
            ) => {
                // Local writes during the transfer would reuse the dots of such events.
                self.replica.check_own_events(&upto)?;
                let merger = Merger::begin(self.store(), since, upto, &horizon)?;
                let store = self.replica.snapshot();
                let copy = Staging::new(store, self.index.clone(), self.repacker, events);
                self.fill.transition(Transition::Begin(copy.into(), merger));
            }
            (Stage::Merging(.., merger), Piece::Gaps(gaps)) => merger.add_gaps(gaps)?,
            (Stage::Merging(_, copy, merger), Piece::Events(events)) => {
                copy.add_events(merger, &events)?;
                if let Some(alarm) = self.replica.observe(now, &events.live) {
                    self.raise(alarm);
                }
                return Ok(events.cost());
            }
            (Stage::Merging(_, copy, merger), Piece::End) => {
                merger.finish(&mut copy.store)?;
                self.fill.transition(Transition::End);
            }
            _ => return Err(Reader::bad_value(0, "the next piece of a snapshot").into()),
        }
        Ok(OVERHEAD)
    }

    fn install(&mut self, now: Micros) {
        let copy = *self.fill.transition(Transition::Install).expect("a copy");
        self.log.add_piece(&Piece::End.encode());
        self.index = copy.index;
        self.repacker = copy.repacker;
        self.changes.append(copy.changes);
        self.early.wake();
        self.act(now, |replica| replica.install(copy.store));
        // The sender keeps its snapshot until it hears of the end, and a client may be waiting for this copy.
        self.peers.values_mut().for_each(Peer::request_heartbeat);
    }
}
