//! Cost against overload: each policy's frontier, the points of a sweep, and the costs at equal overload.

use leptos::prelude::*;
use quorate_advisor::report::value_marks;
use quorate_engine::shared::format::thousands;

use super::controls::{live, mark, policy_name, row, table};
use super::state::State;
use super::tuning::Phase;
use crate::protocol::{Frontier, Point, Scores, Spot, Tuned};
use crate::text;

pub fn card(state: State) -> impl IntoView {
    let has_tuned = Memo::new(move |_| state.phase.get() == Phase::Done);
    let caption = move || match state.phase.get() {
        Phase::Done => "Each policy got the same tuning. The budget is your autoscaler's overload.",
        _ => "The table appears when the policies have been tuned.",
    };
    view! {
        <section class="card trade-off" aria-label="Cost against overload">
            <div>
                <header><h2>"Cost against overload"</h2></header>
                {live(Box::new(move || plot(state, has_tuned.get())))}
                <p class="sub">
                    "A line joins a policy's best settings. ◆ is its present one, and ○ its cheapest within the budget."
                </p>
            </div>
            <div>
                <header><h2>"Cost within the budget"</h2></header>
                <p class:outdated=move || !has_tuned.get()>{move || state.tuned.read().verdict.clone()}</p>
                <p class="sub">{caption}</p>
                <div class:outdated=move || !has_tuned.get()>{live(Box::new(move || equal_overload(state)))}</div>
            </div>
        </section>
    }
}

/// The ranges of the axes. Overload spans orders of magnitude and can be zero, so its scale is log(1 + minutes).
struct Axes {
    cheapest: f64,
    spread: f64,
    decades: u32,
}

impl Axes {
    fn around(spots: &[Spot]) -> Self {
        let hours = || spots.iter().map(|it| it.hours);
        let cheapest = hours().fold(f64::MAX, f64::min) * 0.9;
        let minutes = spots.iter().map(|it| it.minutes).fold(1.0, f64::max);
        Self {
            cheapest,
            spread: (hours().fold(0.0, f64::max) * 1.08 - cheapest).max(0.01),
            decades: (minutes as u64).ilog10() + 1,
        }
    }

    fn height(&self, minutes: f64) -> f64 {
        minutes.ln_1p() / 10_f64.powf(self.decades.into()).ln_1p()
    }

    /// The position in percent, from the top left.
    fn place(&self, spot: Spot) -> (f64, f64) {
        (
            (spot.hours - self.cheapest) / self.spread * 100.0,
            100.0 - self.height(spot.minutes) * 100.0,
        )
    }

    fn style(&self, spot: Spot) -> String {
        let (x, y) = self.place(spot);
        format!("left:{x}%;top:{y}%")
    }

    fn line(&self, spots: &[Spot]) -> String {
        let places = spots.iter().map(|&it| self.place(it));
        let points: Vec<_> = places.map(|(x, y)| format!("{x:.2} {y:.2}")).collect();
        format!("M{}", points.join("L"))
    }

    /// Marks at round amounts of money.
    fn costs(&self, price: f64) -> Vec<AnyView> {
        let [from, width] = [self.cheapest, self.spread].map(|hours| hours * price * 100.0);
        let step = value_marks(width.clamp(1.0, 1e15) as u64, 6)[1] as f64;
        let places = if step % 100.0 == 0.0 { 0 } else { 2 };
        let label = |cents: f64| format!("${}", text::decimal(cents / 100.0, places));
        (0..=6)
            .map(|index| ((from / step).ceil() + f64::from(index)) * step)
            .filter(|&cents| cents < from + width)
            .map(|cents| mark("left", (cents - from) / width, label(cents)))
            .collect()
    }

    fn level(&self, minutes: f64) -> String {
        format!("M0 {}H100", 100.0 - self.height(minutes) * 100.0)
    }
}

