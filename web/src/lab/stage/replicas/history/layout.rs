//! Lays out the History diagram, which has a horizontal lane for each node.
//!
//! Events go from left to right in the order in which they happened. The distances between them do not reflect time.
//! All lengths are in em.

use quorate_base::{Micros, NodeId};

use crate::protocol::lanes::{Event, Kind, Lanes, Presence, Transfer};
use crate::shared::canvas::real;

/// The width of a character in a box.
const CHARACTER_WIDTH: f64 = 0.43;
/// The maximum number of characters of an element's name in a box.
const MAX_NAME_LENGTH: usize = 12;
/// The width of the button around a merge.
const MERGE_WIDTH: f64 = 1.5;
/// The space for the label "Offline" or "Down".
const ABSENCE_LABEL_WIDTH: f64 = 3.25;
/// The space after the last event, for the label of its arrow.
const ARROW_LABEL_WIDTH: f64 = 4.75;
/// The minimum space between neighbouring events in a lane.
const GAP: f64 = 0.375;

/// The positions of everything in the diagram.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Layout {
    /// The node of each lane, from top to bottom.
    pub(super) nodes: Vec<NodeId>,
    /// One mark for each event, in order.
    pub(super) marks: Vec<Mark>,
    pub(super) absences: Vec<Absence>,
    pub(super) width: f64,
}

/// A position in a lane.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Spot {
    pub(super) x: f64,
    pub(super) lane: usize,
}

/// An event and its position.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Mark {
    pub(super) event: Event,
    pub(super) center: Spot,
    pub(super) width: f64,
    /// The text in its box. A merge has no box if an arrow from the sender's lane shows it.
    pub(super) text: String,
    /// The start of the arrow that leads to this event, if it is the arrival of a message.
    pub(super) origin: Option<Spot>,
}

/// A period in which a node is offline or down.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Absence {
    pub(super) start: Spot,
    /// The right edge, or `None` if the node is still absent.
    pub(super) end: Option<f64>,
    pub(super) presence: Presence,
}

/// The sending of a message. Departures sort by their time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Departure {
    sent: Micros,
    /// The index of the event in which the message arrives.
    arrival: usize,
    /// The sender's lane.
    lane: usize,
}

impl Layout {
    /// Places all events of `lanes`. `step` is the minimum distance from one event to the next.
    pub(super) fn new(lanes: &Lanes, step: f64) -> Self {
        let nodes: Vec<_> = lanes.nodes.iter().map(|(node, _)| *node).collect();
        let lane_of = |node| nodes.iter().position(|other| *other == node);
        let mut placer = Placer {
            step,
            free_from: vec![0.0; nodes.len()],
            ..Placer::default()
        };
        for (lane, (_, presence)) in lanes.nodes.iter().enumerate() {
            placer.set_presence(Spot { x: 0.0, lane }, *presence);
        }
        // Departures get their own positions between the events. Otherwise an arrow could seem to carry an edit that
        // was made after the message left.
        let departure = |(index, event): (usize, &Event)| {
            let message = transfer(event)?;
            Some(Departure {
                sent: message.sent,
                arrival: index,
                lane: lane_of(message.from)?,
            })
        };
        let mut departures: Vec<_> = lanes
            .events
            .iter()
            .enumerate()
            .filter_map(departure)
            .collect();
        departures.sort_unstable();
        let mut origins = vec![None; lanes.events.len()];
        for (index, event) in lanes.events.iter().enumerate() {
            // Place the messages that were sent before this event, and the one that arrives in it.
            let is_due =
                |departure: &mut Departure| departure.sent < event.at || departure.arrival == index;
            for Departure { arrival, lane, .. } in departures.extract_if(.., is_due) {
                origins[arrival] = Some(placer.depart(lane));
            }
            if let Some(lane) = lane_of(event.node) {
                placer.place(event, lane, origins[index]);
            }
        }
        Self {
            width: placer
                .free_from
                .iter()
                .fold(placer.last_x + ARROW_LABEL_WIDTH, |width, x| width.max(*x)),
            marks: placer.marks,
            absences: placer.absences,
            nodes,
        }
    }
}

/// The message that an event is about, if any.
pub(super) const fn transfer(event: &Event) -> Option<&Transfer> {
    match &event.kind {
        Kind::Merge(transfer) | Kind::InFlight(transfer) | Kind::Ignored(transfer) => {
            Some(transfer)
        }
        _ => None,
    }
}

/// Places events one after another, from left to right.
#[derive(Debug, Default)]
struct Placer {
    step: f64,
    /// The centre of the item that was placed last.
    last_x: f64,
    /// The lane of that item, if an arrow can start at it.
    last_sender_lane: Option<usize>,
    /// The first free position in each lane.
    free_from: Vec<f64>,
    marks: Vec<Mark>,
    absences: Vec<Absence>,
}

impl Placer {
    /// Reserves `width` in `lane`, with its centre at least `distance` after the last item. Returns the centre.
    fn advance(&mut self, lane: usize, width: f64, distance: f64) -> Spot {
        self.last_x = (self.last_x + distance).max(self.free_from[lane] + width / 2.0);
        self.free_from[lane] = self.last_x + width / 2.0 + GAP;
        self.last_sender_lane = Some(lane);
        Spot {
            x: self.last_x,
            lane,
        }
    }

