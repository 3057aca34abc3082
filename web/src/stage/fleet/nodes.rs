//! The nodes of the selected policy, which boot, serve, queue and drain.

use leptos::prelude::*;
use quorate::NodeId;
use quorate_sim::{NodeView, ProcessState, Snapshot};

use crate::arrows::move_focus;
use crate::format::{self, percent};
use crate::protocol::Run;
use crate::protocol::stage::policy_name;
use crate::stage::facts::{self, node_button};
use crate::state::LabState;

/// The most nodes in one row.
const MOST_COLUMNS: usize = 25;
/// With more nodes than this, a tile has less text.
const FEW: usize = 10;
/// With more than this, it has only its name.
const MANY: usize = 17;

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
    let policy = Memo::new(move |_| policy_name(state.notes.read().stage.fleet.policy));
    let each = state.of_run(|run| format::thousands(run.fleet.capacity.into()));
    view! {
        <div
            class="fleet"
            data-part="nodes"
            class:many=move || nodes.read().len().gt(&FEW)
            class:rows=move || nodes.read().len().gt(&MANY)
            style=move || format!("--columns:{};--limit:{}%", columns.get(), limit.get())
        >
            <header>
                <h2>{policy}"’s fleet"</h2>
                <span class="sub">"Red bar: queue. Box: CPU."<span>" A node serves up to "{each}" requests/s"</span></span>
            </header>
            <div class="tiles" role="group" aria-label="Nodes" on:keydown=move |event| move_focus(&event)>
                <For each=move || nodes.get() key=|node| *node children=move |node| tile(state, node, nodes) />
            </div>
        </div>
    }
    .into_any()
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
                <span class="body" data-part=node.to_string()><b>{tile.value}</b><small>{tile.caption}</small></span>
                <span class="name" class:leads=tile.leads>
                    {node.to_string()}<small>{tile.leads.then_some(" leader")}</small>
                </span>
            </span>
        }
    };
    let is_first = Signal::derive(move || nodes.read().first() == Some(&node));
    node_button(node, is_first, content.into_any())
}
