//! The four tiles, one per subject. Each has a summary, a figure, its buttons and a link to the laboratory.

use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_engine::dashboard::protocol::{Element, Item, Purpose, Version, View};

use super::chart;
use super::parts::{buttons, fruit, icon, redrawn, text};
use super::session::Session;
use crate::shared::icon::{Icon, IconName};
use crate::shared::moment::Moment;
use crate::speed::Speed;
use crate::subject::Subject;

/// A row of the Merges tile names at most this many nodes. Above that, it shows their number.
const MAX_NAMES: usize = 5;

/// The parts of a tile that depend on its subject.
struct Content {
    summary: AnyView,
    figure: AnyView,
    purposes: &'static [Purpose],
}

fn content(session: Session, subject: Subject) -> Content {
    let read =
        move |field: fn(&View) -> &String| text(move || session.with(|view| field(view).clone()));
    match subject {
        Subject::Merges => Content {
            summary: read(|view| &view.merges.text).into_any(),
            figure: redrawn(
                session,
                |view| view.merges.versions.clone(),
                |versions| versions.iter().map(version).collect_view().into_any(),
            ),
            purposes: &[Purpose::Add, Purpose::Connection],
        },
        Subject::Tombstones => {
            let featured = redrawn(
                session,
                |view| view.tombstones.element,
                |element| element.map(tombstone).into_any(),
            );
            let state = read(|view| &view.tombstones.text);
            let freed = read(|view| &view.tombstones.freed);
            Content {
                summary: view! { {featured}{state}" "<small>{freed}</small> }.into_any(),
                figure: redrawn(
                    session,
                    |view| view.tombstones.chips.clone(),
                    |nodes| confirmations(nodes),
                ),
                purposes: &[Purpose::Remove],
            }
        }
        Subject::Elections => Content {
            summary: read(|view| &view.elections.text).into_any(),
            figure: redrawn(
                session,
                |view| view.elections.chips.clone(),
                |nodes| chips("who votes", nodes),
            ),
            purposes: &[Purpose::Crash, Purpose::Restart],
        },
        Subject::Scaling => {
            let decision = read(|view| &view.scaling.text);
            let reason = read(|view| &view.scaling.reason);
            Content {
                summary: view! { {decision}" "<small>{reason}</small> }.into_any(),
                figure: chart::view(session),
                purposes: &[Purpose::Load],
            }
        }
    }
}

/// Draws the tile of `subject`. Its summary is highlighted while the caption is about that subject.
pub(super) fn view(session: Session, subject: Subject) -> AnyView {
    let Content {
        summary,
        figure,
        purposes,
    } = content(session, subject);
    let class = text(move || {
        let is_current = session.with(|view| view.sentence.subject) == Some(subject);
        if is_current { "now" } else { "" }.into()
    });
    view! {
        <a class="closer" href=text(move || link(session, subject))>
            "Look closer"<span class="sr">" at "{subject.title()}</span>
            <span aria-hidden="true">" →"</span>
        </a>
        <p class=class>{summary}</p>
        <figure aria-hidden="true">{figure}</figure>
        <div class="do">{buttons(session, purposes)}</div>
    }
    .into_any()
}

/// Returns the URL that opens the current moment in the laboratory.
fn link(session: Session, subject: Subject) -> String {
    let address = session.address();
    let mut moment = Moment {
        at: Some(session.with(|view| view.at)),
        speed: Some(Speed::REAL_TIME),
        subject: Some(subject),
        ..Moment::default()
    };
    moment.view.own_actions = Some(address.own_actions).filter(|own| !own.is_empty());
    format!("lab.html#{}{}", address.scenario, moment.write())
}

/// Draws one version of the set: its elements, and the nodes that hold it.
fn version(version: &Version) -> AnyView {
    let slot = |element| {
        if version.elements.contains(&element) {
            fruit(element)
        } else {
            view! { <i /> }.into_any()
        }
    };
    let elements = if version.elements.is_empty() {
        "empty".into_any()
    } else {
        Element::ALL.into_iter().map(slot).collect_view().into_any()
    };
    let name = |&(node, is_cut_off): &(NodeId, bool)| match (is_cut_off, version.nodes.len()) {
        (false, _) => format!("{node} ").into_any(),
        (true, 1) => view! { <em>{format!("{node}, cut off")}</em> }.into_any(),
        (true, _) => view! { <em>{format!("{node} ")}</em> }.into_any(),
    };
    let names = match version.nodes.len() {
        ..=MAX_NAMES => version.nodes.iter().map(name).collect_view().into_any(),
        many => format!("{many} nodes").into_any(),
    };
    view! { <div class="version"><div>{elements}</div><span>{names}</span></div> }.into_any()
}

fn tombstone(element: Element) -> AnyView {
    icon(Item {
        element,
        is_tombstone: true,
    })
}

/// Shows which nodes have confirmed the tombstone. Without a tombstone, explains what one is.
fn confirmations(nodes: &[(NodeId, bool)]) -> AnyView {
    if nodes.is_empty() {
        return "A removal leaves a tombstone, which tells the other replicas what to remove."
            .into_any();
    }
    chips("who", nodes)
}

/// Draws a chip for each node, with a tick if the node's flag is set.
fn chips(class: &'static str, nodes: &[(NodeId, bool)]) -> AnyView {
    let chip = |&(node, is_ticked): &(NodeId, bool)| {
        let tick = is_ticked.then(|| view! { <Icon name=IconName::Check /> });
        view! { <li class=if is_ticked { "has" } else { "" }>{tick}{node.to_string()}</li> }
    };
    view! { <ul class=class>{nodes.iter().map(chip).collect_view()}</ul> }.into_any()
}
