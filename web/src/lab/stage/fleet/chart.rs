//! The selected policy over time: capacity against load, the waiting requests, and what the fleet waited for.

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

pub(super) fn chart(state: LabState, plot: Memo<Option<Plot>>) -> AnyView {
    let frame = NodeRef::<Div>::new();
    let width = width::observed(move || frame.get().map(Into::into));
    let drawn = move |draw: fn(&Plot) -> AnyView| move || plot.read().as_ref().map(draw);
    let is_compared =
        Memo::new(move |_| state.is_turn() || state.notes.read().stage.fleet.before.is_some());
    view! {
        <section class="chart" aria-label="Load and capacity over time" data-part="chart">
            {move || is_compared.get().then(|| drawn(comparison))}
            <div class="plot" node_ref=frame>{drawn(lines)}{orders::view(state, plot, width)}</div>
            <div class="plot queue">{drawn(queue)}</div>
            {drawn(waits)}
        </section>
    }
    .into_any()
}

fn before(plot: &Plot) -> Option<&Score> {
    plot.note.before.as_ref().map(|(_, score)| score)
}

/// The three scores, each after its value before the settings were changed.
fn comparison(plot: &Plot) -> AnyView {
    let figure = |name: &'static str, value: fn(&Score) -> u64, text: fn(u64) -> String| {
        let (old, new) = (before(plot).map(value), value(plot.own()));
        let class = match old {
            Some(old) if new < old => "u-ok",
            Some(old) if new > old => "u-bad",
            _ => "",
        };
        view! { <div><dt>{name}</dt><dd>{old.map(|it| text(it) + " → ")}<b class=class>{text(new)}</b></dd></div> }
    };
    let figures = [
        figure(
            "Overloaded",
            |it| it.overloaded_seconds,
            |it| format::thousands(it) + " s",
        ),
        figure(
            "Most requests waiting",
            |it| it.most_waiting,
            format::thousands,
        ),
        figure(
            "Cost in node-minutes",
            Score::cost_in_tenths,
            format::tenths,
        ),
    ];
    view! { <dl class="scores" data-part="comparison">{figures}</dl> }.into_any()
}

fn lines(plot: &Plot) -> AnyView {
    let own = plot.own();
    let entry = |part: &'static str, text: String| view! { <b data-part=part>{text}</b> };
    let name =
        |part, label: &str, rate| entry(part, format!("{label} {}", format::exact_rate(rate)));
    let mut names = vec![
        name("load", "Load", value_at(&plot.note.load, plot.now)),
        name(
            "capacity",
            "Capacity",
            value_at(&own.ready, plot.now) * plot.per_node,
        ),
    ];
    let coming = plot.coming.last();
    names.extend(coming.map(|it| name("coming", "After boot", it.1 * plot.per_node)));
    names.extend(
        plot.note
            .band
            .last()
            .map(|(_, (lower, upper))| entry("band", format!("Band {lower} to {upper} nodes"))),
    );
    let tick = |quarter: u64| {
        let rate = format::exact_rate(plot.top / 4 * quarter);
        view! { <i class="tick" style=format!("bottom:{}%", 25 * quarter)>{rate}</i> }
    };
    let earlier = |draw: fn(&Plot, &Score) -> String| {
        before(plot).map(|it| draw(plot, it)).unwrap_or_default()
    };
    view! {
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label=plot.description(own)>
            <path class="grid" d="M0 0H100M0 25H100M0 50H100M0 75H100M0 100H100" />
            <path class="band" d=plot.band() />
            <path class="overload earlier" d=earlier(|plot, it| plot.gaps(it).0) />
            <path class="overload" d=plot.gaps(own).0 />
            <path class="demand" d=plot.load() />
            <path class="before" d=earlier(|plot, it| plot.capacity(it, &it.ready)) />
            <path class="capacity" d=plot.capacity(own, &own.ready) />
            <path class="capacity coming" d=plot.forecast() />
        </svg>
        {(0..=4).map(tick).collect_view()}
        <p class="names">
            {names}
            {before(plot).map(|_| view! { <b data-part="before">"Before"</b> })}
            <span>"requests/s"</span>
        </p>
    }
    .into_any()
}

/// The requests in all queues. They explain why a fleet can still grow after its overload has ended.
fn queue(plot: &Plot) -> AnyView {
    let own = plot.own();
    let most = own
        .most_waiting
        .max(before(plot).map_or(0, |it| it.most_waiting));
    let top = rounded_up(most.max(100));
    let line = |score: &Score| {
        let point = |it: &(Micros, u64)| {
            format!(
                "L{:.1} {:.1}",
                plot.x(it.0),
                100.0 - real(it.1) * 100.0 / real(top)
            )
        };
        format!(
            "M0 100{}",
            score.waiting.iter().map(point).collect::<Vec<_>>().concat()
        )
    };
    let now = format::thousands(value_at(&own.waiting, plot.now));
    let description = format!(
        "{now} requests are waiting. The most was {}.",
        format::thousands(own.most_waiting)
    );
    let time = |quarter| view! { <i class="time" style=format!("left:{}%", 25 * quarter)>{plot.tick(quarter)}</i> };
    view! {
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label=description>
            <path class="grid" d="M0 0H100M0 100H100" />
            <path class="overload" d=line(own) + "V100z" />
            <path class="waiting" d=line(own) />
            <path class="before" d=before(plot).map(line).unwrap_or_default() />
        </svg>
        <i class="tick" style="bottom:0">"0"</i>
        <i class="tick" style="bottom:100%">{format::thousands(top)}</i>
        {(0..=4).map(time).collect_view()}
        <p class="names"><b data-part="queue">"Requests waiting"</b></p>
    }
    .into_any()
}

fn waits(plot: &Plot) -> AnyView {
    let waits = &plot.note.waits;
    let ends = waits.iter().skip(1).map(|it| it.0).chain([plot.now]);
    let bar = |(&(from, key), to): (&(Micros, &str), Micros)| {
        let (key, label) = WAITS.into_iter().find(|it| it.0 == key && from < to)?;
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
        let is_used = waits.iter().any(|it| it.1 == key && it.0 < plot.now);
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
