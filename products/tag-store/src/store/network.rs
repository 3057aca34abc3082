//! The boundary to the network: refusing what is not from this cluster, and passing the rest to its handler.

use alloc::string::String;
use alloc::vec::Vec;
use core::mem;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Delta, Epoch, ReplicaId};
use quorate_replica::internal::replica::{Pending, check_maker};
use quorate_replica::{Alarm, Signal, SyncMessage};

use super::connection::Own;
use super::envelope::{Part, Report, Unpacked, connection_id};
use super::fill::Cancellation;
use super::{Peer, TagStore, TagStoreError};

/// The size of [`Early`], in messages of the largest size.
const EARLY_MESSAGES: usize = 16;

/// Deltas that wait for earlier events. Pushes go on during a transfer, so that the node is current when it ends.
#[derive(Debug, Default)]
pub(super) struct Early {
    deltas: Pending,
    /// The cost of those that came since the last commit.
    arrived: usize,
    /// Whether the store has gained events since they were last checked.
    is_awake: bool,
}

impl Early {
    pub(super) fn wake(&mut self) {
        self.is_awake = true;
    }

    pub(super) fn has_work(&self) -> bool {
        self.is_awake
    }
}

impl TagStore {
    /// Handles a message that another node's commit returned. You must have authenticated `from`.
    ///
    /// # Errors
    ///
    /// Fails if the message is invalid, is not from a member of this cluster, or shows that the two nodes have
    /// diverged. You can keep using the store.
    pub fn receive(
        &mut self,
        now: Micros,
        from: NodeId,
        bytes: &[u8],
    ) -> Result<(), TagStoreError> {
        let envelope = Unpacked::decode(bytes)?;
        if envelope.cluster != self.config.name.as_bytes() {
            let name = String::from_utf8_lossy(envelope.cluster)
                .chars()
                .take(64)
                .collect();
            return Err(TagStoreError::ForeignPeer { node: from, name });
        }
        if from == self.node() {
            self.raise(Alarm::duplicate_node(from));
            return Ok(());
        }
        let (own_session, uptime) = (self.session(), self.uptime);
        self.peer(from)?;
        let mut result = Ok(());
        for part in envelope.parts {
            let peer = self.peer(from)?;
            if let Part::Heartbeat(beat) = part {
                if peer.receive_heartbeat(&beat, own_session, uptime) {
                    self.fill.cancel_from(from, Cancellation::Reconnected);
                    // Before this process, the node may have filled a peer that had reported no data, and lost its
                    // disk. The two reports together would pass for an empty cluster.
                    self.peers.values_mut().for_each(Peer::outdate_goal);
                }
            } else if peer
                .session()
                .is_some_and(|session| connection_id(session, own_session) == envelope.connection)
            {
                peer.hear(uptime);
                result = result.and(self.receive_part(now, from, part));
            }
        }
        result
    }

    fn receive_part(
        &mut self,
        now: Micros,
        from: NodeId,
        part: Part<'_>,
    ) -> Result<(), TagStoreError> {
        let Some(connection) = self.peer(from)?.connection_mut() else {
            return Ok(());
        };
        let signal = |signal| SyncMessage::Signal {
            epoch: Epoch(0),
            signal,
        };
        match part {
            Part::Heartbeat(_) => {}
            Part::Report(report) => self.receive_report(now, from, &report)?,
            Part::Delta(delta) => self.receive_delta(now, from, delta)?,
            Part::Digest(digest) => self.handle(now, from, SyncMessage::Digest(digest))?,
            Part::Ping { round } => self.handle(now, from, signal(Signal::Ping { round }))?,
            Part::Pong { round } => self.handle(now, from, signal(Signal::Pong { round }))?,
            Part::Offer => connection.receive_offer(),
            Part::Want(want) => connection.receive_want(want),
            Part::Fragment(fragment) => self.fill.receive_fragment(from, fragment),
            Part::Ended { fetched, served } => {
                connection.receive_end(fetched);
                self.fill.receive_end(from, served);
            }
        }
        Ok(())
    }

