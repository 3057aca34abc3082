//! The files that survive a reload. `workbench.js` stores them, and posts them back.

use js_sys::{Array, Map};
use quorate_traces::{BadRows, Choice, DateOrder, DecimalSign, LoadUnit, Meaning, TimeUnit};
use wasm_bindgen::JsCast;
use web_sys::File;

use super::recording::Attempt;
use crate::protocol;

#[derive(Default)]
pub struct Kept {
    pub manifests: Vec<File>,
    pub recording: Option<Attempt>,
}

impl Kept {
    pub fn set_recording(&mut self, recording: Option<Attempt>) {
        self.recording = recording;
        self.store();
    }

    pub fn store(&self) {
        let message = Map::new();
        message.set(
            &"manifests".into(),
            &self.manifests.iter().collect::<Array>(),
        );
        if let Some(attempt) = &self.recording {
            let choices: Vec<_> = attempt.choices.iter().map(written).collect();
            message.set(&"recording".into(), &attempt.file);
            message.set(&"choices".into(), &protocol::encode(&choices));
            message.set(&"skips".into(), &(attempt.bad_rows == BadRows::Skip).into());
        }
        super::post(&message);
    }

    pub fn read(message: &Map) -> Self {
        let field = |name: &str| message.get(&name.into());
        let choices: Vec<Vec<String>> = protocol::decode(&field("choices")).unwrap_or_default();
        Self {
            manifests: Array::from(&field("manifests"))
                .iter()
                .map(JsCast::unchecked_into)
                .collect(),
            recording: field("recording").dyn_into().ok().map(|file| Attempt {
                is_sample: false,
                file,
                choices: choices.iter().filter_map(|words| parsed(words)).collect(),
                bad_rows: if field("skips").is_truthy() {
                    BadRows::Skip
                } else {
                    BadRows::Refuse
                },
            }),
        }
    }
}

fn written(choice: &Choice) -> Vec<String> {
    match choice {
        Choice::Column(name) => vec!["--column".into(), name.clone()],
        Choice::Series { label, value } => vec!["--series".into(), label.clone(), value.clone()],
        other => vec![other.to_string()],
    }
}

fn parsed(words: &[String]) -> Option<Choice> {
    use TimeUnit::{Days, Hours, Microseconds, Milliseconds, Minutes, Seconds};
    match words {
        [_, name] => Some(Choice::Column(name.clone())),
        [_, label, value] => Some(Choice::Series {
            label: label.clone(),
            value: value.clone(),
        }),
        _ => LoadUnit::ALL
            .iter()
            .copied()
            .map(Choice::Unit)
            .chain([Choice::Sum])
            .chain(
                [
                    Meaning::Counts,
                    Meaning::Rates,
                    Meaning::Increases,
                    Meaning::Events,
                ]
                .map(Choice::Numbers),
            )
            .chain(
                [
                    DateOrder::DayFirst,
                    DateOrder::MonthFirst,
                    DateOrder::YearFirst,
                ]
                .map(Choice::Dates),
            )
            .chain([DecimalSign::Point, DecimalSign::Comma].map(Choice::Decimal))
            .chain([Microseconds, Milliseconds, Seconds, Minutes, Hours, Days].map(Choice::Times))
            .find(|choice| written(choice) == words),
    }
}
