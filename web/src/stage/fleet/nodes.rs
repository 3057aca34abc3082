//! Requests flow from the load balancer into the nodes, which boot, serve, queue and drain.

use leptos::prelude::*;
use quorate::NodeId;
use quorate_sim::{NodeView, ProcessState, Snapshot};

use crate::arrows::move_focus;
use crate::canvas::real;
use crate::format::{self, percent};
use crate::protocol::Run;
use crate::stage::facts::{self, node_button};
use crate::state::LabState;

/// The most nodes in one row.
const MOST_COLUMNS: usize = 17;
/// With more nodes than this, a tile has less text.
const FEW: usize = 10;

/// What is drawn of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Tile {
    class: &'static str,
    /// Its CPU usage, or how far it has booted, in percent.
    fill: u64,
    value: String,
    caption: &'static str,
    queue: u64,
    /// The height of its queue in percent. It is full at three seconds of work.
    backlog: u64,
    leads: bool,
}

impl Tile {
    fn new(snapshot: &Snapshot, node: &NodeView, run: &Run) -> Self {
        let limit = snapshot.scaling.cpu_thresholds.map_or(1_000, |(up, _)| up);
        let status = facts::status(snapshot, node);
        let mut tile = Self {
            class: if node.cpu_permille >= limit {
                "tile hot"
            } else {
                "tile"
            },
            fill: u64::from(node.cpu_permille) / 10,
            value: percent(node.cpu_permille),
            caption: if status == "ready" { "CPU" } else { status },
            queue: node.queue,
            backlog: (node.queue.saturating_mul(100) / (3 * u64::from(run.fleet.capacity.max(1))))
                .min(100),
            leads: snapshot.leader == Some(node.id),
        };
        match node.process {
            ProcessState::Starting { until } => {
                let left = until.since(snapshot.now);
                tile.class = "tile booting";
                tile.fill = run.startup.since(left).0 * 100 / run.startup.0.max(1);
                tile.value = format!("{} s", left.0.div_ceil(1_000_000));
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
            ProcessState::Running | ProcessState::Paused if status != "ready" => {
                tile.class = "tile faulty";
            }
            ProcessState::Running | ProcessState::Paused => {}
        }
        tile
    }
}

pub(super) fn nodes(state: LabState) -> AnyView {
    let nodes = state.view(|snapshot| snapshot.nodes.iter().map(|it| it.id).collect::<Vec<_>>());
    let columns = Memo::new(move |_| {
        let count = nodes.read().len().max(1);
        count.div_ceil(count.div_ceil(MOST_COLUMNS))
    });
    let limit = state.view(|snapshot| {
        snapshot
            .scaling
            .cpu_thresholds
            .map_or(-10, |(up, _)| i64::from(up / 10))
    });
    let load = state.view(|snapshot| format::exact_rate(snapshot.scaling.rate_milli));
    let each = state.of_run(|run| format::thousands(run.fleet.capacity.into()));
    let streams = state.view(move |snapshot| streams(snapshot, columns.get()));
    // The dots are closer together the more requests a node gets.
    let gap = state.view(move |snapshot| {
        let capacity =
            u64::from(snapshot.scaling.ready) * u64::from(state.run.read().fleet.capacity);
        match snapshot.scaling.rate_milli / capacity.max(1) {
            0 => "0 9999",
            1..400 => "0 48",
            400..800 => "0 24",
            800..1_200 => "0 16",
            _ => "0 12",
        }
    });
    view! {
        <div
            class="fleet"
            class:many=move || nodes.read().len().gt(&FEW)
            class:rows=move || nodes.read().len().gt(&MOST_COLUMNS)
            style=move || format!("--columns:{};--limit:{}%", columns.get(), limit.get())
        >
            <p class="source"><b>{load}" requests a second"</b>" Each node can serve "{each}"."</p>
            <svg
                class="streams"
                class:flows=state.running
                viewBox="0 0 100 10"
                preserveAspectRatio="none"
                aria-hidden="true"
            >
                <path d=streams />
                <path class="requests" d=streams stroke-dasharray=gap />
            </svg>
            <div class="tiles" role="group" aria-label="Nodes" on:keydown=move |event| move_focus(&event)>
                <For each=move || nodes.get() key=|node| *node children=move |node| tile(state, node, nodes) />
            </div>
        </div>
    }
    .into_any()
}

/// A curve to each column in which a node takes requests.
fn streams(snapshot: &Snapshot, columns: usize) -> String {
    // The balancer does not know that a node is paused.
    let is_served =
        |node: &NodeView| matches!(node.process, ProcessState::Running | ProcessState::Paused);
    let served = (0..columns).filter(|column| {
        snapshot
            .nodes
            .iter()
            .skip(*column)
            .step_by(columns)
            .any(is_served)
    });
    let curve = |column: usize| {
        let x = (real(column as u64) + 0.5) * 100.0 / real(columns as u64);
        format!("M50 0C50 6 {x:.1} 3 {x:.1} 10")
    };
    served.map(curve).collect::<Vec<_>>().concat()
}

fn tile(state: LabState, node: NodeId, nodes: Memo<Vec<NodeId>>) -> AnyView {
    let tile = state.view(move |snapshot| {
        let view = facts::find(snapshot, node);
        view.map_or_else(Tile::default, |view| {
            Tile::new(snapshot, view, &state.run.read())
        })
    });
    let content = move || {
        let tile = tile.get();
        let queue = (tile.queue > 0).then(|| format::thousands(tile.queue));
        view! {
            <span class=tile.class style=format!("--fill:{}%;--backlog:{}%", tile.fill, tile.backlog)>
                <span class="queue" class:empty={tile.queue == 0}>{queue}<small>" queued"</small></span>
                <span class="body"><b>{tile.value}</b><small>{tile.caption}</small></span>
                <span class="name" class:leads=tile.leads>
                    {node.to_string()}<small>{tile.leads.then_some(" leader")}</small>
                </span>
            </span>
        }
    };
    let is_first = Signal::derive(move || nodes.read().first() == Some(&node));
    node_button(node, is_first, content.into_any())
}
