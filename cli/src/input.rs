//! Reads and validates files and options.

use std::fs;
use std::io::{self, Read};
use std::path::Path;
use std::str::FromStr;

use jiff::SignedDuration;
use quorate::Micros;
use quorate_json::without_position;
use quorate_sim::{Scenario, presets};
use quorate_traces::{Encoding, decoded};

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

/// Decodes the bytes of a file. See [`quorate_traces::Decoder`].
pub(crate) fn decode(encoding: Encoding, bytes: &[u8]) -> String {
    let encoding = encoding_rs::Encoding::for_label(encoding.label().as_bytes());
    let encoding = encoding.expect("the label is a standard one");
    encoding.decode_with_bom_removal(bytes).0.into_owned()
}

/// Reads a file in UTF-8 or UTF-16.
pub(crate) fn text(path: &Path) -> Result<String, Failure> {
    fs::read(path)
        .and_then(|bytes| decoded(&bytes, decode))
        .map_err(|error| Failure::Unreadable(path.into(), error))
}

/// Reads standard input in UTF-8 or UTF-16.
pub(crate) fn standard_input() -> Result<String, Failure> {
    let mut bytes = Vec::new();
    io::stdin()
        .read_to_end(&mut bytes)
        .and_then(|_| decoded(&bytes, decode))
        .map_err(Failure::Stream)
}

/// Reads a scenario from a file, or takes the built-in one of that name.
pub(crate) fn scenario(name: &str) -> Result<Scenario, Failure> {
    if let Some(preset) = presets::find(name) {
        return Ok(preset.scenario);
    }
    let path = Path::new(name);
    if !path.exists() {
        return Err(Failure::UnknownScenario(name.into()));
    }
    Scenario::parse(&text(path)?).map_err(|error| Failure::Scenario(path.into(), error))
}

/// What is wrong with JSON, the place first.
pub(crate) fn json_error(error: &serde_json::Error) -> String {
    let (line, column) = (error.line(), error.column());
    format!("line {line}, column {column}: {}", without_position(error))
}