    /// The start of an arrow that leaves `lane` now. It reuses the last item's position if that is in the same lane.
    fn depart(&mut self, lane: usize) -> Spot {
        if self.last_sender_lane == Some(lane) {
            Spot {
                x: self.last_x,
                lane,
            }
        } else {
            self.advance(lane, 0.0, self.step / 2.0)
        }
    }

    /// Adds the mark for `event`. `origin` is the start of its arrow.
    fn place(&mut self, event: &Event, lane: usize, origin: Option<Spot>) {
        let text = match &event.kind {
            Kind::Add(edit) => format!("+{} {}", shortened(&edit.element), edit.adds),
            Kind::Remove(edit) => format!("removes {} {}", shortened(&edit.element), edit.adds),
            Kind::Prune => "Pruned".into(),
            Kind::Merge(message) if origin.is_none() => {
                format!("{} from {}", message.label, message.from)
            }
            _ => String::new(),
        };
        let box_width = CHARACTER_WIDTH * real(text.chars().count() as u64) + 1.0;
        // Equal events at the same time, such as a pruning on all nodes, line up vertically.
        let repeats_last = self
            .marks
            .last()
            .is_some_and(|last| (last.event.at, &last.event.kind) == (event.at, &event.kind));
        let (width, distance) = match event.kind {
            Kind::Becomes(_) if repeats_last => (0.0, 0.0),
            Kind::Becomes(_) => (0.0, self.step),
            Kind::Prune if repeats_last => (box_width, 0.0),
            _ if text.is_empty() => (MERGE_WIDTH, self.step),
            _ => (box_width, box_width / 2.0 + GAP),
        };
        let center = self.advance(lane, width, distance);
        if let Kind::Becomes(presence) = event.kind {
            self.set_presence(center, presence);
            self.last_sender_lane = None;
        }
        self.marks.push(Mark {
            event: event.clone(),
            center,
            width,
            text,
            origin,
        });
    }

    /// Ends the lane's current absence at `start`, and begins a new one unless the node is now online.
    fn set_presence(&mut self, start: Spot, presence: Presence) {
        if let Some(last) = self
            .absences
            .iter_mut()
            .rfind(|absence| absence.start.lane == start.lane)
        {
            last.end.get_or_insert(start.x);
        }
        if presence != Presence::Online {
            self.absences.push(Absence {
                start,
                end: None,
                presence,
            });
            self.free_from[start.lane] = start.x + ABSENCE_LABEL_WIDTH;
        }
    }
}

/// Truncates a long element name with an ellipsis.
fn shortened(element: &str) -> String {
    match element.char_indices().nth(MAX_NAME_LENGTH) {
        Some((end, _)) => format!("{}…", &element[..end]),
        None => element.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::lanes::Edit;

    fn layout(events: Vec<(u64, u64, Kind)>) -> Layout {
        let event = |(at, node, kind)| Event {
            number: None,
            at: Micros(at),
            node: NodeId(node),
            kind,
        };
        let nodes = [1, 2].map(|id| (NodeId(id), Presence::Online)).to_vec();
        Layout::new(
            &Lanes {
                nodes,
                events: events.into_iter().map(event).collect(),
            },
            1.0,
        )
    }

    fn add() -> Kind {
        Kind::Add(Edit {
            element: "milk".into(),
            adds: "n1·1".into(),
        })
    }

    fn merge(from: u64, sent: u64) -> Kind {
        Kind::Merge(Transfer {
            from: NodeId(from),
            sent: Micros(sent),
            label: "+milk".into(),
        })
    }

    #[test]
    fn an_arrow_starts_before_the_edits_that_its_message_lacks() {
        let marks = layout(vec![
            (1, 1, add()),
            (3, 1, add()),
            (4, 2, merge(1, 2)),
            (5, 2, merge(7, 4)),
        ])
        .marks;
        assert_eq!(marks[2].origin, Some(marks[0].center));
        assert!(marks.is_sorted_by(|a, b| a.center.x < b.center.x));
        assert!(marks[1].center.x - marks[0].center.x > marks[0].width);
        assert_eq!((marks[3].origin, &*marks[3].text), (None, "+milk from n7"));
    }

    #[test]
    fn an_absence_encloses_its_edits_and_ends_before_they_are_sent() {
        let [away, back] = [Presence::Offline, Presence::Online].map(Kind::Becomes);
        let Layout {
            marks, absences, ..
        } = layout(vec![
            (1, 2, away),
            (2, 2, add()),
            (3, 2, back),
            (5, 1, merge(2, 4)),
        ]);
        let (x, half) = (marks[1].center.x, marks[1].width / 2.0);
        let edges = [
            absences[0].start.x,
            x - half,
            x + half,
            absences[0].end.unwrap(),
            marks[3].origin.unwrap().x,
        ];
        assert!(edges.is_sorted_by(|a, b| a < b), "{edges:?}");
    }
}
