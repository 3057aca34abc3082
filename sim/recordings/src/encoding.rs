//! Turns the bytes of a file into text.

use std::io;

/// What to do about text that could not be decoded.
pub(crate) const NOT_UTF_8: &str = "; the file is not in UTF-8, so save it as UTF-8";

/// An encoding in which programs save text files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    /// UTF-8.
    Utf8,
    /// UTF-16 with the low byte first, as Excel and PowerShell write it.
    Utf16Le,
    /// UTF-16 with the high byte first.
    Utf16Be,
}

impl Encoding {
    /// Returns the encoding that a file's byte order mark names. A file without one is in UTF-8.
    pub const fn of(start: &[u8]) -> Self {
        match start {
            [0xff, 0xfe, ..] => Self::Utf16Le,
            [0xfe, 0xff, ..] => Self::Utf16Be,
            _ => Self::Utf8,
        }
    }
}

/// Decodes a whole file, such as a manifest or a scenario, and drops its byte order mark.
///
/// # Errors
///
/// Fails unless the file is in UTF-8, or in UTF-16 with a byte order mark. To replace invalid UTF-8 would damage a
/// manifest that is written back.
pub fn decoded(bytes: &[u8]) -> io::Result<String> {
    let refusal = |at: usize, what: &str| {
        let line = 1 + memchr::memchr_iter(b'\n', &bytes[..at]).count();
        let message = format!("line {line}: {what}; save the file as UTF-8");
        io::Error::new(io::ErrorKind::InvalidData, message)
    };
    // A program that appends a line feed to UTF-16 leaves half a code unit.
    let units = || &bytes[2..bytes.len() / 2 * 2];
    match Encoding::of(bytes) {
        Encoding::Utf16Le => Ok(String::from_utf16le_lossy(units())),
        Encoding::Utf16Be => Ok(String::from_utf16be_lossy(units())),
        Encoding::Utf8 => match (memchr::memchr(0, bytes), str::from_utf8(bytes)) {
            (Some(at), _) => Err(refusal(
                at,
                "a zero byte, as in UTF-16 without a byte order mark",
            )),
            (None, Err(error)) => Err(refusal(error.valid_up_to(), "invalid UTF-8")),
            (None, Ok(text)) => Ok(text.trim_prefix('\u{feff}').to_owned()),
        },
    }
}

/// Whether invalid bytes were replaced in this text.
pub(crate) fn is_damaged(text: &str) -> bool {
    text.contains(char::REPLACEMENT_CHARACTER)
}

/// The end of an error message that quotes `text`. It is empty unless the encoding may be the cause.
pub(crate) fn advice(text: &str) -> &'static str {
    if is_damaged(text) { NOT_UTF_8 } else { "" }
}
