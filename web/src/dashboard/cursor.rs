//! Keyboard navigation in the list of nodes, which is a single tab stop.
//!
//! Left and Right move between nodes. Up and Down move between the name and the elements of one node.

use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_engine::dashboard::protocol::{Element, Node};
use wasm_bindgen::JsCast as _;
use web_sys::{FocusOptions, HtmlElement};

/// A button that the cursor can be on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Stop {
    pub(super) node: NodeId,
    /// `None` stands for the button with the node's name.
    pub(super) element: Option<Element>,
}

impl Stop {
    /// Returns the stop of a node's name.
    pub(super) const fn name_of(node: NodeId) -> Self {
        Self {
            node,
            element: None,
        }
    }

    /// Returns the DOM ID of the button.
    pub(super) fn dom_id(self) -> String {
        format!(
            "{}-{}",
            self.node,
            self.element.map_or("name", Element::name)
        )
    }
}

/// The one button of the list that the Tab key reaches.
#[derive(Clone, Copy)]
pub(super) struct Cursor(RwSignal<Stop>);

impl Cursor {
    pub(super) fn new() -> Self {
        Self(RwSignal::new(Stop::name_of(NodeId(1))))
    }

    pub(super) fn tab_index(self, stop: Stop) -> &'static str {
        if self.0.get() == stop { "0" } else { "-1" }
    }

    pub(super) fn set(self, stop: Stop) {
        self.0.set(stop);
    }

    /// Moves the focus if the event is an arrow key. The focus wraps around at the ends.
    pub(super) fn handle_key(self, event: &KeyboardEvent, nodes: &[Node]) {
        let current = self.0.get_untracked();
        let current_name = Stop::name_of(current.node);
        let all_names = || nodes.iter().map(|node| Stop::name_of(node.id)).collect();
        let within_node = || {
            stops(nodes)
                .filter(|stop| stop.node == current.node)
                .collect()
        };
        let (cycle, from, is_forward): (Vec<Stop>, _, _) = match event.key().as_str() {
            "ArrowRight" => (all_names(), current_name, true),
            "ArrowLeft" => (all_names(), current_name, false),
            "ArrowDown" => (within_node(), current, true),
            "ArrowUp" => (within_node(), current, false),
            _ => return,
        };
        if let Some(index) = cycle.iter().position(|stop| *stop == from) {
            event.prevent_default();
            let step = if is_forward { 1 } else { cycle.len() - 1 };
            focus(cycle[(index + step) % cycle.len()]);
        }
    }

    /// Moves the cursor if its button does not exist in `nodes`: to the name of the same node, or to the name of the
    /// previous node if that node has stopped.
    ///
    /// Call it before the views change, because the focus is lost when the focused button is removed.
    pub(super) fn stay_within(self, nodes: &[Node]) {
        let current = self.0.get_untracked();
        if stops(nodes).any(|stop| stop == current) {
            return;
        }
        let nearest = nodes.iter().rfind(|node| node.id <= current.node);
        let next = Stop::name_of(nearest.map_or(NodeId(1), |node| node.id));
        self.set(next);
        let has_focus = document()
            .active_element()
            .is_some_and(|focused| focused.id() == current.dom_id());
        if has_focus {
            focus(next);
        }
    }
}

/// Returns all stops in order: for each node its name, and then its elements.
fn stops(nodes: &[Node]) -> impl Iterator<Item = Stop> {
    nodes.iter().flat_map(|node| {
        let elements = node.items.iter().map(|(item, _)| Stop {
            node: node.id,
            element: Some(item.element),
        });
        std::iter::once(Stop::name_of(node.id)).chain(elements)
    })
}

fn focus(stop: Stop) {
    if let Some(button) = document().get_element_by_id(&stop.dom_id()) {
        let options = FocusOptions::new();
        options.set_prevent_scroll(true);
        // If the button cannot take the focus, the focus stays where it is.
        let _ = button
            .unchecked_into::<HtmlElement>()
            .focus_with_options(&options);
    }
}
