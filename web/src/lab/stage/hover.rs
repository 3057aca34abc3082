//! Builds the tooltips of the messages, links and nodes on the ring.

use quorate_base::{Micros, NodeId};
use quorate_sim::{FlightView, History, LaneRole, LinkState, Snapshot};

use super::pick::{link_at, message_at};
use super::scene::Scene;
use super::trip::Motion;
use crate::format;
use crate::lab::why;
use crate::shared::canvas::Point;

/// The tooltip at a point: that of the nearest message, or else of the nearest link. It is empty if neither is near.
pub(super) fn tooltip_at(scene: &Scene, snapshot: &Snapshot, at: Point, motion: Motion) -> String {
    match message_at(scene, snapshot, at, motion) {
        Some(flight) => message(flight, snapshot.now),
        None => link_at(scene, at).map_or_else(String::new, |(a, b)| {
            format!("Link {a}–{b}: {}", describe_link(snapshot, (a, b)))
        }),
    }
}

/// The position of a message at `now`, or `None` if its sender or receiver has left the cluster.
pub(super) fn message_position(
    scene: &Scene,
    flight: &FlightView,
    now: Micros,
    motion: Motion,
) -> Option<Point> {
    Some(scene.locate(flight, now, motion)?.1.at)
}

/// Describes the state of the link between two nodes. The lower ID must come first.
pub(super) fn describe_link(snapshot: &Snapshot, (a, b): (NodeId, NodeId)) -> String {
    let link = snapshot
        .links
        .iter()
        .find(|link| (link.a, link.b) == (a, b));
    link.map_or_else(|| "connected".to_owned(), |link| link_state(link.state))
}

/// Describes a link's fault.
pub(super) fn link_state(state: LinkState) -> String {
    match state {
        LinkState::Cut => "cut".to_owned(),
        LinkState::CutForth | LinkState::CutBack => "cut one way".to_owned(),
        LinkState::Changed => "custom settings".to_owned(),
        LinkState::Lossy(permille) => format!("loses {} of messages", format::percent(permille)),
    }
}

/// Says since when a node has had its current role, and why. `end`, the end of the run, determines the time format.
pub(super) fn explain_role(
    history: &History,
    snapshot: &Snapshot,
    node: NodeId,
    end: Micros,
) -> Option<String> {
    let span = history
        .roles(node)
        .iter()
        .rfind(|span| span.from <= snapshot.now)?;
    let why = match span.role {
        LaneRole::Leader => "a majority voted for it",
        LaneRole::Candidate => "it started this term and does not have a majority yet",
        LaneRole::PreCandidate => "it starts a new term only if a majority would vote for it",
        LaneRole::Follower if snapshot.log.learners.contains(&node) => {
            "it receives the log but does not vote"
        }
        LaneRole::Follower if span.term == 0 => "every voter starts as a follower",
        LaneRole::Follower => "it starts an election only if it stops hearing from the leader",
        LaneRole::Worker => "it serves requests but does not vote",
        LaneRole::Off => "it is not running",
    };
    // The history keeps only recent events, so the event that caused the role may be gone.
    let event = history
        .events()
        .find(|row| row.at == span.from && row.node == Some(node))
        .map_or_default(|row| format!(" ({})", row.text));
    Some(format!(
        "Since {}{event}: {why}.",
        format::moment(span.from, end)
    ))
}

/// Describes a message, such as `n1 to n3: append 53, term 2, in flight for 4 ms.`, and then explains its purpose.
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
    let elapsed = format::span(now.since(sent));
    let loss = if flight.lost { "; it will be lost" } else { "" };
    let why = why::message(flight.kind);
    format!("{from} to {to}: {label}{term}, in flight for {elapsed}{loss}. {why}")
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
        let mut snapshot = fresh();
        let scene = selecting(&snapshot, crate::lab::state::Selection::Node(NodeId(1)));
        let [a, b] = [0, 1].map(|place: usize| scene.ring.places[place].at);
        let middle = a.towards(b, 0.5);
        assert_eq!(
            tooltip_at(&scene, &snapshot, middle, Motion::Smooth),
            "Link n1–n2: connected"
        );
        snapshot.flights = vec![FlightView {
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
        snapshot.now = Micros(4_000);
        let tooltip = tooltip_at(&scene, &snapshot, middle, Motion::Smooth);
        assert_eq!(
            tooltip,
            "n1 to n2: heartbeat, term 2, in flight for 4 ms; it will be lost. \
             The leader sends heartbeats so that followers do not start an election."
        );
        assert_eq!(
            tooltip_at(&scene, &snapshot, Point::new(-90.0, -90.0), Motion::Smooth),
            ""
        );
    }
}