    fn receive_report(
        &mut self,
        now: Micros,
        from: NodeId,
        report: &Report,
    ) -> Result<(), TagStoreError> {
        // The replica drops a link that is silent for very long.
        let has_link = self.replica.has_link(from);
        let (has_caught_up, announcement) = (self.has_caught_up, self.announcement);
        let peer = self.peer(from)?;
        let received = peer
            .connection_mut()
            .map(|it| (it.is_linked(), it.receive_report(report)));
        let Some((was_linked, Some(durable))) = received else {
            return Ok(());
        };
        if !has_caught_up {
            peer.set_goal(&durable, report.is_ready, announcement);
        }
        if !(was_linked && has_link) {
            // The queued messages rely on what another process has acknowledged.
            peer.clear_queue();
            self.replica.restart_link(from);
        }
        self.handle(
            now,
            from,
            SyncMessage::Ack {
                epoch: Epoch(0),
                durable,
            },
        )
    }

    fn receive_delta(
        &mut self,
        now: Micros,
        from: NodeId,
        delta: Delta,
    ) -> Result<(), TagStoreError> {
        check_maker(ReplicaId::first(from), delta.sender)?;
        if self.is_stalled() {
            return Ok(());
        }
        let context = self.replica.store().context();
        if context.covers(&delta.since) {
            return self.merge(now, delta);
        }
        let (cost, limit) = (
            delta.cost(),
            self.config.max_message_bytes.saturating_mul(EARLY_MESSAGES),
        );
        self.early.arrived += cost;
        self.early.deltas.keep(delta, cost, context, limit);
        Ok(())
    }

    pub(super) fn merge_early(&mut self, now: Micros) {
        let mut budget = self.config.budget(mem::take(&mut self.early.arrived));
        while budget > 0 && self.early.is_awake {
            let Some(delta) = self
                .early
                .deltas
                .take_attachable(self.replica.store().context())
            else {
                self.early.is_awake = false;
                return;
            };
            budget = budget.saturating_sub(delta.cost());
            // Its sender will send the events again, and `receive` will then report the error.
            let _ = self.merge(now, delta);
        }
    }

    fn merge(&mut self, now: Micros, delta: Delta) -> Result<(), TagStoreError> {
        // A client may be waiting for this copy.
        let from = delta.sender.node;
        if let Some(connection) = self.peer(from)?.connection_mut() {
            connection.request_report();
        }
        self.handle(now, from, SyncMessage::Delta(delta))
    }

    fn handle(
        &mut self,
        now: Micros,
        from: NodeId,
        message: SyncMessage,
    ) -> Result<(), TagStoreError> {
        self.step(now, |replica, _| {
            replica.receive(now, ReplicaId::first(from), message)
        })
    }

    pub(super) fn begin_round(&mut self) {
        let (now, timeout) = (self.uptime, self.config.peer_timeout);
        let mut alarms = Vec::new();
        for (&node, peer) in &mut self.peers {
            peer.request_heartbeat();
            if peer.check_duplicate(now, timeout) {
                alarms.push(Alarm::duplicate_node(node));
            }
            if let Some(silence) = peer.check_silence(now, timeout) {
                alarms.push(Alarm::silent_peer(node, silence));
                self.fill.cancel_from(node, Cancellation::Silent);
            }
        }
        for alarm in alarms {
            self.raise(alarm);
        }
    }

    pub(super) fn flush(&mut self) -> Vec<(NodeId, Vec<u8>)> {
        let mut own = Own {
            config: &self.config,
            session: self.session(),
            replica: &mut self.replica,
            settled: &self.settled[0],
            is_ready: self.log.is_filled_durably(),
            transfers: &mut self.transfers,
            fetching: None,
        };
        let mut messages = Vec::new();
        for (&node, peer) in &mut self.peers {
            own.fetching = self.fill.stream_from(node);
            messages.extend(peer.flush(&mut own).into_iter().map(|bytes| (node, bytes)));
        }
        messages
    }

    fn peer(&mut self, node: NodeId) -> Result<&mut Peer, TagStoreError> {
        self.peers
            .get_mut(&node)
            .ok_or(TagStoreError::NotMember { node })
    }

    fn session(&self) -> u64 {
        self.store().author().incarnation
    }
}
