//! Prints a row of measurements for each value of a setting, with the commands that repeat the worst runs.

use quorate_sim::measure::{Change, Outcome, Row, Verdict, shared_percentile};
use serde_json::{Value, json};

use super::Case;
use crate::output::count;

/// Prints the table, the verdict, and each row's worst run. `cases` and `rows` are in the same order.
pub(super) fn print(cases: &[Case], rows: &[Row], verdict: &Verdict) {
    let measure = rows[0].subject().measures()[0];
    let percent = shared_percentile(rows);
    let mut lines = vec![headings(&rows[0], percent)];
    lines.extend(rows.iter().map(|row| cells(row, percent, rows.len())));
    println!("\n{}", aligned(&lines, rows[0].changes().len()));
    let offer =
        (verdict.more_seeds).map(|seeds| format!("More runs may tell: add --seeds {seeds}."));
    let sentences = [&verdict.headline]
        .into_iter()
        .chain(&verdict.details)
        .cloned();
    print_paragraph("verdict", &sentences.chain(offer).collect::<Vec<_>>());
    for (case, row) in cases.iter().zip(rows) {
        if let Some(run) = row.worst(measure) {
            println!("worst run     {}", case.command(run.seed(), None));
        }
        if row.unrecovered() > 0 {
            let runs = count(row.unrecovered(), "run");
            println!(
                "              {runs} of {} did not recover",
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

pub(super) fn row_json(case: &Case, row: &Row, rows: usize) -> Value {
    let settings = (row.changes().iter()).map(|change| (&*change.path, &*change.value));
    let worst = row.worst(row.subject().measures()[0]);
    let mut report = json!(row.report(rows));
    report["settings"] = settings.collect();
    report["unrecovered"] = row.unrecovered().into();
    report["command"] = worst.map(|run| case.command(run.seed(), None)).into();
    report
}

pub(super) fn verdict_json(verdict: &Verdict) -> Value {
    let rows = match &verdict.outcome {
        Outcome::Better(rows) | Outcome::CannotTell(rows) => &rows[..],
        Outcome::Single | Outcome::NoEffect => &[],
    };
    json!({
        "outcome": verdict.outcome.name(),
        "rows": rows,
        "headline": verdict.headline,
        "details": verdict.details,
        "more_seeds": verdict.more_seeds,
    })
}

/// Prints sentences below each other, with a heading before the first.
pub(super) fn print_paragraph(heading: &str, sentences: &[String]) {
    for (index, sentence) in sentences.iter().enumerate() {
        println!("{:<13} {sentence}", if index == 0 { heading } else { "" });
    }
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
    statistics.insert(1, "its interval".into());
    row.changes()
        .iter()
        .map(name)
        .chain(statistics)
        .chain(titles)
        .collect()
}

fn cells(row: &Row, percent: u32, rows: usize) -> Vec<String> {
    let (first, prices) = row
        .subject()
        .measures()
        .split_first()
        .expect("a subject has measures");
    let statistics =
        (percentiles(percent).into_iter()).map(|percent| (first, row.percentile(*first, percent)));
    let prices = prices.iter().map(|price| (price, row.typical(*price)));
    let mut figures: Vec<String> = (statistics.chain(prices))
        .map(|(measure, value)| value.map_or("-".into(), |value| row.format(*measure, value)))
        .collect();
    let interval = row.interval(*first, rows).filter(|_| !row.lacks_failover());
    figures.insert(
        1,
        interval.map_or("-".into(), |it| first.format_interval(it)),
    );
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
