//! The advice for many autoscalers, with one row for each.

use std::collections::BTreeMap;
use std::fmt;
use std::path::Path;

use quorate_advisor::study::{Advice, Basis, Findings, Proposal};
use serde::Serialize;

use super::table::Table;
use super::{command_line, words};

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

    fn first(&self) -> Option<(&Advice, &Proposal)> {
        let advice = self.findings.as_ref()?.advice.as_ref()?;
        Some((advice, advice.proposals().next()?.1))
    }

    /// The advice, if the row shows its figures.
    fn shown(&self) -> Option<&Advice> {
        let findings = self.findings.as_ref()?;
        findings
            .advice
            .as_ref()
            .filter(|_| is_kept(findings) || self.first().is_some())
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
        let (advice, proposal) = self.first()?;
        Some(
            (advice.today.billed_node_hours - proposal.tested.billed_node_hours) * 24.0
                / advice.tested_on.hours,
        )
    }

    fn row(&self) -> [String; 6] {
        let mut row = [&self.name, "-", "-", "-", "-", ""].map(str::to_owned);
        let [_, cost, saving, overload, error, change] = &mut row;
        let Some(findings) = &self.findings else {
            *change = format!("not judged: {}", self.error.as_deref().unwrap_or_default());
            return row;
        };
        *error = findings.fit.as_ref().map_or("unchecked".to_owned(), |fit| {
            format!("{:.1}%", fit.error_percent)
        });
        let reason = findings.headline[0].split_once(": ").unwrap_or_default().1;
        *change = format!(
            "{}: {}",
            if is_kept(findings) {
                "keep"
            } else {
                "no advice"
            },
            reason.trim_end_matches('.')
        );
        if let Some(advice) = self.shown() {
            let days = advice.tested_on.hours / 24.0;
            let today = advice.today.billed_node_hours / days;
            *cost = format!("{today:.0}");
            *overload = format!("{:.0}", advice.today.under_provisioned_min / days);
            if let Some(((_, proposal), hours)) = self.first().zip(self.saving()) {
                *saving = format!("{hours:.0} ({:.0}%)", 100.0 * hours / today);
                *overload = format!(
                    "{overload} → {:.0}",
                    proposal.tested.under_provisioned_min / days
                );
                change.clone_from(&proposal.summary);
            }
        }
        row
    }

    fn remarks(&self) -> Vec<String> {
        let findings = self.findings.iter();
        let warnings = findings
            .clone()
            .flat_map(|it| &it.warnings)
            .map(|it| &it.text);
        let assumed = findings
            .flat_map(|it| &it.assumptions)
            .filter(|it| it.basis == Basis::Assumed);
        let period = self.shown().map(|it| {
            format!(
                "period  Cost, saving and overload are daily means of the last {:.0} h of the recording.",
                it.tested_on.hours
            )
        });
        warnings
            .chain(&self.notes)
            .map(|text| format!("warning {text}"))
            .chain(assumed.map(words::assumption))
            .chain(period)
            .collect()
    }
}

fn is_kept(findings: &Findings) -> bool {
    findings.headline[0].starts_with("Keep")
}

#[derive(Serialize)]
pub(super) struct Overview<'a> {
    autoscalers: Vec<Judged>,
    #[serde(skip)]
    saved_in: Option<&'a Path>,
}

impl<'a> Overview<'a> {
    /// Sorts the autoscalers by their saving. Those without a proposal come last.
    pub(super) fn new(mut autoscalers: Vec<Judged>, saved_in: Option<&'a Path>) -> Self {
        let saving = |it: &Judged| it.saving().unwrap_or(f64::NEG_INFINITY);
        autoscalers.sort_by_key(|it| (it.error.is_some(), it.name.clone()));
        autoscalers.sort_by(|one, other| saving(other).total_cmp(&saving(one)));
        Self {
            autoscalers,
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
            "overload min/day",
            "replay error",
            "change",
        ]);
        table.0.extend(self.autoscalers.iter().map(Judged::row));
        writeln!(f, "{table}")?;
        let judged: Vec<_> = self
            .autoscalers
            .iter()
            .filter(|it| it.findings.is_some())
            .collect();
        let Some(first) = judged.first() else {
            return Ok(());
        };
        let mut remarks = BTreeMap::<String, Vec<&str>>::new();
        for it in &judged {
            for remark in it.remarks() {
                remarks.entry(remark).or_default().push(&it.name);
            }
        }
        for (remark, names) in remarks {
            if names.len() == judged.len() || names.iter().all(|name| remark.contains(name)) {
                writeln!(f, "{remark}")?;
            } else {
                writeln!(f, "{remark} [{}]", names.join(", "))?;
            }
        }
        writeln!(
            f,
            "\nThe replay error is the mean difference between the replayed and the recorded replicas."
        )?;
        writeln!(f, "{}", words::PAST_LOAD)?;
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
