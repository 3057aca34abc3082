//! The progress and the results of a seed sweep, each with a link to its worst moment.

use leptos::prelude::*;
use quorate_engine::builder::report::{self, Link, Row};

use super::sweep::Sweep;
use crate::format;
use crate::state::LabState;

pub(super) fn view(state: LabState, sweep: Sweep) -> AnyView {
    let results = sweep.results;
    let status = move || {
        let results = results.read();
        let (finished, seeds) = (results.finished(), results.seeds);
        let (done, all) = (format::thousands(finished), format::thousands(seeds));
        let noun = if seeds == 1 { "seed" } else { "seeds" };
        let mut runs = results.summary.measurements().iter();
        let is_cut_short = !sweep.is_running() && runs.any(|run| run.finding.is_some());
        let limit = if is_cut_short { "up to " } else { "" };
        let each = format!(
            "{all} {noun}, {limit}{} each.",
            format::setting(results.duration)
        );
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
    let rows = Memo::new(move |_| {
        let results = results.read();
        report::rows(&results.summary, results.error.is_some())
    });
    let row = move |row: Row| {
        let close = move |_| state.is_building.set(false);
        let link = |link: Link| {
            let text = format!("Open seed {} at {} s", link.seed, link.at);
            let href = results.read_untracked().href(link);
            view! { <a href=href on:click=close>{text}</a> }
        };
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
