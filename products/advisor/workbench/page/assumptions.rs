//! The model of the fleet: the numbers that the user can change, and the rules that are fixed.

use leptos::prelude::*;
use quorate_advisor::Timing;
use quorate_advisor::study::{Capacity, Inputs};
use quorate_base::Micros;

use super::controls::{fact, live, marked, number, select, slider, text_button, with_code};
use super::sensors;
use super::state::State;
use crate::parameters::{NODES, PER_MILLE, SECONDS};
use crate::protocol::{Fact, Scores, Sizes};
use crate::samples::CAPACITY;

/// The largest fleet that a replay supports.
const FLEET_LIMIT: u32 = 10_000;
const MAX_START_UP_SECONDS: u32 = 86_400;

const TIMINGS: [(Timing, &str); 3] = [
    (Timing::Exact, "Exact"),
    (Timing::Strict, "Strict: whole rows"),
    (Timing::Prompt, "Prompt: sees ahead"),
];

/// The sizes on which the result depends most.
pub fn sizes(state: State) -> AnyView {
    let capacity = state.setting(move |it| match it.inputs.capacity {
        Some(Capacity::RateMilli(rate)) => rate as f64 / 1e3,
        _ if state.scores.read().is_none() => f64::NAN,
        // Four significant digits, as in the sentence below the field.
        _ => format!("{:.3e}", state.sizes().rate_milli as f64 / 1e3)
            .parse()
            .unwrap_or(0.0),
    });
    let duration = state.setting(move |it| {
        let given = it.inputs.request_duration.map(Micros::as_millis);
        given.unwrap_or(state.sizes().request_millis) as f64
    });
    let set_capacity = Callback::new(move |rate| set_capacity(state, rate));
    let set_duration = move |millis: f64| {
        state.edit(|it| {
            it.inputs.request_duration = Some(Micros::from_millis(millis.round().max(1.0) as u64));
        });
    };
    let is_cpu = move || state.reading.read().as_ref().is_some_and(|it| it.is_cpu);
    let clear_cpu = |it: &mut Inputs| {
        it.cpu_limit_milli
            .take()
            .or(it.cpu_request_milli.take())
            .is_some()
    };
    let has_duration = move || {
        let scores = state.scores.read();
        scores
            .as_ref()
            .is_some_and(|it| it.request_duration.is_some())
    };
    view! {
        <div class="sizes" hidden=move || state.reading.read().is_none()>
            <div hidden=is_cpu>{number("Capacity of a replica", "requests/s", capacity, set_capacity)}</div>
            {origin(state, |it| Some(&it.capacity), |it| it.capacity.take().is_some())}
            <div hidden=move || !is_cpu()>
                {cpu(state, "CPU request", |it| it.cpu_request_milli, |it| &mut it.cpu_request_milli)}
                {cpu(state, "CPU limit", |it| it.cpu_limit_milli, |it| &mut it.cpu_limit_milli)}
            </div>
            {origin(state, |it| it.cpu_limit.as_ref(), clear_cpu)}
            {live(Box::new(move || Some(marked("badge", "checked", state.scores.read().as_ref()?.fit.as_ref()?))))}
            <div hidden=move || !has_duration()>
                {number("Request duration", "ms", duration, Callback::new(set_duration))}
                {origin(state, |it| it.request_duration.as_ref(), |it| it.request_duration.take().is_some())}
            </div>
        </div>
    }
    .into_any()
}

/// The field for the result of a load test. It starts blank, because no value that the page knows has been tested.
pub fn load_test(state: State) -> AnyView {
    let blank = Memo::new(|_| f64::NAN);
    let field = if state.reading.read().as_ref().is_some_and(|it| it.is_cpu) {
        let set = Callback::new(move |millicores| set_ceiling(state, millicores));
        number("Most CPU that it used", "millicores", blank, set)
    } else {
        let set = Callback::new(move |rate| set_capacity(state, rate));
        number("Most load that it served", "requests/s", blank, set)
    };
    view! { <div class="load-test"><p class="sub">"Load one pod until its latency rises."</p>{field}</div> }.into_any()
}

fn set_capacity(state: State, rate: f64) {
    let capacity = Capacity::RateMilli((rate * 1e3).round().max(1.0) as u64);
    state.edit(|it| it.inputs.capacity = Some(capacity));
}

fn set_ceiling(state: State, millicores: f64) {
    let (limit, request) = (
        millicores as u64,
        untrack(|| state.sizes()).cpu_request_milli,
    );
    state.edit(|it| {
        it.inputs.cpu_limit_milli = Some(limit).filter(|&limit| limit > 0);
        // A study takes a limit below the request for a mistake, unless both are given.
        if limit > 0 && Some(limit) < request {
            it.inputs.cpu_request_milli = request;
        }
    });
}

