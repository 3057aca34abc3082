//! Records the edits, merges, prunings and offline periods of each replica, for the History diagram.
//! That diagram has one lane, or timeline, for each replica.
//!
//! The recorder is part of the simulated world, so a rewind restores it. Its size does not grow with the run.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_sim::watch::{Change, Cluster};
use quorate_sim::{FlightKind, FlightView, Lab};

use crate::lab::protocol::lanes::{Edit, Event, Kind, Lanes, Presence, Transfer};
use crate::shared::offline;

/// The maximum number of events in the diagram. Each lane keeps this many, so that any selection of lanes is complete.
const MOST_EVENTS: usize = 32;
/// The maximum number of in-flight messages in the diagram.
const MOST_FLIGHTS: usize = 4;

/// The recent events of every replica.
#[derive(Clone, Debug, Default)]
pub(crate) struct Recorder {
    lanes: BTreeMap<NodeId, Lane>,
    /// The number of events so far, which orders events across lanes.
    recorded: u64,
}

#[derive(Clone, Debug, Default)]
struct Lane {
    presence: Presence,
    entries: VecDeque<Arc<Entry>>,
}

#[derive(Debug)]
struct Entry {
    /// The node's presence before the event. A lane that starts with this event starts in that state.
    presence_before: Presence,
    event: Event,
}

impl Recorder {
    /// Records the edit, the merge and the pruning that one change of a replica contains.
    pub(crate) fn follow(&mut self, change: &Change<'_>, has_pruned: bool) {
        let kinds = [
            edit(change),
            merge(change),
            has_pruned.then_some(Kind::Prune),
        ];
        for kind in kinds.into_iter().flatten() {
            self.record(change.now, change.node, kind);
        }
    }

    /// Records an event for each node that has gone down, gone offline or come back.
    pub(crate) fn inspect(&mut self, cluster: Cluster<'_>) {
        let mut presences: BTreeMap<_, _> = self
            .lanes
            .keys()
            .map(|node| (*node, Presence::Down))
            .collect();
        presences.extend(cluster.replicas().map(|(node, _)| (node, Presence::Online)));
        let offline = offline::among(cluster, presences.keys().copied());
        for (node, mut presence) in presences {
            if presence == Presence::Online && offline.contains(&node) {
                presence = Presence::Offline;
            }
            if presence != self.lanes.entry(node).or_default().presence {
                self.record(cluster.now(), node, Kind::Becomes(presence));
            }
        }
    }

    /// The latest events of these nodes, and those of the `flights` that carry updates between them.
    pub(crate) fn view(&self, nodes: &[NodeId], flights: &[FlightView]) -> Lanes {
        let lanes = nodes.iter().filter_map(|node| self.lanes.get(node));
        let mut entries: Vec<_> = lanes.flat_map(|lane| &lane.entries).collect();
        entries.sort_unstable_by_key(|entry| entry.event.number);
        let latest = &entries[entries.len().saturating_sub(MOST_EVENTS)..];
        let first_presence =
            |node: NodeId| match latest.iter().find(|entry| entry.event.node == node) {
                Some(first) => first.presence_before,
                None => self
                    .lanes
                    .get(&node)
                    .map_or(Presence::Down, |lane| lane.presence),
            };
        let is_drawn = |flight: &&FlightView| {
            flight.kind == FlightKind::SetDelta
                && !flight.lost
                && nodes.contains(&flight.from)
                && nodes.contains(&flight.to)
        };
        let mut arrivals: Vec<_> = flights
            .iter()
            .filter(is_drawn)
            .take(MOST_FLIGHTS)
            .map(in_flight)
            .collect();
        arrivals.sort_by_key(|event| event.at);
        Lanes {
            nodes: nodes
                .iter()
                .map(|node| (*node, first_presence(*node)))
                .collect(),
            events: latest
                .iter()
                .map(|entry| entry.event.clone())
                .chain(arrivals)
                .collect(),
        }
    }

    /// Estimates the bytes of a copy.
    pub(crate) fn footprint(&self) -> usize {
        self.lanes
            .values()
            .map(|lane| lane.entries.len() * size_of::<Entry>())
            .sum()
    }

    fn record(&mut self, at: Micros, node: NodeId, kind: Kind) {
        let lane = self.lanes.entry(node).or_default();
        let presence_before = lane.presence;
        if let Kind::Becomes(presence) = kind {
            lane.presence = presence;
        }
        if lane.entries.len() == MOST_EVENTS {
            lane.entries.pop_front();
        }
        self.recorded += 1;
        lane.entries.push_back(Arc::new(Entry {
            presence_before,
            event: Event {
                number: Some(self.recorded),
                at,
                node,
                kind,
            },
        }));
    }
}

/// The latest delta that arrived after the last event in `lanes`. It caused no event, so its receiver ignored it.
pub(crate) fn last_ignored(lab: &Lab, lanes: &Lanes) -> Option<Event> {
    let since = lanes.events.last()?.at + Micros(1);
    let last = lab
        .history()
        .messages_between(since, lab.now())
        .filter(|message| {
            message.kind == FlightKind::SetDelta && !message.lost && message.arrives <= lab.now()
        })
        .max_by_key(|message| message.arrives)?;
    let transfer = Transfer {
        from: last.from,
        sent: last.sent,
        label: "ignored".into(),
    };
    Some(Event {
        number: None,
        at: last.arrives,
        node: last.to,
        kind: Kind::Ignored(transfer),
    })
}

/// The local add or remove in a change, if it has one.
fn edit(change: &Change<'_>) -> Option<Kind> {
    let (event, element) = (change.effects.event.as_ref()?, change.element()?);
    Some(if event.payload.is_some() {
        Kind::Add(Edit {
            element,
            adds: event.dot.to_string(),
        })
    } else {
        let adds: Vec<_> = event.removes.iter().map(ToString::to_string).collect();
        Kind::Remove(Edit {
            element,
            adds: adds.join(" "),
        })
    })
}

/// The merge of a peer's update in a change, if it has one.
fn merge(change: &Change<'_>) -> Option<Kind> {
    let (from, sent) = change.sender?;
    let summary = change.merged()?;
    let label = match only_add(change) {
        Some(add) => format!("{summary} {add}"),
        None => summary,
    };
    Some(Kind::Merge(Transfer { from, sent, label }))
}

/// If the merged delta holds a single edit, returns the dot of the add that this edit makes or removes.
fn only_add(change: &Change<'_>) -> Option<quorate_crdt::Dot> {
    let [quorate_replica::Change::Delta(delta)] = &change.effects.persist.as_ref()?.changes[..]
    else {
        return None;
    };
    match (&delta.live[..], &delta.tombstones[..]) {
        ([add], tombstones) if tombstones.iter().all(|tombstone| tombstone.dot == add.dot) => {
            Some(add.dot)
        }
        ([], [removal]) if removal.removes.len() == 1 => Some(removal.removes[0]),
        _ => None,
    }
}

fn in_flight(flight: &FlightView) -> Event {
    Event {
        number: None,
        at: flight.arrives,
        node: flight.to,
        kind: Kind::InFlight(Transfer {
            from: flight.from,
            sent: flight.sent,
            label: flight.label.clone(),
        }),
    }
}
