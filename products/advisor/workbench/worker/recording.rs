//! A recording, the way it was read, and its description.

use std::cell::RefCell;
use std::collections::BTreeMap;

use quorate_advisor::report::duration_text;
use quorate_engine::shared::file::text_file;
use quorate_engine::shared::format::{sentence, thousands};
use quorate_recordings::{BadRows, Choice, Choices, Meaning, OpenError, Opened};
use quorate_traces::{LoadUnit, Trace};
use web_sys::File;

use super::Slices;
use crate::protocol::Reading;
use crate::text;

pub struct Recording {
    pub opened: Opened,
    pub attempt: Attempt,
    /// The columns that have been read, by name.
    columns: RefCell<BTreeMap<String, Vec<Option<u64>>>>,
}

impl Recording {
    pub const fn trace(&self) -> &Trace {
        &self.opened.trace
    }

    pub fn unit(&self) -> LoadUnit {
        self.trace().unit().unwrap_or(LoadUnit::Requests)
    }

    /// A row's count for each second.
    pub fn rate(&self, count_milli: u64) -> f64 {
        count_milli as f64 * 1e3 / self.trace().step().0 as f64
    }

    pub fn time(&self, tick: usize) -> String {
        let time = self.trace().date_time(self.trace().rows()[tick].offset);
        let minute = format!("{} {:02}:{:02}", time.date(), time.hour(), time.minute());
        match time.second() {
            0 if self.trace().step().as_secs() >= 60 => minute,
            second => format!("{minute}:{second:02}"),
        }
    }

    /// Describes how the recording was read.
    pub fn reading(&self) -> Reading {
        let (trace, form) = (self.trace(), &self.opened.form);
        let (step, peak) = (duration_text(form.step), self.rate(trace.peak_milli()));
        let meaning = match form.numbers {
            Meaning::Rates => format!("rate per {} s", form.seconds),
            Meaning::Increases => "counter increases".into(),
            Meaning::Events => "one request each".into(),
            _ => format!("count per {step}"),
        };
        let zone = if form.zone == "none" {
            "no time zone"
        } else {
            form.zone
        };
        let facts = [
            ("Load", format!("{}, {meaning}", form.load)),
            ("Times", format!("{}, {zone}", form.times)),
            (
                "Rows",
                format!("{}, one every {step}", thousands(form.rows as u64)),
            ),
            (
                "Span",
                format!("{} from {}", duration_text(trace.duration()), self.time(0)),
            ),
            (
                "Peak",
                format!("{} {}", text::rate(peak), self.unit().label()),
            ),
        ];
        Reading {
            name: trace.name().into(),
            is_generated: false,
            unit: self.unit().label().into(),
            is_cpu: self.unit() != LoadUnit::Requests,
            rows: trace.rows().len(),
            step: trace.step(),
            duration: trace.duration(),
            columns: self.opened.columns().to_vec(),
            facts: facts.map(|(term, value)| (term.into(), value)).into(),
            notes: notes(&self.opened),
            offers: Vec::new(),
        }
    }

    /// Reads one of the other columns, once.
    pub fn column(&self, name: &str) -> Result<Vec<Option<u64>>, String> {
        let mut columns = self.columns.borrow_mut();
        if !columns.contains_key(name) {
            let mut source =
                text_file(self.attempt.file.clone().into()).map_err(|it| it.to_string())?;
            let values = self
                .opened
                .column(name, &mut source, &self.attempt.choices());
            columns.insert(name.into(), values.map_err(|it| it.to_string())?);
        }
        Ok(columns[name].clone())
    }
}

/// One way to read a file.
#[derive(Clone)]
pub struct Attempt {
    /// The name in the settings. The stored file can have another.
    pub name: String,
    pub file: File,
    pub choices: Vec<Choice>,
    pub bad_rows: BadRows,
    pub is_sample: bool,
}

impl Attempt {
    pub fn new(name: &str, file: File) -> Self {
        Self {
            name: name.into(),
            file,
            choices: Vec::new(),
            bad_rows: BadRows::Refuse,
            is_sample: false,
        }
    }

    pub fn read(&self) -> Result<Recording, OpenError> {
        let (name, mut source) = (&self.name, text_file(self.file.clone().into())?);
        let (activity, length, mut slices) =
            (format!("Reading {name}"), source.length(), Slices::new());
        let opened = quorate_recordings::open(name, &mut source, &self.choices(), &mut |done| {
            slices.report(&activity, done, length);
        })?;
        Ok(Recording {
            opened,
            attempt: self.clone(),
            columns: RefCell::default(),
        })
    }

    /// The options with which the command line reads the file in the same way.
    pub fn flags(&self) -> Vec<String> {
        let keep_going = (self.bad_rows == BadRows::Skip).then(|| "--keep-going".into());
        self.choices
            .iter()
            .map(ToString::to_string)
            .chain(keep_going)
            .collect()
    }

    fn choices(&self) -> Choices {
        let mut choices = self
            .choices
            .iter()
            .cloned()
            .fold(Choices::default(), Choices::with);
        choices.bad_rows = self.bad_rows;
        choices.detects_unit = true;
        choices
    }
}

fn notes(opened: &Opened) -> Vec<String> {
    let report = &opened.report;
    let counts = [
        (
            "Missing rows, which are not replayed",
            opened.trace.gaps().missing_rows,
        ),
        ("Duplicate rows", report.repeats),
        ("Rows without a value", report.absent),
        ("Timestamps missing from some series", report.partial),
        ("Invalid rows skipped", report.skipped),
    ];
    let counts = counts.into_iter().filter(|(_, count)| *count > 0);
    let counts = counts.map(|(what, count)| format!("{what}: {}.", thousands(count)));
    opened
        .notes
        .iter()
        .map(|note| sentence(note) + ".")
        .chain(counts)
        .collect()
}
