//! The two sliders of Scaling: the policy's main setting, and the time to boot a node.

use leptos::prelude::*;
use quorate_base::Micros;
use quorate_sim::exercise::settings::{COOLDOWN_RANGE, Range, STARTUP_RANGE, TARGET_RANGE};

use crate::lab::state::LabState;
use crate::protocol::exercise::ExerciseView;
use crate::protocol::scaling::{Setting, Tuning};
use crate::protocol::{Request, exercise};

/// The step of both sliders, in their own units.
const STEP: u64 = 5;
const SECOND: u64 = 1_000_000;

/// The label, range and current value of a slider.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Reading {
    label: &'static str,
    unit: &'static str,
    /// The usual range. A scenario's own value may lie outside it.
    range: Bounds,
    value: u64,
}

/// The lowest and the highest value of a slider.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Bounds {
    min: u64,
    max: u64,
}

impl Bounds {
    const fn of(range: Range, unit: u64) -> Self {
        Self {
            min: range.least / unit,
            max: range.most / unit,
        }
    }
}

/// Settings that the visitor has chosen, and that the engine may not have applied yet.
#[derive(Clone, Copy)]
struct Pending {
    tuning: Tuning,
    is_dragging: bool,
}

/// How a slider reads its value from the settings, and writes it back.
#[derive(Clone, Copy)]
struct Slider {
    /// The name under which an exercise offers it.
    name: &'static str,
    /// Its ends within an exercise.
    allowed: fn(&ExerciseView) -> (u64, u64),
    read: fn(Tuning) -> Option<Reading>,
    write: fn(&mut Tuning, u32),
}

const SETTING: Slider = Slider {
    name: exercise::POLICY_SLIDER,
    allowed: |exercise| exercise.setting_range,
    read: |tuning| {
        Some(match tuning.setting? {
            Setting::Cooldown(length) => Reading {
                label: "Cooldown",
                unit: " s",
                range: Bounds::of(COOLDOWN_RANGE, SECOND),
                value: length.as_secs(),
            },
            Setting::Target(percent) => Reading {
                label: "Target usage",
                unit: "%",
                range: Bounds::of(TARGET_RANGE, 1),
                value: percent.into(),
            },
        })
    },
    write: |tuning, value| {
        tuning.setting = tuning.setting.map(|setting| match setting {
            Setting::Cooldown(_) => Setting::Cooldown(Micros::from_secs(value.into())),
            Setting::Target(_) => Setting::Target(value),
        });
    },
};

const STARTUP: Slider = Slider {
    name: exercise::STARTUP,
    allowed: |exercise| exercise.startup_range,
    read: |tuning| {
        Some(Reading {
            label: "Time to boot a node",
            unit: " s",
            range: Bounds::of(STARTUP_RANGE, SECOND),
            value: tuning.startup.as_secs(),
        })
    },
    write: |tuning, value| tuning.startup = Micros::from_secs(value.into()),
};

/// Draws both sliders. After a change, each also shows its previous value.
pub(in crate::lab) fn view(state: LabState) -> AnyView {
    // The sliders show the visitor's choice until the drag has ended and the engine has applied it.
    let pending = RwSignal::new(None::<Pending>);
    Effect::new(move |_| {
        state.run.track();
        state.notice.track();
        let is_dragging = pending
            .get_untracked()
            .is_some_and(|pending| pending.is_dragging);
        if state.seeking.get().is_none() && state.is_answered() && !is_dragging {
            pending.set(None);
        }
    });
    let tuning = Memo::new(move |_| {
        let shown = state.notes.read().stage.fleet.tuning;
        pending.get().map_or(shown, |pending| pending.tuning)
    });
    let slider = move |slider: Slider| slider_view(state, slider, tuning, pending);
    view! { <div class="sliders" aria-live="off">{[SETTING, STARTUP].map(slider)}</div> }.into_any()
}

/// Draws one slider. It shows its value in `tuning`, and records the visitor's choice in `pending`.
fn slider_view(
    state: LabState,
    Slider {
        name,
        allowed,
        read,
        write,
    }: Slider,
    tuning: Memo<Tuning>,
    pending: RwSignal<Option<Pending>>,
) -> impl IntoView {
    let reading = Memo::new(move |_| {
        let mut reading = read(tuning.get())?;
        reading.range = match state.run.read().exercise.as_ref().map(allowed) {
            Some((min, max)) => Bounds { min, max },
            None => bounds(reading),
        };
        Some(reading)
    });
    let text =
        move |describe: fn(Reading) -> String| move || reading.get().map_or_default(describe);
    let previous_value = move || {
        let notes = state.notes.read();
        let (earlier_tuning, _score) = notes.stage.fleet.before.as_ref()?;
        let before = read(*earlier_tuning)?;
        (value_with_unit(before) != value_with_unit(reading.get()?))
            .then(|| value_with_unit(before) + " → ")
    };
    let choose = move |event: leptos::ev::Event, is_dragging: bool| {
        if let Ok(value) = event_target_value(&event).parse() {
            let mut tuning = tuning.get_untracked();
            write(&mut tuning, value);
            pending.set(Some(Pending {
                tuning,
                is_dragging,
            }));
            state.ask(&Request::Tune {
                tuning,
                is_dragging,
            });
        }
    };
    view! {
        <label class="setting" hidden=move || reading.read().is_none() || !state.offers(name)>
            <b>{text(|reading| reading.label.into())}</b>
            <span aria-hidden="true">{previous_value}<b>{text(value_with_unit)}</b></span>
            <input
                class="range"
                type="range"
                min=text(|reading| reading.range.min.to_string())
                max=text(|reading| reading.range.max.to_string())
                step=STEP.to_string()
                aria-valuetext=text(value_with_unit)
                style=text(track_style)
                prop:value=text(|reading| reading.value.to_string())
                on:input=move |event| choose(event, true)
                on:change=move |event| choose(event, false)
                // The browser fires no `change` event if a drag ends at the value where it began.
                on:pointerup=move |event| choose(event.into(), false)
            />
        </label>
    }
}

fn value_with_unit(reading: Reading) -> String {
    format!("{}{}", reading.value, reading.unit)
}

/// Returns the usual range, widened in whole steps to include the value.
fn bounds(Reading { range, value, .. }: Reading) -> Bounds {
    Bounds {
        min: range.min.min(value / STEP * STEP),
        max: range.max.max(value.next_multiple_of(STEP)),
    }
}

/// Returns the style that fills the track up to the thumb.
fn track_style(reading: Reading) -> String {
    let Bounds { min, max } = reading.range;
    let percent = reading.value.saturating_sub(min) * 100 / (max - min).max(1);
    format!("--p:{percent}%")
}
