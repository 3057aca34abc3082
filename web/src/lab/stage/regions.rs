//! The line below the stage that says which nodes are in which region.

use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_sim::Snapshot;

use crate::lab::state::LabState;

/// Lists each region with its nodes. A run without regions has no such line.
pub(super) fn line(state: LabState) -> AnyView {
    let regions = state.view(members);
    let entry = |(name, nodes): (String, Vec<NodeId>)| {
        let nodes: Vec<_> = nodes.iter().map(ToString::to_string).collect();
        view! { <li><b>{name}</b>" "{nodes.join(", ")}</li> }
    };
    let list = move || {
        let regions = regions.get();
        (!regions.is_empty()).then(|| {
            view! { <ul class="regions" aria-label="Regions">{regions.into_iter().map(entry).collect_view()}</ul> }
        })
    };
    list.into_any()
}

/// The regions that have nodes, in the order of their first node.
fn members(snapshot: &Snapshot) -> Vec<(String, Vec<NodeId>)> {
    let mut regions: Vec<(String, Vec<NodeId>)> = Vec::new();
    for node in &snapshot.nodes {
        let Some(region) = &node.region else { continue };
        match regions.iter_mut().find(|(name, _)| name == region) {
            Some((_, nodes)) => nodes.push(node.id),
            None => regions.push((region.clone(), vec![node.id])),
        }
    }
    regions
}
