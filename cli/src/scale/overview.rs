//! The advice for many autoscalers, with one row for each.

use std::collections::BTreeSet;
use std::fmt;
use std::path::Path;

use quorate_advisor::study::{Advice, Basis, Findings, Fit, Outcome, Topic, WarningKind};
use serde::Serialize;

use super::table::Table;
use super::{command_line, words};

/// A row says so if its step saves less than this share of today's cost.
const SMALL_SAVING: f64 = 0.03;

/// One autoscaler's findings, or the reason why it has none.
#[derive(Serialize)]
pub(super) struct Judged {
    name: String,
    pub(super) error: Option<String>,
    /// Remarks on the recording.
    pub(super) notes: Vec<String>,
    /// The options that give the same findings on the saved files.
    #[serde(skip)]
    pub(super) options: Vec<String>,
    #[serde(flatten)]
    pub(super) findings: Option<Findings>,
}

impl Judged {
    pub(super) fn new(name: &str) -> Self {
        Self {
            name: name.replace(char::is_control, " "),
            error: None,
            notes: Vec::new(),
            options: Vec::new(),
            findings: None,
        }
    }

    /// A file name that stays in its directory. Kubernetes names have no underscore, so valid ones stay distinct.
    pub(super) fn file_stem(&self) -> String {
        self.name.replace(
            |it: char| !it.is_ascii_alphanumeric() && it != '-' && it != '.',
            "_",
        )
    }

    fn advice(&self) -> Option<&Advice> {
        self.findings.as_ref()?.advice.as_ref()
    }

    /// A measure for one day, today and after the first proposal. `None` if the replay cannot be trusted.
    fn daily(&self, measure: fn(Outcome) -> f64) -> Option<[f64; 2]> {
        let fit = self.findings.as_ref()?.fit.as_ref();
        let is_close = fit.is_none_or(Fit::is_close);
        let advice = self
            .advice()
            .filter(|it| is_close && !it.is_demand_unknown)?;
        let after = advice
            .proposals()
            .next()
            .map_or(advice.today, |(_, it)| it.whole);
        Some([advice.today, after].map(|it| measure(it) * 24.0 / advice.tested_on.hours))
    }

    /// The command that gives the details from the files in `directory`.
    fn command(&self, directory: &Path) -> String {
        let stem = directory.join(self.file_stem());
        let [csv, yaml] = ["csv", "yaml"].map(|end| format!("{}.{end}", stem.display()));
        let words = ["advise".to_owned(), csv, "--policy".to_owned(), yaml];
        command_line(words.into_iter().chain(self.options.iter().cloned()))
    }

    /// The saved replica-hours in a day.
    fn saving(&self) -> Option<f64> {
        let [today, after] = self.daily(|it| it.billed_node_hours)?;
        self.advice()?.reason.is_none().then_some(today - after)
    }

    /// The headline, if it takes back the last change.
    fn undoing(&self) -> Option<&String> {
        self.advice()
            .filter(|it| it.is_demand_unknown && it.reason.is_none())?;
        self.findings.as_ref()?.headline.first()
    }

    /// The row ends with the numbers of those `footnotes` that are about this autoscaler.
    fn row(&self, footnotes: &[String]) -> [String; 8] {
        let mut row = [&self.name, "-", "-", "-", "-", "-", "-", ""].map(str::to_owned);
        let [_, cost, saving, possible, overload, busiest, error, change] = &mut row;
        let Some((findings, advice)) = self.findings.as_ref().zip(self.advice()) else {
            *change = format!("not judged: {}", self.error.as_deref().unwrap_or_default());
            return row;
        };
        *error = findings.fit.as_ref().map_or("unchecked".to_owned(), |fit| {
            format!("{:.1}%", fit.error_percent)
        });
        if let Some(ratio) = advice.busiest_ratio {
            *busiest = format!("{ratio:.1}×");
        }
        if let Some(it) = &advice.possibility {
            let left = it.outcome.billed_node_hours / advice.today.billed_node_hours;
            *possible = format!("{:.0}%", 100.0 - 100.0 * left);
        }
        let reason = advice.reason.as_deref().unwrap_or_default();
        *change = match advice.proposals().next() {
            Some((_, it)) if advice.is_demand_unknown => format!("undo: {}", it.summary),
            Some((_, it)) => it.summary.clone(),
            None if advice.is_kept => format!("keep: {reason}"),
            None => format!("no advice: {reason}"),
        };
        let minutes = self.daily(|it| it.under_provisioned_min);
        if let Some(([today, _], [before, after])) =
            self.daily(|it| it.billed_node_hours).zip(minutes)
        {
            *cost = format!("{today:.0}");
            *overload = format!("{before:.1}");
            if let Some(hours) = self.saving() {
                *saving = share(hours, today);
                if advice.possibility.is_some() && hours < SMALL_SAVING * today {
                    change.push_str(", which saves little without further steps");
                }
                *overload = match advice.cheapest.proposal {
                    Some(_) => format!("{before:.1} → untested"),
                    None => format!("{before:.1} → {after:.1}"),
                };
            }
        }
        let own = self.remarks();
        let numbered = (1..).zip(footnotes).filter(|(_, line)| own.contains(line));
        let numbers: Vec<_> = numbered
            .map(|(number, _): (u32, _)| number.to_string())
            .collect();
        if !numbers.is_empty() {
            *change = format!("{change} [{}]", numbers.join(", "));
        }
        row
    }

