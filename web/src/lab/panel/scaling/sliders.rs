//! The two sliders of Scaling: the policy's main setting, and the time to boot a node.

use leptos::prelude::*;
use quorate_base::Micros;

use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::protocol::scaling::{Setting, Tuning};

const STEP: u64 = 5;

/// A slider at one value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Reading {
    label: &'static str,
    unit: &'static str,
    /// The usual range. A scenario's own value may lie outside it.
    range: (u64, u64),
    value: u64,
}

/// How a slider reads its value from the settings, and writes it back.
#[derive(Clone, Copy)]
struct Slider {
    read: fn(Tuning) -> Option<Reading>,
    write: fn(&mut Tuning, u32),
}

const SETTING: Slider = Slider {
    read: |tuning| {
        Some(match tuning.setting? {
            Setting::Cooldown(length) => Reading {
                label: "Cooldown",
                unit: " s",
                range: (0, 120),
                value: length.as_secs(),
            },
            Setting::Target(percent) => Reading {
                label: "Target usage",
                unit: "%",
                range: (20, 100),
                value: percent.into(),
            },
        })
    },
    write: |tuning, value| {
        tuning.setting = tuning.setting.map(|it| match it {
            Setting::Cooldown(_) => Setting::Cooldown(Micros::from_secs(value.into())),
            Setting::Target(_) => Setting::Target(value),
        });
    },
};

const STARTUP: Slider = Slider {
    read: |tuning| {
        Some(Reading {
            label: "Time to boot a node",
            unit: " s",
            range: (5, 90),
            value: tuning.startup.as_secs(),
        })
    },
    write: |tuning, value| tuning.startup = Micros::from_secs(value.into()),
};

pub(in crate::lab::panel) fn view(state: LabState) -> AnyView {
    // The sliders keep the chosen values, and whether one is still held, until the engine's picture has them too.
    let chosen = RwSignal::new(None::<(Tuning, bool)>);
    Effect::new(move |_| {
        state.run.track();
        state.notice.track();
        let is_held = chosen.get_untracked().is_some_and(|(_, is_held)| is_held);
        if state.seeking.get().is_none() && state.is_answered() && !is_held {
            chosen.set(None);
        }
    });
    let tuning = Memo::new(move |_| {
        let shown = state.notes.read().stage.fleet.tuning;
        chosen.get().map_or(shown, |(tuning, _)| tuning)
    });
    let slider = move |Slider { read, write }| {
        let reading = Memo::new(move |_| read(tuning.get()));
        let text = move |describe: fn(Reading) -> String| {
            move || reading.get().map(describe).unwrap_or_default()
        };
        let earlier = move || {
            let before = read(state.notes.read().stage.fleet.before.as_ref()?.0);
            before
                .filter(|it| Some(*it) != reading.get())
                .map(|it| amount(it) + " → ")
        };
        let choose = move |event: leptos::ev::Event, is_dragging: bool| {
            if let Ok(value) = event_target_value(&event).parse() {
                let mut tuning = tuning.get_untracked();
                write(&mut tuning, value);
                chosen.set(Some((tuning, is_dragging)));
                state.ask(&Request::Tune {
                    tuning,
                    is_dragging,
                });
            }
        };
        view! {
            <label class="setting" hidden=move || reading.read().is_none()>
                <b>{text(|it| it.label.into())}</b>
                <span aria-hidden="true">{earlier}<b>{text(amount)}</b></span>
                <input
                    class="range"
                    type="range"
                    min=text(|it| bounds(it).0.to_string())
                    max=text(|it| bounds(it).1.to_string())
                    step=STEP.to_string()
                    aria-valuetext=text(amount)
                    style=text(fill)
                    prop:value=text(|it| it.value.to_string())
                    on:input=move |event| choose(event, true)
                    on:change=move |event| choose(event, false)
                    // A slider that returns to where its drag began reports no change.
                    on:pointerup=move |event| choose(event.into(), false)
                />
            </label>
        }
    };
    view! { <div class="sliders" aria-live="off">{[SETTING, STARTUP].map(slider)}</div> }.into_any()
}

fn amount(reading: Reading) -> String {
    format!("{}{}", reading.value, reading.unit)
}

fn bounds(Reading { range, value, .. }: Reading) -> (u64, u64) {
    (
        range.0.min(value / STEP * STEP),
        range.1.max(value.next_multiple_of(STEP)),
    )
}

fn fill(reading: Reading) -> String {
    let (least, most) = bounds(reading);
    format!("--p:{}%", (reading.value - least) * 100 / (most - least))
}
