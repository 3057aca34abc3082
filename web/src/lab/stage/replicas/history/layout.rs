//! Places the events of History from left to right, in their order and not by their times. Lengths are in em.

use quorate_base::{Micros, NodeId};

use crate::protocol::lanes::{Event, Kind, Lanes, Presence, Transfer};
use crate::shared::canvas::real;

/// The width of a character in a box.
const LETTER: f64 = 0.43;
/// The most characters of an element that a box has.
const LONGEST_NAME: usize = 12;
/// The width of the button around a merge.
const DOT: f64 = 1.5;
/// The room for the name of an absence.
const ABSENCE_NAME: f64 = 3.25;
/// The room after the last event, for the label of its arrow.
const LABEL: f64 = 4.75;
/// The least space between neighbours.
const GAP: f64 = 0.375;

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Layout {
    pub(super) nodes: Vec<NodeId>,
    /// One for each event.
    pub(super) marks: Vec<Mark>,
    pub(super) absences: Vec<Absence>,
    pub(super) width: f64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Spot {
    pub(super) x: f64,
    pub(super) lane: usize,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Mark {
    pub(super) event: Event,
    pub(super) center: Spot,
    pub(super) width: f64,
    /// The text of its box. A merge has none if its sender has a lane.
    pub(super) text: String,
    /// Where its arrow starts.
    pub(super) origin: Option<Spot>,
}

/// A period in which a node is offline or down.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Absence {
    pub(super) start: Spot,
    pub(super) end: Option<f64>,
    pub(super) presence: Presence,
}

impl Layout {
    /// `step` is the least distance from one event to the next.
    pub(super) fn new(lanes: &Lanes, step: f64) -> Self {
        let nodes: Vec<_> = lanes.nodes.iter().map(|(node, _)| *node).collect();
        let lane_of = |node| nodes.iter().position(|it| *it == node);
        let mut placer = Placer {
            step,
            free: vec![0.0; nodes.len()],
            ..Placer::default()
        };
        for (lane, (_, presence)) in lanes.nodes.iter().enumerate() {
            placer.set_presence(Spot { x: 0.0, lane }, *presence);
        }
        // Sending has its own place in the order. An arrow must not seem to carry an edit that was made after it left.
        let departure = |(index, event): (usize, &Event)| {
            let message = transfer(event)?;
            Some((message.sent, index, lane_of(message.from)?))
        };
        let mut departures: Vec<(Micros, usize, usize)> = lanes
            .events
            .iter()
            .enumerate()
            .filter_map(departure)
            .collect();
        departures.sort_unstable();
        let mut origins = vec![None; lanes.events.len()];
        for (index, event) in lanes.events.iter().enumerate() {
            for (_, arrival, lane) in departures.extract_if(.., |(sent, arrival, _)| {
                *sent < event.at || *arrival == index
            }) {
                origins[arrival] = Some(placer.depart(lane));
            }
            if let Some(lane) = lane_of(event.node) {
                placer.place(event, lane, origins[index]);
            }
        }
        Self {
            width: placer
                .free
                .iter()
                .fold(placer.latest + LABEL, |most, free| most.max(*free)),
            marks: placer.marks,
            absences: placer.absences,
            nodes,
        }
    }
}

pub(super) const fn transfer(event: &Event) -> Option<&Transfer> {
    match &event.kind {
        Kind::Merge(transfer) | Kind::InFlight(transfer) | Kind::Ignored(transfer) => {
            Some(transfer)
        }
        _ => None,
    }
}

#[derive(Debug, Default)]
struct Placer {
    step: f64,
    /// The center of what was placed last.
    latest: f64,
    /// Its lane, if a message can leave from there.
    sender: Option<usize>,
    /// Where each lane has room again.
    free: Vec<f64>,
    marks: Vec<Mark>,
    absences: Vec<Absence>,
}

impl Placer {
    fn advance(&mut self, lane: usize, width: f64, distance: f64) -> Spot {
        self.latest = (self.latest + distance).max(self.free[lane] + width / 2.0);
        self.free[lane] = self.latest + width / 2.0 + GAP;
        self.sender = Some(lane);
        Spot {
            x: self.latest,
            lane,
        }
    }

    fn depart(&mut self, lane: usize) -> Spot {
        if self.sender == Some(lane) {
            Spot {
                x: self.latest,
                lane,
            }
        } else {
            self.advance(lane, 0.0, self.step / 2.0)
        }
    }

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
        let boxed = LETTER * real(text.chars().count() as u64) + 1.0;
        let is_with_last = self
            .marks
            .last()
            .is_some_and(|it| (it.event.at, &it.event.kind) == (event.at, &event.kind));
        let (width, distance) = match event.kind {
            Kind::Becomes(_) if is_with_last => (0.0, 0.0),
            Kind::Becomes(_) => (0.0, self.step),
            Kind::Prune if is_with_last => (boxed, 0.0),
            _ if text.is_empty() => (DOT, self.step),
            _ => (boxed, boxed / 2.0 + GAP),
        };
        let center = self.advance(lane, width, distance);
        if let Kind::Becomes(presence) = event.kind {
            self.set_presence(center, presence);
            self.sender = None;
        }
        self.marks.push(Mark {
            event: event.clone(),
            center,
            width,
            text,
            origin,
        });
    }

    fn set_presence(&mut self, start: Spot, presence: Presence) {
        if let Some(last) = self
            .absences
            .iter_mut()
            .rfind(|it| it.start.lane == start.lane)
        {
            last.end.get_or_insert(start.x);
        }
        if presence != Presence::Online {
            self.absences.push(Absence {
                start,
                end: None,
                presence,
            });
            self.free[start.lane] = start.x + ABSENCE_NAME;
        }
    }
}

fn shortened(element: &str) -> String {
    match element.char_indices().nth(LONGEST_NAME) {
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
