//! The results of a run, as Markdown or JSON.

use serde_json::{Value, json};

use crate::figure::{Figure, Figures, Unit};
use crate::machine::Machine;
use crate::table::Table;

/// The results of a run.
#[derive(Debug, Default)]
pub struct Report {
    /// The figures that compare libraries.
    pub figures: Figures,
    /// The results of `growth` for JSON.
    pub growth: Vec<Value>,
    /// The results of `growth` for Markdown.
    pub growth_table: Option<Table>,
}

impl Report {
    /// Formats the report as JSON.
    pub fn json(self) -> String {
        let (machine, figures) = (Machine::here(), self.figures.compared());
        let report = json!({ "machine": machine, "figures": figures, "growth": self.growth });
        format!("{report:#}")
    }

    /// Formats the report as Markdown: one table per figure, or with `summary` one table of medians per workload.
    pub fn markdown(self, summary: bool) -> String {
        let mut groups = self.figures.compared();
        let tables: Vec<Table> = if summary {
            // The workload `begin` already times the encoding of a full state.
            groups.retain(|row| (row[0].workload, row[0].quantity) != ("merge", "time to encode"));
            let workloads = groups.chunk_by(|a, b| a[0].workload == b[0].workload);
            workloads.map(medians).collect()
        } else {
            groups.iter().map(|group| details(group)).collect()
        };
        let tables = tables.iter().chain(&self.growth_table);
        let tables: String = tables.map(Table::markdown).collect();
        format!("{}\n{tables}", Machine::here())
    }
}

/// The label of a quantity in tables. JSON has the quantity itself, which must not change.
fn label(quantity: &str) -> &str {
    match quantity {
        "time, synced through bytes" => "time, synced by messages",
        "state" => "encoded size",
        "state, smallest form" => "smallest encoding",
        "state with history" => "size with all tombstones",
        "state for a disk" => "compact size",
        "time to encode for a disk" => "time to encode compactly",
        "message" => "message size",
        "message beyond the element" => "message overhead",
        "requested per element, beyond it" => "heap",
        "the same after a full transfer" => "heap after a transfer",
        "resident per element, beyond it" => "resident",
        "bytes per entry beyond the payload" => "overhead per entry",
        "requests to the allocator" => "allocator calls",
        other => other,
    }
}

fn details(group: &[Figure]) -> Table {
    let first = &group[0];
    let quantity = label(first.quantity);
    let title = format!("{}, {}: {quantity}", first.workload, first.case);
    let columns = ["median", "p10", "p90", "samples", "ratio to quorate"];
    let mut table = Table::new(&title, columns);
    for figure in group {
        let values = [figure.median, figure.low, figure.high].map(|it| shown(it, figure.unit));
        let ratio = figure.ratio.map_or(String::new(), times);
        let cells = values.into_iter();
        table.row(
            figure.subject,
            cells.chain([figure.samples.to_string(), ratio]),
        );
    }
    table
}

/// A case or a quantity that all rows share goes into the title.
fn medians(rows: &[Vec<Figure>]) -> Table {
    let mut subjects: Vec<&str> = Vec::new();
    for figure in rows.iter().flatten() {
        if !subjects.contains(&figure.subject) {
            subjects.push(figure.subject);
        }
    }
    let first = &rows[0][0];
    let one_quantity = rows.iter().all(|row| row[0].quantity == first.quantity);
    let one_case = rows.iter().all(|row| row[0].case == first.case);
    let names = |figure: &Figure| {
        let (workload, case, quantity) = (figure.workload, &figure.case, label(figure.quantity));
        match (one_quantity, one_case) {
            (true, _) => (format!("{workload}: {quantity}"), case.clone()),
            (_, true) => (format!("{workload}: {case}"), quantity.to_owned()),
            _ => (workload.to_owned(), format!("{case}: {quantity}")),
        }
    };
    let mut table = Table::new(&names(first).0, &subjects);
    for row in rows {
        let cells = subjects.iter().map(|subject| {
            let figure = row.iter().find(|figure| figure.subject == *subject);
            figure.map_or(String::new(), |figure| shown(figure.median, figure.unit))
        });
        table.row(&names(&row[0]).1, cells);
    }
    table
}

/// A number of bytes or of things, to calculate with.
#[expect(
    clippy::cast_precision_loss,
    reason = "bytes of one process stay far below 2^52"
)]
pub fn count(value: u64) -> f64 {
    value as f64
}

fn shown(value: f64, unit: Unit) -> String {
    match unit {
        Unit::Nanoseconds => time(value),
        Unit::Bytes if value.fract() == 0.0 => format!("{value:.0} B"),
        Unit::Bytes => format!("{value:.1} B"),
        Unit::Elements => format!("{value:.0}"),
        Unit::PerSecond => rate(value),
        Unit::Percent => format!("{value:.2}%"),
    }
}

/// A time in the unit that fits.
pub fn time(nanoseconds: f64) -> String {
    match nanoseconds {
        value if value < 1e3 => format!("{value:.0} ns"),
        value if value < 1e6 => format!("{:.2} µs", value / 1e3),
        value if value < 1e9 => format!("{:.2} ms", value / 1e6),
        value => format!("{:.2} s", value / 1e9),
    }
}

fn rate(per_second: f64) -> String {
    match per_second {
        value if value < 1e6 => format!("{:.0} k/s", value / 1e3),
        value => format!("{:.2} M/s", value / 1e6),
    }
}

fn times(ratio: f64) -> String {
    if ratio < 10.0 {
        format!("{ratio:.2}×")
    } else {
        format!("{ratio:.0}×")
    }
}

#[cfg(test)]
mod tests {
    use super::{Report, rate, time, times};
    use crate::figure::{Sheet, Unit};
    use crate::sample::Samples;

    #[test]
    fn values_are_shown_in_the_unit_that_fits() {
        assert_eq!(
            [950.0, 1_500.0, 2e6, 3e9].map(time),
            ["950 ns", "1.50 µs", "2.00 ms", "3.00 s"]
        );
        assert_eq!([0.5, 12.3].map(times), ["0.50×", "12×"]);
    }

    #[test]
    fn a_summary_has_a_row_for_each_case_and_a_hole_for_what_was_not_measured() {
        assert_eq!([223_400.0, 1.456e6].map(rate), ["223 k/s", "1.46 M/s"]);
        let mut report = Report::default();
        for (case, subject, value) in [("a", "x", 1), ("a", "y", 2), ("b", "y", 3)] {
            Sheet {
                figures: &mut report.figures,
                workload: "work",
                case: case.to_owned(),
                subject,
            }
            .put("size", Unit::Bytes, &Samples::exactly(value));
        }
        let summary = report.markdown(true);
        let table = "| work: size | x | y |\n|---|---:|---:|\n| a | 1 B | 2 B |\n| b |  | 3 B |\n";
        assert!(summary.ends_with(table), "{summary}");
    }
}
