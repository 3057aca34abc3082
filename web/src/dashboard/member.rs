//! One node of the ring: its shape, its copy of the set, its name and its CPU.

use leptos::prelude::*;
use quorate_base::NodeId;

use super::cursor::{self, Stop};
use super::parts::{icon, redrawn, text};
use super::session::Session;
use crate::format;
use crate::protocol::dashboard::{Condition, Control, Element, Item, Node, Rank, View};

/// The CPU usage at which the gauge turns red, in thousandths.
const HOT: u32 = 800;

/// A node that has stopped is missing from the view a moment before its elements are removed.
fn find(view: &View, id: NodeId) -> Option<&Node> {
    view.nodes.iter().find(|it| it.id == id)
}

fn find_item(view: &View, id: NodeId, element: Element) -> Option<(Item, Option<Control>)> {
    let mut items = find(view, id)?.items.iter().copied();
    items.find(|(item, _)| item.element == element)
}

/// A condition's class, its word, and the words that follow where there is room.
const fn wording(condition: Condition) -> (&'static str, &'static str, &'static str) {
    match condition {
        Condition::Crashed => ("crashed", "Crashed", ""),
        Condition::CutOffServing => ("cut", "Cut off", ", still serving"),
        Condition::CutOff => ("cut", "Cut off", ""),
        Condition::Booting => ("booting", "Booting", ""),
        Condition::Draining => ("draining", "Draining", ""),
        Condition::Leader => ("leader", "Leader", ""),
        Condition::Candidate => ("candidate", "Candidate", ""),
        Condition::Worker => ("", "Worker", ""),
        Condition::Follower => ("", "", ""),
    }
}

pub(super) fn class(session: Session, id: NodeId) -> &'static str {
    session.with(|view| find(view, id).map_or("", |it| wording(it.condition).0))
}

pub(super) fn view(session: Session, id: NodeId) -> AnyView {
    let read = move |describe: fn(&Node) -> String| {
        text(move || session.with(|view| find(view, id).map(describe).unwrap_or_default()))
    };
    let shape = read(|node| {
        let symbol = match node.rank {
            Rank::Leader => "#hexagon",
            Rank::Voter => "#circle",
            Rank::Worker => "#square",
        };
        symbol.into()
    });
    let empty = read(|it| {
        if it.usage.is_some() && it.items.is_empty() {
            "empty"
        } else {
            ""
        }
        .into()
    });
    let name = view! {
        <b>{id.to_string()}</b>" "{read(|it| wording(it.condition).1.into())}
        <span>{read(|it| wording(it.condition).2.into())}</span>
    };
    let place = |element| {
        let item = move |view: &View| find_item(view, id, element).map(|(item, _)| item);
        button(
            session,
            (id, Some(element)),
            redrawn(session, item, |it| it.map(icon).into_any()),
        )
    };
    view! {
        <svg viewBox="0 0 100 100" aria-hidden="true">
            <use_ href=shape />
            <path class="cross" d="m39 37 22 22m0-22-22 22" />
        </svg>
        <span class="empty" aria-hidden="true">{empty}</span>
        {button(session, (id, None), name.into_any())}
        {Element::ALL.map(place).into_iter().collect::<Vec<_>>()}
        {redrawn(session, move |view| find(view, id)?.usage, |it| it.map(gauge).into_any())}
    }
    .into_any()
}

fn gauge((cpu, queue): (u32, u64)) -> AnyView {
    let percent = format::percent(cpu);
    let class = if cpu >= HOT { "cpu hot" } else { "cpu" };
    let queue = (queue > 0)
        .then(|| view! { <span>{format!("{} queued", format::thousands(queue))}</span> });
    view! {
        <span class=class aria-hidden="true">
            <i class="gauge" style=format!("--cpu: {percent}") />
            <b>{percent.clone()}</b>
            {queue}
        </span>
    }
    .into_any()
}

/// The button of a node's name, or of one of its four places.
fn button(session: Session, stop: Stop, content: AnyView) -> AnyView {
    let (id, element) = stop;
    let control = move || {
        let control = session.with(|view| match element {
            Some(element) => find_item(view, id, element)?.1,
            None => find(view, id)?.control,
        });
        control.filter(|_| !session.is_narrow.get())
    };
    let label = text(move || session.with(|view| label(view, stop, control()).unwrap_or_default()));
    let tooltip = text(move || control().map(describe).unwrap_or_default());
    view! {
        <button
            id=cursor::id(stop)
            class=element.map_or("name".into(), |it| format!("place {}", it.name()))
            type="button"
            tabindex=move || session.cursor.tab_index(stop)
            title=tooltip
            aria-label=label
            aria-disabled=move || tooltip.read().is_empty().then_some("true")
            hidden=move || label.read().is_empty()
            disabled=move || session.is_narrow.get()
            on:focus=move |_| session.cursor.set(stop)
            on:click=move |_| session.act(control())
        >
            {content}
        </button>
    }
    .into_any()
}

fn describe(control: Control) -> String {
    match control {
        Control::Add { node, element } => format!("Add {} again on {node}", element.name()),
        Control::Remove { node, element } => format!("Remove {} on {node}", element.name()),
        Control::CutOff(node) => format!("Cut off {node}"),
        Control::Reconnect(node) => format!("Reconnect {node}"),
        Control::Restart(node) => format!("Restart {node}"),
        Control::Crash(_) | Control::SetLoad(_) => unreachable!("only the tiles offer these"),
    }
}

/// What a screen reader says of a button. An empty place has no label.
fn label(view: &View, (id, element): Stop, control: Option<Control>) -> Option<String> {
    let Some(element) = element else {
        let action = control.map(|it| format!(". {}", describe(it)));
        return Some(summary(find(view, id)?) + &action.unwrap_or_default());
    };
    let (item, _) = find_item(view, id, element)?;
    let kind = if item.is_tombstone {
        "Tombstone of "
    } else {
        ""
    };
    Some(control.map_or_else(|| format!("{kind}{} on {id}", element.name()), describe))
}

/// `n3, cut off, CPU 100%, 226 queued, holds apple and pear, tombstone of lemon`.
fn summary(node: &Node) -> String {
    let mut parts = vec![
        node.id.to_string(),
        wording(node.condition).1.to_lowercase(),
    ];
    if let Some((cpu, queue)) = node.usage {
        parts.push(format!("CPU {}", format::percent(cpu)));
        parts.extend((queue > 0).then(|| format!("{} queued", format::thousands(queue))));
        let list = |is_tombstone| {
            let items = node
                .items
                .iter()
                .filter(|(it, _)| it.is_tombstone == is_tombstone);
            let names: Vec<_> = items.map(|(it, _)| it.element.name()).collect();
            (!names.is_empty()).then(|| names.join(" and "))
        };
        parts.push(format!(
            "holds {}",
            list(false).as_deref().unwrap_or("nothing")
        ));
        parts.extend(list(true).map(|it| format!("tombstone of {it}")));
    }
    parts.retain(|it| !it.is_empty());
    parts.join(", ")
}
