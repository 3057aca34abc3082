//! Four strips over one time axis, as geometry: load, CPU, queue, nodes.
//!
//! All lengths are in sixteenths of a rem, so that a chart grows with the page's type.

use std::fmt::Write as _;

use quorate::Micros;
use quorate_sim::{FailedDecision, LoadPoint, ScalingView};

use crate::canvas::real;
use crate::format;
use crate::protocol::DecisionMark;

/// Space for the names and the y axis on the left, and for the current values on the right.
pub(super) const LEFT: f64 = 124.0;
const RIGHT: f64 = 54.0;
/// The labels of decisions stand above the strips, in this many rows of this height.
const LABEL_ROWS: usize = 2;
const LABEL_ROW: f64 = 11.0;
/// The width of a letter of such a label.
const LETTER: f64 = 7.5;
/// Where the first strip begins.
pub(super) const TOP: f64 = 2.0 * LABEL_ROW + 5.0;
/// Height of a strip, the gap between two, and the line of times.
pub(super) const STRIP: f64 = 40.0;
const GAP: f64 = 12.0;
const AXIS: f64 = 16.0;
/// Where the last strip ends.
pub(super) const BOTTOM: f64 = TOP + 4.0 * STRIP + 3.0 * GAP;
/// Height of the whole chart.
pub(super) const HEIGHT: f64 = BOTTOM + AXIS;
/// Two times stand at least this far apart.
const TICK_SPACE: f64 = 64.0;

/// The chart.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Chart {
    /// Its width.
    pub(super) width: f64,
    /// Load, CPU, queue.
    pub(super) strips: Vec<Strip>,
    /// Ready, starting and draining nodes as areas, and their numbers now.
    pub(super) nodes: Areas,
    /// Vertical lines with a time.
    pub(super) ticks: Vec<(f64, String)>,
    /// The decisions to resize the fleet, newest first.
    pub(super) decisions: Vec<DecisionLine>,
    /// The right end of the lines: now.
    pub(super) now: f64,
}

/// A vertical line at a decision.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct DecisionLine {
    pub(super) x: f64,
    /// The baseline and the text of its label, such as `4→6`, if there is room for it.
    pub(super) label: Option<(f64, String)>,
    /// A sentence, if it was not carried out.
    pub(super) failure: Option<String>,
}

/// One line over time.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Strip {
    pub(super) axis: Axis,
    pub(super) line: String,
    /// The line closed along the bottom.
    pub(super) area: String,
    /// The heights of the upper and the lower threshold, if it has any.
    pub(super) thresholds: Vec<f64>,
    /// Their values, as text.
    pub(super) limits: String,
    /// The height of the last point, and its value in words.
    pub(super) last: (f64, String),
}

/// The name and the y axis of a strip. The axis runs from zero to a round number.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Axis {
    pub(super) name: &'static str,
    pub(super) unit: &'static str,
    pub(super) top: f64,
    most: u64,
    /// The value at the top, as text.
    pub(super) label: String,
}

impl Axis {
    /// The axis of a quantity in a row of the chart, high enough for `highest`.
    fn new(row: u32, quantity: &Quantity, highest: u64) -> Self {
        let most = round_up(highest);
        Self {
            name: quantity.name,
            unit: quantity.unit,
            top: TOP + f64::from(row) * (STRIP + GAP),
            most,
            label: (quantity.words)(most),
        }
    }

    fn y(&self, value: u64) -> f64 {
        self.top + STRIP * (1.0 - real(value) / real(self.most))
    }
}

/// What a strip shows.
struct Quantity {
    name: &'static str,
    unit: &'static str,
    value: fn(&LoadPoint) -> u64,
    words: fn(u64) -> String,
}