/// A field for millicores. It is blank if the value is not set, and entering zero clears it.
fn cpu(
    state: State,
    label: &str,
    used: fn(Sizes) -> Option<u64>,
    given: fn(&mut Inputs) -> &mut Option<u64>,
) -> AnyView {
    let value = state.setting(move |it| {
        given(&mut it.inputs.clone())
            .or(used(state.sizes()))
            .map_or(f64::NAN, |milli| milli as f64)
    });
    let set = move |value: f64| {
        state.edit(|it| *given(&mut it.inputs) = Some(value as u64).filter(|&milli| milli > 0));
    };
    number(label, "millicores", value, Callback::new(set))
}

/// The sentence on a size. `clear` removes the user's value, and says whether there was one.
fn origin(
    state: State,
    get: fn(&Scores) -> Option<&Fact>,
    clear: fn(&mut Inputs) -> bool,
) -> AnyView {
    let is_given = state.setting(move |it| clear(&mut it.inputs.clone()));
    let reset = move || state.undoably(|| state.edit(|it| _ = clear(&mut it.inputs)));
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
        let value = state.setting(move |it| match get(&it.inputs, state.sizes()) {
            0 if state.scores.read().is_none() => f64::NAN,
            value => f64::from(value),
        });
        let set = move |value: f64| state.edit(|it| set(&mut it.inputs, value.round() as u32));
        slider(label, scale, value, Callback::new(set))
    };
    let sliders = [
        field("Peak, in full replicas", NODES, peak_nodes, |it, nodes| {
            it.capacity = Some(Capacity::PeakNodes(nodes.clamp(1, FLEET_LIMIT)));
        }),
        field(
            "Start-up time",
            SECONDS,
            |it, used| it.start_up.map_or(used.start_up_seconds, Micros::as_secs) as u32,
            |it, seconds| {
                it.start_up = Some(Micros::from_secs(seconds.min(MAX_START_UP_SECONDS).into()));
            },
        ),
        field(
            "Overload is above",
            PER_MILLE,
            |it, used| {
                it.slo_utilization
                    .map_or(used.overload_percent, |level| level / 10)
            },
            |it, percent| it.slo_utilization = Some(percent.clamp(1, 100_000) * 10),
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
            it.inputs.capacity = CAPACITY.filter(|_| it.recording.is_sample());
        });
    };
    view! {
        <section class="card assumptions" aria-label="Assumptions">
            <header>
                <h2>"Assumptions"</h2>
                <div class="end">{text_button("Reset", move || state.undoably(reset))}</div>
            </header>
            {sliders.collect_view()}
            {number("Price per replica-hour", "$", state.setting(|it| it.price), Callback::new(set_price))}
            {budget(state)}
            {timing(state)}
            {sensors::controls(state)}
        </section>
    }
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

fn budget(state: State) -> AnyView {
    let minutes = state.setting(|it| {
        let budget = it.inputs.overload_budget.unwrap_or(Inputs::OVERLOAD_BUDGET);
        budget.as_secs() as f64 / 60.0
    });
    let set = move |minutes: f64| {
        let budget = Micros::from_secs((minutes.min(1_440.0) * 60.0).round() as u64);
        state.edit(|it| it.inputs.overload_budget = Some(budget));
    };
    number("Added overload a day", "min", minutes, Callback::new(set))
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
    let promise = move || {
        let names = state.scores.read().as_ref()?.exported.join(", ");
        Some(with_code(&if names.is_empty() {
            "This command gives the same advice. With `--json`, it also prints the scores."
                .to_owned()
        } else {
            format!(
                "With `--json`, this command prints the same scores. \
                 First export these as JSON, without advice: {names}."
            )
        }))
    };
    let command = move || state.scores.read().as_ref().map(|it| it.command.clone());
    view! {
        <section class="card model" aria-label="How the replay works">
            <header><h2>"How the replay works"</h2></header>
            <ul>
                <li>
                    <b>"Time. "</b>{interval}
                    " Bursts within a row are invisible. "
                    "With exact timing, a decision takes effect at the end of its period."
                </li>
                <li>
                    <b>"Replicas. "</b>"All replicas are equal and never fail. CPU is proportional to the load. "
                    "Load that cannot be served waits in a queue."
                </li>
                <li><b>"Sensors. "</b>{sensors::description(state)}</li>
                <li>
                    <b>"Cost. "</b>"You pay for a replica from the moment it is ordered. A removed replica stops at once. "
                    "The oracle knows the future, and pays the least that avoids overload."
                </li>
            </ul>
            <p class="sub">{promise}</p>
            <code class="command" hidden=move || state.scores.read().is_none()>{command}</code>
        </section>
    }
}
