//! The outcome in words and tables.

use std::fmt;

use quorate::Micros;
use quorate_advisor::comparison::{Comparison, ScoreRow};
use quorate_advisor::study::{Assumption, Basis, Findings, Fit, Topic};
use quorate_advisor::sweep::{Axes, Point, Search, Sweep};

use super::Outcome;
use super::json::{gap_rule, seconds, spread};
use super::study::way_out;
use crate::output::count;

/// The headings of the scores, with the width of each column.
const COLUMNS: [(&str, usize); 12] = [
    ("minutes", 8),
    ("node-h", 9),
    ("flips", 7),
    ("actions", 8),
    ("billed-h", 9),
    ("regret %", 9),
    ("θU %", 8),
    ("θO %", 8),
    ("τU %", 7),
    ("τO %", 7),
    ("υ %", 7),
    ("σ %", 8),
];

/// Explains the columns below the table.
const LEGEND: &str = "
oracle: an ideal scaler that knows the load in advance. minutes: time with too few nodes.
node-h: ready node-hours; billed-h includes start-up. flips: reversals within 15 min.
regret: cost above the oracle's. θ, τ: amount and duration of under- (U) and over-provisioning (O).
υ: instability. σ: θ, τ and υ combined; 0 is perfect.
Each policy ran with one setting. `quorate advise` tunes them, and compares their costs at equal overload.
";

/// The most points of a front that are printed.
const MAX_POINTS: usize = 30;

impl fmt::Display for Outcome<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.load(f)?;
        self.fleet(f)?;
        caveats(f, &self.findings)?;
        if let Some(it) = &self.findings.fit {
            fit(f, it)?;
        }
        scores(f, &self.comparison)?;
        f.write_str(LEGEND)?;
        match &self.sweep {
            Some(sweep) => front(f, sweep),
            None => Ok(()),
        }
    }
}

impl Outcome<'_> {
    fn load(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let opened = &self.prepared.opened;
        let (trace, read, gaps) = (&opened.trace, &opened.report, opened.trace.gaps());
        writeln!(
            f,
            "load    {}: {} rows every {} s from {}, hash {}",
            trace.name(),
            trace.rows().len(),
            seconds(trace.step()),
            trace.start(),
            trace.hash()
        )?;
        writeln!(
            f,
            "        {}; rows: {} missing, {} early, {} duplicate, {} without a value, {} invalid",
            count(gaps.count, "gap"),
            gaps.missing_rows,
            gaps.early_rows,
            read.repeats,
            read.absent,
            read.skipped
        )?;
        writeln!(f, "        {}", opened.form)?;
        match &read.series[..] {
            [] => Ok(()),
            [one] => writeln!(f, "        series {one}"),
            several => writeln!(
                f,
                "        sum of {} series; {} missing from some of them",
                several.len(),
                count(read.partial, "timestamp")
            ),
        }
    }

    fn fleet(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (comparison, model) = (&self.comparison, &self.comparison.model);
        writeln!(
            f,
            "replay  {} ticks of {} s, interpolation: {}, gaps: {}",
            comparison.ticks,
            seconds(comparison.interval),
            spread(self.prepared.refinement.within),
            gap_rule(self.prepared.refinement.gaps)
        )?;
        writeln!(f, "fleet   {}", model.bounds)?;
        for run in &comparison.policies {
            let own = run.policy.bounds();
            if own.min_nodes() > model.bounds.min_nodes()
                || own.max_nodes() < model.bounds.max_nodes()
            {
                writeln!(f, "        {} is limited to {own}", run.name)?;
            }
        }
        Ok(())
    }
}

/// An assumption after its basis, with the option that changes it.
pub(super) fn assumption(it: &Assumption) -> String {
    let option = match it.topic {
        Topic::Capacity => "--capacity",
        Topic::CpuLimit => "--cpu-limit",
        Topic::RequestDuration => "--request-duration",
        Topic::Metric => "--metric",
        Topic::StartUp => "--start-up",
        Topic::Sensors => "--sensors",
        Topic::ServiceLevel => "--slo",
        Topic::BusiestPod => return format!("derived {}", it.text),
        _ => "--interval",
    };
    match it.basis {
        Basis::Given => format!("given   {}", it.text),
        Basis::Derived => format!("derived {} ({option})", it.text),
        _ => format!("assumed {} ({option})", it.text),
    }
}

/// The recorded replicas above the replayed ones, as bars of one scale.
pub(super) fn fit(f: &mut fmt::Formatter<'_>, fit: &Fit) -> fmt::Result {
    writeln!(f, "{}", fit.text)?;
    let top = fit.periods.iter().flatten().copied().fold(1.0, f64::max);
    for (index, label) in ["recorded", "replayed"].into_iter().enumerate() {
        let bar = |period: &[f64; 2]| {
            let mut bars = (1..).zip("▁▂▃▄▅▆▇".chars());
            bars.find(|&(eighths, _)| period[index] * 8.0 <= top * f64::from(eighths))
                .map_or('█', |(_, bar)| bar)
        };
        writeln!(
            f,
            "  {label} {}",
            fit.periods.iter().map(bar).collect::<String>()
        )?;
    }
    writeln!(f)
}

