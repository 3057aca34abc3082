//! Draws one node of the ring: its shape, its replica of the set, its name and its CPU usage.

use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_engine::dashboard::protocol::{Condition, Control, Element, Item, Node, Rank, View};

use super::cursor::Stop;
use super::parts::{icon, redrawn, text};
use super::session::Session;
use crate::format;

/// The CPU usage at which the gauge turns red, in thousandths.
const HOT_CPU_PERMILLE: u32 = 800;

/// Looks up a node. A stopped node is missing, although the ring keeps its DOM elements.
fn find_node(view: &View, id: NodeId) -> Option<&Node> {
    view.nodes.iter().find(|node| node.id == id)
}

/// Looks up an element or its tombstone on a node, with the control that a click on it triggers.
fn find_item(view: &View, id: NodeId, element: Element) -> Option<(Item, Option<Control>)> {
    let mut items = find_node(view, id)?.items.iter().copied();
    items.find(|(item, _)| item.element == element)
}

/// How a node's condition is shown.
struct Appearance {
    class: &'static str,
    label: &'static str,
    /// Follows the label where there is room.
    suffix: &'static str,
}

const fn appearance(condition: Condition) -> Appearance {
    let (class, label, suffix) = match condition {
        Condition::Crashed => ("crashed", "Crashed", ""),
        Condition::CutOffServing => ("cut", "Cut off", ", still serving"),
        Condition::CutOff => ("cut", "Cut off", ""),
        Condition::Booting => ("booting", "Booting", ""),
        Condition::Draining => ("draining", "Draining", ""),
        Condition::Leader => ("leader", "Leader", ""),
        Condition::Candidate => ("candidate", "Candidate", ""),
        Condition::Worker => ("", "Worker", ""),
        Condition::Follower => ("", "", ""),
    };
    Appearance {
        class,
        label,
        suffix,
    }
}

/// Returns the CSS class of a node's condition.
pub(super) fn class(session: Session, id: NodeId) -> &'static str {
    session.with(|view| find_node(view, id).map_or("", |node| appearance(node.condition).class))
}

pub(super) fn view(session: Session, id: NodeId) -> AnyView {
    let read = move |describe: fn(&Node) -> String| {
        text(move || session.with(|view| find_node(view, id).map_or_default(describe)))
    };
    let shape = read(|node| {
        let symbol = match node.rank {
            Rank::Leader => "#hexagon",
            Rank::Voter => "#circle",
            Rank::Worker => "#square",
        };
        symbol.into()
    });
    let empty = read(|node| {
        let is_running = node.usage.is_some();
        if is_running && node.items.is_empty() {
            "empty"
        } else {
            ""
        }
        .into()
    });
    let name = view! {
        <b>{id.to_string()}</b>" "{read(|node| appearance(node.condition).label.into())}
        <span>{read(|node| appearance(node.condition).suffix.into())}</span>
    };
    let element_button = |element| {
        let item = move |view: &View| find_item(view, id, element).map(|(item, _)| item);
        button(
            session,
            Stop {
                node: id,
                element: Some(element),
            },
            redrawn(session, item, |item| item.map(icon).into_any()),
        )
    };
    view! {
        <svg viewBox="0 0 100 100" aria-hidden="true">
            <use_ href=shape />
            <path class="cross" d="m39 37 22 22m0-22-22 22" />
        </svg>
        <span class="empty" aria-hidden="true">{empty}</span>
        {button(session, Stop::name_of(id), name.into_any())}
        {Element::ALL.map(element_button).into_iter().collect::<Vec<_>>()}
        {redrawn(session, move |view| find_node(view, id)?.usage, |usage| usage.map(gauge).into_any())}
    }
    .into_any()
}

/// Draws the CPU usage, which is in thousandths, and the number of queued requests.
fn gauge((cpu, queue): (u32, u64)) -> AnyView {
    let percent = format::percent(cpu);
    let class = if cpu >= HOT_CPU_PERMILLE {
        "cpu hot"
    } else {
        "cpu"
    };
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

/// Draws the button of a node's name, or of one of its four element slots.
fn button(session: Session, stop: Stop, content: AnyView) -> AnyView {
    let Stop { node: id, element } = stop;
    let control = move || {
        session.with(|view| match element {
            Some(element) => find_item(view, id, element).and_then(|(_, control)| control),
            None => find_node(view, id)?.control,
        })
    };
    let label = text(move || session.with(|view| label(view, stop, control()).unwrap_or_default()));
    let tooltip = text(move || control().map_or_default(describe));
    view! {
        <button
            id=stop.dom_id()
            class=element.map_or("name".into(), |element| format!("place {}", element.name()))
            type="button"
            tabindex=move || session.cursor.tab_index(stop)
            title=tooltip
            aria-label=label
            aria-disabled=move || tooltip.read().is_empty().then_some("true")
            hidden=move || label.read().is_empty()
            on:focus=move |_| session.cursor.set(stop)
            on:click=move |_| session.act(control())
        >
            {content}
        </button>
    }
    .into_any()
}

/// Describes what a click on a control does.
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

/// Returns a button's label for screen readers. An empty slot has no label.
fn label(view: &View, stop: Stop, control: Option<Control>) -> Option<String> {
    let id = stop.node;
    let Some(element) = stop.element else {
        let action = control.map(|control| format!(". {}", describe(control)));
        return Some(summary(find_node(view, id)?) + &action.unwrap_or_default());
    };
    let (item, _) = find_item(view, id, element)?;
    let kind = if item.is_tombstone {
        "Tombstone of "
    } else {
        ""
    };
    Some(control.map_or_else(|| format!("{kind}{} on {id}", element.name()), describe))
}

/// Describes a node, as in `n1, leader, CPU 100%, 226 queued, holds apple and pear, tombstone of lemon`.
fn summary(node: &Node) -> String {
    // The name must contain the visible text, so that speech input finds the button.
    let Appearance { label, suffix, .. } = appearance(node.condition);
    let mut parts = vec![node.id.to_string(), label.to_lowercase() + suffix];
    if let Some((cpu, queue)) = node.usage {
        parts.push(format!("CPU {}", format::percent(cpu)));
        parts.extend((queue > 0).then(|| format!("{} queued", format::thousands(queue))));
        let list = |is_tombstone| {
            let items = node
                .items
                .iter()
                .filter(|(item, _)| item.is_tombstone == is_tombstone);
            let names: Vec<_> = items.map(|(item, _)| item.element.name()).collect();
            (!names.is_empty()).then(|| names.join(" and "))
        };
        parts.push(format!(
            "holds {}",
            list(false).as_deref().unwrap_or("nothing")
        ));
        parts.extend(list(true).map(|names| format!("tombstone of {names}")));
    }
    parts.retain(|part| !part.is_empty());
    parts.join(", ")
}
