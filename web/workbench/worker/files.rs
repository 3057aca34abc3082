//! Reads a file as policies or as a recording, and describes how it was read.

use std::collections::BTreeMap;
use std::io::{self, Cursor, Read};
use std::rc::Rc;

use quorate_engine::format::{sentence, thousands};
use quorate_engine::run::file::GivenFile;
use quorate_sim::cloud::hpa::NodeSize;
use quorate_sim::cloud::{self, Found};
use quorate_sim::load::{
    BadRows, Choice, Choices, Meaning, OpenError, Opened, Trace, TraceError, decoded,
};
use quorate_sim::replay::report::duration_text;
use web_sys::File;

use super::Slices;
use crate::protocol::{Offer, Problem, Reading, Reply};
use crate::samples::{MANIFEST, Sample};
use crate::settings::{Entry, Origin};
use crate::text;

/// A larger file is always read as a recording.
const MAX_MANIFEST_BYTES: u64 = 16 << 20;

#[derive(Default)]
pub struct Files {
    recording: Option<Rc<Recording>>,
    /// Indexed by the ID of an offer.
    offered: Vec<Attempt>,
    /// By the argument in [`Origin::File`].
    manifests: BTreeMap<String, Found>,
}

pub struct Recording {
    pub trace: Trace,
    /// The options with which the command line reads the file in the same way.
    pub flags: Vec<String>,
}

impl Recording {
    /// A row's count in requests per second.
    pub fn rate(&self, count_milli: u64) -> f64 {
        count_milli as f64 * 1e3 / self.trace.step().0 as f64
    }

    pub fn time(&self, tick: usize) -> String {
        let time = self.trace.date_time(self.trace.rows()[tick].offset);
        let minute = format!("{} {:02}:{:02}", time.date(), time.hour(), time.minute());
        match time.second() {
            0 if self.trace.step().as_secs() >= 60 => minute,
            second => format!("{minute}:{second:02}"),
        }
    }
}

/// One way to read a file.
#[derive(Clone)]
struct Attempt {
    file: File,
    choices: Vec<Choice>,
    bad_rows: BadRows,
}

impl Attempt {
    fn with(&self, choice: Choice) -> Self {
        let mut attempt = self.clone();
        if !matches!(choice, Choice::Series { .. }) {
            attempt
                .choices
                .retain(|it| std::mem::discriminant(it) != std::mem::discriminant(&choice));
        }
        attempt.choices.push(choice);
        attempt
    }

    fn read(&self) -> Result<Opened, OpenError> {
        let mut choices = self
            .choices
            .iter()
            .cloned()
            .fold(Choices::default(), Choices::with);
        choices.bad_rows = self.bad_rows;
        let (name, source) = (self.file.name(), GivenFile::new(self.file.clone().into())?);
        let (activity, length, mut slices) =
            (format!("Reading {name}"), source.length(), Slices::new());
        Trace::open(&name, source, &choices, &mut |done| {
            slices.report(&activity, done, length);
        })
    }

    fn flags(&self) -> Vec<String> {
        let keep_going = (self.bad_rows == BadRows::Skip).then(|| "--keep-going".into());
        self.choices
            .iter()
            .map(ToString::to_string)
            .chain(keep_going)
            .collect()
    }
}

impl Files {
    pub fn recording(&self) -> Option<Rc<Recording>> {
        self.recording.clone()
    }

    pub fn is_current(&self, recording: &Rc<Recording>) -> bool {
        self.recording
            .as_ref()
            .is_some_and(|it| Rc::ptr_eq(it, recording))
    }

    /// The manifest that a policy was read from.
    pub fn manifest(&self, entry: &Entry) -> Option<&Found> {
        match &entry.origin {
            Origin::File(argument) => self.manifests.get(argument),
            _ => None,
        }
    }

    /// Opens a file of either kind. A file that cannot be read changes nothing.
    pub fn open(&mut self, file: File) -> Reply {
        let policies = small_text(&file)
            .ok()
            .and_then(|text| self.open_policies(&file.name(), &text));
        policies.unwrap_or_else(|| {
            self.open_recording(&Attempt {
                file,
                choices: Vec::new(),
                bad_rows: BadRows::Refuse,
            })
        })
    }

    pub fn accept(&mut self, offer: usize) -> Reply {
        self.open_recording(&self.offered[offer].clone())
    }

    pub fn open_sample(&mut self, sample: Sample) -> Reply {
        let opened = Trace::open(
            sample.file(),
            Cursor::new(sample.csv()),
            &Choices::default(),
            &mut |_| {},
        );
        let reading = self.adopt(opened.expect("the sample is valid"), Vec::new());
        Reply::Recording(Reading {
            sample: Some(sample),
            ..reading
        })
    }

    pub fn open_sample_manifest(&mut self) -> Reply {
        self.open_policies("shop.yaml", MANIFEST)
            .expect("the sample is a manifest")
    }