/// The assumptions and the warnings.
pub(super) fn caveats(f: &mut fmt::Formatter<'_>, findings: &Findings) -> fmt::Result {
    for it in &findings.assumptions {
        writeln!(f, "{}", assumption(it))?;
    }
    let shown = findings.advice.as_ref().map_or(&[][..], |it| &it.caveats);
    for warning in findings
        .warnings
        .iter()
        .filter(|it| !shown.contains(&it.text))
    {
        writeln!(f, "warning {}", warning.text)?;
    }
    for unscored in &findings.unscored {
        writeln!(f, "warning {}", way_out(unscored))?;
    }
    writeln!(f)
}

fn scores(f: &mut fmt::Formatter<'_>, comparison: &Comparison) -> fmt::Result {
    let names = comparison
        .policies
        .iter()
        .map(|run| run.name.chars().count());
    let width = names.max().unwrap_or(0).max("policy".len());
    write!(f, "{:width$}", "policy")?;
    for (heading, column) in COLUMNS {
        write!(f, " {heading:>column$}")?;
    }
    let oracle = &comparison.oracle;
    write!(f, "\n{:width$}", "oracle")?;
    row(
        f,
        &[
            "0".into(),
            hours(oracle.node_seconds),
            String::new(),
            String::new(),
            hours(oracle.billed_node_seconds),
            "0.00".into(),
            "0.00".into(),
            "0.00".into(),
            "0.00".into(),
            "0.00".into(),
            String::new(),
            String::new(),
        ],
    )?;
    for run in &comparison.policies {
        write!(f, "{:width$}", run.name)?;
        row(f, &cells(&run.score))?;
    }
    Ok(())
}

fn cells(score: &ScoreRow) -> [String; 12] {
    [
        minutes(score.under_provisioned),
        hours(score.node_seconds),
        score.flips.to_string(),
        score.actions.to_string(),
        hours(score.billed_node_seconds),
        signed_percent(score.regret),
        percent(score.theta_under),
        percent(score.theta_over),
        percent(score.tau_under),
        percent(score.tau_over),
        percent(score.instability),
        percent(score.deviation),
    ]
}

fn row(f: &mut fmt::Formatter<'_>, cells: &[String; 12]) -> fmt::Result {
    for (cell, (_, column)) in cells.iter().zip(COLUMNS) {
        write!(f, " {cell:>column$}")?;
    }
    writeln!(f)
}

/// The points from which nothing can be taken without giving something.
fn front(f: &mut fmt::Formatter<'_>, sweep: &Sweep) -> fmt::Result {
    let points = &sweep.front_with_flips;
    let chosen = match sweep.search {
        Search::Grid => sweep.grid_points,
        Search::Random { points, .. } => points.min(sweep.grid_points),
    };
    let tried = chosen - sweep.refused_count;
    // The policy as it was given is always replayed, also if it is none of the combinations.
    let original = if sweep.points.len() as u64 > tried {
        " and the original policy"
    } else {
        ""
    };
    writeln!(
        f,
        "\nsweep   tried {tried} of {} combinations{original}; {} on the Pareto front of minutes, node-hours and flips",
        sweep.grid_points,
        points.len()
    )?;
    let on_test = sweep.points.iter().any(|point| point.test.is_some());
    write!(f, " {:>8} {:>9} {:>7}", "minutes", "node-h", "flips")?;
    if on_test {
        write!(f, " {:>9} {:>9} {:>7}", "(test)", "node-h", "flips")?;
    }
    writeln!(f, "  {}", sweep.paths.join(" "))?;
    for point in points
        .iter()
        .take(MAX_POINTS)
        .filter_map(|&place| sweep.points.get(place))
    {
        let Point {
            values, axes, test, ..
        } = point;
        axis_cells(f, axes, 8)?;
        if let Some(test) = test {
            axis_cells(f, test, 9)?;
        }
        let values: Vec<_> = values.iter().map(ToString::to_string).collect();
        writeln!(f, "  {}", values.join(" "))?;
    }
    if points.len() > MAX_POINTS {
        writeln!(f, " and {} more", points.len() - MAX_POINTS)?;
    }
    Ok(())
}

fn axis_cells(f: &mut fmt::Formatter<'_>, axes: &Axes, width: usize) -> fmt::Result {
    let (minutes, hours) = (minutes(axes.under_provisioned), hours(axes.node_seconds));
    write!(f, " {minutes:>width$} {hours:>9} {:>7}", axes.flips)
}

/// Whole minutes, rounded down.
fn minutes(time: Micros) -> String {
    (time.as_secs() / 60).to_string()
}

/// Node-seconds in hours, to the tenth.
fn hours(node_seconds: u64) -> String {
    let tenths = node_seconds.saturating_add(180) / 360;
    format!("{}.{}", tenths / 10, tenths % 10)
}

/// Ten thousandths in percent.
fn percent(share: u64) -> String {
    format!("{}.{:02}", share / 100, share % 100)
}

fn signed_percent(share: i64) -> String {
    let sign = if share < 0 { "-" } else { "" };
    format!("{sign}{}", percent(share.unsigned_abs()))
}
