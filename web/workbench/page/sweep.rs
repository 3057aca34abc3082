//! A sweep over the candidate's settings, plotted as cost against overload.

use leptos::prelude::*;
use quorate_sim::replay::comparison::ScoreRow;
use quorate_sim::replay::sweep::pareto_front;

use super::controls::{mark, select, text_button};
use super::state::{State, send};
use crate::parameters::Parameter;
use crate::protocol::{Point, Request};
use crate::text;

pub fn card(state: State) -> impl IntoView {
    let options = state.setting(|it| {
        let parameters = it
            .entry(&it.candidate)
            .map(|it| Parameter::all(&it.original));
        parameters
            .into_iter()
            .flatten()
            .map(|it| (it.path, it.label))
            .collect::<Vec<_>>()
    });
    let optional =
        Memo::new(move |_| [options.get(), vec![(String::new(), "Nothing else".into())]].concat());
    let paths @ [first, second] = [RwSignal::new(String::new()), RwSignal::new(String::new())];
    Effect::new(move || {
        for (signal, (path, _)) in paths.into_iter().zip(options.get()) {
            signal.set(path);
        }
    });
    let is_running = move || state.sweep.read().is_running;
    let toggle = move |_| {
        if is_running() {
            state.sweep.write().is_running = false;
            return send(&Request::StopSweep);
        }
        state.clear_sweep();
        let (mut sweep, policy) = (
            state.sweep.write(),
            state.settings.read_untracked().candidate.clone(),
        );
        sweep.is_running = true;
        sweep.policy.clone_from(&policy);
        send(&Request::Sweep {
            id: sweep.id,
            policy,
            paths: paths.map(|it| it.get_untracked()).into(),
        });
    };
    let status = move || {
        let sweep = state.sweep.read();
        let tried = format!(
            "Tried {} of {} settings of {}.",
            sweep.done, sweep.total, sweep.policy
        );
        match (sweep.done, sweep.done - sweep.points.len()) {
            (0, _) => "Try many settings of the candidate, to see what less overload costs.".into(),
            (_, 0) => tried,
            (_, invalid) => format!("{tried} Invalid: {invalid}."),
        }
    };
    let share = move || {
        state
            .sweep
            .with(|it| (it.done as f64 / it.total.max(1) as f64).to_string())
    };
    let is_disabled =
        move || !is_running() && (state.is_busy.get() || state.error.read().is_some());
    view! {
        <section class="card sweep" aria-label="Sweep">
            <header><h2>"Sweep"</h2><span class="sub">{status}</span></header>
            <div class="row">
                {select("Vary", options, first.into(), Callback::new(move |path| first.set(path)))}
                {select("and", optional, second.into(), Callback::new(move |path| second.set(path)))}
                <button class="btn small primary" type="button" disabled=is_disabled on:click=toggle>
                    {move || if is_running() { "Stop" } else { "Run sweep" }}
                </button>
                <progress aria-label="Sweep" value=share hidden=move || !is_running()></progress>
            </div>
            {move || plot(state)}
            {move || table(state)}
        </section>
    }
}

/// The points that no other point beats in both cost and overload, cheapest first.
fn front(points: &[Point]) -> Vec<&Point> {
    let axes: Vec<_> = points
        .iter()
        .map(|it| [it.score.billed_node_seconds, it.score.under_provisioned.0])
        .collect();
    let mut front = pareto_front(&axes);
    front.dedup_by_key(|index| axes[*index]);
    front.into_iter().map(|index| &points[index]).collect()
}

/// Adds a point to the policies, as the candidate.
fn adopt(state: State, point: &Point) {
    state.edit(|it| it.candidate = it.add(point.entry.clone()));
    state.toast.set(format!(
        "{} is now the candidate.",
        state.settings.read_untracked().candidate
    ));
}