    /// The risk of the proposed step, which the row only calls untested.
    fn risks(&self) -> impl Iterator<Item = String> {
        let warnings = self.findings.iter().flat_map(|it| &it.warnings);
        warnings
            .filter(|it| it.kind == WarningKind::Untested)
            .map(|it| format!("warning {}", it.text))
    }

    /// The warnings and assumptions that the row does not show, each as a line.
    fn remarks(&self) -> Vec<String> {
        let Some(findings) = &self.findings else {
            return Vec::new();
        };
        let is_in_row = |kind| matches!(kind, WarningKind::Possibility | WarningKind::Untested);
        let warnings = findings.warnings.iter().filter(|it| !is_in_row(it.kind));
        let texts = self.notes.iter().chain(warnings.map(|it| &it.text));
        let assumed = findings
            .assumptions
            .iter()
            .filter(|it| it.basis == Basis::Assumed && it.topic != Topic::ServiceLevel);
        texts
            .map(|text| format!("warning {text}"))
            .chain(assumed.map(words::assumption))
            .collect()
    }
}

/// Keeps the first of equal lines.
fn distinct(lines: impl IntoIterator<Item = String>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    lines
        .into_iter()
        .filter(|line| seen.insert(line.clone()))
        .collect()
}

fn share(part: f64, whole: f64) -> String {
    format!(
        "{part:.0} ({:.0}%)",
        100.0 * part / whole.max(f64::MIN_POSITIVE)
    )
}

/// The replica-hours in a day of all autoscalers whose replay can be trusted.
#[derive(Default, Serialize)]
struct Total {
    replica_hours_per_day: f64,
    saving_per_day: f64,
}

#[derive(Serialize)]
pub(super) struct Overview<'a> {
    autoscalers: Vec<Judged>,
    total: Total,
    #[serde(skip)]
    saved_in: Option<&'a Path>,
}

impl<'a> Overview<'a> {
    /// Sorts the autoscalers by their saving. Harmful changes come first, and those without a proposal come last.
    pub(super) fn new(mut autoscalers: Vec<Judged>, saved_in: Option<&'a Path>) -> Self {
        let saving = |it: &Judged| it.saving().unwrap_or(f64::NEG_INFINITY);
        autoscalers.sort_by_key(|it| (it.error.is_some(), it.name.clone()));
        autoscalers.sort_by(|one, other| saving(other).total_cmp(&saving(one)));
        autoscalers.sort_by_key(|it| it.undoing().is_none());
        let mut total = Total::default();
        for [today, after] in autoscalers
            .iter()
            .filter_map(|it| it.daily(|it| it.billed_node_hours))
        {
            total.replica_hours_per_day += today;
            total.saving_per_day += today - after;
        }
        Self {
            autoscalers,
            total,
            saved_in,
        }
    }

    pub(super) fn has_findings(&self) -> bool {
        self.autoscalers.iter().any(|it| it.findings.is_some())
    }
}

impl fmt::Display for Overview<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut table = Table::new([
            "HPA",
            "replica-h/day",
            "saving",
            "possible",
            "overload min/day",
            "busiest pod",
            "replay error",
            "change",
        ]);
        let judged = || self.autoscalers.iter().filter(|it| it.findings.is_some());
        let mut shared = judged().next().map_or_default(Judged::remarks);
        shared.retain(|remark| judged().all(|it| it.remarks().contains(remark)));
        let remarks = judged().flat_map(Judged::remarks);
        let footnotes = distinct(remarks.filter(|remark| !shared.contains(remark)));
        table
            .0
            .extend(self.autoscalers.iter().map(|it| it.row(&footnotes)));
        let Some((first, advice)) = judged().find_map(|it| Some((it, it.advice()?))) else {
            return writeln!(f, "{table}");
        };
        let cost = self.total.replica_hours_per_day;
        let saving = share(self.total.saving_per_day, cost);
        let cost = format!("{cost:.0}");
        let total = ["total", &cost, &saving, "-", "-", "-", "-", ""];
        table.0.push(total.map(str::to_owned));
        writeln!(f, "{table}")?;
        let undoings = judged().filter_map(Judged::undoing).cloned();
        let numbered = (1..).zip(&footnotes);
        // The number follows the first word, by which scripts find warnings.
        let footnotes = numbered
            .map(|(number, line): (u32, _)| line.replacen(' ', &format!(" [{number}] "), 1));
        let risks = judged().flat_map(Judged::risks);
        for line in distinct(undoings.chain(footnotes).chain(shared).chain(risks)) {
            writeln!(f, "{line}")?;
        }
        writeln!(
            f,
            "`saving` is that of this change. `possible` is that of all further steps too, if the pods keep up.\n\
             By default, overload is the busiest pod above 80% of its request or of a container's limit. (--slo)"
        )?;
        writeln!(f, "{} (--overload-budget)", advice.method())?;
        match self.saved_in {
            Some(directory) => writeln!(
                f,
                "For the details of one HPA, run: {}",
                first.command(directory)
            ),
            None => writeln!(
                f,
                "Nothing was changed. To get the patched manifests and the recordings, add --save DIRECTORY."
            ),
        }
    }
}
