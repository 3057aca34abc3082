//! The source of each metric that a policy reads.

use leptos::prelude::*;
use quorate_advisor::{MetricMapping, Source};

use super::controls::{fact, live, marked, number, select};
use super::state::State;

/// The sources other than columns, as the text of a mapping names them.
const SOURCES: [(&str, &str); 7] = [
    ("", "Automatic"),
    ("rps", "Requests per second"),
    ("rpm", "Requests per minute"),
    ("concurrency", "Requests in flight"),
    ("queue", "Queue length"),
    ("cpu", "CPU in percent"),
    ("0", "A constant"),
];

const PER_MINUTE_MILLI: u64 = 60_000;

pub fn card(state: State) -> impl IntoView {
    let names = Memo::new(move |_| {
        if let Some(scores) = &*state.scores.read() {
            return scores
                .metrics
                .iter()
                .map(|metric| metric.name.clone())
                .collect();
        }
        // The user's choice of a source can be the cause of an error.
        let (settings, has_error) = (state.settings.read(), state.error.read().is_some());
        let mappings = settings.inputs.mappings.iter().filter(|_| has_error);
        mappings
            .map(|mapping| mapping.metric.clone())
            .collect::<Vec<_>>()
    });
    let options = Memo::new(move |_| {
        let reading = state.reading.read();
        let columns = reading.iter().flat_map(|it| &it.columns);
        let columns = columns.map(|name| (format!("column:{name}"), format!("Column {name}")));
        let sources = SOURCES
            .iter()
            .map(|&(key, label)| (key.to_owned(), label.to_owned()));
        sources.chain(columns).collect()
    });
    // A row outlives its metric's changes, so that it keeps the focus.
    let rows = move || {
        Some(
            names
                .get()
                .into_iter()
                .map(|name| metric(state, name, options))
                .collect_view()
                .into_any(),
        )
    };
    view! {
        <section class="card metrics" aria-label="Metrics" hidden=move || names.read().is_empty()>
            <header><h2>"Metrics"</h2><span class="sub">"How each follows from the recording."</span></header>
            {live(Box::new(rows))}
        </section>
    }
}

fn metric(state: State, name: String, options: Memo<Vec<(String, String)>>) -> AnyView {
    let name = StoredValue::new(name);
    let used = Memo::new(move |_| {
        let scores = state.scores.read();
        let mut metrics = scores.as_ref()?.metrics.iter();
        metrics
            .find(|it| it.name == *name.read_value())?
            .source
            .clone()
    });
    let current = state.setting(move |it| {
        let given = it
            .inputs
            .mappings
            .iter()
            .find(|it| it.metric == *name.read_value());
        // A mapping to a column of another recording is not in use.
        let given = given.filter(|it| options.read().iter().any(|(key, _)| *key == spelling(it).0));
        given
            .cloned()
            .or_else(|| used.get().map(|(mapping, _)| mapping))
    });
    let set = move |mapping: Option<MetricMapping>| {
        state.edit(|it| {
            it.inputs
                .mappings
                .retain(|it| it.metric != *name.read_value());
            it.inputs.mappings.extend(mapping);
        });
    };
    let source = Memo::new(move |_| current.read().as_ref().map_or_default(|it| spelling(it).0));
    let set_source = move |key: String| set(format!("{}={key}", name.read_value()).parse().ok());
    let sentence = move || match &*used.read() {
        Some((_, origin)) => Some(fact(origin)),
        None => Some(marked(
            "badge bad",
            "missing",
            "Choose a source. A constant of 0 makes a policy ignore it.",
        )),
    };
    view! {
        <div class="metric" role="group" aria-label=name.get_value()>
            <code>{name.get_value()}</code>
            <div class="row">
                {select("Source", options, source.into(), Callback::new(set_source))}
                {scaling(current, Callback::new(set))}
            </div>
            {live(Box::new(sentence))}
        </div>
    }
    .into_any()
}

/// The controls for a mapping's factor, and for its division by the replicas.
fn scaling(current: Memo<Option<MetricMapping>>, set: Callback<Option<MetricMapping>>) -> AnyView {
    let factor = Memo::new(move |_| {
        current
            .read()
            .as_ref()
            .map_or(1.0, |it| it.factor_milli as f64 / spelling(it).1)
    });
    let set_factor = move |factor: f64| {
        let scaled = |it: MetricMapping| {
            let unit = spelling(&it).1;
            it.times((factor * unit).round() as u64)
        };
        set.run(current.get_untracked().map(scaled));
    };
    let toggle = move |_| {
        let mut mapping = current.get_untracked();
        if let Some(mapping) = &mut mapping {
            mapping.is_per_replica = !mapping.is_per_replica;
        }
        set.run(mapping);
    };
    view! {
        <div class="row" hidden=move || current.read().is_none()>
            {number("Factor or value", "", factor, Callback::new(set_factor))}
            <label class="row sub">
                <input
                    type="checkbox"
                    prop:checked=move || current.read().as_ref().is_some_and(|it| it.is_per_replica)
                    on:change=toggle
                />
                "Per replica"
            </label>
        </div>
    }
    .into_any()
}

/// The key of a mapping's source in the menu, and the `factor_milli` that the menu shows as 1.
fn spelling(mapping: &MetricMapping) -> (String, f64) {
    let key = match mapping.source {
        Source::Rate
            if mapping.factor_milli > 0
                && mapping.factor_milli.is_multiple_of(PER_MINUTE_MILLI) =>
        {
            return ("rpm".into(), PER_MINUTE_MILLI as f64);
        }
        Source::Constant => "0".into(),
        _ => MetricMapping::new("", mapping.source.clone()).formula(),
    };
    (key, 1e3)
}