fn plot(state: State, has_tuned: bool) -> Option<AnyView> {
    let (sweep, scores, settings) = (
        state.sweep.read(),
        state.scores.get()?,
        state.settings.read(),
    );
    let (tuned, untuned) = (state.tuned.read(), Tuned::default());
    let tuned = if has_tuned { &*tuned } else { &untuned };
    // The far ends of a frontier can cost several times as much, and would squeeze the rest into a corner.
    let matched = tuned
        .frontiers
        .iter()
        .filter_map(|it| Some(it.matched.as_ref()?.1));
    let present = scores.policies.iter().map(|it| it.score.into());
    let spots: Vec<_> = present
        .chain(matched)
        .chain(sweep.points.iter().map(|it| it.spot))
        .collect();
    let axes = Axes::around(&spots);
    let levels = || (0..=axes.decades).map(|it| if it == 0 { 0.0 } else { 10_f64.powf(it.into()) });
    let mut paths = vec![(
        "grid".to_owned(),
        levels().map(|it| axes.level(it)).collect(),
    )];
    if !tuned.frontiers.is_empty() {
        paths.push(("budget".into(), axes.level(tuned.budget)));
    }
    let frontiers = tuned
        .frontiers
        .iter()
        .rev()
        .filter(|it| !it.points.is_empty());
    paths.extend(frontiers.map(|it| (state.style(&it.name), axes.line(&it.points))));
    let marks = marks(state, &axes, tuned, &scores);
    let names = scores
        .policies
        .iter()
        .map(|it| policy_name(state, &it.name));
    let paths = paths
        .into_iter()
        .map(|(class, path)| view! { <path class=class d=path /> });
    let minutes = levels().map(|it| mark("bottom", axes.height(it), text::decimal(it, 0)));
    let view = view! {
        <div class="scatter" role="img" aria-label="Cost against overload. The tables have the numbers.">
            <div class="axis y"><b>{state.measure()}" (log scale)"</b>{minutes.collect_view()}</div>
            <div class="points">
                <svg viewBox="0 0 100 100" preserveAspectRatio="none">{paths.collect_view()}</svg>
                {marks}
            </div>
            <div class="axis x">{axes.costs(settings.price)}</div>
        </div>
        <p class="legend">{names.collect_view()}</p>
    };
    Some(view.into_any())
}

/// The points of the sweep, the label of the budget, and each policy's matched and present setting.
fn marks(state: State, axes: &Axes, tuned: &Tuned, scores: &Scores) -> Vec<AnyView> {
    let dot = |Point { entry, spot }| {
        let title = entry.description.clone();
        let adopt = move |_| state.adopt(&entry);
        view! { <i class="dot" style=axes.style(spot) title=title on:click=adopt></i> }.into_any()
    };
    let mut marks: Vec<_> = state.sweep.read().points.iter().cloned().map(dot).collect();
    let mut put = |class: String, style: String, label: &'static str| {
        marks.push(view! { <b class=class style=style>{label}</b> }.into_any());
    };
    if !tuned.frontiers.is_empty() {
        let style = format!("bottom:{}%", axes.height(tuned.budget) * 100.0);
        put("budget".into(), style, "budget");
    }
    for Frontier { name, matched, .. } in tuned.frontiers.iter().rev() {
        if let Some((_, spot)) = matched {
            put(state.style(name) + " matched", axes.style(*spot), "");
        }
    }
    for policy in scores.policies.iter().rev() {
        // The policies often lie too close together for labels.
        let is_own = policy.name == state.settings.read().own;
        let (class, label) = if is_own {
            (" present own", "yours")
        } else {
            (" present", "")
        };
        put(
            state.style(&policy.name) + class,
            axes.style(policy.score.into()),
            label,
        );
    }
    marks
}

fn equal_overload(state: State) -> Option<AnyView> {
    let (tuned, settings) = (state.tuned.read(), state.settings.read());
    let rows = tuned
        .frontiers
        .iter()
        .map(|Frontier { name, matched, .. }| {
            let (cells, changes) = match matched {
                Some((changes, spot)) => (
                    [
                        text::cost(spot.hours, settings.price),
                        text::minutes(spot.minutes),
                        thousands(spot.flips),
                    ],
                    if changes.is_empty() {
                        "unchanged"
                    } else {
                        changes
                    },
                ),
                None => (
                    ["–"; 3].map(String::from),
                    "None that was tried meets the budget",
                ),
            };
            let class = if *name == settings.own { "own" } else { "" };
            row(
                class,
                policy_name(state, name),
                &cells,
                Some(changes.to_owned().into_any()),
            )
        });
    let titles = ["Policy", "Cost", &state.measure(), "Flips", "Settings"];
    (!tuned.frontiers.is_empty()).then(|| table("Table of costs", &titles, rows.collect()))
}
