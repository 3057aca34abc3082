//! Draws the nodes on a ring, with the links and the messages in flight between them.

use std::f64::consts::TAU;

use leptos::prelude::*;
use quorate_base::{Micros, NodeId};
use quorate_engine::dashboard::protocol::{Cargo, Flight, View};

use super::member;
use super::parts::{dynamic, icon, text};
use super::session::Session;
use crate::shared::canvas::{Point, real};

/// How long the nodes take to make room for another one, or to close a gap.
const SLIDE: Micros = Micros::from_millis(600);

/// The positions of the nodes, in percent of the ring's box.
#[derive(Clone, Debug, PartialEq)]
struct Layout {
    positions: Vec<(NodeId, Point)>,
    /// The new nodes for which the others are still sliding aside.
    arriving: Vec<NodeId>,
}

impl Layout {
    /// `progress` is the completed fraction of the latest slide, from 0 to 1.
    fn new(view: &View, progress: f64) -> Self {
        let nodes: Vec<_> = view.nodes.iter().map(|node| node.id).collect();
        // Smoothstep: the slide starts and ends slowly.
        let eased = progress * progress * (3.0 - 2.0 * progress);
        let position = |&node: &NodeId| {
            let to = angle_in_turns(&nodes, node).unwrap_or_default();
            let from = angle_in_turns(&view.earlier_nodes, node).unwrap_or(to);
            let (sin, cos) = ((from + (to - from) * eased) * TAU).sin_cos();
            (node, Point::new(50.0 + 50.0 * sin, 50.0 - 50.0 * cos))
        };
        let is_arriving = |node: &NodeId| progress < 1.0 && !view.earlier_nodes.contains(node);
        Self {
            positions: nodes.iter().map(position).collect(),
            arriving: nodes.iter().copied().filter(is_arriving).collect(),
        }
    }

    fn position(&self, node: NodeId) -> Option<Point> {
        let (_, position) = self.positions.iter().find(|(id, _)| *id == node)?;
        Some(*position)
    }

    /// Returns an SVG path with a straight line between each pair of nodes.
    fn lines(&self, ends: impl Iterator<Item = (NodeId, NodeId)>) -> String {
        let line = |(from, to)| {
            let (from, to) = (self.position(from)?, self.position(to)?);
            Some(format!(
                "M{:.1} {:.1}L{:.1} {:.1}",
                from.x, from.y, to.x, to.y
            ))
        };
        ends.filter_map(line).collect()
    }
}

/// Returns a node's angle as a fraction of a full turn, clockwise from the top.
fn angle_in_turns(nodes: &[NodeId], node: NodeId) -> Option<f64> {
    let index = nodes.iter().position(|id| *id == node)?;
    Some(real(index as u64) / real(nodes.len() as u64))
}

/// Returns the fraction of `span` that has passed, from 0 to 1.
fn fraction_passed(passed: Micros, span: Micros) -> f64 {
    real(passed.min(span).0) / real(span.0.max(1))
}

/// Draws the ring, with the current load in its centre.
pub(super) fn view(session: Session) -> AnyView {
    let progress = Memo::new(move |_| {
        if session.is_motion_reduced.get() {
            return 1.0;
        }
        fraction_passed(
            session.now().since(session.with(|view| view.resized_at)),
            SLIDE,
        )
    });
    let layout = Memo::new(move |_| session.with(|view| Layout::new(view, progress.get())));
    let routes = move |is_drawn: fn(&Cargo) -> bool| {
        let flights = session
            .flights()
            .into_iter()
            .filter(|flight| is_drawn(&flight.cargo));
        layout
            .read()
            .lines(flights.map(|flight| (flight.from, flight.to)))
    };
    let raft_lines = text(move || {
        let links = session.with(|view| layout.read().lines(view.links.iter().copied()));
        links + &routes(|cargo| matches!(cargo, Cargo::PreVote | Cargo::Vote | Cargo::Answer(_)))
    });
    let update_lines = text(move || routes(|cargo| matches!(cargo, Cargo::Update(_))));
    let load = text(move || {
        let load = session.with(|view| view.scaling.samples.last().map(|sample| sample.load));
        load.unwrap_or_default().to_string()
    });
    // A stopped node is hidden instead of dropped, because Leptos never takes a dropped memo or effect off the list
    // of its signal's subscribers. Later nodes reuse the IDs, so the list stays short.
    let highest_id = Memo::new(move |earlier: Option<&u64>| {
        let present = session.with(|view| view.nodes.last().map_or(0, |node| node.id.0));
        present.max(earlier.copied().unwrap_or_default())
    });
    let member = move |id| positioned_member(session, layout, NodeId(id));
    let members = view! { <For each=move || 1..=highest_id.get() key=|id| *id children=member /> };
    // Not keyed: Leptos keeps a little memory for every key that a list has ever had, and messages never stop.
    let flights = dynamic(Box::new(move || {
        let (layout, now) = (layout.read(), session.now());
        let flights = session.flights();
        let views = flights
            .iter()
            .map(|flight| flight_view(&layout, now, flight));
        views.collect_view().into_any()
    }));
    let on_key = move |event| session.with(|view| session.cursor.handle_key(&event, &view.nodes));
    view! {
        <svg class="layer" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
            <path class="raft" d=raft_lines />
            <path class="update" d=update_lines />
        </svg>
        <div class="layer" aria-hidden="true">{flights}</div>
        <p class="demand"><b>{load}</b>" requests/s"</p>
        <ul class="layer" aria-label="Nodes" on:keydown=on_key>{members}</ul>
    }
    .into_any()
}

fn positioned_member(session: Session, layout: Memo<Layout>, id: NodeId) -> AnyView {
    let style = text(move || {
        let at = layout.read().position(id).unwrap_or_default();
        format!("left: {:.1}%; top: {:.1}%", at.x, at.y)
    });
    let class = text(move || {
        let layout = layout.read();
        let presence = match layout.position(id) {
            None => " absent",
            Some(_) if layout.arriving.contains(&id) => " arriving",
            Some(_) => "",
        };
        format!("member {}{presence}", member::class(session, id))
    });
    view! { <li class=class style=style>{member::view(session, id)}</li> }.into_any()
}

/// Draws a message at its current position between the sender and the receiver.
fn flight_view(layout: &Layout, now: Micros, flight: &Flight) -> AnyView {
    let [from, to] = [flight.from, flight.to].map(|node| layout.position(node).unwrap_or_default());
    let progress = fraction_passed(now.since(flight.sent), flight.arrives.since(flight.sent));
    let at = from.towards(to, progress);
    let style = format!("translate: {:.2}% {:.2}%", at.x, at.y);
    let (class, label, items) = match &flight.cargo {
        Cargo::Replication => ("beat", "", &[][..]),
        Cargo::PreVote => ("parcel vote", "Pre-vote?", &[][..]),
        Cargo::Vote => ("parcel vote", "Vote?", &[][..]),
        Cargo::Answer(true) => ("parcel vote yes", "Yes", &[][..]),
        Cargo::Answer(false) => ("parcel vote", "No", &[][..]),
        Cargo::Update(items) => ("parcel", "", &items[..]),
    };
    let icons: Vec<_> = items.iter().copied().map(icon).collect();
    view! { <div class="flight" style=style><span class=class>{label}{icons}</span></div> }
        .into_any()
}
