//! The controls for the metrics that the policies get.

use leptos::prelude::*;
use quorate_advisor::Sensors;
use quorate_base::Micros;

use super::controls::{number, select};
use super::state::State;

/// The value in the menu for times that match no preset.
const CUSTOM: &str = "custom";
const MAX_SECONDS: f64 = 3_600.0;

/// Each choice of optional metrics, with whether it has `served` and `backlog`.
const REPORTS: [(&str, (bool, bool)); 4] = [
    ("None", (false, false)),
    ("served", (true, false)),
    ("backlog", (false, true)),
    ("served and backlog", (true, true)),
];

pub fn controls(state: State) -> AnyView {
    let details = [
        seconds(state, "Scrape interval", |it| &mut it.scrape_interval),
        seconds(state, "Sample window", |it| &mut it.window),
        seconds(state, "Sample delay", |it| &mut it.delay),
        percent(state, "Missing samples", 100.0, |it| &mut it.missing),
        percent(state, "Start-up CPU", 10_000.0, |it| &mut it.start_up_cpu),
        seconds(state, "Warm-up time", |it| &mut it.warm_up),
    ];
    view! {
        {preset(state)}
        {reports(state)}
        <details class="sensors">
            <summary>"Details of the sensors"</summary>
            {details.collect_view()}
        </details>
    }
    .into_any()
}

/// The sensors as sentences.
pub fn description(state: State) -> Memo<String> {
    read(state, |it| it.to_string().replace('`', ""))
}

fn read<T: PartialEq + Send + Sync + 'static>(
    state: State,
    get: impl Fn(Sensors) -> T + Send + Sync + 'static,
) -> Memo<T> {
    state.setting(move |it| get(it.inputs.sensors.unwrap_or_default()))
}

fn edit(state: State, change: impl FnOnce(&mut Sensors)) {
    state.edit(|it| change(it.inputs.sensors.get_or_insert_default()));
}

fn preset(state: State) -> AnyView {
    let value = read(state, |it| it.pipeline().unwrap_or(CUSTOM).to_owned());
    let options = Memo::new(move |_| {
        let custom = (value.get() == CUSTOM).then_some(CUSTOM);
        let names = Sensors::PRESETS.map(|(name, _)| name).into_iter();
        let option = |name: &str| (name.to_owned(), name.to_owned());
        names.chain(custom).map(option).collect()
    });
    let set = move |name: String| {
        if let Ok(preset) = Sensors::named(&name) {
            edit(state, |it| *it = preset);
        }
    };
    select("Sensors", options, value.into(), Callback::new(set))
}

fn reports(state: State) -> AnyView {
    let options = Memo::new(|_| {
        let option = |(label, _): (&str, _)| (label.to_owned(), label.to_owned());
        REPORTS.map(option).to_vec()
    });
    let value = read(state, |it| {
        let chosen = REPORTS
            .iter()
            .find(|(_, own)| *own == (it.served, it.backlog));
        chosen.map_or("", |(label, _)| label).to_owned()
    });
    let set = move |label: String| {
        if let Some(&(_, metrics)) = REPORTS.iter().find(|(own, _)| *own == label) {
            edit(state, |it| (it.served, it.backlog) = metrics);
        }
    };
    select(
        "Optional metrics",
        options,
        value.into(),
        Callback::new(set),
    )
}

fn seconds(state: State, label: &str, field: fn(&mut Sensors) -> &mut Micros) -> AnyView {
    let value = read(state, move |mut it| field(&mut it).as_secs() as f64);
    let set = move |seconds: f64| {
        let time = Micros::from_secs(seconds.min(MAX_SECONDS).round() as u64);
        edit(state, |it| *field(it) = time);
    };
    number(label, "s", value, Callback::new(set))
}

fn percent(state: State, label: &str, most: f64, field: fn(&mut Sensors) -> &mut u32) -> AnyView {
    let value = read(state, move |mut it| f64::from(*field(&mut it)) / 10.0);
    let set = move |percent: f64| {
        let per_mille = (percent.min(most) * 10.0).round() as u32;
        edit(state, |it| *field(it) = per_mille);
    };
    number(label, "%", value, Callback::new(set))
}
