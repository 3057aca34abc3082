//! Writes a comparison as CSV, and as the command that repeats it.

use super::{Change, Row, Run, Subject};

/// Returns a line for each run of rows that compare the same settings, after a line of headings.
///
/// The columns are the compared settings, the seed, the measures, and the invariant that stopped the run. A run that
/// never recovered has the value `inf`.
pub fn csv(rows: &[Row]) -> String {
    let Some(first) = rows.first() else {
        return String::new();
    };
    let mut headings: Vec<String> = first
        .changes()
        .iter()
        .map(|change| cell(&change.path))
        .collect();
    headings.push("seed".into());
    headings.extend(
        first
            .subject()
            .measures()
            .iter()
            .map(|measure| measure.name().into()),
    );
    headings.push("invariant".into());
    let mut text = headings.join(",") + "\n";
    for row in rows {
        for run in row.runs() {
            text += &line(row, run);
        }
    }
    text
}

fn line(row: &Row, run: &Run) -> String {
    let mut cells: Vec<String> = row
        .changes()
        .iter()
        .map(|change| cell(&change.value))
        .collect();
    cells.push(run.seed().to_string());
    cells.extend(run.values.iter().map(f64::to_string));
    let finding = run.overview.finding.as_ref();
    cells.push(finding.map_or("", |finding| finding.invariant).into());
    cells.join(",") + "\n"
}

/// Quotes a user's text where CSV requires it, and keeps a spreadsheet from evaluating it as a formula.
fn cell(text: &str) -> String {
    let is_formula = text.starts_with(['=', '+', '-', '@']) && text.parse::<i64>().is_err();
    let text = if is_formula {
        format!("'{text}")
    } else {
        text.into()
    };
    if text.contains([',', '"', '\n', '\r']) {
        return format!("\"{}\"", text.replace('"', "\"\""));
    }
    text
}

/// Returns the shell command that runs the seeds from 1 to `seeds` for each of the `compared` values of one setting.
///
/// `file` is the scenario's file, or `None` for the subject's built-in scenario. The `fixed` changes apply to all rows.
pub(super) fn command(
    subject: Subject,
    file: Option<&str>,
    fixed: &[Change],
    compared: &[Change],
    seeds: u64,
) -> String {
    let scenario = file.map_or_else(
        || subject.slug().into(),
        |file| format!("{} --measure {}", quoted(file), subject.name()),
    );
    let mut words = vec![format!("quorate run {scenario} --seeds {seeds}")];
    for change in fixed {
        words.push(format!("--set {}", quoted(&change.to_string())));
    }
    if let Some(first) = compared.first() {
        let values: Vec<&str> = compared.iter().map(|change| &*change.value).collect();
        // In a plain list, a name such as `1e3` or `a..b` would be read as a number or a range.
        let mut list = values.join(",");
        if Change::sweep(&format!("{}={list}", first.path)).as_deref() != Ok(compared) {
            list = serde_json::Value::from(values).to_string();
        }
        words.push(format!(
            "--sweep {}",
            quoted(&format!("{}={list}", first.path))
        ));
    }
    words.join(" ")
}

/// Quotes a word for a POSIX shell, unless it has only characters without a meaning there.
pub(super) fn quoted(word: &str) -> String {
    let is_plain = |next: char| next.is_ascii_alphanumeric() || "/=,._-%:".contains(next);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word.into();
    }
    format!("'{}'", word.replace('\'', r"'\''"))
}
