//! The four tiles. Each has a summary, a picture of the evidence, its buttons and a link to the laboratory.

use leptos::prelude::*;
use quorate_base::NodeId;

use super::chart;
use super::parts::{buttons, fruit, icon, redrawn, text};
use super::session::Session;
use crate::protocol::dashboard::{Element, Item, Purpose, Version, View};
use crate::shared::icon::{Icon, IconName};
use crate::shared::moment::Moment;
use crate::speed::Speed;
use crate::subject::Subject;

/// A row of the tile Merges names at most this many nodes.
const MOST_NAMES: usize = 5;

pub(super) fn view(session: Session, subject: Subject) -> AnyView {
    let read =
        move |field: fn(&View) -> &String| text(move || session.with(|it| field(it).clone()));
    let (summary, picture, purposes): (_, _, &[Purpose]) = match subject {
        Subject::Merges => (
            read(|it| &it.merges.text).into_any(),
            redrawn(session, |it| it.merges.versions.clone(), |all| all.iter().map(version).collect_view().into_any()),
            &[Purpose::Add, Purpose::Connection],
        ),
        Subject::Tombstones => {
            let featured = redrawn(session, |it| it.tombstones.element, |it| it.map(tombstone).into_any());
            (
                (featured, read(|it| &it.tombstones.text)).into_any(),
                redrawn(session, |it| it.tombstones.chips.clone(), |it| confirmations(it)),
                &[Purpose::Remove],
            )
        }
        Subject::Elections => (
            read(|it| &it.elections.text).into_any(),
            redrawn(session, |it| it.elections.chips.clone(), |it| chips("who votes", it)),
            &[Purpose::Crash, Purpose::Restart],
        ),
        Subject::Scaling => (
            view! { {read(|it| &it.scaling.text)}" "<small>{read(|it| &it.scaling.reason)}</small> }.into_any(),
            chart::view(session),
            &[Purpose::Load],
        ),
    };
    let class = text(move || {
        let is_named = session.with(|it| it.sentence.subject) == Some(subject);
        if is_named { "now" } else { "" }.into()
    });
    view! {
        <a class="closer" href=text(move || link(session, subject))>
            <span class="wide">"Look closer"<span class="sr">" at "{subject.title()}</span></span>
            <span aria-hidden="true">" →"</span>
        </a>
        <p class=class>{summary}</p>
        <figure aria-hidden="true">{picture}</figure>
        <div class="do">{buttons(session, purposes)}</div>
    }
    .into_any()
}

/// The address of this very moment in the laboratory.
fn link(session: Session, subject: Subject) -> String {
    let address = session.address();
    let moment = Moment {
        at: Some(session.with(|it| it.at)),
        speed: Some(Speed::REAL_TIME),
        subject: Some(subject),
        ..Moment::default()
    };
    format!("lab.html#{}{}", address.scenario, moment.write())
}

fn version(version: &Version) -> AnyView {
    let place = |element| {
        if version.elements.contains(&element) {
            fruit(element)
        } else {
            view! { <i /> }.into_any()
        }
    };
    let elements = if version.elements.is_empty() {
        "empty".into_any()
    } else {
        Element::ALL
            .into_iter()
            .map(place)
            .collect_view()
            .into_any()
    };
    let name = |&(node, is_cut_off): &(NodeId, bool)| match (is_cut_off, version.nodes.len()) {
        (false, _) => format!("{node} ").into_any(),
        (true, 1) => view! { <em>{format!("{node}, cut off")}</em> }.into_any(),
        (true, _) => view! { <em>{format!("{node} ")}</em> }.into_any(),
    };
    let names = match version.nodes.len() {
        ..=MOST_NAMES => version.nodes.iter().map(name).collect_view().into_any(),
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

fn confirmations(nodes: &[(NodeId, bool)]) -> AnyView {
    if nodes.is_empty() {
        return "A removal leaves a tombstone, which tells the other replicas what to remove."
            .into_any();
    }
    chips("who", nodes)
}

fn chips(class: &'static str, nodes: &[(NodeId, bool)]) -> AnyView {
    let chip = |&(node, is_ticked): &(NodeId, bool)| {
        let tick = is_ticked.then(|| view! { <Icon name=IconName::Check /> });
        view! { <li class=if is_ticked { "has" } else { "" }>{tick}{node.to_string()}</li> }
    };
    view! { <ul class=class>{nodes.iter().map(chip).collect_view()}</ul> }.into_any()
}
