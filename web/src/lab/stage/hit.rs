//! The buttons over the ring's canvas: one for each node, and one for each link of the selected node.
//!
//! Twenty nodes have 190 links, which would be far too many tab stops. So all nodes share one tab stop, and the arrow
//! keys move between them. Only the selected node's links have buttons, and they share a second tab stop.

use leptos::ev::MouseEvent;
use leptos::prelude::*;
use quorate_base::NodeId;

use super::figure::spoken;
use super::hover::{describe_link, explain_role};
use super::scene::SizedScene;
use crate::lab::arrows::move_focus;
use crate::lab::state::{LabState, Selection};
use crate::shared::canvas::Point;

/// The two groups of buttons.
#[component]
pub(super) fn NodeAndLinkButtons(
    /// The scene that gives the buttons their positions.
    sized_scene: Memo<Option<SizedScene>>,
) -> impl IntoView {
    let state = expect_context::<LabState>();
    let nodes = Memo::new(move |_| {
        state
            .frame
            .read()
            .nodes
            .iter()
            .map(|node| node.id)
            .collect::<Vec<_>>()
    });
    let last_focus = RwSignal::new(None::<NodeId>);
    // The tab stop is the selected node, or else the last focused node, or else the first node.
    let tab_stop = Memo::new(move |_| {
        let nodes = nodes.read();
        let selected = match state.selection.get() {
            Selection::Node(node) => Some(node),
            _ => None,
        };
        let wanted = selected
            .or(last_focus.get())
            .filter(|node| nodes.contains(node));
        wanted.or_else(|| nodes.first().copied())
    });
    view! {
        <div role="group" aria-label="Nodes" on:keydown=move |event| move_focus(&event)>
            <For each=move || nodes.get() key=|node| *node let:node>
                <NodeButton node sized_scene tab_stop last_focus />
            </For>
        </div>
        <LinkButtons sized_scene />
    }
}

/// The button over one node.
#[component]
fn NodeButton(
    node: NodeId,
    sized_scene: Memo<Option<SizedScene>>,
    tab_stop: Memo<Option<NodeId>>,
    last_focus: RwSignal<Option<NodeId>>,
) -> impl IntoView {
    let state = expect_context::<LabState>();
    let style = Memo::new(move |_| {
        let sized_scene = sized_scene.read();
        let SizedScene { scene, extent } = sized_scene.as_ref()?;
        let place = scene.ring.place(node)?;
        let diameter = scene.ring.hit_radius() * 2.0 * extent.unit;
        Some(format!(
            "{};width:{diameter:.1}px;height:{diameter:.1}px",
            position(place.at, extent.unit)
        ))
    });
    let label = Memo::new(move |_| {
        let snapshot = state.reading.read();
        let Some(view) = snapshot.nodes.iter().find(|view| view.id == node) else {
            return node.to_string();
        };
        spoken(&snapshot, view)
    });
    let is_hovered = RwSignal::new(false);
    // Explaining a role searches the history, which is slow. So only the hovered or focused node gets an explanation.
    let tooltip = move || {
        let is_wanted = is_hovered.get() || last_focus.get() == Some(node);
        if !is_wanted {
            return label.get();
        }
        let (snapshot, end) = (state.reading.read(), state.run.read().end);
        let explanation = state.with_history(|history| explain_role(history, &snapshot, node, end));
        format!("{}. {}", label.get(), explanation.unwrap_or_default())
    };
    let select = move |event: MouseEvent| {
        event.stop_propagation();
        state.selection.set(Selection::Node(node));
    };
    view! {
        <button
            class="node-hit"
            data-part=node.to_string()
            type="button"
            style=style
            tabindex=move || if tab_stop.get() == Some(node) { "0" } else { "-1" }
            aria-pressed=move || (state.selection.get() == Selection::Node(node)).to_string()
            aria-label=label
            title=tooltip
            data-tip
            on:mouseenter=move |_| is_hovered.set(true)
            on:mouseleave=move |_| is_hovered.set(false)
            on:focus=move |_| last_focus.set(Some(node))
            on:click=select
        ></button>
    }
}

/// The buttons on the links of one node, the *hub*. This is the selected node, or one end of the selected link.
#[component]
fn LinkButtons(sized_scene: Memo<Option<SizedScene>>) -> impl IntoView {
    let state = expect_context::<LabState>();
    let hub = Memo::new(
        move |previous_hub: Option<&Option<NodeId>>| match state.selection.get() {
            Selection::Node(node) => Some(node),
            // Keep the hub when one of its links is selected, so that the buttons stay in place.
            Selection::Link(a, b) => {
                let is_b_the_hub = previous_hub.copied().flatten() == Some(b);
                Some(if is_b_the_hub { b } else { a })
            }
            _ => None,
        },
    );
    let links = Memo::new(move |_| {
        let (Some(hub), Some(SizedScene { scene, .. })) = (hub.get(), &*sized_scene.read()) else {
            return Vec::new();
        };
        // Links to workers get no button. Otherwise a large cluster would have fifty of them.
        scene
            .figures
            .iter()
            .filter(|other| other.runs_raft && other.node != hub)
            .map(|other| (hub.min(other.node), hub.max(other.node)))
            .collect()
    });
    view! {
        <div
            role="group"
            aria-label=move || hub.get().map_or_else(String::new, |hub| format!("Links of {hub}"))
            hidden=move || hub.get().is_none()
            on:keydown=move |event| move_focus(&event)
        >
            <For each=move || links.get() key=|link| *link let:link>
                <LinkButton link links sized_scene />
            </For>
        </div>
    }
}

/// The button on one link. `links` has all links of the group.
#[component]
fn LinkButton(
    link: (NodeId, NodeId),
    links: Memo<Vec<(NodeId, NodeId)>>,
    sized_scene: Memo<Option<SizedScene>>,
) -> impl IntoView {
    let state = expect_context::<LabState>();
    let (a, b) = link;
    let selection = Selection::Link(a, b);
    let style = Memo::new(move |_| {
        let sized_scene = sized_scene.read();
        let SizedScene { scene, extent } = sized_scene.as_ref()?;
        Some(position(
            scene.ring.link_button_position(a, b)?,
            extent.unit,
        ))
    });
    let label = Memo::new(move |_| {
        let condition = describe_link(&state.reading.read(), link);
        format!("Link {a}–{b}, {condition}")
    });
    let is_tab_stop = move || match state.selection.get() {
        selected @ Selection::Link(..) => selected == selection,
        _ => links.read().first() == Some(&link),
    };
    let select = move |event: MouseEvent| {
        event.stop_propagation();
        state.selection.set(selection);
    };
    view! {
        <button
            class="link-hit"
            type="button"
            style=style
            tabindex=move || if is_tab_stop() { "0" } else { "-1" }
            aria-pressed=move || (state.selection.get() == selection).to_string()
            aria-label=label
            title=label
            data-tip
            on:click=select
        ></button>
    }
}

/// The CSS that places a button at a point of the canvas. `unit` is the number of CSS pixels per canvas unit.
pub(super) fn position(at: Point, unit: f64) -> String {
    format!("left:{:.1}px;top:{:.1}px", at.x * unit, at.y * unit)
}
