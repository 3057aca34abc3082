//! The subject Scaling: each node's CPU and queue as gauges, and the progress of nodes that boot or drain.

use quorate::Micros;
use quorate_sim::{NodeView, ProcessState, ScalingView, Snapshot};

use super::card::{Card, GAP, Gauge, Piece, Report, Row, Space, Tone, text};
use crate::canvas::GlyphKind;
use crate::format::{count, percent, thousands};
use crate::protocol::Run;

/// The width of a gauge's name, and of its value.
const NAME: f64 = 32.0;
const VALUE: f64 = 38.0;
/// The limits of a gauge's width.
const SHORTEST: f64 = 20.0;
const LONGEST: f64 = 84.0;

pub(super) fn report(snapshot: &Snapshot, run: &Run, space: Space) -> Report {
    let summary = summary(&snapshot.scaling);
    let cards = snapshot.nodes.iter();
    Report {
        headline: vec![text(&summary, Tone::Plain)],
        summary,
        columns: &["CPU", "own queue", "status"],
        cards: cards.map(|node| card(snapshot, node, run, space)).collect(),
        deliveries: Vec::new(),
    }
}

/// The means that the charts show. A single node's queue can be far from the mean, because a new node starts empty.
fn summary(scaling: &ScalingView) -> String {
    let Some(point) = scaling.points.last() else {
        return "The load has not been measured yet".to_owned();
    };
    format!(
        "Now, mean of {}: CPU {}, queue {}",
        count(point.ready as usize, "ready node", "ready nodes"),
        percent(point.cpu_permille),
        thousands(point.queue_per_node)
    )
}

fn card(snapshot: &Snapshot, node: &NodeView, run: &Run, space: Space) -> Card {
    let shape = match node.process {
        ProcessState::Draining => GlyphKind::Draining,
        _ if snapshot.leader == Some(node.id) => GlyphKind::Leader,
        _ => GlyphKind::Worker,
    };
    let mut card = Card::new(node, shape, space);
    let (cpu, queue) = (percent(node.cpu_permille), thousands(node.queue));
    let cpu_gauge = gauge(node.cpu_permille, snapshot.scaling.cpu_thresholds);
    let queue_gauge = queue_gauge(node.queue, &snapshot.scaling, run);
    let queue_row = row("queue", queue_gauge, &queue, space);
    match node.process {
        ProcessState::Crashed => {}
        ProcessState::Starting { until } => {
            let done = booted(until.since(snapshot.now), run.startup);
            let bar = Gauge {
                tone: Tone::Accent,
                ..gauge(done, None)
            };
            let status = format!("booting, {}", percent(done));
            card.arc = Some((done, Tone::Accent));
            card.rows = vec![row("boot", bar, &percent(done), space)];
            card.facts = vec![String::new(), String::new(), status];
        }
        ProcessState::Draining => {
            // A node first empties its queue, and then hands its data over.
            let (done, status) = match node.queue {
                0 => (667, "draining: handing over"),
                _ => (333, "draining: emptying queue"),
            };
            card.arc = Some((done, Tone::Accent));
            card.rows = vec![
                space.text(Tone::Accent, &[status, "draining", "drain"]),
                queue_row,
            ];
            card.facts = vec![cpu, queue, status.to_owned()];
        }
        ProcessState::Running | ProcessState::Paused => {
            let status = match node.process {
                ProcessState::Paused => "paused",
                _ if cpu_gauge.tone == Tone::Warning => "CPU over the limit",
                _ if queue_gauge.tone == Tone::Warning => "queue over the limit",
                _ => "",
            };
            card.arc = Some((node.cpu_permille, cpu_gauge.tone));
            card.marks = cpu_gauge.marks;
            card.rows = vec![row("CPU", cpu_gauge, &cpu, space), queue_row];
            card.rows.push(space.text(Tone::Warning, &[status]));
            card.facts = vec![cpu, queue, status.to_owned()];
        }
    }
    card.rows.truncate(space.rows);
    card
}

/// How much of the boot time has passed, in thousandths.
fn booted(left: Micros, startup: Micros) -> u32 {
    let done = startup.since(left).0 * 1_000 / startup.0.max(1);
    u32::try_from(done).unwrap_or(1_000)
}

/// `thresholds` are those for scaling up and down.
fn gauge(fill: u32, thresholds: Option<(u32, u32)>) -> Gauge {
    let is_over = thresholds.is_some_and(|(up, _)| fill >= up);
    Gauge {
        width: LONGEST,
        fill: fill.min(1_000),
        marks: thresholds,
        tone: if is_over { Tone::Warning } else { Tone::Plain },
    }
}

/// A queue has no maximum. The gauge ends at twice the upper threshold, or at two seconds of work without one.
fn queue_gauge(queue: u64, scaling: &ScalingView, run: &Run) -> Gauge {
    let thresholds = scaling.queue_thresholds;
    let half = thresholds.map_or(u64::from(run.fleet.capacity), |(up, _)| up);
    let permille =
        |queue: u64| u32::try_from(queue.saturating_mul(500) / half.max(1)).unwrap_or(1_000);
    gauge(
        permille(queue),
        thresholds.map(|(up, down)| (permille(up), permille(down))),
    )
}

/// A name, a gauge and a value. With less room the gauge is left out, and then the name.
fn row(name: &str, gauge: Gauge, value: &str, space: Space) -> Row {
    let width = (space.width - NAME - VALUE - 2.0 * GAP).clamp(SHORTEST, LONGEST);
    let value = text(value, gauge.tone);
    let bar = Piece::Gauge(Gauge { width, ..gauge });
    space.first_fit([
        vec![Piece::Column(name.to_owned(), NAME), bar, value.clone()],
        vec![text(name, Tone::Plain), value.clone()],
        vec![value],
    ])
}
