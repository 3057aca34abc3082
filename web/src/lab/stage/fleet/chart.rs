//! The chart of the selected policy over time: capacity and load, the waiting requests, and what delayed scaling.

use leptos::html::Div;
use leptos::prelude::*;
use quorate_base::Micros;

use super::orders;
use super::plot::{Plot, rounded_up, value_at};
use crate::format;
use crate::lab::state::LabState;
use crate::protocol::stage::{Score, WAITS};
use crate::shared::canvas::real;
use crate::shared::width;

/// The whole chart. During a chapter's challenge or after a change of settings, the scores appear above it.
pub(super) fn chart(state: LabState, plot: Memo<Option<Plot>>) -> AnyView {
    let container = NodeRef::<Div>::new();
    let width = width::observed(move || container.get().map(Into::into));
    // Turns a drawing function into a reactive view of the current plot.
    let render = move |draw: fn(&Plot) -> AnyView| move || plot.read().as_ref().map(draw);
    let shows_scores =
        Memo::new(move |_| state.is_turn() || state.notes.read().stage.fleet.before.is_some());
    view! {
        <section class="chart" aria-label="Load and capacity over time" data-part="chart">
            {move || shows_scores.get().then(|| render(comparison))}
            <div class="plot" node_ref=container>{render(lines)}{orders::view(state, plot, width)}</div>
            <div class="plot queue">{render(queue)}</div>
            {render(waits)}
        </section>
    }
    .into_any()
}

/// The policy's score before the visitor changed the settings, if they did.
fn previous_score(plot: &Plot) -> Option<&Score> {
    plot.note.before.as_ref().map(|(_, score)| score)
}

/// The three scores. After a change of settings, each is shown as `old → new`.
fn comparison(plot: &Plot) -> AnyView {
    let score_row = |name: &'static str, value: fn(&Score) -> u64, text: fn(u64) -> String| {
        let (old, new) = (previous_score(plot).map(value), value(plot.selected()));
        let class = match old {
            Some(old) if new < old => "u-ok",
            Some(old) if new > old => "u-bad",
            _ => "",
        };
        view! { <div><dt>{name}</dt><dd>{old.map(|old| text(old) + " → ")}<b class=class>{text(new)}</b></dd></div> }
    };
    let figures = [
        score_row(
            "Overloaded",
            |score| score.overloaded_seconds,
            |seconds| format::thousands(seconds) + " s",
        ),
        score_row(
            "Most requests waiting",
            |score| score.most_waiting,
            format::thousands,
        ),
        score_row(
            "Cost in node-minutes",
            Score::cost_in_tenths,
            format::tenths,
        ),
    ];
    view! { <dl class="scores" data-part="comparison">{figures}</dl> }.into_any()
}

/// The main plot: load and capacity, with the legend and the vertical axis.
fn lines(plot: &Plot) -> AnyView {
    let selected = plot.selected();
    let entry = |part: &'static str, text: String| view! { <b data-part=part>{text}</b> };
    let rate_entry =
        |part, label: &str, rate| entry(part, format!("{label} {}", format::exact_rate(rate)));
    let load = value_at(&plot.note.load, plot.now);
    let capacity = value_at(&selected.ready, plot.now) * plot.node_capacity;
    let mut legend = vec![
        rate_entry("load", "Load", load),
        rate_entry("capacity", "Capacity", capacity),
    ];
    if let Some((_, nodes)) = plot.ready_forecast.last() {
        legend.push(rate_entry(
            "coming",
            "After boot",
            nodes * plot.node_capacity,
        ));
    }
    let band = plot.note.band.last().map(|&(_, (lower, upper))| {
        let nodes = format::count(upper as usize, "node", "nodes");
        if lower == upper {
            entry("band", format!("Band {nodes}"))
        } else {
            entry("band", format!("Band {lower} to {nodes}"))
        }
    });
    let tick = |quarter: u64| {
        let rate = format::exact_rate(plot.top / 4 * quarter);
        view! { <i class="tick" style=format!("bottom:{}%", 25 * quarter)>{rate}</i> }
    };
    let previous_path = |draw: fn(&Plot, &Score) -> String| {
        previous_score(plot).map_or_default(|score| draw(plot, score))
    };
    view! {
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label=plot.description(selected)>
            <path class="grid" d="M0 0H100M0 25H100M0 50H100M0 75H100M0 100H100" />
            <path class="band" d=plot.band() />
            <path class="overload earlier" d=previous_path(|plot, score| plot.gaps(score).overload) />
            <path class="overload" d=plot.gaps(selected).overload />
            <path class="demand" d=plot.load() />
            <path class="before" d=previous_path(|plot, score| plot.capacity(score, &score.ready)) />
            <path class="capacity" d=plot.capacity(selected, &selected.ready) />
            <path class="capacity coming" d=plot.forecast() />
        </svg>
        {(0..=4).map(tick).collect_view()}
        <p class="names">
            {legend}
            {previous_score(plot).map(|_| view! { <b data-part="before">"Before"</b> })}
            <span>"requests/s"</span>
            {band}
        </p>
    }
    .into_any()
}

