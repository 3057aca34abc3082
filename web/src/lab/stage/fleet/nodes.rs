//! The nodes of the selected policy, which boot, serve, queue and drain.

use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_sim::{NodeView, ProcessState, Snapshot};

use crate::format::{self, percent};
use crate::lab::arrows::move_focus;
use crate::lab::stage::facts::{self, node_button};
use crate::lab::state::LabState;
use crate::protocol::Run;

/// The most dots in a queue.
const MOST_DOTS: u64 = 20;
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
    /// A dot stands for two seconds of work in its queue.
    dots: u64,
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
            dots: node
                .queue
                .div_ceil(2 * u64::from(run.fleet.capacity.max(1)))
                .min(MOST_DOTS),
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
    // The feed ends above the last node that takes requests.
    let fed = state.view(|snapshot| snapshot.nodes.iter().rposition(is_fed).unwrap_or(0));
    // The requests on it are closer together under a higher load.
    let spacing = state.view(move |snapshot| {
        let fleet = state.run.read().fleet;
        let most = u64::from(fleet.capacity) * u64::from(fleet.most) * 1_000;
        (10 * most)
            .checked_div(snapshot.scaling.rate_milli)
            .map(|pixels| pixels.clamp(10, 60))
    });
    let style = move || {
        let (count, spacing) = (nodes.read().len().max(1), spacing.get().unwrap_or(0));
        format!("--columns:{count};--fed:{};--spacing:{spacing}", fed.get())
    };
    let rate = state.view(|snapshot| format::exact_rate(snapshot.scaling.rate_milli));
    let waiting =
        state.view(|snapshot| format::thousands(snapshot.nodes.iter().map(|it| it.queue).sum()));
    let each = state.of_run(|run| format::thousands(run.fleet.capacity.into()));
    view! {
        <div
            class="fleet"
            data-part="nodes"
            class:many=move || nodes.read().len().gt(&FEW)
            class:rows=move || nodes.read().len().gt(&MANY)
            class:flowing=state.running
            class:idle=move || spacing.get().is_none()
            style=style
        >
            <header>
                <p><b>{rate}</b>" requests a second"</p>
                <p data-part="waiting">"Waiting: "{waiting}</p>
                <p>"Each node serves "{each}" a second"</p>
            </header>
            <div class="tiles" role="group" aria-label="Nodes" on:keydown=move |event| move_focus(&event)>
                <i class="feed"></i>
                <For each=move || nodes.get() key=|node| *node children=move |node| tile(state, node, nodes) />
            </div>
        </div>
    }
    .into_any()
}

/// Whether the load balancer sends requests to a node. It does not notice a pause.
const fn is_fed(node: &NodeView) -> bool {
    matches!(node.process, ProcessState::Running | ProcessState::Paused)
}

fn tile(state: LabState, node: NodeId, nodes: Memo<Vec<NodeId>>) -> AnyView {
    let tile = state.view(move |snapshot| {
        let view = facts::find(snapshot, node);
        view.map_or_else(Tile::default, |view| {
            Tile::new(snapshot, view, &state.run.read())
        })
    });
    // The figures are drawn from attributes. The button's name has them in words, and starts with its only text.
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
                    <b class:leads=tile.leads>{node.to_string()}</b>
                </span>
            </span>
        }
    };
    let is_first = Signal::derive(move || nodes.read().first() == Some(&node));
    node_button(node, is_first, content.into_any())
}
