//! Reads and validates files and options.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::str::FromStr;

use jiff::SignedDuration;
use quorate::Micros;
use quorate_recordings::{Encoding, decoded};
use quorate_sim::exercise::{Answer, AnswerError};
use quorate_sim::measure::Saved;
use quorate_sim::{Scenario, presets};

use crate::failure::Failure;

/// A span of time on the command line that is not nothing: `90s`, `5m`, `24h`, `1h 30m`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Span(pub(crate) Micros);

/// A span of time on the command line that may be nothing: `0s`, `90s`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Delay(pub(crate) Micros);

const EXAMPLE: &str = "a duration such as 90s, 5m, 24h or 1h30m";

impl FromStr for Span {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let Delay(micros) = text.parse()?;
        if micros == Micros::ZERO {
            return Err(format!(
                "the duration must be greater than zero; expected {EXAMPLE}"
            ));
        }
        Ok(Self(micros))
    }
}

impl FromStr for Delay {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let span: SignedDuration = text.parse().map_err(|_| format!("expected {EXAMPLE}"))?;
        let micros = u64::try_from(span.as_micros())
            .map_err(|_| format!("the duration cannot be negative; expected {EXAMPLE}"))?;
        Ok(Self(Micros(micros)))
    }
}

/// The size limit of one kind of input that is held in memory.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limit {
    bytes: u64,
    kind: &'static str,
}

impl Limit {
    const SCENARIO: Self = Self::new(Scenario::MAX_BYTES as u64, "a scenario");
    pub(crate) const POLICY: Self = Self::new(
        quorate_manifests::MAX_BYTES as u64,
        "a policy or a manifest",
    );
    pub(crate) const NAMESPACE: Self = Self::new(256 << 20, "the manifests of a namespace");
    pub(crate) const HISTORY: Self = Self::new(1 << 30, "a history");
    pub(crate) const PIPED_TRACE: Self = Self::new(4 << 30, "a pipe; save the trace as a file");

    const fn new(bytes: u64, kind: &'static str) -> Self {
        Self { bytes, kind }
    }

    /// Reads to the end, but stops at the limit, because a pipe does not tell its size.
    pub(crate) fn read(self, source: impl Read) -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        source.take(self.bytes + 1).read_to_end(&mut bytes)?;
        self.check(bytes.len() as u64)?;
        Ok(bytes)
    }

    fn check(self, bytes: u64) -> io::Result<()> {
        if bytes <= self.bytes {
            return Ok(());
        }
        let limit = match self.bytes >> 30 {
            0 => format!("{} MiB", self.bytes >> 20),
            gibibytes => format!("{gibibytes} GiB"),
        };
        let message = format!(
            "the input is larger than the limit of {limit} for {}",
            self.kind
        );
        Err(io::Error::new(io::ErrorKind::FileTooLarge, message))
    }
}

/// Reads a file in UTF-8 or UTF-16.
pub(crate) fn text(path: &Path, limit: Limit) -> Result<String, Failure> {
    text_and_form(path, limit).map(|(text, _)| text)
}

/// How the bytes of a file differ from its text, which matters to a diff.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Form {
    Plain,
    /// UTF-8 after a byte order mark.
    Marked,
    Utf16,
}

/// Like [`text`], and also returns the form of the file.
pub(crate) fn text_and_form(path: &Path, limit: Limit) -> Result<(String, Form), Failure> {
    let read = || {
        let file = File::open(path)?;
        limit.check(file.metadata()?.len())?;
        let bytes = limit.read(file)?;
        let form = match Encoding::of(&bytes) {
            Encoding::Utf8 if bytes.starts_with("\u{feff}".as_bytes()) => Form::Marked,
            Encoding::Utf8 => Form::Plain,
            _ => Form::Utf16,
        };
        Ok((decoded(&bytes)?, form))
    };
    read().map_err(|error| Failure::Unreadable(path.into(), error))
}

