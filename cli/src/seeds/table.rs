//! Prints a row of measurements for each value of a setting, with the commands that repeat the worst runs.

use quorate_sim::measure::{Change, Row, best_row, highest_percentile};
use serde_json::{Value, json};

use super::Case;
use crate::output::count;

/// Prints the table, the best row, and each row's worst run. `cases` and `rows` are in the same order.
pub(super) fn print(cases: &[Case], rows: &[Row]) {
    let measure = rows[0].subject().measures()[0];
    let seeds = rows.iter().map(|row| row.runs().len()).min().unwrap_or(0);
    let percent = highest_percentile(seeds);
    let mut lines = vec![headings(&rows[0], percent)];
    lines.extend(rows.iter().map(|row| cells(row, percent)));
    println!("\n{}", aligned(&lines, rows[0].changes().len()));
    if rows.len() > 1 {
        let statistic = statistic_name(percent);
        match best_row(rows) {
            Some(best) => println!(
                "lowest        {} has the lowest {statistic}",
                label(&rows[best])
            ),
            None if seeds < 2 => {
                println!("lowest        unknown: one seed does not show the noise");
            }
            None => println!(
                "lowest        a tie: no {statistic} leads by more than the noise between the seeds"
            ),
        }
    }
    for (case, row) in cases.iter().zip(rows) {
        if let Some(run) = row.worst(measure) {
            println!("worst run     {}", case.command(run.seed(), None));
        }
        if row.unrecovered() > 0 {
            let runs = count(row.unrecovered(), "run");
            println!(
                "              {runs} of {} did not recover before the end",
                row.runs().len()
            );
        }
    }
}

/// Returns a row's swept values.
pub(super) fn label(row: &Row) -> String {
    let values: Vec<&str> = row.changes().iter().map(|change| &*change.value).collect();
    values.join(", ")
}

pub(super) fn row_json(case: &Case, row: &Row) -> Value {
    let settings = (row.changes().iter()).map(|change| (&*change.path, &*change.value));
    let worst = row.worst(row.subject().measures()[0]);
    let mut report = json!(row.report());
    report["settings"] = settings.collect();
    report["unrecovered"] = row.unrecovered().into();
    report["command"] = worst.map(|run| case.command(run.seed(), None)).into();
    report
}

fn statistic_name(percent: u32) -> String {
    match percent {
        50 => "median".into(),
        100 => "worst".into(),
        _ => format!("p{percent}"),
    }
}

/// Returns the percentiles that are shown for the first measure, given the highest that the seeds support.
fn percentiles(highest: u32) -> Vec<u32> {
    let mut all = vec![50, highest, 100];
    all.dedup();
    all
}

fn headings(row: &Row, percent: u32) -> Vec<String> {
    let name = |change: &Change| {
        change
            .path
            .rsplit('/')
            .next()
            .unwrap_or_default()
            .to_owned()
    };
    let measures = row.subject().measures().iter();
    let mut titles = measures.map(|measure| measure.title().to_lowercase());
    let mut statistics: Vec<String> = percentiles(percent)
        .into_iter()
        .map(statistic_name)
        .collect();
    statistics[0] = format!("{}: median", titles.next().unwrap_or_default());
    row.changes()
        .iter()
        .map(name)
        .chain(statistics)
        .chain(titles)
        .collect()
}

fn cells(row: &Row, percent: u32) -> Vec<String> {
    let (first, prices) = row
        .subject()
        .measures()
        .split_first()
        .expect("a subject has measures");
    let statistics =
        (percentiles(percent).into_iter()).map(|percent| (first, row.percentile(*first, percent)));
    let prices = prices.iter().map(|price| (price, row.typical(*price)));
    let figures = (statistics.chain(prices))
        .map(|(measure, value)| value.map_or("-".into(), |value| measure.format(value)));
    let values = row.changes().iter().map(|change| change.value.clone());
    values.chain(figures).collect()
}

/// Aligns the first `text_columns` on the left, and the figures on the right.
fn aligned(lines: &[Vec<String>], text_columns: usize) -> String {
    let pad = |(column, cell): (usize, &String)| {
        let widths = lines.iter().map(|line| line[column].chars().count());
        let width = widths.max().unwrap_or(0);
        if column < text_columns {
            format!("{cell:width$}")
        } else {
            format!("{cell:>width$}")
        }
    };
    let join = |line: &Vec<String>| {
        line.iter()
            .enumerate()
            .map(pad)
            .collect::<Vec<_>>()
            .join("  ")
            + "\n"
    };
    lines.iter().map(join).collect()
}
