//! The progress and the results of a seed sweep, each with a link to its worst moment.

use leptos::prelude::*;
use quorate::Micros;
use quorate_sim::observer::Invariant;
use quorate_sim::seeds::{Failures, Statistic};

use super::sweep::{Results, Sweep};
use crate::format;
use crate::state::LabState;
use crate::tab::Tab;

/// One result.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Row {
    class: &'static str,
    title: String,
    text: String,
    note: String,
    /// The text and the target of the link.
    link: Option<(String, String)>,
}

/// Not inlined, because `web/later.txt` defers it.
#[inline(never)]
pub(super) fn view(state: LabState, sweep: Sweep) -> AnyView {
    let results = sweep.results;
    let status = move || {
        let results = results.read();
        let (finished, seeds) = (results.finished(), results.seeds);
        let (done, all) = (format::thousands(finished), format::thousands(seeds));
        let noun = if seeds == 1 { "seed" } else { "seeds" };
        let each = format!("{all} {noun}, {} each.", format::setting(results.duration));
        match &results.error {
            Some(error) => error.clone(),
            None if seeds == 0 => String::from(
                "Each seed runs these settings with different random timing and faults. \
                 The results link to the worst moments.",
            ),
            None if sweep.is_running() => format!("Running {each}"),
            None if results.identity != state.form.read().identity => {
                format!("Results for earlier settings: {done} of {each}")
            }
            None if finished < seeds => format!("Stopped after {done} of {each}"),
            None => format!("Finished {each}"),
        }
    };
    let status = Memo::new(move |_| status());
    let rows = Memo::new(move |_| rows(&results.read()));
    let row = move |row: Row| {
        let close = move |_| state.is_building.set(false);
        let link =
            |(text, href): (String, String)| view! { <a href=href on:click=close>{text}</a> };
        view! {
            <li>
                <b class=row.class>{row.title}</b>
                <p>{row.text}</p>
                {row.link.map(link)}
                <p class="sub">{row.note}</p>
            </li>
        }
    };
    view! {
        <p class="sub" role="status" aria-label="Progress">{status}</p>
        <label class="progress" hidden=move || !sweep.is_running()>
            <progress
                max=move || results.read().seeds.max(1).to_string()
                value=move || results.read().finished().to_string()
            />
            {move || format!("{} done", results.read().finished())}
        </label>
        <ul aria-label="Results">{move || rows.get().into_iter().map(row).collect_view()}</ul>
    }
    .into_any()
}

fn rows(results: &Results) -> Vec<Row> {
    let summary = &results.summary;
    let (Some(leaderless), Some(convergence)) =
        (summary.time_without_leader(), summary.time_to_converge())
    else {
        return Vec::new();
    };
    let failure = |failures| failure(results, failures);
    let mut rows: Vec<Row> = summary.violations().into_iter().map(failure).collect();
    if rows.is_empty() {
        rows.push(Row {
            class: "u-ok",
            title: "No violations".into(),
            ..Row::default()
        });
    }
    rows.extend(summary.expected_losses().into_iter().map(failure));
    rows.push(Row {
        title: "Time without a leader".into(),
        note: "The total in each run, including the first election.".into(),
        ..statistic(results, leaderless, Tab::Raft, "without a leader")
    });
    rows.push(Row {
        title: "Time for the sets to converge".into(),
        note: "The longest period in each run in which replicas differed.".into(),
        ..statistic(
            results,
            convergence,
            Tab::Sets,
            "in which the replicas differed",
        )
    });
    rows
}

fn failure(results: &Results, failures: Failures) -> Row {
    let (seed, finding) = (failures.seed, failures.finding);
    let invariant = Invariant::title_of(finding.invariant);
    let (class, kind, note) = match finding.cause {
        None => ("u-bad", "Violation", finding.witness),
        Some(cause) => ("u-warn", "Expected loss", format!("not a bug: {cause}")),
    };
    let text = format!("Open seed {seed} at {} s", finding.at);
    let href = results.link(seed, finding.at, Tab::Invariants, String::new());
    let seeds = format::count(failures.count, "seed", "seeds");
    Row {
        class,
        title: format!("{kind} in {seeds}: {invariant}"),
        text: String::new(),
        note: format::sentence(&note) + ".",
        link: Some((text, href)),
    }
}

fn statistic(results: &Results, statistic: Statistic, tab: Tab, problem: &str) -> Row {
    let Statistic { seed, period, .. } = statistic;
    if statistic.worst == Micros::ZERO {
        let text = "0 ms in every run.".into();
        return Row {
            text,
            ..Row::default()
        };
    }
    let (median, worst) = (duration(statistic.median), duration(statistic.worst));
    let unfinished = if period.is_unfinished {
        " when the run ended"
    } else {
        ""
    };
    let at = period.last_event;
    let caption = format!(
        "Seed {seed}: the end of the longest period {problem} ({}).",
        duration(period.length())
    );
    let href = results.link(seed, at, tab, caption);
    Row {
        text: format!("Median {median}, worst {worst}{unfinished}."),
        link: Some((format!("Open seed {seed} at {at} s"), href)),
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
