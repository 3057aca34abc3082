//! Regions: groups of nodes with a delay between each two.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_json::FieldError;
use serde::{Deserialize, Serialize};

use super::Scenario;
use super::limits::{NODES, REGIONS, SPAN};

/// A place with some of a simulation's nodes, such as a data center.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Region {
    /// The region's name.
    pub name: String,
    /// The nodes in this region. A node that no region lists is placed by its ID: n1 in the first region, n2 in the
    /// second, and so on in turn.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "schema", schemars(extend("items" = { "type": "integer", "format": "node" })))]
    pub nodes: Vec<NodeId>,
    /// The one-way delay to other regions by name, in microseconds. It applies in both directions, so give it once for
    /// each pair.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[cfg_attr(feature = "schema", schemars(extend(
        "additionalProperties" = { "type": "integer", "format": "micros", "maximum": SPAN.end().0 }
    )))]
    pub delay_to: BTreeMap<String, Micros>,
}

impl Region {
    /// Returns the delay between two regions, whichever of them states it.
    fn delay(&self, other: &Self) -> Option<Micros> {
        let there = self.delay_to.get(&other.name);
        there.or(other.delay_to.get(&self.name)).copied()
    }
}

impl Scenario {
    /// Returns the region that lists a node, or else the one whose turn it is. Returns `None` without regions.
    pub(crate) fn region_of(&self, id: NodeId) -> Option<&Region> {
        let mut regions = self.regions.iter();
        regions
            .find(|region| region.nodes.contains(&id))
            .or_else(|| {
                let turn = usize::try_from(id.0.checked_sub(1)?).ok()?;
                self.regions.get(turn.checked_rem(self.regions.len())?)
            })
    }
}

/// The delay between the regions of each two nodes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Distances {
    /// By the IDs of the sender and the receiver, from 1. It is empty without regions.
    rows: Arc<[Vec<Micros>]>,
}

impl Distances {
    /// Computes the delays of a validated scenario.
    pub(crate) fn of(scenario: &Scenario) -> Self {
        let places: Vec<&Region> = scenario
            .node_ids()
            .filter_map(|id| scenario.region_of(id))
            .collect();
        let row = |from: &&Region| {
            let delays = places.iter().map(|to| from.delay(to));
            delays.map(Option::unwrap_or_default).collect()
        };
        let rows = places.iter().map(row).collect();
        Self { rows }
    }

    /// Returns the delay between two nodes. It is zero for a client, which is next to the node that it calls.
    #[inline]
    pub(crate) fn between(&self, from: NodeId, to: NodeId) -> Micros {
        let index = |id: NodeId| usize::try_from(id.0.wrapping_sub(1)).unwrap_or(usize::MAX);
        let row = self.rows.get(index(from));
        let delay = row.and_then(|row| row.get(index(to)));
        delay.copied().unwrap_or_default()
    }
}

/// Checks that names and nodes are unique, and that each pair of regions has exactly one delay.
pub(super) fn check(regions: &[Region]) -> Result<(), FieldError> {
    if regions.len() > REGIONS {
        let what = format!("must have at most {REGIONS} regions");
        return Err(FieldError::at("regions", &what));
    }
    let mut placed = BTreeSet::new();
    for (index, region) in regions.iter().enumerate() {
        let refuse = |field: &str, what: String| {
            Err(FieldError::at(format!("regions[{index}].{field}"), &what))
        };
        for node in &region.nodes {
            if !u32::try_from(node.0).is_ok_and(|id| NODES.contains(&id)) {
                return refuse("nodes", format!("there is no {node}: IDs are 1 to 100"));
            }
            if !placed.insert(*node) {
                return refuse("nodes", format!("{node} is listed twice; keep one"));
            }
        }
        for (name, delay) in &region.delay_to {
            if *name == region.name || regions.iter().all(|other| other.name != *name) {
                return refuse("delay_to", format!("`{name}` is not another region"));
            }
            if !SPAN.contains(delay) {
                return refuse("delay_to", "must be at most an hour".into());
            }
        }
        for earlier in &regions[..index] {
            let name = &earlier.name;
            if *name == region.name {
                return refuse("name", format!("`{name}` names two regions; rename one"));
            }
            let is_stated_there = earlier.delay_to.contains_key(&region.name);
            match (region.delay_to.contains_key(name), is_stated_there) {
                (false, false) => return refuse("delay_to", format!("add the delay to `{name}`")),
                (true, true) => {
                    return refuse("delay_to", format!("`{name}` has this delay too; keep one"));
                }
                _ => {}
            }
        }
    }
    Ok(())
}
