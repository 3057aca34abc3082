//! The ring: where the nodes stand, and the lines and messages between them.

use std::f64::consts::TAU;
use std::sync::Arc;

use leptos::prelude::*;
use quorate_base::{Micros, NodeId};

use super::member;
use super::parts::{dynamic, icon, keyed, text};
use super::session::Session;
use crate::protocol::dashboard::{Cargo, Flight, View};
use crate::shared::canvas::{Point, real};

/// How long the nodes take to make room for another one, or to close a gap.
const SLIDE: Micros = Micros::from_millis(600);

/// The places of the nodes, in percent of the ring's box.
#[derive(Clone, Debug, PartialEq)]
struct Layout {
    places: Vec<(NodeId, Point)>,
    /// The new nodes, while the others still make room for them.
    arriving: Vec<NodeId>,
}

impl Layout {
    /// `progress` says how far the latest slide has come, from 0 to 1.
    fn new(view: &View, progress: f64) -> Self {
        let nodes: Vec<_> = view.nodes.iter().map(|it| it.id).collect();
        let eased = progress * progress * (3.0 - 2.0 * progress);
        let place = |&node: &NodeId| {
            let to = turn(&nodes, node).unwrap_or_default();
            let from = turn(&view.earlier_nodes, node).unwrap_or(to);
            let (sin, cos) = ((from + (to - from) * eased) * TAU).sin_cos();
            (node, Point::new(50.0 + 50.0 * sin, 50.0 - 50.0 * cos))
        };
        let is_arriving = |it: &NodeId| progress < 1.0 && !view.earlier_nodes.contains(it);
        Self {
            places: nodes.iter().map(place).collect(),
            arriving: nodes.iter().copied().filter(is_arriving).collect(),
        }
    }

    fn place(&self, node: NodeId) -> Option<Point> {
        let mut places = self.places.iter();
        places.find(|(id, _)| *id == node).map(|(_, at)| *at)
    }

    /// An SVG path of straight lines between nodes.
    fn lines(&self, ends: impl Iterator<Item = (NodeId, NodeId)>) -> String {
        let line = |(from, to)| {
            let (from, to) = (self.place(from)?, self.place(to)?);
            Some(format!(
                "M{:.1} {:.1}L{:.1} {:.1}",
                from.x, from.y, to.x, to.y
            ))
        };
        ends.filter_map(line).collect()
    }
}

/// A node's angle as a share of the full turn, clockwise from the top.
fn turn(nodes: &[NodeId], node: NodeId) -> Option<f64> {
    let place = nodes.iter().position(|it| *it == node)?;
    Some(real(place as u64) / real(nodes.len() as u64))
}

/// How much of a span has passed, from 0 to 1.
fn share(passed: Micros, span: Micros) -> f64 {
    real(passed.min(span).0) / real(span.0.max(1))
}

pub(super) fn view(session: Session) -> AnyView {
    let progress = Memo::new(move |_| {
        if session.is_motion_reduced.get() {
            return 1.0;
        }
        share(session.now().since(session.with(|it| it.resized_at)), SLIDE)
    });
    let layout = Memo::new(move |_| session.with(|it| Layout::new(it, progress.get())));
    let routes = move |is_drawn: fn(&Cargo) -> bool| {
        let flights = session
            .flights()
            .into_iter()
            .filter(|it| is_drawn(&it.cargo));
        layout.read().lines(flights.map(|it| (it.from, it.to)))
    };
    let raft_lines = text(move || {
        let links = session.with(|it| layout.read().lines(it.links.iter().copied()));
        links + &routes(|it| matches!(it, Cargo::PreVote | Cargo::Vote | Cargo::Answer(_)))
    });
    let update_lines = text(move || routes(|it| matches!(it, Cargo::Update(_))));
    let load = text(move || {
        let load = session.with(|it| it.scaling.samples.last().map(|it| it.load));
        load.unwrap_or_default().to_string()
    });
    let members = keyed(
        Box::new(move || session.with(|it| it.nodes.iter().map(|it| it.id.0).collect())),
        Arc::new(move |id| positioned_member(session, layout, NodeId(id))),
    );
    // Not keyed: Leptos keeps a little memory for every key that a list has ever had, and messages never stop.
    let flights = dynamic(Box::new(move || {
        let (layout, now) = (layout.read(), session.now());
        let flights = session.flights();
        let views = flights.iter().map(|it| flight(&layout, now, it));
        views.collect_view().into_any()
    }));
    let press = move |event| session.with(|it| session.cursor.press(&event, &it.nodes));
    view! {
        <svg class="layer" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
            <path class="raft" d=raft_lines />
            <path class="update" d=update_lines />
        </svg>
        <div class="layer" aria-hidden="true">{flights}</div>
        <p class="demand"><b>{load}</b>" requests/s"</p>
        <ul class="layer" aria-label="Nodes" on:keydown=press>{members}</ul>
    }
    .into_any()
}

fn positioned_member(session: Session, layout: Memo<Layout>, id: NodeId) -> AnyView {
    let style = text(move || {
        let at = layout.read().place(id).unwrap_or_default();
        format!("left: {:.1}%; top: {:.1}%", at.x, at.y)
    });
    let class = text(move || {
        let arriving = if layout.read().arriving.contains(&id) {
            " arriving"
        } else {
            ""
        };
        format!("member {}{arriving}", member::class(session, id))
    });
    view! { <li class=class style=style>{member::view(session, id)}</li> }.into_any()
}

fn flight(layout: &Layout, now: Micros, flight: &Flight) -> AnyView {
    let [from, to] = [flight.from, flight.to].map(|it| layout.place(it).unwrap_or_default());
    let progress = share(now.since(flight.sent), flight.arrives.since(flight.sent));
    let at = from.towards(to, progress);
    let style = format!("translate: {:.2}% {:.2}%", at.x, at.y);
    let (class, word, items) = match &flight.cargo {
        Cargo::Replication => ("beat", "", &[][..]),
        Cargo::PreVote => ("parcel vote", "Pre-vote?", &[][..]),
        Cargo::Vote => ("parcel vote", "Vote?", &[][..]),
        Cargo::Answer(true) => ("parcel vote yes", "Yes", &[][..]),
        Cargo::Answer(false) => ("parcel vote", "No", &[][..]),
        Cargo::Update(items) => ("parcel", "", &items[..]),
    };
    let icons: Vec<_> = items.iter().copied().map(icon).collect();
    view! { <div class="flight" style=style><span class=class>{word}{icons}</span></div> }
        .into_any()
}