fn plot(state: State) -> Option<impl IntoView> {
    let (sweep, scores, price) = (
        state.sweep.read(),
        state.scores.get()?,
        state.settings.read().price,
    );
    let all = || {
        sweep
            .points
            .iter()
            .map(|it| it.score)
            .chain(scores.policies.iter().map(|it| it.score))
    };
    let cheapest = all().map(|it| it.billed_node_seconds).min()? as f64 * 0.97;
    let spread = (all().map(|it| it.billed_node_seconds).max()? as f64 * 1.06 - cheapest).max(1.0);
    // Overload spans orders of magnitude and can be zero, so its scale is log(1 + minutes).
    let decades = all().map(|it| it.minutes).max()?.max(1).ilog10() + 1;
    let height = |minutes: f64| minutes.ln_1p() / 10_f64.powf(decades.into()).ln_1p();
    let place = |score: &ScoreRow| {
        let x = (score.billed_node_seconds as f64 - cheapest) / spread;
        (
            x * 100.0,
            100.0 - height(score.under_provisioned.0 as f64 / 60e6) * 100.0,
        )
    };
    let style = |(x, y)| format!("left:{x}%;top:{y}%");
    let minutes = || (0..=decades).map(|it| if it == 0 { 0.0 } else { 10_f64.powf(it.into()) });
    let grid: Vec<_> = minutes()
        .map(|it| format!("M0 {}H100", 100.0 - height(it) * 100.0))
        .collect();
    let minutes = minutes()
        .map(|it| mark("bottom", height(it), text::decimal(it, 0)))
        .collect_view();
    let costs = [0.05, 0.35, 0.65, 0.95]
        .map(|x| mark("left", x, text::cost((cheapest + x * spread) as u64, price)));
    let line: Vec<_> = front(&sweep.points)
        .iter()
        .map(|it| place(&it.score))
        .map(|(x, y)| format!("{x},{y}"))
        .collect();
    let points = sweep.points.iter().cloned().map(|point| {
        let (style, title) = (style(place(&point.score)), point.entry.description.clone());
        view! { <i class="dot" style=style title=title on:click=move |_| adopt(state, &point)></i> }
    });
    let policies = scores.policies.iter().map(|it| {
        view! { <b class=state.style(&it.name) style=style(place(&it.score))>{it.name.clone()}</b> }
    });
    Some(view! {
        <div class="scatter" role="img" aria-label="Cost against overload. The tables have the numbers.">
            <div class="axis y"><b>"minutes overloaded (log scale)"</b>{minutes}</div>
            <div class="points">
                <svg viewBox="0 0 100 100" preserveAspectRatio="none">
                    <path class="grid" d=grid.concat() />
                    <polyline points=line.join(" ") />
                </svg>
                {points.collect_view()}
                {policies.collect_view()}
            </div>
            <div class="axis x">{costs.collect_view()}</div>
        </div>
    })
}

fn table(state: State) -> Option<impl IntoView> {
    let (sweep, price) = (state.sweep.read(), state.settings.read().price);
    if sweep.is_running || sweep.points.is_empty() {
        return None;
    }
    let rows = front(&sweep.points).into_iter().cloned().map(|point| {
        let (label, score) = (point.entry.description.clone(), point.score);
        view! {
            <tr>
                <th scope="row">{label}</th>
                <td class="r mono">{text::minutes(score.under_provisioned)}</td>
                <td class="r mono">{text::cost(score.billed_node_seconds, price)}</td>
                <td class="r mono">{score.flips}</td>
                <td class="r">{text_button("Use", move || adopt(state, &point))}</td>
            </tr>
        }
    });
    Some(view! {
        <div class="scroll-x front">
            <table class="table tight">
                <thead>
                    <tr>
                        <th scope="col">"Best trade-offs"</th>
                        <th scope="col" class="r">"Minutes overloaded"</th>
                        <th scope="col" class="r">"Cost"</th>
                        <th scope="col" class="r">"Flaps"</th>
                        <td></td>
                    </tr>
                </thead>
                <tbody>{rows.collect_view()}</tbody>
            </table>
        </div>
        <p class="sub">"These settings fit this recording. Check them on another one before you deploy them."</p>
    })
}
