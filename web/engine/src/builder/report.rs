//! The results of a seed sweep in words. The first row is the verdict on all runs.

use quorate::Micros;
use quorate_sim::Assumption;
use quorate_sim::observer::Invariant;
use quorate_sim::seeds::{Failures, Finding, Statistic, Summary};

use crate::format;
use crate::tab::Tab;

/// One result.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// The CSS class that colours the title.
    pub class: &'static str,
    /// The result in a few words.
    pub title: String,
    /// Its numbers or its reason.
    pub text: String,
    /// A remark.
    pub note: String,
    /// The moment that shows it.
    pub link: Option<Link>,
}

/// A moment in the run of one seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The seed.
    pub seed: u64,
    /// The time to pause at.
    pub at: Micros,
    /// The tab to open.
    pub tab: Tab,
    /// The caption to show there, or an empty string.
    pub caption: String,
}

/// Why a run ended early, from the most urgent to the least.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ending {
    DiskLostData,
    Bug,
    ClockFailed,
}

impl Ending {
    fn of(finding: &Finding) -> Self {
        // A finding has its broken assumption only as text.
        match &finding.cause {
            None => Self::Bug,
            Some(cause) if cause.ends_with(&Assumption::DriftIsBounded.to_string()) => {
                Self::ClockFailed
            }
            Some(_) => Self::DiskLostData,
        }
    }

    /// What happened, and why.
    const fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::DiskLostData => (
                "data was lost",
                "A disk lost writes that it had reported as saved. Quorate's guarantees do not cover that.",
            ),
            Self::Bug => (
                "a bug violated an invariant",
                "An invariant was violated by faults that the cluster must survive.",
            ),
            Self::ClockFailed => (
                "a faulty clock broke a guarantee",
                "A clock jumped or drifted beyond its bound. Quorate's guarantees do not cover that.",
            ),
        }
    }
}

/// Describes the finished runs. `has_failed` says that another run ended with an error and has no measurement.
pub fn rows(summary: &Summary, has_failed: bool) -> Vec<Row> {
    let (Some(leaderless), Some(convergence)) =
        (summary.time_without_leader(), summary.time_to_converge())
    else {
        return Vec::new();
    };
    let mut rows = vec![verdict(summary, has_failed)];
    let failures = summary
        .violations()
        .into_iter()
        .chain(summary.expected_losses());
    rows.extend(failures.map(failure));
    let cut_short = if rows.len() > 1 {
        " A run ends at its first violation, so later periods are not counted."
    } else {
        ""
    };
    rows.push(Row {
        title: "Time without a leader".into(),
        note: format!("The total in each run, including the first election.{cut_short}"),
        ..statistic(leaderless, Tab::Raft, "without a leader")
    });
    rows.push(Row {
        title: "Time for the sets to converge".into(),
        note: format!("The longest period in each run in which replicas differed.{cut_short}"),
        ..statistic(convergence, Tab::Sets, "in which the replicas differed")
    });
    rows
}

/// It is green only if every run finished with every invariant intact.
fn verdict(summary: &Summary, has_failed: bool) -> Row {
    let runs = summary.measurements();
    let all = format::count(runs.len(), "run", "runs");
    let (mut class, mut titles, mut reasons) = ("u-warn", Vec::new(), Vec::new());
    for ending in [Ending::DiskLostData, Ending::Bug, Ending::ClockFailed] {
        let findings = runs.iter().filter_map(|run| run.finding.as_ref());
        let count = findings.filter(|it| Ending::of(it) == ending).count();
        if count == 0 {
            continue;
        }
        let (what, why) = ending.words();
        titles.push(format!(
            "{what} in {} of {all}",
            format::thousands(count as u64)
        ));
        reasons.push(why);
        if ending != Ending::ClockFailed {
            class = "u-bad";
        }
    }
    if has_failed {
        class = "u-bad";
        titles.push("a run failed with an error".into());
    } else if titles.is_empty() {
        class = "u-ok";
        titles.push(format!("no violations in {all}"));
    }
    Row {
        class,
        title: format::sentence(&titles.join("; ")),
        text: reasons.join(" "),
        ..Row::default()
    }
}

fn failure(failures: Failures) -> Row {
    let (seed, finding) = (failures.seed, failures.finding);
    let invariant = Invariant::title_of(finding.invariant);
    let witness = format::sentence(&finding.witness);
    let (class, kind, note) = match finding.cause {
        None => ("u-bad", "Violation", format!("{witness}.")),
        Some(cause) => (
            "u-warn",
            "Expected loss",
            format!("{witness}. Not a bug: {cause}."),
        ),
    };
    let seeds = format::count(failures.count, "seed", "seeds");
    Row {
        class,
        title: format!("{kind} in {seeds}: {invariant}"),
        text: String::new(),
        note,
        link: Some(Link {
            seed,
            at: finding.at,
            tab: Tab::Invariants,
            caption: String::new(),
        }),
    }
}

fn statistic(statistic: Statistic, tab: Tab, problem: &str) -> Row {
    let Statistic { seed, period, .. } = statistic;
    if statistic.worst == Micros::ZERO {
        let text = "0 ms in every run.".into();
        return Row {
            text,
            ..Row::default()
        };
    }
    let (median, worst) = (duration(statistic.median), duration(statistic.worst));
    let (unfinished, moment) = if period.is_unfinished {
        (
            ", and not over when the run ended",
            "the last moment of an unfinished period",
        )
    } else {
        ("", "the end of the longest period")
    };
    let length = duration(period.length());
    Row {
        text: format!("Median {median}, worst {worst}{unfinished}."),
        link: Some(Link {
            seed,
            at: period.last_event,
            tab,
            caption: format!("Seed {seed}: {moment} {problem} ({length})."),
        }),
        ..Row::default()
    }
}

/// `356 ms`, `12.4 s`.
fn duration(time: Micros) -> String {
    match time.as_millis() {
        millis @ 0..1_000 => format!("{millis} ms"),
        millis => format!("{}.{} s", millis / 1_000, millis / 100 % 10),
    }
}