const LOAD: Quantity = Quantity {
    name: "Load",
    unit: "requests/s",
    value: |point| point.rate_milli,
    words: format::rate,
};
const CPU: Quantity = Quantity {
    name: "CPU",
    unit: "mean per node",
    value: |point| point.cpu_permille.into(),
    words: |permille| format::percent(permille.try_into().unwrap_or(u32::MAX)),
};
const QUEUE: Quantity = Quantity {
    name: "Queue",
    unit: "mean per node",
    value: |point| point.queue_per_node,
    words: format::thousands,
};
const NODES: Quantity = Quantity {
    name: "Nodes",
    unit: "ready + starting",
    value: |point| (point.ready + point.starting + point.draining).into(),
    words: format::thousands,
};

/// The smallest round number that is at least `value`, and at least 1.
fn round_up(value: u64) -> u64 {
    let decade = 10_u64.pow(value.max(1).ilog10());
    let round = [10, 15, 20, 30, 50, 100].map(|tenths| decade.saturating_mul(tenths) / 10);
    round.into_iter().find(|it| *it >= value).unwrap_or(value)
}

/// The stacked nodes.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Areas {
    pub(super) axis: Axis,
    pub(super) ready: String,
    pub(super) starting: String,
    pub(super) draining: String,
    /// `6 + 2`.
    pub(super) words: String,
}

/// Places points between the left and the right margin.
struct TimeScale {
    from: Micros,
    length: f64,
    plot: f64,
}

impl TimeScale {
    fn x(&self, at: Micros) -> f64 {
        LEFT + real(at.since(self.from).0) / self.length * self.plot
    }
}

impl Chart {
    /// The chart of the recent past, `width` wide. `failed` are the decisions that have not been carried out.
    /// `end` is the end of the run, which decides how times are written.
    pub(super) fn new(
        scaling: &ScalingView,
        decisions: &[DecisionMark],
        failed: &[FailedDecision],
        width: f64,
        end: Micros,
    ) -> Self {
        let points = &scaling.points;
        let (Some(first), Some(last)) = (points.first(), points.last()) else {
            return Self {
                width,
                ..Self::default()
            };
        };
        let scale = TimeScale {
            from: first.at,
            length: real(last.at.since(first.at).0).max(1.0),
            plot: (width - LEFT - RIGHT).max(1.0),
        };
        let cpu_limits = scaling
            .cpu_thresholds
            .map(|(up, down)| (up.into(), down.into()));
        let strips = vec![
            Strip::new(0, &LOAD, points, &scale, None),
            Strip::new(1, &CPU, points, &scale, cpu_limits),
            Strip::new(2, &QUEUE, points, &scale, scaling.queue_thresholds),
        ];
        Self {
            width,
            strips,
            nodes: Areas::new(points, &scale, last),
            ticks: ticks(&scale, last.at, end),
            decisions: decision_lines(decisions, failed, &scale, end),
            now: scale.x(last.at),
        }
    }
}

/// The lines of the decisions on the axis. Newer labels are placed first, each in the lowest row that has room.
fn decision_lines(
    decisions: &[DecisionMark],
    failed: &[FailedDecision],
    scale: &TimeScale,
    end: Micros,
) -> Vec<DecisionLine> {
    let mut free_until = [f64::INFINITY; LABEL_ROWS];
    let line = |mark: &DecisionMark| {
        // A decision may be newer than the last point.
        let x = scale.x(mark.at).min(LEFT + scale.plot);
        let failure = failed.iter().rfind(|it| it.decided_at == mark.at);
        let sign = if failure.is_some() { "× " } else { "" };
        let text = format!("{sign}{}→{}", mark.current, mark.target);
        let failure = failure.map(|it| {
            let at = format::moment(mark.at, end);
            format!("{text} at {at} was not carried out: {}.", it.reason)
        });
        let half = LETTER * real(text.chars().count() as u64) / 2.0 + 2.0;
        let row = free_until.iter().position(|until| x + half <= *until);
        let label = row.map(|row| {
            free_until[row] = x - half;
            (TOP - 5.0 - LABEL_ROW * real(row as u64), text)
        });
        DecisionLine { x, label, failure }
    };
    let shown = decisions.iter().filter(|mark| mark.at >= scale.from);
    shown.rev().map(line).collect()
}

