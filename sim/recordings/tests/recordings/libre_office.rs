//! Sheets that `LibreOffice` Calc 7.4 has saved as CSV, with an English and with a German locale.
//!
//! The files are in `tests/libre-office/`, whose README says how they were made.

use std::fs;

use quorate_recordings::{Choice, Choices, DecimalSign, OpenError};

use crate::support::open;

/// The requests of every sheet in thousandths, hour by hour.
const LOAD: [u64; 6] = [329_500, 830_250, 1_251_000, 1_592_750, 1_703_125, 880_000];

#[test]
fn every_saved_sheet_has_the_load_that_was_entered() {
    let folder = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/libre-office")).unwrap();
    let paths = folder.map(|entry| entry.unwrap().path());
    let files: Vec<_> = paths
        .filter(|path| path.extension().is_some_and(|it| it == "csv"))
        .collect();
    assert_eq!(files.len(), 14);
    for path in files {
        let (name, bytes) = (
            path.file_name().unwrap().to_str().unwrap(),
            fs::read(&path).unwrap(),
        );
        let opened = match open(&bytes, &Choices::default()) {
            // Every number of these sheets has three decimals, which could also be its thousands.
            Err(OpenError::Unclear(question)) if name.contains("fixed") => {
                let sign = if name.starts_with("de") {
                    DecimalSign::Comma
                } else {
                    DecimalSign::Point
                };
                assert!(
                    question.what.contains("ambiguous separator"),
                    "{name}: {question}"
                );
                open(&bytes, &Choices::default().with(Choice::Decimal(sign)))
            }
            other => other,
        };
        let trace = opened
            .unwrap_or_else(|error| panic!("{name}: {error}"))
            .trace;
        let counts: Vec<u64> = trace.rows().iter().map(|row| row.count_milli).collect();
        let expected = if name.contains("fixed") {
            LOAD.map(|milli| milli / 125)
        } else {
            LOAD
        };
        assert_eq!(counts, expected, "{name}");
        assert_eq!(trace.start().to_string(), "2025-06-16T10:00:00", "{name}");
        assert_eq!(trace.step().as_secs(), 3_600, "{name}");
    }
}