    fn open_policies(&mut self, file: &str, text: &str) -> Option<Reply> {
        let all = match cloud::recognize(text, NodeSize::default())? {
            Ok(all) => all,
            Err(error) => return Some(Reply::Problem(refusal(file, &error))),
        };
        let has_several = all.len() > 1;
        let entries = all.into_iter().map(|found| {
            let name = match found.identity.name.as_str() {
                "" => file.rsplit_once('.').map_or(file, |(stem, _)| stem),
                name => name,
            };
            let argument = match &found.identity.namespace {
                _ if !has_several => file.to_owned(),
                Some(namespace) => format!("{file}#{namespace}/{name}"),
                None => format!("{file}#{name}"),
            };
            let description = format!("{} from {file}, {}", found.format, found.policy.bounds());
            let mut entry = Entry::new(
                name,
                &description,
                Origin::File(argument.clone()),
                &found.policy,
            );
            entry.notes = found.notes.iter().map(ToString::to_string).collect();
            self.manifests.insert(argument, found);
            entry
        });
        Some(Reply::Policies(entries.collect()))
    }

    fn open_recording(&mut self, attempt: &Attempt) -> Reply {
        let opened = match attempt.read() {
            Ok(opened) => opened,
            Err(error) => return Reply::Problem(self.problem(attempt, error)),
        };
        let meanings = [
            (Meaning::Counts, "Counts"),
            (Meaning::Rates, "Rates"),
            (Meaning::Increases, "A counter"),
        ];
        let offers = meanings
            .into_iter()
            .filter(|(meaning, _)| ![*meaning, Meaning::Events].contains(&opened.form.numbers))
            .map(|(meaning, label)| self.offer(label, attempt.with(Choice::Numbers(meaning))))
            .collect();
        Reply::Recording(Reading {
            offers,
            ..self.adopt(opened, attempt.flags())
        })
    }

    fn problem(&mut self, attempt: &Attempt, error: OpenError) -> Problem {
        let name = attempt.file.name();
        let mut problem = refusal(&name, &error);
        match error {
            OpenError::Unclear(question) => {
                problem = Problem::new(
                    format!("How should {name} be read?"),
                    sentence(&question.what),
                );
                for answer in question.answers {
                    let label = match &answer.choice {
                        Choice::Column(column) => column.clone(),
                        Choice::Sum => "Sum of all".into(),
                        _ => answer.means,
                    };
                    problem
                        .offers
                        .push(self.offer(&label, attempt.with(answer.choice)));
                }
            }
            OpenError::Refused(
                TraceError::Field { .. } | TraceError::Ragged { .. } | TraceError::Sample { .. },
            ) if attempt.bad_rows == BadRows::Refuse => {
                let lenient = Attempt {
                    bad_rows: BadRows::Skip,
                    ..attempt.clone()
                };
                problem
                    .offers
                    .push(self.offer("Skip invalid rows", lenient));
            }
            _ => {}
        }
        problem
    }

    fn offer(&mut self, label: &str, attempt: Attempt) -> Offer {
        self.offered.push(attempt);
        Offer {
            id: self.offered.len() - 1,
            label: label.into(),
        }
    }

    /// Makes a trace the current recording.
    fn adopt(&mut self, opened: Opened, flags: Vec<String>) -> Reading {
        let (notes, form) = (notes(&opened), opened.form);
        let recording = self.recording.insert(Rc::new(Recording {
            trace: opened.trace,
            flags,
        }));
        let (trace, step) = (&recording.trace, duration_text(form.step));
        let peak = recording.rate(trace.peak_milli());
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
            ("File", trace.name().to_owned()),
            ("Load", format!("{}, {meaning}", form.load)),
            ("Times", format!("{}, {zone}", form.times)),
            (
                "Rows",
                format!("{}, one every {step}", thousands(form.rows as u64)),
            ),
            (
                "Span",
                format!(
                    "{} from {}",
                    duration_text(trace.duration()),
                    recording.time(0)
                ),
            ),
            ("Peak", format!("{} requests/s", text::rate(peak))),
        ];
        Reading {
            name: trace.name().into(),
            sample: None,
            rows: trace.rows().len(),
            step: trace.step(),
            duration: trace.duration(),
            peak,
            facts: facts.map(|(term, value)| (term.into(), value)).into(),
            notes,
            offers: Vec::new(),
        }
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

fn refusal(file: &str, error: &dyn std::error::Error) -> Problem {
    Problem::new(
        format!("{file} was not loaded."),
        sentence(&error.to_string()),
    )
}

fn small_text(file: &File) -> io::Result<String> {
    let mut source = GivenFile::new(file.clone().into())?;
    if source.length() > MAX_MANIFEST_BYTES {
        return Err(io::ErrorKind::FileTooLarge.into());
    }
    let mut bytes = Vec::new();
    source.read_to_end(&mut bytes)?;
    decoded(&bytes).map_err(io::Error::other)
}