impl Strip {
    /// A strip whose axis has room for its upper and lower threshold, if it has any.
    fn new(
        row: u32,
        quantity: &Quantity,
        points: &[LoadPoint],
        scale: &TimeScale,
        limits: Option<(u64, u64)>,
    ) -> Self {
        let Quantity { value, words, .. } = *quantity;
        let highest = points.iter().map(value).chain(limits.map(|it| it.0)).max();
        let axis = Axis::new(row, quantity, highest.unwrap_or(0));
        let mut line = String::new();
        for (i, point) in points.iter().enumerate() {
            let command = if i == 0 { 'M' } else { 'L' };
            append(&mut line, command, scale.x(point.at), axis.y(value(point)));
        }
        let (right, bottom) = (scale.plot + LEFT, axis.y(0));
        let last = points.last().map_or(0, value);
        Self {
            area: format!("{line}L{right:.1} {bottom:.1}L{LEFT:.1} {bottom:.1}Z"),
            line,
            thresholds: limits.map_or_else(Vec::new, |(up, down)| vec![axis.y(up), axis.y(down)]),
            limits: limits.map_or_else(String::new, |(up, down)| {
                format!("limits {}, {}", words(down), words(up))
            }),
            last: (axis.y(last), words(last)),
            axis,
        }
    }
}

impl Areas {
    fn new(points: &[LoadPoint], scale: &TimeScale, last: &LoadPoint) -> Self {
        let axis = Axis::new(3, &NODES, points.iter().map(NODES.value).max().unwrap_or(0));
        let y = |nodes: u32| axis.y(nodes.into());
        let band = |below: fn(&LoadPoint) -> u32, height: fn(&LoadPoint) -> u32| {
            if points.iter().all(|point| height(point) == 0) {
                return String::new();
            }
            let upper = staircase(points, scale, |point| y(below(point) + height(point)));
            let lower = staircase(points, scale, |point| y(below(point)));
            closed(upper.iter().chain(lower.iter().rev()))
        };
        let mut words = last.ready.to_string();
        for (sign, nodes) in [(" + ", last.starting), (" − ", last.draining)] {
            if nodes > 0 {
                words.push_str(sign);
                words.push_str(&nodes.to_string());
            }
        }
        Self {
            ready: band(|_| 0, |point| point.ready),
            draining: band(|point| point.ready, |point| point.draining),
            starting: band(|point| point.ready + point.draining, |point| point.starting),
            words,
            axis,
        }
    }
}

/// A level that holds until the next point.
fn staircase(
    points: &[LoadPoint],
    scale: &TimeScale,
    y: impl Fn(&LoadPoint) -> f64,
) -> Vec<(f64, f64)> {
    let mut corners: Vec<(f64, f64)> = Vec::with_capacity(2 * points.len());
    for point in points {
        let (x, level) = (scale.x(point.at), y(point));
        if let Some(&(_, before)) = corners.last() {
            corners.push((x, before));
        }
        corners.push((x, level));
    }
    corners
}

/// A closed path through corners.
fn closed<'a>(corners: impl Iterator<Item = &'a (f64, f64)>) -> String {
    let mut path = String::new();
    for (i, (x, y)) in corners.enumerate() {
        append(&mut path, if i == 0 { 'M' } else { 'L' }, *x, *y);
    }
    path.push('Z');
    path
}

fn append(path: &mut String, command: char, x: f64, y: f64) {
    // Writing to a string cannot fail.
    let _ = write!(path, "{command}{x:.1} {y:.1}");
}

