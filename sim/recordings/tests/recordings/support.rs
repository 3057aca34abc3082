//! Opens traces from text.

use std::io::Cursor;

use quorate_recordings::{Choices, OpenError, Opened, Question, TextFile};

pub(crate) fn open(bytes: &[u8], choices: &Choices) -> Result<Opened, OpenError> {
    let mut file = TextFile::new(Cursor::new(bytes))?;
    quorate_recordings::open("load", &mut file, choices, &mut |_| {})
}

pub(crate) fn opened(text: &str) -> Opened {
    open(text.as_bytes(), &Choices::default()).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

pub(crate) fn ask(text: &str) -> Question {
    match open(text.as_bytes(), &Choices::default()) {
        Err(OpenError::Unclear(question)) => question,
        other => panic!("{other:?} for {text}"),
    }
}

pub(crate) fn refusal(bytes: impl AsRef<[u8]>) -> String {
    open(bytes.as_ref(), &Choices::default())
        .unwrap_err()
        .to_string()
}

/// Opens a file with the answer to its question that is written as `option`.
pub(crate) fn answered(text: &str, option: &str) -> Opened {
    let mut choices = ask(text).answers.into_iter().map(|answer| answer.choice);
    let choice = choices.find(|choice| choice.to_string() == option).unwrap();
    open(text.as_bytes(), &Choices::default().with(choice)).unwrap()
}

/// The whole requests in each row.
pub(crate) fn requests(opened: &Opened) -> Vec<u64> {
    opened
        .trace
        .rows()
        .iter()
        .map(|row| row.count_milli / 1_000)
        .collect()
}

#[track_caller]
pub(crate) fn assert_noted(opened: &Opened, part: &str) {
    assert!(
        opened.notes.iter().any(|note| note.contains(part)),
        "{:?}",
        opened.notes
    );
}
