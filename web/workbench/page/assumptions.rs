//! The model of the fleet: the numbers that the user can change, and the rules that are fixed.

use leptos::prelude::*;
use quorate::Micros;
use quorate_advisor::study::{Capacity, Inputs};
use quorate_advisor::{Model, Timing};

use super::controls::{fact, live, number, select, slider, text_button};
use super::state::State;
use crate::parameters::{NODES, PER_MILLE, SECONDS};
use crate::protocol::{Fact, Scores, Sizes};
use crate::text;

/// The largest fleet that a replay supports.
const FLEET_LIMIT: u32 = 10_000;
const MAX_START_UP_SECONDS: u32 = 86_400;

const TIMINGS: [(Timing, &str); 3] = [
    (Timing::Exact, "Exact"),
    (Timing::Strict, "Strict: whole rows"),
    (Timing::Prompt, "Prompt: sees ahead"),
];

/// The sizes on which the result depends most, for the card of the headline.
pub fn sizes(state: State) -> AnyView {
    let capacity = state.setting(move |it| match it.inputs.capacity {
        Some(Capacity::RateMilli(rate)) => rate as f64 / 1e3,
        _ => text::rate(state.sizes().rate_milli as f64 / 1e3)
            .replace(',', "")
            .parse()
            .unwrap_or(0.0),
    });
    let duration = state.setting(move |it| {
        let given = it.inputs.request_duration.map(Micros::as_millis);
        given.unwrap_or(state.sizes().request_millis) as f64
    });
    let set_capacity = move |rate: f64| {
        state.edit(|it| {
            it.inputs.capacity = Some(Capacity::RateMilli((rate * 1e3).round().max(1.0) as u64));
        });
    };
    let set_duration = move |millis: f64| {
        state.edit(|it| {
            it.inputs.request_duration = Some(Micros::from_millis(millis.round().max(1.0) as u64));
        });
    };
    let has_duration = move || {
        let scores = state.scores.read();
        scores
            .as_ref()
            .is_some_and(|it| it.request_duration.is_some())
    };
    view! {
        <div class="sizes">
            {number("Capacity of a replica", "requests/s", capacity, Callback::new(set_capacity))}
            {origin(state, |it| Some(&it.capacity), |it| it.capacity.take().is_some())}
            <div hidden=move || !has_duration()>
                {number("Request duration", "ms", duration, Callback::new(set_duration))}
                {origin(state, |it| it.request_duration.as_ref(), |it| it.request_duration.take().is_some())}
            </div>
        </div>
    }
    .into_any()
}

/// The sentence on a size. `clear` removes the user's value, and says whether there was one.
fn origin(
    state: State,
    get: fn(&Scores) -> Option<&Fact>,
    clear: fn(&mut Inputs) -> bool,
) -> AnyView {
    let is_given = state.setting(move |it| clear(&mut it.inputs.clone()));
    let reset = move || state.edit(|it| _ = clear(&mut it.inputs));
    view! {
        <div class="origin">
            {live(Box::new(move || get(state.scores.read().as_ref()?).map(fact)))}
            {live(Box::new(move || is_given.get().then(|| text_button("Clear", reset))))}
        </div>
    }
    .into_any()
}