/// Reads standard input in UTF-8 or UTF-16.
pub(crate) fn standard_input(limit: Limit) -> Result<String, Failure> {
    limit
        .read(io::stdin())
        .and_then(|bytes| decoded(&bytes))
        .map_err(Failure::Stream)
}

/// Reads a scenario from a file or a link, or takes the built-in one of that name. It leaves out the goal.
pub(crate) fn scenario(name: &str) -> Result<Scenario, Failure> {
    let (Answer { scenario, .. }, _) = described_scenario(name)?;
    let goal = None;
    Ok(Scenario { goal, ..scenario })
}

/// Like [`scenario`], and also returns the goal, the moment of a link, and what Measure has saved in the file.
pub(crate) fn described_scenario(name: &str) -> Result<(Answer, Option<Saved>), Failure> {
    if let Some(preset) = presets::find(name) {
        return Ok((preset.scenario.into(), None));
    }
    if !Path::new(name).exists() && !Answer::is_link(name) {
        return Err(Failure::UnknownScenario(name.into()));
    }
    let (label, text) = link_or_file(name)?;
    let answer = match parse_answer(&text) {
        // The error of the JSON parser has a position.
        Err(AnswerError::NoLink) => (Scenario::parse(&text).map(Answer::from))
            .map_err(|error| Failure::Scenario(name.into(), error))?,
        answer => answer.map_err(|error| Failure::Answer(label.into(), error))?,
    };
    if answer.has_bug && answer.scenario.goal.is_none() {
        eprintln!(
            "note: the laboratory saved this file with an injected bug, which this run leaves out"
        );
    }
    let saved = Scenario::parse(&text).is_ok().then(|| Saved::parse(&text));
    let saved = saved.transpose();
    Ok((
        answer,
        saved.map_err(|error| Failure::Scenario(name.into(), error))?,
    ))
}

/// Reads an exercise or an answer to one: a link, or a file with a link or a scenario.
pub(crate) fn answer(name: &str) -> Result<Answer, Failure> {
    let (label, text) = link_or_file(name)?;
    parse_answer(&text).map_err(|error| Failure::Answer(label.into(), error))
}

/// Reads a scenario, or a link in a text that a learning platform may have turned into HTML.
fn parse_answer(text: &str) -> Result<Answer, AnswerError> {
    /// What editors insert so that a long link can wrap: a tag, a soft hyphen and a space without width.
    const WRAPS: [&str; 5] = ["<wbr>", "<wbr/>", "<wbr />", "\u{ad}", "\u{200b}"];
    const BREAKS: [&str; 3] = ["<br>", "<br/>", "<br />"];
    if text.trim_start().starts_with('{') {
        return Answer::parse(text);
    }
    // A platform may escape again what its editor has escaped.
    let once = html_escape::decode_html_entities(text);
    let mut plain = html_escape::decode_html_entities(&once).into_owned();
    for wrap in WRAPS {
        plain = plain.replace(wrap, "");
    }
    for tag in BREAKS {
        plain = plain.replace(tag, "\n");
    }
    Answer::parse(&plain)
}

/// Returns what an error calls this argument, and its text.
fn link_or_file(name: &str) -> Result<(&str, String), Failure> {
    let path = Path::new(name);
    if Answer::is_link(name) && !path.exists() {
        return Ok(("the link", name.into()));
    }
    Ok((name, text(path, Limit::SCENARIO)?))
}

#[cfg(test)]
mod tests {
    use std::io::{self, Read};

    use super::Limit;

    #[test]
    fn a_stream_is_read_up_to_the_limit_and_no_further() {
        let limit = Limit::SCENARIO;
        let all = limit.read(io::repeat(b' ').take(limit.bytes)).unwrap();
        assert_eq!(all.len(), 1 << 20);
        let mut long = io::repeat(b' ').take(3 * limit.bytes);
        let error = limit.read(&mut long).unwrap_err().to_string();
        assert_eq!(
            error,
            "the input is larger than the limit of 1 MiB for a scenario"
        );
        assert!(long.limit() > limit.bytes);
    }
}
