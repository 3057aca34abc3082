//! Chooses the messages to draw. The run has about a hundred a second, and most of them say nothing new.

use quorate_crdt::{Dot, Path};
use quorate_raft::{Body, Verdict};
use quorate_replica::{Replica, SyncMessage};
use quorate_sim::Lab;
use quorate_sim::watch::{Cluster, InFlight, Payload};

use super::tombstones::has_seen;
use crate::protocol::dashboard::{Cargo, Element, Flight, Item};

/// A message is chosen when it leaves, so that none appears in mid-air.
#[derive(Clone, Debug, Default)]
pub(super) struct Traffic {
    /// The chosen messages, each with the edits that it brings to its receiver.
    drawn: Vec<(Flight, Vec<Dot>)>,
    /// The ID of the newest message that was considered.
    newest: Option<u64>,
}

impl Traffic {
    pub(super) fn follow(&mut self, lab: &Lab) {
        let cluster = Cluster(lab.world());
        let messages: Vec<_> = cluster.in_flight().collect();
        self.drawn
            .retain(|(flight, _)| messages.iter().any(|it| it.id == flight.id));
        for message in messages {
            if Some(message.id) <= self.newest {
                continue;
            }
            self.newest = Some(message.id);
            let chosen = match message.payload {
                Payload::Raft(raft) => self
                    .of_raft(&message, &raft.body)
                    .map(|it| (it, Vec::new())),
                Payload::Sync(sync) => cluster
                    .replicas()
                    .find(|(id, _)| *id == message.to)
                    .and_then(|(_, receiver)| self.of_set(&message, sync, receiver)),
                _ => None,
            };
            if let Some((cargo, edits)) = chosen {
                let InFlight {
                    id,
                    from,
                    to,
                    sent,
                    arrives,
                    ..
                } = message;
                self.drawn.push((
                    Flight {
                        id,
                        from,
                        to,
                        sent,
                        arrives,
                        cargo,
                    },
                    edits,
                ));
            }
        }
    }

    pub(super) fn flights(&self) -> Vec<Flight> {
        self.drawn.iter().map(|(it, _)| it.clone()).collect()
    }

    fn of_raft(&self, message: &InFlight<'_>, body: &Body) -> Option<Cargo> {
        match body {
            Body::PreVote { .. } => Some(Cargo::PreVote),
            Body::Vote { .. } => Some(Cargo::Vote),
            Body::PreVoteReply { verdict, .. } | Body::VoteReply { verdict } => {
                Some(Cargo::Answer(*verdict == Verdict::Granted))
            }
            Body::Heartbeat { .. } | Body::Append { .. } => {
                let is_link_taken = self.drawn.iter().any(|(it, _)| {
                    (it.from, it.to) == (message.from, message.to) && it.cargo == Cargo::Replication
                });
                (!is_link_taken).then_some(Cargo::Replication)
            }
            _ => None,
        }
    }

    /// An update is drawn if it is the first to bring some edit to its receiver.
    fn of_set(
        &self,
        message: &InFlight<'_>,
        sync: &SyncMessage,
        receiver: &Replica,
    ) -> Option<(Cargo, Vec<Dot>)> {
        // A replica ignores the updates of another epoch, which its peers then send again and again.
        let epoch = receiver.store().epoch();
        let (adds, removals) = match sync {
            SyncMessage::Delta(delta) if delta.epoch == epoch => (&*delta.live, &*delta.tombstones),
            SyncMessage::Full(full) if full.epoch == epoch => (&*full.live, &*full.tombstones),
            SyncMessage::Partial(it) if it.epoch() == epoch => (it.live(), it.tombstones()),
            SyncMessage::Admission { full, .. } => (&*full.live, &*full.tombstones),
            _ => return None,
        };
        let adds = adds.iter().map(|it| (it.dot, &it.path, false));
        let edits: Vec<_> = adds
            .chain(removals.iter().map(|it| (it.dot, &it.path, true)))
            .collect();
        let is_coming = |dot| {
            let mut drawn = self.drawn.iter();
            drawn.any(|(it, edits)| it.to == message.to && edits.contains(&dot))
        };
        let dots = edits.iter().map(|(dot, ..)| *dot);
        let new: Vec<_> = dots
            .filter(|dot| !has_seen(receiver, *dot) && !is_coming(*dot))
            .collect();
        // The adds come first, so an element that was added again covers its tombstone, as it does in a node.
        let item = |element: Element| {
            let is_named =
                |path: &Path| path.last().and_then(|it| Element::named(&it)) == Some(element);
            let &(.., is_tombstone) = edits.iter().find(|(_, path, _)| is_named(path))?;
            Some(Item {
                element,
                is_tombstone,
            })
        };
        let items = Element::ALL.into_iter().filter_map(item).collect();
        (!new.is_empty()).then_some((Cargo::Update(items), new))
    }
}
