//! The tooltips of messages, links and nodes.

use quorate_base::{Micros, NodeId};
use quorate_sim::{FlightView, History, LaneRole, LinkState, Snapshot};

use super::pick::link_at;
use super::scene::Scene;
use super::trip::{Motion, Trip};
use crate::format;
use crate::lab::why;
use crate::shared::canvas::Point;

/// How near to a message a pointer has to be.
const REACH: f64 = 9.0;

/// The nearest message, or else the link; nothing beside them.
pub(super) fn words_at(scene: &Scene, picture: &Snapshot, at: Point, motion: Motion) -> String {
    let place = |flight| Some(place_of(scene, flight, picture.now, motion)?.distance(at));
    let flights = picture.flights.iter();
    let near = flights.filter_map(|flight| Some((place(flight)?, flight)));
    let nearest = near.min_by(|a, b| a.0.total_cmp(&b.0));
    match nearest.filter(|(distance, _)| *distance <= REACH) {
        Some((_, flight)) => message(flight, picture.now),
        None => link_at(scene, at).map_or_else(String::new, |(a, b)| {
            format!("Link {a}–{b}: {}", link_words(picture, (a, b)))
        }),
    }
}

/// Where a message is drawn.
pub(super) fn place_of(
    scene: &Scene,
    flight: &FlightView,
    now: Micros,
    motion: Motion,
) -> Option<Point> {
    let trip = Trip::between(&scene.ring, flight.from, flight.to)?;
    Some(trip.position(flight, now, &scene.division, motion).at)
}

/// The state of a link in words.
pub(super) fn link_words(snapshot: &Snapshot, (a, b): (NodeId, NodeId)) -> String {
    let link = snapshot
        .links
        .iter()
        .find(|link| (link.a, link.b) == (a, b));
    link.map_or_else(|| "connected".to_owned(), |link| link_state(link.state))
}

/// What is wrong with a link.
pub(super) fn link_state(state: LinkState) -> String {
    match state {
        LinkState::Cut => "cut".to_owned(),
        LinkState::CutForth | LinkState::CutBack => "cut one way".to_owned(),
        LinkState::Changed => "custom settings".to_owned(),
        LinkState::Lossy(permille) => format!("loses {} of messages", format::percent(permille)),
    }
}

/// Since when a node has the role that it has in the picture, and why, in a run that lasts until `end`.
pub(super) fn since(
    history: &History,
    picture: &Snapshot,
    node: NodeId,
    end: Micros,
) -> Option<String> {
    let span = history
        .roles(node)
        .iter()
        .rfind(|span| span.from <= picture.now)?;
    let why = match span.role {
        LaneRole::Leader => "a majority voted for it",
        LaneRole::Candidate => "it started this term and does not have a majority yet",
        LaneRole::PreCandidate => "it starts a new term only if a majority would vote for it",
        LaneRole::Follower if picture.log.learners.contains(&node) => {
            "it receives the log but does not vote"
        }
        LaneRole::Follower if span.term == 0 => "every voter starts as a follower",
        LaneRole::Follower => "it starts an election only if it stops hearing from the leader",
        LaneRole::Worker => "it serves requests but does not vote",
        LaneRole::Off => "it is not running",
    };
    // Rows are kept of the recent past only.
    let mut rows = history
        .events()
        .filter(|row| row.at == span.from && row.node == Some(node));
    let event = rows
        .next()
        .map(|row| format!(" ({})", row.text))
        .unwrap_or_default();
    Some(format!(
        "Since {}{event}: {why}.",
        format::moment(span.from, end)
    ))
}

/// `n1 to n3: append 53, term 2, in flight for 4 ms.`, and what it is for.
pub(super) fn message(flight: &FlightView, now: Micros) -> String {
    let FlightView {
        from,
        to,
        term,
        ref label,
        sent,
        ..
    } = *flight;
    let term = if term > 0 {
        format!(", term {term}")
    } else {
        String::new()
    };
    let way = format::span(now.since(sent));
    let end = if flight.lost { "; it will be lost" } else { "" };
    let why = why::message(flight.kind);
    format!("{from} to {to}: {label}{term}, in flight for {way}{end}. {why}")
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;
    use quorate_sim::FlightKind;

    use super::super::figure::tests::fresh;
    use super::super::scene::tests::selecting;
    use super::*;

    #[test]
    fn a_message_is_named_before_its_link() {
        let mut picture = fresh();
        let scene = selecting(&picture, crate::lab::state::Selection::Node(NodeId(1)));
        let [a, b] = [0, 1].map(|place: usize| scene.ring.places[place].at);
        let middle = a.towards(b, 0.5);
        assert_eq!(
            words_at(&scene, &picture, middle, Motion::Smooth),
            "Link n1–n2: connected"
        );
        picture.flights = vec![FlightView {
            id: 1,
            from: NodeId(1),
            to: NodeId(2),
            sent: Micros::ZERO,
            arrives: Micros(8_000),
            kind: FlightKind::Heartbeat,
            term: 2,
            lost: true,
            label: "heartbeat".into(),
        }];
        picture.now = Micros(4_000);
        let words = words_at(&scene, &picture, middle, Motion::Smooth);
        assert_eq!(
            words,
            "n1 to n2: heartbeat, term 2, in flight for 4 ms; it will be lost. \
             The leader sends heartbeats so that followers do not start an election."
        );
        assert_eq!(
            words_at(&scene, &picture, Point::new(-90.0, -90.0), Motion::Smooth),
            ""
        );
    }
}
