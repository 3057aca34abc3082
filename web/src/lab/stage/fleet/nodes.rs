//! Shows the selected policy's nodes as tiles, each with its state, CPU usage and queue.

use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_sim::{NodeView, ProcessState, Snapshot};

use crate::format::{self, percent};
use crate::lab::arrows::move_focus;
use crate::lab::stage::facts::{self, node_button};
use crate::lab::state::LabState;
use crate::protocol::Run;

/// The maximum number of dots that show a queue.
const MAX_DOTS: u64 = 20;
/// With more nodes than this, a tile has less text.
const MAX_DETAILED_TILES: usize = 10;
/// With more nodes than this, a tile shows only the node's name.
const MAX_COMPACT_TILES: usize = 17;

/// The distance between the requests on the feed, in pixels, when the load would saturate the largest allowed fleet.
const MIN_SPACING: u64 = 10;
/// The limit of that distance under a light load.
const MAX_SPACING: u64 = 60;

/// The contents of one node's tile.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Tile {
    class: &'static str,
    /// Its CPU usage, or how far it has booted, in percent.
    fill: u64,
    /// The large text: the CPU usage, or the remaining boot time.
    value: String,
    caption: &'static str,
    /// The length of its queue. Each dot stands for two seconds of work.
    dots: u64,
    is_leader: bool,
}

impl Tile {
    fn new(snapshot: &Snapshot, node: &NodeView, run: &Run) -> Self {
        let scale_out_threshold = snapshot.scaling.cpu_thresholds.map_or(1_000, |(up, _)| up);
        let status = facts::status(snapshot, node);
        let mut tile = Self {
            class: if node.cpu_permille >= scale_out_threshold {
                "tile hot"
            } else {
                "tile"
            },
            fill: u64::from(node.cpu_permille) / 10,
            value: percent(node.cpu_permille),
            caption: if status == "ready" { "CPU" } else { status },
            dots: node
                .queue
                .div_ceil(2 * u64::from(run.fleet.capacity.max(1)))
                .min(MAX_DOTS),
            is_leader: snapshot.leader == Some(node.id),
        };
        match node.process {
            ProcessState::Starting { until } => {
                let remaining = until.since(snapshot.now);
                tile.class = "tile booting";
                tile.fill = run.startup.since(remaining).0 * 100 / run.startup.0.max(1);
                tile.value = format!("{} s", remaining.0.div_ceil(1_000_000));
            }
            ProcessState::Crashed => {
                tile = Self {
                    class: "tile down",
                    value: "×".into(),
                    caption: status,
                    ..Self::default()
                };
            }
            ProcessState::Draining => tile.class = "tile draining",
            // The node is paused or cut off.
            ProcessState::Running | ProcessState::Paused if status != "ready" => {
                tile.class = "tile faulty";
            }
            ProcessState::Running | ProcessState::Paused => {}
        }
        tile
    }
}

/// The row of tiles, below the feed: an animated line of requests from the load balancer.
pub(super) fn nodes(state: LabState) -> AnyView {
    let nodes = state.view(|snapshot| {
        snapshot
            .nodes
            .iter()
            .map(|node| node.id)
            .collect::<Vec<_>>()
    });
    // The feed ends above the last node that receives requests.
    let last_fed = state.view(|snapshot| {
        snapshot
            .nodes
            .iter()
            .rposition(receives_requests)
            .unwrap_or(0)
    });
    // The higher the load, the closer together the requests on the feed. Without load, there are none.
    let spacing = state.view(move |snapshot| {
        let fleet = state.run.read().fleet;
        let max_capacity = u64::from(fleet.capacity) * u64::from(fleet.most) * 1_000;
        (MIN_SPACING * max_capacity)
            .checked_div(snapshot.scaling.rate_milli)
            .map(|pixels| pixels.clamp(MIN_SPACING, MAX_SPACING))
    });
    let style = move || {
        let (count, spacing) = (nodes.read().len().max(1), spacing.get().unwrap_or(0));
        format!(
            "--columns:{count};--fed:{};--spacing:{spacing}",
            last_fed.get()
        )
    };
    let rate = state.view(|snapshot| format::exact_rate(snapshot.scaling.rate_milli));
    let waiting = state
        .view(|snapshot| format::thousands(snapshot.nodes.iter().map(|node| node.queue).sum()));
    let capacity = state.of_run(|run| format::thousands(run.fleet.capacity.into()));
    view! {
        <div
            class="fleet"
            data-part="nodes"
            class:many=move || nodes.read().len().gt(&MAX_DETAILED_TILES)
            class:rows=move || nodes.read().len().gt(&MAX_COMPACT_TILES)
            class:flowing=state.running
            class:idle=move || spacing.get().is_none()
            style=style
        >
            <header>
                <p><b>{rate}</b>" requests a second"</p>
                <p data-part="waiting">"Waiting: "{waiting}</p>
                <p>"Each node serves "{capacity}" a second"</p>
            </header>
            <div class="tiles" role="group" aria-label="Nodes" on:keydown=move |event| move_focus(&event)>
                <i class="feed"></i>
                <For each=move || nodes.get() key=|node| *node children=move |node| tile(state, node, nodes) />
            </div>
        </div>
    }
    .into_any()
}

/// Whether the load balancer sends requests to a node. The load balancer does not notice that a node is paused.
const fn receives_requests(node: &NodeView) -> bool {
    matches!(node.process, ProcessState::Running | ProcessState::Paused)
}

/// One node's tile, as a button that selects the node.
fn tile(state: LabState, node: NodeId, nodes: Memo<Vec<NodeId>>) -> AnyView {
    let tile = state.view(move |snapshot| {
        let view = facts::find(snapshot, node);
        view.map_or_else(Tile::default, |view| {
            Tile::new(snapshot, view, &state.run.read())
        })
    });
    // CSS draws the values from `data-` attributes, so the node's name is the only visible text in the DOM. The
    // button's accessible name starts with that text and includes the values.
    let content = move || {
        let tile = tile.get();
        let part = format!("{node} {}", tile.caption);
        let style = format!(
            "--fill:{}%;--rows:{};--rest:{}",
            tile.fill,
            tile.dots / 4,
            tile.dots % 4
        );
        view! {
            <span class=tile.class style=style>
                <i class="drop"></i>
                <i class="queue"></i>
                <span class="body" data-part=part data-value=tile.value data-caption=tile.caption>
                    <b class:leads=tile.is_leader>{node.to_string()}</b>
                </span>
            </span>
        }
    };
    let is_first = Signal::derive(move || nodes.read().first() == Some(&node));
    node_button(node, is_first, content.into_any())
}