/// The plot of the requests in all queues. They explain why a fleet can still grow after its overload has ended.
fn queue(plot: &Plot) -> AnyView {
    let selected = plot.selected();
    let peak = selected
        .most_waiting
        .max(previous_score(plot).map_or(0, |score| score.most_waiting));
    let top = rounded_up(peak.max(100));
    let line = |score: &Score| {
        let segment = |&(at, requests): &(Micros, u64)| {
            let y = 100.0 - real(requests) * 100.0 / real(top);
            format!("L{:.1} {y:.1}", plot.x(at))
        };
        let segments: Vec<_> = score.waiting.iter().map(segment).collect();
        format!("M0 100{}", segments.concat())
    };
    let waiting_now = format::thousands(value_at(&selected.waiting, plot.now));
    let description = format!(
        "{waiting_now} requests are waiting. The most was {}.",
        format::thousands(selected.most_waiting)
    );
    let time = |quarter| view! { <i class="time" style=format!("left:{}%", 25 * quarter)>{plot.tick(quarter)}</i> };
    view! {
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label=description>
            <path class="grid" d="M0 0H100M0 100H100" />
            <path class="overload" d=line(selected) + "V100z" />
            <path class="waiting" d=line(selected) />
            <path class="before" d=previous_score(plot).map_or_default(line) />
        </svg>
        <i class="tick" style="bottom:0">"0"</i>
        <i class="tick" style="bottom:100%">{format::thousands(top)}</i>
        {(0..=4).map(time).collect_view()}
        <p class="names"><b data-part="queue">"Requests waiting"</b></p>
    }
    .into_any()
}

/// A row of bars that show what the fleet was waiting for at each time, such as a cooldown, and their legend.
fn waits(plot: &Plot) -> AnyView {
    let waits = &plot.note.waits;
    // Each wait lasts until the next one starts.
    let ends = waits
        .iter()
        .skip(1)
        .map(|(start, _)| *start)
        .chain([plot.now]);
    let bar = |(&(from, key), to): (&(Micros, &str), Micros)| {
        if from >= to {
            return None;
        }
        let (key, label) = WAITS.into_iter().find(|(known, _)| *known == key)?;
        let style = format!(
            "left:{:.1}%;width:{:.1}%",
            plot.x(from),
            plot.x(to.since(from))
        );
        let title = format!("{label}: {} s", to.since(from).as_secs());
        Some(
            view! { <p data-wait=key data-part=key style=style title=title><span>{label}</span></p> },
        )
    };
    let entry = |(key, label): (&'static str, &'static str)| {
        let is_used = waits
            .iter()
            .any(|&(start, wait)| wait == key && start < plot.now);
        is_used.then(|| view! { <span><i data-wait=key></i>{label}</span> })
    };
    view! {
        <div class="waits"><i>"Waits for"</i>{waits.iter().zip(ends).filter_map(bar).collect_view()}</div>
        <p class="swatches">
            <span data-part="overload"><i data-wait="overload"></i>"Overload"</span>
            {WAITS.into_iter().filter_map(entry).collect_view()}
        </p>
    }
    .into_any()
}