/// Round times, as many as have room.
fn ticks(scale: &TimeScale, last: Micros, end: Micros) -> Vec<(f64, String)> {
    const STEPS_SECS: [u64; 14] = [
        1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200,
    ];
    let room = |step: &u64| real(Micros::from_secs(*step).0) / scale.length * scale.plot;
    let step = STEPS_SECS
        .into_iter()
        .find(|step| room(step) >= TICK_SPACE)
        .unwrap_or(14_400);
    let first = scale.from.as_secs().div_ceil(step);
    let words = |at| format::tick(at, Micros::from_secs(step), end);
    (first..=last.as_secs() / step)
        .map(|count| Micros::from_secs(count * step))
        .map(|at| (scale.x(at), words(at)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scaling(points: Vec<LoadPoint>) -> ScalingView {
        ScalingView {
            source: String::new(),
            points,
            rate_milli: 0,
            ready: 5,
            starting: 0,
            draining: 0,
            bounds: (5, 20),
            cpu_thresholds: Some((800, 300)),
            queue_thresholds: Some((100, 10)),
            decisions: Vec::new(),
        }
    }

    fn point(secs: u64, cpu_permille: u32, ready: u32, starting: u32) -> LoadPoint {
        LoadPoint {
            at: Micros::from_secs(secs),
            cpu_permille,
            ready,
            starting,
            ..LoadPoint::default()
        }
    }

    #[test]
    fn without_points_there_is_nothing_to_draw() {
        let chart = Chart::new(
            &scaling(Vec::new()),
            &[],
            &[],
            600.0,
            Micros::from_secs(600),
        );
        assert!(chart.strips.is_empty() && chart.ticks.is_empty());
        assert!(chart.width > 0.0);
    }

    #[test]
    fn lines_fill_the_plot_and_thresholds_have_room() {
        let points = vec![point(0, 500, 5, 0), point(60, 940, 5, 2)];
        let chart = Chart::new(&scaling(points), &[], &[], 600.0, Micros::from_secs(600));
        let cpu = &chart.strips[1];
        assert!(cpu.line.starts_with("M124.0 ") && cpu.line.contains("L546.0 "));
        assert_eq!(cpu.last.1, "94%");
        assert_eq!([&cpu.axis.label, &cpu.limits], ["100%", "limits 30%, 80%"]);
        let inside = |y: f64| (cpu.axis.top..=cpu.axis.top + STRIP).contains(&y);
        assert!(inside(cpu.last.0) && cpu.thresholds.iter().all(|y| inside(*y)));
        // 80 % is above 30 %.
        assert!(cpu.thresholds[0] < cpu.thresholds[1]);
        assert_eq!(chart.nodes.words, "5 + 2");
        assert!(chart.nodes.draining.is_empty() && !chart.nodes.starting.is_empty());
    }

    #[test]
    fn labels_of_close_decisions_do_not_overprint() {
        let points = scaling(vec![point(0, 0, 5, 0), point(240, 0, 5, 0)]);
        let marks = [30, 100, 105, 110].map(|seconds| DecisionMark {
            is_dropped: false,
            at: Micros::from_secs(seconds),
            current: 12,
            target: 11,
        });
        let chart = Chart::new(&points, &marks, &[], 600.0, Micros::from_secs(600));
        let rows = chart.decisions.into_iter().map(|it| Some(it.label?.0));
        let (low, high) = (Some(TOP - 5.0), Some(TOP - 5.0 - LABEL_ROW));
        assert_eq!(rows.collect::<Vec<_>>(), [low, high, None, low]);
    }

    #[test]
    fn times_stand_apart() {
        let points = vec![point(3, 0, 5, 0), point(240, 0, 5, 0)];
        let chart = Chart::new(&scaling(points), &[], &[], 600.0, Micros::from_secs(600));
        let xs: Vec<_> = chart.ticks.iter().map(|tick| tick.0).collect();
        assert!(xs.len() > 1 && xs.windows(2).all(|pair| pair[1] - pair[0] >= TICK_SPACE));
        assert_eq!(chart.ticks[0].1, "1:00");
    }
}