pub fn settings(state: State) -> impl IntoView {
    let field = |label, scale, get: fn(&Inputs, Sizes) -> u32, set: fn(&mut Inputs, u32)| {
        let value = state.setting(move |it| f64::from(get(&it.inputs, state.sizes())));
        let set = move |value: f64| state.edit(|it| set(&mut it.inputs, value.round() as u32));
        slider(label, scale, value, Callback::new(set))
    };
    let sliders = [
        field("Peak, in full nodes", NODES, peak_nodes, |it, nodes| {
            it.capacity = Some(Capacity::PeakNodes(nodes.clamp(1, FLEET_LIMIT)));
        }),
        field(
            "Start-up time",
            SECONDS,
            |it, _| it.start_up.unwrap_or(Model::default().start_up).as_secs() as u32,
            |it, seconds| {
                it.start_up = Some(Micros::from_secs(seconds.min(MAX_START_UP_SECONDS).into()));
            },
        ),
        field(
            "Overloaded above",
            PER_MILLE,
            |it, _| overload_percent(it),
            |it, percent| it.slo_utilization = Some(percent.clamp(1, 100) * 10),
        ),
        field(
            "Fleet minimum",
            NODES,
            |it, used| it.min_nodes.unwrap_or(used.min_nodes),
            set_minimum,
        ),
        field(
            "Fleet maximum",
            NODES,
            |it, used| it.max_nodes.unwrap_or(used.max_nodes),
            set_maximum,
        ),
    ];
    let set_price = move |price| state.edit(|it| it.price = price);
    let reset = move || {
        state.edit(|it| {
            let mappings = std::mem::take(&mut it.inputs).mappings;
            it.inputs.mappings = mappings;
        });
    };
    view! {
        <section class="card assumptions" aria-label="Assumptions">
            <header>
                <h2>"Assumptions"</h2>
                <span class="sub">"Match them to your service."</span>
                <div class="end">{text_button("Reset", reset)}</div>
            </header>
            {sliders.collect_view()}
            {number("Price per node-hour", "$", state.setting(|it| it.price), Callback::new(set_price))}
            {timing(state)}
        </section>
    }
}

pub fn overload_percent(inputs: &Inputs) -> u32 {
    inputs
        .slo_utilization
        .unwrap_or(Model::default().slo_utilization)
        / 10
}

const fn peak_nodes(inputs: &Inputs, used: Sizes) -> u32 {
    match inputs.capacity {
        Some(Capacity::PeakNodes(nodes)) => nodes,
        _ => used.peak_nodes,
    }
}

fn set_minimum(inputs: &mut Inputs, nodes: u32) {
    let min = nodes.min(FLEET_LIMIT);
    inputs.min_nodes = Some(min);
    inputs.max_nodes = inputs.max_nodes.map(|max| max.max(min));
}

fn set_maximum(inputs: &mut Inputs, nodes: u32) {
    let max = nodes.clamp(1, FLEET_LIMIT);
    inputs.max_nodes = Some(max);
    inputs.min_nodes = inputs.min_nodes.map(|min| min.min(max));
}

fn timing(state: State) -> AnyView {
    let options = Memo::new(|_| {
        TIMINGS
            .map(|(_, label)| (label.to_owned(), label.to_owned()))
            .to_vec()
    });
    let value = state.setting(|it| {
        let current = TIMINGS
            .iter()
            .find(|(timing, _)| *timing == it.inputs.timing);
        current.map_or("", |(_, label)| label).to_owned()
    });
    let set = move |label: String| {
        if let Some(&(timing, _)) = TIMINGS.iter().find(|(_, own)| *own == label) {
            state.edit(|it| it.inputs.timing = timing);
        }
    };
    select("Timing", options, value.into(), Callback::new(set))
}

pub fn model(state: State) -> impl IntoView {
    let interval = move || state.scores.read().as_ref().map(|it| it.interval.clone());
    let exports = move || {
        let names = state.scores.read().as_ref()?.exported.join(", ");
        (!names.is_empty()).then(|| format!(" First export these as JSON: {names}."))
    };
    let command = move || state.scores.read().as_ref().map(|it| it.command.clone());
    view! {
        <section class="card model" aria-label="How the replay works">
            <header><h2>"How the replay works"</h2></header>
            <ul>
                <li>
                    <b>"Time. "</b>{interval}
                    " Bursts within a row are invisible. "
                    "With exact timing, a decision takes effect at the end of its row."
                </li>
                <li>
                    <b>"Nodes. "</b>"All nodes are equal and never fail. CPU is proportional to requests. "
                    "Requests that cannot be served wait in a queue."
                </li>
                <li>
                    <b>"Cost. "</b>"You pay for a node from the moment it is ordered. A removed node stops at once. "
                    "The oracle knows the future, and pays the least that avoids all overload."
                </li>
            </ul>
            <p class="sub">
                "This command gives the same numbers. "<code>"quorate scale"</code>" prints the table of scores."
                {exports}
            </p>
            <code class="command">{command}</code>
        </section>
    }
}
