//! Standard output and standard error of the whole program, for readers that may stop reading.
//!
//! `head` and `less` close their end of a pipe as soon as they have enough, and the macros of the standard
//! library panic then. The macros here have the same names and take their place in every module: what is
//! not read any more is left out, and the exit code is that of the work that was done. Anything else that
//! keeps the output from being written, as a full disk does, ends the program with an error.

use std::fmt::{Arguments, Display, Write as _};
use std::io::{self, ErrorKind, Write};
use std::process::exit;

macro_rules! print {
    ($($text:tt)*) => { $crate::output::write_out(format_args!($($text)*)) };
}

macro_rules! println {
    ($($text:tt)*) => { $crate::output::write_out(format_args!("{}\n", format_args!($($text)*))) };
}

macro_rules! eprintln {
    ($($text:tt)*) => { $crate::output::write_error(format_args!("{}\n", format_args!($($text)*))) };
}

/// A number with its noun, which takes an `s` in the plural: `1 key`, `2 keys`.
pub(crate) fn count(number: impl Display, noun: &str) -> String {
    let number = number.to_string();
    let ending = if number == "1" { "" } else { "s" };
    format!("{number} {noun}{ending}")
}

/// Escapes the characters that would control a terminal or reorder a line, in the notation of JSON.
pub(crate) fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '\n' => escaped.push_str("\\n"),
            '\t' => escaped.push_str("\\t"),
            '\0'..='\x1f'
            | '\x7f'..='\u{9f}'
            | '\u{2028}'..='\u{202e}'
            | '\u{2066}'..='\u{2069}' => {
                // Writing to a string cannot fail.
                let _ = write!(escaped, "\\u{:04x}", u32::from(character));
            }
            _ => escaped.push(character),
        }
    }
    escaped
}

/// Whether an error says that the other end of a pipe is closed.
pub(crate) fn is_closed(error: &io::Error) -> bool {
    error.kind() == ErrorKind::BrokenPipe
}

/// Writes to standard output as far as it is read.
pub(crate) fn write_out(text: Arguments<'_>) {
    let mut out = io::stdout().lock();
    let written = out.write_fmt(text).and_then(|()| out.flush());
    if let Err(error) = written
        && !is_closed(&error)
    {
        eprintln!("error: cannot write to standard output: {error}");
        exit(2);
    }
}

/// Writes to standard error as far as that is possible: there is no other place for a complaint.
pub(crate) fn write_error(text: Arguments<'_>) {
    let _ = io::stderr().lock().write_fmt(text);
}
