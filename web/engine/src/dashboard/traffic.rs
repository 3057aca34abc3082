//! Chooses the messages that the dashboard draws. The run sends about a hundred per second, and most carry nothing new.

use quorate_crdt::{Dot, Path};
use quorate_raft::{Body, Verdict};
use quorate_replica::{Replica, SyncMessage};
use quorate_sim::Lab;
use quorate_sim::watch::{Cluster, InFlight, Payload};

use super::protocol::{Cargo, Element, Flight, Item};
use super::tombstones::has_seen;

/// The messages in flight that are drawn. A message is chosen when it is sent, so that none appears halfway.
#[derive(Clone, Debug, Default)]
pub(super) struct Traffic {
    drawn: Vec<DrawnMessage>,
    /// The ID of the newest message that was considered.
    newest: Option<u64>,
}

#[derive(Clone, Debug)]
struct DrawnMessage {
    flight: Flight,
    /// The edits that this message is the first to bring to its receiver.
    new_edits: Vec<Dot>,
}

impl DrawnMessage {
    fn new(message: &InFlight<'_>, cargo: Cargo, new_edits: Vec<Dot>) -> Self {
        let flight = Flight {
            id: message.id,
            from: message.from,
            to: message.to,
            sent: message.sent,
            arrives: message.arrives,
            cargo,
        };
        Self { flight, new_edits }
    }
}

/// An add or a removal in a sync message.
struct Edit<'a> {
    dot: Dot,
    path: &'a Path,
    is_removal: bool,
}

impl Traffic {
    /// Drops the messages that are no longer in flight, and chooses among those sent since the last call.
    pub(super) fn follow(&mut self, lab: &Lab) {
        let cluster = Cluster(lab.world());
        let messages: Vec<_> = cluster.in_flight().collect();
        self.drawn
            .retain(|drawn| messages.iter().any(|message| message.id == drawn.flight.id));
        for message in messages {
            if Some(message.id) <= self.newest {
                continue;
            }
            self.newest = Some(message.id);
            let chosen = match message.payload {
                Payload::Raft(raft) => self
                    .raft_cargo(&message, &raft.body)
                    .map(|cargo| DrawnMessage::new(&message, cargo, Vec::new())),
                Payload::Sync(sync) => cluster
                    .replicas()
                    .find(|(id, _)| *id == message.to)
                    .and_then(|(_, receiver)| self.choose_update(&message, sync, receiver)),
                _ => None,
            };
            self.drawn.extend(chosen);
        }
    }

    pub(super) fn flights(&self) -> Vec<Flight> {
        self.drawn
            .iter()
            .map(|drawn| drawn.flight.clone())
            .collect()
    }

    /// Returns the cargo of a Raft message that should be drawn. Each link shows one heartbeat or append at a time.
    fn raft_cargo(&self, message: &InFlight<'_>, body: &Body) -> Option<Cargo> {
        match body {
            Body::PreVote { .. } => Some(Cargo::PreVote),
            Body::Vote { .. } => Some(Cargo::Vote),
            Body::PreVoteReply { verdict, .. } | Body::VoteReply { verdict } => {
                Some(Cargo::Answer(*verdict == Verdict::Granted))
            }
            Body::Heartbeat { .. } | Body::Append { .. } => {
                let is_link_taken = self.drawn.iter().any(|DrawnMessage { flight, .. }| {
                    (flight.from, flight.to) == (message.from, message.to)
                        && flight.cargo == Cargo::Replication
                });
                (!is_link_taken).then_some(Cargo::Replication)
            }
            _ => None,
        }
    }

    /// Chooses an update of the set if it is the first to bring some edit to its receiver.
    fn choose_update(
        &self,
        message: &InFlight<'_>,
        sync: &SyncMessage,
        receiver: &Replica,
    ) -> Option<DrawnMessage> {
        // A replica ignores the updates of another epoch, which its peers then send again and again.
        let epoch = receiver.store().epoch();
        let (adds, removals) = match sync {
            SyncMessage::Delta(delta) if delta.epoch == epoch => (&*delta.live, &*delta.tombstones),
            SyncMessage::Full(full) if full.epoch == epoch => (&*full.live, &*full.tombstones),
            SyncMessage::Partial(partial) if partial.epoch() == epoch => {
                (partial.live(), partial.tombstones())
            }
            SyncMessage::Admission { full, .. } => (&*full.live, &*full.tombstones),
            _ => return None,
        };
        let add_edits = adds.iter().map(|add| Edit {
            dot: add.dot,
            path: &add.path,
            is_removal: false,
        });
        let removal_edits = removals.iter().map(|removal| Edit {
            dot: removal.dot,
            path: &removal.path,
            is_removal: true,
        });
        let edits: Vec<_> = add_edits.chain(removal_edits).collect();
        let is_in_flight = |dot| {
            self.drawn
                .iter()
                .any(|drawn| drawn.flight.to == message.to && drawn.new_edits.contains(&dot))
        };
        let new_edits: Vec<_> = edits
            .iter()
            .map(|edit| edit.dot)
            .filter(|dot| !has_seen(receiver, *dot) && !is_in_flight(*dot))
            .collect();
        if new_edits.is_empty() {
            return None;
        }
        // The adds come first, so an element that was added again hides its tombstone, as it does in a node.
        let item = |element: Element| {
            let element_of = |edit: &Edit<'_>| Element::named(&edit.path.last()?);
            let edit = edits
                .iter()
                .find(|edit| element_of(edit) == Some(element))?;
            Some(Item {
                element,
                is_tombstone: edit.is_removal,
            })
        };
        let items = Element::ALL.into_iter().filter_map(item).collect();
        Some(DrawnMessage::new(message, Cargo::Update(items), new_edits))
    }
}
